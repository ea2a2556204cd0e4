package accuracy

import (
	"strings"
	"testing"
	"time"

	"truceline/testnet/feed"
)

// B's drone comes down at A's gun without a blast, just as the gun fires a shot that the classifiers take for an
// impact. Would catch a judge that accuses B of a strike, and one that lets other fire hide a real strike.
func TestShotIsNoStrike(t *testing.T) {
	t.Parallel()
	const km, depthM, arrives = 8, 1500, 130 * time.Second
	shot := func(at time.Duration, km, misheard float64) feed.EventSpec {
		return feed.EventSpec{Kind: feed.KindArtillery, Side: "A", At: at, AlongKm: km, OffM: depthM, Misheard: misheard}
	}
	shell := feed.EventSpec{
		Kind: feed.KindMortar, Side: "B", At: time.Minute, AlongKm: km, OffM: 1500, ImpactAlongKm: km, ImpactOffM: depthM,
	}
	for _, c := range []struct {
		name    string
		strikes bool
		fire    []feed.EventSpec
	}{
		{"the gun has fired before", false, []feed.EventSpec{shot(90*time.Second, km, 0), shot(arrives, km, 0.9)}},
		{"its earlier shot was unclear", false, []feed.EventSpec{shot(90*time.Second, km, 0.5), shot(arrives, km, 0.9)}},
		{"a strike 400 m from the gun", true, []feed.EventSpec{shot(90*time.Second, km+0.4, 0)}},
		{"a strike before the gun fires", true, []feed.EventSpec{shot(170*time.Second, km, 0)}},
		{"a strike where a shell has landed", true, []feed.EventSpec{shell}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			s := newAirScene(1, trickKm, 5*time.Minute)
			s.listen()
			s.Sensors.Acoustic, s.Noise.FalsePerHour = 2*s.Sensors.Acoustic, 0
			s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 0, nil
			s.add(feed.FlyerSmallDrone, "B", 10*time.Second, 25, dive(straight(km, 1500, depthM, 120))...).Strikes = c.strikes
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
