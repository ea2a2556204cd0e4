package sound

import (
	"math"
	"slices"

	"truceline/attribution/num"
)

// One grid over a thousand kilometres would need cells larger than a kilometre, and would miss most shots. So a large
// cluster is partitioned along its longer axis, and the parts are searched in order. Each part has a strip of ground,
// and the sensors within reach of that strip.
//
//	part 1 ───────────────┬─ overlap ─┐
//	                      └─ part 2 ──┴─────────┬─ overlap ─┐
//	                                            └─ part 3 ──┴───
//
// An event in an overlap belongs to the later part, which finds it again. The earlier part searches the overlap too, or
// it would mistake that event's arrivals for a shot in its own strip.

// A cluster of sensors is split into parts if a single grid would need cells larger than maxCoarseness times their
// ideal size. The parts get cells of partCoarseness times the ideal size.
const maxCoarseness, partCoarseness = 4, 2

// maxParts limits the parts into which a cluster is split, and so the work that invented, distant sensors can cause.
// 10,000 sensors along 1,000 km need 34 parts.
const maxParts = 100

// area is a rectangle in the scene's frame, in metres.
type area struct{ west, south, east, north float64 }

// clampTo returns the intersection of a and o. If they are disjoint, the result is a line or a point on o's edge.
func (a area) clampTo(o *area) area {
	w, s := min(max(a.west, o.west), o.east), min(max(a.south, o.south), o.north)
	return area{w, s, max(w, min(a.east, o.east)), max(s, min(a.north, o.north))}
}

// overlapRatio is the width of the overlap between two adjacent parts of a split cluster. marginRatio is how far a part
// accepts events before the start of its own strip. The margin is needed because the previous part may have placed such
// an event just inside the overlap, and left it to this part. Both are fractions of the cluster's search radius,
// reachM.
const overlapRatio, marginRatio = 0.5, 0.1

// contains reports whether f lies in the area that c searches.
func (c *cluster) contains(f *fit) bool {
	if c.part == nil {
		return true
	}
	x, y, before := f.state[iEast], f.state[iNorth], float64(marginRatio*c.reachM)
	return x > c.part.west-before && x < c.part.east && y > c.part.south-before && y < c.part.north
}

// leavesToNext reports whether f lies where c overlaps the next part of a split cluster. Such an event belongs to the
// next part.
func (c *cluster) leavesToNext(f *fit) bool {
	return c.part != nil && (f.state[iEast] >= c.part.east-c.overlapM || f.state[iNorth] >= c.part.north-c.overlapM)
}

// searchPart returns the events of a cluster, or of one part of a split cluster, among the unassigned arrivals. It
// omits the events that belong to the next part, and leaves their arrivals unassigned.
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

// partitionAll returns the parts of all clusters.
func (s *scene) partitionAll(cs []cluster) (out []cluster) {
	for i := range cs {
		out = append(out, s.partition(&cs[i])...)
	}
	return out
}

// partition splits c into parts that each fit one grid. It returns c alone if c is small enough, and nil if c has no
// arrivals.
func (s *scene) partition(c *cluster) []cluster {
	if !s.hasArrivals(c) {
		return nil
	}
	g := s.newGrid(c, maxCells)
	if g.cellM <= float64(maxCoarseness*g.idealCellM) {
		return []cluster{*c}
	}
	side := float64(partCoarseness * g.idealCellM)
	w, h := num.Mul(float64(g.cols), g.cellM), num.Mul(float64(g.rows), g.cellM)
	axis, from, long, across := 0, g.x0, w, h
	if h > w {
		axis, from, long, across = 1, g.y0, h, w
	}
	n := min(int(num.Mul(long, across)/float64(maxCells*num.Sq(side)))+1, maxParts)
	length := long / float64(n)
	out := make([]cluster, 0, n)
	for k := range n {
		begin := from + num.Mul(float64(k), length)
		p := cluster{reachM: c.reachM, overlapM: float64(overlapRatio * c.reachM)}
		end := begin + length + p.overlapM
		if k == n-1 {
			end = math.Inf(1)
		}
		p.part = &area{begin, math.Inf(-1), end, math.Inf(1)}
		if axis == 1 {
			p.part = &area{math.Inf(-1), begin, math.Inf(1), end}
		}
		for _, i := range c.sensors {
			if at := s.sensors[i].at[axis]; at > begin-float64((1+marginRatio)*c.reachM) && at < end+c.reachM {
				p.sensors = append(p.sensors, i)
			}
		}
		out = append(out, p)
	}
	return out
}
