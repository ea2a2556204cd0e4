package accuracy

import (
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// B fires while A's drone flies over its ground. Each interceptor scene is paired with a similar one that is a breach.
func TestInterceptorsAndTheirTwins(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const at = 100 * time.Second
	// A small rocket motor sounds like a gun, and a somewhat larger motor like a large gun.
	blast := func(s *airScene, charge, landing float64) {
		s.Events = []scenario.EventSpec{{
			ID: "shot", Kind: scenario.KindArtillery, Charge: charge, Side: "B", At: at, AlongKm: 8, OffM: 4000,
			ImpactAlongKm: 14, ImpactOffM: landing,
		}}
	}
	atTheLine := func(s *airScene) {
		s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 8, []int{0, 1, 2, 3}
		s.Events = []scenario.EventSpec{
			{ID: "shot", Kind: scenario.KindRocket, Side: "B", At: at, AlongKm: 8, OffM: 400, AirDefence: true},
		}
	}
	const small, large = 0.7, 1.0
	// A blast alone names a party only under a clause that forbids every shot.
	blastAlone := func(s *airScene, charge float64) {
		s.Terms.NoPassage = false
		blast(s, charge, 0)
	}
	for name, c := range map[string]struct {
		draw   func(*airScene)
		breach bool
	}{
		"a gun's blast": {func(s *airScene) { blastAlone(s, small) }, true},
		"a gun's blast where air defence is excepted": {func(s *airScene) { blast(s, small, 0) }, false},
		"a gun's blast from which a missile rises": {func(s *airScene) {
			blastAlone(s, small)
			s.add(scenario.FlyerMissile, "B", at, 250,
				scenario.FlightPoint{AlongKm: 8, OffM: 4000}, scenario.FlightPoint{AlongKm: 8, OffM: 800, HeightM: 400})
		}, false},
		"a long blast":                 {func(s *airScene) { blastAlone(s, large) }, false},
		"a long blast and its landing": {func(s *airScene) { blast(s, large, 4000) }, true},
		"a long blast without the drone": {func(s *airScene) {
			blastAlone(s, large)
			s.Flights = nil
		}, true},
		"a rocket tracked over the line": {atTheLine, false},
		"a rocket tracked over the line without the drone": {func(s *airScene) {
			atTheLine(s)
			s.Flights = nil
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newAirScene(7, trickKm, 4*time.Minute)
			s.listen()
			s.add(scenario.FlyerSmallDrone, "A", 10*time.Second, 22, straight(8, 1500, 800, 400)...)
			c.draw(s)
			n, err := nightOf(s.Scenario, 4)
			if err != nil {
				t.Fatal(err)
			}
			for _, row := range n.score().Rows {
				v := row.Verdict
				if row.Event != nil && row.Event.ID == "shot" && (v == nil || (v.Outcome == treaty.Breach) != c.breach) {
					t.Errorf("verdict %+v, want breach = %t", v, c.breach)
				}
			}
		})
	}
}

// A howitzer fires six rounds while a drone flies 8 km away, and some of them sound a little like rockets. Would catch
// a judge that excuses those as interceptors, and one that takes a real interceptor at the gun for a further round.
func TestDistantDroneExcusesNoHowitzer(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	s := newAirScene(7, 20, 5*time.Minute)
	s.listen()
	s.add(scenario.FlyerSmallDrone, "B", 0, 15, straight(3, 500, 3000, 120)...)
	howitzer := gun("A", 11, 60*sec, 6)
	howitzer.ID, howitzer.Every = "howitzer", 15*sec
	s.Events = append(s.Events, howitzer, scenario.EventSpec{
		ID: "interceptor", Kind: scenario.KindRocket, AirDefence: true, Side: "A", At: 97 * sec, AlongKm: 11,
		OffM: howitzer.OffM,
	})
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	if c := countShots(n); c.Right != 6 || c.Wrong > 0 {
		t.Errorf("%d rounds are named and %d verdicts are wrong, want 6 and 0", c.Right, c.Wrong)
	}
}
