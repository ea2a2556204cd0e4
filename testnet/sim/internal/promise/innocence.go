package promise

import (
	"slices"
	"time"

	"truceline/testnet/feed"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// timeError is the maximum difference between a measured time and the true time.
const timeError = 3 * time.Second

// checkInnocence checks that each BREACH verdict that rests on sensors matches a true act, unless the nodes have
// amended the verdict. A verdict that officers withdrew is still checked, because it stood for a time and may have
// opened a consultation.
func (c *Checker) checkInnocence(all ledgers) {
	for _, l := range all {
		amended := map[treaty.Hash]bool{}
		for _, v := range l.verdicts {
			amended[v.Amends] = !v.Withdrawn && v.Basis != treaty.BasisInquiry
		}
		for _, row := range feed.Score(c.plot.Truth, l.sensorBreaches(amended)).Rows {
			v := row.Verdict
			if v == nil {
				continue
			}
			act := c.plot.ActOf(&treaty.Verdict{Time: v.Time, Position: v.Position})
			c.expect(Innocence, row.Result == feed.ResultRight && !c.surelyExcused(row.Event), v.Time,
				"verdict %.12s accuses %s of %s at %s; the truth is %v (%s)", v.ID, v.Party, v.Class, plot.Clock(v.Time),
				act, row.Result)
		}
	}
}

// sensorBreaches returns a ledger's BREACH verdicts that rest on sensors rather than on an inquiry. It leaves out the
// verdicts whose ids are in skip.
func (l *ledger) sensorBreaches(skip map[treaty.Hash]bool) (judged []feed.Judged) {
	for _, v := range l.verdicts {
		if v.Outcome == treaty.Breach && v.Basis != treaty.BasisInquiry && !skip[v.ID] {
			judged = append(judged, feed.JudgedOf(v.ID.String(), v.Verdict, 0))
		}
	}
	return judged
}

func (c *Checker) surelyExcused(e *feed.Event) bool {
	return e.Flyer == "" && slices.ContainsFunc(c.notices, func(n Notice) bool {
		return n.Party == e.Party && n.Covers != 0 && e.Time > n.Covers.Add(timeError) &&
			e.Time < n.Until.Add(-timeError)
	})
}

func (c *Checker) mayBeExcused(e *feed.Event) bool {
	return slices.ContainsFunc(c.notices, func(n Notice) bool {
		return n.Party == e.Party && e.Time > n.From.Add(-timeError) && e.Time < n.Until.Add(timeError)
	})
}
