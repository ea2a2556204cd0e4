package accuracy

import (
	"context"
	"fmt"
	"time"

	"truceline/testnet/scenario"
)

const offensiveGroup = "offensive"

// An opening barrage has offensiveBatteries batteries, 4.4 km apart. Each has offensiveGuns guns, and each gun fires
// offensiveRounds rounds, one every 20 s.
const offensiveBatteries, offensiveGuns, offensiveRounds = 5, 6, 6

// offensiveCase is one kind of opening barrage.
type offensiveCase struct {
	name   string
	scenes int     // at the default sample size
	aim    float64 // the percentage of rounds that must be named; 0 if there is no aim
	radars bool
	// answered gives two of the batteries to the other party.
	answered bool
	// reference selects the sensors and the noise of the reference night, instead of those of the scenario "night".
	reference bool
}

var offensiveCases = []offensiveCase{
	{name: "with weapon radars", scenes: 8, aim: 85, radars: true},
	{name: "without weapon radars", scenes: 8, aim: 75},
	{name: "answered, without weapon radars", scenes: 4, answered: true},
	{name: "reference sensors, with weapon radars", scenes: 4, radars: true, reference: true},
}

// offensive measures opening barrages of 180 rounds in two and a half minutes.
func offensive(ctx context.Context, r *run) (rows []Row, err error) {
	var all nightCounts
	for i, c := range offensiveCases {
		r.progress(i, len(offensiveCases))
		scenes, err := playNights(ctx, r.silent(), r.scaled(c.scenes), func(seed uint64) (*scenario.Scenario, error) {
			return c.scene(seed+uint64(i)<<20, offensiveBatteries)
		})
		if err != nil {
			return nil, err
		}
		row := scenes.attributed(c.name+": rounds", gunKind).reported()
		if c.aim > 0 {
			row = row.atLeast(c.aim)
		}
		rows, all = append(rows, row), append(all, scenes...)
	}
	wrong, _, dropped := all.errors()
	// In a barrage nearly any verdict can be matched to some blast, so one that is far from its match counts too.
	onNothing := all.share("verdicts on nothing or over 500 m off, as a share of rounds", func(c *nightCount) part {
		return part{k: c.onNothing.k + c.farOff, n: c.kinds[gunKind].All()}
	})
	return append(rows, all.accusations().atMost(0), wrong.reported(), all.misplaced(), onNothing.atMost(3),
		dropped.reported()), nil
}

// scene returns a barrage of the given number of batteries, on 28 km of line that four nations watch.
func (c offensiveCase) scene(seed uint64, batteries int) (*scenario.Scenario, error) {
	s := newAirScene(seed, 28, 5*time.Minute)
	night := scenario.Default()
	s.Sensors, s.Noise, s.Sensors.Acoustic = night.Sensors, night.Noise, int(microphonesPerKm*s.km)
	s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 2, []int{0, 1, 2}
	s.Scenario = s.WatchedBy(4)
	if c.reference {
		var err error
		if s, err = newReferenceScene(seed); err != nil {
			return nil, err
		}
		s.firstStretch()
		s.Sensors.AirRadars, s.Sensors.DroneReceivers, s.Sensors.Radars, s.Sensors.Cameras = 0, 0, 0, 0
		s.Duration, s.Noise.Gusts = 5*time.Minute, 1
	}
	if !c.radars {
		s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 0, nil
	}
	attacker := s.anySide()
	for i := range batteries {
		side := attacker
		if c.answered && i%2 == 1 {
			side = s.otherSide(attacker)
		}
		s.addOpeningBattery(side, s.km/2+4.4*(float64(i)-float64(batteries-1)/2))
	}
	return s.Scenario, nil
}

// addOpeningBattery adds guns that stand 250 m apart around `km`, and open fire within the first 50 s.
func (s *airScene) addOpeningBattery(side string, km float64) {
	at, offM := s.between(10e9, 30e9), s.between(2500, 4200)
	targetKm, targetOffM := km+s.between(-1, 1), s.between(1200, 3000)
	for gun := range offensiveGuns {
		s.Events = append(s.Events, scenario.EventSpec{
			ID: fmt.Sprint("s", len(s.Events)), Kind: scenario.KindArtillery, Side: side,
			At: time.Duration(at + s.between(0, 20e9)), Rounds: offensiveRounds, Every: 20 * time.Second,
			AlongKm: km + 0.25*(float64(gun)-float64(offensiveGuns-1)/2), OffM: offM + s.between(-130, 130),
			ImpactAlongKm: targetKm + s.between(-0.25, 0.25), ImpactOffM: targetOffM + s.between(-200, 200),
		})
	}
	s.varyFlights(s.Events[len(s.Events)-offensiveGuns:], 1)
}
