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
//	                     (what began it is undone)
//
// From rules 1 on (rounds.go):
//
//   - A round of answers has two deadlines, and its outcome stands at the second. Later answers are kept and marked
//     late.
//   - A trigger or a request during a round starts the next round when this one ends.
//   - Each round asks again. If it starts within the first deadline's length after the last round, late answers count
//     and affirmations carry over. The affirmations of an affirmed consultation always carry over.
//   - An affirmation counts while its mandate is given, or if it needs none.
//   - Closing and retracting need no round. A retracted affirmation of an affirmed consultation still counts for the
//     first deadline's length, so that nobody can end the guarantee during an attack.
//   - The quiet period runs from the last breach.
//
// Under rules 0 (rules0.go) deadlines do not bind.
//
// Up to f nations and governments can neither open, block, affirm nor close a consultation. Time in which the ledger
// was stalled does not count. An answer cannot be forged or replayed. The thief of a government's key cannot exhaust
// its answer numbers, and is locked out once the spare key has answered.
package consult

import (
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// State is what is known of both parties. Exported fields are stored. It is not safe for concurrent use.
type State struct {
	net *treaty.Network
	// Ran is for how long ledger time has run. A step of it longer than seals may be ahead (treaty.Policy.SealAhead)
	// counts as that long: the ledger stood still, and deadlines stand still with it.
	Ran time.Duration `cbor:"1,keyasint"`
	// Breaches are those that stand, by time, then verdict.
	Breaches []breach `cbor:"2,keyasint"`
	Parties  []party  `cbor:"3,keyasint"` // as in the accord
	// Spares are the governments that have answered with their spare key, a bit each by place in the roster: their
	// first key is void.
	Spares uint64 `cbor:"4,keyasint,omitempty"`
}

// party is what is known of one party.
type party struct {
	// Since is, for each trigger, from when on acts count for its next round: each counts once.
	Since []treaty.Time `cbor:"1,keyasint"`
	// Began is for each trigger, and then for requests, when its latest round began, in Ran plus one; 0: there was
	// none.
	Began []time.Duration `cbor:"2,keyasint"`
	// Asked is for each nation when it asked last for a consultation, the same way.
	Asked  []time.Duration `cbor:"3,keyasint"`
	Matter *consultation   `cbor:"4,keyasint,omitempty"` // the consultation that stands
}

// consultation is one about a party: its rounds, and what governments answer.
type consultation struct {
	Opened treaty.Hash              `cbor:"1,keyasint,omitzero"`
	State  treaty.ConsultationState `cbor:"2,keyasint"`
	Round  uint32                   `cbor:"3,keyasint"`
	Began  time.Duration            `cbor:"4,keyasint"` // the round, in Ran
	Passed uint8                    `cbor:"5,keyasint"` // deadlines of the round
	Quiet  time.Duration            `cbor:"6,keyasint"` // so far
	// Firm says that the matter cannot become void: nations asked, enough have affirmed, or what met a trigger can be
	// undone no more.
	Firm    bool     `cbor:"7,keyasint"`
	Grounds []ground `cbor:"8,keyasint"` // what met triggers, while not firm
	Answers []answer `cbor:"9,keyasint"` // by nation's place in the roster
	// What follows is of rules 1. Ended is when the last round ended, in Ran; from From on breaches are kept for the
	// next.
	Ended    time.Duration       `cbor:"10,keyasint,omitempty"`
	From     treaty.Time         `cbor:"11,keyasint,omitempty"`
	Answered treaty.RunningCount `cbor:"12,keyasint,omitzero"` // as in treaty.Consultation
}

// ground is a trigger that was met, and when the acts were.
type ground struct {
	Trigger uint8       `cbor:"1,keyasint"`
	From    treaty.Time `cbor:"2,keyasint"`
	Until   treaty.Time `cbor:"3,keyasint"`
}

// answer is a government's latest.
type answer struct {
	Number uint64        `cbor:"1,keyasint"` // 0: none
	Stance treaty.Stance `cbor:"2,keyasint"`
	Record treaty.Hash   `cbor:"3,keyasint"`
	At     time.Duration `cbor:"4,keyasint"` // in Ran
	// What follows is of rules 1. Without a stance the government was asked again since.
	Mandate treaty.Mandate `cbor:"5,keyasint,omitempty"`
	Until   treaty.Time    `cbor:"6,keyasint,omitempty"`
	Late    bool           `cbor:"7,keyasint,omitempty"`
	// Holds is until when, in Ran, an affirmation counts that this answer takes back, and HeldUntil when its mandate
	// ends.
	Holds     time.Duration `cbor:"8,keyasint,omitempty"`
	HeldUntil treaty.Time   `cbor:"9,keyasint,omitempty"`
}

// maxTime is where times are cut off, as in the tally.
const maxTime = treaty.Time(1 << 62)

// New is the state of an empty ledger, under an accord with Answers.
func New(net *treaty.Network) *State {
	s := &State{net: net, Breaches: []breach{}}
	for range net.Accord.Parties {
		s.Parties = append(s.Parties, party{
			Since: make([]treaty.Time, len(net.Accord.Triggers)),
			Began: make([]time.Duration, len(net.Accord.Triggers)+1),
			Asked: make([]time.Duration, net.N),
		})
	}
	return s
}

// old reports whether the accord names no rules.
func (s *State) old() bool { return !s.net.Accord.Policy.RoundsBind() }

// Advance tells that ledger time has gone on. covering is how many nations listen, and asked only where it matters.
// What it returns are the ledger entries that follow.
func (s *State) Advance(before, now treaty.Time, covering func() int) (entries [][]byte) {
	if before == 0 { // ledger time begins
		for i := range s.Parties {
			if !s.old() {
				entries = append(entries, s.asked(i, now)...)
			}
		}
		return entries
	}
	step := min(now.Sub(before), s.net.Accord.Policy.SealAhead())
	s.Ran += step
	for i := range s.Parties {
		switch {
		case s.Parties[i].Matter == nil:
		case s.old():
			entries = append(entries, s.advance0(i, now, step, covering)...)
		default:
			entries = append(entries, s.advance(i, now, step, covering)...)
		}
	}
	if quarterOf(before) != quarterOf(now) {
		s.forget(now)
	}
	return entries
}

// Ask takes a nation's request for a consultation. With those of f other nations, each no older than the first
// deadline, it opens one.
func (s *State) Ask(now treaty.Time, nation int, about treaty.Party) (entries [][]byte) {
	i := s.net.Accord.Party(about)
	if i < 0 {
		return nil
	}
	s.Parties[i].Asked[nation] = s.Ran + 1
	if s.old() {
		return s.ask0(i, now)
	}
	return s.asked(i, now)
}

// enoughAsk reports whether f+1 nations ask for a consultation about a party.
func (s *State) enoughAsk(p *party) bool {
	asking := 0
	for _, at := range p.Asked {
		if at > 0 && s.Ran-(at-1) < s.net.Accord.Answers.First() {
			asking++
		}
	}
	return asking > s.net.F
}

// Why an answer has no effect.
const (
	RejectedUnknownConsultation = "UNKNOWN_CONSULTATION" // none of that name stands
	// the government has answered with this number, or a higher one
	RejectedOldAnswer   = "OLD_ANSWER"
	RejectedNumberAhead = "NUMBER_AHEAD" // its number is beyond what the time allows
	// signed with the first key, after the government has used the spare one
	RejectedVoidKey = "VOID_KEY"
)

// Answer takes a government's answer, whose signature is good. record is the one that brought it; spare says which key
// signed it.
func (s *State) Answer(
	now treaty.Time, nation int, a *treaty.Answer, record treaty.Hash, spare bool,
) (entries [][]byte, rejected string) {
	i, why := s.Refuses(now, nation, a, spare)
	if why != "" {
		return nil, why
	}
	if s.old() {
		return s.answer0(i, now, nation, a, record), ""
	}
	if spare {
		s.Spares |= 1 << nation
	}
	return s.answer(i, now, nation, a, record), ""
}

// Refuses says why an answer would have no effect, or else about which party it is.
func (s *State) Refuses(now treaty.Time, nation int, a *treaty.Answer, spare bool) (about int, why string) {
	i := slices.IndexFunc(s.Parties, func(p party) bool { return p.Matter != nil && p.Matter.Opened == a.Consultation })
	switch {
	case i < 0:
		return i, RejectedUnknownConsultation
	case !s.old() && !spare && s.Spares&(1<<nation) != 0:
		return i, RejectedVoidKey
	case a.Number <= s.Parties[i].Matter.Answers[nation].Number:
		return i, RejectedOldAnswer
	case !s.old() && a.Number > s.MaxNumber(now):
		return i, RejectedNumberAhead
	}
	return i, ""
}

// MaxNumber is the highest number that an answer may have: the time in seconds, and a day more. An exercise may have a
// clock of its own.
func (s *State) MaxNumber(now treaty.Time) uint64 {
	if s.net.Accord.Exercise {
		return math.MaxUint64
	}
	return uint64(now.Add(24*time.Hour) / treaty.Time(time.Second))
}

// close ends a consultation: what happened before counts no more.
func (s *State) close(p *party, now treaty.Time) {
	p.Matter = nil
	for t := range p.Since {
		p.Since[t] = now
	}
	clear(p.Began)
	clear(p.Asked)
	for k := range s.Breaches {
		if b := &s.Breaches[k]; &s.Parties[b.Party] == p {
			b.Late = 0
		}
	}
}

// Standing is the consultation that stands about a party, if there is one.
func (s *State) Standing(about treaty.Party) (opened treaty.Hash, ok bool) {
	if i := s.net.Accord.Party(about); i >= 0 && s.Parties[i].Matter != nil {
		return s.Parties[i].Matter.Opened, true
	}
	return treaty.Hash{}, false
}

// LastAnswer is the number of a nation's latest answer in a consultation, 0 if there is none, and whether that
// consultation stands.
func (s *State) LastAnswer(consultation treaty.Hash, nation int) (number uint64, stands bool) {
	for i := range s.Parties {
		if m := s.Parties[i].Matter; m != nil && m.Opened == consultation {
			return m.Answers[nation].Number, true
		}
	}
	return 0, false
}
