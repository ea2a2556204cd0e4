package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
)

// bestTrial returns the index of the fitted candidate with the highest rank, or -1 if ts is empty. The first wins a
// tie.
func bestTrial(ts []trial) int {
	best := -1
	for i := range ts {
		if best < 0 || ts[i].rank > ts[best].rank {
			best = i
		}
	}
	return best
}

// refine fits an event to the arrivals listed in `set`, starting at (x, y) and the origin time `at`. It then adds other
// unassigned arrivals that match, and scores the result. It reports whether the score reaches the threshold for an
// event. If the fit is implausible, the first result is the zero value.
func (s *scene) refine(g *grid, x, y, at float64, set []int, free []bool) (trial, bool) {
	c, key := g.c, setKey(set, 0, 0)
	f := s.initialFit(c, x, y, at)
	from := max(1.5, g.tolerance(g.sigmaS, c.reachM/3)/float64(tukeyCut*g.sigmaS))
	if !s.anneal(&f, set, from, 10) {
		return trial{}, false
	}
	if !s.anneal(&f, s.nearbyArrivals(c, &f, free), 1.5, 6) || !s.estimateCovariance(&f) {
		return trial{}, false
	}
	if f.misfit > maxMisfit || s.countNations(&f) < 2 || !c.contains(&f) {
		return trial{}, false
	}
	if !s.withinReach(&f) {
		return trial{}, false
	}
	t := trial{fit: f, set: key, first: slices.Min(f.picks), last: slices.Max(f.picks)}
	t.score, t.rank = s.score(c, &t.fit)
	return t, t.score >= s.query.acceptNats
}

// withinReach reports whether f lies within 1.3 times the detection range of every sensor that it uses. The factor is
// larger than the 1.2 with which nearbyArrivals selects the arrivals, because a fit can still move after that
// selection.
func (s *scene) withinReach(f *fit) bool {
	return !slices.ContainsFunc(f.picks, func(p int) bool {
		sn := &s.sensors[s.picks[p].sensor]
		return s.distanceTo(sn, f) > float64(1.3*sn.reachM)
	})
}

// polish restarts t's fit from neighbouring cells and slightly earlier times, and returns the best result. If each
// sensor heard several echoes, different starts converge on different sets of arrivals, and the set with the direct
// sound ranks highest.
func (s *scene) polish(g *grid, t trial, free []bool) trial {
	v := t.fit.state
	tried := []uint64{t.set}
	for _, early := range [...]float64{0, 0.06, 0.12} {
		for dx := -1; dx <= 1; dx++ {
			for dy := -1; dy <= 1; dy++ {
				x, y := v[iEast]+num.Mul(float64(dx), g.cellM), v[iNorth]+num.Mul(float64(dy), g.cellM)
				at := v[iTime] - early
				set, n := g.gather(x, y, at, free)
				if n < len(t.fit.picks) {
					continue
				}
				if len(set) == n { // with one arrival per sensor, the same set always gives the same fit
					key := setKey(set, 0, 0)
					if slices.Contains(tried, key) {
						continue
					}
					tried = append(tried, key)
				}
				if o, ok := s.refine(g, x, y, at, set, free); ok && o.rank > t.rank {
					o.cand = t.cand
					t = o
				}
			}
		}
	}
	return t
}

// maxMisfit is the reduced chi-squared above which a fit is rejected, however many arrivals it has.
const maxMisfit = 5

// countNations returns the number of nations that contribute an arrival to f.
func (s *scene) countNations(f *fit) int {
	have := make([]bool, len(s.nations))
	n := 0
	for _, p := range f.picks {
		if k := s.sensors[s.picks[p].sensor].nation; !have[k] {
			have[k] = true
			n++
		}
	}
	return n
}

// nearbyArrivals returns the unassigned arrivals, at all sensors in range, that lie within ten sigmas of f's
// predictions and have a period similar to f's.
func (s *scene) nearbyArrivals(c *cluster, f *fit, free []bool) []int {
	var set []int
	logPeriod := s.medianLogPeriod(f)
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		if len(sn.picks) == 0 || s.distanceTo(sn, f) > float64(1.2*sn.reachM) {
			continue
		}
		want := s.predict(&f.state, sn, nil)
		// The interval to scan uses the sensor's largest sigma, plus 1 ms for rounding errors.
		widest := float64(10*s.sigmaAt(&pick{sigmaS: sn.maxSigmaS}, want-f.state[iTime])) + 0.001
		for i := lowerBound(sn.times, want-widest); i < len(sn.times) && sn.times[i] < want+widest; i++ {
			p := sn.picks[i]
			k := &s.picks[p]
			if free[p] && k.periodDeviation(logPeriod) < maxPeriodDeviation &&
				math.Abs(k.timeS-want) < float64(10*s.sigmaAt(k, want-f.state[iTime])) {
				set = append(set, p)
			}
		}
	}
	return set
}

// claimArrivals marks f's arrivals as assigned, by setting free[i] to false. It does the same for all arrivals that are
// their reverberation.
func (s *scene) claimArrivals(c *cluster, f *fit, free []bool) {
	for _, p := range f.picks {
		free[p] = false
	}
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		if len(sn.picks) == 0 {
			continue
		}
		h := s.expectArrival(f, sn)
		for _, p := range sn.picks {
			if k := &s.picks[p]; h.claims(s, k) {
				free[p] = false
			}
		}
	}
}

// setKey returns a hash of a set of arrivals and of the area of the grid (row, col) from which their fit starts.
func setKey(set []int, row, col int) uint64 {
	h := uint64(14695981039346656037)
	add := func(v int) {
		h = (h ^ uint64(v)) * 0x9E3779B97F4A7C15
		h ^= h >> 32
	}
	for _, p := range set {
		add(p)
	}
	add(row)
	add(col)
	return h
}
