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

// answerOrder returns the Open incidents in the order of rule A1. Of two incidents on one event all nations then
// answer the earlier, and a flood of incidents about nothing does not delay a shot.
func (m *Machine) answerOrder() []*incident {
	var withEvent, rest []*incident
	for _, c := range m.incidents.openIncidents() {
		switch {
		case !m.now.After(c.retryAt):
		case m.subject(c) != nil:
			withEvent = append(withEvent, c)
		default:
			rest = append(rest, c)
		}
	}
	return append(withEvent, rest...)
}

// answerNext answers the first remaining incident that is ready.
func (m *Machine) answerNext() {
	for len(m.toAnswer) > 0 {
		c := m.toAnswer[0]
		m.toAnswer = m.toAnswer[1:]
		if c.state != Open || !m.inTally(c) {
			continue
		}
		e, a, ready := m.decideAnswer(c)
		if ready {
			m.attest(c, e, a)
			return
		}
		m.waits.Soon = true
	}
}

// inTally reports whether the tally knows an incident. After a rollback it does not, until it is ordered again.
func (m *Machine) inTally(c *incident) (known bool) {
	m.view.Tally(func(s *tally.State) { known = s.Knows(c.id) })
	return known
}

// attest records an answer and emits it. e is the event that was assessed, or nil.
func (m *Machine) attest(c *incident, e *event, a treaty.Assessment) {
	given := &answer{finding: a.Finding}
	effect := Attest{Attestation: &treaty.Attestation{Incident: c.id, Assessment: a}}
	if e != nil {
		given.cites, given.arrivals = treaty.NewCites(e.Members), len(e.Members)
	}
	if a.Finding == treaty.Breach {
		given.breach = &a
		for _, other := range m.answeredWith(e) {
			if other.finding() == treaty.Breach && other.first != c.first && search.Overlaps(e, other.answerCites()) {
				effect.Replaces = append(effect.Replaces, other.id)
			}
		}
	}
	c.awaitsPassage = (&Assessment{Assessment: a}).AwaitsPassage()
	m.incidents.setAnswer(c, given)
	m.emit(effect)
}

// decideAnswer returns the answer to an incident once it is ready (rules A2 to A7), and the event that it assesses.
// The event is nil if the answer is NotConfirmed.
func (m *Machine) decideAnswer(c *incident) (_ *event, _ treaty.Assessment, ready bool) {
	e, overdue, unconfirmed := m.subject(c), m.overdue(c), NotConfirmed(c.Incident)
	if e == nil {
		return nil, unconfirmed, overdue || m.searchedFor(c)
	}
	if !overdue && m.phase(e) == search.Growing {
		m.waits.LedgerTime = true
		if !m.settledEarly(e) {
			return nil, unconfirmed, false
		}
	}
	// Whether an INCONCLUSIVE case of the event must be amended instead depends on the assessment.
	if !overdue && slices.ContainsFunc(m.answeredWith(e), (*incident).inconclusive) {
		if _, ok := m.assess(e); !ok {
			return nil, unconfirmed, false
		}
	}
	if m.answeredElsewhere(c, e) { // while the other incident is undecided, the vote may yet move here
		return nil, unconfirmed, overdue || !m.accusesElsewhere(c, e)
	}
	assessed, ok := m.assess(e)
	if !ok {
		return nil, unconfirmed, false
	}
	if !overdue && !m.settled(e, &assessed) {
		m.waits.LedgerTime = true
		return nil, unconfirmed, false
	}
	a := assessed.Assessment
	pending, decided := m.saidInCase(c, &a)
	switch {
	case decided: // repeating it would only replace the verdict, and anybody can ask again
		return nil, unconfirmed, true
	case pending && !overdue:
		return nil, unconfirmed, false
	}
	if a.Finding == treaty.Breach {
		cites, err := m.unspent(c, e, &a)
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

func (m *Machine) settledEarly(e *event) bool {
	if !search.WorthAssessing(m.cfg.Net, e, search.Growing) {
		return false
	}
	a, ok := m.assess(e)
	return ok && m.settled(e, &a)
}

// Grace returns the ledger time that rule A3 adds to half the deadline. On a quiet line ledger time moves by a minute
// at once, and only then is an incident's evidence revealed and searched. The driver converts it to real time.
func Grace(p treaty.Policy) time.Duration { return p.Deadline() / 24 }

// overdue reports whether an incident must be answered with whatever is known (rule A3).
func (m *Machine) overdue(c *incident) bool {
	if m.ledgerTime() <= c.orderedAt.Add(m.cfg.Net.Accord.Policy.Deadline()/2) {
		return false
	}
	if c.halfTimeAt.IsZero() {
		c.halfTimeAt = m.now
	}
	return m.now.Sub(c.halfTimeAt) >= m.grace
}

// searchedFor reports whether a search has seen all evidence that could confirm an incident, and requests one if not.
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
	t := m.plausibleTime(c)
	if m.view.Covers(t, c.searchSeq) {
		return true
	}
	m.emit(Search{Time: t, For: c.proposer, Seq: c.searchSeq})
	return false
}

// citedUntil returns the end of the last window that an incident cites. Its own date is unreliable: a liar can date it
// back to have it answered before anybody has found the event, or so far ahead that the arithmetic overflows.
func (m *Machine) citedUntil(c *incident) (until treaty.Time) {
	for _, cite := range c.Cites {
		if seal, known := m.view.Seal(cite.Seal); known {
			until = max(until, seal.Window.End(m.cfg.Net.Accord.Policy.Window()))
		}
	}
	return cmp.Or(until, min(c.Time, c.orderedAt)) // after a restart the cited seals may be too old to be known
}

// plausibleTime returns an incident's date, limited to what its citations allow.
func (m *Machine) plausibleTime(c *incident) treaty.Time {
	until := m.citedUntil(c)
	return min(max(c.Time, until.Add(-treaty.MaxBehind-search.SoundTravel)), until)
}
