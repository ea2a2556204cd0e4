package cases

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// answerOrder returns the incidents that await this node's attestation, in the order in which to attest to them (rule
// A1 in doc.go). Incidents about an event that this node has found come first, so a flood of invented incidents does
// not delay a real one. Within each group the order is that of the ledger, so all nations attest first to the earlier
// of two incidents on one event.
func (m *Machine) answerOrder() []*incident {
	var withEvent, rest []*incident
	for _, c := range m.incidents.openIncidents() {
		switch {
		case !m.now.After(c.retryAt):
		case m.subject(c) != nil || m.countOf(c) != nil:
			withEvent = append(withEvent, c)
		default:
			rest = append(rest, c)
		}
	}
	return append(withEvent, rest...)
}

// answerNext attests to the first incident in the queue m.toAnswer whose assessment is ready to sign. It removes that
// incident and all earlier ones from the queue.
func (m *Machine) answerNext() {
	for len(m.toAnswer) > 0 {
		c := m.toAnswer[0]
		m.toAnswer = m.toAnswer[1:]
		if c.state != Open || !m.inTally(c) {
			continue
		}
		e, a, ready := m.decideAnswer(c)
		// The proposer's second search may have ended before this node's (rule A9 in doc.go).
		if ready && a.Finding == treaty.Inconclusive && !c.isIncursion() && !m.overdue(c) &&
			m.view.AwaitsSecondSearch(m.plausibleTime(c), c.orderedAt) {
			ready, m.waits.LedgerTime = false, true
		}
		if ready {
			m.attest(c, e, a)
			return
		}
		m.waits.Soon = true
	}
}

// inTally reports whether the tally knows c. An incident that was rolled back is unknown until it is ordered again.
func (m *Machine) inTally(c *incident) (known bool) {
	m.view.Tally(func(s *tally.State) { known = s.Knows(c.id) })
	return known
}

// attest stores the given assessment as this node's vote on incident c, and emits an Attest effect. e is the event that
// was assessed, or nil.
func (m *Machine) attest(c *incident, e *event, a treaty.Assessment) {
	given := &answer{finding: a.Finding, time: a.Time, incursion: a.Incursion}
	effect := Attest{Attestation: &treaty.Attestation{Incident: c.id, Assessment: a}}
	if e != nil {
		given.cites, given.arrivals = treaty.NewCites(e.Members), len(e.Members)
	}
	if a.Finding == treaty.Breach {
		given.breach = &a
		for _, other := range m.answeredWith(e) {
			if other.finding() == treaty.Breach && other.caseID != c.caseID && search.Overlaps(e, other.answerCites()) {
				effect.Replaces = append(effect.Replaces, other.id)
			}
		}
	}
	c.dependsOnPassage = (&Assessment{Assessment: a}).DependsOnPassage()
	m.incidents.setAnswer(c, given)
	m.emit(effect)
}

