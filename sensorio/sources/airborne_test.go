package sources_test

import (
	"encoding/binary"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/sensorio/gmti"
	"truceline/sensorio/klv"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// flight returns a GMTI file with two packets: the mission, and one detected vehicle.
func flight(t testing.TB, e gmti.Exercise) string {
	t.Helper()
	h := gmti.Header{Version: "30", Platform: "GH-07", Exercise: e, Mission: 1, Job: 2}
	var file []byte
	for _, s := range []gmti.Segment{&gmti.Mission{Year: 2026, Month: 11, Day: 23}, &gmti.Dwell{
		Mask: gmti.Mandatory | gmti.TargetPlace | gmti.TargetClass, Lat: gmti.Latitude(48e7), Lon: gmti.Longitude(37e7),
		AltitudeCm: 900_000,
		Targets:    []gmti.Target{{Lat: gmti.Latitude(482e6), Lon: gmti.Longitude(37e7), Class: 10}},
	}} {
		var err error
		if file, err = gmti.Append(file, &gmti.Packet{Header: h, Segments: []gmti.Segment{s}}); err != nil {
			t.Fatal(err)
		}
	}
	return string(file)
}

// frame returns one KLV metadata set from a camera that tracks a target.
func frame(mode byte) string {
	return string(klv.Append(nil, klv.Set{
		{Tag: klv.TimeStamp, Value: binary.BigEndian.AppendUint64(nil, 1_795_435_200_000_000)},
		{Tag: klv.OperationalMode, Value: []byte{mode}},
		klv.Number(klv.SensorLatitude, 48), klv.Number(klv.SensorLongitude, 37), klv.Number(klv.TargetLatitude, 48.1),
		klv.Number(klv.TargetLongitude, 37.1),
		{Tag: klv.Flags, Value: []byte{klv.AutoTrackOn}},
	}))
}

// Would catch a GMTI or KLV file that is detected as another format, needs options for mere inspection, or loses its
// metadata before the intake.
func TestAirborne(t *testing.T) {
	r := sources.Builtin()
	for _, c := range []struct {
		format, file string
		detections   int
		want         treaty.Mode
	}{
		{"gmti", flight(t, gmti.OperationReal), 1, treaty.ModeReal},
		{"gmti", flight(t, gmti.ExerciseReal), 1, treaty.ModeExercise},
		{"klv", frame(1), 2, treaty.ModeReal},
		{"klv", frame(3), 2, treaty.ModeExercise},
	} {
		if f, err := r.Detect("recording.bin", []byte(c.file), false); err != nil || f.Name != c.format {
			t.Errorf("%s: %v %v", c.format, f, err)
		}
		if _, err := r.Open(c.format, "", sources.Params{Mode: treaty.ModeReplay, Trust: treaty.TrustManual}); err != nil {
			t.Errorf("%s: %v", c.format, err)
		}
		dir := t.TempDir()
		write(t, dir, "x", c.file)
		got, err := r.Build(specs(t, "[{id: a, format: "+c.format+", mode: REAL, transport: {type: file, path: x}}]"),
			sources.Env{Dir: dir})
		if err != nil {
			t.Fatal(err)
		}
		n := 0
		for _, raw := range drain(t, got[0].Source) {
			ds, err := got[0].Decoder.Decode(sensorio.Raw{Bytes: []byte(raw)})
			if err != nil {
				t.Errorf("%s: %v", c.format, err)
			}
			for _, d := range ds {
				if n++; d.Mode != c.want {
					t.Errorf("%s is %s, want %s", c.format, d.Mode, c.want)
				}
			}
		}
		if n != c.detections {
			t.Errorf("%s: %d detections, want %d", c.format, n, c.detections)
		}
	}
	for options, want := range map[string]string{
		"{type: gmti, pose_sigma_m: 0}": "pose_sigma_m", "{type: gmti, cross_sigma: .nan}": "cross_sigma_deg",
		"{type: gmti, confidence: 2}": "confidence",
		"{type: klv, sensor: ''}":     "sensor", "{type: klv, geoid_m: 900}": "geoid_m",
		"{type: klv, target_sigma_m: -1}": "target_sigma_m",
	} {
		if err := r.Check(specs(t, "[{id: a, mode: REAL, transport: {type: file, path: x}, format: "+options+"}]")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", options, err)
		}
	}
}
