package outline

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// Closed returns the ring, with its first position repeated at the end if necessary. The ring must not be empty.
func Closed(ring []treaty.Position) []treaty.Position {
	if ring[0] == ring[len(ring)-1] {
		return ring
	}
	return append(slices.Clip(ring), ring[0])
}

// WithoutHoles returns a single outline that encloses the ground of `outer` except for the holes. It reaches each hole
// along a cut of no width. No ring may be empty.
func WithoutHoles(outer []treaty.Position, holes [][]treaty.Position) (ring []treaty.Position) {
	if len(holes) == 0 {
		return outer
	}
	outer = Closed(outer)
	border, detours := project(outer[0], outer), map[int][]treaty.Position{}
	clockwise := isClockwise(border)
	for _, hole := range holes {
		hole = slices.Clone(Closed(hole))
		points := project(outer[0], hole)
		if isClockwise(points) == clockwise {
			slices.Reverse(hole)
		}
		nearest := 0
		for i := range border {
			if d, best := border[i].minus(points[0]), border[nearest].minus(points[0]); d.dot(d) < best.dot(best) {
				nearest = i
			}
		}
		detours[nearest] = append(append(detours[nearest], hole...), outer[nearest])
	}
	for i, p := range outer {
		ring = append(append(ring, p), detours[i]...)
	}
	return ring
}

func isClockwise(ring []point) bool { return twiceArea(ring) < 0 }

// twiceArea returns twice the area of a ring, which is negative if the ring runs clockwise.
func twiceArea(ring []point) (sum int64) {
	for i, p := range ring[1:] {
		sum += ring[i].cross(p)
	}
	return sum
}

// Simplified returns an outline of at most `limit` of the ring's positions. Like the Douglas-Peucker algorithm, it
// repeatedly adds the position that lies farthest from the outline so far.
func Simplified(ring []treaty.Position, limit int) []treaty.Position {
	if len(ring) <= limit {
		return ring
	}
	type edge struct {
		from, to, farthest int
		distanceSq         int64
	}
	points := project(ring[0], ring)
	newEdge := func(from, to int) edge {
		e := edge{from: from, to: to}
		for i := from + 1; i < to; i++ {
			if d := distanceSq(points[i], points[from], points[to]); d > e.distanceSq {
				e.farthest, e.distanceSq = i, d
			}
		}
		return e
	}
	edges := []edge{newEdge(0, len(ring)-1)}
	for len(edges)+1 < limit {
		e := slices.MaxFunc(edges, func(a, b edge) int { return cmp.Compare(a.distanceSq, b.distanceSq) })
		if e.distanceSq == 0 {
			break
		}
		i := slices.Index(edges, e)
		edges = slices.Replace(edges, i, i+1, newEdge(e.from, e.farthest), newEdge(e.farthest, e.to))
	}
	out := []treaty.Position{ring[0]}
	for _, e := range edges {
		out = append(out, ring[e.to])
	}
	return out
}
