package accuracy

import (
	"context"
	"fmt"
	"time"

	"truceline/testnet/scenario"
)

// A mass raid has 800 drones and 60 missiles in six hours. They come in waves. Each wave lasts ten minutes, and crosses
// 50 km of the reference night's line. No finding depends on an earlier wave, so each wave is simulated by itself.
const (
	raidWaves, waveDrones, raidMissiles = 8, 100, 60
	waveLength, waveKm                  = 10 * time.Minute, 50
)

// raidWave returns one wave of a mass raid by A. A fifth of the drones strike within 3 km of the line, and the others
// fly on. B fires at every third drone, with rifles, an autocannon that sounds like a mortar, or a missile.
func raidWave(seed uint64) (*scenario.Scenario, error) {
	s, err := newReferenceScene(seed)
	if err != nil {
		return nil, err
	}
	s.Duration = waveLength + 5*time.Minute
	from := s.between(5, s.km-waveKm-5)
	draw := func() (time.Duration, float64) {
		return time.Duration(s.between(5e9, float64(waveLength))), from + s.between(0, waveKm)
	}
	for i := range waveDrones {
		const before = 5000
		at, km := draw()
		speed, path := s.between(48, 60), s.over(km, before, 6000, s.between(100, 2000))
		strikes := i%5 == 0
		if strikes {
			path = dive(s.over(km, before, s.between(1000, 3000), s.between(100, 600)))
		}
		f := s.add(scenario.FlyerWingedDrone, "A", at, speed, path...)
		f.Strikes, f.Silent = strikes, true
		if i%3 == 0 {
			kind := []scenario.Kind{scenario.KindSmallArms, scenario.KindMortar, scenario.KindRocket}[s.IntN(3)]
			s.Events = append(s.Events, scenario.EventSpec{
				ID: fmt.Sprint("defence", i), Kind: kind, Side: "B", AirDefence: true,
				At: at + time.Duration(before/speed*1e9) + 15*time.Second, AlongKm: km + s.between(-1, 1), OffM: s.between(500, 3000),
			})
		}
	}
	for range raidMissiles/raidWaves + int(seed%2) { // waves have 7 and 8 missiles in turn
		at, km := draw()
		s.munition(scenario.FlyerMissile, "A", at, km, 6000)
	}
	return s.Scenario, nil
}

// massRaid measures the verdicts on a mass raid. In the results, the row "harmless acts" counts the defender's shots.
func massRaid(ctx context.Context, r *run) ([]Row, error) {
	waves, err := playNights(ctx, r, r.scaled(raidWaves), raidWave)
	if err != nil {
		return nil, err
	}
	origins := waves.share("drone crossings with the right origin", func(c *nightCount) part {
		return part{c.kinds[droneKind].OriginKnown, c.kinds[droneKind].All()}
	})
	wrong, onNothing, dropped := waves.errors()
	return append(waves.outcomes(), origins.reported(), wrong.atMost(0), onNothing.reported(), dropped.reported()), nil
}
