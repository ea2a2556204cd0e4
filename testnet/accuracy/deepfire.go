package accuracy

import (
	"context"
	"fmt"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/trial"
)

const deepFireGroup = "deep-fire"

// deepFireScenes is the number of scenes played for each row of results, at the default sample size.
const deepFireScenes = 4

// deepFire measures how many shots go unattributed under the rule that fire names a party only if its round is tracked
// or heard to land. The microphones hear the guns, but the shells land up to 15 km beyond the line, where the
// microphones often do not hear them.
func deepFire(ctx context.Context, r *run) (rows []Row, err error) {
	for _, radars := range []bool{true, false} {
		for _, excepted := range []bool{false, true} {
			draw := func(seed uint64) (*scenario.Scenario, error) {
				return peaceScene(seed, func(s *airScene) { s.deepFire(radars, excepted) })
			}
			scenes, err := playNights(ctx, r.silent(), r.scaled(deepFireScenes), draw)
			if err != nil {
				return nil, err
			}
			what := fmt.Sprintf("guns with deep targets (weapon radars: %t, air defence excepted: %t)", radars, excepted)
			rows = append(rows, scenes.attributed(what, gunKind).reported())
		}
	}
	return rows, nil
}

// deepFire adds single rounds, spaced so that no impact can be matched to another shot. The scene has no flights.
func (s *airScene) deepFire(radars, excepted bool) {
	const rounds, every = 12, 2 * time.Minute
	s.Duration, s.Terms.NoPassage = rounds/2*every, excepted
	s.Sensors.AirRadars, s.Sensors.DroneReceivers = 0, 0
	if !radars {
		s.Sensors.WeaponRadars, s.Sensors.WeaponRadarOwners = 0, nil
	}
	for i := range rounds {
		km := s.between(5, 40) + float64(i%2)*(s.km-45)
		s.shoot(trial.Guns, s.anySide(), 5*time.Second+time.Duration(i/2)*every, km).ImpactOffM = s.between(300, 15_000)
	}
}
