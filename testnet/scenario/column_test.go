package scenario

import (
	"strings"
	"testing"
	"time"

	"truceline/treaty"
)

const assault = `
name: assault
like: movement
duration: 4m
sensors: {status_every: 20s, panoramic_cameras: true, cameras: 12}
movers:
  - {id: c, kind: tank, side: B, unmarked: true, count: 5, every: 15s, speed_ms: 10,
     path: [{along_km: 6, off_m: 500}, {along_km: 6, off_m: -500, spread_m: 400}]}
destroyed: [{at: 2m, along_km: [0, 7], side: A, kinds: [acoustic, camera]}]
`

// TestAssault catches a column that lacks members or shows markings, a destroyed sensor that reports, and a destruction
// that hits the wrong sensors.
func TestAssault(t *testing.T) {
	s, err := Parse([]byte(assault))
	if err != nil {
		t.Fatal(err)
	}
	night := play(t, s, 5)
	var crossed []treaty.Time
	for _, e := range night.Truth {
		if e.Kind == KindCrossing && e.Expect == ExpectOpen {
			crossed = append(crossed, e.Time)
		}
	}
	if len(crossed) != 5 || crossed[4].Sub(crossed[0]).Round(5*time.Second) != time.Minute {
		t.Errorf("crossings at %v, want five in a minute", crossed)
	}
	last := map[treaty.SensorID]time.Duration{}
	for _, reports := range night.Feed {
		for _, r := range reports {
			last[r.Detection.Sensor] = r.Detection.Time.Value.Sub(treaty.TimeOf(s.Start))
			if r.Detection.Owner != "" {
				t.Fatalf("%s read markings", r.Detection.Sensor)
			}
		}
	}
	p := player{sensors: s.placeMicrophones(5), groundSensors: s.groundSensors(5)}
	for _, x := range p.everySensor() {
		hit := x.side == 0 && x.along <= 7000 && (x.id[0] == 'a' || x.id[0] == 'c')
		if last[x.id] < 90*time.Second || hit != (last[x.id] < 121*time.Second) {
			t.Errorf("%s (destroyed: %t) last reported at %s", x.id, hit, last[x.id])
		}
	}
}

// TestAssaultMistakes catches a column or a destruction that is accepted although it cannot be played.
func TestAssaultMistakes(t *testing.T) {
	for _, c := range [][3]string{
		{"count: 5", "count: 500", "count 500"},
		{"count: 5,", "", "every needs count"},
		{"every: 15s", "every: 2m", "starts after the night"},
		{"spread_m: 400", "spread_m: -1", "spread_m -1"},
		{"[0, 7]", "[7, 0]", "along_km is from, to"},
		{"side: A", "side: C", "not a party"},
		{"at: 2m", "at: 9m", "outside the night"},
		{"camera]", "telescope]", "telescope"},
	} {
		_, err := Parse([]byte(strings.Replace(assault, c[0], c[1], 1)))
		if err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q: %v, want %q", c[1], err, c[2])
		}
	}
}
