package accuracy

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

// A strategy is the behaviour of a hostile watcher.
type strategy int

const (
	mute      strategy = iota // send status reports, but no detections
	copying                   // also report copies of another watcher's detections, which pass for independent evidence
	otherSide                 // report every act as if the other party had done it from its side
	strategies
)

// The number of acts of each kind in a reference night. Of the 60 attacks, 70 % are drones and 25 % shells and rockets;
// the rest are one glide bomb, one missile and one assault. Drones fly at a wartime rate: about seven per hour from
// each side on every 20 km.
const (
	referenceDrones                                         = 42
	referenceGuns, referenceRockets, referenceMortars       = 6, 3, 6
	referenceRifles                                         = 7
	referenceHelicopters, referenceHunters, referenceFlocks = 2, 3, 4
	// These attacks of heavy weapons have several rounds, and the others one.
	gunBatteries, rocketSalvoes, mortarBatteries = 3, 2, 2
	// longestFlight is the time reserved at the end of the night for the last drone's flight.
	longestFlight = 12 * time.Minute
)

// newReferenceScene returns the layout of the reference night, with random weather and no events.
func newReferenceScene(seed uint64) (*airScene, error) {
	scenario, err := scenario.Builtin("reference")
	if err != nil {
		return nil, err
	}
	s := &airScene{scenario, rand.New(rand.NewPCG(seed, 72)), lineKm(scenario)}
	s.Seed, s.Events = seed, nil
	trial.DrawWeather(scenario, s.Rand)
	return s, nil
}

// ReferenceNight returns the scenario of one reference night, with its own weather, sensor sites and attacks.
func ReferenceNight(seed uint64) (*scenario.Scenario, error) {
	s, err := newReferenceScene(seed)
	if err != nil {
		return nil, err
	}
	s.Sensors.StandardFormats = true
	before := func(end time.Duration) time.Duration { return time.Duration(s.between(5e9, float64(s.Duration-end))) }
	for range referenceDrones {
		s.drone(s.anySide(), before(longestFlight), s.between(0, s.km))
	}
	for _, kind := range []scenario.FlyerKind{scenario.FlyerGlideBomb, scenario.FlyerMissile} {
		s.munition(kind, s.anySide(), before(3*time.Minute), s.between(12, s.km-12), 6000)
	}
	s.assault(s.IntN(2), before(longestFlight), s.between(2, s.km-2))
	for _, w := range []struct {
		trial.Weapon
		count    int
		harmless bool
	}{
		{trial.FarGuns, referenceGuns - gunBatteries, false},
		{trial.Rockets, referenceRockets - rocketSalvoes, false},
		{trial.Mortars, referenceMortars - mortarBatteries, false},
		{trial.Rifles, referenceRifles, false},
		{trial.Rifles, referenceHunters, true},
	} {
		for range w.count {
			s.shoot(w.Weapon, s.anySide(), before(2*time.Minute), s.between(0, s.km)).Harmless = w.harmless
		}
	}
	s.addSustainedFire()
	harmless := func(kind scenario.FlyerKind, speed, height float64) {
		path := s.over(s.between(5, s.km-5), 2500, 2500, height)
		s.add(kind, s.anySide(), before(longestFlight), speed, path...).Harmless = kind != scenario.FlyerBirds
	}
	for range referenceHelicopters {
		harmless(scenario.FlyerAircraft, s.between(40, 70), s.between(100, 500))
	}
	for range referenceFlocks {
		harmless(scenario.FlyerBirds, s.between(10, 27), s.between(30, 600))
	}
	return s.Scenario, nil
}

// addSustainedFire adds the batteries and the rocket salvoes. Two of the batteries of guns fight a duel.
func (s *airScene) addSustainedFire() {
	draw := func(w trial.Weapon, mostWeapons int) battery {
		return battery{
			weapon: w, side: s.anySide(), at: time.Duration(s.between(5e9, float64(s.Duration-6*time.Minute))),
			km: s.between(3, s.km-3), weapons: 2 + s.IntN(mostWeapons-1), rounds: 2 + s.IntN(3),
		}
	}
	s.addDuel(draw(trial.FarGuns, 3))
	for range gunBatteries - 2 {
		s.addBattery(draw(trial.FarGuns, 6))
	}
	for range mortarBatteries {
		s.addBattery(draw(trial.Mortars, 3))
	}
	for range rocketSalvoes {
		s.addSalvo(s.anySide(), s.moment(), s.between(0, s.km), 4+s.IntN(9))
	}
}

