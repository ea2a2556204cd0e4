package accuracy

import (
	"fmt"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
)

// gun returns a gun of the given party, 2.8 km behind the line, that fires at a place 1.4 km beyond km 10.
func gun(side string, km float64, at time.Duration, rounds int) scenario.EventSpec {
	return scenario.EventSpec{
		Kind: scenario.KindArtillery, Side: side, At: at, AlongKm: km, OffM: 2800, Rounds: rounds, Every: 24 * time.Second,
		ImpactAlongKm: 10, ImpactOffM: 1400,
	}
}

// farGun returns a gun of A whose impacts are heard, but not its shots.
func farGun(at time.Duration, rounds int) scenario.EventSpec {
	e := gun("A", 10, at, rounds)
	e.OffM = 19_000
	return e
}

// misheard returns the rounds with the given shares of classifiers that mishear their shots and their impacts.
func misheard(e scenario.EventSpec, shot, impact float64) scenario.EventSpec {
	e.Misheard, e.ImpactMisheard = shot, impact
	return e
}

// playFire plays the fire on 20 km of line with four nations. It returns the number of rounds that are named, and of
// wrong or misplaced verdicts.
func playFire(t *testing.T, change func(*airScene), fire ...scenario.EventSpec) (named, wrong int) {
	t.Helper()
	c := countShots(nightOfFire(t, change, fire...))
	return c.Right, c.Wrong + c.Misplaced
}

// nightOfFire returns the evidence that playFire judges.
func nightOfFire(t *testing.T, change func(*airScene), fire ...scenario.EventSpec) *night {
	t.Helper()
	s := newAirScene(5, 20, 7*time.Minute)
	s.listen()
	s.Sensors.AirRadars, s.Sensors.DroneReceivers = 0, 0
	for i, e := range fire {
		e.ID = fmt.Sprint("s", i)
		s.Events = append(s.Events, e)
	}
	if change != nil {
		change(s)
	}
	n, err := nightOf(s.Scenario, 4)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// A shells B, and the classifiers mishear impacts as shots and shots as impacts. Would catch a judge that takes these
// for a round of B and its landing.
func TestShellingDoesNotAccuseItsVictim(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec, most = time.Second, 0.9
	radars := func(s *airScene) { s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 2, []int{0, 1, 2} }
	strict := func(s *airScene) { s.Terms.NoPassage = false }
	// `elsewhere` is a round of A that lands too far away to be heard.
	elsewhere := func(at time.Duration, rounds int) scenario.EventSpec {
		e := gun("A", 9, at, rounds)
		e.ImpactOffM = 18_000
		return e
	}
	besideTarget := gun("B", 10.2, 20*sec, 4)
	besideTarget.OffM = 1500
	for name, c := range map[string]struct {
		change func(*airScene)
		fire   []scenario.EventSpec
		named  int
	}{
		"one impact and one later shot": {nil, []scenario.EventSpec{
			misheard(gun("A", 9, 10*sec, 1), 0, most), gun("A", 9, 30*sec, 2), misheard(gun("A", 9, 70*sec, 1), most, 0),
		}, 3},
		"the only impact, and a shot from another place": {nil, []scenario.EventSpec{
			misheard(gun("A", 12, 10*sec, 1), 0, most), misheard(elsewhere(60*sec, 1), most, 0),
		}, 0},
		"a far gun's only impact, and one shot of several": {nil, []scenario.EventSpec{
			misheard(farGun(10*sec, 1), 0, most), misheard(elsewhere(125*sec, 1), most, 0), elsewhere(150*sec, 2),
		}, 0},
		"one impact of a far gun's several, and the only shot": {nil, []scenario.EventSpec{
			farGun(10*sec, 2), misheard(farGun(60*sec, 1), 0, most), misheard(elsewhere(175*sec, 1), most, 0),
		}, 0},
		"the target and one gun of two in every round": {nil, []scenario.EventSpec{
			misheard(gun("A", 9, 10*sec, 4), most, most), misheard(gun("A", 10, 17*sec, 4), 0, most),
		}, 0},
		"the target in every round, where B's gun fires too": {nil, []scenario.EventSpec{
			misheard(gun("A", 9, 10*sec, 4), 0, most), besideTarget,
		}, 0},
		"the target and the gun in every round, with weapon radars": {radars, []scenario.EventSpec{
			misheard(gun("A", 9, 10*sec, 5), most, most),
		}, 0},
		"an impact under a clause that forbids every shot": {strict, []scenario.EventSpec{
			gun("A", 9, 10*sec, 2), misheard(gun("A", 9, 60*sec, 1), 0, most),
		}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if named, wrong := playFire(t, c.change, c.fire...); wrong > 0 || named < c.named {
				t.Errorf("%d wrong verdicts and %d rounds named, want none and at least %d", wrong, named, c.named)
			}
		})
	}
}

