package cases

import (
	"cmp"
	"math"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// maxAmendments bounds rules M2 and M3. A first amendment gives all nations the evidence that only some had. Liars can
// withhold more, but each further amendment costs every nation an answer.
const maxAmendments = 2

// reconsider proposes the amendments that are due (rules M1 to M6). It goes by events rather than incidents, so that
// no incident about something else can block one.
func (m *Machine) reconsider() {
	recent := m.recent()
	m.view.Tally(func(s *tally.State) {
		for _, c := range recent {
			if c.state != Proposed && c.state != Refused && !s.Knows(c.id) { // rolled back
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
			if c.state == Amendable { // another nation was quicker, so the next attempt starts from a new assessment
				c.state = Decided
			}
		}
	}
}

// recent returns the incidents that can be about an event of the live search or can have been decided since their
// event left it, and the incidents about older known events.
func (m *Machine) recent() []*incident {
	from := m.view.FinalTime().Add(-search.EvidenceDepth)
	recent := slices.Clip(m.incidents.since(from.Add(-2*m.cfg.Net.Accord.Policy.Deadline() - citedAhead)))
	oldest := treaty.Time(math.MaxInt64)
	if len(recent) > 0 {
		oldest = recent[0].latest
	}
	for i := range m.events.list {
		e := &m.events.list[i]
		if e.Time >= from {
			break
		}
		for _, c := range m.about(e) {
			if c.latest < oldest {
				recent = append(recent, c)
			}
		}
	}
	return recent
}

// reconsiderEvent amends one of the incidents about an event if there is a reason. It returns false while it waits
// for an assessment or for this nation's turn.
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
		if !m.worthAmending(c, e, &a.Assessment) {
			c.state, c.lastLook, c.awaitsPassage = Upheld, m.look(e), a.AwaitsPassage()
			return true
		}
		c.state, c.amendableAt = Amendable, m.now
	}
	if !m.isOwnTurn(e, c.amendableAt) {
		m.waits.Soon = true
		return false
	}
	c.state, c.lastLook = Decided, m.look(e)
	m.emit(Propose{m.proposal(e, c.id)})
	return true
}

// incidentToAmend returns the incident about an event that deserves a new assessment, or nil.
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
	if c == nil || m.hasFinding(e) {
		c = m.findingToAmend(e, ordered, attempts)
	}
	if c == nil || m.hasWithdrawnIncident(e) {
		return nil
	}
	return c
}

// hasFinding reports whether any incident that this node has answered with an event ended in a finding.
func (m *Machine) hasFinding(e *event) bool {
	return slices.ContainsFunc(m.answeredWith(e), func(c *incident) bool {
		return c.state != Refused && c.hasFinding()
	})
}

// inconclusiveToAmend applies rules M1, M2 and M4 to the answered incidents about an event. Of several first incidents
// it prefers the one that cites the evidence of most nations well, and then the earliest.
func (m *Machine) inconclusiveToAmend(e *event, answered []*incident, attempts int) (best *incident) {
	knownArrivals, called := 0, false
	for _, c := range answered {
		var decided, hasFinding, counted bool
		m.view.Tally(func(s *tally.State) {
			_, _, decided = s.Verdict(c.id)
			hasFinding, counted = s.Binds(c.id), s.Attested(c.id, m.cfg.Nation)
		})
		decided = decided && c.state != Answered // the tally can be ahead of the inputs
		knownArrivals = max(knownArrivals, c.lastLook.Arrivals)
		if hasFinding || !decided && c.finding() != treaty.Inconclusive {
			return nil
		}
		if !decided { // and this node expects no finding there
			continue
		}
		if counted || !m.view.Signed(c.id) { // a signed answer that a rollback has removed must be given again
			knownArrivals, called = max(knownArrivals, c.answer.arrivals), called || c.finding() == treaty.Breach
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
	// Among other guns a finding also depends on their arrivals, hence the last look.
	lastLookDue := best.lastLook.Phase != search.LastLook && m.phase(e) == search.LastLook
	splitVote := called && best.state != Upheld
	if len(e.Members) <= knownArrivals && !lastLookDue && !splitVote {
		return nil
	}
	if called && (attempts >= maxAmendments || m.accusers(e) < m.cfg.Net.Q) {
		return nil
	}
	return best
}

// accusers returns how many nations have called a breach on any arrival of an event, in any case.
func (m *Machine) accusers(e *event) (n int) {
	m.view.Tally(func(s *tally.State) { n = s.Accusers(treaty.NewCites(e.Members)) })
	return n
}

// findingToAmend applies rules M3 and M4 to the answered incidents about an event.
func (m *Machine) findingToAmend(e *event, answered []*incident, attempts int) (found *incident) {
	knownArrivals := 0
	for _, c := range answered {
		if c.state == Answered {
			return nil
		}
		knownArrivals = max(knownArrivals, c.answer.arrivals, c.lastLook.Arrivals)
	}
	if len(e.Members) <= knownArrivals || attempts >= maxAmendments {
		return nil
	}
	for _, c := range answered {
		if search.CountCited(e, c.answer.cites) == len(e.Members) { // after a restart answer.arrivals is unknown
			return nil
		}
		if m.verdictStands(c) {
			found = c
		}
	}
	if found == nil || !m.concerns(found.id, e) { // its proposer may have cited more than the event
		return nil
	}
	return found
}

// worthAmending reports whether an assessment is a reason to amend an incident's verdict.
func (m *Machine) worthAmending(c *incident, e *event, a *treaty.Assessment) bool {
	if a.Finding == treaty.Breach {
		if cites, _ := m.unspent(c, e, a); cites == nil {
			return false
		}
	}
	return search.Overturns(a, c.verdict.Outcome, c.verdict.Party)
}

// reassessInconclusive queues this node's INCONCLUSIVE incidents again once the predecessor's notices have arrived.
func (m *Machine) reassessInconclusive() {
	for _, c := range m.incidents.byTime {
		if c.finding() == treaty.Inconclusive && !c.hasFinding() {
			c.answer.arrivals, c.lastLook.Arrivals = 0, 0
			m.emit(Search{Time: m.plausibleTime(c), For: m.cfg.Nation})
		}
	}
	clear(m.events.assessments)
	m.waits.Reconsider = true
}
