package accord

import (
	"strings"
	"testing"
	"time"

	"truceline/internal/packs"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// Would catch a template that does not parse, or that has a problem besides the values that its drafter must give.
func TestTemplatesAreSound(t *testing.T) {
	line := func(string) ([]byte, error) { return []byte(lineTemplate), nil }
	for _, pack := range packs.Names() {
		for _, watchers := range [][]string{nil, {"POL", "CAN", "NOR", "TUR"}} {
			for origin, want := range map[string]string{
				"EXERCISE." + defaultOrigin: "",
				defaultOrigin:               strings.Repeat("example-value ", 3) + "sides-unstated ", // parties, line
			} {
				b, err := template(pack, "A line", origin, want == "", watchers, time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC))
				if err != nil {
					t.Fatal(err)
				}
				terms, err := accordfile.ParseTemplate(b, line, nil)
				if err != nil {
					t.Fatalf("%s: %v", pack, err)
				}
				got := ""
				for _, p := range problemsOf(terms, nil) {
					got += p.Code + " "
				}
				if got != want {
					t.Errorf("%s, %s, watchers %v: problems %q, want %q", pack, origin, watchers, got, want)
				}
			}
		}
	}
}

// Would catch an exercise's template that cannot be drafted for nodes that know only the previous rules.
func TestTemplatesUnderRules5(t *testing.T) {
	line := func(string) ([]byte, error) { return []byte(lineTemplate), nil }
	members := treatytest.Accord(5, treatytest.Consulting).Members
	for _, pack := range packs.Names() {
		b, err := template(pack, "A line", "EXERCISE.test/1", true, nil, time.Date(2027, 3, 1, 0, 0, 0, 0, time.UTC))
		if err != nil {
			t.Fatal(err)
		}
		terms, err := accordfile.ParseTemplate([]byte(strings.Replace(string(b), "rules: 6", "rules: 5", 1)), line, members)
		if err != nil {
			t.Errorf("%s: %v", pack, err)
		} else if terms.Policy.Rules != 5 || len(terms.Stretches) < 3 {
			t.Errorf("%s: rules %d, %d stretches", pack, terms.Policy.Rules, len(terms.Stretches))
		}
	}
}
