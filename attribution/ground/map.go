package ground

import (
	"math"

	"truceline/attribution/num"
	"truceline/treaty"
)

// point is a position in a frame's plane, in whole millimetres, so that geometric tests are exact.
type point struct{ x, y int64 }

// farMm bounds coordinates to 1,000 km, so that the product of two coordinate differences fits in an int64.
const farMm = 1_000_000_000

// cross returns twice the signed area of the triangle a, b, p. It is positive if p lies left of the line from a to b.
func cross(a, b, p point) int64 {
	return int64((b.x-a.x)*(p.y-a.y)) - int64((b.y-a.y)*(p.x-a.x))
}

// segment is one straight piece of a line in force.
type segment struct {
	a, b   point
	sigmaM float64 // uncertainty of the drawn line
	// foreign is true for the side (0 for left, 1 for right) that is the sea or a third state. Both elements are false
	// on the contact line between the parties.
	foreign [2]bool
}

func (s *segment) isBorder() bool { return s.foreign != [2]bool{} }

// area is a zone in force: either a polygon (`ring`) or a band along the contact line. The field `zone` is its index in
// the accord.
type area struct {
	zone int
	kind treaty.ZoneKind
	ring []point
	low  point // `low` and `high` are the corners of the polygon's bounding box
	high point
	band *treaty.Band
}

// Map holds the accord's lines and zones at one time, projected into one local frame.
type Map struct {
	segments []segment
	areas    []area
	lattice  *lattice
}

// distance returns the squared distances, in m², from p to the segment and to its infinite extension.
func (s *segment) distance(p point) (d2, off2 float64) {
	ax, ay := float64(p.x-s.a.x)/1000, float64(p.y-s.a.y)/1000
	bx, by := float64(s.b.x-s.a.x)/1000, float64(s.b.y-s.a.y)/1000
	l2 := num.Sq(bx) + num.Sq(by)
	t := (num.Mul(ax, bx) + num.Mul(ay, by)) / l2
	off2 = num.Sq(num.Mul(ax, by)-num.Mul(ay, bx)) / l2
	u := min(1, max(0, t))
	return num.Sq(ax-num.Mul(u, bx)) + num.Sq(ay-num.Mul(u, by)), off2
}

// near returns a smaller map that answers queries about points within `radius` metres of p. It keeps a segment only if,
// for some such point, it could be the nearest segment of any line or the nearest segment of a contact line.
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

// side returns the signed distance in metres to the nearest line, positive on its left, and that line's sigma.
func (g *Map) side(p point) (dist, sigma float64, ok bool) {
	dist, at := g.nearest(p, true)
	if at == nil {
		return 0, 0, false
	}
	return dist, at.sigmaM, true
}

// nearest returns the signed distance to the nearest segment, and that segment or nil. If the nearest point is a corner
// between two segments, it picks the segment whose infinite extension is further from p. That choice gives the correct
// sign however sharp the corner is.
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

// cropAreas simplifies the zones' polygons for queries inside the box with the corners `low` and `high`. It drops the
// polygons that miss the box. It also drops a vertex if the vertex and both its neighbours lie beyond the same edge of
// the box. This saves time, because a polygon may follow a line for hundreds of kilometres while the queries lie close
// together.
func (g *Map) cropAreas(low, high point) {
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

// box returns the corners of the points' bounding box.
func box(ps []point) (low, high point) {
	for i, p := range ps {
		if i == 0 {
			low, high = p, p
		}
		low, high = point{min(low.x, p.x), min(low.y, p.y)}, point{max(high.x, p.x), max(high.y, p.y)}
	}
	return low, high
}

// holds reports whether the area is a polygon that contains p.
func (a *area) holds(p point) bool {
	return a.band == nil && p.x >= a.low.x && p.x <= a.high.x && p.y >= a.low.y && p.y <= a.high.y && inside(a.ring, p)
}

// inside reports whether p lies in a closed polygon, by counting exactly how many edges a ray from p crosses. Points on
// the polygon's lower and left edges count as inside.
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

// Excerpt returns a smaller map that gives the same answers within `radius` metres of the frame's origin.
func (g *Map) Excerpt(radius float64) *Map {
	near, corner := g.near(point{}, radius), pointOf(Vec{radius, radius})
	near.cropAreas(point{-corner.x, -corner.y}, corner)
	return near
}

// NearestContact returns the point of the contact line that is nearest to a point of the map's frame. ok is false if
// no line is in force, or if the nearest line is a border.
func (g *Map) NearestContact(at Vec) (foot Vec, ok bool) {
	_, s := g.nearest(pointOf(at), true)
	if s == nil || s.isBorder() {
		return foot, false
	}
	a := Vec{float64(s.a.x) / 1000, float64(s.a.y) / 1000}
	way := Vec{float64(s.b.x) / 1000, float64(s.b.y) / 1000}.Sub(a)
	part := min(1, max(0, at.Sub(a).Dot(way)/way.Dot(way)))
	return Vec{a[0] + num.Mul(part, way[0]), a[1] + num.Mul(part, way[1])}, true
}
