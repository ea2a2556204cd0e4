package events

import (
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// isOnArea reports whether v ends an inquiry into an area, which has no earlier verdict as its subject.
func isOnArea(v *treaty.Verdict) bool { return v.Basis == treaty.BasisInquiry && v.Amends.IsZero() }

// findsAgain reports whether o is another inquiry's breach on m's act. The ledger admits that once m accuses nobody.
func findsAgain(o, m *Member) bool {
	return o.Verdict.Outcome == treaty.Breach && m.Verdict.Outcome != treaty.Breach &&
		isOnArea(o.first.Verdict) && isOnArea(m.first.Verdict) && o.Verdict.SameAct(m.Verdict)
}

// linkAreas gives several inquiries into one strike one toll. Only one of them can find the breach, but nations may
// report the victims in each. A verdict that finds no breach is dated at the beginning of its inquiry's period, so it
// joins the occurrence of the next verdict at its place.
func (g *groups) linkAreas() {
	const samePlaceM, period = 1000, 24 * time.Hour
	for i, m := range g.members {
		if !isOnArea(m.first.Verdict) || m.Verdict.Outcome == treaty.Breach {
			continue
		}
		for j, o := range g.members {
			// Of two simultaneous verdicts without a breach, the second must go on to a third.
			follows := j > i && o.Verdict.Time.Sub(m.Verdict.Time) < period
			if findsAgain(o, m) || follows && isOnArea(o.first.Verdict) &&
				wgs84.Apart(m.Verdict.Position, o.Verdict.Position) <= samePlaceM {
				m.repeatsHarm = g.occurrences.merge(j, i)
				break
			}
		}
	}
}