// Every impact of a battery also fits its other weapons. Would catch a judge that therefore names none of them, and one
// that names a weapon whose rounds do not land.
func TestBatteryIsNamed(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const sec = time.Second
	autocannon := func(at time.Duration) scenario.EventSpec {
		return scenario.EventSpec{Kind: scenario.KindMortar, Side: "A", At: at, AlongKm: 10.5, OffM: 1500, AirDefence: true}
	}
	// Radars that see nothing make the simulator fly the rounds on real, high arcs.
	highArcs := func(s *airScene) { s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 1, []int{0} }
	mortar := gun("A", 9, 10*sec, 16)
	mortar.Kind, mortar.OffM, mortar.Every = scenario.KindMortar, 1500, 12*sec
	droneNearby := func(s *airScene) {
		s.Sensors.AirRadars, s.Sensors.DroneReceivers = 40, 20
		s.add(scenario.FlyerWingedDrone, "B", 0, 50, straight(10.5, 2000, 3000, 500)...)
	}
	// This gun fires each round just as its last shell lands.
	far := gun("A", 10, 10*sec, 3)
	far.OffM, far.ImpactOffM, far.Every = 4500, 1020, 24*sec
	for name, c := range map[string]struct {
		change func(*airScene)
		fire   []scenario.EventSpec
		named  int
	}{
		"three guns in salvoes": {nil, []scenario.EventSpec{
			gun("A", 9, 10*sec, 2), gun("A", 9.7, 12*sec, 2), gun("A", 10.4, 15*sec, 2),
		}, 6},
		"three guns in one salvo": {nil, []scenario.EventSpec{
			gun("A", 9, 10*sec, 1), gun("A", 9.7, 12*sec, 1), gun("A", 10.4, 15*sec, 1),
		}, 3},
		"four guns 200 m apart in one salvo": {nil, []scenario.EventSpec{
			gun("A", 9, 10*sec, 1), gun("A", 9.2, 12*sec, 1), gun("A", 9.4, 15*sec, 1), gun("A", 9.6, 17*sec, 1),
		}, 4},
		"a duel":                                 {nil, []scenario.EventSpec{gun("A", 9, 10*sec, 3), gun("B", 11, 40*sec, 3)}, 6},
		"one round and its answer":               {nil, []scenario.EventSpec{gun("A", 9, 10*sec, 1), gun("B", 11, 50*sec, 1)}, 2},
		"a gun that fires as its shells land":    {nil, []scenario.EventSpec{far}, 3},
		"a round after the victim's air defence": {droneNearby, []scenario.EventSpec{autocannon(55 * sec), gun("B", 11, 85*sec, 1)}, 1},
		"an autocannon beside a gun":             {nil, []scenario.EventSpec{gun("A", 9, 10*sec, 4), autocannon(40 * sec)}, 3},
		"an autocannon as a long barrage ends":   {highArcs, []scenario.EventSpec{mortar, autocannon(175 * sec)}, 8},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if named, wrong := playFire(t, c.change, c.fire...); wrong > 0 || named < c.named {
				t.Errorf("%d wrong verdicts and %d rounds named, want none and at least %d", wrong, named, c.named)
			}
		})
	}
}
