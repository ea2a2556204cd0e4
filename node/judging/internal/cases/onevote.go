package cases

import (
	"fmt"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// This file keeps a nation to one vote for each event, whoever chose the citations (rules A4 to A7).

// answeredElsewhere reports whether this node has judged e under an incident that c does not amend, or has made a
// finding on another event in the case that c amends.
func (m *Machine) answeredElsewhere(c *incident, e *event) bool {
	same := m.answeredWith(e)
	if c.isAmendment() {
		for _, other := range m.incidents.byCase[c.first] {
			found := other.finding() == treaty.Breach || other.finding() == treaty.NoBreach
			if found && other != c && other.state != Refused && !slices.Contains(same, other) {
				return true
			}
		}
	}
	return slices.ContainsFunc(same, func(other *incident) bool {
		switch {
		case other == c || other.state == Refused || c.isAmendment() && other.first == c.first:
			return false
		case other.inconclusive(): // an amendment of that incident is the way forward
			return !c.isAmendment() && m.canDecide(other, e)
		case other.verdict == nil:
			return !m.voteMoves(other, c, e)
		}
		return true
	})
}

// voteMoves reports whether this node's vote on e moves from one undecided incident to another (rule A5). A lead of
// more than f includes an honest nation, so f liars who show their evidence to this node alone cannot keep it apart
// from the rest. Ties go to the earlier incident, or two halves of the nations could swap places.
func (m *Machine) voteMoves(from, to *incident, e *event) bool {
	leads := func(there, here int) bool {
		return there > m.cfg.Net.F && (there > here || there == here && to.index < from.index)
	}
	if from.finding() == treaty.Breach && leads(m.otherAccusers(to), m.otherAccusers(from)+1) {
		return true
	}
	there, here := m.wellCited(to, e), m.wellCited(from, e)
	return leads(countMissing(there, here), countMissing(here, there))
}

// countMissing returns how many nations of a are not in b.
func countMissing(a, b []treaty.Nation) (n int) {
	for _, k := range a {
		if !slices.Contains(b, k) {
			n++
		}
	}
	return n
}

// otherAccusers returns how many other nations have a counted BREACH on an incident.
func (m *Machine) otherAccusers(c *incident) (n int) {
	m.view.Tally(func(s *tally.State) {
		view, _ := s.Incident(c.id)
		for _, a := range view.Attestations {
			if a.Nation != m.cfg.Nation && a.Finding == treaty.Breach && !a.Withdrawn {
				n++
			}
		}
	})
	return n
}

// accusesElsewhere reports whether this node has called e a breach in another case that is undecided.
func (m *Machine) accusesElsewhere(c *incident, e *event) bool {
	return slices.ContainsFunc(m.nearInTime(e), func(other *incident) bool {
		return other.state == Answered && other.first != c.first && other.finding() == treaty.Breach &&
			search.Overlaps(e, other.answerCites())
	})
}

// saidInCase reports whether this node has given the same finding on an earlier, undecided incident of the case, and
// whether that finding is the verdict of the case already (rule A6).
func (m *Machine) saidInCase(c *incident, a *treaty.Assessment) (pending, decided bool) {
	if a.Finding == treaty.Inconclusive || !c.isAmendment() {
		return false, false
	}
	for _, other := range m.incidents.byCase[c.first] {
		switch {
		case other.state == Refused || other == c:
		case other.state == Answered:
			pending = pending || other.index < c.index && other.finding() == a.Finding
		case m.verdictStands(other):
			decided = other.verdict.Outcome == a.Finding && other.verdict.Party == a.Party
		}
	}
	return pending, decided
}

// verdictStands reports whether an incident's finding is the current verdict of its case.
func (m *Machine) verdictStands(c *incident) (yes bool) {
	if !c.hasFinding() {
		return false
	}
	m.view.Tally(func(s *tally.State) {
		view, known := s.Incident(c.id)
		yes = known && view.Verdict == view.Current
	})
	return yes
}

// unspent returns the citations that a BREACH on e may use in the case of c, or nil if it must not be called (rule A7).
// A report of artillery can fit two shots. It counts for the first, whatever comes of that one, or the second vote
// would cancel the first.
func (m *Machine) unspent(c *incident, e *event, a *treaty.Assessment) (treaty.Cites, error) {
	cites, err := m.view.Unspent(c.id, a.Cites)
	if err != nil {
		m.emit(Fault{fmt.Errorf("cannot read this nation's attestations: %w", err)})
		return nil, err
	}
	free, same := slices.Collect(cites.All()), m.answeredWith(e)
	for _, other := range m.nearInTime(e) {
		was := other.breach()
		if was == nil || other == c || other.state == Refused || other.first == c.first ||
			slices.Contains(same, other) {
			continue
		}
		if other.breachStands() && search.Splinter(e, a, was) {
			return nil, nil
		}
		free = slices.DeleteFunc(free, was.Cites.Has)
	}
	if cites = treaty.NewCites(free); search.Spent(e, a, cites) {
		return nil, nil
	}
	return cites, nil
}
