package sources_test

import (
	"context"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/sensorio/asterix"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// Would catch an option that does not reach the decoder, and a file of data blocks that is cut or marked otherwise than
// it is.
func TestASTERIX(t *testing.T) {
	values := []asterix.Value{
		{Name: "010/SAC", Number: 25},
		{Name: "010/SIC", Number: 201},
		{Name: "140", Number: 3501389},
		{Name: "020/TYP", Number: 1},
		{Name: "040/RHO", Number: 256},
		{Name: "040/THETA", Number: 0},
	}
	plot, err := asterix.Encode(48, values)
	if err != nil {
		t.Fatal(err)
	}
	values[1].Number = 12
	other, err := asterix.Encode(48, values)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	write(t, dir, "day.ast", string(plot)+string(other)+"\x3f\x00\x05\x80\x00")
	const head = `{id: a, transport: {type: file, path: day.ast}, identity: {trust: network, sensors: ["radar:1"]}, mode: EXERCISE, format: {type: asterix, `
	const one = `source: 25/201, sensor: "radar:1", modality: radar, lat: 48, lon: 37, pose_sigma_m: 2, time_source: GNSS, time_sigma: 5ms, confidence: 0.8`
	got, err := sources.Builtin().Build(specs(t, "["+head+`silence: 30s, received: "2026-11-22T07:36:00Z", ignore: [063, 25/12], sensors: [{`+one+
		`, north: 90, range_bias_m: 52, angle_sigma: 1, range_sigma_m: 40, class: PROJECTILE_IN_FLIGHT}]}}]`), sources.Env{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	if _, watched := got[0].Source.(*asterix.Watch); !watched {
		t.Errorf("nobody notices silence: %T", got[0].Source)
	}
	raws := drain(t, got[0].Source)
	if len(raws) != 3 || raws[0] != string(plot) {
		t.Fatalf("%x", raws)
	}
	for i, raw := range raws {
		ds, err := got[0].Decoder.Decode(sensorio.Raw{Bytes: []byte(raw)})
		if err != nil || len(ds) != map[bool]int{true: 1}[i == 0] {
			t.Fatalf("%d: %+v, %v", i, ds, err)
		}
		if i > 0 {
			continue
		}
		d := ds[0]
		if d.Mode != treaty.ModeExercise || d.Trust != treaty.TrustNetwork || d.Class != treaty.ClassProjectile ||
			d.RangeBearing.RangeMm != 1_800_000 ||
			d.RangeBearing.Azimuth.Urad != 1_570_796 || d.Time.Value.String() != "2026-11-22T07:35:54.6015625Z" {
			t.Errorf("%+v %+v", d, d.RangeBearing)
		}
	}
	for _, c := range []struct{ options, want string }{
		{"sensors: []", "list the sensors"},
		{"sensors: [{" + strings.Replace(one, "25/201", "25-201", 1) + "}]", "want SAC/SIC"},
		{"sensors: [{" + strings.Replace(one, "25/201", "25/256", 1) + "}]", "want SAC/SIC"},
		{"sensors: [{" + one + "}, {" + one + "}]", "listed twice"},
		{"sensors: [{" + one + "}], ignore: [256]", "neither a category nor"},
		{"sensors: [{" + one + "}], silence: 1ms", "must be 1s to 1h"},
		{"sensors: [{" + one + "}], received: yesterday", "write it as"},
	} {
		if err := sources.Builtin().Check(specs(t, "["+head+c.options+"}}]")); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.options, err, c.want)
		}
	}
}

// Would catch a capture that cannot be read with the options of node.yaml. The option silence must apply only to live
// input.
func TestASTERIXFile(t *testing.T) {
	const options = `{silence: 30s, sensors: [{source: 25/201, sensor: "radar:1", modality: radar, lat: 48, lon: 37, pose_sigma_m: 2, ` +
		`time_source: GNSS, time_sigma: 5ms, angle_sigma: 0.08, range_sigma_m: 40, confidence: 0.8}]}`
	for _, file := range []bool{false, true} {
		r, err := sources.Builtin().Open("asterix", options,
			sources.Params{Mode: treaty.ModeReplay, Trust: treaty.TrustManual, File: file})
		if err != nil {
			t.Fatal(err)
		}
		s, err := r.Wrap(nil)
		if _, watched := s.(*asterix.Watch); err != nil || watched == file {
			t.Errorf("from a file %v: %v, watched %v", file, err, watched)
		}
	}
}

// Would catch a peer that sets or revokes the NOGO of another peer's radar.
func TestASTERIXFaultOfAnotherPeer(t *testing.T) {
	const own, other = "udp:192.0.2.1", "udp:192.0.2.2"
	message := func(peer string, category uint8, values ...asterix.Value) sensorio.Raw {
		sender := []asterix.Value{{Name: "010/SAC", Number: 25}, {Name: "010/SIC", Number: 201}}
		b, err := asterix.Encode(category, append(sender, values...))
		if err != nil {
			t.Fatal(err)
		}
		return sensorio.Raw{Peer: peer, MediaType: asterix.MediaType, Bytes: b}
	}
	status := func(peer string, nogo int64) sensorio.Raw {
		return message(peer, 34, asterix.Value{Name: "000", Number: 1}, asterix.Value{Name: "030", Number: 128},
			asterix.Value{Name: "050/COM/NOGO", Number: nogo})
	}
	plot := message(own, 48, asterix.Value{Name: "140", Number: 256}, asterix.Value{Name: "020/TYP", Number: 1},
		asterix.Value{Name: "040/RHO", Number: 256})
	feed := &recordedSource{}
	registry := sources.Builtin()
	registry.Transports = append(registry.Transports, sources.Transport{
		Name: "recorded", Trust: treaty.TrustNetwork, Options: func() sources.Options { return new(recordedOptions) },
		New: func(sources.Options, sources.OpenFormat, sources.Env) (sources.Input, error) {
			return sources.Input{Source: feed}, nil
		},
	})
	built, err := registry.Build(specs(t, `[{id: a, transport: {type: recorded}, mode: EXERCISE,
 identity: {peers: {"`+own+`": ["radar:1"], "`+other+`": ["radar:2"]}},
 format: {type: asterix, received: "2026-11-22T00:01:00Z", sensors: [{source: 25/201, sensor: "radar:1",
  modality: radar, lat: 48, lon: 37, pose_sigma_m: 2, time_source: GNSS, time_sigma: 5ms, angle_sigma: 1,
  range_sigma_m: 40}]}}]`), sources.Env{})
	if err != nil {
		t.Fatal(err)
	}
	for i, step := range []struct {
		status sensorio.Raw
		plots  int
	}{{status(other, 1), 1}, {status(own, 1), 0}, {status(other, 0), 0}, {status(own, 0), 1}} {
		var raw sensorio.Raw
		for _, feed.next = range []sensorio.Raw{step.status, plot} {
			raw, _, _ = built[0].Source.Read(t.Context())
		}
		if ds, err := built[0].Decoder.Decode(raw); err != nil || len(ds) != step.plots {
			t.Errorf("step %d: %d plots, %v", i, len(ds), err)
		}
	}
}

type recordedSource struct {
	sensorio.Source
	next sensorio.Raw
}

func (s *recordedSource) Read(context.Context) (sensorio.Raw, sensorio.Ack, error) {
	return s.next, nil, nil
}

type recordedOptions struct{}

func (*recordedOptions) Validate() error { return nil }
