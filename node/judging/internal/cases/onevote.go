package cases

import (
	"fmt"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// This file ensures that a nation casts only one vote on each event, however proposers divide the event's detections
// among incidents (rules A4 to A7 in doc.go).

// answeredElsewhere reports whether attesting to incident c with an assessment of e would break the rule of one finding
// per event and one event per case (A4 in doc.go). A case is an incident and its amendments. The rule is broken if this
// node has already voted on e in another case, or if c amends a case in which this node has attested a finding on a
// different event.
func (m *Machine) answeredElsewhere(c *incident, e *event) bool {
	return c.isAmendment() && m.foundOtherEvent(c, e) || slices.ContainsFunc(m.answeredWith(e), func(other *incident) bool {
		switch {
		case other == c || other.state == Refused || c.isAmendment() && other.caseID == c.caseID:
			return false
		case other.inconclusive(): // e must be judged again by amending the earlier incident, not in a new one
			return !c.isAmendment() && m.canDecide(other, e)
		case other.leavesRoomForBreach():
			return m.events.assessments[e].Finding != treaty.Breach || !c.isAmendment() && m.canDecide(other, e)
		case other.verdict == nil:
			return !m.voteMoves(other, c, e)
		}
		return true
	})
}

// foundOtherEvent reports whether this node has attested a finding on another event than e to another incident of c's
// case.
func (m *Machine) foundOtherEvent(c *incident, e *event) bool {
	return slices.ContainsFunc(m.incidents.byCase[c.caseID], func(other *incident) bool {
		found := other.finding() == treaty.Breach || other.finding() == treaty.NoBreach
		return found && other != c && other.state != Refused && !slices.Contains(m.answeredWith(e), other)
	})
}

// voteMoves reports whether this node should move its vote on e from one undecided incident, the current one, to
// another, the target (rule A5 in doc.go). The vote moves in either of two situations:
//
//   - The vote is a BREACH, and the target has more BREACH votes than the current incident, and more than f.
//   - More than f nations have their evidence cited by the target but not by the current incident, and they outnumber
//     the nations whose evidence only the current incident cites.
//
// Any f+1 nations include an honest one. So Byzantine nations cannot draw this node's vote away from the others' by
// showing their evidence to this node alone. A tie goes to the earlier incident. Otherwise two halves of the nations
// could swap their votes.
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

// countMissing returns how many nations in list a are not in list b.
func countMissing(a, b []treaty.Nation) (n int) {
	for _, k := range a {
		if !slices.Contains(b, k) {
			n++
		}
	}
	return n
}

// otherAccusers returns the number of other nations whose BREACH attestation on c counts in the tally.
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

// accusesElsewhere reports whether this node has attested a BREACH on event e to an incident other than c, and that
// incident has no verdict yet. It ignores c's original incident and that incident's amendments.
func (m *Machine) accusesElsewhere(c *incident, e *event) bool {
	return slices.ContainsFunc(m.nearInTime(e), func(other *incident) bool {
		return other.state == Answered && other.caseID != c.caseID && other.finding() == treaty.Breach &&
			search.Overlaps(e, other.answerCites())
	})
}

// sameFindingInCase reports whether the assessment would repeat a finding within c's case, that is, the original
// incident and its amendments (rule A6 in doc.go). `pending` is true if this node has attested the same finding to an
// earlier incident of the case that has no verdict yet. `decided` is true if the finding is already the case's verdict.
func (m *Machine) sameFindingInCase(c *incident, a *treaty.Assessment) (pending, decided bool) {
	if a.Finding == treaty.Inconclusive || !c.isAmendment() {
		return false, false
	}
	for _, other := range m.incidents.byCase[c.caseID] {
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

// verdictStands reports whether an incident's verdict is a BREACH or NO_BREACH that has not been superseded.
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

// unspentCites returns the detections that this node may cite when it attests the given BREACH on e to incident c. It
// leaves out the detections that the node has cited for another BREACH, and returns nil if the node must not attest
// this BREACH at all (rule A7 in doc.go).
//
// One detection, such as a report of artillery fire, can fit two shots. It counts only for the first shot, whatever
// that shot's verdict, because citing it again would make the tally cancel the first vote.
func (m *Machine) unspentCites(c *incident, e *event, a *Assessment) (treaty.Cites, error) {
	cites, err := m.view.Unspent(c.id, a.Cites)
	if err != nil {
		m.emit(Fault{fmt.Errorf("cannot read this nation's attestations: %w", err)})
		return nil, err
	}
	free, same := slices.Collect(cites.All()), m.answeredWith(e)
	var others []*treaty.Assessment
	for _, other := range m.nearInTime(e) {
		otherBreach := other.breach()
		if otherBreach == nil || other == c || other.state == Refused || other.caseID == c.caseID ||
			slices.Contains(same, other) {
			continue
		}
		if other.breachStands() {
			others = append(others, otherBreach)
		}
		free = slices.DeleteFunc(free, otherBreach.Cites.Has)
	}
	// The detections that are spent without a standing BREACH count like those of one that lies nowhere.
	cites = treaty.NewCites(free)
	spent := slices.DeleteFunc(slices.Collect(a.Cites.All()), cites.Has)
	others = append(others, &treaty.Assessment{Cites: treaty.NewCites(spent)})
	if len(free) == 0 || m.cfg.Judge.Repeats(a.Evidence, e, &a.Assessment, others) {
		return nil, nil
	}
	return cites, nil
}
