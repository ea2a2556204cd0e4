package accuracy

import (
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

// The reference night assumes smooth air, rounds without a shock wave, and drones that fly above the trees.
// The group "conditions" drops these assumptions one at a time.

const (
	conditionsGroup = "conditions"
	// conditionNights is the number of nights played under each condition, at the default sample size.
	conditionNights = 4
	// actsPerNight is the number of rounds or drone strikes in a night of full length.
	actsPerNight = referenceGuns + referenceRockets + referenceMortars
)

// nightsAndActs scales a default number of nights. A sample of less than one night is one shorter night.
func (r *run) nightsAndActs(full int) (nights, acts int) {
	return r.scaled(full), min(actsPerNight, r.scaled(full*actsPerNight))
}

// A nightCondition is a kind of night. `draw` adds a number of acts to a scene, and changes the scene's settings.
type nightCondition struct {
	name string
	draw func(*airScene, int)
	// mostOnNothing, if positive, is the highest allowed percentage of verdicts without a true event.
	mostOnNothing float64
}

// fireConditions are played with the same rounds, so that their rows differ by the condition alone.
var fireConditions = []nightCondition{
	{name: "single rounds", draw: (*airScene).singleRounds},
	{name: "shock waves, marked", draw: roundsWith(scenario.ShockWavesMarked), mostOnNothing: 3},
	{name: "shock waves, called a launch", draw: roundsWith(scenario.ShockWavesLaunch)},
}

var droneConditions = []nightCondition{
	{name: "drones at 30 to 250 m", draw: highDrones.strikes},
	{name: "drones on a fibre at 3 to 20 m", draw: fibreDrones.strikes},
	{name: "drones on a fibre behind tree belts, masts of 6 m", draw: behindTrees(6)},
	{name: "drones on a fibre behind tree belts, masts of 15 m", draw: behindTrees(15)},
	{name: "drones at 30 to 250 m, 5 to 10 km beyond the line", draw: deepDrones.strikes},
}

// conditions measures how many acts are attributed under each condition, and how many verdicts are false.
func conditions(ctx context.Context, r *run) (rows []Row, err error) {
	all := len(fireConditions) + len(droneConditions) + 1
	for i, c := range slices.Concat(fireConditions, droneConditions) {
		r.progress(i, all)
		more, err := c.measure(ctx, r, conditionNights)
		if err != nil {
			return nil, err
		}
		rows = append(rows, more...)
	}
	r.progress(all-1, all)
	more, err := underSoundings(ctx, r)
	return append(rows, more...), err
}

// measure plays nights under the condition: `full` of them at the default sample size.
func (c nightCondition) measure(ctx context.Context, r *run, full int) ([]Row, error) {
	n, acts := r.nightsAndActs(full)
	nights, err := playNights(ctx, r.silent(), n, func(seed uint64) (*scenario.Scenario, error) {
		return c.scenario(seed, acts)
	})
	if err != nil {
		return nil, err
	}
	named := nights.attributed("acts", gunKind, rocketKind, mortarKind, droneStrikeKind)
	wrong, onNothing, _ := nights.errors()
	rows := []Row{named.reported(), wrong.atMost(0), onNothing.reported()}
	if c.mostOnNothing > 0 {
		rows[2] = onNothing.atMost(c.mostOnNothing)
	}
	for i := range rows {
		rows[i].What = fmt.Sprintf("%s: %s", c.name, rows[i].What)
	}
	return rows, nil
}

// scenario returns one night under the condition, on the first 40 km of the reference layout.
func (c nightCondition) scenario(seed uint64, acts int) (*scenario.Scenario, error) {
	return peaceScene(seed, func(s *airScene) {
		s.firstStretch()
		c.draw(s, acts)
	})
}

func (s *airScene) singleRounds(rounds int) { s.roundsEvery(time.Minute, rounds) }

// roundsEvery adds rounds of guns, rockets and mortars in the proportions of a reference night, with the given mean
// interval.
func (s *airScene) roundsEvery(interval time.Duration, rounds int) {
	weapons := slices.Concat(slices.Repeat([]trial.Weapon{trial.FarGuns}, referenceGuns),
		slices.Repeat([]trial.Weapon{trial.Rockets}, referenceRockets),
		slices.Repeat([]trial.Weapon{trial.Mortars}, referenceMortars))
	firing := time.Duration(rounds) * interval
	s.Duration = firing + 2*time.Minute
	for i := range rounds {
		at := time.Duration(s.between(5e9, float64(firing)))
		s.shoot(weapons[i*len(weapons)/rounds], s.anySide(), at, s.between(0, s.km))
	}
}

func roundsWith(waves scenario.ShockWaves) func(*airScene, int) {
	return func(s *airScene, acts int) {
		s.singleRounds(acts)
		s.Noise.ShockWaves = waves
	}
}

// droneProfile holds the ranges of drones' heights and of their targets' distances beyond the line, in metres.
type droneProfile struct {
	heightM, beyondM [2]float64
	fibre            bool // the drones have no radio
}

var (
	highDrones  = droneProfile{trial.HighDroneM, [2]float64{600, 3000}, false}
	fibreDrones = droneProfile{trial.LowDroneM, [2]float64{600, 3000}, true}
	deepDrones  = droneProfile{trial.HighDroneM, [2]float64{5000, 10_000}, false}
)

// strikes adds small drones that cross the line and strike, on average two a minute. The scene lasts until the last
// strike has been heard.
func (p droneProfile) strikes(s *airScene, drones int) {
	launchesWithin := time.Duration(drones) * 30 * time.Second
	s.Duration = 0
	for range drones {
		before, beyond, speed := s.between(1000, 3000), s.between(p.beyondM[0], p.beyondM[1]), s.between(14, 33)
		path := s.over(s.between(2, s.km-2), before, beyond, s.between(p.heightM[0], p.heightM[1]))
		f := s.add(scenario.FlyerSmallDrone, s.anySide(), time.Duration(s.between(5e9, float64(launchesWithin))), speed,
			dive(path)...)
		f.Strikes, f.Silent = true, p.fibre
		flight := math.Hypot(1000*(path[1].AlongKm-path[0].AlongKm), before+beyond) / speed
		s.Duration = max(s.Duration, f.At+time.Duration(flight*1e9)+time.Minute)
	}
}

// behindTrees returns drone strikes on a fibre among tree belts.
func behindTrees(mastM float64) func(*airScene, int) {
	return func(s *airScene, drones int) {
		fibreDrones.strikes(s, drones)
		s.TreeBelts, s.Sensors.AirMastM = trial.TreeBelts, mastM
	}
}
