// Package outline compares and simplifies the outlines of ground. An outline is a ring of positions that ends where it
// begins. The arithmetic is in integers, so all nodes get the same results.
package outline

import (
	"slices"

	"truceline/internal/decimal"
	"truceline/treaty"
)

// A point is a place in a plane, in metres.
type point struct{ x, y int64 }

func (p point) minus(q point) point { return point{p.x - q.x, p.y - q.y} }
func (p point) dot(q point) int64   { return p.x*q.x + p.y*q.y }
func (p point) cross(q point) int64 { return p.x*q.y - p.y*q.x }

func project(origin treaty.Position, ring []treaty.Position) []point {
	plane, points := treaty.PlaneAt(origin), make([]point, len(ring))
	for i, p := range ring {
		north, east := plane.Offset(p)
		points[i] = point{east / 100, north / 100}
	}
	return points
}

// distanceSq returns the squared distance of p from the segment between a and b.
func distanceSq(p, a, b point) int64 {
	p, b = p.minus(a), b.minus(a)
	if lengthSq := b.dot(b); lengthSq > 0 {
		along := min(max(p.dot(b), 0), lengthSq)
		scale := 1 + lengthSq>>32 // keeps the products below from overflowing
		along, lengthSq = along/scale, lengthSq/scale
		p = p.minus(point{b.x * along / lengthSq, b.y * along / lengthSq})
	}
	return p.dot(p)
}

// Within reports whether every vertex of ring lies inside the outline `outer`, or at most slackM metres from it.
func Within(ring, outer []treaty.Position, slackM int64) bool {
	if len(outer) == 0 {
		return false
	}
	border := project(outer[0], outer)
	isOutside := func(p point) bool {
		outside := true
		for i, b := range border[1:] {
			a := border[i]
			if distanceSq(p, a, b) <= slackM*slackM {
				return false
			}
			if (a.y > p.y) != (b.y > p.y) && (b.minus(a).cross(p.minus(a)) > 0) == (b.y > a.y) {
				outside = !outside
			}
		}
		return outside
	}
	return slices.Equal(ring, outer) || !slices.ContainsFunc(project(outer[0], ring), isOutside)
}

// AreaText returns an area in km², rounded to a hectare. Signed summaries contain this text.
func AreaText(m2 uint64) string { return decimal.Format(int64((m2+5_000)/10_000), 2) + " km²" }
