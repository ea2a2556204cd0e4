package cases

import (
	"maps"
	"time"

	"truceline/consensus/tally"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// State is the stage of an incident at this node. The package comment shows the transitions.
type State uint8

// The states of an incident.
const (
	Proposed  State = iota + 1 // signed by this node and not ordered yet
	Refused                    // rejected by the tally, or removed by a rollback
	Open                       // ordered and not answered by this node
	Answered                   // answered, without a verdict
	Decided                    // answered, with a verdict
	Amendable                  // reassessed with another result; awaits this nation's turn to amend
	Upheld                     // reassessed without a reason to amend
)

func (s State) String() string {
	return [...]string{"unknown", "Proposed", "Refused", "Open", "Answered", "Decided", "Amendable", "Upheld"}[s]
}

// incident is a proposed incident with this node's state for it: its answer, its verdict and its timers.
type incident struct {
	*treaty.Incident
	id       treaty.Hash
	proposer treaty.Nation
	state    State

	index     uint64      // its position in the ledger, once ordered
	caseID    treaty.Hash // the id of the first incident of its case, once ordered
	orderedAt treaty.Time
	sortTime  treaty.Time // the later of orderedAt and the end of the last cited window

	answer  *answer         // nil until this node has answered
	verdict *treaty.Verdict // the latest verdict, or nil

	searchSeq    uint64      // View.SearchSeq at the moment when all cited batches had arrived, or zero
	reconsidered search.Look // the state of its event when this node last considered an amendment
	eventTime    treaty.Time // the time of its event; cleared once an amendment has been considered
	// awaitsPassage is true if this node last assessed the event as a strike whose passage had no verdict yet.
	awaitsPassage bool

	seenAt      time.Time // when it was proposed, first ordered or found to be rolled back
	retryAt     time.Time // the earliest time to answer again after a full review queue (rule A8)
	halfTimeAt  time.Time // when this node first saw that half the deadline had passed
	amendableAt time.Time // when it became Amendable
}

// answer summarizes this node's attestation on an incident. After a restart, the fields that are unknown are zero.
type answer struct {
	finding  treaty.Finding
	cites    treaty.Cites       // the arrivals of the event that was assessed; empty if there was none
	arrivals int                // the number of those arrivals
	breach   *treaty.Assessment // the assessment, if it is a BREACH
}

func (c *incident) finding() treaty.Finding {
	if c.answer == nil {
		return 0
	}
	return c.answer.finding
}

func (c *incident) answerCites() treaty.Cites {
	if c.answer == nil {
		return nil
	}
	return c.answer.cites
}

func (c *incident) breach() *treaty.Assessment {
	if c.answer == nil {
		return nil
	}
	return c.answer.breach
}

func (c *incident) isAmendment() bool { return !c.Amends.IsZero() }

func (c *incident) inconclusive() bool {
	return c.verdict != nil && c.verdict.Outcome == treaty.Inconclusive
}

// hasFinding reports whether the verdict is BREACH or NO_BREACH.
func (c *incident) hasFinding() bool { return c.verdict != nil && !c.inconclusive() }

// breachStands reports whether this node has attested a BREACH on c, and no verdict has decided otherwise.
func (c *incident) breachStands() bool {
	return c.breach() != nil && (c.verdict == nil || c.verdict.Outcome == treaty.Breach)
}

// advance moves an ordered incident to the state that its answer and verdict imply.
func (c *incident) advance() {
	switch {
	case c.answer == nil:
		c.state = Open
	case c.verdict == nil:
		c.state = Answered
	default:
		c.state = Decided
	}
}

// onOrdered starts to track an incident that the tally has accepted, or updates one that is tracked already.
func (m *Machine) onOrdered(r *treaty.Record, index uint64) {
	var (
		view               tally.IncidentView
		accepted, attested bool
		now                treaty.Time
	)
	m.view.Tally(func(s *tally.State) {
		view, accepted = s.Incident(r.ID)
		attested, now = s.Attested(r.ID, m.cfg.Nation), s.LedgerTime()
	})
	if c := m.incidents.byID[r.ID]; c != nil {
		m.reorder(c, index, &view, accepted)
		return
	}
	if !accepted {
		return
	}
	c := &incident{
		Incident: r.Incident, id: r.ID, proposer: r.Nation, index: index, caseID: view.First, orderedAt: now,
		seenAt: m.now,
	}
	// After a restart, treat a decided incident as answered if its evidence has left the live search: this node could
	// no longer check the verdict.
	if attested || !view.Open() && c.Time < now.Add(-search.EvidenceDepth) {
		c.answer = &answer{}
	}
	c.advance()
	m.track(c)
}

// reorder updates this node's own proposal, or an incident that is ordered again after a rollback.
func (m *Machine) reorder(c *incident, index uint64, view *tally.IncidentView, accepted bool) {
	c.index = index
	m.incidents.setCase(c, view.First)
	if view.Open() {
		c.verdict = nil
	}
	if accepted {
		m.incidents.advance(c)
		return
	}
	c.state = Refused
	if amended := m.incidents.byID[c.Amends]; amended != nil {
		amended.reconsidered.Arrivals = 0 // a refused amendment is not an attempt
	}
}

func (m *Machine) track(c *incident) {
	c.sortTime = max(c.orderedAt, m.citedUntil(c))
	m.incidents.add(c)
}

func (m *Machine) onVerdict(v *treaty.Verdict) {
	if v.Flight != nil && v.Flight.Act == treaty.ActPassage {
		m.reassessStrikes(v)
	}
	c := m.incidents.byID[v.Incident]
	if c == nil {
		return
	}
	c.verdict, m.waits.Reconsider = v, true
	if c.state == Answered {
		c.state = Decided
	}
	for _, other := range m.incidents.byCase[c.caseID] { // a verdict can change what the case is about
		delete(m.subjects, other)
	}
}

// onRestored recovers an answer that this node gave before a restart from its attestation.
func (m *Machine) onRestored(a *treaty.Attestation) {
	c, attested := m.incidents.byID[a.Incident], a.Assessment
	if c == nil || c.finding() != 0 {
		return
	}
	restored := &answer{finding: attested.Finding}
	if attested.Finding != treaty.Inconclusive {
		restored.cites = attested.Cites
	}
	if attested.Finding == treaty.Breach {
		restored.breach = &attested
	}
	c.awaitsPassage = (&Assessment{Assessment: attested}).AwaitsPassage()
	m.incidents.setAnswer(c, restored)
}

// reviewRetry is the real time after which a full review queue is tried again.
const reviewRetry = 10 * time.Second

func (m *Machine) onQueueFull(id treaty.Hash) {
	if c := m.incidents.byID[id]; c != nil {
		m.incidents.setAnswer(c, nil)
		c.retryAt = m.now.Add(reviewRetry)
	}
}

// forget drops the incidents that were ordered before the horizon.
func (m *Machine) forget(horizon treaty.Time) {
	m.horizon = horizon
	expired := func(c *incident) bool { return c.orderedAt < horizon }
	if all := m.incidents.byTime; len(all) == 0 || !expired(all[0]) {
		return
	}
	m.incidents.remove(expired)
	m.toAnswer = nil
	maps.DeleteFunc(m.subjects, func(c *incident, _ *event) bool { return expired(c) })
}
