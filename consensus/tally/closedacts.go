package tally

import (
	"slices"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// An inquiry's verdict closes its act to the sensors, and so does a withdrawal. Under rules 6 the withdrawal of a
// finding of the sensors leaves the act open to a BREACH by another party. The withdrawn finding may have rested on a
// liar's evidence, and its retraction must not hide what the other nations prove.

// RejectedWithdrawn is the rejection reason for an incident or attestation about an act that may not be judged again.
// From rules 2 on, that is an act whose finding was withdrawn or that an inquiry has decided.
const RejectedWithdrawn = "WITHDRAWN"

// closeWithdrawn returns the act that the withdrawal of a finding closes, and closes the finding's case k, which may be
// nil.
func (s *State) closeWithdrawn(k *eventCase, old *treaty.Verdict) *verdicts.ClosedAct {
	act := verdicts.ActOf(old)
	if s.net.Accord.Policy.CorrectsJunk() && old.Basis != treaty.BasisInquiry && old.Outcome != treaty.Inconclusive {
		act.OpenToOthers, act.Cleared = true, old.Party
	}
	switch {
	case k == nil:
	case act.OpenToOthers:
		k.Withdrawn = append(slices.Clip(k.Withdrawn), *act)
	default:
		k.Closed = true
	}
	s.withdrawnActs.Add(act)
	return act
}

// bars reports whether a withdrawal in case k excludes a finding, wherever that places the act.
func (k *eventCase) bars(f treaty.Finding, p treaty.Party) bool {
	return slices.ContainsFunc(k.Withdrawn, func(a verdicts.ClosedAct) bool { return a.Bars(f, p) })
}

// actClosed reports whether the act at time t and position p is closed to every finding. Acts are matched by time and
// place, not by detections: late evidence can bring other detections, and the tally forgets an incident's detections
// after the horizon.
func (s *State) actClosed(t treaty.Time, p treaty.Position) bool {
	return s.withdrawnActs.MatchesFunc(t, p, func(a *verdicts.ClosedAct) bool { return !a.OpenToOthers }) ||
		s.inquiries.ClosesAct(t, p)
}

// concernsClosedAct reports whether an assessment of incident c would count toward a finding to which its act is
// closed. It tests the median time and place that the verdict would have. Testing the assessment's own values would not
// suffice, because a Byzantine nation could name a false place to pass the test, and its vote would still complete a
// quorum on the real act.
func (s *State) concernsClosedAct(c *incident, a *treaty.Assessment) bool {
	if len(s.withdrawals) == 0 && len(s.inquiries.Ended) == 0 {
		return false
	}
	g := append(withFinding(c.Attestations, a.Finding, a.Party), &attestation{Time: a.Time, Position: a.Position})
	return c.inCase.Closed || c.inCase.bars(a.Finding, a.Party) ||
		s.isClosedTo(medianTime(g), medianPosition(g), a.Finding, a.Party)
}

// isClosedTo reports whether the act at time t and position p is closed to a finding.
func (s *State) isClosedTo(t treaty.Time, p treaty.Position, f treaty.Finding, party treaty.Party) bool {
	return s.inquiries.ClosesAct(t, p) ||
		s.withdrawnActs.MatchesFunc(t, p, func(act *verdicts.ClosedAct) bool { return act.Bars(f, party) })
}

// Bars reports whether a verdict that ClosedVerdicts lists closes its act to the given finding.
func (s *State) Bars(closed treaty.Hash, f treaty.Finding, p treaty.Party) bool {
	k, ok := s.findWithdrawal(closed)
	return !ok || s.withdrawals[k].Act == nil || s.withdrawals[k].Act.Bars(f, p)
}

// Amendable reports whether an incident has its case's latest finding, and a BREACH or NO_BREACH can still supersede
// that finding or its withdrawal.
func (s *State) Amendable(id treaty.Hash) bool {
	c := s.incidents[id]
	return c != nil && !c.inCase.Closed && c.inCase.latestFinding() == c
}
