package accord

import (
	"bytes"
	"testing"
	"time"

	"truceline/internal/packs"
	"truceline/treaty"
	"truceline/treaty/lint"
)

// Would catch a template that does not parse, or that lint warns of.
func TestTemplatesAreValid(t *testing.T) {
	line := func(string) ([]byte, error) { return []byte(lineTemplate), nil }
	for _, pack := range packs.Names() {
		for flags := range 16 {
			with := features{exercise: flags&1 != 0, flights: flags&2 != 0, inquiries: flags&4 != 0}
			if flags&8 != 0 {
				with.watchers = []string{"CAN", "NOR", "POL", "TUR"}
			}
			origin := "line.example/1"
			if with.exercise {
				origin = "EXERCISE." + origin
			}
			b, err := template(pack, "A line", origin, with, time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC))
			if err != nil {
				t.Fatal(err)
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
			if problems := lint.Rules(a); len(problems) > 0 || a.Policy.Rules != treaty.DefaultRules {
				t.Errorf("%s %+v: rules %d, problems %v", pack, with, a.Policy.Rules, problems)
			}
		}
	}
}
