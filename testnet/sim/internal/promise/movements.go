package promise

import (
	"slices"

	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// checkMovements checks that no movement accuses the opponent or counts twice, and that a provable one is named.
func (c *Checker) checkMovements(all ledgers) {
	first, superseded := all[0], all.superseded()
	for _, m := range c.plot.Movements {
		end := &scenario.Event{Time: m.At.Add(plot.TrackedFor)}
		witnesses := c.timelyWitnesses(m.Watchers, m.At, end.Time)
		standing, named := 0, naming{}
		for _, l := range slices.Backward(all) {
			for _, v := range slices.Backward(l.verdicts) {
				if v.Outcome != treaty.Breach || v.Basis == treaty.BasisInquiry || c.plot.MovementAt(v.Position) != m {
					continue
				}
				// docs/public/limits.md states that a tank which crossed unseen passes for the defender's.
				unseen := v.Class == treaty.ClassTank && !m.Provable && len(witnesses) < plot.LeastWitnesses-1
				c.expect(Innocence, l == first && (v.Party == m.Party && !m.Permitted || unseen), v.Time,
					"verdict %s of %s accuses %s; the truth is %s", v, l, v.Party, m)
				if named = (naming{l.accord, v.Index}); !superseded[v.ID] {
					standing++
				}
			}
		}
		c.expect(Innocence, standing <= 1, m.At, "%d breaches stand for one act (%s)", standing, m)
		due := m.Provable && len(witnesses) >= plot.LeastWitnesses && c.isPromised(&scenario.Event{Time: m.At}) &&
			c.isPromised(end)
		if due && c.expect(NoSuppression, named.accord != nil, m.At,
			"%v saw a breach that is not named (%s)", witnesses, m) {
			c.checkPromptness(end, named.accord, named.index)
		}
	}
}
