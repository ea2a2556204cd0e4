package accuracy

import (
	"fmt"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

// lieKm is the length of the line in a scene for generated lies.
const lieKm = 12

// lieScene is a kind of scene in which generated lies are told.
type lieScene struct {
	name string
	// air is true if the scene has air radars.
	air  bool
	draw func(s *airScene, side string, km float64)
}

var lieScenes = []lieScene{
	{"gun", false, func(s *airScene, side string, km float64) { s.shoot(trial.Guns, side, 10*time.Second, km) }},
	{"mortar", false, func(s *airScene, side string, km float64) { s.shoot(trial.Mortars, side, 10*time.Second, km) }},
	{"distant gun", false, func(s *airScene, side string, km float64) {
		s.Terms.CeasefireKm, s.Sensors.WeaponRadars = 30, 2
		s.shoot(trial.FarGuns, side, 10*time.Second, km).OffM = s.between(9000, 20_000)
	}},
	{"battery", false, func(s *airScene, side string, km float64) {
		s.addBattery(battery{weapon: trial.Guns, side: side, at: 10 * time.Second, km: km, weapons: 2, rounds: 2})
	}},
	{"gun under a ban on all fire", false, func(s *airScene, side string, km float64) {
		s.Terms.NoPassage = false
		s.shoot(trial.Guns, side, 10*time.Second, km)
	}},
	{"missile", true, func(s *airScene, side string, km float64) {
		s.munition([]scenario.FlyerKind{scenario.FlyerMissile, scenario.FlyerGlideBomb}[s.IntN(2)], side, time.Second, km, 3000)
	}},
	{"drone", true, (*airScene).strikingDrone},
	{"salvo", true, func(s *airScene, side string, km float64) {
		s.munition(scenario.FlyerMissile, side, time.Second, km, 3000)
		s.munition(scenario.FlyerGlideBomb, side, time.Duration(s.between(1e9, 20e9)), km+s.between(-2, 2), 3000)
	}},
	{"tanks", false, func(s *airScene, side string, km float64) {
		s.watchGround()
		s.tank(side, 10*time.Second, km)
		s.tank(side, time.Duration(s.between(10e9, 100e9)), km+s.between(0.6, 2))
	}},
	{"column", false, func(s *airScene, side string, km float64) {
		s.watchGround()
		s.Movers = []scenario.MoverSpec{{
			ID: "v", Kind: scenario.MoverVehicle, Side: side, At: 5 * time.Second, SpeedMS: 9, Count: 3, Every: 40 * time.Second,
			Path: []scenario.Waypoint{{AlongKm: km, OffM: 400}, {AlongKm: km, OffM: -500}},
		}}
	}},
	{"demolition and mine", false, func(s *airScene, side string, km float64) {
		s.detonate(demolitionKg, side, 10*time.Second, km, s.between(500, 4000))
		s.detonate(mineKg, s.otherSide(side), time.Duration(s.between(15e9, 150e9)), km+s.between(-3, 3), s.between(500, 3000))
	}},
	{"air defence", true, func(s *airScene, side string, km float64) {
		s.strikingDrone(side, km)
		s.Events = append(s.Events, scenario.EventSpec{
			ID: "defence", Kind: scenario.KindMortar, Side: s.anySide(), At: time.Duration(s.between(20e9, 90e9)),
			AlongKm: km + s.between(-3, 3), OffM: s.between(500, 3000), AirDefence: true,
		})
	}},
	{"searching drone", true, func(s *airScene, side string, km float64) {
		s.Sensors.Rear = scenario.RearSensors{Acoustic: 2 * lieKm, AirRadars: 4 * lieKm, DepthKm: [2]float64{1, 7}}
		s.attack(searching, side, time.Second, km, s.between(1000, 5000))
	}},
	{"staged strike", true, func(s *airScene, _ string, _ float64) {
		stagings[s.IntN(avoidable)].draw(s)
		s.Sensors.Rear = scenario.RearSensors{AirRadars: 4 * lieKm, DepthKm: [2]float64{1, 7}}
	}},
}

// scenario returns a scene of this kind, which all the given nations watch. A third of the scenes have half the usual
// sensors.
func (c lieScene) scenario(seed uint64, nations int) *scenario.Scenario {
	s := newAirScene(seed, lieKm, 3*time.Minute)
	s.listen()
	s.Noise.Misheard, s.Sensors.FastRadars = 0.05, false
	if !c.air {
		s.Sensors.AirRadars, s.Sensors.DroneReceivers = 0, 0
	}
	c.draw(s, s.anySide(), s.between(4, lieKm-4))
	y := &s.Sensors
	if s.IntN(3) == 0 {
		for _, count := range []*int{&y.Acoustic, &y.AirRadars, &y.Radars, &y.Cameras} {
			*count /= 2
		}
	}
	for i := 0; i < nations && y.WeaponRadars > 0; i++ {
		y.WeaponRadarOwners = append(y.WeaponRadarOwners, i)
	}
	return s.WatchedBy(nations)
}

func (s *airScene) strikingDrone(side string, km float64) {
	path := dive(s.over(km, 1000, s.between(600, 2000), s.between(30, 250)))
	s.add(scenario.FlyerSmallDrone, side, time.Second, s.between(22, 33), path...).Strikes = true
}

// watchGround adds radars and cameras, and forbids crossings and tanks.
func (s *airScene) watchGround() {
	s.Terms.NoCrossing, s.Terms.NoTanks, s.Terms.WithdrawalKm = true, true, 15
	s.Sensors.Radars, s.Sensors.Cameras, s.Sensors.DepthKm = 2*lieKm, 4*lieKm, [2]float64{0.5, 1.8}
}

// tank adds a marked tank that drives from one wood to another.
func (s *airScene) tank(side string, at time.Duration, km float64) {
	s.Movers = append(s.Movers, scenario.MoverSpec{
		ID: fmt.Sprint("k", len(s.Movers)), Kind: scenario.MoverTank, Side: side, At: at, SpeedMS: 5,
		Path: []scenario.Waypoint{{AlongKm: km, OffM: 2100}, {AlongKm: km, OffM: 1600}},
	})
	for _, offM := range [][2]float64{{2040, 2200}, {1500, 1660}} {
		s.Cover = append(s.Cover, scenario.CoverSpec{Side: side, AlongKm: [2]float64{km - 0.1, km + 0.1}, OffM: offM})
	}
}
