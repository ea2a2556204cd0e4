package sources_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"truceline/sensorio/sources"
	"truceline/treaty"
)

// Would catch irrelevant traffic that becomes dead letters or goes uncounted, and a drone without a fix that is located
// at latitude 0, longitude 0.
func TestPassedOver(t *testing.T) {
	const event = `<event version="2.0" uid="t-%d" type="%s" how="m-r" time="2026-08-02T05:00:08Z" start="2026-08-02T05:00:08Z" stale="2026-08-02T05:01:00Z">` +
		`<point lat="%s" lon="%s" hae="0" ce="9" le="9999999"/><detail><track speed="9"/><link uid="%s" relation="p-p" type="a-f-G"/></detail></event>`
	dir := t.TempDir()
	write(t, dir, "tak.cot", strings.Join([]string{
		fmt.Sprintf(event, 1, "a-f-G-U-C", "48.1", "37.9", "watch"),
		fmt.Sprintf(event, 2, "a-h-G-E-V", "48.1", "37.9", "other"),
		fmt.Sprintf(event, 3, "a-u-A-M-H-Q", "0.0", "0.0", "watch"),
		fmt.Sprintf(event, 4, "a-u-A-M-H-Q", "48.1", "37.9", "watch"),
	}, "\n"))
	built, err := sources.Builtin().Build(specs(t, fmt.Sprintf(`[{id: tak, mode: TEST, transport: {type: file, path: %q}, identity: {trust: manual, sensors: [s]}, `+
		`format: {type: cot, stations: [{uid: watch, sensor: s, modality: radar, lat: 48, lon: 38, pose_sigma_m: 5, ce: ce90, time_sigma: 50ms, `+
		`time_source: GNSS, confidence: 0.7}]}}]`, filepath.Join(dir, "tak.cot"))), sources.Env{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	s := takeIn(t, built, func(d *treaty.Detection) bool { return d.Location != nil })
	if got := fmt.Sprint(s.Sources[0].Unused); got != "[<track>]" {
		t.Errorf("unused: %s", got)
	}
	if got := s.Sources[0]; got.PassedOver != 2 || !strings.Contains(got.PassedOverFor, "t-2") || s.DeadLetters != 1 || s.Accepted != 1 {
		t.Errorf("%+v", s)
	}
}
