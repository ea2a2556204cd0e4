package treaty_test

import (
	"encoding/json"
	"os"
	"reflect"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// richAccord uses every field of an accord.
func richAccord(n int) *treaty.Accord {
	return treatytest.Accord(n, func(a *treaty.Accord) {
		a.Founded += 123_456_789
		a.Members[0].Keys = append(a.Members[0].Keys[:1:1], append([]treaty.Key{{
			Role: treaty.RoleTreaty, Kind: treaty.KindMLDSA44, Public: make([]byte, 1312),
		}}, a.Members[0].Keys[1:]...)...)
		a.Lines[0].Until = a.Founded.Add(1e15)
		a.Lines[0].SigmaMm = 12_345
		a.Lines[0].Vertices[1].HAEmm = -12_345
		a.Lines = append(a.Lines, treaty.Line{
			From: a.Founded.Add(1e15), SigmaMm: 1,
			Vertices: []treaty.Position{{LatE7: -1, LonE7: -1799999999}, {LatE7: 7, LonE7: 10}, {LatE7: 899999999}},
		})
		ring := []treaty.Position{
			{LatE7: 48e7, LonE7: 37e7},
			{LatE7: 49e7, LonE7: 37e7},
			{LatE7: 49e7, LonE7: 38e7},
			{LatE7: 48e7, LonE7: 37e7},
		}
		a.Zones = []treaty.Zone{
			{
				ID: "range: 1", Name: "Übungsplatz \"Nord\" # 1", Kind: treaty.ZoneExercise, From: a.Founded,
				Until: a.Founded + 1, Ring: ring,
			},
			{ID: "w1", Name: "yes", Kind: treaty.ZoneWithdrawal, Party: "A", From: a.Founded, Ring: ring},
		}
		a.Clauses[2].Zones = []string{"w1"}
		a.Clauses[2].ExceptIn = []string{"range: 1"}
		a.Clauses[2].Text = "No heavy weapons.\nNot even one:  ever.\n"
		a.Clauses[2].Until = a.Founded + 5
		a.Clauses[1].WithinMm = 1_500
		a.Policy.Resilience = 2
		a.Policy.Guard = 1
		a.Policy.WindowNs += 7
	})
}

// ruledAccord uses every kind of rule.
func ruledAccord(n int) *treaty.Accord {
	return treatytest.Accord(n, func(a *treaty.Accord) {
		at := a.Founded
		ring := []treaty.Position{
			{LatE7: 481e6, LonE7: 375e6},
			{LatE7: 481e6, LonE7: 380e6},
			{LatE7: 483e6, LonE7: 380e6},
			{LatE7: 481e6, LonE7: 375e6},
		}
		a.Weapons = []treaty.Weapon{
			{
				ID: "guns", Name: "artillery of 100 mm and more", Classes: []treaty.EventClass{treaty.ClassArtillery},
				FromMm: 100,
			},
			{
				ID: "mortars", Name: "mortars up to 120 mm", Classes: []treaty.EventClass{treaty.ClassMortar},
				BelowMm: 121,
			},
			{ID: "tanks", Name: "tanks", Classes: []treaty.EventClass{treaty.ClassTank}},
		}
		a.Zones = []treaty.Zone{
			{
				ID: "a25", Name: "25 km of A", Kind: treaty.ZoneWithdrawal, Party: "A", From: at,
				Band: &treaty.Band{ToMm: 25_000_000},
			},
			{
				ID: "b35", Name: "10 to 35 km of B", Kind: treaty.ZoneWithdrawal, Party: "B", From: at, Until: at + 9e18/2,
				Band: &treaty.Band{FromMm: 10_000_000, ToMm: 35_000_000},
			},
			{ID: "range", Name: "Range", Kind: treaty.ZoneExercise, Party: "A", From: at, Ring: ring},
		}
		a.Clauses = append(a.Clauses,
			treaty.Clause{
				ID: "2", Text: "Withdrawal.", Act: treaty.ActPresence, Weapons: []string{"guns", "mortars", "tanks"},
				Zones: []string{"a25", "b35"}, Severity: 3, From: at,
				Exceptions: []treaty.Exception{
					{Kind: treaty.ExceptExercise, Zones: []string{"range"}, AheadNs: 3600e9},
					{Kind: treaty.ExceptReturnFire, AfterNs: 60e9},
				},
			},
			treaty.Clause{
				ID: "3", Text: "No flight.", Act: treaty.ActFlight, Classes: []treaty.EventClass{treaty.ClassUAV},
				WithinMm: 5_000_000, Severity: 2, From: at,
				Exceptions: []treaty.Exception{{Kind: treaty.ExceptObserverFly, AheadNs: 3600e9}},
			},
			treaty.Clause{
				ID: "4", Text: "No crossing.", Act: treaty.ActCrossing,
				Classes: []treaty.EventClass{treaty.ClassVehicle, treaty.ClassPerson}, Severity: 5, From: at,
			})
	})
}

// Would catch a field that the YAML file loses, rounds or reorders, which would change the accord's digest.
func TestAccordYAMLRoundTrip(t *testing.T) {
	for _, a := range []*treaty.Accord{
		treatytest.Accord(4, nil), richAccord(7), ruledAccord(5),
		treatytest.Accord(40, nil), treatytest.Accord(4, treatytest.Consulting),
	} {
		text := accordfile.Format(a)
		back, err := accordfile.Parse(text, nil)
		if err != nil {
			t.Fatalf("%v\n%s", err, text)
		}
		if strings.Contains(string(text), "!!") {
			t.Errorf("a person is to read this\n%s", text)
		}
		if !reflect.DeepEqual(a, back) || back.Digest() != a.Digest() {
			t.Errorf("came back different\n%s\nagain\n%s", text, accordfile.Format(back))
		}
	}
}

// Would catch output that is not GeoJSON (RFC 7946), or whose coordinates differ from the accord's.
func TestLineFeature(t *testing.T) {
	const want = `{"type":"Feature","properties":{"from":"2000-01-11T13:46:40.123456789Z","sigma_mm":1},` +
		`"geometry":{"type":"LineString","coordinates":[[-179.9999999,-0.0000001],[0.000001,0.0000007],[0,89.9999999]]}}`
	if got, err := json.Marshal(accordfile.LineFeature(&richAccord(4).Lines[1])); err != nil || string(got) != want {
		t.Errorf("%v\n got %s\nwant %s", err, got, want)
	}
}

// Would catch a parser that crashes, or accepts a file whose accord does not survive being written again.
func FuzzParseAccordYAML(f *testing.F) {
	f.Add(must(os.ReadFile("testdata/accord.yaml")))
	f.Add(accordfile.Format(richAccord(4)))
	f.Add([]byte("lines: [{geometry: {type: Feature, geometry: {type: Feature}}}]"))
	f.Fuzz(func(t *testing.T, b []byte) {
		a, err := accordfile.Parse(b, func(string) ([]byte, error) {
			return []byte(`{"type":"LineString","coordinates":[[1,2],[3,4]]}`), nil
		})
		if err != nil {
			return
		}
		back, err := accordfile.Parse(accordfile.Format(a), nil)
		if err != nil || back.Digest() != a.Digest() {
			t.Fatalf("written again: %v", err)
		}
	})
}
