// Package consult decides when a party's breaches open a consultation, and what follows from the governments' answers.
// It is part of the tally, and equally pure. Each party has at most one consultation at a time:
//
//	     trigger met, or           enough                   quiet
//	     f+1 nations ask           affirm                 for long
//	(nothing) ───────────► OPEN ─────────► AFFIRMED ─────────► STANDING_DOWN
//	                        │ ▲               │  ▲                  │
//	              last      │ │ next          │  └──────────────────┘
//	              deadline  ▼ │ round         │ too few are left   a breach
//	                     LAPSED, VOID ◄───────┘             any ── enough close ──► (nothing)
//	                     (VOID: its breaches were superseded)
//
// A round is a period in which the governments are asked to answer. A government affirms if it answers that the
// guarantee applies. A mandate is its parliament's consent. The grounds of a round are the breaches that met its
// trigger. In the code, i is the index of a party in the accord, t is the index of a trigger, and nation is an index in
// the roster.
//
// From rules 1 on (rounds.go):
//
//   - A round has two deadlines, called first and full. Its outcome is fixed at the full deadline. Later answers are
//     stored and marked late.
//   - If a trigger is met or a consultation is requested during a round, the next round starts when this one ends.
//   - Each round needs new answers, with two exceptions. If the pause since the last round is no longer than the time
//     to the first deadline, late answers count and affirmations carry over. In an affirmed consultation the
//     affirmations always carry over.
//   - An affirmation counts while its mandate is valid, or if it needs no mandate.
//   - A government can vote to close, or retract its affirmation, outside a round. In an affirmed consultation a
//     retracted affirmation still counts for a grace period, so that the guarantee cannot be ended during an attack.
//     The grace period equals the time to the first deadline.
//   - The quiet period, after which an affirmed consultation stands down, runs from the last breach.
//
// Under rules 0 (rules0.go) answers count even after the deadlines.
//
// Up to f nations and governments can neither open, block, affirm nor close a consultation. Time in which the ledger
// was stalled does not count. An answer cannot be forged or replayed. A thief who has a government's key cannot use up
// the sequence numbers of its answers, and is locked out once the government has answered with its spare key.
package consult

