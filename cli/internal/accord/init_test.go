package accord

import (
	"bytes"
	"testing"
	"time"

	"truceline/internal/packs"
	"truceline/treaty"
	"truceline/treaty/lint"
)

// Would catch a template with terms that its rules lack, or that lint warns of, and a flag that is dropped in silence.
func TestTemplatesAreValidUnderTheirRules(t *testing.T) {
	line := func(string) ([]byte, error) { return []byte(lineTemplate), nil }
	for _, pack := range packs.Names() {
		for rules := range uint(treaty.NewestRules + 2) {
			for flags := range 16 {
				with := features{rules: rules, exercise: flags&1 != 0, flights: flags&2 != 0, inquiries: flags&4 != 0}
				if flags&8 != 0 {
					with.watchers = []string{"CAN", "NOR", "POL", "TUR"}
				}
				origin := "line.example/1"
				if with.exercise {
					origin = "EXERCISE." + origin
				}
				chosen := treaty.Accord{Exercise: with.exercise, Policy: treaty.Policy{Rules: uint32(rules)}}
				refused := chosen.CheckRules() != nil || rules < 2 && flags > 1 || rules < 3 && with.inquiries
				b, err := template(pack, "A line", origin, with, time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC))
				if (err != nil) != refused {
					t.Errorf("%s %+v: error %v", pack, with, err)
				}
				if err != nil {
					continue
				}
				a, err := treaty.ParseAccordTerms(b, line)
				if err != nil {
					t.Fatalf("%s %+v: %v", pack, with, err)
				}
				examples := 0
				if !with.exercise { // the origin, both parties, the line and every outline
					examples = 4 + bytes.Count(b, []byte("type: Polygon"))
				}
				if found := exampleValues(a); len(found) != examples {
					t.Errorf("%s %+v: want %d example values, got %v", pack, with, examples, found)
				}
				if problems := lint.Rules(a); len(problems) > 0 || a.Policy.Rules != uint32(rules) {
					t.Errorf("%s %+v: rules %d, problems %v", pack, with, a.Policy.Rules, problems)
				}
			}
		}
	}
}
