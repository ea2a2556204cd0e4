package sources_test

import (
	"log/slog"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// Would catch an option of Remote ID, METCM or SensorThings that does not reach its decoder, and a file of theirs that
// is taken for something else.
func TestCivilFormats(t *testing.T) {
	const (
		drone = `{"receiver":"rid-3","received":"2026-11-22T22:20:34.6Z","messages":"12202d3e0420bd5c25401c190d9b08c10834084a5339300100"}`
		met   = "METCM9 XXXXXX 221558 021989\n00260006 28670989\n"
		sta   = `{"phenomenonTime":"2026-11-22T22:10:00Z","result":3,"Datastream":{"@iot.id":7},"FeatureOfInterest":{"@iot.id":"w"}}`
	)
	dir := t.TempDir()
	write(t, dir, "drone", drone)
	write(t, dir, "met", met)
	write(t, dir, "sta", sta)
	got, err := sources.Builtin().Build(specs(t, `
- id: drones
  format: {type: remoteid, receivers: [{receiver: rid-3, sensor: "rid:3", lat: 48.01, lon: 37.8, height_m: 210, pose_sigma_m: 5}]}
  transport: {type: file, path: drone}
  mode: EXERCISE
- {id: air, format: {type: metcm, sensor: "met:x", place: "48.01,37.8"}, transport: {type: file, path: met}, mode: EXERCISE}
- id: agency
  format:
    type: sensorthings
    features: {w: "48.1,37.9"}
    datastreams: {Datastreams(7): {sensor: "fire:7", modality: camera, results: [place], lat: 48.01, lon: 37.8, height_m: 210, pose_sigma_m: 5,
      time_source: NTP, time_sigma: 1s, class: THERMAL_ANOMALY, confidence: 0.7, place_sigma_m: 250}}
  transport: {type: file, path: sta}
  mode: EXERCISE
`), sources.Env{Dir: dir, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	stands := treaty.Position{LatE7: 480_100_000, LonE7: 378_000_000, HAEmm: 210_000}
	for i, c := range []struct {
		sensor treaty.SensorID
		kind   string
		pose   treaty.Position
		ok     func(*treaty.Detection) bool
	}{
		{"rid:3", "location", stands, func(d *treaty.Detection) bool { return d.Location.Position.LatE7 == 626834720 }},
		{"met:x", "status", treaty.Position{LatE7: stands.LatE7, LonE7: stands.LonE7}, func(d *treaty.Detection) bool {
			return d.Status.HaveTemp
		}},
		{"fire:7", "location", stands, func(d *treaty.Detection) bool {
			return d.Location.Position.LatE7 == 481e6 && d.Location.Covariance.NN == 6.25e10 &&
				d.Confidence == 700_000 && d.Class == treaty.ClassThermal
		}},
	} {
		raws := drain(t, got[i].Source)
		if len(raws) != 1 {
			t.Fatalf("%s: %q", c.sensor, raws)
		}
		// 2026-11-22T22:10:00Z
		ds, err := got[i].Decoder.Decode(sensorio.Raw{Bytes: []byte(raws[0]), Recv: 1_795_385_400e9})
		if err != nil || len(ds) != 1 {
			t.Errorf("%s: %+v, %v", c.sensor, ds, err)
			continue
		}
		if d := ds[0]; d.Sensor != c.sensor || d.Kind() != c.kind || d.Mode != treaty.ModeExercise || d.Pose.Position != c.pose || d.Trust != treaty.TrustManual || !c.ok(&d) {
			t.Errorf("%+v", d)
		} else if _, err := ndjson.Encode(&d); err != nil { // as sensor replay sends it
			t.Errorf("%s: %v", c.sensor, err)
		}
	}
	for format, head := range map[string]string{"remoteid": drone, "metcm": met, "sensorthings": sta} {
		if f, err := sources.Builtin().Detect("x.txt", []byte(head), false); err != nil || f.Name != format {
			t.Errorf("%s is taken for %+v, %v", format, f, err)
		}
	}
}

// Would catch a configuration error in these formats that is ignored, or reported without its location.
func TestCivilRefusals(t *testing.T) {
	for options, want := range map[string]string{
		"{type: remoteid}": "list those that may report",
		"{type: remoteid, receivers: [{receiver: a, sensor: x, pose_sigma_m: 5}, {receiver: a, sensor: y, pose_sigma_m: 5}]}": "unique name",
		"{type: remoteid, receivers: [{sensor: x, pose_sigma_m: 5}]}":                                                         "needs the unique name",
		"{type: remoteid, receivers: [{receiver: a, sensor: x}]}":                                                             "pose.sigma_mm",
		"{type: remoteid, place_sigma_m: 0, receivers: [{receiver: a, sensor: x, pose_sigma_m: 5}]}":                          "covariance",
		"{type: metcm, sensor: ''}":                                              "name the met station",
		"{type: metcm, place: here}":                                             "place:",
		"{type: sensorthings}":                                                   "list those that may report",
		"{type: sensorthings, datastreams: {Datastreams(7): {}}}":                "0 of them",
		"{type: sensorthings, datastreams: {7: {sensor: x, results: [temp_c]}}}": "is not an address",
		"{type: sensorthings, datastreams: {Datastreams(7): {sensor: x, results: [temp_c], pose_sigma_m: 5, time_sigma: 1s}}}":                                     "time_source",
		"{type: sensorthings, datastreams: {Datastreams(7): {sensor: x, results: [temp_c], pose_sigma_m: 5, time_sigma: 1s, time_source: NTP}}, features: {a: b}}": "features",
	} {
		err := sources.Builtin().Check(specs(t,
			"[{id: a, format: "+options+", transport: {type: file, path: x}, mode: REAL}]"))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s:\n%v\nwant %q", options, err, want)
		}
	}
	if err := sources.Builtin().Check(specs(t, "[{id: a, format: ndjson, transport: {type: observations, tokens: {x: y}}}]")); err == nil || !strings.Contains(err.Error(), "does not carry") {
		t.Error(err)
	}
}
