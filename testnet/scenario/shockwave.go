package scenario

import (
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// ShockWaves says how microphones with a classifier report the shock wave of a supersonic round. If it is empty, rounds
// have no shock wave.
type ShockWaves string

// The ways to report a shock wave.
const (
	ShockWavesMarked ShockWaves = "marked" // with the phase shock_wave
	ShockWavesLaunch ShockWaves = "launch" // as a muzzle blast
)

// boom is the part of a round's shock wave that reaches one place.
type boom struct {
	step    int     // index of the point of the trajectory that emits it
	level   float64 // peak level in dB, without losses in the air
	periodS float64
}

// boomAt returns the shock wave that reaches a place, in the coordinates of the trajectory `path`. The wave comes from
// the point at which the round's speed towards the place falls below the speed of sound. There is no such point if the
// round is subsonic, or if the place lies beside or behind the gun. Level and period follow Whitham's formulae for the
// N-wave of a slender body.
func (b projectile) boomAt(path []vec, place vec, m Met) (boom, bool) {
	const airPa, referencePa = 101_325, 20e-6
	approached := false
	for i := 1; i < len(path); i++ {
		c := soundSpeed(m.temp(path[i].z / 2)) // the mean on the way down
		r := path[i-1].apart(place)
		if r-path[i].apart(place) > c*flightStep {
			approached = true
			continue
		}
		if !approached {
			continue
		}
		mach := max(1.01, path[i].apart(path[i-1])/flightStep/c)
		beta2, slender := mach*mach-1, b.calibreM/math.Pow(b.lengthM, 0.25)
		miss := max(1, r*math.Sqrt(beta2)/mach) // distance from the line of flight
		peakPa := 0.53 * airPa * math.Pow(beta2, 0.125) * slender / math.Pow(miss, 0.75)
		periodS := 1.82 * mach * math.Pow(miss, 0.25) * slender / (c * math.Pow(beta2, 0.375))
		return boom{i - 1, 20 * math.Log10(peakPa/referencePa), periodS}, true
	}
	return boom{}, false
}

// shockWaves generates the microphones' detections of a round that is fired at the given time and place. The
// detections of the round's muzzle blast must be in p.out already.
func (p *player) shockWaves(id string, b projectile, at time.Duration, from treaty.Position, path []vec) {
	earlier := len(p.out)
	rng, m := p.s.stream("shock-wave", id), p.s.air(at)
	src := source{onset: 1, reported: kinds[KindArtillery].reported}
	if p.s.Noise.ShockWaves == ShockWavesMarked {
		src.reported = []treaty.EventClass{treaty.ClassProjectile}
	}
	triggered := map[*sensor]time.Duration{}
	for _, x := range p.sensors {
		if x.observer || beyondHearing(from, x.pos) {
			continue
		}
		place := offset(from, x.pos)
		w, reaches := b.boomAt(path, place, m)
		if !reaches {
			continue
		}
		origin := path[w.step]
		east, north, dist := place.x-origin.x, place.y-origin.y, origin.apart(place)
		az, level := math.Atan2(east, north), w.level-absorption(dist, w.periodS)-scatter(dist)
		snr := level - noiseFloor(m.WindMS)
		if rng.Float64() >= detectionProbability(snr) {
			continue
		}
		travel := m.travel(math.Hypot(east, north), az, origin.z, windM) * (1 + pathTurbulence*rng.NormFloat64())
		triggered[x] = at + seconds(float64(w.step)*flightStep+travel)
		p.picks(rng, x, src, []waveArrival{{
			at: triggered[x], level: level, snr: snr, period: w.periodS, from: az + math.Pi,
			marked: p.s.Noise.ShockWaves == ShockWavesMarked,
		}})
	}
	// A microphone that the shock wave has triggered misses a muzzle blast that follows at once.
	kept := slices.DeleteFunc(p.out[:earlier], func(r report) bool {
		shock, ok := triggered[r.x]
		return ok && r.real > shock && r.real < shock+deadTime
	})
	p.out = append(kept, p.out[earlier:]...)
}
