package sound

import (
	"math"
	"slices"
	"time"

	"truceline/attribution/num"
	"truceline/treaty"
)

// score is the log odds, in nats, that the fit's arrivals are one event rather than what the sensors report anyway;
// rank is what competing fits are compared by.
//
// Every arrival adds log Pd - log(lambda sigma sqrt(2 pi)) - r^2/2, less where its period is not the others' or where
// it follows another; every sensor that should have heard it and did not adds log(1-Pd), unless its input was lost then
// or it does not listen there. A nation adds at most NationCap and takes away at most QuietCap. How loud the event was
// is unknown: the best of four hearing ranges counts. The prior is the rate of events in the volume that the fit leaves
// open, so the score does not depend on how much evidence is looked at together. What the fit asks of the air counts
// against it (the integral over the unknowns by Laplace's approximation): an odd wind makes one event of two shots'
// arrivals.
//
// Once every nation is at its cap, more arrivals can only shrink that volume, so of two fits the vaguer one, with half
// of the arrivals, would have the better score, and one event would be taken for two. In the rank a nation's cap gives
// way like a logarithm: more arrivals always count for something, and a nation that floods still cannot outweigh two.
//
// A run that leaves nations out may have only two left, and twice NationCap barely outweighs the prior of a sharp
// place. So there, in a fit of manyArrivals or more, the second strongest nation counts with the soft cap. It is the
// second, so that one nation cannot raise the score alone.
func (s *scene) score(c *cluster, f *fit) (score, rank float64) {
	p := s.p
	used := s.bySensor() // one more than the number of its arrival in the fit
	heard := 0
	for i, k := range f.picks {
		if !s.proving || !s.picks[k].again {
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
	n, m := len(s.nations), len(f.picks)
	room := make([]float64, n+n+m+m)
	// by nation: nats for the event, and the odds that all who did not hear it would not
	plus, silence, room := room[:n], room[n:n+n], room[n+n:]
	// log density of each arrival if it were a false one; and how it fits
	chance, fits := room[:m], room[m:]
	pitch := s.pitch(f)
	for k, i := range f.picks {
		sn := &s.sensors[s.picks[i].sensor]
		others := sn.lambda
		if s.proving { // only what it heard then is looked at
			others /= float64(1 + s.rounds)
		}
		// this one is not a false arrival if the fit is right; but who judges is not to be talked into an event
		if !s.assessing() {
			others = max(leastRate, others-1/s.span)
		}
		if s.picks[i].follows {
			others = sn.echoes
		}
		chance[k] = num.Log(float64(others * f.sig[k] * 2.5066282746310002))
		fits[k] = float64((num.Sq(f.res[k]/f.sig[k]) + num.Sq(s.picks[i].offPitch(pitch))) / 2)
	}
	tells := s.tells[:0] // who heard it, or should have
	for _, i := range c.sensors {
		if sn := &s.sensors[i]; used[i] > 0 || s.distanceTo(sn, f) <= sn.reach && s.covers(sn, f) && !s.inputLost(sn, f) {
			tells = append(tells, i)
		}
	}
	s.tells = tells
	for _, loud := range [...]float64{0.125, 0.25, 0.5, 1} {
		for n := range plus {
			plus[n], silence[n] = 0, 1
		}
		for _, i := range tells {
			sn := &s.sensors[i]
			pd := sn.hearingOdds(s.distanceTo(sn, f), loud)
			if k := used[i] - 1; k >= 0 {
				plus[sn.nation] += max(num.Log(pd)-chance[k]-fits[k], -2)
			} else {
				silence[sn.nation] = max(leastOdds, float64(silence[sn.nation]*(1-pd)))
			}
		}
		capped, giving := 0.0, 0.0
		for n := range plus {
			if plus[n] == 0 && silence[n] == 1 { // on a long line, most nations are out of earshot
				continue
			}
			quiet := max(-p.QuietCap, num.Log(silence[n]))
			capped += max(-p.QuietCap, min(p.NationCap, plus[n])+quiet)
			giving += max(-p.QuietCap, p.softCap(plus[n])+quiet)
		}
		if s.someLeftOut && heard >= manyArrivals {
			capped += max(0, p.softCap(secondLargest(plus))-p.NationCap)
		}
		if capped > score {
			score, f.halfHeardAt = capped, loud
		}
		rank = max(rank, giving)
	}
	det := max(float64(num.Sq(f.broad)*(num.Mul(f.cov[0][0], f.cov[1][1])-num.Sq(f.cov[0][1]))), 1e-6)
	volume := float64(2 * math.Pi * math.Sqrt(det) * 2.5066282746310002 * math.Sqrt(max(float64(f.broad*f.cov[2][2]),
		1e-10)))
	prior := num.Log(float64(p.EventRate * volume))
	prior -= float64(s.strain(f) / 2)
	return score + prior, rank + prior
}

// manyArrivals is the number of arrivals from which no single one decides a fit's place.
const manyArrivals = int(2*MinArrivals) + 1

// leastOdds are below what any cap leaves of them.
const leastOdds = 1e-100

// inputLost reports whether what a sensor should have heard of a fit came while its input was lost: then its silence says
// nothing.
func (s *scene) inputLost(sn *sensor, f *fit) bool {
	if len(sn.gaps) == 0 {
		return false
	}
	t := s.timeAt(s.predict(&f.v, sn, nil))
	return slices.ContainsFunc(sn.gaps, func(g treaty.Gap) bool {
		return t >= g.Begin.Add(-time.Second) && t <= g.End.Add(time.Second) // as well as clocks of nodes agree
	})
}

// hearingOdds is how likely a sensor hears an event so far away of which the half is heard at so large a part of its
// reach.
func (sn *sensor) hearingOdds(away, loud float64) float64 {
	return 0.9 / (1 + num.Sq(num.Sq(away/float64(loud*sn.reach))))
}

// distanceTo is how far a sensor is from a fit, on the ground.
func (s *scene) distanceTo(sn *sensor, f *fit) float64 {
	return math.Sqrt(num.Sq(sn.at[0]-f.v[nX]) + num.Sq(sn.at[1]-f.v[nY]))
}

// softCap is a nation's nats with a cap that gives way.
func (p *Params) softCap(nats float64) float64 {
	if nats <= p.NationCap {
		return nats
	}
	return num.Mul(p.NationCap, 1+num.Log(nats/p.NationCap))
}

// secondLargest is the second largest value, or 0 if fewer than two are positive.
func secondLargest(of []float64) (second float64) {
	first := 0.0
	for _, v := range of {
		first, second = max(first, v), max(second, min(first, v))
	}
	return second
}

// strain is how far a fit bends the height, the air and the wind from what is known of them: the sum of squares of
// their priors.
func (s *scene) strain(f *fit) float64 {
	wind := (num.Sq(f.v[nWE]-s.air.wind[0]) + num.Sq(f.v[nWN]-s.air.wind[1])) / num.Sq(s.air.windSigma)
	return num.Sq((f.v[nZ]-f.z0)/f.zSigma) + num.Sq((f.v[nEps]-s.air.eps())/s.air.speedSigma) + wind
}