// decideAnswer chooses this node's attestation to incident c (rules A2 to A7 in doc.go). It returns the assessed event,
// the assessment, and whether the assessment is ready to be signed. The event is nil if the assessment is the
// INCONCLUSIVE result of [NotConfirmed].
func (m *Machine) decideAnswer(c *incident) (_ *event, _ treaty.Assessment, ready bool) {
	if c.isIncursion() {
		a, ready := m.answerIncursion(c)
		return nil, a, ready
	}
	e, overdue, unconfirmed := m.subject(c), m.overdue(c), m.notConfirmed(c)
	if e == nil {
		return nil, unconfirmed, overdue || m.searchedFor(c)
	}
	if !overdue && m.phase(e) == search.Growing {
		m.waits.LedgerTime = true
		if !m.settledEarly(e) {
			return nil, unconfirmed, false
		}
	}
	// If an earlier incident about e ended without a BREACH, assess e first. answeredElsewhere needs the assessment to
	// decide whether that earlier incident must be amended instead of attesting to c.
	if !overdue && slices.ContainsFunc(m.answeredWith(e), (*incident).leavesRoomForBreach) {
		if _, ok := m.assess(e); !ok {
			return nil, unconfirmed, false
		}
	}
	// This node has voted on e in another incident. If that vote is an undecided BREACH, wait for its verdict, because
	// the vote may still move to c (rule A5 in doc.go).
	if m.answeredElsewhere(c, e) {
		return nil, unconfirmed, overdue || !m.accusesElsewhere(c, e)
	}
	// Assessing an unchanged event after every search would let one withheld batch starve the newer incidents.
	if !overdue && c.postponed == m.look(e) && m.awaitsBatch(c, e) {
		m.waits.LedgerTime = true
		return nil, unconfirmed, false
	}
	assessed, ok := m.assess(e)
	if !ok {
		return nil, unconfirmed, false
	}
	if !overdue && (!m.settled(e, &assessed) ||
		assessed.Finding == treaty.Inconclusive && (m.awaitsSearch(c, e) || m.awaitsBatch(c, e))) {
		m.waits.LedgerTime = true
		return nil, unconfirmed, false
	}
	a := assessed.Assessment
	pending, decided := m.sameFindingInCase(c, &a)
	switch {
	// The verdict in force already has this finding. Attesting the finding again would only replace that verdict with
	// an equal one, and a hostile nation could propose such amendments without end.
	case decided:
		return nil, unconfirmed, true
	case pending && !overdue:
		return nil, unconfirmed, false
	}
	if a.Finding == treaty.Breach {
		cites, err := m.unspentCites(c, e, &assessed)
		if cites == nil {
			return nil, unconfirmed, err == nil
		}
		a.Cites = cites
	}
	if err := a.Check(); err != nil {
		m.emit(Fault{fmt.Errorf("the assessment for incident %s is invalid and is not signed: %w", c.id.Short(), err)})
		return nil, unconfirmed, true
	}
	return e, a, true
}

// notConfirmed returns the answer to an incident that this node cannot confirm. For an amendment it keeps the time and
// place of the amended verdict. Before rules 6 the answers can supersede an INCONCLUSIVE, and the proposer must not
// move that verdict, and an inquiry into it, elsewhere.
func (m *Machine) notConfirmed(c *incident) treaty.Assessment {
	a := NotConfirmed(c.Incident)
	if amended := m.incidents.byID[c.Amends]; amended != nil && amended.verdict != nil {
		a.Time, a.Position = amended.verdict.Time, amended.verdict.Position
	}
	return a
}

// awaitsSearch reports whether unsearched windows may hold detections of e, the event of incident c. After an outage, a
// witness seals them long after the event is complete. The first call fixes the windows, so that a Byzantine nation
// cannot prolong the wait by sealing more.
func (m *Machine) awaitsSearch(c *incident, e *event) bool {
	if c.searchUntil == 0 {
		c.searchUntil = max(m.citedUntil(c), m.view.BacklogUntil(e.LatestArrival))
	}
	return m.view.Searched() < c.searchUntil
}

// awaitsBatch reports whether the search has skipped a watcher's sealed batch that may hold detections of e, the event
// of incident c. The watcher itself may find a BREACH with that batch, and an INCONCLUSIVE answer would then split the
// vote until the deadline. awaitsBatch records the wait in c.postponed.
func (m *Machine) awaitsBatch(c *incident, e *event) bool {
	until := min(max(c.searchUntil, e.LatestArrival), e.LatestArrival.Add(treaty.MaxBehind))
	missing, seq := m.view.GivenUp(m.cfg.Net.Watches.At(e.Position, e.Time), e.Time, until)
	if missing {
		c.postponed = m.look(e)
		return true
	}
	c.postponed = search.AssessedState{}
	if seq == 0 || m.view.Covers(e.Time, seq) {
		return false
	}
	m.emit(Search{Time: e.Time, For: c.proposer, Seq: seq})
	return true
}

