package ground

import (
	"math"

	"truceline/attribution/num"
	"truceline/treaty"
)

// point is a place in the plane at an event, in whole millimetres: geometry on it is exact.
type point struct{ x, y int64 }

// farMm bounds the plane, 1,000 km: products of differences stay below 2^63.
const farMm = 1_000_000_000

// cross is twice the area of the triangle a, b, p: positive when p lies left of the way from a to b.
func cross(a, b, p point) int64 {
	return int64((b.x-a.x)*(p.y-a.y)) - int64((b.y-a.y)*(p.x-a.x))
}

// segment is one stretch of a line in force.
type segment struct {
	a, b  point
	sigma float64 // of the drawn line, metres
	// foreign says which side, left or right, is the sea or a third state. Neither is on a contact line.
	foreign [2]bool
}

func (s *segment) isBorder() bool { return s.foreign != [2]bool{} }

// area is a zone in force, by its place in the accord: a ring or a band.
type area struct {
	zone int
	kind treaty.ZoneKind
	ring []point
	low  point // the corners of the box around the ring
	high point
	band *treaty.Band
}

// Map is what the accord draws on the land around one place, at one time.
type Map struct {
	segments []segment
	areas    []area
	lattice  *lattice
}

// distance is how far p is from a segment, and from the segment's whole straight line (both in metres, squared).
func (s *segment) distance(p point) (d2, off2 float64) {
	ax, ay := float64(p.x-s.a.x)/1000, float64(p.y-s.a.y)/1000
	bx, by := float64(s.b.x-s.a.x)/1000, float64(s.b.y-s.a.y)/1000
	l2 := num.Sq(bx) + num.Sq(by)
	t := (num.Mul(ax, bx) + num.Mul(ay, by)) / l2
	off2 = num.Sq(num.Mul(ax, by)-num.Mul(ay, bx)) / l2
	u := min(1, max(0, t))
	return num.Sq(ax-num.Mul(u, bx)) + num.Sq(ay-num.Mul(u, by)), off2
}

// near keeps the segments that could be nearest to anything within radius metres of p: of all, or of the contact line.
func (g *Map) near(p point, radius float64) *Map {
	best, contact := math.Inf(1), math.Inf(1)
	d := make([]float64, len(g.segments))
	for i := range g.segments {
		d2, _ := g.segments[i].distance(p)
		d[i] = math.Sqrt(d2)
		best = min(best, d[i])
		if !g.segments[i].isBorder() {
			contact = min(contact, d[i])
		}
	}
	out := &Map{areas: g.areas, lattice: g.lattice}
	for i := range g.segments {
		nearest := contact
		if g.segments[i].isBorder() {
			nearest = best
		}
		if d[i] <= nearest+float64(2*radius)+1 {
			out.segments = append(out.segments, g.segments[i])
		}
	}
	return out
}

// side is the signed distance to the nearest line, metres, positive on its left, and that line's sigma.
func (g *Map) side(p point) (dist, sigma float64, ok bool) {
	dist, at := g.nearest(p, true)
	if at == nil {
		return 0, 0, false
	}
	return dist, at.sigma, true
}

// nearest returns the nearest segment, or nil, and the signed distance to it. Where the nearest point is a corner, the
// segment that p is further off decides: the side is then right for every angle.
func (g *Map) nearest(p point, withBorders bool) (dist float64, at *segment) {
	best, bestOff := math.Inf(1), 0.0
	for i := range g.segments {
		s := &g.segments[i]
		if !withBorders && s.isBorder() {
			continue
		}
		d2, off2 := s.distance(p)
		tie := at != nil && math.Abs(d2-best) <= num.Mul(1e-9, best)+1e-9
		if !tie && d2 < best || tie && off2 > bestOff {
			best, bestOff, at = min(best, d2), off2, s
		}
	}
	if at == nil {
		return 0, nil
	}
	dist = math.Sqrt(best)
	if cross(at.a, at.b, p) < 0 {
		dist = -dist
	}
	return dist, at
}

// within leaves out the corners of the areas' rings that say nothing about a point in a box: those that lie on one side
// of it with the corners before and after. A ring follows a line for hundreds of kilometres, and a posterior's points
// lie near each other. Rings that miss the box are left out whole.
func (g *Map) within(low, high point) {
	var areas []area
	for _, a := range g.areas {
		if a.band == nil && (a.high.x < low.x || a.low.x > high.x || a.high.y < low.y || a.low.y > high.y) {
			continue
		}
		ring := a.ring
		a.ring = nil
		for k, p := range ring {
			if n := len(a.ring); n > 0 && k+1 < len(ring) {
				was, next := a.ring[n-1], ring[k+1]
				if max(was.y, p.y, next.y) <= low.y || min(was.y, p.y, next.y) > high.y ||
					max(was.x, p.x, next.x) < low.x || min(was.x, p.x, next.x) > high.x {
					continue
				}
			}
			a.ring = append(a.ring, p)
		}
		areas = append(areas, a)
	}
	g.areas = areas
}

// box is the corners of the box around some points.
func box(ps []point) (low, high point) {
	for i, p := range ps {
		if i == 0 {
			low, high = p, p
		}
		low, high = point{min(low.x, p.x), min(low.y, p.y)}, point{max(high.x, p.x), max(high.y, p.y)}
	}
	return low, high
}

// holds reports whether p lies in an area that is a ring.
func (a *area) holds(p point) bool {
	return a.band == nil && p.x >= a.low.x && p.x <= a.high.x && p.y >= a.low.y && p.y <= a.high.y && inside(a.ring, p)
}

// inside reports whether p lies in a closed ring: exact crossing number, the boundary's lower and left edges belong to it.
func inside(ring []point, p point) bool {
	in := false
	for i := 1; i < len(ring); i++ {
		a, b := ring[i-1], ring[i]
		if (a.y > p.y) == (b.y > p.y) {
			continue
		}
		c := cross(a, b, p)
		if b.y > a.y && c > 0 || b.y < a.y && c < 0 {
			in = !in
		}
	}
	return in
}
