package sapient

import (
	"math"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// Would catch an exercise or a simulation that becomes REAL, and a text that upgrades a node's mode to REAL.
func TestModes(t *testing.T) {
	for w, m := range modeWords {
		if got := ModeIn("a " + w + "!"); got != m {
			t.Errorf("%s: %s, want %s", w, got, m)
		}
	}
	good := rb(1, 1, 10)
	say := func(typ, value string) []byte { return msg(10, str(1, typ), str(2, value)) }
	for name, c := range map[string]struct {
		raw   []byte
		media string
		have  treaty.Mode
		want  treaty.Mode
	}{
		"nothing":      {detection(good), MediaType, treaty.ModeReal, treaty.ModeReal},
		"object":       {detection(good, say("mode", "EXERCISE steady")), "", treaty.ModeReal, treaty.ModeExercise},
		"flag":         {detection(good, say("Simulated", "true")), "", treaty.ModeReal, treaty.ModeSimulated},
		"denied":       {detection(good, say("Simulated", "false")), "", treaty.ModeReal, treaty.ModeReal},
		"other object": {detection(good, say("colour", "test")), "", treaty.ModeReal, treaty.ModeReal},
		"second": {
			detection(good, say("colour", "red"), say("drill", "1")), "", treaty.ModeReal,
			treaty.ModeExercise,
		},
		"message": {append(detection(good), str(13, "this is a TEST")...), "", treaty.ModeReal, treaty.ModeTest},
		"part of a word": {
			append(detection(good), str(13, "latest, contested, simulacrum")...), "", treaty.ModeReal,
			treaty.ModeReal,
		},
		"declared":       {detection(good), MediaTypeIn(treaty.ModeSimulated), treaty.ModeReal, treaty.ModeSimulated},
		"declared newly": {detection(good), MediaType + "; mode=DREAM", treaty.ModeReal, treaty.ModeTest},
		"both": {
			append(detection(good), str(13, "test")...), MediaTypeIn(treaty.ModeSimulated),
			treaty.ModeReal, treaty.ModeTest,
		},
		"configured": {append(detection(good), str(13, "test")...), "", treaty.ModeExercise, treaty.ModeExercise},
		"not made real": {
			detection(good, say("mode", "real")), MediaType + "; mode=REAL", treaty.ModeExercise,
			treaty.ModeExercise,
		},
		"declared real": {detection(good), MediaType + "; mode=REAL", treaty.ModeReal, treaty.ModeTest},
		"status": {
			wrap(msg(6, str(1, ulid), num(2, 1), str(5, "Training mode"))), "", treaty.ModeReal,
			treaty.ModeExercise,
		},
	} {
		ds, err := decoder(func(n *Node) { n.Mode = c.have }).Decode(sensorio.Raw{Bytes: c.raw, MediaType: c.media})
		if err != nil || len(ds) != 1 || ds[0].Mode != c.want {
			t.Errorf("%s: %v %v, want %s", name, ds, err, c.want)
		}
	}
}

// Would catch a silence record that cannot be parsed, is dated after its reception, or can be forged by a sensor.
func TestSilence(t *testing.T) {
	s := Silence{
		Node: nodeID, Last: 1_700_000_000_000_000_000, At: 1_700_000_030_000_000_000,
		Interval: 10 * time.Second,
	}
	if got, err := ParseSilence([]byte(s.String())); err != nil || got != s {
		t.Fatalf("%+v %v", got, err)
	}
	for _, late := range []time.Duration{-time.Second, 0, time.Second} {
		ds, err := decoder(nil).Decode(sensorio.Raw{
			Bytes: []byte(s.String()), MediaType: MediaSilence,
			Recv: s.At.Add(late),
		})
		if err != nil || len(ds) != 1 || ds[0].Status == nil || ds[0].Status.System != "ERROR" ||
			ds[0].Time.Value != s.At.Add(min(0, late)) ||
			ds[0].Time.SigmaNs != 10e9 || ds[0].Sensor != "acoustic:17" {
			t.Errorf("%+v %v", ds, err)
		}
	}
	if ds, err := decoder(nil).Decode(sensorio.Raw{Bytes: []byte(s.String()), MediaType: MediaType}); err == nil {
		t.Errorf("as a message: %+v", ds)
	}
	for _, bad := range []string{"", "node x last 1 at 2 interval 3", s.String() + " ", s.String()[1:]} {
		if got, err := ParseSilence([]byte(bad)); err == nil {
			t.Errorf("%q was read as %+v", bad, got)
		}
	}
}

// The expected positions come from GeoConvert of GeographicLib 2.1.2 (-g -p 6, and -u -p 4 for the reverse).
func TestUTM(t *testing.T) {
	for _, c := range []struct {
		zone                   string
		x, y, wantLat, wantLon float64
	}{
		{"37N", 412345.5, 5321000.25, 48.03626895928, 37.82410280989},
		{"37N", 500000, 5316000, 47.99729882374, 39},
		{"34S", 260000, 6245000, -33.90809611580, 18.40426056920},
		{"38N", 444140.5449, 3684706.3555, 33.3, 44.4},
		{"37N", 406756.3845, 5317056.1565, 48, 37.75},
	} {
		z, err := parseZone(c.zone)
		if err != nil {
			t.Fatal(err)
		}
		lat, lon, err := z.toLatLon(c.x, c.y)
		if err != nil || math.Abs(lat-c.wantLat) > 2e-9 || math.Abs(lon-c.wantLon) > 2e-9 {
			t.Errorf("%s %v %v: %.11f %.11f %v, want %v %v", c.zone, c.x, c.y, lat, lon, err, c.wantLat, c.wantLon)
		}
	}
	for _, bad := range []string{"", "N", "37", "37U", "61N", "0N", "-1N", "37 N", "+3N", "3x7N"} {
		if z, err := parseZone(bad); err == nil {
			t.Errorf("%q was read as %+v", bad, z)
		}
	}
	loc := msg(6, dbl(1, 406756.3845), dbl(2, 5317056.1565), dbl(4, 20), dbl(5, 10), num(7, 5), num(8, 1))
	ds, err := decoder(nil).Decode(sensorio.Raw{Bytes: detection(loc)})
	if err != nil {
		t.Fatal(err)
	}
	want := treaty.Location{
		Position:   treaty.Position{LatE7: 480000000, LonE7: 377500000},
		Covariance: treaty.Covariance{EE: 20_000 * 20_000, NN: 10_000 * 10_000},
	}
	if *ds[0].Location != want {
		t.Errorf("%+v", ds[0].Location)
	}
}
