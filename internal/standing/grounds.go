package standing

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// Grounds returns the breaches that met a trigger, in the order in which the tally counted them. The set must hold the
// verdicts from the start of the trigger's period up to the entry c, and none after it.
func (s *Set) Grounds(c *treaty.Consultation, trigger *treaty.Trigger) (breaches []Entry) {
	for id, v := range s.verdicts {
		if MeetsTrigger(v, c, trigger) && !s.Superseded(id) {
			breaches = append(breaches, Entry{id, v})
		}
	}
	slices.SortFunc(breaches, CompareGrounds)
	// Keep the last Count breaches. Any others date from before the previous consultation closed, so they come first.
	return breaches[max(0, len(breaches)-int(c.Grounds.Count)):]
}

// CompareGrounds orders breaches as the tally counts them: by trigger time, and then by id. Released case pages list
// a trigger's breaches in this order.
func CompareGrounds(a, b Entry) int {
	return cmp.Or(cmp.Compare(a.Verdict.TriggerTime(), b.Verdict.TriggerTime()), treaty.CompareHash(a.ID, b.ID))
}

// MeetsTrigger reports whether v is a breach of the party, the clauses and the period of the trigger in the entry c.
func MeetsTrigger(v *treaty.Verdict, c *treaty.Consultation, trigger *treaty.Trigger) bool {
	inPeriod := v.TriggerTime() >= c.Grounds.From && v.TriggerTime() < c.Grounds.Until
	return inPeriod && v.Outcome == treaty.Breach && v.Party == c.Party && trigger.Covers(v.Clause)
}
