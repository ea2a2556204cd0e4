package sources_test

import (
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/inventory"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// Would catch an old recording or report that gets its sensor's present position, and one that is accepted although the
// inventory has no entry for its time.
func TestMoved(t *testing.T) {
	inv, err := inventory.Parse([]byte(`
sensors:
  - {sensor: "acoustic:17", modality: acoustic, lat: 47, lon: 37, pose_sigma_m: 3, from: 2026-02-01, to: 2026-05-01}
  - {sensor: "acoustic:17", modality: acoustic, lat: 48, lon: 38, pose_sigma_m: 2, from: 2026-06-01, clock: {source: GNSS, sigma: 1ms}}
  - {sensor: "acoustic:18", modality: acoustic, lat: 46, lon: 36, pose_sigma_m: 2, to: 2026-05-01}
`), nil)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, dir, "20260312_081500Z.wav", string(recording()))
	write(t, dir, "20260512_081500Z.wav", string(recording()))
	write(t, dir, "20260712_081500Z.wav", string(recording()))
	env := sources.Env{
		Dir: dir, State: dir, Log: slog.New(slog.DiscardHandler), Inventory: inv,
		At: treaty.TimeOf(time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)),
	}
	for _, c := range []struct {
		file, sensor string
		lat          int64 // 0 if the inventory has no entry
	}{
		{"20260312_081500Z.wav", "acoustic:17", 47e7},
		{"20260512_081500Z.wav", "acoustic:17", 0},
		{"20260712_081500Z.wav", "acoustic:17", 48e7},
		{"20260312_081500Z.wav", "acoustic:18", 46e7},
		{"20260712_081500Z.wav", "acoustic:18", 0},
	} {
		got, err := sources.Builtin().Build(specs(t, `
- id: mic
  format: {type: wav, clock: {source: GNSS, sigma: 1ms}, channels: [{sensor: "`+c.sensor+`"}]}
  transport: {type: file, path: `+c.file+`}
  mode: TEST
`), env)
		if err != nil {
			t.Fatal(err)
		}
		raws := drain(t, got[0].Source)
		if len(raws) != 1 {
			t.Fatalf("%d messages of one shot", len(raws))
		}
		check(t, c.file+" of "+c.sensor, got[0].Decoder,
			sensorio.Raw{MediaType: "application/json; profile=sound", Bytes: []byte(raws[0])}, c.lat)
	}

	got, err := sources.Builtin().Build(specs(t, `
- id: tak
  format: {type: cot, stations: [{uid: W-1, sensor: "acoustic:17", time_source: GNSS, time_sigma: 1ms, ce: ce90, confidence: 0.7}]}
  transport: {type: cot-client, address: "127.0.0.1:1", plaintext: true}
  mode: TEST
`), env)
	if err != nil {
		t.Fatal(err)
	}
	const event = `<event version="2.0" uid="T-1" type="b-d-l-m" how="m-f" time="TIME" start="TIME" stale="2026-12-12T08:16:00Z">` +
		`<point lat="48.01" lon="37.8" hae="300" ce="20" le="20"/><detail><link uid="W-1" relation="p-p" type="a-f-G"/></detail></event>`
	for at, lat := range map[string]int64{
		"2026-03-12T08:15:00Z": 47e7, "2026-05-12T08:15:00Z": 0,
		"2026-07-12T08:15:00Z": 48e7,
	} {
		check(t, "an event of "+at, got[0].Decoder,
			sensorio.Raw{Recv: env.At, Bytes: []byte(strings.ReplaceAll(event, "TIME", at))}, lat)
	}
}

// check decodes a message with one detection, and expects its sensor at the latitude lat, or an error if lat is 0.
func check(t *testing.T, what string, d sensorio.Decoder, r sensorio.Raw, lat int64) {
	t.Helper()
	ds, err := d.Decode(r)
	switch {
	case lat == 0:
		if len(ds) != 0 || !errors.Is(err, inventory.ErrPlace) {
			t.Errorf("%s: %v, %v, and nobody knows where it stood", what, ds, err)
		}
	case err != nil || len(ds) != 1 || ds[0].Pose.Position.LatE7 != lat:
		t.Errorf("%s: %+v, %v, want latitude %d", what, ds, err, lat)
	}
}
