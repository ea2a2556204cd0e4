package finality

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// View gives the machine read-only access to this node's ledger and pool of records.
type View interface {
	// Frontier returns the checkpoint of all applied entries.
	Frontier() treaty.Checkpoint
	// Boundaries returns the checkpoints above the certified one that this node could agree to, in ascending size.
	Boundaries() []treaty.Checkpoint
	// Holds reports whether the checkpoint's entries are a prefix of the entries that this node has applied.
	Holds(treaty.Checkpoint) bool
	// Objection returns the reason why this node refuses to vote for a checkpoint although it has the entries, or "".
	// One such reason is that the leader has left a record out for too long.
	Objection(treaty.Checkpoint) string
}

// Config configures a Machine. All fields except Connected, State and Last are required.
type Config struct {
	Net  *treaty.Network
	Self treaty.Nation
	View View
	// Timeout is how long round 0 may take before this nation asks for round 1. See roundTimeout for later rounds.
	Timeout time.Duration
	// Connected reports whether this node has a connection to a nation. If the field is nil, all nations count as
	// connected.
	Connected func(treaty.Nation) bool
	// State is the last stored voting state, and Last is the last stored commit certificate. Both are nil on the first
	// start.
	State *State
	Last  *treaty.Certificate
}

// Validate returns all problems of the configuration as one error.
func (c Config) Validate() error {
	var errs []error
	if c.Net == nil || c.View == nil {
		errs = append(errs, errors.New("finality: Net and View are required"))
	} else if c.Net.Index(c.Self) < 0 {
		errs = append(errs, fmt.Errorf("finality: %q is not in the roster", c.Self))
	}
	if c.Timeout < time.Millisecond {
		errs = append(errs, fmt.Errorf("finality: a round timeout of %s is too short", c.Timeout))
	}
	return errors.Join(errs...)
}

// maxRoundsAhead is the number of rounds beyond the current one for which votes are stored. A nation that is further
// behind catches up through round changes.
const maxRoundsAhead = 16

// maxNextHeight is the number of messages for the next height that are buffered per sender: a status, a proposal, two
// votes, a prepare certificate and a round change.
const maxNextHeight = 6

// Machine is one nation's state machine for finality. It is not safe for concurrent use.
type Machine struct {
	cfg   Config
	state State // durable once the caller has performed the returned effects

	last     *treaty.Certificate // the last commit certificate that the caller has stored
	pending  *treaty.Certificate // a commit certificate that the caller has yet to store
	round    uint64              // the current round; state.Round is higher during a round change for a later round
	deadline time.Duration       // when the current round times out; 0 if no timer runs
	resendAt time.Duration
	leader   treaty.Nation // the Raft leader, as far as this node knows
	// lastLeader is the latest known Raft leader, and baseRound the round of this height in which it took over.
	lastLeader treaty.Nation
	baseRound  uint64

	statuses     map[treaty.Nation]treaty.Status
	proposal     *Proposal           // the current round's valid proposal, or nil
	proposed     bool                // this nation has proposed in the current round
	collector    treaty.Nation       // gathers this round's votes and cosignatures; if empty, they are broadcast
	prepared     *treaty.Certificate // this round's prepare certificate, if a peer has forwarded one
	votes        map[voteKey]map[treaty.Nation]Vote
	roundChanges map[treaty.Nation]SignedRoundChange // each nation's highest round change at this height
	// roundRoundChanges holds the round changes for exactly the round state.Round, even if their signers have since
	// asked for a later round.
	roundRoundChanges map[treaty.Nation]SignedRoundChange
	// openingRoundChanges holds the q round changes that opened the current round, which a proposal must enclose. They
	// are copied here because Machine.round changes keeps only each nation's latest round change.
	openingRoundChanges []SignedRoundChange
	heightSeen          map[treaty.Nation]uint64        // the highest height seen from each nation
	nextHeight          map[treaty.Nation][]Message     // buffered messages from nations that are one height ahead
	suspects            map[treaty.Nation]bool          // proposers that missed their turn and have been silent since
	lastCatchUpReply    map[treaty.Nation]time.Duration // when each lagging nation was last answered

	cosigs         map[uint64]map[treaty.Nation]*treaty.Cosignature // by checkpoint size, then by signer
	ownCosignature *treaty.Cosignature                              // this nation's latest cosignature
	unanswered     unansweredCosignature
	// latestCosigned holds the cosignatures of the largest cosigned checkpoint. It is nil after a restart.
	latestCosigned []*treaty.Cosignature
	// collectingSize is the size of the latest checkpoint whose cosignatures this nation must gather and forward to the
	// others.
	collectingSize uint64
	cosigned       uint64                 // the largest checkpoint size with q cosignatures
	roots          map[uint64]treaty.Hash // the roots of the latest certified checkpoints, by size
	// lateCosignature holds, for each nation, the checkpoint size of its latest cosignature that arrived when this node
	// already had a quorum of cosignatures.
	lateCosignature map[treaty.Nation]uint64

	proposers       []treaty.Nation // cached order of proposers at proposersHeight
	proposersHeight uint64

	muted bool // see Mute

	now time.Duration
	out []Effect
}

