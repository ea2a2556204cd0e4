package sim

import (
	"fmt"
	"testing"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A nation signs odd records of every type while a gun fires. Would catch a record that stops finality, hides the
// breach, or leaves a route without a decodable response.
func TestFuzzer(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for rules := range uint32(treaty.NewestRules + 1) {
		for _, consults := range []bool{false, true} {
			t.Run(fmt.Sprintf("rules=%d,consultations=%t", rules, consults), func(t *testing.T) {
				if !consults || rules < 3 {
					fullset.Only(t, "the same under rules 0 to 2, or without consultations")
				}
				forEachSeed(t, func(t *testing.T, seed uint64) {
					w := New(t, Options{
						Seed: seed + 1000*uint64(rules),
						Accord: func(a *treaty.Accord) {
							if consults {
								treatytest.Consulting(a)
								a.Stretches, a.Triggers = nil, a.Triggers[:1]
							}
							a.Policy.Rules = rules
							if a.Policy.NamesWatchers() {
								a.Stretches = []treaty.Stretch{{ID: "all", ToMm: 1e9, Watchers: treaty.ListOf(treatytest.Names[:4]...)}}
							}
						},
						Hostile: cast(4, seed, func(w *World, i int) node.Tamper { return w.newTamper(i, "fuzzer") }),
					})
					w.StartAll()
					w.Ready()
					w.expectVerdicts(w.Play())
					w.expectHonestFinal("after the odd records")
					w.checkRoutes(w.honest()[0], "")
					w.End()
				})
			})
		}
	}
}