import (
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// State holds the breaches and consultations of both parties. Its exported fields are stored. It is not safe for
// concurrent use.
type State struct {
	net   *treaty.Network
	index breachIndex
	// Elapsed is the clock for deadlines. It is the ledger time that has passed, except that one jump of ledger time
	// adds at most treaty.Policy.SealAhead. So the time in which the ledger was stalled does not count.
	Elapsed time.Duration `cbor:"1,keyasint"`
	// Breaches holds the breaches that have not been superseded, sorted by time and then by verdict id.
	Breaches breachList `cbor:"2,keyasint"`
	Parties  []party    `cbor:"3,keyasint"` // in the order of Accord.Parties
	// SpareKeyUsers is the bit mask, by roster index, of the governments that have answered with their spare key. Their
	// first key is void.
	SpareKeyUsers uint64 `cbor:"4,keyasint,omitempty"`
}

// party is the consultation state of one party to the ceasefire.
type party struct {
	// CountsFrom holds, for each trigger, the time from which acts count toward meeting that trigger again. Earlier
	// acts are excluded, so that each act counts only once.
	CountsFrom []treaty.Time `cbor:"1,keyasint"`
	// LastRoundAt records when each cause last started a round of answers. It has one element per trigger, and a final
	// one for the nations' requests. Each is State.Elapsed+1 at that moment, so that 0 can mean never. Only rules 0 use
	// it.
	LastRoundAt []time.Duration `cbor:"2,keyasint"`
	// RequestedAt records when each nation last requested a consultation. Each element is State.Elapsed+1 at that
	// moment, so that 0 can mean never.
	RequestedAt []time.Duration `cbor:"3,keyasint"`
	Current     *consultation   `cbor:"4,keyasint,omitempty"` // nil if there is no consultation about the party
}

// consultation is the state of one consultation: its current round of answers and the governments' answers.
type consultation struct {
	Opened treaty.Hash              `cbor:"1,keyasint,omitzero"`
	State  treaty.ConsultationState `cbor:"2,keyasint"`
	Round  uint32                   `cbor:"3,keyasint"`
	// when the round began, as ledger running time (State.Elapsed)
	RoundStart time.Duration `cbor:"4,keyasint"`
	Phase      phase         `cbor:"5,keyasint"`
	Quiet      time.Duration `cbor:"6,keyasint"` // time that has passed without a breach
	// Firm is true once the consultation can no longer become void, even if its breaches are superseded. That is so if
	// nations requested it, if the breaches that met its trigger can no longer be superseded, or (under rules 0) if
	// enough governments have affirmed the guarantee.
	Firm    bool     `cbor:"7,keyasint"`
	Grounds []ground `cbor:"8,keyasint"` // the triggers that were met; cleared once the field Firm is true
	Answers []answer `cbor:"9,keyasint"` // in roster order
	// The remaining fields are set from rules 1 on. RoundEnd is the value of State.Elapsed when the last round of
	// answers ended. KeepFrom limits pruning during a round: breaches from that time on are kept, so that they can
	// count toward the next round.
	RoundEnd time.Duration       `cbor:"10,keyasint,omitempty"`
	KeepFrom treaty.Time         `cbor:"11,keyasint,omitempty"`
	Answered treaty.RunningCount `cbor:"12,keyasint,omitzero"` // counts the governments' answers so far
}

// phase records which deadlines of a consultation's latest round of answers have passed. Its values are part of the
// stored state.
type phase uint8

const (
	beforeFirstDeadline phase = 0
	beforeFullDeadline  phase = 1
	roundOver           phase = 2
)

// ground is a trigger that was met, and the period of the acts that met it.
type ground struct {
	Trigger uint8       `cbor:"1,keyasint"`
	From    treaty.Time `cbor:"2,keyasint"`
	Until   treaty.Time `cbor:"3,keyasint"`
}

// answer is a government's latest answer in a consultation.
type answer struct {
	Number uint64        `cbor:"1,keyasint"` // 0 if the government has not answered
	Stance treaty.Stance `cbor:"2,keyasint"`
	Record treaty.Hash   `cbor:"3,keyasint"`
	At     time.Duration `cbor:"4,keyasint"` // a value of State.Elapsed; set only under rules 0
	// The remaining fields are set from rules 1 on. Under those rules a new round of answers can clear every field of
	// this struct except Number.
	Mandate treaty.Mandate `cbor:"5,keyasint,omitempty"`
	Until   treaty.Time    `cbor:"6,keyasint,omitempty"`
	Late    bool           `cbor:"7,keyasint,omitempty"`
	// If this answer retracts the government's earlier yes, that yes still counts for a grace period. The period ends
	// when State.Elapsed reaches GraceEnd, or earlier if the parliament's mandate expires at GraceMandateEnd.
	GraceEnd        time.Duration `cbor:"8,keyasint,omitempty"`
	GraceMandateEnd treaty.Time   `cbor:"9,keyasint,omitempty"`
}

// maxTime (the year 2116) caps times, so that adding a duration cannot overflow. Package tally has the same cap.
const maxTime = treaty.Time(1 << 62)

// New returns the state of an empty ledger. net.Accord.Answers must not be nil.
func New(net *treaty.Network) *State {
	s := &State{net: net, Breaches: breachList{}}
	for range net.Accord.Parties {
		s.Parties = append(s.Parties, party{
			CountsFrom:  make([]treaty.Time, len(net.Accord.Triggers)),
			LastRoundAt: make([]time.Duration, len(net.Accord.Triggers)+1),
			RequestedAt: make([]time.Duration, net.N),
		})
	}
	s.rebuildIndex()
	return s
}

// isRules0 reports whether the accord has rules 0, under which answers count even after the deadlines.
func (s *State) isRules0() bool { return !s.net.Accord.Policy.RoundsBind() }

// Advance moves ledger time from `before` to `now`, and returns the resulting ledger entries. The function `listening`
// returns the number of nations that have sealed recently, and is called only when needed.
func (s *State) Advance(before, now treaty.Time, listening func() int) (entries [][]byte) {
	if before == 0 { // ledger time has just begun
		for i := range s.Parties {
			if !s.isRules0() {
				entries = append(entries, s.beginRequestedRound(i, now)...)
			}
		}
		return entries
	}
	step := min(now.Sub(before), s.net.Accord.Policy.SealAhead())
	s.Elapsed += step
	for i := range s.Parties {
		switch {
		case s.Parties[i].Current == nil:
		case s.isRules0():
			entries = append(entries, s.advance0(i, now, step, listening)...)
		default:
			entries = append(entries, s.advance(i, now, step, listening)...)
		}
	}
	if quarterOf(before) != quarterOf(now) {
		s.prune(now)
	}
	return entries
}

// Ask records a nation's request for a consultation about a party, and returns the resulting entries. A round of
// answers begins once f+1 nations have recent requests. A request counts as recent for the same length of time as
// governments are given until a round's first deadline.
func (s *State) Ask(now treaty.Time, nation int, about treaty.Party) (entries [][]byte) {
	i := s.net.Accord.Party(about)
	if i < 0 {
		return nil
	}
	s.Parties[i].RequestedAt[nation] = s.Elapsed + 1
	if s.isRules0() {
		return s.ask0(i, now)
	}
	return s.beginRequestedRound(i, now)
}

// enoughRequests reports whether f+1 nations have recently requested a consultation about party p.
func (s *State) enoughRequests(p *party) bool {
	asking := 0
	for _, at := range p.RequestedAt {
		if at > 0 && s.Elapsed-(at-1) < s.net.Accord.Answers.First() {
			asking++
		}
	}
	return asking > s.net.F
}

// Rejection reasons for an answer.
const (
	RejectedUnknownConsultation = "UNKNOWN_CONSULTATION" // the consultation is unknown or closed
	// RejectedOldAnswer means that the government has already used this answer number, or a higher one.
	RejectedOldAnswer   = "OLD_ANSWER"
	RejectedNumberAhead = "NUMBER_AHEAD" // the answer number exceeds MaxNumber
	// RejectedVoidKey means that the answer is signed with the first key, after the government has used its spare key.
	RejectedVoidKey = "VOID_KEY"
)

// Answer applies a government's answer, whose signature the caller has verified. `record` is the id of the record that
// delivered the answer. `spare` is true if the government signed with its spare key, which replaces a stolen first key.
func (s *State) Answer(
	now treaty.Time, nation int, a *treaty.Answer, record treaty.Hash, spare bool,
) (entries [][]byte, rejected string) {
	i, why := s.Refuses(now, nation, a, spare)
	if why != "" {
		return nil, why
	}
	if s.isRules0() {
		return s.answer0(i, now, nation, a, record), ""
	}
	if spare {
		s.SpareKeyUsers |= 1 << nation
	}
	return s.answer(i, now, nation, a, record), ""
}

// Refuses checks a government's answer without applying it. It returns the index of the party that the answer is about,
// and the rejection reason or "".
func (s *State) Refuses(now treaty.Time, nation int, a *treaty.Answer, spare bool) (about int, why string) {
	i := slices.IndexFunc(s.Parties, func(p party) bool {
		return p.Current != nil && p.Current.Opened == a.Consultation
	})
	switch {
	case i < 0:
		return i, RejectedUnknownConsultation
	case !s.isRules0() && !spare && s.SpareKeyUsers&(1<<nation) != 0:
		return i, RejectedVoidKey
	case a.Number <= s.Parties[i].Current.Answers[nation].Number:
		return i, RejectedOldAnswer
	case !s.isRules0() && a.Number > s.MaxNumber(now):
		return i, RejectedNumberAhead
	}
	return i, ""
}

// MaxNumber returns the highest sequence number that a government's answer may have: the Unix time, in seconds, of one
// day after `now`. The limit keeps a thief of the government's key from using up all numbers. An exercise has no limit,
// because it may run on its own clock.
func (s *State) MaxNumber(now treaty.Time) uint64 {
	if s.net.Accord.Exercise {
		return math.MaxUint64
	}
	return uint64(now.Add(24*time.Hour) / treaty.Time(time.Second))
}

// close ends party i's consultation. Earlier acts and requests do not count toward a new one.
func (s *State) close(i int, now treaty.Time) {
	p := &s.Parties[i]
	p.Current = nil
	for t := range p.CountsFrom {
		p.CountsFrom[t] = now
	}
	clear(p.LastRoundAt)
	clear(p.RequestedAt)
	s.clearLate(i, math.MaxUint32, 0, maxTime+1)
}

// Standing returns the id of the entry that opened the current consultation about a party, if there is one.
func (s *State) Standing(about treaty.Party) (opened treaty.Hash, ok bool) {
	if i := s.net.Accord.Party(about); i >= 0 && s.Parties[i].Current != nil {
		return s.Parties[i].Current.Opened, true
	}
	return treaty.Hash{}, false
}

// LastAnswer returns the sequence number of a nation's latest answer in a consultation, or 0. The second result is
// false if the consultation is closed or unknown.
func (s *State) LastAnswer(consultation treaty.Hash, nation int) (number uint64, stands bool) {
	for i := range s.Parties {
		if m := s.Parties[i].Current; m != nil && m.Opened == consultation {
			return m.Answers[nation].Number, true
		}
	}
	return 0, false
}
