package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// A few arrivals may agree on a place though one of them is false, or another shot's. Any three of them say where they
// came from, if they are of one sound: from two places at most. So the search starts again from there, and a place that
// explains some of the arrivals nearly as well is another that the event may have been at.

const (
	// fewArrivals is up to how many are taken three by three: 35 times.
	fewArrivals = 7
	// ownShare is how many arrivals two places must have in common to be those of one event.
	ownShare = MinArrivals - 1
)

// rivals are the other places that a trial's event may have been at, best first.
func (h *searcher) rivals(t *trial) (out []trial) {
	s, of := h.s, t.fit.picks
	if len(of) > fewArrivals || s.someLeftOut {
		return nil
	}
	near := *h.g
	near.size, near.half, near.set = lineUp, lineUp, nil
	var tried []uint64
	starts, all := s.starts(h.g.c, of)
	for _, o := range starts {
		for _, g := range [...]*grid{&near, h.g} {
			set, n := g.gather(o.x, o.y, o.t, h.free)
			key := setKey(set, 0, 0)
			if n < MinArrivals || slices.Contains(tried, key) {
				continue
			}
			tried = append(tried, key)
			if r, ok := s.refine(g, o.x, o.y, o.t, set, h.free); ok {
				all = append(all, r)
			}
		}
	}
	all = slices.DeleteFunc(all, func(r trial) bool { return r.rank < t.rank-modeNats })
	slices.SortStableFunc(all, func(a, b trial) int { return cmp.Compare(b.rank, a.rank) })
	for i := range all {
		r := &all[i]
		known := func(o trial) bool { return o.fit.holds(&r.fit) }
		if len(out) < maxModes-1 && inBoth(of, r.fit.picks) >= ownShare && !known(*t) && !slices.ContainsFunc(out, known) {
			out = append(out, *r)
		}
	}
	return out
}

// inBoth is how many arrivals two fits have in common.
func inBoth(a, b []int) (n int) {
	for _, p := range a {
		if slices.Contains(b, p) {
			n++
		}
	}
	return n
}

// holds reports whether another fit is where this one may be.
func (f *fit) holds(o *fit) bool {
	e, n := o.v[nX]-f.v[nX], o.v[nY]-f.v[nY]
	det := num.Mul(f.cov[0][0], f.cov[1][1]) - num.Sq(f.cov[0][1])
	far := float64(f.cov[1][1]*e*e) - float64(2*f.cov[0][1]*e*n) + float64(f.cov[0][0]*n*n)
	return far < float64(num.ChiSquared[2]*det)
}

// starts are where any three of some arrivals came from, if they are of one sound, and any four.
func (s *scene) starts(c *cluster, picks []int) (out []origin, fours []trial) {
	for i := range picks {
		for j := range i {
			for k := range j {
				for _, o := range s.originsOf([3]int{picks[i], picks[j], picks[k]}) {
					out = append(out, o)
					for _, p := range picks[:k] {
						f := s.start(c, o.x, o.y, o.t)
						s.choose(&f, []int{p, picks[k], picks[j], picks[i]}, math.Inf(1))
						if s.settle(&f) && f.misfit < maxMisfit && s.nationsOf(&f) > 1 && s.withinReach(&f) {
							r := trial{fit: f}
							r.score, r.rank = s.score(c, &r.fit)
							fours = append(fours, r)
						}
					}
				}
			}
		}
	}
	return out, fours
}

// origin is a place and a moment.
type origin struct{ x, y, t float64 }

// originsOf are the origins from which one sound would have made three arrivals: two at most. In still air that is a
// quadratic equation for how far the first sensor is from there.
func (s *scene) originsOf(picks [3]int) (out []origin) {
	first := &s.picks[picks[0]]
	at := s.sensors[first.sensor].at
	var x, y, late, h [3]float64 // of each arrival from the first: metres east, north, and of sound
	for i, p := range picks {
		k := &s.picks[p]
		v := s.sensors[k.sensor].at.Sub(at)
		x[i], y[i], late[i] = v[0], v[1], float64((k.t-first.t)*s.air.c)
		h[i] = float64((num.Sq(x[i]) + num.Sq(y[i]) - num.Sq(late[i])) / 2)
	}
	det := num.Mul(x[1], y[2]) - num.Mul(y[1], x[2])
	if det == 0 {
		return nil
	}
	// It lies at u + v r, r metres from the first.
	cross := func(a, b [3]float64) float64 { return (num.Mul(a[1], b[2]) - num.Mul(a[2], b[1])) / det }
	ux, uy, vx, vy := cross(h, y), cross(x, h), -cross(late, y), -cross(x, late)
	a, b, c := num.Sq(vx)+num.Sq(vy)-1, num.Mul(ux, vx)+num.Mul(uy, vy), num.Sq(ux)+num.Sq(uy)
	if a == 0 {
		return nil
	}
	root := math.Sqrt(max(0, num.Sq(b)-num.Mul(a, c))) // arrivals that nearly agree have one place
	for _, r := range [...]float64{(root - b) / a, (-root - b) / a} {
		if r >= 0 && r+late[1] >= 0 && r+late[2] >= 0 {
			out = append(out, origin{at[0] + ux + num.Mul(vx, r), at[1] + uy + num.Mul(vy, r), first.t - r/s.air.c})
		}
	}
	return out
}
