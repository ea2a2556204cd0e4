package waveform

import (
	"maps"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/sensorio/miniseed"
	"truceline/sensorio/stationxml"
	"truceline/treaty"
)

var groundDelays = Delays{P: Delay{200 * time.Millisecond, 30 * time.Millisecond}, S: Delay{
	-500 * time.Millisecond,
	40 * time.Millisecond,
}}

// delayed returns the test channels, with station delays on the first.
func delayed() map[miniseed.SourceID]Channel {
	all := channels()
	a := all[chanA]
	a.Delays = groundDelays
	all[chanA] = a
	return all
}

// Would catch a delay that is applied to the wrong wave, twice or with the wrong sign; a sigma that omits the delay's
// uncertainty; and a detection that loses its recorded time.
func TestDelays(t *testing.T) {
	records := merge(series(t, chanA, 110, 1, 20, 30, 75, 100), series(t, chanB, 110, 2, 20))
	open := func(s *store) *Source {
		src, err := New(Config{Records: s, Channels: delayed()})
		if err == nil {
			err = src.Connect(t.Context())
		}
		if err != nil {
			t.Fatal(err)
		}
		return src
	}
	want := map[string]treaty.Detection{}
	drain(t, open(newStore(records)), want)
	late := map[float64]Delay{20: groundDelays.P, 30: groundDelays.S, 75: groundDelays.P, 100: groundDelays.S}
	for key, d := range want {
		by := Delay{}
		at := float64(d.Time.Value-begin) / 1e9
		if d.Sensor == "A" {
			at = math.Round(float64(Recorded(&d)-begin) / 1e9)
			by = late[at]
			delete(late, at)
		}
		if off := float64(d.Time.Value-begin)/1e9 + by.By.Seconds() - math.Round(at); math.Abs(off) > 0.03 ||
			d.Time.SigmaNs <= int64(by.Sigma) {
			t.Errorf("%s is off by %v s, sigma %d ns, with a delay of %+v", key, off, d.Time.SigmaNs, by)
		}
	}
	if len(late) > 0 || len(want) != 5 {
		t.Errorf("%d onsets, not found: %v", len(want), late)
	}
	// An onset that is first found after a crash must get the same correction. Onsets stored before the crash are
	// ignored.
	for stop := range len(records) {
		s := newStore(records[:stop])
		kept, after := map[string]treaty.Detection{}, map[string]treaty.Detection{}
		drain(t, open(s), kept)
		s.records, s.acked = records, append(s.acked, make([]bool, len(records)-stop)...)
		drain(t, open(s), after)
		for key, d := range after {
			if _, before := kept[key]; !before && math.Abs(d.Time.Value.Sub(want[key].Time.Value).Seconds()) > 0.001 {
				t.Errorf("a crash after %d records: %s at %s, not %s", stop, key, d.Time.Value, want[key].Time.Value)
			}
		}
	}
}

// Would catch a changed S-P time, and so a changed distance, when only the P delay is known.
func TestDelayOfPAlone(t *testing.T) {
	all := delayed()
	a := all[chanA]
	a.Delays.S = Delay{}
	src, err := New(Config{
		Records:  newStore(series(t, chanA, 60, 1, 20, 30)),
		Channels: map[miniseed.SourceID]Channel{chanA: a},
	})
	if err == nil {
		err = src.Connect(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]treaty.Detection{}
	drain(t, src, got)
	times := slices.Sorted(func(yield func(treaty.Time) bool) {
		for _, d := range got {
			if !yield(d.Time.Value) {
				return
			}
		}
	})
	if len(times) != 2 || math.Abs(times[0].Sub(begin).Seconds()-19.8) > 0.03 ||
		math.Abs(times[1].Sub(times[0]).Seconds()-10) > 0.03 {
		t.Errorf("%v", times)
	}
}

// Would catch delays that are applied to a station's other sites after it has been moved.
func TestDelaysStay(t *testing.T) {
	inv := stationxml.Inventory{Channels: []stationxml.Channel{
		{ID: chanA, Begin: begin - 1e18, End: begin, LatE7: 47e7, LonE7: 38e7, Rate: 100},
		{ID: chanA, Begin: begin, End: begin + 1e18, LatE7: 48e7, LonE7: 38e7, Rate: 100},
		{ID: chanA, Begin: begin + 1e18, LatE7: 48e7, LonE7: 38e7, Rate: 200}, // same site, new digitiser
	}}
	dir := t.TempDir()
	f, err := os.Create(filepath.Join(dir, "stations.xml"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := inv.Encode(f); err != nil {
		t.Fatal(err)
	}
	text := strings.Replace(sample[:strings.Index(sample, "arrays")], "UA_AAA", "XX_AAA", 1)
	o := options(t, strings.Replace(text, "as: seismic",
		"as: seismic, delays: {p: {by: 200ms, sigma: 30ms}, s: {by: -500ms, sigma: 40ms}}", 1))
	cfg, err := o.Config(dir, treaty.ModeTest, treaty.TrustChannel, begin+1)
	if err != nil {
		t.Fatal(err)
	}
	got := map[treaty.Time]Delays{cfg.Channels[chanA].From: cfg.Channels[chanA].Delays}
	for _, ch := range cfg.Moved[chanA] {
		got[ch.From] = ch.Delays
	}
	if want := map[treaty.Time]Delays{
		begin - 1e18: {}, begin: groundDelays,
		begin + 1e18: groundDelays,
	}; !maps.Equal(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
}

// Would catch an implausible delay that is accepted, and then shifts every onset.
func TestDelaysRefused(t *testing.T) {
	for text, want := range map[string]string{
		"{p: {by: 200ms, sigma: 30ms}}":                      "",
		"{p: {by: 0s, sigma: 30ms}, s: {by: 1s, sigma: 1s}}": "",
		"{p: {by: 200ms}}":                                   "say how sure",
		"{p: {by: 200ms, sigma: 30s}}":                       "at most 1s",
		"{p: {by: -12s, sigma: 30ms}}":                       "a clock or a place is wrong",
		"{s: {by: 200ms, sigma: 30ms}}":                      "delays: p",
	} {
		o := options(t, strings.Replace(sample, "as: seismic", "as: seismic, delays: "+text, 1))
		if err := o.Validate(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, not %q", text, err, want)
		}
	}
	o := options(t, strings.Replace(sample, "as: infrasound", "as: infrasound, delays: {p: {by: 200ms, sigma: 30ms}}",
		1))
	if err := o.Validate(); err == nil || !strings.Contains(err.Error(), "remove them") {
		t.Errorf("the ground's delay of sound: %v", err)
	}
}
