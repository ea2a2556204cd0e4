package accuracy

import (
	"fmt"
	"testing"
	"time"

	"truceline/testnet/feed"
)

// gun returns a gun of the given party, 2.8 km behind the line, that fires at a place 1.4 km beyond km 10.
func gun(side string, km float64, at time.Duration, rounds int) feed.EventSpec {
	return feed.EventSpec{
		Kind: feed.KindArtillery, Side: side, At: at, AlongKm: km, OffM: 2800, Rounds: rounds, Every: 24 * time.Second,
		ImpactAlongKm: 10, ImpactOffM: 1400,
	}
}

// farGun returns a gun of A whose impacts are heard, but not its shots.
func farGun(at time.Duration, rounds int) feed.EventSpec {
	e := gun("A", 10, at, rounds)
	e.OffM = 19_000
	return e
}

// misheard returns the rounds with the given shares of classifiers that mishear their shots and their impacts.
func misheard(e feed.EventSpec, shot, impact float64) feed.EventSpec {
	e.Misheard, e.ImpactMisheard = shot, impact
	return e
}

// playFire plays the fire on 20 km of line with four nations. It returns the number of rounds that are named, and of
// wrong verdicts.
func playFire(t *testing.T, change func(*airScene), fire ...feed.EventSpec) (named, wrong int) {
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
	c := countShots(n)
	return c.Right, c.Wrong
}

