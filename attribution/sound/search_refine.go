package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
)

// bestTrial is the index of the trial with the best rank, the earliest of equals; -1 of none.
func bestTrial(ts []trial) int {
	best := -1
	for i := range ts {
		if best < 0 || ts[i].rank > ts[best].rank {
			best = i
		}
	}
	return best
}

// refine refines one candidate and scores it.
func (s *scene) refine(g *grid, x, y, at float64, set []int, free []bool) (trial, bool) {
	c, key := g.c, setKey(set, 0, 0)
	f := s.start(c, x, y, at)
	from := max(1.5, g.tolerance(g.sigma, c.reach/3)/float64(tukeyCut*g.sigma))
	if !s.anneal(&f, set, from, 10) {
		return trial{}, false
	}
	if !s.anneal(&f, s.reachable(c, &f, free), 1.5, 6) || !s.finish(&f) {
		return trial{}, false
	}
	if f.misfit > maxMisfit || s.nationsOf(&f) < 2 || !c.holds(&f) {
		return trial{}, false
	}
	if !s.withinReach(&f) {
		return trial{}, false
	}
	t := trial{fit: f, set: key, first: slices.Min(f.picks), last: slices.Max(f.picks)}
	t.score, t.rank = s.score(c, &t.fit)
	return t, t.score >= s.accept
}

// withinReach reports whether all who heard a fit can have heard it from there: as reachable has it, and a little more, for
// a fit moves.
func (s *scene) withinReach(f *fit) bool {
	return !slices.ContainsFunc(f.picks, func(p int) bool {
		sn := &s.sensors[s.picks[p].sensor]
		return s.distanceTo(sn, f) > float64(1.3*sn.reach)
	})
}

// polish starts again around a trial, nearby and a little earlier: where each sensor heard several echoes, neighbouring
// starts end on different sets of them, and the likeliest is the direct sound.
func (s *scene) polish(g *grid, t trial, free []bool) trial {
	v := t.fit.v
	tried := []uint64{t.set}
	for _, early := range [...]float64{0, 0.06, 0.12} {
		for dx := -1; dx <= 1; dx++ {
			for dy := -1; dy <= 1; dy++ {
				x, y := v[nX]+num.Mul(float64(dx), g.size), v[nY]+num.Mul(float64(dy), g.size)
				at := v[nT] - early
				set, n := g.gather(x, y, at, free)
				if n < len(t.fit.picks) {
					continue
				}
				if len(set) == n { // nothing to choose: one set has one fit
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

// maxMisfit is the reduced chi squared beyond which arrivals are not of one place and time, whatever their number.
const maxMisfit = 5

func (s *scene) nationsOf(f *fit) int {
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

// reachable lists the free arrivals near a fit's predictions, at all sensors within reach, that sound like those it
// has.
func (s *scene) reachable(c *cluster, f *fit, free []bool) []int {
	var set []int
	pitch := s.pitch(f)
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		if len(sn.picks) == 0 || s.distanceTo(sn, f) > float64(1.2*sn.reach) {
			continue
		}
		want := s.predict(&f.v, sn, nil)
		// None of its arrivals is vaguer than this; a millisecond for what rounding may do.
		widest := float64(10*s.sigmaAt(&pick{sigma: sn.sigma}, want-f.v[nT])) + 0.001
		for i := lowerBound(sn.times, want-widest); i < len(sn.times) && sn.times[i] < want+widest; i++ {
			p := sn.picks[i]
			k := &s.picks[p]
			if free[p] && k.offPitch(pitch) < mostOffPitch &&
				math.Abs(k.t-want) < float64(10*s.sigmaAt(k, want-f.v[nT])) {
				set = append(set, p)
			}
		}
	}
	return set
}

// claimArrivals removes an event's arrivals, and what else came with it, from the free ones.
func (s *scene) claimArrivals(c *cluster, f *fit, free []bool) {
	for _, p := range f.picks {
		free[p] = false
	}
	for _, i := range c.sensors {
		sn := &s.sensors[i]
		if len(sn.picks) == 0 {
			continue
		}
		h := s.hearing(f, sn)
		for _, p := range sn.picks {
			if k := &s.picks[p]; h.own(s, k) {
				free[p] = false
			}
		}
	}
}

// setKey identifies a set of picks and the neighbourhood a refinement starts from.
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
