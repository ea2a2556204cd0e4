package waveform

import (
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"

	"truceline/sensorio/miniseed"
	"truceline/sensorio/stationxml"
	"truceline/treaty"
)

const sample = `
inventory: stations.xml
geoid_m: 24.5
pose_sigma_m: 5
clock: {source: GNSS, sigma: 1ms, questionable: 2s}
channels: [{channel: "FDSN:UA_AAA__H_H_Z", sensor: "seismic:aaa", as: seismic}]
arrays: [{sensor: "infrasound:malyn", as: infrasound, channels: ["FDSN:UA_I0__B_D_F", "FDSN:UA_I1__B_D_F", "FDSN:UA_I2__B_D_F"]}]
`

// stations writes an inventory of the sample configuration's channels into a temporary folder.
func stations(t testing.TB) string {
	t.Helper()
	inv := stationxml.Inventory{Source: "test"}
	add := func(name string, lat, lon int64, rate float64, s *stationxml.Sensitivity) {
		id, err := miniseed.ParseSourceID(name)
		if err != nil {
			t.Fatal(err)
		}
		inv.Channels = append(inv.Channels, stationxml.Channel{
			ID: id, Begin: begin - 1e18, LatE7: lat, LonE7: lon, ElevationMm: 150_000, DepthMm: 2000, Rate: rate,
			Sensitivity: s,
		})
	}
	pa := &stationxml.Sensitivity{Value: 400, Frequency: 1, Input: "Pa", Output: "count"}
	add("FDSN:UA_AAA__H_H_Z", 48e7, 38e7, 100,
		&stationxml.Sensitivity{Value: 1e8, Frequency: 1, Input: "m/s", Output: "count"})
	add("FDSN:UA_I0__B_D_F", 50e7, 29e7, 20, pa)
	add("FDSN:UA_I1__B_D_F", 50e7, 29e7+139_450, 20, pa) // 1 km east: a degree is 71,696 m there
	add("FDSN:UA_I2__B_D_F", 50e7-89_900, 29e7, 20, pa)  // 1 km south: a degree is 111,229 m
	dir := t.TempDir()
	f, err := os.Create(filepath.Join(dir, "stations.xml"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := inv.Encode(f); err != nil {
		t.Fatal(err)
	}
	return dir
}

func options(t testing.TB, text string) *Options {
	t.Helper()
	o := new(Options)
	d := yaml.NewDecoder(strings.NewReader(text))
	d.KnownFields(true)
	if err := d.Decode(o); err != nil {
		t.Fatal(err)
	}
	return o
}

// Would catch a channel that gets a wrong position or modality when the options and the inventory are combined.
func TestOptions(t *testing.T) {
	o := options(t, sample)
	if err := o.Validate(); err != nil {
		t.Fatal(err)
	}
	cfg, err := o.Config(stations(t), treaty.ModeTest, treaty.TrustChannel, begin)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Records = newStore(nil)
	if err := cfg.Validate(); err != nil {
		t.Fatal(err)
	}
	id, _ := miniseed.ParseSourceID("FDSN:UA_AAA__H_H_Z")
	ch := cfg.Channels[id]
	want := treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7, HAEmm: 174_500}, SigmaMm: 5000}
	if ch.Sensor.Pose != want || ch.Sensor.ID != "seismic:aaa" || ch.Sensor.Modality != treaty.ModalitySeismic ||
		ch.Sensor.Phase != treaty.PhaseP ||
		ch.Height.Value != "150 m" || ch.Sensor.ClockSigma != time.Millisecond || ch.Questionable != 2*time.Second ||
		ch.Picker.Rate != 100 || ch.Sensor.Pascals != 0 {
		t.Errorf("%+v", ch)
	}
	a := cfg.Arrays[0]
	if a.Sensor.Phase != treaty.PhaseInfrasound || a.Sensor.Pascals != 1.0/400 || len(a.Elements) != 3 {
		t.Errorf("%+v", a)
	}
	for i, p := range [][2]float64{{0, 0}, {1000, 0}, {0, -1000}} {
		if e := a.Elements[i]; math.Hypot(e.East-p[0], e.North-p[1]) > 1 {
			t.Errorf("element %d stands at %v, not %v", i, e.Element, p)
		}
	}
}

// Would catch invalid options that are accepted.
func TestOptionsRefusals(t *testing.T) {
	dir := stations(t)
	for want, change := range map[string][2]string{
		"no inventory":         {"inventory: stations.xml", ""},
		"no position is":       {"pose_sigma_m: 5", ""},
		"the geoid lies":       {"geoid_m: 24.5", "geoid_m: 2450"},
		"clock {":              {"sigma: 1ms, ", ""},
		`as "radar"`:           {"as: seismic", "as: radar"},
		"source identifier":    {"FDSN:UA_AAA__H_H_Z", "UA.AAA..HHZ"},
		"no such file":         {"inventory: stations.xml", "inventory: others.xml"},
		"has no channel":       {"FDSN:UA_I1__B_D_F", "FDSN:UA_I9__B_D_F"},
		"its first element":    {"FDSN:UA_I1__B_D_F", "FDSN:UA_AAA__H_H_Z"},
		"there twice":          {"as: seismic}]", `as: seismic}, {channel: "FDSN:UA_AAA__H_H_Z", sensor: "b", as: seismic}]`},
		"an array of 2":        {`"FDSN:UA_I0__B_D_F", `, ""},
		"no channels and no a": {sample[strings.Index(sample, "channels: [{"):], ""},
	} {
		o := options(t, strings.Replace(sample, change[0], change[1], 1))
		err := o.Validate()
		if err == nil {
			var cfg Config
			if cfg, err = o.Config(dir, treaty.ModeTest, treaty.TrustChannel, begin); err == nil {
				cfg.Records = newStore(nil)
				err = cfg.Validate()
			}
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, not %q", err, want)
		}
	}
}
