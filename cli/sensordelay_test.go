package cli_test

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/stationxml"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The time and place of the quarry blast in these tests.
var (
	blastAt = treaty.TimeOf(time.Date(2026, 6, 24, 10, 0, 3, 120e6, time.UTC))
	quarry  = treaty.Position{LatE7: 48_012_3000, LonE7: 37_765_4000}
)

const blastFlag = "2026-06-24T10:00:03.12Z,48.0123,37.7654"

// seismicNode is a node's folder with two stations, 40 and 90 km north of the quarry.
func seismicNode(t *testing.T) (dir string, ids []miniseed.SourceID, far []float64) {
	t.Helper()
	dir = t.TempDir()
	f := treatytest.New(4)
	inv := stationxml.Inventory{Source: "test"}
	for i, north := range []float64{40_000, 90_000} {
		id := miniseed.SourceID{
			Network: "UA", Station: []string{"AAA", "BBB"}[i], Band: "H", Source: "H",
			Subsource: "Z",
		}
		p := attribution.Shifted(quarry, 0, north, 0)
		inv.Channels = append(inv.Channels, stationxml.Channel{
			ID: id, Begin: blastAt - 1e18, LatE7: p.LatE7,
			LonE7: p.LonE7, Rate: 100,
		})
		ids, far = append(ids, id), append(far, north)
	}
	var xml strings.Builder
	if err := inv.Encode(&xml); err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{
		"founding.cbor": string(f.Founding()), "stations.xml": xml.String(),
		"node.yaml": "nation: AUT\naccord: " + f.Net.Digest.String() + `
founding: founding.cbor
keys: keys
data: data
listen: [/ip4/127.0.0.1/tcp/0]
sources:
  - id: ground
    format:
      type: waveform
      inventory: stations.xml
      pose_sigma_m: 5
      clock: {source: GNSS, sigma: 1ms}
      channels:
        - {channel: "FDSN:UA_AAA__H_H_Z", sensor: "seismic:aaa", as: seismic, delays: {p: {by: 5s, sigma: 1ms}}}
        - {channel: "FDSN:UA_BBB__H_H_Z", sensor: "seismic:bbb", as: seismic}
    transport: {type: mseed, path: day.mseed}
    mode: TEST
`,
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir, ids, far
}

// seismogram writes 100 s of one channel to a file, with wave onsets at the given seconds after the blast.
func seismogram(t *testing.T, id miniseed.SourceID, seed uint64, waves ...float64) string {
	t.Helper()
	r := rand.New(rand.NewPCG(seed, 1))
	h := miniseed.Header{
		Source: id, Quality: 'D', Start: blastAt.Add(-20 * time.Second), Rate: 100,
		Encoding: miniseed.Steim2, TimingQuality: miniseed.NoQuality,
	}
	x := make([]int32, 10_000)
	for i := range x {
		v := 100 * r.NormFloat64()
		for _, w := range waves {
			if d := float64(i)/100 - 20 - w; d >= 0 {
				v += 4000 * math.Exp(-d*2) * math.Sin(2*math.Pi*10*d)
			}
		}
		x[i] = int32(v)
	}
	var out []byte
	for len(x) > 0 {
		var n int
		var err error
		if out, n, err = (miniseed.Format2{}).Append2(out, h, miniseed.Samples{Ints: x}); err != nil {
			t.Fatal(err)
		}
		x, h.Start = x[n:], h.Start.Add(time.Duration(n)*10*time.Millisecond)
	}
	return save(t, id.Station+".mseed", out)
}

// Would catch a wrong delay, for example because a configured one is ignored; a printed entry that a node rejects or
// that has no effect; and a recording whose onset times are lost.
func TestSensorDelay(t *testing.T) {
	dir, ids, far := seismicNode(t)
	late := [][2]float64{{0.21, 0.4}, {-0.3, -0.5}}
	var files []string
	for i, id := range ids {
		p, s := far[i]/6500+late[i][0], far[i]/3750+late[i][1]
		files = append(files, seismogram(t, id, uint64(i), p, s, 40+p+0.1, 40+s+0.1)) // a second blast after 40 s
	}
	code, out, errs := run(t, "sensor", "delay", dir, files[0], files[1], "--blast", blastFlag, "--json")
	var got []struct {
		Sensor string
		P, S   struct {
			LateS float64 `json:"late_s"`
		}
		Entry string
	}
	if err := json.Unmarshal([]byte(out), &got); code != 0 || err != nil || len(got) != 2 {
		t.Fatal(code, err, out, errs)
	}
	for i, v := range got {
		if math.Abs(v.P.LateS-late[i][0]) > 0.03 || math.Abs(v.S.LateS-late[i][1]) > 0.03 {
			t.Errorf("%s: %+v, want %v", v.Sensor, v, late[i])
		}
	}
	code, out, errs = run(t, "sensor", "delay", dir, files[0], files[1], "--blast", blastFlag, "--blast",
		"2026-06-24T13:00:43.12+03:00,48.0123,37.7654")
	if code != 0 || !strings.Contains(out, "mean of 2") || !strings.Contains(out, "scatter 0.07") ||
		!strings.Contains(out, "p: {by: 25") {
		t.Errorf("%d: %s%s", code, out, errs)
	}

	// A node must accept the entries exactly as they are printed.
	file := filepath.Join(dir, "node.yaml")
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	before, _, _ := strings.Cut(string(text), "        - {channel")
	_, after, _ := strings.Cut(string(text), "    transport:")
	entries := "        - " + got[0].Entry + "\n        - " + got[1].Entry + "\n    transport:"
	if err := os.WriteFile(file, []byte(before+entries+after), 0o600); err != nil {
		t.Fatal(err)
	}
	if code, out, errs := run(t, "sensor", "lint", dir); code != 0 {
		t.Errorf("%d: %s%s", code, out, errs)
	}

	options := `{inventory: ` + filepath.Join(dir,
		"stations.xml") + `, pose_sigma_m: 5, clock: {source: GNSS, sigma: 1ms}, channels: [` + got[0].Entry + `]}`
	code, out, errs = run(t, "sensor", "inspect", "--format", "waveform", "--options", options, files[0])
	recorded := blastAt.Add(time.Duration((far[0]/6500 + late[0][0]) * 1e9)).String()[:len("2026-06-24T10:00:09.4")]
	if code != 0 || !strings.Contains(out, "time came as "+recorded) || !strings.Contains(out,
		"with the station's delay of") {
		t.Errorf("%d: not when the wave came, %s: %s%s", code, recorded, out, errs)
	}
}

// Would catch a wrong clock, position or wave that is accepted as a station's delay, and an error without a remedy.
func TestSensorDelayRefuses(t *testing.T) {
	dir, ids, far := seismicNode(t)
	p, s := far[0]/6500, far[0]/3750
	good, twice := seismogram(t, ids[0], 1, p, s), seismogram(t, ids[1], 1, far[1]/6500-1.7, far[1]/6500+1.7)
	stranger := ids[0]
	stranger.Station = "CCC"
	for _, c := range []struct {
		file, blast string
		code        int
		want        string
	}{
		{good, blastFlag, 0, "delays: {p:"},
		{good, "2026-06-24T10:00:07.12Z,48.0123,37.7654", 1, "as long after one at 10:00:09.2"},
		{good, "2026-06-24T10:00:05.12Z,48.0123,37.7654", 1, "the nearest came 2.0 s from then, at 10:00:09.2"},
		{good, "2026-06-24T13:00:03.12Z,48.0123,37.7654", 1, "no gapless recording from 13:00:"},
		{good, "2026-06-24T10:00:03.12Z,37.7654,48.0123", 1, "latitude and longitude"},
		{twice, blastFlag, 1, "two onsets can be its P wave, at 10:00:15.2"},
		{good, "2026-06-24T10:00:03Z,48.0123,37.7654", 2, "given in whole seconds"},
		{good, "2026-06-24T10:00:03.12,48.0123,37.7654", 2, "not a time with its zone"},
		{good, "2026-06-24T10:00:03.12Z,48.0123", 2, "write TIME,LAT,LON"},
		{seismogram(t, stranger, 1, p, s), blastFlag, 2, "they contain FDSN:UA_CCC__H_H_Z"},
		{save(t, "x.txt", []byte("x")), blastFlag, 2, "neither miniSEED nor SAC"},
		{filepath.Join(dir, "none"), blastFlag, 2, "no such file"},
	} {
		code, out, errs := run(t, "sensor", "delay", dir, c.file, "--blast", c.blast)
		if code != c.code || !strings.Contains(out+errs, c.want) {
			t.Errorf("%s, %s: exit code %d, want %d with %q:\n%s%s", filepath.Base(c.file), c.blast, code, c.code,
				c.want, out, errs)
		}
	}
}
