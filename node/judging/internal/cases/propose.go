package cases

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/sameshot"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// refusalPause is how long, in real time, this node waits before it proposes an event again. The wait applies if the
// tally rejected the previous proposal, or a Raft rollback removed it (rule P5 in doc.go).
const refusalPause = time.Minute

// propose proposes the events that have no incident and whose assessment is ready to sign (rules P1 to P9 in doc.go).
// Events with the highest score come first, so that noise does not delay a real shot.
func (m *Machine) propose() {
	var due []*event
	for i := range m.events.list {
		e := &m.events.list[i]
		passed, ok := m.events.passed[e]
		switch {
		case e.Time < m.horizon:
		case ok && passed.Phase == m.phase(e):
			m.waits.LedgerTime = m.waits.LedgerTime || passed.awaitsPhase
		case !m.isProposed(e):
			due = append(due, e)
		}
	}
	slices.SortStableFunc(due, func(a, b *event) int { return cmp.Compare(b.Score, a.Score) })
	for _, e := range due {
		if !m.worthProposing(e) {
			continue
		}
		if !m.isOwnTurn(e, m.settledSince(e)) {
			m.waits.Soon = true
			continue
		}
		in := m.proposal(e, treaty.Hash{})
		// Searches of adjacent minutes can assign the same detections to two events. An incident that cites those
		// detections would be matched to the earlier event, so the later event is not proposed.
		if m.events.match(in.Cites) != e {
			m.passOver(e, false)
			continue
		}
		m.emit(Propose{in, m.events.assessments[e].Finding != treaty.Inconclusive})
	}
}

// worthProposing reports whether e needs a verdict and its assessment is ready to sign. If not, it records when to
// consider e again.
func (m *Machine) worthProposing(e *event) bool {
	if phase := m.phase(e); !search.WorthAssessing(m.cfg.Net, e, phase) {
		m.passOver(e, phase == search.Growing)
		return false
	}
	a, ok := m.assess(e)
	switch {
	case a.Failed:
	case !ok:
		m.waits.Soon = true
	case !m.settled(e, &a):
		m.passOver(e, !a.NothingToJudge)
	case a.NothingToJudge:
		m.passOver(e, false)
		m.emit(Dismiss{Event: e, Class: a.Class})
	// Only a BREACH is worth a second verdict on one event.
	case a.Finding != treaty.Breach && m.hasFinding(e, func(*incident) bool { return true }):
		m.passOver(e, false)
	default:
		return true
	}
	return false
}

// passOver excludes e from proposals until e's evidence changes or e enters its next search.Phase.
func (m *Machine) passOver(e *event, awaitsPhase bool) {
	a := m.events.assessments[e]
	m.events.passed[e] = passedOver{m.look(e), awaitsPhase, a.DependsOnPassage()}
	m.waits.LedgerTime = m.waits.LedgerTime || awaitsPhase
}

// searchOutrunEvents requests another search for the undecided events that the live search leaves behind when its
// period moves to liveFrom (rule P9 in doc.go). For an event with an incident, the search waits for the verdict (M5).
func (m *Machine) searchOutrunEvents(liveFrom treaty.Time) {
	for i := range m.events.list {
		e := &m.events.list[i]
		if e.Time < max(m.liveFrom, m.horizon) || e.Time >= liveFrom {
			continue
		}
		if m.events.passed[e].Phase != search.LastLook && !m.isProposed(e) {
			m.emit(Search{Time: e.Time, For: m.cfg.Nation})
		}
		for _, c := range m.incidentsAbout(e) {
			if c.verdict == nil {
				c.eventTime = e.Time
			}
		}
	}
	m.liveFrom = liveFrom
}

// settledSince returns the real time at which e first became fit to propose. The first call for e records that time.
func (m *Machine) settledSince(e *event) time.Time {
	key := search.Key(e)
	if m.events.settledAt[key].IsZero() {
		m.events.settledAt[key] = m.now
	}
	return m.events.settledAt[key]
}

