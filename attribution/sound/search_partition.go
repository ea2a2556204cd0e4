package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
)

// One grid over a thousand kilometres would have cells of more than a kilometre, and most shots would be missed. So a
// cluster that is too large for one is searched in parts, one after the other: each has the places between two bounds,
// and the sensors that can hear something there.
//
//	part 1 ───────────────┬─ shared ─┐
//	                      └─ part 2 ─┴──────────┬─ shared ─┐
//	                                            └─ part 3 ─┴───
//
// What is found in the shared places belongs to the next part, which finds it again. The part before looks there all the
// same: else it would take some of those arrivals for a shot in its own places.

// coarsest is how many times their ideal size cells may have before a cluster is divided, and fineEnough how many times
// they have in its parts.
const coarsest, fineEnough = 4, 2

// mostParts bounds what made-up sensors far away can make a search cost. 1,000 km with 10,000 sensors take 34.
const mostParts = 100

// area is a rectangle on the ground, metres.
type area struct{ west, south, east, north float64 }

// within is what of an area lies in another; at least a line of it.
func (a area) within(o *area) area {
	w, s := min(max(a.west, o.west), o.east), min(max(a.south, o.south), o.north)
	return area{w, s, max(w, min(a.east, o.east)), max(s, min(a.north, o.north))}
}

// shared is how far beyond its part of a cluster events are looked for, and beside how far before it one may still be
// found that was left to it: both as a part of the reach.
const shared, beside = 0.5, 0.1

// holds reports whether a fit is where events are looked for.
func (c *cluster) holds(f *fit) bool {
	if c.part == nil {
		return true
	}
	x, y, before := f.v[nX], f.v[nY], float64(beside*c.reach)
	return x > c.part.west-before && x < c.part.east && y > c.part.south-before && y < c.part.north
}

// leavesToNext reports whether a fit is in the places that a part shares with the next.
func (c *cluster) leavesToNext(f *fit) bool {
	return c.part != nil && (f.v[nX] >= c.part.east-c.shared || f.v[nY] >= c.part.north-c.shared)
}

// searchPart finds the events of one cluster, or of one part, among the free arrivals. Those of the next part's events
// are free again.
func (s *scene) searchPart(c *cluster, free []bool, cells, limit int) []found {
	before := slices.Clone(free)
	out := s.search(c, free, cells, limit)
	all := len(out)
	out = slices.DeleteFunc(out, func(f found) bool { return c.leavesToNext(&f.fit) })
	if len(out) < all {
		copy(free, before)
		for i := range out {
			s.claimArrivals(c, &out[i].fit, free)
		}
	}
	return out
}

// divided divides the clusters that are too large for one grid.
func (s *scene) divided(cs []cluster) (out []cluster) {
	for i := range cs {
		out = append(out, s.parted(&cs[i])...)
	}
	return out
}

func (s *scene) parted(c *cluster) []cluster {
	if !s.heard(c) {
		return nil
	}
	g := s.newGrid(c, maxCells)
	if g.size <= float64(coarsest*g.ideal) {
		return []cluster{*c}
	}
	side := float64(fineEnough * g.ideal)
	w, h := num.Mul(float64(g.cols), g.size), num.Mul(float64(g.rows), g.size)
	axis, from, long, across := 0, g.x0, w, h
	if h > w {
		axis, from, long, across = 1, g.y0, h, w
	}
	n := min(int(num.Mul(long, across)/float64(maxCells*num.Sq(side)))+1, mostParts)
	length := long / float64(n)
	out := make([]cluster, 0, n)
	for k := range n {
		begin := from + num.Mul(float64(k), length)
		p := cluster{reach: c.reach, shared: float64(shared * c.reach)}
		end := begin + length + p.shared
		if k == n-1 {
			end = math.Inf(1)
		}
		p.part = &area{begin, math.Inf(-1), end, math.Inf(1)}
		if axis == 1 {
			p.part = &area{math.Inf(-1), begin, math.Inf(1), end}
		}
		for _, i := range c.sensors {
			if at := s.sensors[i].at[axis]; at > begin-float64((1+beside)*c.reach) && at < end+c.reach {
				p.sensors = append(p.sensors, i)
			}
		}
		out = append(out, p)
	}
	return out
}