type voteKey struct {
	round uint64
	step  treaty.Step
}

// New returns a machine for the height after cfg.Last. `now` and all later times are readings of one monotonic clock.
func New(cfg Config, now time.Duration) (*Machine, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	m := &Machine{
		cfg: cfg, last: cfg.Last, now: now,
		heightSeen: map[treaty.Nation]uint64{}, suspects: map[treaty.Nation]bool{},
		lastCatchUpReply: map[treaty.Nation]time.Duration{},
		cosigs:           map[uint64]map[treaty.Nation]*treaty.Cosignature{}, roots: map[uint64]treaty.Hash{},
		lateCosignature: map[treaty.Nation]uint64{},
	}
	height := uint64(1)
	if m.last != nil {
		height = m.last.Height + 1
		m.roots[m.last.Checkpoint.Size] = m.last.Checkpoint.Root
	}
	m.beginHeight(height)
	return m, nil
}

// Mute disables or enables proposals, votes and new round changes at all heights. A muted machine still learns
// certificates from the other nations.
func (m *Machine) Mute(on bool) {
	m.muted = on
	// Discard the stored round changes: a muted machine stores a round change without acting on it, and would later
	// ignore the repetition as a duplicate. The signers will send their round changes again.
	m.roundChanges, m.roundRoundChanges = map[treaty.Nation]SignedRoundChange{}, map[treaty.Nation]SignedRoundChange{}
}

// Muted reports whether the machine must not propose, vote or round change. The machine is muted after Mute(true). It
// is also muted while the stored voting state is for a later height than the current one, for example after the ledger
// was truncated.
func (m *Machine) Muted() bool {
	return m.muted || m.cfg.State != nil && m.cfg.State.Height > m.state.Height
}

// beginHeight starts a height (the agreement on one checkpoint), and discards the state of the previous height. If the
// voting state loaded at startup is for the new height, beginHeight restores it.
func (m *Machine) beginHeight(height uint64) {
	m.state = State{Height: height}
	m.round, m.baseRound, m.deadline, m.resendAt = 0, 0, 0, 0
	if s := m.cfg.State; s != nil && s.Height == height {
		m.state = *s
		m.round = s.Round
		voted := s.Prepared != nil && s.Prepared.Round == s.Round || s.Committed != nil && s.Committed.Round == s.Round
		if !voted && s.Round > 0 {
			// This nation had asked for s.Round but had not voted in it. So it resumes in the round before, and waits
			// for q round changes again.
			m.round--
		}
	}
	m.statuses = map[treaty.Nation]treaty.Status{}
	m.forgetProposal()
	m.votes = map[voteKey]map[treaty.Nation]Vote{}
	m.roundChanges, m.roundRoundChanges, m.openingRoundChanges = map[treaty.Nation]SignedRoundChange{}, map[treaty.Nation]SignedRoundChange{}, nil
	m.nextHeight = map[treaty.Nation][]Message{}
}

// WantsCosignature reports whether a cosignature of a checkpoint of this size is still needed, and so must be verified.
// If not, the caller passes the unverified cosignature to [Machine.Late], because its sender may lack the other
// nations' cosignatures.
func (m *Machine) WantsCosignature(size uint64) bool { return size > m.cosigned }

// Height returns the sequence number of the checkpoint on which the nations are now agreeing.
func (m *Machine) Height() uint64 { return m.state.Height }

// Round returns the current round of the current height.
func (m *Machine) Round() uint64 { return m.round }

// Last returns the last commit certificate that the caller has stored, or nil.
func (m *Machine) Last() *treaty.Certificate { return m.last }

// Deadline returns the time at which Tick must next be called. The second result is false if no timer runs.
func (m *Machine) Deadline() (time.Duration, bool) {
	d := m.deadline
	if m.resendAt != 0 && (d == 0 || m.resendAt < d) {
		d = m.resendAt
	}
	if u := &m.unanswered; u.oldest != nil && (d == 0 || u.repeatAt < d) {
		d = u.repeatAt
	}
	return d, d != 0
}