// isProposed reports whether e already has an incident. An incident that was rejected or rolled back counts only for
// the duration refusalPause. After that a new proposal may succeed, because the cited seals may have been rolled back
// and ordered again in the meantime.
func (m *Machine) isProposed(e *event) bool {
	stands := func(c *incident) bool { return c.state != Refused || m.now.Sub(c.seenAt) <= refusalPause }
	if c := m.proposals[e]; c != nil && stands(c) && m.subject(c) == e {
		return true
	}
	for _, c := range m.incidentsAbout(e) {
		if stands(c) {
			m.proposals[e] = c
			return true
		}
	}
	return slices.ContainsFunc(m.continuedBy(e), stands)
}

// isOwnTurn reports whether it is this nation's turn to propose e. The turn comes after each nation ranked before this
// one has had Config.Stagger to propose. So usually only one incident appears, yet no nation can suppress the event. A
// node that is catching up never has the turn, since it may have missed another nation's proposal (rule P7 in doc.go).
func (m *Machine) isOwnTurn(e *event, since time.Time) bool {
	return !m.view.Behind() && m.now.Sub(since) >= time.Duration(m.rank(e))*m.cfg.Stagger
}

// rank returns this nation's place in the order in which the nations may propose e. The order is a pseudorandom
// permutation of the roster, seeded by the event's time.
func (m *Machine) rank(e *event) (rank int) {
	slot := int64(e.Time) / int64(10*time.Second)
	key := func(n treaty.Nation) treaty.Hash {
		return treaty.HashOf(fmt.Appendf(m.cfg.Net.Digest[:], "incident %d %s", slot, n))
	}
	own := key(m.cfg.Nation)
	for _, n := range m.cfg.Net.Nations() {
		if other := key(n); bytes.Compare(other[:], own[:]) < 0 {
			rank++
		}
	}
	return rank
}

func (m *Machine) proposal(e *event, amends treaty.Hash) *treaty.Incident {
	return &treaty.Incident{
		Time: e.Time, Position: e.Position, Class: e.ClassGuess, Amends: amends, Cites: m.citations(e, amends),
	}
}

// citations returns the detections that an incident on event e should cite (rule P4 in doc.go). The tally rejects an
// incident that repeats most of the detections of an existing one, so citations omits the detections of such incidents.
// The overlap can arise because one detection can fit two events, or because a Byzantine nation has proposed each
// detection as a separate incident. If half of e's detections or fewer would remain, or too few for an amendment,
// citations returns those that e's BREACH rests on, since the others may all be that nation's.
func (m *Machine) citations(e *event, amends treaty.Hash) treaty.Cites {
	left := slices.Clone(e.Members)
	for len(left) >= sameshot.Majority(len(e.Members)) {
		cites := treaty.NewCites(left)
		var blocker tally.IncidentView
		m.view.Tally(func(s *tally.State) {
			if id, blocked := s.SameEvent(cites, amends); blocked {
				blocker, _ = s.Incident(id)
			}
		})
		if blocker.ID.IsZero() {
			if amends.IsZero() || m.tallyAcceptsAmendment(amends, e, cites) {
				return cites
			}
			break
		}
		if c := m.incidents.byID[blocker.ID]; amends.IsZero() && (c == nil || m.subject(c) == e) {
			return treaty.NewCites(e.Members) // the blocking incident is about e itself
		}
		left = slices.DeleteFunc(left, blocker.Incident.Cites.Has)
	}
	left = slices.Clone(e.Members)
	if a := m.events.assessments[e]; a.Finding == treaty.Breach && search.CountCited(e, a.Cites) > 0 {
		left = slices.DeleteFunc(left, func(r treaty.Ref) bool { return !a.Cites.Has(r) })
	}
	return treaty.NewCites(left)
}

// onSigned tracks this node's own proposal until it is ordered.
func (m *Machine) onSigned(in *treaty.Incident, id treaty.Hash) {
	if id.IsZero() {
		if e := m.events.match(in.Cites); e != nil && in.Amends.IsZero() {
			m.passOver(e, false)
		}
		return
	}
	c := &incident{
		Incident: in, id: id, proposer: m.cfg.Nation, state: Proposed, orderedAt: m.view.FinalTime(), seenAt: m.now,
	}
	if amended := m.incidents.byID[in.Amends]; amended != nil {
		c.caseID, c.reconsidered.Arrivals = amended.caseID, amended.reconsidered.Arrivals
	}
	m.track(c)
}
