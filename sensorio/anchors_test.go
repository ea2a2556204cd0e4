package sensorio

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// fix is a reported position: seconds after the first, metres to the north and up, and its sigma (0 means 3 m).
type fix struct{ s, north, up, sigma int64 }

// believed sends a status from each position through a new intake, and returns for each "y" if it is handed over
// and "n" if it is not.
func believed(
	t *testing.T, c SourceConfig, m treaty.Modality, mode treaty.Mode, fixes ...fix,
) (string, *Intake) {
	t.Helper()
	var lines [][]byte
	for i, f := range fixes {
		d := detection(1)
		d.NativeID, d.Modality, d.Mode = fmt.Sprint(i), m, mode
		d.Time.Value = treaty.TimeOf(time.Now().Add(time.Duration(f.s-1000) * time.Second))
		d.Arrival, d.Status = nil, &treaty.SensorStatus{System: "OK"}
		d.Pose = treaty.Pose{
			Position: treaty.Position{LatE7: 48e7 + f.north*90, LonE7: 37e7, HAEmm: f.up * 1000},
			SigmaMm:  max(3, f.sigma) * 1000,
		}
		lines = append(lines, line(t, d))
	}
	c.ID, c.Source, c.Decoder = "a", &feed{lines: lines}, NDJSON{}
	var s sealing
	in := intake(t, openLog(t, vfs.NewMem()), s.hand, nil, c)
	if err := run(t, in, func() {}); err != nil {
		t.Fatal(err)
	}
	out := []byte(strings.Repeat("n", len(fixes)))
	for i := range out {
		if slices.ContainsFunc(s.open, func(d treaty.Detection) bool { return d.NativeID == fmt.Sprint(i) }) {
			out[i] = 'y'
		}
	}
	return string(out), in
}

func listing(t *testing.T, entry string) SourceConfig {
	t.Helper()
	inv, err := inventory.Parse([]byte(
		`sensors: [{sensor: "acoustic:1", modality: acoustic, lon: 37, pose_sigma_m: 1, `+entry+`}]`), nil)
	if err != nil {
		t.Fatal(err)
	}
	return SourceConfig{Inventory: inv}
}

// Would catch a spoofed position that is accepted, whether it jumps or drifts; a refusal that Stats does not show; and
// a sensor that is refused because it jitters or travels.
func TestJumps(t *testing.T) {
	const ear, eye, real = treaty.ModalityAcoustic, treaty.ModalityCamera, treaty.ModeReal
	jump := []fix{{}, {s: 90}, {s: 100, north: 2000}, {s: 200, north: 2000}, {s: 300}}
	walk := []fix{{}, {s: 60, north: 20}, {s: 120, north: 40}, {s: 180, north: 60}, {s: 240, north: 80}}
	drive := []fix{{}, {s: 9, north: 99}, {s: 19, north: 199}, {s: 29, north: 299}, {s: 600, north: 299}, {s: 609}}
	surveyed := SourceConfig{Surveyed: map[treaty.SensorID]treaty.Pose{
		"acoustic:1": {Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 1000},
	}}
	for name, c := range map[string]struct {
		source   SourceConfig
		modality treaty.Modality
		mode     treaty.Mode
		fixes    []fix
		want     string
	}{
		"jump":             {SourceConfig{}, ear, real, jump, "yynny"},
		"in an exercise":   {SourceConfig{}, ear, treaty.ModeExercise, jump, "yynny"},
		"slow walk":        {SourceConfig{}, ear, real, walk, "yyynn"},
		"jitter":           {SourceConfig{}, ear, real, []fix{{north: -20}, {north: 25}, {north: 150, sigma: 60}}, "yyy"},
		"coarse first fix": {SourceConfig{}, ear, real, []fix{{sigma: 900}, {north: 700}, {north: 2700}}, "yyn"},
		"surveyed":         {surveyed, ear, real, []fix{{north: 2000}, {}}, "ny"},
		"listed":           {listing(t, "lat: 48"), ear, real, jump, "yynny"},
		"listed as mobile": {listing(t, "lat: 48, mobile: true"), ear, real, jump, "yyyyy"},
		"camera on a mast": {SourceConfig{}, eye, real, jump, "yynny"},
		"camera, walked":   {SourceConfig{}, eye, real, walk, "yyynn"},
		"camera on a car":  {SourceConfig{}, eye, real, drive, "yyyyyy"},
		"drone takes off":  {SourceConfig{}, eye, real, []fix{{}, {s: 99}, {s: 130, north: 90, up: 80}, {s: 400, north: 900}}, "yyyy"},
		"airborne format":  {SourceConfig{Unanchored: true}, eye, real, jump, "yyyyy"},
		"patrol":           {SourceConfig{}, treaty.ModalityHuman, real, jump, "yyyyy"},
		"satellite":        {SourceConfig{}, treaty.ModalitySatellite, real, jump, "yyyyy"},
		"scenario":         {SourceConfig{}, ear, treaty.ModeSimulated, jump, "yyyyy"},
	} {
		synctest.Test(t, func(t *testing.T) {
			got, in := believed(t, c.source, c.modality, c.mode, c.fixes...)
			if moved := in.Stats().Moved; got != c.want || (len(moved) == 1) != strings.Contains(c.want, "n") {
				t.Errorf("%s: %s, moved %v, want %s", name, got, moved, c.want)
			}
			if done, err := in.Redrive(t.Context()); err != nil || done.Again != 0 {
				t.Errorf("%s: a redrive takes refused positions: %+v, %v", name, done, err)
			}
		})
	}
}
