package yamltext

import (
	"reflect"
	"strings"
	"testing"
	"time"
)

type site struct {
	North float64
	Masts map[string]int `yaml:"masts"`
}

type station struct {
	Name  string
	Sites []*site
	Since time.Time
	site  `yaml:",inline"`
}

// Would catch a number, a time or a text that is read as something other than its author meant.
func TestDecode(t *testing.T) {
	since := time.Date(2027, 3, 1, 6, 30, 0, 0, time.UTC)
	for text, want := range map[string]any{
		"north: 012":                  station{site: site{North: 12}},
		"\ufeffnorth: -007\r\n":       station{site: site{North: -7}},
		"{name: 007, north: 00.5}":    station{Name: "007", site: site{North: 0.5}},
		"name: Hill 12 # the old one": station{Name: "Hill 12"},
		"name: 'Post #4'":             station{Name: "Post #4"},
		"{name: Ż, sites: [{north: 010, masts: {a: 011, b: 000}}]}": station{
			Name: "Ż", Sites: []*site{{10, map[string]int{"a": 11, "b": 0}}},
		},
		"since: 2027-03-01 06:30:00+0000":  station{Since: since},
		`since: "2027-03-01 08:30 +02"`:    station{Since: since},
		"\nname: Post #4 of the north":     `line 2: YAML takes "#4 of the north" for a comment`,
		"masts: {a: 2.500}":                "2.500 is not a whole number",
		"masts:\n  <<: {a: 1}\n  [b]: 2":   "line 3: a list or mapping is used as a key",
		"sites: &s []\n<<: {}\n*s : 2":     "line 3: a list or mapping is used as a key",
		"{<<: {name: Kamianka}, north: 3}": station{Name: "Kamianka", site: site{North: 3}},
		"nort: 1":                          "field nort is unknown here",
		"north: 1\n---\nnorth: 2":          "more than one",
	} {
		var got station
		err := Decode([]byte(text), &got)
		got.Since = got.Since.UTC()
		if cause, refused := want.(string); refused {
			if err == nil || !strings.Contains(err.Error(), cause) {
				t.Errorf("%q: %v, want %q", text, err, cause)
			}
		} else if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: %+v, %v", text, got, err)
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add("sites:\r\n- north: 045\u2028since: 2027-03-01 06:30Z")
	f.Fuzz(func(_ *testing.T, text string) { _ = Decode([]byte(text), new(station)) })
}
