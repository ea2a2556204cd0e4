package cases

import (
	"truceline/node/judging/search"
	"truceline/treaty"
)

// SecondGrounds returns the inputs of a period's second search: the ledger facts, and the breaches around the period
// that this node has attested and that have their verdicts. ok is false while a notice may still arrive.
func (m *Machine) SecondGrounds(p search.Period) (facts *treaty.LedgerFacts, breaches []*treaty.Assessment, ok bool) {
	g, ok := m.grounds(p.Begins().Add(search.PeriodLength / 2))
	for _, c := range m.incidents.breaches {
		b := c.breach()
		// A weapon that has not moved is the same act at any later time.
		if near := b.Time.Sub(p.Begins()).Abs() <= search.LiveDepth; c.hasFinding() && c.breachStands() &&
			(near || m.cfg.Judge.IsLasting(b)) {
			breaches = append(breaches, b)
		}
	}
	return g.Facts, breaches, ok
}
