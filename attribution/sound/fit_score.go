package sound

import (
	"math"
	"slices"
	"time"

	"truceline/attribution/num"
	"truceline/treaty"
)

// score returns the posterior log odds, in nats, that f's arrivals are one event rather than false alarms. It also
// returns the rank, a variant of the score by which competing fits are compared, and sets f.halfRange.
//
// Each arrival adds the log-likelihood ratio log Pd - log(λ σ √(2π)) - z²/2. Here Pd is the detection probability, λ
// the false-alarm rate, σ the standard deviation of the arrival's residual, and z that residual divided by σ. An
// arrival adds less if its period is atypical or it is a likely echo. Each sensor that covered the place, had no input
// gap and missed the event adds log(1-Pd). A nation adds at most NationCap, and subtracts at most QuietCap. The
// loudness of the source is unknown, so the best of four detection ranges is used.
//
// The prior is the expected number of events within f's error ellipsoid in place and time. So the score does not depend
// on how much evidence is searched at once. A fit that needs unlikely weather is penalized (Laplace's approximation of
// the marginal likelihood), because an unlikely wind can merge the arrivals of two shots.
//
// The score cannot compare large fits. Once every nation has reached NationCap, further arrivals add nothing, but they
// shrink the ellipsoid and so lower the prior. A fit to half of an event's arrivals would then beat the fit to all. The
// rank therefore limits each nation by softCap, which keeps growing slowly. More arrivals always raise the rank, but
// one nation with a flood of arrivals cannot outweigh two others.
//
// When the judge leaves out nations to test a finding, only two nations may remain. Together they add at most twice
// NationCap, which barely outweighs the low prior of a precise location. So in such a test, if f has at least
// manyArrivals arrivals, the score limits the second strongest nation by softCap. The strongest nation keeps the hard
// cap, so that no nation can raise the score alone.
func (s *scene) score(c *cluster, f *fit) (score, rank float64) {
	p := s.p
	used := s.sensorCounts() // by sensor: 1 + the index of its arrival in f.picks, or 0
	heard := 0
	for i, k := range f.picks {
		if !s.query.ownRoundOnly || !s.picks[k].otherRound {
			used[s.picks[k].sensor] = i + 1
			heard++
		}
	}
	defer func() {
		for _, k := range f.picks {
			used[s.picks[k].sensor] = 0
		}
	}()
	score, rank = math.Inf(-1), math.Inf(-1)
	arrivalNats := s.arrivalNats(f)
	// For each nation and range: the log-likelihood ratio of the nation's arrivals, and the probability that all its
	// silent sensors miss. On a long front, most nations have no sensor in range, and are not `present`.
	var natsByNation, missProbability [treaty.MaxNations][len(halfRanges)]float64
	var present nationSet
	for _, i := range s.sensorsToScore(c, f, used) {
		sn, k := &s.sensors[i], used[i]-1
		distanceM := s.distanceTo(sn, f)
		if k < 0 && !(distanceM <= sn.reachM && s.covers(sn, f) && !s.inputLost(sn, f)) {
			continue
		}
		nats, miss := &natsByNation[sn.nation], &missProbability[sn.nation]
		if !present.has(sn.nation) {
			present.add(sn.nation)
			*miss = [...]float64{1, 1, 1, 1}
		}
		for r := range halfRanges {
			pd := sn.detectionProbability(distanceM, halfRanges[r])
			if k >= 0 {
				nats[r] += max(num.Log(pd)+arrivalNats[k], -2)
			} else if miss[r] = float64(miss[r] * (1 - pd)); miss[r] < minProbability {
				miss[r] = minProbability
			}
		}
	}
	for r, halfRange := range halfRanges {
		var capped, softCapped, strongest, second float64
		for n := range s.nations {
			if !present.has(n) {
				continue
			}
			nats, quiet := natsByNation[n][r], max(-p.QuietCap, num.Log(missProbability[n][r]))
			capped += max(-p.QuietCap, min(p.NationCap, nats)+quiet)
			softCapped += max(-p.QuietCap, p.softCap(nats)+quiet)
			strongest, second = max(strongest, nats), max(second, min(strongest, nats))
		}
		if s.query.goal == leaveOutRun && heard >= manyArrivals {
			capped += max(0, p.softCap(second)-p.NationCap)
		}
		if capped > score {
			score, f.halfRange = capped, halfRange
		}
		rank = max(rank, softCapped)
	}
	prior := s.priorNats(f)
	return score + prior, rank + prior
}

// priorNats returns the log of the expected number of events within f's error ellipsoid, less the penalty for unlikely
// weather.
func (s *scene) priorNats(f *fit) float64 {
	det := max(float64(num.Sq(f.broadening)*(num.Mul(f.cov[0][0], f.cov[1][1])-num.Sq(f.cov[0][1]))), 1e-6)
	volume := float64(2 * math.Pi * math.Sqrt(det) * 2.5066282746310002 *
		math.Sqrt(max(float64(f.broadening*f.cov[2][2]), 1e-10)))
	return num.Log(float64(s.p.EventRate*volume)) - float64(s.priorCost(f)/2)
}

