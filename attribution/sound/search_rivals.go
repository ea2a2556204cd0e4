package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/num"
)

// A fit to few arrivals may be wrong because one of them is a false alarm or belongs to another shot. Any three
// arrivals of one sound determine at most two origins (a place and a time). So the search starts new fits at the
// origins of every triple of the arrivals. If a new fit shares enough arrivals with the original fit, and scores nearly
// as well, it is kept as a rival: an alternative location of the event.

const (
	// maxTripleArrivals is the largest number of arrivals for which an event is refitted from every triple of them.
	// Seven arrivals have 35 triples.
	maxTripleArrivals = 7
	// minSharedArrivals is the number of arrivals that two fits must share to be locations of the same event.
	minSharedArrivals = MinArrivals - 1
)

// rivals returns the alternative locations of t's event, best first.
func (h *searcher) rivals(t *trial) (out []trial) {
	s, of := h.s, t.fit.picks
	if len(of) > maxTripleArrivals || s.query.goal == leaveOutRun || s.probe != nil {
		return nil
	}
	near := *h.g
	near.cellM, near.halfDiagonalM, near.set = pinpointM, pinpointM, nil
	var tried []uint64
	starts, all := s.tripleStarts(h.g.c, of)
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
		known := func(o trial) bool { return o.fit.regionContains(&r.fit) }
		if len(out) < maxModes-1 && countShared(of, r.fit.picks) >= minSharedArrivals && !known(*t) &&
			!slices.ContainsFunc(out, known) {
			out = append(out, *r)
		}
	}
	return out
}

// countShared returns the number of arrivals that are in both a and b.
func countShared(a, b []int) (n int) {
	for _, p := range a {
		if slices.Contains(b, p) {
			n++
		}
	}
	return n
}

// regionContains reports whether the position of o lies within the 99.9 % error ellipse of f.
func (f *fit) regionContains(o *fit) bool {
	e, n := o.state[iEast]-f.state[iEast], o.state[iNorth]-f.state[iNorth]
	det := num.Mul(f.cov[0][0], f.cov[1][1]) - num.Sq(f.cov[0][1])
	far := float64(f.cov[1][1]*e*e) - float64(2*f.cov[0][1]*e*n) + float64(f.cov[0][0]*n*n)
	return far < float64(num.ChiSquared[2]*det)
}

// tripleStarts returns the origins that exactly explain each triple of the given arrivals. It also fits each subset of
// four arrivals, and returns the fits that are plausible.
func (s *scene) tripleStarts(c *cluster, picks []int) (out []origin, fours []trial) {
	for i := range picks {
		for j := range i {
			for k := range j {
				for _, o := range s.originsOf([3]int{picks[i], picks[j], picks[k]}) {
					out = append(out, o)
					for _, p := range picks[:k] {
						f := s.initialFit(c, o.x, o.y, o.t)
						s.associate(&f, []int{p, picks[k], picks[j], picks[i]}, math.Inf(1))
						if s.converge(&f) && f.misfit < maxMisfit && s.countNations(&f) > 1 && s.withinReach(&f) {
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

// origin is a source position in metres and an origin time in seconds, in the scene's frame.
type origin struct{ x, y, t float64 }

// originsOf returns the origins, at most two, that explain three times of arrival exactly. In still air the problem
// reduces to a quadratic equation for the range from the first sensor.
func (s *scene) originsOf(picks [3]int) (out []origin) {
	first := &s.picks[picks[0]]
	at := s.sensors[first.sensor].at
	// For each sensor, x and y are its position relative to the first sensor, and `late` is how much farther it is from
	// the source than the first sensor. All are in metres.
	var x, y, late, h [3]float64
	for i, p := range picks {
		k := &s.picks[p]
		v := s.sensors[k.sensor].at.Sub(at)
		x[i], y[i], late[i] = v[0], v[1], float64((k.timeS-first.timeS)*s.air.speedMps)
		h[i] = float64((num.Sq(x[i]) + num.Sq(y[i]) - num.Sq(late[i])) / 2)
	}
	det := num.Mul(x[1], y[2]) - num.Mul(y[1], x[2])
	if det == 0 {
		return nil
	}
	// Let r be the source's unknown distance from the first sensor. The two other arrivals give two linear equations,
	// by which the source lies at (ux + vx·r, uy + vy·r) relative to that sensor. The length of this vector must equal
	// r, which gives a·r² + 2b·r + c = 0.
	cross := func(a, b [3]float64) float64 { return (num.Mul(a[1], b[2]) - num.Mul(a[2], b[1])) / det }
	ux, uy, vx, vy := cross(h, y), cross(x, h), -cross(late, y), -cross(x, late)
	a, b, c := num.Sq(vx)+num.Sq(vy)-1, num.Mul(ux, vx)+num.Mul(uy, vy), num.Sq(ux)+num.Sq(uy)
	if a == 0 {
		return nil
	}
	// Noise can make the discriminant slightly negative. Clamping it to zero then gives one solution.
	root := math.Sqrt(max(0, num.Sq(b)-num.Mul(a, c)))
	for _, r := range [...]float64{(root - b) / a, (-root - b) / a} {
		if r >= 0 && r+late[1] >= 0 && r+late[2] >= 0 {
			out = append(out, origin{
				at[0] + ux + num.Mul(vx, r), at[1] + uy + num.Mul(vy, r),
				first.timeS - r/s.air.speedMps,
			})
		}
	}
	return out
}
