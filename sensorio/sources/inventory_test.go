package sources_test

import (
	"log/slog"
	"reflect"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/sensorio/inventory"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// Would catch a format that does not take positions from the inventory, an entry from the wrong time, an explicit
// position that is ignored, a sensor without any position, and a source whose gaps have no stations.
func TestPlaced(t *testing.T) {
	inv, err := inventory.Parse([]byte(`
sensors:
  - {sensor: s, modality: radar, lat: 47, lon: 37, pose_sigma_m: 3, to: 2026-01-01}
  - {sensor: s, modality: radar, lat: 48.0123456, lon: -37.5, height_m: 12.5, pose_sigma_m: 3, from: 2026-01-01, clock: {source: GNSS, sigma: 1ms}}
  - {sensor: "east:1", modality: acoustic, lat: 48, lon: 37, pose_sigma_m: 3}
  - {sensor: "east:2", modality: acoustic, lat: 48, lon: 37, pose_sigma_m: 3}
`), nil)
	if err != nil {
		t.Fatal(err)
	}
	env := sources.Env{
		Dir: t.TempDir(), Log: slog.New(slog.DiscardHandler), Inventory: inv,
		At: 1_790_000_000_000_000_000,
	}
	here := treaty.Pose{Position: treaty.Position{LatE7: 480123456, LonE7: -375000000, HAEmm: 12_500}, SigmaMm: 3000}
	own := treaty.Pose{Position: treaty.Position{LatE7: 49e7, LonE7: 37e7}, SigmaMm: 5000}
	const (
		cot    = `format: {type: cot, stations: [{uid: a, sensor: s, ce: ce90, confidence: 0.7}]}, mode: REAL, transport: {type: cot-client, address: "a:1", plaintext: true}`
		client = `transport: {type: sapient-client, address: "a:5001", node_id: 7d1e9a52-3c4b-4f60-9a8b-abcdef012345, plaintext: true, interval: 10s}, mode: REAL`
		mqtt   = `format: ndjson, transport: {type: mqtt, url: "mqtt://127.0.0.1:1", plaintext: true, client_id: n, `
	)
	for text, want := range map[string][]sensorio.Station{
		cot: {{Sensor: "s", Modality: treaty.ModalityRadar, Mode: treaty.ModeReal, Pose: here}},
		strings.Replace(cot, "sensor: s", "sensor: s, lat: 49, lon: 37, pose_sigma_m: 5, modality: camera", 1): {
			{Sensor: "s", Modality: treaty.ModalityCamera, Mode: treaty.ModeReal, Pose: own},
		},
		client + `, format: {type: sapient, nodes: [{node_id: 3f1c2b9a-5a6b-4c7d-8e9f-0123456789ab, sensor: s}]}`: {
			{Sensor: "s", Modality: treaty.ModalityRadar, Mode: treaty.ModeReal, Pose: here},
		},
		mqtt + `presence: [{topic: a/b, mode: TEST, sensors: [{sensor: s}]}]}`:                   {{Sensor: "s", Modality: treaty.ModalityRadar, Mode: treaty.ModeTest, Pose: here}},
		mqtt + `topics: {"a/+": [s]}}`:                                                           {{Sensor: "s", Modality: treaty.ModalityRadar, Mode: treaty.ModeReal, Pose: here}},
		`format: ndjson, transport: {type: udp, listen: "127.0.0.1:9", stations: [{sensor: s}]}`: {{Sensor: "s", Modality: treaty.ModalityRadar, Mode: treaty.ModeReal, Pose: here}},
		mqtt + `topics: {"a/+": [s, "east:1"]}, presence: [{topic: b, mode: REAL, sensors: [{sensor: s}]}]}`: {
			{Sensor: "s", Modality: treaty.ModalityRadar, Mode: treaty.ModeReal, Pose: here},
			{
				Sensor: "east:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal,
				Pose: treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 3000},
			},
		},
		`format: ndjson, transport: {type: program, command: [x]}, identity: {sensors: ["east:*"], peers: {x: [s, stranger]}}`: {
			{
				Sensor: "east:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal,
				Pose: treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 3000},
			},
			{
				Sensor: "east:2", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal,
				Pose: treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 3000},
			},
			{Sensor: "s", Modality: treaty.ModalityRadar, Mode: treaty.ModeReal, Pose: here},
		},
	} {
		list := specs(t, "[{id: x, "+text+"}]")
		before := specs(t, "[{id: x, "+text+"}]")
		got, err := sources.Builtin().Build(list, env)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if !reflect.DeepEqual(got[0].Stations, want) {
			t.Errorf("%s: %+v, want %+v", text, got[0].Stations, want)
		}
		learns := strings.Contains(text, "identity:") || strings.Contains(text, "topics:")
		if got[0].LearnsStations != learns {
			t.Errorf("%s: it learns its stations: %v", text, !learns)
		}
		states := strings.Contains(text, "format: ndjson") || strings.Contains(text, "format: {type: sapient")
		if (got[0].Inventory != nil) != states {
			t.Errorf("%s: its detections are held against the inventory: %v", text, !states)
		}
		if !reflect.DeepEqual(list, before) {
			t.Errorf("%s: the configuration itself was changed", text)
		}
		// Before the inventory is read, the rest can be checked.
		shape, err := sources.Builtin().Placed(list, nil, 0)
		if err == nil {
			err = sources.Builtin().Check(shape)
		}
		if err != nil {
			t.Errorf("%s without the inventory: %v", text, err)
		}
	}
	for text, want := range map[string]string{
		strings.Replace(cot, "sensor: s", "sensor: z", 1):                                         `sensor "z" has no place`,
		`format: ndjson, transport: {type: udp, listen: "127.0.0.1:9"}, identity: {sensors: [z]}`: "name the sensors that report here",
	} {
		if _, err := sources.Builtin().Build(specs(t, "[{id: x, "+text+"}]"), env); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}
