package cases

import (
	"cmp"
	"math"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// maxAmendments bounds the amendments that this node proposes for one event (rules M2 and M3 in doc.go). The first
// amendment gives all nations the evidence that only some of them had. Byzantine nations can keep releasing withheld
// evidence, but each further amendment costs every nation an attestation.
const maxAmendments = 2

// reconsider proposes the amendments that are due (rules M1 to M6 in doc.go). It iterates over events instead of
// incidents, so that an incident about another event cannot block an amendment.
func (m *Machine) reconsider() {
	recent := m.recent()
	m.view.Tally(func(s *tally.State) {
		for _, c := range recent {
			if c.state != Proposed && c.state != Refused && !s.Knows(c.id) { // a Raft rollback has removed the incident
				c.state, c.seenAt = Refused, m.now
			}
		}
	})
	about := map[*event][]*incident{}
	for _, c := range recent {
		e := m.subject(c)
		switch {
		case e != nil:
			about[e] = append(about[e], c)
			if c.verdict == nil {
				c.eventTime = e.Time
			}
		case c.inconclusive() && c.eventTime != 0:
			m.emit(Search{Time: c.eventTime, For: m.cfg.Nation})
			c.eventTime = 0
		}
	}
	for i := range m.events.list {
		e := &m.events.list[i]
		if !m.reconsiderEvent(e, about[e]) {
			m.waits.Reconsider = true
			continue
		}
		for _, c := range about[e] {
			if c.verdict != nil {
				c.eventTime = 0
			}
			if c.state == Amendable { // another nation amended first, so reassess before trying again
				c.state = Decided
			}
		}
	}
}

// recent returns the incidents that Machine.reconsider must check for possible amendments. There are three kinds:
//
//   - incidents recent enough to be about an event in the last minutes of evidence;
//   - slightly older incidents, which may have got their verdict after their event left that period;
//   - incidents about old events that a repeated search of stored evidence has found.
func (m *Machine) recent() []*incident {
	from := m.view.FinalTime().Add(-search.EvidenceDepth)
	recent := slices.Clip(m.incidents.since(from.Add(-2*m.cfg.Net.Accord.Policy.Deadline() - citedAhead)))
	oldest := treaty.Time(math.MaxInt64)
	if len(recent) > 0 {
		oldest = recent[0].sortTime
	}
	for i := range m.events.list {
		e := &m.events.list[i]
		if e.Time >= from {
			break
		}
		for _, c := range m.incidentsAbout(e) {
			if c.sortTime < oldest {
				recent = append(recent, c)
			}
		}
	}
	return recent
}

// reconsiderEvent proposes an amendment to one of the incidents about e, if a new assessment warrants it. It returns
// false while it waits for that assessment or for this nation's turn to propose.
func (m *Machine) reconsiderEvent(e *event, about []*incident) (done bool) {
	c := m.incidentToAmend(e, about)
	if c == nil {
		return true
	}
	if c.state != Amendable {
		a, ok := m.assess(e)
		if !ok {
			return a.Failed
		}
		if !m.worthAmending(c, e, &a) {
			c.state, c.dependsOnPassage = Upheld, a.DependsOnPassage()
			c.reconsidered, c.reconsideredCites = m.look(e), treaty.NewCites(e.Members)
			return true
		}
		c.state, c.amendableAt = Amendable, m.now
	}
	if !m.isOwnTurn(e, c.amendableAt) {
		m.waits.Soon = true
		return false
	}
	c.state, c.reconsidered, c.reconsideredCites = Decided, m.look(e), treaty.NewCites(e.Members)
	m.emit(Propose{m.proposal(e, c.id), true})
	return true
}

// incidentToAmend returns the incident about e whose verdict should be checked against a new assessment, or nil.
func (m *Machine) incidentToAmend(e *event, about []*incident) *incident {
	var ordered []*incident
	attempts := 0
	for _, c := range about {
		own := c.proposer == m.cfg.Nation && c.isAmendment()
		switch {
		case c.state == Proposed || c.state == Open:
			return nil
		case c.state == Refused && own && m.now.Sub(c.seenAt) < refusalPause:
			return nil
		case c.state == Refused:
			continue
		case own:
			attempts++
		}
		ordered = append(ordered, c)
	}
	c := m.inconclusiveToAmend(e, ordered, attempts)
	// A NO_BREACH that no amendment can supersede must not keep a BREACH from the event's other incidents.
	if c == nil || m.hasFinding(e, func(o *incident) bool { return !o.leavesRoomForBreach() || m.canDecide(o, e) }) {
		c = m.findingToAmend(e, ordered, attempts)
	}
	// The party is known only after the assessment, so ask whether any party could still be accused.
	if c == nil || m.hasWithdrawnIncident(e, &treaty.Assessment{Finding: treaty.Breach, Party: "any"}) {
		return nil
	}
	return c
}

// hasFinding reports whether this node has attested its assessment of e to an incident that ended in BREACH or
// NO_BREACH, and for which `counts` returns true.
func (m *Machine) hasFinding(e *event, counts func(*incident) bool) bool {
	return slices.ContainsFunc(m.answeredWith(e), func(c *incident) bool {
		return c.state != Refused && c.hasFinding() && counts(c)
	})
}

// inconclusiveToAmend returns the INCONCLUSIVE incident about e that is due for reassessment (rules M1, M2 and M4 in
// doc.go), or nil. If there are several, it prefers the one that cites the detections of the most nations, and then the
// earliest.
func (m *Machine) inconclusiveToAmend(e *event, answered []*incident, attempts int) (best *incident) {
	knownArrivals, accused := 0, false
	for _, c := range answered {
		var decided, hasFinding, counted bool
		m.view.Tally(func(s *tally.State) {
			_, _, decided = s.Verdict(c.id)
			hasFinding, counted = s.Binds(c.id), s.Attested(c.id, m.cfg.Nation)
		})
		decided = decided && c.state != Answered // ignore a verdict until a VerdictOrdered input reports it
		knownArrivals = max(knownArrivals, c.reconsidered.Arrivals)
		if hasFinding || !decided && c.finding() != treaty.Inconclusive {
			return nil
		}
		if !decided { // the incident has no verdict yet, and this node expects it to end INCONCLUSIVE
			continue
		}
		// If a Raft rollback removed this node's signed attestation from the tally, treat the event as not yet
		// assessed. The node can then cast its vote again in an amendment.
		if counted || !m.view.Signed(c.id) {
			knownArrivals, accused = max(knownArrivals, c.answer.arrivals), accused || c.finding() == treaty.Breach
		}
		if c.isAmendment() {
			continue
		}
		if best == nil || cmp.Or(
			cmp.Compare(len(m.wellCited(best, e)), len(m.wellCited(c, e))), cmp.Compare(c.index, best.index)) < 0 {
			best = c
		}
	}
	if best == nil {
		return nil
	}
	// When several guns fire, a finding also depends on the detections of the other events. So an event is assessed
	// once more just before it leaves the periodic search (phase LastLook), even if it has gained no detections itself.
	lastLookDue := best.reconsidered.Phase != search.LastLook && m.phase(e) == search.LastLook
	foundAgain := e.Absence != nil && !best.reconsidered.Second
	splitVote := accused && best.state != Upheld
	if len(e.Members) <= knownArrivals && !lastLookDue && !foundAgain && !splitVote {
		return nil
	}
	if accused && (attempts >= maxAmendments || m.accusers(e) < m.cfg.Net.Q) {
		return nil
	}
	return best
}

// accusers returns the number of nations that have attested a BREACH that cites any detection of e, across all
// incidents.
func (m *Machine) accusers(e *event) (n int) {
	m.view.Tally(func(s *tally.State) { n = s.Accusers(treaty.NewCites(e.Members)) })
	return n
}

// findingToAmend returns the incident about e whose BREACH or NO_BREACH is due for reassessment because e has gained
// detections (rules M3 and M4 in doc.go), or nil.
func (m *Machine) findingToAmend(e *event, answered []*incident, attempts int) (found *incident) {
	knownArrivals := 0
	for _, c := range answered {
		if c.state == Answered {
			return nil
		}
		knownArrivals = max(knownArrivals, c.answer.arrivals, c.reconsidered.Arrivals)
	}
	if m.hasNewWitnesses(e, answered) {
		knownArrivals = 0
	}
	if len(e.Members) <= knownArrivals || attempts >= maxAmendments {
		return nil
	}
	for _, c := range answered {
		// Stop if this node's attestation already cites every detection of e. The check above compares only the numbers
		// of detections, and a restart loses the stored number (answer.arrivals).
		if search.CountCited(e, c.answer.cites) == len(e.Members) {
			return nil
		}
		m.view.Tally(func(s *tally.State) {
			if c.verdict != nil && s.Amendable(c.id) {
				found = c
			}
		})
	}
	// Before rules 6 the tally may not count a finding on e in the amendment, because the incident's proposer may have
	// cited detections that do not belong to e.
	if found == nil || !m.concernsCase(found.id, e) {
		return nil
	}
	return found
}

// hasNewWitnesses reports whether several nations have detections of e that this node has not considered for any of
// the incidents. The size of e does not show that, because e may have lost as many detections of a liar.
func (m *Machine) hasNewWitnesses(e *event, answered []*incident) bool {
	nations := map[treaty.Nation]bool{}
	for _, r := range e.Members {
		considered := func(c *incident) bool { return c.answer.cites.Has(r) || c.reconsideredCites.Has(r) }
		if !slices.ContainsFunc(answered, considered) {
			if seal, known := m.view.Seal(r.Seal); known {
				nations[seal.Nation] = true
			}
		}
	}
	return len(nations) > 1
}

// worthAmending reports whether the new assessment of event e justifies an amendment to the verdict on incident c.
func (m *Machine) worthAmending(c *incident, e *event, a *Assessment) bool {
	if a.Finding == treaty.Breach {
		if cites, _ := m.unspentCites(c, e, a); cites == nil {
			return false
		}
	}
	return search.Overturns(&a.Assessment, c.verdict.Outcome, c.verdict.Party)
}

// reassessInconclusive schedules the reassessment of all incidents to which this node has attested INCONCLUSIVE. It
// runs when the notices of the preceding accord arrive.
func (m *Machine) reassessInconclusive() {
	for _, c := range m.incidents.byTime {
		c.postponed = search.AssessedState{}
		if c.finding() == treaty.Inconclusive && !c.hasFinding() {
			c.answer.arrivals, c.reconsidered.Arrivals = 0, 0
			m.emit(Search{Time: m.plausibleTime(c), For: m.cfg.Nation})
		}
	}
	for _, changed := range m.queue.running {
		changed.predecessor = true
	}
	clear(m.events.assessments)
	m.waits.Reconsider = true
}
