package sources_test

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/protobuf/encoding/protowire"

	"truceline/internal/fullset"
	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/rawlog"
	"truceline/sensorio/sapient"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// takeIn runs the sources until enough returns true for a detection, or for at most two minutes.
func takeIn(t *testing.T, from []sensorio.SourceConfig, enough func(*treaty.Detection) bool) sensorio.Stats {
	t.Helper()
	log := slog.New(slog.DiscardHandler)
	l, err := rawlog.Open(rawlog.Config{FS: vfs.NewMem(), Dir: "raw", Log: log})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	done := false
	in, err := sensorio.NewIntake(sensorio.IntakeConfig{
		RawLog: l, Clock: sensorio.RealClock(), Registerer: prometheus.NewRegistry(), Log: log, Sources: from,
		Hand: func(_ context.Context, ds []treaty.Detection) error {
			for i := range ds {
				if !done && enough(&ds[i]) {
					done = true
					cancel()
				}
			}
			return nil
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := in.Run(ctx); err != nil || !done {
		t.Fatalf("what was waited for has not come: %v", err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return in.Stats()
}

// Would catch a lost connection, or a program that exits, without a gap for the affected sensors.
func TestLostConnection(t *testing.T) {
	fullset.InCI(t)
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	go func() { // a TAK server that closes every connection at once
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			_ = c.Close()
		}
	}()
	const radar = `{source: 25/201, sensor: s, modality: radar, lat: 48, lon: 38, pose_sigma_m: 5, time_source: GNSS, time_sigma: 5ms, angle_sigma: 1, range_sigma_m: 40, confidence: 0.8}`
	for name, spec := range map[string]string{
		"cot-client": fmt.Sprintf(`transport: {type: cot-client, address: %q, plaintext: true}, format: {type: cot, stations: [{uid: a, sensor: s, `+
			`modality: radar, lat: 48, lon: 38, pose_sigma_m: 5, ce: ce90, time_sigma: 50ms, time_source: GNSS, confidence: 0.7}]}`, l.Addr()),
		"program": `transport: {type: program, command: ["true"]}, format: {type: asterix, sensors: [` + radar + `]}`,
	} {
		list := specs(t, "[{id: x, mode: TEST, "+spec+"}]")
		env := sources.Env{
			Dir: t.TempDir(), State: t.TempDir(), Stdin: io.NopCloser(nil),
			Log: slog.New(slog.DiscardHandler),
		}
		built, err := sources.Builtin().Build(list, env)
		if err != nil {
			t.Fatal(err)
		}
		takeIn(t, built, func(d *treaty.Detection) bool {
			if g := d.Gap; g == nil || d.Sensor != "s" || g.Cause != "nobody listened" || g.End < g.Begin || d.Mode != treaty.ModeTest {
				t.Errorf("%s: %+v, %+v", name, d, d.Gap)
			}
			return true
		})
	}
}

// Would catch a status that loses a clock's loss of lock, or a node's restricted field of view, before it is sealed.
func TestStatusRecords(t *testing.T) {
	dir := t.TempDir()
	begin := treaty.TimeOf(time.Date(2026, 11, 23, 12, 0, 0, 0, time.UTC))
	id := miniseed.SourceID{Network: "UA", Station: "AAA", Band: "H", Source: "H", Subsource: "Z"}
	inventoryFile(t, dir, begin, id)
	h := miniseed.Header{
		Source: id, Quality: 'D', Start: begin, Rate: 100, Encoding: miniseed.Int32,
		TimingQuality: miniseed.NoQuality, ClockLocked: true,
	}
	file := records(t, &h, []int32{1, -2, 3, -4})
	h.ClockLocked = false
	write(t, dir, "day.mseed", file+records(t, &h, []int32{1, -2, 3, -4}))

	num := func(n protowire.Number, v uint64) []byte {
		return protowire.AppendVarint(protowire.AppendTag(nil, n, protowire.VarintType), v)
	}
	dbl := func(n protowire.Number, v float64) []byte {
		return protowire.AppendFixed64(protowire.AppendTag(nil, n, protowire.Fixed64Type), math.Float64bits(v))
	}
	msg := func(n protowire.Number, parts ...[]byte) []byte {
		return protowire.AppendBytes(protowire.AppendTag(nil, n, protowire.BytesType), slices.Concat(parts...))
	}
	const node = "3f1c2b9a-5a6b-4c7d-8e9f-0123456789ab"
	cone := msg(1, dbl(2, 90), dbl(3, 9000), dbl(4, 120), num(11, 1), num(12, 1)) // east, 60 degrees to both sides
	report, err := sapient.AppendFrame(nil, slices.Concat(msg(1, num(1, 1_763_849_400)), msg(2, []byte(node)),
		msg(6, msg(1, []byte("01HZX3V4N5P6Q7R8S9T0ABCDEF")), num(2, 1), num(3, 1), msg(5, []byte("Default")),
			msg(12, cone))))
	if err != nil {
		t.Fatal(err)
	}
	write(t, dir, "status.sapient", string(report))

	built, err := sources.Builtin().Build(specs(t, `
- id: net
  format: {type: waveform, inventory: stations.xml, geoid_m: 24.5, pose_sigma_m: 5, clock: {source: GNSS, sigma: 1ms}, channels: [{channel: "FDSN:UA_AAA__H_H_Z", sensor: a, as: seismic}]}
  transport: {type: mseed, path: day.mseed}
  mode: TEST
- id: node
  format: {type: sapient, nodes: [{node_id: `+node+`, sensor: b, modality: acoustic, lat: 48, lon: 38, pose_sigma_m: 5, time_source: GNSS, time_sigma: 1ms}]}
  transport: {type: file, path: status.sapient}
  mode: TEST
`), sources.Env{Dir: dir, State: dir})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]bool{}
	takeIn(t, built, func(d *treaty.Detection) bool {
		if s := d.Status; s != nil {
			got[fmt.Sprintf("%s %s %q %d %v", d.Sensor, s.System, s.Clock, s.RangeM, s.Sectors)] = true
		}
		return len(got) == 3
	})
	for _, want := range []string{`a OK "LOCKED" 0 []`, `a WARNING "HOLDOVER" 0 []`, `b OK "" 0 [{523599 2094395 9000}]`} {
		if !got[want] {
			t.Errorf("%q is not among %q", want, slices.Sorted(maps.Keys(got)))
		}
	}
}
