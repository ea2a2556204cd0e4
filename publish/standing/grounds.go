package standing

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// Grounds returns the breaches that met the trigger and opened the consultation c, in the order in which the tally
// counted them. The set must hold all verdicts from the start of the trigger's period up to c's entry in the ledger,
// and no later verdicts. `successor` is like History.Successor, and also knows the later verdicts.
func (s *Set) Grounds(
	c *treaty.Consultation, trigger *treaty.Trigger, successor func(treaty.Hash) (Entry, error),
) (breaches []Entry, _ error) {
	decided := map[decision]bool{}
	for _, v := range s.verdicts {
		if !v.Inquiry.IsZero() {
			decided[decisionOf(v)] = true
		}
	}
	for id, v := range s.verdicts {
		if !MeetsTrigger(v, c, trigger) || s.Superseded(id) {
			continue
		}
		// An inquiry clears a whole barrage at once, but c's entry can lie between its verdicts on the single rounds.
		next, err := successor(id)
		if err != nil {
			return nil, err
		}
		if next.Verdict == nil || next.IsWithdrawal() || !decided[decisionOf(next.Verdict)] {
			breaches = append(breaches, Entry{id, v})
		}
	}
	slices.SortFunc(breaches, CompareGrounds)
	// Keep only the last c.Grounds.Count breaches. Any others date from before the previous consultation closed, so
	// they sort first.
	return breaches[max(0, len(breaches)-int(c.Grounds.Count)):], nil
}

// decision identifies the verdicts with which one inquiry has ended.
type decision struct {
	inquiry treaty.Hash
	at      treaty.Time
}

func decisionOf(v *treaty.Verdict) decision { return decision{v.Inquiry, v.LedgerTime} }

// CompareGrounds orders breaches as the tally counts them: by Verdict.TriggerTime, and then by id. The exported case
// pages of released versions list a trigger's breaches in this order.
func CompareGrounds(a, b Entry) int {
	return cmp.Or(cmp.Compare(a.Verdict.TriggerTime(), b.Verdict.TriggerTime()), treaty.CompareHash(a.ID, b.ID))
}

// MeetsTrigger reports whether v counts towards the trigger of the consultation c. For that, v must be a breach by c's
// party, of one of the trigger's clauses, within c's period.
func MeetsTrigger(v *treaty.Verdict, c *treaty.Consultation, trigger *treaty.Trigger) bool {
	inPeriod := v.TriggerTime() >= c.Grounds.From && v.TriggerTime() < c.Grounds.Until
	return inPeriod && v.Outcome == treaty.Breach && v.Party == c.Party && trigger.Covers(v.Clause)
}