// A shells B, and the classifiers mishear impacts as shots and shots as impacts. Would catch a judge that takes these
// for a round of B and its landing.
func TestShellingDoesNotAccuseItsVictim(t *testing.T) {
	t.Parallel()
	const sec, most = time.Second, 0.9
	radars := func(s *airScene) { s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 2, []int{0, 1, 2} }
	strict := func(s *airScene) { s.Terms.NoPassage = false }
	// `elsewhere` is a round of A that lands too far away to be heard.
	elsewhere := func(at time.Duration, rounds int) feed.EventSpec {
		e := gun("A", 9, at, rounds)
		e.ImpactOffM = 18_000
		return e
	}
	besideTarget := gun("B", 10.2, 20*sec, 4)
	besideTarget.OffM = 1500
	for name, c := range map[string]struct {
		change func(*airScene)
		fire   []feed.EventSpec
		named  int
	}{
		"one impact and one later shot": {nil, []feed.EventSpec{
			misheard(gun("A", 9, 10*sec, 1), 0, most), gun("A", 9, 30*sec, 2), misheard(gun("A", 9, 70*sec, 1), most, 0),
		}, 3},
		"the only impact, and a shot from another place": {nil, []feed.EventSpec{
			misheard(gun("A", 12, 10*sec, 1), 0, most), misheard(elsewhere(60*sec, 1), most, 0),
		}, 0},
		"a far gun's only impact, and one shot of several": {nil, []feed.EventSpec{
			misheard(farGun(10*sec, 1), 0, most), misheard(elsewhere(125*sec, 1), most, 0), elsewhere(150*sec, 2),
		}, 0},
		"one impact of a far gun's several, and the only shot": {nil, []feed.EventSpec{
			farGun(10*sec, 2), misheard(farGun(60*sec, 1), 0, most), misheard(elsewhere(175*sec, 1), most, 0),
		}, 0},
		"the target and one gun of two in every round": {nil, []feed.EventSpec{
			misheard(gun("A", 9, 10*sec, 4), most, most), misheard(gun("A", 10, 17*sec, 4), 0, most),
		}, 0},
		"the target in every round, where B's gun fires too": {nil, []feed.EventSpec{
			misheard(gun("A", 9, 10*sec, 4), 0, most), besideTarget,
		}, 0},
		"the target and the gun in every round, with weapon radars": {radars, []feed.EventSpec{
			misheard(gun("A", 9, 10*sec, 5), most, most),
		}, 0},
		"an impact under a clause that forbids every shot": {strict, []feed.EventSpec{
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
	t.Parallel()
	const sec = time.Second
	autocannon := func(at time.Duration) feed.EventSpec {
		return feed.EventSpec{Kind: feed.KindMortar, Side: "A", At: at, AlongKm: 10.5, OffM: 1500, AirDefence: true}
	}
	// Radars that see nothing make the simulator fly the rounds on real, high arcs.
	highArcs := func(s *airScene) { s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 1, []int{0} }
	mortar := gun("A", 9, 10*sec, 16)
	mortar.Kind, mortar.OffM, mortar.Every = feed.KindMortar, 1500, 12*sec
	droneNearby := func(s *airScene) {
		s.Sensors.AirRadars, s.Sensors.DroneReceivers = 40, 20
		s.add(feed.FlyerWingedDrone, "B", 0, 50, straight(10.5, 2000, 3000, 500)...)
	}
	// This gun fires each round just as its last shell lands.
	far := gun("A", 10, 10*sec, 3)
	far.OffM, far.ImpactOffM, far.Every = 4500, 1020, 24*sec
	for name, c := range map[string]struct {
		change func(*airScene)
		fire   []feed.EventSpec
		named  int
	}{
		"three guns in salvoes": {nil, []feed.EventSpec{
			gun("A", 9, 10*sec, 2), gun("A", 9.7, 12*sec, 2), gun("A", 10.4, 15*sec, 2),
		}, 6},
		"three guns in one salvo": {nil, []feed.EventSpec{
			gun("A", 9, 10*sec, 1), gun("A", 9.7, 12*sec, 1), gun("A", 10.4, 15*sec, 1),
		}, 3},
		"four guns 200 m apart in one salvo": {nil, []feed.EventSpec{
			gun("A", 9, 10*sec, 1), gun("A", 9.2, 12*sec, 1), gun("A", 9.4, 15*sec, 1), gun("A", 9.6, 17*sec, 1),
		}, 4},
		"a duel":                                 {nil, []feed.EventSpec{gun("A", 9, 10*sec, 3), gun("B", 11, 40*sec, 3)}, 6},
		"one round and its answer":               {nil, []feed.EventSpec{gun("A", 9, 10*sec, 1), gun("B", 11, 50*sec, 1)}, 2},
		"a gun that fires as its shells land":    {nil, []feed.EventSpec{far}, 3},
		"a round after the victim's air defence": {droneNearby, []feed.EventSpec{autocannon(55 * sec), gun("B", 11, 85*sec, 1)}, 1},
		"an autocannon beside a gun":             {nil, []feed.EventSpec{gun("A", 9, 10*sec, 4), autocannon(40 * sec)}, 3},
		"an autocannon as a long barrage ends":   {highArcs, []feed.EventSpec{mortar, autocannon(175 * sec)}, 8},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if named, wrong := playFire(t, c.change, c.fire...); wrong > 0 || named < c.named {
				t.Errorf("%d wrong verdicts and %d rounds named, want none and at least %d", wrong, named, c.named)
			}
		})
	}
}

// A shells the position of B's gun, and sets off a demolition elsewhere. Would catch a judge that takes B's shot for one
// more impact there, and so has a landing to spare for the demolition.
func TestCounterBatteryFireLeavesNoSpareLanding(t *testing.T) {
	t.Parallel()
	const sec = time.Second
	demolition := feed.EventSpec{Kind: feed.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 13, OffM: 2500, Harmless: true}
	demolition.Rounds, demolition.Every = 2, 8*sec // a single blast would get no landing in a barrage anyway
	shelling := gun("A", 9, 40*sec, 4)
	shelling.Every = 12 * sec
	for _, at := range []time.Duration{30 * sec, 72 * sec} {
		answer := gun("B", 10.1, at, 1)
		answer.OffM, answer.ImpactOffM = 1500, 6000
		if named, wrong := playFire(t, nil, demolition, shelling, answer); wrong > 0 || named < 3 {
			t.Errorf("B fires after %s: %d wrong verdicts and %d rounds named, want none and at least 3", at, wrong, named)
		}
	}
}

// A shells a target, and some or all of its shots are not heard. Would catch a judge that takes one of their impacts
// for the landing of A's demolition.
func TestUnheardFireIsNoLanding(t *testing.T) {
	t.Parallel()
	const sec = time.Second
	demolition := feed.EventSpec{
		Kind: feed.KindArtillery, Side: "A", At: 70 * sec, AlongKm: 13, OffM: 2500, Harmless: true,
	}
	single := gun("A", 7, 90*sec, 1)
	single.ImpactAlongKm = 7
	for i, fire := range [][]feed.EventSpec{
		{farGun(10*sec, 4)}, {gun("A", 9, 40*sec, 4), farGun(75*sec, 1)}, {farGun(10*sec, 5), single},
		{farGun(10*sec, 2), misheard(farGun(58*sec, 1), 0, 0.5)},
		{farGun(10*sec, 2), misheard(farGun(58*sec, 1), 0, 0.9)},
	} {
		if _, wrong := playFire(t, nil, append(fire, demolition)...); wrong > 0 {
			t.Errorf("case %d: %d wrong verdicts", i, wrong)
		}
	}
}

// An unheard gun shells its target again after two minutes, just after a demolition. Would catch a live search that has
// forgotten the first impacts by the demolition's last look, and so takes the new one for a single round's landing.
func TestLiveSearchRemembersEarlierImpacts(t *testing.T) {
	t.Parallel()
	const sec = time.Second
	first := farGun(10*sec, 2)
	first.Every = 6 * sec
	demolition := feed.EventSpec{
		Kind: feed.KindArtillery, Side: "A", At: 200 * sec, AlongKm: 13, OffM: 2500, Harmless: true,
	}
	// Without new evidence the search would not be repeated.
	quarry := feed.EventSpec{
		Kind: feed.KindQuarry, Side: "B", At: 230 * sec, AlongKm: 4, OffM: 3000, Rounds: 5, Every: 20 * sec,
	}
	if _, wrong := playFire(t, nil, first, farGun(150*sec, 1), demolition, quarry); wrong > 0 {
		t.Errorf("%d wrong verdicts", wrong)
	}
}

// A mortar fires at the limit of hearing. Would catch a judge that ignores its launch because it cannot prove it, and
// gives its impact to a demolition.
func TestFaintLaunchKeepsItsLanding(t *testing.T) {
	t.Parallel()
	const sec = time.Second
	demolition := feed.EventSpec{
		Kind: feed.KindArtillery, Side: "A", At: 60 * sec, AlongKm: 13, OffM: 2500, Harmless: true,
	}
	mortar := gun("A", 10, 55*sec, 1)
	mortar.Kind, mortar.OffM, mortar.Charge = feed.KindMortar, 6100, 0.3
	if _, wrong := playFire(t, nil, mortar, demolition); wrong > 0 {
		t.Errorf("%d wrong verdicts", wrong)
	}
}

// A's missile strikes just as B's passes overhead, so the radars cannot prove the strike. Would catch a judge that then
// takes the blast for the landing of a demolition.
func TestDoubtfulStrikeIsNoLanding(t *testing.T) {
	t.Parallel()
	const at = 10 * time.Second
	demolition := feed.EventSpec{Kind: feed.KindArtillery, Side: "A", At: at, AlongKm: 13, OffM: 2500, Harmless: true}
	missiles := func(s *airScene) {
		s.Sensors.AirRadars = 40
		s.add(feed.FlyerMissile, "A", at, 240, dive(straight(8, 9000, 2000, 300))...).Strikes = true
		s.add(feed.FlyerMissile, "B", at, 240, straight(8, 12_500, 9000, 400)...)
	}
	if _, wrong := playFire(t, missiles, demolition); wrong > 0 {
		t.Errorf("%d wrong verdicts", wrong)
	}
}

// A demolition sounds like a gun, and a mortar beside it opens fire a little later. Would catch a judge that takes both
// for one weapon, and gives the demolition one of the mortar's landings.
func TestDemolitionIsNoRoundOfMortarBesideIt(t *testing.T) {
	t.Parallel()
	const sec = time.Second
	demolition := feed.EventSpec{
		Kind: feed.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 9.05, OffM: 1500, Harmless: true,
	}
	mortar := gun("A", 9, 50*sec, 5)
	mortar.Kind, mortar.OffM, mortar.Every = feed.KindMortar, 1500, 12*sec
	if named, wrong := playFire(t, nil, demolition, mortar); wrong > 0 || named < 4 {
		t.Errorf("%d wrong verdicts and %d rounds named, want none and at least 4", wrong, named)
	}
}

// Two mortars shell two targets, and the second begins almost two minutes after a demolition. Would catch a judge that
// gives the second mortar's launches to the first target, and one of its impacts to the demolition.
func TestSecondBarrageKeepsItsLandings(t *testing.T) {
	t.Parallel()
	const sec = time.Second
	demolition := feed.EventSpec{
		Kind: feed.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 4, OffM: 2500, Harmless: true,
	}
	first := gun("A", 9, 60*sec, 10)
	first.Kind, first.OffM, first.Every = feed.KindMortar, 3000, 7*sec
	second := gun("A", 12, 84*sec, 3)
	second.Kind, second.OffM, second.Every, second.ImpactAlongKm = feed.KindMortar, 3500, 8*sec, 14
	if _, wrong := playFire(t, nil, demolition, first, second); wrong > 0 {
		t.Errorf("%d wrong verdicts", wrong)
	}
}

// A gun opens fire 350 m from a demolition, and both are located far more precisely. Would catch a judge that takes
// the demolition for the gun's first round.
func TestDemolitionIsNoRoundOfGunNearby(t *testing.T) {
	t.Parallel()
	const sec = time.Second
	demolition := feed.EventSpec{
		Kind: feed.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 9.35, OffM: 2800, Harmless: true,
	}
	if named, wrong := playFire(t, nil, demolition, gun("A", 9, 40*sec, 4)); wrong > 0 || named < 4 {
		t.Errorf("%d wrong verdicts and %d rounds named, want none and 4", wrong, named)
	}
}

// Guns fire one round each, 300 m from a demolition. Would catch a judge that takes the demolition for one more gun of
// the salvo, although no landing remains for it.
func TestDemolitionIsNoRoundOfSalvo(t *testing.T) {
	t.Parallel()
	const sec = time.Second
	fire := []feed.EventSpec{
		{Kind: feed.KindArtillery, Side: "A", At: 10 * sec, AlongKm: 8.7, OffM: 2800, Harmless: true},
		gun("A", 9, 14*sec, 1), gun("A", 9.15, 16*sec, 1), gun("A", 9.3, 19*sec, 1),
	}
	for _, guns := range []int{1, 3} {
		if _, wrong := playFire(t, nil, fire[:1+guns]...); wrong > 0 {
			t.Errorf("%d guns: %d wrong verdicts", guns, wrong)
		}
	}
}
