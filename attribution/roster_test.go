package attribution

import (
	"os"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// leastRoster is the value of TRUCELINE_ROSTER. If it is set, this package's tests use an accord with that many
// nations, of which the additional ones watch a distant stretch of the line. .ci/run sets it to 35 for a second run.
var leastRoster, _ = strconv.Atoi(os.Getenv("TRUCELINE_ROSTER"))

// inCIOrRoster is like fullset.InCI, but the test is also part of that second run.
func inCIOrRoster(t *testing.T) {
	t.Helper()
	if leastRoster == 0 {
		fullset.InCI(t)
	}
}

// withDistantNations gives each nation of a roster that has no evidence a microphone 250 km away, in a cold gale.
func withDistantNations(ev []Evidence, roster int) []Evidence {
	if len(ev) == 0 {
		return ev
	}
	w := worldtest.New(1, 1, 0, 0, 0)
	for i, k := range treatytest.Names[:roster] {
		if slices.ContainsFunc(ev, func(e Evidence) bool { return e.Nation == k }) {
			continue
		}
		w.At = []ground.Vec{{250_000 + 500*float64(i), 0, 0}}
		d := w.Base(0, 0)
		d.Status = &treaty.SensorStatus{
			System: "OK", RangeM: 9_000, HaveTemp: true, TempMC: -15_000,
			WindFrom: &treaty.Angle{Urad: 1, SigmaUrad: 1000}, WindMmS: 15_000,
		}
		w.Add(k, d)
	}
	for _, e := range w.Evidence {
		ev = append(ev, Evidence(e))
	}
	return ev
}

// TestDistantNations catches a finding that changes when the accord has more members who watch elsewhere: through their
// weather, through a fault bound taken from the whole roster, or through panels of nations that heard nothing.
func TestDistantNations(t *testing.T) {
	t.Parallel()
	scenes := map[string]*worldtest.World{"borrowed arrivals": borrowed(161), "more borrowed arrivals": borrowed(1087)}
	for _, nations := range []int{2, 3, 4, 6} {
		w := worldtest.New(uint64(nations), nations, 16, 9_000, 3_500)
		w.Weather(12_000)
		w.Shoot(-700, 2_400, 40, worldtest.Howitzer, nil)
		scenes[strconv.Itoa(nations)+" watchers"] = w
	}
	type finding struct {
		treaty.Finding
		treaty.Party
		Resilience uint32
		Reasons    []treaty.Reason
	}
	findings := func(j *Judge, ev []Evidence) (out []finding) {
		for _, e := range j.Associate(ev) {
			a := j.Assess(ev, e)
			check(t, a)
			out = append(out, finding{a.Finding, a.Party, a.Resilience, a.Reasons})
		}
		return out
	}
	for name, w := range scenes {
		want := findings(newJudge(t, max(4, w.Nations), nil), of(w.Evidence))
		got := findings(newJudge(t, 35, nil), withDistantNations(of(w.Evidence), 35))
		if len(want) == 0 || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %v with a roster of 35, %v without the distant nations", name, got, want)
		}
	}
}
