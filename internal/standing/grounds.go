package standing

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// Grounds returns the breaches that met a trigger, in the order in which the tally counted them. The set must hold the
// verdicts from the start of the trigger's period up to the entry c, and none after it.
func (s *Set) Grounds(c *treaty.Consultation, trigger *treaty.Trigger) (breaches []Entry) {
	g := c.Grounds
	for id, v := range s.verdicts {
		covered := v.Outcome == treaty.Breach && v.Party == c.Party && trigger.Covers(v.Clause)
		if covered && !s.Superseded(id) && v.Time >= g.From && v.Time < g.Until {
			breaches = append(breaches, Entry{id, v})
		}
	}
	slices.SortFunc(breaches, func(a, b Entry) int {
		return cmp.Or(cmp.Compare(a.Verdict.Time, b.Verdict.Time), treaty.CompareHash(a.ID, b.ID))
	})
	// Any surplus dates from before the previous consultation closed, so it is at the start.
	return breaches[max(0, len(breaches)-int(g.Count)):]
}
