package search

import (
	"testing"
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// A tracked round flies 15 km to the east in 50 s. Would catch a second verdict on its misheard muzzle blast or on its
// shock wave, and the loss of a verdict on its impact, on another weapon, or on any BREACH.
func TestByproducts(t *testing.T) {
	gun := treaty.Position{LatE7: 48e7, LonE7: 38e7}
	blast := func(east, north float64, after time.Duration, impact bool) attribution.Event {
		return attribution.Event{
			Time: treaty.Time(time.Hour + after), Position: attribution.Shifted(gun, east, north, 0), Impact: impact,
			ClassGuess: treaty.ClassMortar,
		}
	}
	launch, landing := blast(0, 0, 0, false), blast(15_000, 0, 50*time.Second, true)
	untracked := launch
	launch.Tracks, launch.Landing = []treaty.Ref{{}}, &attribution.Component{Time: landing.Time, Position: landing.Position}
	for name, c := range map[string]struct {
		attribution.Event
		byproduct bool
	}{
		"the misheard muzzle blast":     {blast(150, 0, time.Second, true), true},
		"the shock wave":                {blast(8000, 600, 18*time.Second, false), true},
		"the launch itself":             {launch, false},
		"the impact":                    {blast(14_900, 0, 49*time.Second, true), false},
		"a later impact at the gun":     {blast(150, 0, 9*time.Second, true), false},
		"an impact elsewhere":           {blast(0, 1500, 0, true), false},
		"the next gun of a battery":     {blast(100, 50, time.Second, false), false},
		"a shot beside the flight":      {blast(8000, -3000, 18*time.Second, false), false},
		"a shot behind the gun":         {blast(-8000, 0, 18*time.Second, false), false},
		"a shot after the round":        {blast(8000, 0, 35*time.Second, false), false},
		"a shot before the round":       {blast(8000, 0, 5*time.Second, false), false},
		"a shot beyond the round's end": {blast(17_000, 0, 40*time.Second, false), false},
	} {
		judged := func(finding treaty.Finding, by attribution.Event) bool {
			a := Assessment{Assessment: treaty.Assessment{Finding: finding}}
			return !new(Searcher).nothingToJudge(nil, &c.Event, &a, []attribution.Event{by, c.Event}, nil)
		}
		if judged(treaty.Inconclusive, launch) == c.byproduct {
			t.Errorf("%s: want byproduct %t", name, c.byproduct)
		}
		if !judged(treaty.Breach, launch) || !judged(treaty.Inconclusive, untracked) {
			t.Errorf("%s: no verdict on a BREACH, or beside a launch that nobody tracked", name)
		}
	}
}
