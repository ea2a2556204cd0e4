package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// A wavefront is a circular front of sound from a distant source, described where it passes one sensor. Direction and
// curvature stay well determined where the source's position does not.
type wavefront struct {
	state [frontDim]float64
	cov   [frontDim][frontDim]float64
}

// The elements of a wavefront's state.
const (
	frontTime      = iota // when it passes the sensor
	frontSlowness         // seconds per metre along the ground
	frontHeading          // azimuth in which it travels, in radians
	frontCurvature        // inverse of the distance to its source
	frontDim
)

const (
	// usualFrontM is the source's distance that is assumed until the arrivals show the front's curvature.
	usualFrontM = 20_000
	// The first heading is the best of frontHeadings, at the headingSensors nearest sensors.
	frontHeadings, headingSensors = 72, 12
	// frontSigmas is the half-width of the window in which an arrival belongs to a front.
	frontSigmas = 3
)

// nearSensor is a sensor with its offset from the sensor at which a wavefront is described.
type nearSensor struct {
	*sensor
	east, north, apartM float64
}

// frontThrough follows a wavefront outwards from the arrival p, as far as the hearing range. It returns the arrivals on
// that front, at most one per sensor, and how many would lie on it by chance.
//
// A Kalman filter takes in the sensors in order of distance, so that each window is narrow. The result is then gathered
// anew from the final state. Forged arrivals can steer the filter, but cannot bend one front into another.
func (s *scene) frontThrough(p int) (front []int, byChance float64) {
	around := s.sensorsAround(&s.sensors[s.picks[p].sensor])
	w := s.firstFront(s.picks[p].timeS, around[:min(len(around), headingSensors+1)])
	for _, n := range around {
		due, d := w.predict(n)
		noise := num.Sq(s.frontSigma(n))
		gain, variance := w.spread(&d, noise)
		if _, late := n.nearest(due); num.Sq(late) < float64(frontSigmas*frontSigmas*variance) {
			w.update(&gain, variance, late)
		}
	}
	for _, n := range around {
		due, _ := w.predict(n)
		window := float64(frontSigmas * s.frontSigma(n))
		if q, late := n.nearest(due); math.Abs(late) < window {
			front = append(front, q)
		}
		byChance += float64(2*window*float64(len(n.picks))) / s.spanS
	}
	// An arrival with another period is another sound, which merely crosses the front there.
	logPeriod := s.medianLogPeriod(&fit{picks: front})
	return slices.DeleteFunc(front, func(q int) bool {
		return s.picks[q].periodDeviation(logPeriod) >= maxPeriodDeviation
	}), byChance
}

// sensorsAround returns the sensors within hearing range of `centre` that have arrivals, nearest first.
func (s *scene) sensorsAround(centre *sensor) (around []nearSensor) {
	for i := range s.sensors {
		sn := &s.sensors[i]
		east, north := sn.at[0]-centre.at[0], sn.at[1]-centre.at[1]
		if squared := num.Sq(east) + num.Sq(north); len(sn.picks) > 0 && squared < num.Sq(s.p.HearingRange) {
			around = append(around, nearSensor{sn, east, north, math.Sqrt(squared)})
		}
	}
	slices.SortStableFunc(around, func(a, b nearSensor) int { return cmp.Compare(a.apartM, b.apartM) })
	return around
}

// nearest returns the sensor's arrival that is nearest to a time, and by how much it is later. The sensor must have an
// arrival.
func (sn *sensor) nearest(timeS float64) (p int, late float64) {
	i := lowerBound(sn.times, timeS)
	if i == len(sn.times) || i > 0 && timeS-sn.times[i-1] < sn.times[i]-timeS {
		i--
	}
	return sn.picks[i], sn.times[i] - timeS
}

// frontSigma returns the standard deviation of an arrival about a front, in seconds. Turbulence acts over the whole
// way from the source, and the wind aloft distorts the circle more the farther it is followed.
func (s *scene) frontSigma(n nearSensor) float64 {
	return num.Mul(s.p.Turbulence, num.Norm3(usualFrontM, n.apartM, 0)) / s.air.speedMps
}

// firstFront returns the front that passes at the given time, with the heading that best fits the given sensors.
func (s *scene) firstFront(timeS float64, near []nearSensor) (best wavefront) {
	const step, windShare = 2 * math.Pi / frontHeadings, 0.03
	most := -1.0
	for i := range frontHeadings {
		heading := num.Mul(step, float64(i))
		w := wavefront{state: [frontDim]float64{timeS, 1 / s.air.speedMps, heading, 1.0 / usualFrontM}}
		votes := 0.0
		for _, n := range near {
			due, _ := w.predict(n)
			_, late := n.nearest(due)
			votes += max(0, 1-num.Sq(late/float64(frontSigmas*s.frontSigma(n))))
		}
		if votes > most {
			best, most = w, votes
		}
	}
	sigmas := [frontDim]float64{s.frontSigma(near[0]), windShare / s.air.speedMps, step, 1.0 / usualFrontM}
	for i, sigma := range sigmas {
		best.cov[i][i] = num.Sq(sigma)
	}
	return best
}

// predict returns when the front passes n, and the partial derivatives of that time.
func (w *wavefront) predict(n nearSensor) (timeS float64, d [frontDim]float64) {
	sin, cos := num.Sincos(w.state[frontHeading])
	slowness, k := w.state[frontSlowness], w.state[frontCurvature]
	along, across := num.Mul(n.east, sin)+num.Mul(n.north, cos), num.Mul(n.east, cos)-num.Mul(n.north, sin)
	// `ratio` is n's distance from the source, divided by that of the sensor at which the front is described. The
	// formulae also hold for a plane front, whose curvature is 0.
	ahead := 1 + num.Mul(k, along)
	ratio := max(1e-3, num.Norm3(ahead, num.Mul(k, across), 0))
	farther := (float64(2*along) + num.Mul(k, num.Sq(n.apartM))) / (ratio + 1)
	return w.state[frontTime] + num.Mul(slowness, farther), [frontDim]float64{
		1, farther, num.Mul(slowness, across) / ratio,
		num.Mul(slowness, num.Sq(across)) / max(1e-3, num.Mul(ratio, ratio+ahead)),
	}
}

// spread returns the covariance of the state with a prediction whose derivatives are d, and the variance of an
// arrival about that prediction. `noise` is the arrival's own variance.
func (w *wavefront) spread(d *[frontDim]float64, noise float64) (with [frontDim]float64, variance float64) {
	variance = noise
	for i := range frontDim {
		for k := range frontDim {
			with[i] += num.Mul(w.cov[i][k], d[k])
		}
		variance += num.Mul(with[i], d[i])
	}
	return with, variance
}

// update takes in an arrival that is `late` seconds after its prediction. The other arguments are the results of
// spread.
func (w *wavefront) update(with *[frontDim]float64, variance, late float64) {
	for i := range frontDim {
		w.state[i] += num.Mul(with[i], late) / variance
		for k := range frontDim {
			w.cov[i][k] -= num.Mul(with[i], with[k]) / variance
		}
	}
}
