package testnet

import (
	"testing"

	"truceline/node/observe"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a demo that prints a step that the ledger does not confirm.
func TestMissionTellsOnlyFindings(t *testing.T) {
	verdict := func(f *findings, id string) *treaty.Verdict { return f.verdictOn[id].Verdict }
	for name, c := range map[string]struct {
		told   int
		change func(*findings)
	}{
		"all steps":           {4, func(*findings) {}},
		"gun missed":          {0, func(f *findings) { delete(f.verdictOn, gunID) }},
		"wrong party":         {0, func(f *findings) { verdict(f, gunID).Party = "B" }},
		"defender accused":    {1, func(f *findings) { verdict(f, defenceID).Outcome = treaty.Breach }},
		"invention believed":  {2, func(f *findings) { verdict(f, inventedID).Outcome = treaty.Breach }},
		"liar did not accuse": {2, func(f *findings) { f.cases = nil }},
		"shot stays hidden":   {3, func(f *findings) { verdict(f, hiddenID).Outcome = treaty.Inconclusive }},
		"liar did not hide":   {3, func(f *findings) { verdict(f, hiddenID).Independent = []treaty.Nation{"DNK"} }},
	} {
		f := &findings{
			net: treatytest.New(4).Net, liar: &Seat{Nation: "DNK"}, verdictOn: map[string]Sighting{},
			events: []scenario.Event{{ID: gunID, Party: "A"}, {ID: hiddenID, Party: "B"}},
			cases:  []Case{{Attested: []Said{{"AUT", treaty.Inconclusive, ""}, {"DNK", treaty.Breach, "A"}}}},
		}
		for id, v := range map[string]*treaty.Verdict{
			gunID:      {Outcome: treaty.Breach, Party: "A"},
			defenceID:  {Outcome: treaty.NoBreach, Reasons: []treaty.Reason{treaty.ReasonAirDefence}},
			inventedID: {Outcome: treaty.Inconclusive},
			hiddenID:   {Outcome: treaty.Breach, Party: "B"},
		} {
			f.verdictOn[id] = Sighting{VerdictView: observe.VerdictView{Verdict: v}}
		}
		c.change(f)
		var m mission
		if err := m.tellFindings(f); len(m.steps) != c.told || (err == nil) != (c.told == 4) {
			t.Errorf("%s: told %q, error %v", name, m.steps, err)
		}
	}
}