// settledEarly reports whether the assessment of e is already certain enough to sign, although e's sound may still
// reach more sensors (rule S2 in doc.go).
func (m *Machine) settledEarly(e *event) bool {
	if !search.WorthAssessing(m.cfg.Net, e, search.Growing) {
		return false
	}
	a, ok := m.assess(e)
	return ok && m.settled(e, &a)
}

// Grace returns how long a node may still wait for evidence after half of an incident's deadline has passed (rule A3 in
// doc.go). When there is little activity, ledger time advances in jumps of a minute. Such a jump can pass the halfway
// mark, while the incident's evidence is revealed and searched only after the jump. The result is in ledger time, which
// the caller converts to real time.
func Grace(p treaty.Policy) time.Duration { return p.Deadline() / 24 }

// overdue reports whether this node must attest to c now, with the evidence at hand, because the deadline is near (rule
// A3 in doc.go).
func (m *Machine) overdue(c *incident) bool {
	if m.ledgerTime() <= c.openedAt.Add(m.cfg.Net.Accord.Policy.Deadline()/2) {
		return false
	}
	if c.halfTimeAt.IsZero() {
		c.halfTimeAt = m.now
	}
	return m.now.Sub(c.halfTimeAt) >= m.grace
}

// searchedFor reports whether all evidence that could confirm c has been searched. If the evidence is complete but
// unsearched, it requests a search.
func (m *Machine) searchedFor(c *incident) bool {
	if m.view.Searched() < m.citedUntil(c).Add(time.Minute) { // the sound may still be travelling
		return false
	}
	for _, cite := range c.Cites {
		if seal, _ := m.view.Seal(cite.Seal); seal.Awaited {
			c.searchSeq = 0
			return false
		}
	}
	if c.searchSeq == 0 {
		c.searchSeq = max(1, m.view.SearchSeq())
	}
	for _, t := range m.possibleTimes(c) {
		if !m.view.Covers(t, c.searchSeq) {
			m.emit(Search{Time: t, For: c.proposer, Seq: c.searchSeq})
			return false
		}
	}
	return true
}

// possibleTimes returns the plausible time of c, and a time in each minute in which an event could have caused the
// cited detections. The first alone would let a Byzantine proposer date a real event into a minute without it.
func (m *Machine) possibleTimes(c *incident) []treaty.Time {
	until := m.citedUntil(c)
	earliest := until
	for _, cite := range c.Cites {
		if seal, known := m.view.Seal(cite.Seal); known {
			earliest = min(earliest, seal.Window.End(m.cfg.Net.Accord.Policy.Window()).Add(-seal.Backlog))
		}
	}
	from := max(earliest, until.Add(-treaty.MaxBehind)).Add(-search.SoundTravel)
	times := []treaty.Time{m.plausibleTime(c)}
	for t := until; t > from; t = t.Add(-time.Minute) {
		times = append(times, t)
	}
	return append(times, from)
}

// citedUntil returns the end of the last window that c cites. It is used instead of c.Time, which a Byzantine proposer
// could backdate to force an answer before the event is found, or postdate until the arithmetic overflows.
func (m *Machine) citedUntil(c *incident) (until treaty.Time) {
	for _, cite := range c.Cites {
		if seal, known := m.view.Seal(cite.Seal); known {
			until = max(until, seal.Window.End(m.cfg.Net.Accord.Policy.Window()))
		}
	}
	return cmp.Or(until, min(c.Time, c.orderedAt)) // after a restart the cited seals may be too old to be known
}

// plausibleTime returns the time that c claims, clamped to the range that its cited windows allow.
func (m *Machine) plausibleTime(c *incident) treaty.Time {
	until := m.citedUntil(c)
	return min(max(c.Time, until.Add(-treaty.MaxBehind-search.SoundTravel)), until)
}