// arrivalNats returns the log-likelihood ratio of each of f's arrivals, without the detection probability.
func (s *scene) arrivalNats(f *fit) []float64 {
	nats, logPeriod := make([]float64, len(f.picks)), s.medianLogPeriod(f)
	var loud loudness
	dense := s.inDenseFire(f)
	if dense {
		loud = s.loudnessOf(f)
	}
	for i, p := range f.picks {
		k := &s.picks[p]
		falseRate := s.falseRate(k)
		if dense {
			c := s.bundle.clutterOf(k)
			falseRate, nats[i] = c.rate, loud.nats(k, s.distanceTo(&s.sensors[k.sensor], f), c)
		}
		nats[i] -= num.Log(float64(falseRate*f.sigmasS[i]*2.5066282746310002)) +
			float64((num.Sq(f.residualsS[i]/f.sigmasS[i])+num.Sq(k.periodDeviation(logPeriod)))/2)
	}
	return nats
}

// inDenseFire reports whether f is scored as in dense fire: it comes from the search of dense fire, or most of its
// arrivals lie in such fire, as those of a rifle may.
func (s *scene) inDenseFire(f *fit) bool {
	n := 0
	for _, p := range f.picks {
		if s.picks[p].dense {
			n++
		}
	}
	return s.dense || n > len(f.picks)/2
}

// falseRate returns the rate per second of the false alarms that could be mistaken for the arrival k.
func (s *scene) falseRate(k *pick) float64 {
	sn := &s.sensors[k.sensor]
	if k.likelyEcho {
		return sn.echoRate
	}
	rate := sn.falseAlarmRate
	// The false-alarm rate was multiplied to allow for the arrivals of other shots from the same place. If those
	// arrivals are not scored, undo that.
	if s.query.ownRoundOnly {
		rate /= float64(1 + s.overlaidRounds)
	}
	// If the event is real, this arrival is not a false alarm. A search for new events therefore subtracts the arrival
	// from the sensor's false-alarm rate. When a known event is located again, the rate stays unchanged, which is more
	// conservative.
	if !s.reviewing() {
		rate = max(minFalseAlarmRate, rate-1/s.spanS)
	}
	return rate
}

// halfRanges are the detection ranges that a score tries, as values of fit.halfRange.
var halfRanges = [...]float64{0.125, 0.25, 0.5, 1}

// sensorsToScore returns the sensors of c that f uses, according to `used`, and those that may be in range of f. The
// slice is valid until the next call. The loop has no branch on a sensor, because most of a cluster is out of range, in
// no predictable order.
func (s *scene) sensorsToScore(c *cluster, f *fit, used []int) []int {
	const rounding = 1 + 1e-9
	s.scratch.relevant = slices.Grow(s.scratch.relevant[:0], len(c.sensors))
	out, n := s.scratch.relevant[:len(c.sensors)], 0
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		d2 := num.Sq(sn.at[0]-f.state[iEast]) + num.Sq(sn.at[1]-f.state[iNorth])
		out[n] = i
		n += oneIf(d2 <= num.Mul(rounding, num.Sq(sn.reachM))) | oneIf(used[i] > 0)
	}
	return out[:n]
}

// manyArrivals is the number of arrivals from which a fit is so well constrained that no single arrival can determine
// its position.
const manyArrivals = int(2*MinArrivals) + 1

// minProbability keeps a product of probabilities from underflowing. It never affects a score, because the score
// already limits the logarithm of that product to -QuietCap, which is far higher.
const minProbability = 1e-100

// inputLost reports whether f's sound would have reached sn during a gap in its input. The sensor's silence is then no
// evidence against the event.
func (s *scene) inputLost(sn *sensor, f *fit) bool {
	if len(sn.gaps) == 0 {
		return false
	}
	t := s.timeAt(s.predict(&f.state, sn, nil))
	return slices.ContainsFunc(sn.gaps, func(g treaty.Gap) bool {
		return t >= g.Begin.Add(-time.Second) && t <= g.End.Add(time.Second) // 1 s for the nodes' clock errors
	})
}

// detectionProbability returns the probability that the sensor detects an event at distanceM. It is 0.9 nearby, and
// falls to 0.45 where the distance is the fraction halfRange of the sensor's detection range.
func (sn *sensor) detectionProbability(distanceM, halfRange float64) float64 {
	return 0.9 / (1 + num.Sq(num.Sq(distanceM/float64(halfRange*sn.reachM))))
}

// distanceTo returns the horizontal distance from sn to f's position, in metres.
func (s *scene) distanceTo(sn *sensor, f *fit) float64 {
	return math.Sqrt(num.Sq(sn.at[0]-f.state[iEast]) + num.Sq(sn.at[1]-f.state[iNorth]))
}

// softCap returns its argument unchanged up to NationCap. Above NationCap, the result grows only logarithmically.
func (p *Params) softCap(nats float64) float64 {
	if nats <= p.NationCap {
		return nats
	}
	return num.Mul(p.NationCap, 1+num.Log(nats/p.NationCap))
}

// priorCost returns the sum of the squared normalized deviations of f's height, speed of sound and wind from their
// priors.
func (s *scene) priorCost(f *fit) float64 {
	wind := (num.Sq(f.state[iWindEast]-s.air.windMps[0]) + num.Sq(f.state[iWindNorth]-s.air.windMps[1])) /
		num.Sq(s.air.windSigmaMps)
	return num.Sq((f.state[iUp]-f.heightPriorM)/f.heightSigmaM) +
		num.Sq((f.state[iSpeed]-s.air.speedOffset())/s.air.speedSigma) + wind
}
