package sources_test

import (
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/sources"
	"truceline/sensorio/stationxml"
	"truceline/treaty"
)

// inventoryFile writes a StationXML document of one channel.
func inventoryFile(t *testing.T, dir string, begin treaty.Time, id miniseed.SourceID) {
	t.Helper()
	f, err := os.Create(filepath.Join(dir, "stations.xml"))
	if err != nil {
		t.Fatal(err)
	}
	inv := stationxml.Inventory{
		Source: "test",
		Channels: []stationxml.Channel{{
			ID: id, Begin: begin - 1e18, LatE7: 48e7, LonE7: 38e7, ElevationMm: 150_000,
			Rate: 100,
		}},
	}
	if err := inv.Encode(f); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
}

// records encodes samples as miniSEED records, and advances the start time in h.
func records(t *testing.T, h *miniseed.Header, x []int32) string {
	t.Helper()
	var file []byte
	for len(x) > 0 {
		b, n, err := miniseed.Format2{}.Append2(nil, *h, miniseed.Samples{Ints: x})
		if err != nil {
			t.Fatal(err)
		}
		file = append(file, b...)
		x, h.Start = x[n:], h.Start+treaty.Time(n)*1e7
	}
	return string(file)
}

// Would catch waveforms that reach the raw log without having been picked, and a mode, trust or place that is not the
// configuration's.
func TestWaveforms(t *testing.T) {
	dir := t.TempDir()
	begin := treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC))
	id := miniseed.SourceID{Network: "UA", Station: "AAA", Band: "H", Source: "H", Subsource: "Z"}
	inventoryFile(t, dir, begin, id)
	rng := rand.New(rand.NewPCG(1, 1))
	x := make([]int32, 3000)
	for i := range x {
		v := 100 * rng.NormFloat64()
		if d := float64(i)/100 - 20; d >= 0 {
			v += 4000 * math.Exp(-d*2) * math.Sin(2*math.Pi*10*d)
		}
		x[i] = int32(v)
	}
	h := miniseed.Header{
		Source: id, Quality: 'D', Start: begin, Rate: 100, Encoding: miniseed.Steim2,
		TimingQuality: miniseed.NoQuality,
	}
	write(t, dir, "day.mseed", records(t, &h, x))
	got, err := sources.Builtin().Build(specs(t, `
- id: net
  format: {type: waveform, inventory: stations.xml, geoid_m: 24.5, pose_sigma_m: 5, clock: {source: GNSS, sigma: 1ms}, channels: [{channel: "FDSN:UA_AAA__H_H_Z", sensor: "seismic:aaa", as: seismic}]}
  transport: {type: mseed, path: day.mseed}
  identity: {trust: channel, sensors: ["seismic:aaa"]}
  mode: EXERCISE
`), sources.Env{Dir: dir, State: dir})
	if err != nil {
		t.Fatal(err)
	}
	raws := drain(t, got[0].Source)
	if len(raws) != 1 {
		t.Fatalf("%d messages of one onset", len(raws))
	}
	ds, err := got[0].Decoder.Decode(sensorio.Raw{
		MediaType: "application/json; profile=waveform",
		Bytes:     []byte(raws[0]),
	})
	if err != nil || len(ds) != 1 {
		t.Fatal(ds, err)
	}
	d := ds[0]
	off := time.Duration(d.Time.Value.Sub(begin.Add(20 * time.Second)))
	if d.Sensor != "seismic:aaa" || d.Mode != treaty.ModeExercise || d.Pose.Position.LatE7 != 48e7 ||
		off.Abs() > 100*time.Millisecond {
		t.Errorf("%s %s at %+v, %s off", d.Sensor, d.Mode, d.Pose.Position, off)
	}
}

// Would catch a SeedLink request for other channels than those configured, and configuration errors that show only at
// run time.
func TestSeedLinkOptions(t *testing.T) {
	const format = `{type: waveform, inventory: s.xml, pose_sigma_m: 5, clock: {source: GNSS, sigma: 1ms}, channels: [{channel: "FDSN:UA_AAA__H_H_Z", sensor: a, as: seismic}]}`
	for options, want := range map[string]string{
		`address: "a:18000", stations: ["UA_AAA:00_HHZ,_BDF", UA_BBB]`: "",
		`address: a, stations: [UA_AAA]`:                               "give host:port",
		`address: "a:18000", stations: [AAA]`:                          "write NETWORK_CODE",
		`address: "a:18000", stations: ["UA_AAA:HHZ"]`:                 "write channels as LOCATION_CHANNEL",
		`address: "a:18000", stations: ["UA_AAA:00_Z"]`:                "a channel of 3",
		`address: "a:18000"`:                                           "0 stations",
		`address: "a:18000", stations: [UA_AAA], version: 2`:           "version 2",
	} {
		err := sources.Builtin().Check(specs(t, `[{id: a, mode: REAL, format: `+format+`, transport: {type: seedlink, `+options+`}}]`))
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", options, err, want)
		}
	}
}
