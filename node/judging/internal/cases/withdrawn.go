package cases

import (
	"slices"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// Nodes never judge a withdrawn act again (rule S4), nor one that an inquiry has decided. They must enforce this
// themselves: the evidence for the first finding still exists, and under rules 0 and 1 the tally would count a new one.

// isWithdrawn reports whether a finding on e was withdrawn. Late evidence can move an event or replace its detections,
// so a match of either suffices: an incident's detections, or the finding's time and place.
func (m *Machine) isWithdrawn(e *event, a *treaty.Assessment) bool {
	if m.hasWithdrawnIncident(e) {
		return true
	}
	horizon := m.cfg.Net.Accord.Policy.Horizon()
	return slices.ContainsFunc(m.withdrawnNear(e), func(v *treaty.Verdict) bool {
		// As with a standing breach, a weapon that is still in place after the horizon is a new act.
		was := treaty.Assessment{Clause: v.Clause, Class: v.Class, Time: v.Time, Position: v.Position}
		return SameAct(v, a) || e.Time <= v.Time.Add(horizon) && m.cfg.Judge.StillThere(e, &was)
	})
}

// SameAct reports whether an assessment is about the act of a verdict.
func SameAct(v *treaty.Verdict, a *treaty.Assessment) bool {
	return v.SameAct(&treaty.Verdict{Time: a.Time, Position: a.Position})
}

// hasWithdrawnIncident reports whether the verdict on an incident about an event was withdrawn.
func (m *Machine) hasWithdrawnIncident(e *event) (yes bool) {
	var withdrawn []treaty.Hash
	m.view.Tally(func(s *tally.State) { withdrawn = s.ClosedVerdicts() })
	if len(withdrawn) == 0 {
		return false
	}
	incidents := append(m.answeredWith(e), m.incidentsAbout(e)...)
	m.view.Tally(func(s *tally.State) {
		yes = slices.ContainsFunc(incidents, func(c *incident) bool {
			verdict, _, _ := s.Verdict(c.id)
			return slices.Contains(withdrawn, verdict)
		})
	})
	return yes
}

// withdrawnNear returns the withdrawn findings that e must be compared with: all of this accord's, and an adjacent
// accord's if e is near the change or is a weapon that may have stayed in place across it.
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
