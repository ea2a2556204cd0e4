package scenario

import (
	"strings"
	"testing"
	"time"

	"truceline/testnet/scenarios"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestRefuse catches an invalid scenario that is accepted, or whose error does not list all its problems.
func TestRefuse(t *testing.T) {
	good, err := scenarios.Get(scenarios.Default)
	if err != nil {
		t.Fatal(err)
	}
	swap := func(pairs ...string) string {
		for i := 0; i < len(pairs); i += 2 {
			if !strings.Contains(string(good), pairs[i]) {
				t.Fatalf("the built-in scenario no longer has %q: this test would test nothing", pairs[i])
			}
		}
		return strings.NewReplacer(pairs...).Replace(string(good))
	}
	for _, c := range []struct {
		yaml string
		want []string
	}{
		{"", []string{"empty"}},
		{"a: [", []string{"yaml"}},
		{swap("seed: 1", "sede: 1"), []string{"sede"}},
		{swap("duration: 36m", "duration: 36"), []string{"duration"}},
		{string(good) + "\n---\nname: two\n", []string{"one document"}},
		{
			swap("kind: quarry", "kind: volcano", "side: A, at: 1m20s", "side: C, at: 99m", "off_m: 2400",
				"off_m: .nan"),
			[]string{`kind "volcano"`, `side "C"`, "at 1h39m0s", "off_m NaN"},
		},
		{swap("id: b1", "id: a1"), []string{"used twice"}},
		{swap("rounds: 3, every: 14s", "rounds: 3"), []string{"need every"}},
		{swap("wind_ms: 2.2", "wind_ms: 90", "at: 20m,", "at: 0m,"), []string{"wind_ms 90", "met 1"}},
		{swap("kind: silent", "kind: loud", "by: 3s", "by: 0s"), []string{`kind "loud"`, "by is 0s"}},
		{swap("acoustic: 48", "acoustic: 2"), []string{"sensors.acoustic is 2"}},
		{swap("{code: B", "{code: A"), []string{"party 1"}},
		{swap("- [6, 1.2]", "- [0, 0]"), []string{"line_km 1"}},
		{string(good) + "links: [{at: 1m, until: 2m, nation: 0, do: cut}]\n", []string{"links"}},
	} {
		_, err := Parse([]byte(c.yaml))
		if err == nil {
			t.Errorf("taken, though it should complain of %q", c.want)
			continue
		}
		for _, w := range c.want {
			if !strings.Contains(err.Error(), w) {
				t.Errorf("does not name %q: %v", w, err)
			}
		}
	}
	moves, err := scenarios.Get("movement")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ old, bad, want string }{
		{"kind: tank", "kind: horse", `kind "horse"`},
		{"id: p2", "id: p1", "used twice"},
		{"id: r1, kind: vehicle, side: A", "id: r1, kind: vehicle, side: C", `mover r1: side "C"`},
		{"speed_ms: 1.7", "speed_ms: 17", "speed_ms 17, must be 0.2 to 4"},
		{"off_m: -700", "off_m: .nan", "off_m NaN"},
		{"along_km: 11.6", "along_km: 13", "along_km 13 is outside the line"},
		{"wait: 15s", "wait: -15s", "wait is -15s"},
		{"wait: 15s", "pause: 15s", "pause"},
		{"off_m: [-160, 160]", "off_m: [160, -160]", "cover 0: off_m"},
		{"radars: 12", "radars: -1", "sensors.radars is -1"},
		{"duration: 8m", "duration: 24h", "movers times radars"},
	} {
		if !strings.Contains(string(moves), c.old) {
			t.Fatalf("movement no longer has %q: this test would test nothing", c.old)
		}
		if _, err := Parse([]byte(strings.ReplaceAll(string(moves), c.old, c.bad))); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %s", c.bad, err, c.want)
		}
	}
	s := Default()
	for _, names := range [][]treaty.Nation{
		nil, treatytest.Names[:3],
		{"AUT", "BEL", "CZE", "AUT"},
		{"AUT", "BEL", "CZE", "d"},
	} {
		if _, err := s.Play(names); err == nil {
			t.Errorf("plays for %v", names)
		}
	}
	if _, err := s.Accord(treatytest.Accord(4, nil).Members, treaty.TimeOf(s.Start.Add(time.Second))); err == nil {
		t.Error("makes an accord that is founded after the night begins")
	}
}

// TestLike catches a scenario that inherits the events of the scenario that like names, or fails to inherit its accord
// and sensors.
func TestLike(t *testing.T) {
	night := Default()
	s, err := Parse([]byte("name: mine\nlike: night\nsensors: {radars: 2}\nevents:\n  - {id: g, kind: mortar, side: A, at: 5s, along_km: 9, off_m: 900}"))
	if err != nil {
		t.Fatal(err)
	}
	if len(s.Events) != 1 || len(s.Faults) != 0 || s.Name != "mine" {
		t.Errorf("%s has %d events and %d faults", s.Name, len(s.Events), len(s.Faults))
	}
	if s.Terms.Name != night.Terms.Name || s.Sensors.Acoustic != night.Sensors.Acoustic || s.Sensors.Radars != 2 ||
		night.Sensors.Radars == 2 {
		t.Errorf("land %q, sensors %+v", s.Terms.Name, s.Sensors)
	}
	if _, err := Parse([]byte("name: mine\nlike: nothing")); err == nil || !strings.Contains(err.Error(), `like: no built-in scenario "nothing"`) {
		t.Errorf("like a scenario that is none: %v", err)
	}
}

// FuzzParse catches a scenario file that crashes the parser, or that is accepted but yields an invalid accord.
func FuzzParse(f *testing.F) {
	for _, name := range scenarios.Names() {
		b, err := scenarios.Get(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Add([]byte("name: x\nevents: [{at: 1h, kind: mortar}]"))
	members := treatytest.Accord(4, nil).Members
	f.Fuzz(func(t *testing.T, b []byte) {
		s, err := Parse(b)
		if err != nil {
			return
		}
		a, err := s.Accord(members, treaty.TimeOf(s.Start))
		if err == nil && a.Check() != nil {
			t.Fatal("makes an accord that does not check")
		}
		s.placeMicrophones(4)
		s.groundSensors(4)
		for _, m := range s.Movers {
			s.Terms.mover(m).where(s.Duration / 2)
		}
	})
}
