package accuracy

import (
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
)

// B's drone comes down without exploding, just as a misheard gun fires there, or a round of a barrage lands. Would
// catch a judge that accuses B of a strike, and one that lets other fire hide a real strike.
func TestFireIsNoStrike(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const km, depthM, arrives = 8, 1500, 130 * time.Second
	shot := func(at time.Duration, km, misheard float64) scenario.EventSpec {
		return scenario.EventSpec{
			Kind: scenario.KindArtillery, Side: "A", At: at, AlongKm: km, OffM: depthM, Misheard: misheard,
		}
	}
	shells := func(km float64, rounds int) []scenario.EventSpec {
		return []scenario.EventSpec{{
			Kind: scenario.KindArtillery, Side: "B", At: 40 * time.Second, AlongKm: km, OffM: 15_000, Rounds: rounds,
			Every: 4 * time.Second, ImpactAlongKm: km, ImpactOffM: depthM,
		}}
	}
	for _, c := range []struct {
		name    string
		strikes bool
		fire    []scenario.EventSpec
	}{
		{"the gun has fired before", false, []scenario.EventSpec{shot(90*time.Second, km, 0), shot(arrives, km, 0.9)}},
		{"its first shot was unclear", false, []scenario.EventSpec{shot(90*time.Second, km, 0.5), shot(arrives, km, 0.9)}},
		{"a strike 400 m from the gun", true, []scenario.EventSpec{shot(90*time.Second, km+0.4, 0)}},
		{"a strike before the gun fires", true, []scenario.EventSpec{shot(170*time.Second, km, 0)}},
		{"a barrage lands there", false, shells(km, 15)},
		{"a strike 1 km from a barrage", true, shells(km+1, 15)},
		{"a strike where one shell has landed", true, shells(km, 1)},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newAirScene(1, trickKm, 5*time.Minute)
			s.listen()
			s.Sensors.Acoustic, s.Noise.FalsePerHour = 2*s.Sensors.Acoustic, 0
			s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 0, nil
			path := dive(straight(km, 1500, depthM, 120))
			s.add(scenario.FlyerSmallDrone, "B", 10*time.Second, 25, path...).Strikes = c.strikes
			for i, e := range c.fire {
				e.ID = string(rune('a' + i))
				s.Events = append(s.Events, e)
			}
			n, err := nightOf(s.Scenario, 4)
			if err != nil {
				t.Fatal(err)
			}
			if got := story(n); strings.Contains(got, "BREACH B presumed strike") != c.strikes {
				t.Errorf("the drone strikes: %t; the verdicts are %s", c.strikes, got)
			}
		})
	}
}