// Lead sets the current Raft leader. `leader` is empty if this node knows of none.
//
// A new leader resets the backoff of the rounds. They may have failed only because the previous leader withheld
// entries, and that nation could otherwise waste the longest round as its proposer.
func (m *Machine) Lead(now time.Duration, leader treaty.Nation) []Effect {
	m.now, m.leader = now, leader
	if leader != "" && leader != m.lastLeader {
		m.lastLeader, m.baseRound = leader, m.round
		m.deadline = min(m.deadline, now+m.cfg.Timeout)
	}
	m.applyRules()
	return m.takeEffects()
}

// Proposer returns the nation that proposes the checkpoint in a round. In round 0 that is the Raft leader, which learns
// the order first, unless the previous height took more than one round. All other rounds follow a permutation of the
// roster that depends only on the accord and the height. So every nation gets a turn, and none can choose its turn. If
// the nations briefly disagree about who leads Raft, one round fails.
func (m *Machine) Proposer(height, round uint64) treaty.Nation {
	if round == 0 && m.leader != "" && (m.last == nil || m.last.Round == 0) {
		return m.leader
	}
	if height != m.proposersHeight || m.proposers == nil {
		m.proposers, m.proposersHeight = m.permutation(height), height
	}
	return m.proposers[round%uint64(len(m.proposers))]
}

// permutation returns the order of proposers at a height.
func (m *Machine) permutation(height uint64) []treaty.Nation {
	type ranked struct {
		h treaty.Hash
		n treaty.Nation
	}
	order := make([]ranked, 0, m.cfg.Net.N)
	for _, n := range m.cfg.Net.Nations() {
		b := append([]byte("truceline/proposer/v1\n"), m.cfg.Net.Digest[:]...)
		order = append(order, ranked{treaty.HashOf(fmt.Appendf(b, "%d %s", height, n)), n})
	}
	slices.SortFunc(order, func(a, b ranked) int { return bytes.Compare(a.h[:], b.h[:]) })
	turns := make([]treaty.Nation, 0, len(order))
	for _, r := range order {
		turns = append(turns, r.n)
	}
	return turns
}

// Wants reports whether a message with the type, height and round in p could still have an effect. The check is cheap,
// so call it before verifying the message's signature.
func (m *Machine) Wants(from treaty.Nation, p Place) bool {
	switch {
	case p.Height < m.state.Height:
		// the sender is behind, and may need a certificate
		return p.Type == treaty.TypeStatus || p.Type == treaty.TypeRoundChange
	case p.Height == m.state.Height+1:
		return len(m.nextHeight[from]) < maxNextHeight
	case p.Height > m.state.Height:
		return p.Height > m.heightSeen[from]
	case p.Type == treaty.TypeVote:
		if m.pending != nil || p.Round > m.round+maxRoundsAhead {
			return false
		}
		if c := m.state.Committed; c != nil && p.Step == treaty.StepPrepare && p.Round <= c.Round {
			return false // this nation has already seen q prepares
		}
		if _, have := m.votes[voteKey{p.Round, p.Step}][from]; have {
			return true // a second vote may prove equivocation
		}
		return p.Step == treaty.StepCommit || p.Round >= m.round
	case p.Type == treaty.TypeProposal: // costly to verify: it carries round changes, which carry certificates
		return p.Round >= m.round && p.Round <= m.round+maxRoundsAhead && from == m.Proposer(p.Height, p.Round) &&
			(p.Round > m.round || m.proposal == nil)
	}
	return true
}

func (m *Machine) takeEffects() []Effect {
	out := m.out
	m.out = nil
	return out
}

func (m *Machine) send(s Say)              { m.out = append(m.out, Effect{Say: &s}) }
func (m *Machine) broadcast(s Say)         { s.To = ""; m.send(s) }
func (m *Machine) persist()                { s := m.state; m.out = append(m.out, Effect{Persist: &s}) }
func (m *Machine) certifiedSize() uint64   { return m.certified().Size }
func (m *Machine) quorum(n int) bool       { return n >= m.cfg.Net.Q }
func (m *Machine) changingRound() bool     { return m.state.Round > m.round }
func (m *Machine) proposer() treaty.Nation { return m.Proposer(m.state.Height, m.round) }

func (m *Machine) certified() treaty.Checkpoint {
	if m.last == nil {
		return treaty.Checkpoint{}
	}
	return m.last.Checkpoint
}
