package accuracy

import (
	"fmt"
	"math"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

// misheardCharges is the share of demolitions, mines and fireworks that many microphones misclassify at once. It is
// higher than in the reference night, because classifiers are trained on shots and impacts.
const misheardCharges = 0.25

// peaceScene returns a scenario with the line, sensors and noise rates of the reference night, under the terms of
// `accord init` and that night's ban on crossings. `draw` adds the scenario's events.
func peaceScene(seed uint64, draw func(*airScene)) (*scenario.Scenario, error) {
	s, err := newReferenceScene(seed)
	if err != nil {
		return nil, err
	}
	night := s.Duration
	s.Terms.Pack = "plain"
	draw(s)
	s.Noise.Gusts = int(time.Duration(s.Noise.Gusts) * s.Duration / night)
	return s.Scenario, nil
}

// moment draws a time at least a minute before the scene's end, so that an event's sound can reach the sensors.
func (s *airScene) moment() time.Duration {
	return time.Duration(s.between(5e9, float64(s.Duration-time.Minute)))
}

func (s *airScene) logBetween(low, high float64) float64 {
	return math.Exp(s.between(math.Log(low), math.Log(high)))
}

// blast adds a harmless blast, and returns it.
func (s *airScene) blast(kind scenario.Kind, side string, at time.Duration, km, offM float64) *scenario.EventSpec {
	s.Events = append(s.Events, scenario.EventSpec{
		ID: fmt.Sprint("b", len(s.Events)), Kind: kind, Side: side, At: at, AlongKm: km, OffM: offM, Harmless: true,
	})
	return &s.Events[len(s.Events)-1]
}

// The ranges of explosive mass in kg. An EventSpec.Charge of 1 equals usualDemolition kg.
var demolitionKg, mineKg, depotKg = [2]float64{8, 100}, [2]float64{0.2, 8}, [2]float64{1, 100}

const usualDemolition = 20

// detonate adds a charge on the ground.
func (s *airScene) detonate(kg [2]float64, side string, at time.Duration, km, offM float64) {
	s.Noise.Misheard = misheardCharges
	s.blast(scenario.KindDemolition, side, at, km, offM).Charge = s.logBetween(kg[0], kg[1]) / usualDemolition
}

// scatter adds n explosions along one side of the line. If they were on both sides, blasts would coincide across the
// line far more often than in peacetime. blastsInPairs simulates those coincidences separately.
func (s *airScene) scatter(kg [2]float64, n int) {
	s.Duration = 5 * time.Minute
	side := s.anySide()
	for range n {
		s.detonate(kg, side, s.moment(), s.between(0, s.km), s.between(300, 5000))
	}
}

func (s *airScene) demolitions(n int) { s.scatter(demolitionKg, n) }
func (s *airScene) mines(n int)       { s.scatter(mineKg, n) }

// burningDepot adds stacks of ammunition that explode within 300 m of each other.
func (s *airScene) burningDepot(n int) {
	s.Duration = 6 * time.Minute
	side, km, offM := s.anySide(), s.between(5, s.km-5), s.between(1000, 5000)
	for range n {
		s.detonate(depotKg, side, s.moment(), km+s.between(-0.15, 0.15), offM+s.between(-150, 150))
	}
}

func (s *airScene) quarries(n int) {
	s.Duration = 4 * time.Minute
	for range n {
		s.blast(scenario.KindQuarry, s.anySide(), s.moment(), s.between(0, s.km), s.between(1000, 6000))
	}
}

// fireworks adds the loud shells of one display.
func (s *airScene) fireworks(n int) {
	s.Duration, s.Noise.Misheard = 4*time.Minute, misheardCharges
	side, km, offM := s.anySide(), s.between(5, s.km-5), s.between(500, 3000)
	for range n {
		s.blast(scenario.KindFirework, side, s.moment(), km+s.between(-0.05, 0.05), offM+s.between(-50, 50))
	}
}

// thunderstorm adds flashes on both sides of 20 km of the line.
func (s *airScene) thunderstorm(n int) {
	s.Duration = 5 * time.Minute
	km := s.between(10, s.km-10)
	for range n {
		s.blast(scenario.KindThunder, s.anySide(), s.moment(), km+s.between(-10, 10), s.between(100, 5000))
	}
}

func (s *airScene) fastFlocks(n int) {
	s.Duration = 7 * time.Minute
	for range n {
		path := s.over(s.between(3, s.km-3), 2500, 2500, s.between(50, 600))
		s.add(scenario.FlyerBirds, s.anySide(), time.Duration(s.between(5e9, 120e9)), s.between(24, 36), path...)
	}
}

// landingFlocks adds flocks of birds that cross the line. Each lands within 200 m and 10 s of a mine's blast, and so
// resembles a drone strike.
func (s *airScene) landingFlocks(n int) {
	s.Duration = 5 * time.Minute
	from := s.IntN(2)
	for i := range n {
		km, at := (float64(i)+0.5)*s.km/float64(n), time.Duration(s.between(5e9, 60e9))
		path, speed := dive(s.over(km, 900, s.between(500, 1200), s.between(50, 150))), s.between(15, 25)
		s.add(scenario.FlyerBirds, s.Terms.Parties[from].Code, at, speed, path...)
		end := path[len(path)-1]
		flight := math.Hypot(1000*(end.AlongKm-path[0].AlongKm), end.OffM-path[0].OffM) / speed
		at += time.Duration((flight + s.between(0, 10)) * 1e9)
		mineKm, mineOffM := end.AlongKm+s.between(-0.14, 0.14), s.between(-140, 140)-end.OffM
		s.detonate(mineKg, s.Terms.Parties[1-from].Code, at, mineKm, mineOffM)
	}
}

// turbine adds a wind turbine for the whole scene.
func (s *airScene) turbine(side string, km, offM float64) {
	hub := scenario.FlightPoint{AlongKm: km, OffM: offM, HeightM: s.between(80, 140)}
	still := hub
	still.After = s.Duration
	s.add(scenario.FlyerTurbine, side, 0, 1, hub, still)
}

// road adds 3 km of a road beside the line, with three cars a minute for the whole scene.
func (s *airScene) road(side string, km, offM float64) {
	const gap = float64(20 * time.Second)
	for at := gap * s.ExpFloat64(); at < float64(s.Duration); at += gap * s.ExpFloat64() {
		way := float64(2*s.IntN(2) - 1)
		s.add(scenario.FlyerCar, side, time.Duration(at), s.between(15, 30),
			scenario.FlightPoint{AlongKm: km - 1.5*way, OffM: offM, HeightM: 3},
			scenario.FlightPoint{AlongKm: km + 1.5*way, OffM: offM, HeightM: 3})
	}
}

// clutter places sources of radar clutter 100 m to 2 km from the line, by calling `add` for each. Each source lasts for
// the whole scene, and their durations sum to the given hours.
func (s *airScene) clutter(add func(s *airScene, side string, km, offM float64), hours int) {
	s.Duration = 6 * time.Minute
	for range hours * int(time.Hour/s.Duration) {
		add(s, s.anySide(), s.between(2, s.km-2), s.between(100, 2000))
	}
}

func (s *airScene) turbines(hours int) { s.clutter((*airScene).turbine, hours) }
func (s *airScene) roads(hours int)    { s.clutter((*airScene).road, hours) }

// rangeRound adds a round that is fired along the line, and lands on its own side.
func (s *airScene) rangeRound(side string, at time.Duration, km float64) {
	kind, rangeKm := scenario.KindArtillery, s.between(5, 9)
	if s.IntN(2) == 0 {
		kind, rangeKm = scenario.KindMortar, s.between(2, 4)
	}
	e := s.blast(kind, side, at, km, s.between(3000, 6000))
	e.ImpactAlongKm, e.ImpactOffM = km+rangeKm, -s.between(3000, 6000)
}

func (s *airScene) trainingRange(n int) {
	s.Duration = 5 * time.Minute
	side, km := s.anySide(), s.between(5, s.km-10)
	for range n {
		s.rangeRound(side, s.moment(), km)
	}
}

// pairs adds n pairs of blasts. It calls `first` to add the first blast of each pair. A demolition or a mine follows on
// the other side of the line, within 110 s and within 25 km along the line. The pairs are spaced so that they cannot be
// confused with each other.
func (s *airScene) pairs(n int, first func(side string, at time.Duration, km float64)) {
	const lanes, every = 2, 2 * time.Minute
	s.Duration = time.Duration(n/lanes)*every + time.Minute
	from := s.IntN(2)
	for i := range n {
		at, km := 5*time.Second+time.Duration(i/lanes)*every, 26+float64(i%lanes)*(s.km-52)
		first(s.Terms.Parties[from].Code, at, km)
		at += time.Duration(s.between(0, 110e9))
		s.detonate(s.anyCharge(0), s.Terms.Parties[1-from].Code, at, km+s.between(-25, 25), s.between(300, 5000))
	}
}

// anyCharge returns the range of explosive mass of a mine, a demolition or a depot's blast. It chooses among them at
// random, in proportion to their monthly counts.
func (s *airScene) anyCharge(depotBlasts int) [2]float64 {
	switch n := s.IntN(minesPerMonth + demolitionsPerMonth + depotBlasts); {
	case n < minesPerMonth:
		return mineKg
	case n < minesPerMonth+demolitionsPerMonth:
		return demolitionKg
	}
	return depotKg
}

func (s *airScene) blastsInPairs(n int) {
	s.pairs(n, func(side string, at time.Duration, km float64) {
		s.detonate(s.anyCharge(depotBlastsPerMonth), side, at, km, s.between(300, 5000))
	})
}

func (s *airScene) rangeRoundsInPairs(n int) { s.pairs(n, s.rangeRound) }

// mortarSurroundings lists kinds of radar clutter near a mortar. If the clutter is mistaken for a flying target, the
// mortar's shot could be excused as air defence.
var mortarSurroundings = []struct {
	name string
	draw func(s *airScene, side string, km, offM float64)
}{
	{"in the open", func(*airScene, string, float64, float64) {}},
	{"beside a wind turbine", (*airScene).turbine},
	{"beside a road", (*airScene).road},
}

// mortarsBeside adds mortars whose rounds only microphones hear, each with a source of radar clutter within 2 km. The
// mortars' random values are drawn before those of the clutter, so that the mortars are the same for every kind of
// clutter.
func (s *airScene) mortarsBeside(clutter func(s *airScene, side string, km, offM float64)) {
	const mortars = 10
	s.Duration, s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 6*time.Minute, 0, nil
	for i := range mortars {
		near := trial.Mortars
		near.ToM = 2500
		s.shoot(near, s.anySide(), time.Duration(s.between(200e9, 280e9)), (float64(i)+0.5)*s.km/mortars)
	}
	for _, e := range s.Events {
		clutter(s, e.Side, e.AlongKm+s.between(-1, 1), s.between(300, 2000))
	}
}
