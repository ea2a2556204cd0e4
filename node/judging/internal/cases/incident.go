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
	Refused                    // rejected by the tally, or removed by a rollback of the Raft log
	Open                       // ordered, and awaiting this node's attestation
	Answered                   // this node has attested, and there is no verdict yet
	Decided                    // this node has attested, and there is a verdict
	Amendable                  // a new assessment contradicts the verdict; awaits this nation's turn to amend
	Upheld                     // a new assessment gave no reason to amend the verdict
)

func (s State) String() string {
	return [...]string{"unknown", "Proposed", "Refused", "Open", "Answered", "Decided", "Amendable", "Upheld"}[s]
}

// incident is a proposed incident together with this node's attestation to it, its verdict and its timers.
type incident struct {
	*treaty.Incident
	id       treaty.Hash
	proposer treaty.Nation
	state    State

	index     uint64      // its position in the ledger, once ordered
	caseID    treaty.Hash // the original incident that this one amends, or its own id; set once ordered
	orderedAt treaty.Time
	sortTime  treaty.Time // the later of orderedAt and the end of the last cited window
	// openedAt is the ledger time from which the deadline runs. It is later than orderedAt for this node's own proposal,
	// which is tracked from its signing, and for an incident that was ordered again after a Raft rollback.
	openedAt treaty.Time

	answer  *answer         // this node's attestation; nil until it has attested
	verdict *treaty.Verdict // the latest verdict, or nil

	searchSeq    uint64               // the result of View.SearchSeq when all cited batches had arrived, or zero
	searchUntil  treaty.Time          // how far the search must get before an INCONCLUSIVE answer, or zero
	postponed    search.AssessedState // the event's phase and size while an INCONCLUSIVE answer awaits a missing batch
	reconsidered search.AssessedState // the event's phase and size when this node last considered an amendment
	eventTime    treaty.Time          // the time of its event; cleared once an amendment has been considered
	// reconsideredCites holds the event's detections when this node last considered an amendment.
	reconsideredCites treaty.Cites
	// dependsOnPassage is true if a verdict on a passage may change this node's last assessment of the event.
	dependsOnPassage bool

	seenAt      time.Time // when the incident was proposed, first ordered or found to be rolled back
	retryAt     time.Time // when to attest again after the officer's review queue was full (rule A8 in doc.go)
	halfTimeAt  time.Time // when this node first saw that half the deadline had passed
	amendableAt time.Time // when it became Amendable
}

// answer summarizes this node's attestation on an incident. After a restart, the fields that are unknown are zero.
type answer struct {
	finding   treaty.Finding
	time      treaty.Time        // the time of the act, as this node has assessed it
	cites     treaty.Cites       // the detections of the assessed event; empty if no event was found
	arrivals  int                // the number of detections of the assessed event
	breach    *treaty.Assessment // the assessment, if it is a BREACH
	incursion *treaty.Incursion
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

// leavesRoomForBreach reports whether the verdict is INCONCLUSIVE or NO_BREACH. If no amendment can supersede such a
// verdict, a BREACH gets an incident of its own.
func (c *incident) leavesRoomForBreach() bool {
	return c.verdict != nil && c.verdict.Outcome != treaty.Breach
}

// hasFinding reports whether the verdict is BREACH or NO_BREACH.
func (c *incident) hasFinding() bool { return c.verdict != nil && !c.inconclusive() }

// hadFinding reports whether the verdict is BREACH or NO_BREACH, or withdraws such a finding.
func (c *incident) hadFinding() bool {
	return c.hasFinding() || c.verdict != nil && c.verdict.Withdrawn
}

// breachStands reports whether this node has attested a BREACH on c, and no verdict has decided otherwise.
func (c *incident) breachStands() bool {
	return c.breach() != nil && (c.verdict == nil || c.verdict.Outcome == treaty.Breach)
}

// advance moves an ordered incident to the state that follows from this node's attestation and the verdict.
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
		c.openedAt, c.halfTimeAt = now, time.Time{}
		m.reorder(c, index, &view, accepted)
		return
	}
	if !accepted {
		return
	}
	c := &incident{
		Incident: r.Incident, id: r.ID, proposer: r.Nation, index: index, caseID: view.First, orderedAt: now,
		openedAt: now, seenAt: m.now,
	}
	// After a restart, do not attest to an incident that already has a verdict and is older than the evidence held in
	// memory. This node could no longer check that verdict.
	if attested || !view.Open() && c.Time < now.Add(-search.EvidenceDepth) {
		c.answer = &answer{}
	}
	c.advance()
	m.track(c)
}

// reorder updates an incident that was already tracked when it was ordered. That is either this node's own proposal, or
// an incident that is ordered again after a Raft rollback.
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
	m.refuse(c)
}

// refuse marks an incident that is not in the tally, so that its event can be proposed or amended again.
func (m *Machine) refuse(c *incident) {
	c.state = Refused
	if amended := m.incidents.byID[c.Amends]; amended != nil {
		amended.reconsidered.Arrivals, amended.reconsideredCites = 0, nil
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
	// A verdict can change which event an incident is considered to be about. So forget the cached event of the
	// original incident and of each of its amendments.
	for _, other := range m.incidents.byCase[c.caseID] {
		delete(m.subjects, other)
	}
}

// onRestored restores this node's vote on an incident from an attestation that it made before a restart.
func (m *Machine) onRestored(a *treaty.Attestation) {
	c, attested := m.incidents.byID[a.Incident], a.Assessment
	if c == nil || c.finding() != 0 {
		return
	}
	restored := &answer{finding: attested.Finding, time: attested.Time, incursion: attested.Incursion}
	if attested.Finding != treaty.Inconclusive {
		restored.cites = attested.Cites
	}
	if attested.Finding == treaty.Breach {
		restored.breach = &attested
	}
	c.dependsOnPassage = (&Assessment{Assessment: attested}).DependsOnPassage()
	m.incidents.setAnswer(c, restored)
}

// answerRetry is how long, in real time, the machine waits before it repeats a postponed answer.
const answerRetry = 10 * time.Second

func (m *Machine) onPostponed(id treaty.Hash) {
	if c := m.incidents.byID[id]; c != nil {
		m.incidents.setAnswer(c, nil)
		c.retryAt = m.now.Add(answerRetry)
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
