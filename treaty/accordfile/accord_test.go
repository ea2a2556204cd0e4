package accordfile_test

import (
	"errors"
	"os"
	"reflect"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/accordfile"
)

func readExample(t testing.TB) string {
	t.Helper()
	b, err := os.ReadFile("../testdata/accord.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func exampleFile(name string) ([]byte, error) { return os.ReadFile("../testdata/" + name) }

// Would catch wrong values parsed from a hand-written file, with unsorted lists, units and separate GeoJSON files.
func TestAccordYAMLByHand(t *testing.T) {
	a, err := accordfile.Parse([]byte(readExample(t)), exampleFile)
	if err != nil {
		t.Fatal(err)
	}
	if got := a.Members[0].Nation + a.Members[3].Nation; got != "AUTDNK" {
		t.Errorf("members are not sorted: %s", got)
	}
	if v := a.Lines[0].Vertices; len(v) != 3 || v[1] != (treaty.Position{LatE7: 480123457, LonE7: 378000000, HAEmm: 152500}) {
		t.Errorf("line from its file: %+v", v)
	}
	if a.Lines[0].SigmaMm != 20_000 || a.Clauses[0].WithinMm != 7_500_000 {
		t.Errorf("lengths: %d, %d", a.Lines[0].SigmaMm, a.Clauses[0].WithinMm)
	}
	if p := a.Policy; p.WindowNs != 2e9 || p.HorizonNs != 7200e9 || p.MinLikelihood != 950_000 || p.Guard != 5_000 {
		t.Errorf("policy: %+v", p)
	}
	if got := a.Clauses[1].Classes; !reflect.DeepEqual(got, []treaty.EventClass{treaty.ClassArtillery, treaty.ClassMortar}) {
		t.Errorf("classes: %v", got)
	}
	if got := a.Founded.String(); got != "2026-11-23T00:00:00Z" {
		t.Errorf("founded %s", got)
	}
}

// Would catch an error that hides other errors or omits its line. A drafter should be able to correct all at once.
func TestAccordYAMLRefusals(t *testing.T) {
	good := readExample(t)
	for _, c := range []struct {
		name, old, new string
		want           []string
	}{
		{"several at once", "2s\n", "2 s\n", []string{"2 problems", "line 64", "not a duration", "line 65"}},
		{"unknown field", "epoch: 1", "epok: 1", []string{"line 5: field epok is unknown here"}},
		{"twice", "epoch: 1", "epoch: 1\nepoch: 2", []string{"line 6", "already defined"}},
		{"class", "ARTILLERY", "CANNON", []string{"use one of", "MUZZLE_FLASH"}},
		{"percent", "95%", "0.95", []string{"write 95%"}},
		{"percent digits", "95%", "95.00001%", []string{"more than 4 decimal places"}},
		{"percent range", "95%", "101%", []string{"outside"}},
		{"date", "founded: 2026-11-23", "founded: 23.11.2026", []string{"write 2026-11-23"}},
		{"early", "founded: 2026-11-23", "founded: 1969-11-23", []string{"1970"}},
		{"length", "20m", "20 miles", []string{"20 miles"}},
		{"no unit", "20m", "20", []string{"write 15mm"}},
		{
			"both shapes", "file: line.geojson", "file: line.geojson\n    geometry: {type: LineString, coordinates: []}",
			[]string{"either geometry"},
		},
		{"no shape", "file: line.geojson", "", []string{"either geometry"}},
		{"missing file", "line.geojson", "none.geojson", []string{"none.geojson"}},
		{
			"bad key", "keys:", "keys:\n      - {role: treaty, kind: ed25519, public: '%%'}",
			[]string{"neither hexadecimal nor base64"},
		},
		{
			"short key", "keys:", "keys:\n      - {role: treaty, kind: ed25519, public: aabb}",
			[]string{"2 bytes, ed25519 has 32"},
		},
		{"position order", "[37.2, 48.5]", "[48.5, 137.2]", []string{"longitude first"}},
		{"position word", "[37.2, 48.5]", "[37.2, north]", []string{"plain decimal"}},
		{"exponent", "[37.2, 48.5]", "[3.72e1, 48.5]", []string{"plain decimal"}},
		{"hole", "[[[37.2", "[[], [[37.2", []string{"one ring"}},
		{"open ring", "[37.2, 48.5]]]", "[37.2, 48.6]]]", []string{"ends where it begins"}},
		{"alias", "epoch: 1", "epoch: &x 1", []string{"anchors"}},
		{"two documents", "\nname:", "\n---\nx: 1\n---\nname:", []string{"document"}},
		{"origin", "EXERCISE.north-line", "north-line", []string{"must begin with EXERCISE"}},
		{"not YAML", "name:", "name: [", []string{"line"}},
		{"list for a value", "founded: 2026-11-23", "founded: [2026-11-23]", []string{"line 7", "single value"}},
	} {
		text := strings.Replace(good, c.old, c.new, -1)
		if text == good {
			t.Fatalf("%s: the example no longer has %q", c.name, c.old)
		}
		_, err := accordfile.Parse([]byte(text), exampleFile)
		if err == nil {
			t.Errorf("%s: accepted", c.name)
			continue
		}
		for _, w := range c.want {
			if !strings.Contains(err.Error(), w) {
				t.Errorf("%s: %q is not in: %v", c.name, w, err)
			}
		}
	}
	if _, err := accordfile.Parse(make([]byte, treaty.MaxAccordFile+1), nil); !errors.Is(err, treaty.ErrTooLarge) {
		t.Errorf("too large: %v", err)
	}
	if _, err := accordfile.Parse([]byte(good), nil); err == nil || !strings.Contains(err.Error(), "inline") {
		t.Errorf("no way to read files: %v", err)
	}
}
