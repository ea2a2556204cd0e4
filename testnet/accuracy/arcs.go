package accuracy

import (
	"math/rand/v2"

	"truceline/testnet/scenario"
)

// elevations holds the range of firing elevations of each weapon, in degrees. Some howitzers fire at a high angle.
var elevations = map[scenario.Kind][2]float64{scenario.KindArtillery: {15, 55}, scenario.KindMortar: {48, 72}}

// varyFlights gives the rounds of one fire mission their arcs, and so their times of flight. Each weapon differs from
// the mission's elevation by a degree or two. A quarter of the missions change the charge after some rounds, a quarter
// adjust their fire, and an eighth have a new arc for every round. `mission` lists the rounds weapon by weapon.
//
// With weapon radars in the scene the arcs are left to package scenario, which draws a new one for every round.
func (s *airScene) varyFlights(mission []scenario.EventSpec, roundsEach int) {
	limits, flies := elevations[mission[0].Kind]
	if !flies {
		return
	}
	rng := rand.New(rand.NewPCG(s.Seed, 1000+uint64(len(s.Events))))
	draw := func() float64 { return limits[0] + (limits[1]-limits[0])*rng.Float64() }
	first, second, changeAt, manner := draw(), draw(), 1+rng.IntN(roundsEach), rng.IntN(8)
	missKm, missM := 0.4*rng.NormFloat64(), 600*rng.Float64()
	var own float64
	for i := range mission {
		e, round, elevation := &mission[i], i%roundsEach, first
		if round == 0 {
			own = 4*rng.Float64() - 2
		}
		switch {
		case manner < 2 && round >= changeAt:
			elevation = second
		case manner/2 == 1 && round < 3 && roundsEach > 1: // each correction halves the miss
			e.ImpactAlongKm = s.onLine(e.ImpactAlongKm + missKm/float64(int(1)<<round))
			e.ImpactOffM += missM / float64(int(1)<<round)
		case manner == 4:
			elevation = draw()
		}
		if s.Sensors.WeaponRadars == 0 {
			e.ElevationDeg = elevation + own
		}
	}
}