// shoot adds one round of weapon w at km along the line, and returns it. A shell lands on the other side.
func (s *airScene) shoot(w trial.Weapon, side string, at time.Duration, km float64) *scenario.EventSpec {
	e := scenario.EventSpec{ID: fmt.Sprint("s", len(s.Events)), Kind: w.Kind, Side: side, At: at, AlongKm: km, OffM: w.Distance(s.Rand)}
	if w.Kind != scenario.KindSmallArms {
		e.ImpactAlongKm, e.ImpactOffM = min(s.km, max(0, km+s.NormFloat64())), trial.LandingDepth(s.Rand)
	}
	s.Events = append(s.Events, e)
	return &s.Events[len(s.Events)-1]
}

// assault adds a soldier of the given party who walks across the line at km, and then fires.
func (s *airScene) assault(party int, at time.Duration, km float64) {
	const depth, speed = 350, 1.8
	s.Movers = append(s.Movers, scenario.MoverSpec{
		ID: "assault", Kind: scenario.MoverPerson, Side: s.Terms.Parties[party].Code, At: at, SpeedMS: speed,
		Path: []scenario.Waypoint{{AlongKm: km, OffM: depth}, {AlongKm: km, OffM: -depth}},
	})
	s.Events = append(s.Events, scenario.EventSpec{
		ID: "assault-fire", Kind: scenario.KindSmallArms, Side: s.Terms.Parties[1-party].Code, Intruder: true,
		At: at + 7*time.Minute, AlongKm: km, OffM: depth,
	})
}

// playReference plays a scenario with the nations and sensors of the reference night. If `liars` is true, up to e
// watchers of each stretch are hostile, each with a random strategy.
func playReference(s *scenario.Scenario, liars bool) (*night, error) {
	played, err := nightOf(s, sectorNations)
	if err != nil || !liars {
		return played, err
	}
	n := &sectorNight{night: played, scenario: s, rng: rand.New(rand.NewPCG(s.Seed, 73))}
	n.chooseHostile()
	var by [strategies][]int
	for _, nation := range n.hostile {
		chosen := n.rng.IntN(int(strategies))
		by[chosen] = append(by[chosen], nation)
	}
	for _, nation := range by[copying] {
		n.copyWatcher(nation)
	}
	n.silence(by[mute])
	return played, n.tellOtherSide(by[otherSide])
}

// copyWatcher makes the given nation copy all detections of one honest watcher, and adds the copies to the evidence.
// The watcher is drawn from the first sector in which the nation has sensors.
func (n *sectorNight) copyWatcher(nation int) {
	i := slices.IndexFunc(n.scenario.Sectors, func(c scenario.Sector) bool { return slices.Contains(c.Owners, nation) })
	if i < 0 {
		return
	}
	honest := slices.DeleteFunc(n.scenario.Sectors[i].Watchers(), func(k int) bool { return slices.Contains(n.hostile, k) })
	from := n.net.Nations()[honest[n.rng.IntN(len(honest))]]
	for _, e := range slices.Clone(n.ev) {
		if e.Nation == from {
			e.Nation, e.Detection = n.net.Nations()[nation], new(*e.Detection)
			e.Detection.Sensor = "copy-" + e.Detection.Sensor
			n.ev = append(n.ev, e)
		}
	}
}

// firstStretch keeps the first 40 km of the reference layout, with sensors as dense as before.
func (s *airScene) firstStretch() {
	whole := s.km
	s.Terms.LineKm, s.Sectors = s.Terms.LineKm[:3], s.Sectors[:1]
	s.km = lineKm(s.Scenario)
	y := &s.Sensors
	for _, count := range []*int{
		&y.Acoustic, &y.Arrays, &y.Observers, &y.Holdover, &y.AirRadars, &y.DroneReceivers, &y.Radars, &y.Cameras,
		&y.WeaponRadars, &s.Noise.Gusts,
	} {
		*count = int(math.Round(float64(*count) * s.km / whole))
	}
}
