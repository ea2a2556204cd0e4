package cases

import (
	"slices"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// Nodes never judge an act again after its finding was withdrawn (rule S4 in doc.go), or after an inquiry has decided
// it. The nodes must enforce this themselves, because the evidence for the first finding still exists, and under rules
// 0 and 1 the tally would count a new finding. Under rules 6 a withdrawal leaves room for another party's BREACH.

// isWithdrawn reports whether a withdrawn finding on e bars the assessment. Late evidence can change an event's time
// and place, or replace its detections. So e matches a withdrawn finding if it has either the same detections, or the
// same time and place.
func (m *Machine) isWithdrawn(e *event, a *treaty.Assessment) bool {
	if m.hasWithdrawnIncident(e, a) {
		return true
	}
	horizon := m.cfg.Net.Accord.Policy.Horizon()
	return slices.ContainsFunc(m.withdrawnNear(e), func(v *treaty.Verdict) bool {
		// A weapon that has not moved counts as the same act only until the horizon has passed. After that its presence
		// is a new act. The same limit applies to a finding that was not withdrawn.
		was := treaty.Assessment{Clause: v.Clause, Class: v.Class, Time: v.Time, Position: v.Position}
		same := SameAct(v, a) || e.Time <= v.Time.Add(horizon) && m.cfg.Judge.StillThere(e, &was)
		if same {
			m.view.Tally(func(s *tally.State) { same = s.Bars(treaty.HashOf(m.cfg.Net.VerdictEntry(v)), a.Finding, a.Party) })
		}
		return same
	})
}

// SameAct reports whether an assessment is about the act of a verdict.
func SameAct(v *treaty.Verdict, a *treaty.Assessment) bool {
	return v.SameAct(&treaty.Verdict{Time: a.Time, Position: a.Position})
}

// hasWithdrawnIncident reports whether any incident about event e has a verdict that was withdrawn, or that an inquiry
// has superseded, and that bars the assessment.
func (m *Machine) hasWithdrawnIncident(e *event, a *treaty.Assessment) (yes bool) {
	var withdrawn []treaty.Hash
	m.view.Tally(func(s *tally.State) { withdrawn = s.ClosedVerdicts() })
	if len(withdrawn) == 0 {
		return false
	}
	incidents := append(m.answeredWith(e), m.incidentsAbout(e)...)
	m.view.Tally(func(s *tally.State) {
		yes = slices.ContainsFunc(incidents, func(c *incident) bool {
			verdict, _, _ := s.Verdict(c.id)
			return slices.Contains(withdrawn, verdict) && s.Bars(verdict, a.Finding, a.Party)
		})
	})
	return yes
}

// withdrawnNear returns the withdrawn findings that e must be compared with. It always includes those of this accord.
// It adds those of the predecessor or successor if e is near the change of accord, or if e is a weapon that may have
// stayed in place since before the change.
func (m *Machine) withdrawnNear(e *event) []*treaty.Verdict {
	found, term := slices.Clip(m.view.Withdrawn()), m.view.Term()
	begin, end := term.Begin, term.End
	mayRemain := begin.Time != 0 && e.Act != 0 && e.Time <= begin.Time.Add(m.cfg.Net.Accord.Policy.Horizon())
	if begin.isNear(e.Time) || mayRemain {
		found = append(found, m.view.WithdrawnUnder(begin.Accord, begin.Time)...)
	}
	if end.isNear(e.Time) {
		found = append(found, m.view.WithdrawnUnder(end.Accord, end.Time)...)
	}
	return found
}
