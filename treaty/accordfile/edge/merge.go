package edge

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
)

// Published maps are drawn by hand: their polygons cross themselves, overlap, and leave hairline gaps. The union
// operation of geometry libraries needs valid polygons, and keeps the gaps. Merge instead builds a planar graph of all
// polygon edges, and returns the outlines of the faces that lie outside every polygon.

const (
	// GapM is the widest gap between two polygons that Merge closes, in metres.
	GapM = 50
	// grid is the precision of an accord's coordinates, in degrees.
	grid = 1e-7
)

func snap(p Point) Point { return Point{math.Round(p[0]*1e7) / 1e7, math.Round(p[1]*1e7) / 1e7} }

func comparePoints(a, b Point) int { return slices.Compare(a[:], b[:]) }

// segment is a straight piece of a polygon's edge, with a as its western end.
type segment struct {
	a, b    Point
	polygon int
}

func newSegment(a, b Point, polygon int) segment {
	if comparePoints(a, b) > 0 {
		a, b = b, a
	}
	return segment{a, b, polygon}
}

// at returns the point at a fraction of the segment's length.
func (s segment) at(t float64) Point {
	return Point{s.a[0] + t*(s.b[0]-s.a[0]), s.a[1] + t*(s.b[1]-s.a[1])}
}

// project finds the point of the segment that is nearest to p, and returns its position as a fraction of the segment's
// length.
func (s segment) project(p Point) float64 {
	dx, dy := s.b[0]-s.a[0], s.b[1]-s.a[1]
	return min(max(((p[0]-s.a[0])*dx+(p[1]-s.a[1])*dy)/(dx*dx+dy*dy), 0), 1)
}

// Merge returns the outer edges and the holes of the union of polygons.
func Merge(polygons []Polygon) (rings []Ring, err error) {
	var segments []segment
	for i, p := range polygons {
		for _, ring := range p.Rings {
			for k, a := range ring {
				segments = append(segments, newSegment(a, ring[(k+1)%len(ring)], i))
			}
		}
	}
	segments, err = splitAtCrossings(append(bridges(segments), segments...))
	if err != nil {
		return nil, err
	}
	for _, face := range faces(segments) {
		width := meanWidthM(face)
		isHole := width > GapM
		if (isHole || width < -1) && !Contains(polygons, pointInFace(face, isHole)) {
			rings = append(rings, Ring{face, isHole})
		}
	}
	return rings, nil
}

// meanWidthM estimates a cycle's mean width in metres, as twice its area divided by its perimeter. The result is
// negative if the cycle runs clockwise. The area is computed in the plane, because the spherical formula of signedKm2
// can give the wrong sign for a long sliver.
func meanWidthM(cycle []Point) float64 {
	twiceArea := 0.0
	for i := 2; i < len(cycle); i++ {
		twiceArea += side(cycle[0], cycle[i-1], cycle[i])
	}
	perimeterKm := length(cycle) + km(cycle[len(cycle)-1], cycle[0])
	return 1000 * twiceArea * kmPerDegree * kmPerDegree * math.Cos(cycle[0][1]*math.Pi/180) / perimeterKm
}

// eachNearPair sorts the segments, and calls visit(s, t) and visit(t, s) for each pair whose bounding boxes are at most
// margin degrees apart.
func eachNearPair(segments []segment, margin float64, visit func(s, t segment)) {
	slices.SortFunc(segments, func(s, t segment) int { return comparePoints(s.a, t.a) })
	for i, s := range segments {
		south, north := min(s.a[1], s.b[1])-margin, max(s.a[1], s.b[1])+margin
		for _, t := range segments[i+1:] {
			if t.a[0] > s.b[0]+margin {
				break
			}
			if max(t.a[1], t.b[1]) >= south && min(t.a[1], t.b[1]) <= north {
				visit(s, t)
				visit(t, s)
			}
		}
	}
}

// bridges returns a short segment from each vertex to each other polygon that lies within GapM. These segments close
// off the gaps between polygons, so that each gap becomes a thin hole, which Merge discards.
func bridges(segments []segment) (out []segment) {
	type key struct {
		vertex  Point
		polygon int
	}
	nearest := map[key]Point{}
	eachNearPair(segments, 3*GapM/1000.0/kmPerDegree, func(s, t segment) {
		for _, p := range []Point{t.a, t.b} {
			q := snap(s.at(s.project(p)))
			old, found := nearest[key{p, s.polygon}]
			if s.polygon != t.polygon && km(p, q) <= GapM/1000.0 && (!found || km(p, q) < km(p, old)) {
				nearest[key{p, s.polygon}] = q
			}
		}
	})
	for k, q := range nearest {
		if q != k.vertex {
			out = append(out, newSegment(k.vertex, q, 0))
		}
	}
	return out
}

// splitAtCrossings splits segments until they meet only at their ends. It iterates, because rounding a crossing to the
// grid can create a new crossing.
func splitAtCrossings(segments []segment) ([]segment, error) {
	for range 50 {
		cuts, count := map[segment][]Point{}, 0
		eachNearPair(segments, grid, func(s, t segment) {
			for _, p := range cutsBy(s, t) {
				if p != s.a && p != s.b && count <= maxPoints {
					cuts[s] = append(cuts[s], p)
					count++
				}
			}
		})
		if count == 0 {
			return segments, nil
		}
		if count > maxPoints {
			break
		}
		pieces := map[segment]bool{}
		for _, s := range segments {
			slices.SortFunc(cuts[s], func(p, q Point) int {
				return cmp.Or(cmp.Compare(s.project(p), s.project(q)), comparePoints(p, q))
			})
			chain := slices.Compact(slices.Concat([]Point{s.a}, cuts[s], []Point{s.b}))
			for i := 1; i < len(chain); i++ {
				pieces[newSegment(chain[i-1], chain[i], 0)] = true
			}
		}
		segments = slices.Collect(maps.Keys(pieces))
	}
	return nil, errors.New("the polygons cross too often to be merged: dissolve them in a GIS first")
}

// endsOn returns the end points of t that lie on s. Coordinates are rounded to a grid, so each point stands for a small
// square, its cell. A point counts as lying on s if s passes through the point's cell.
func endsOn(s, t segment) (ends []Point) {
	// The factor is just below 0.5, so that merely touching a corner of a cell does not count as passing through the
	// cell.
	halfCell := 0.499 * grid * (s.b[0] - s.a[0] + math.Abs(s.b[1]-s.a[1]))
	for _, p := range []Point{t.a, t.b} {
		between := (p[0]-s.a[0])*(p[0]-s.b[0]) <= 0 && (p[1]-s.a[1])*(p[1]-s.b[1]) <= 0
		if between && math.Abs(side(s.a, s.b, p)) <= halfCell {
			ends = append(ends, p)
		}
	}
	return ends
}

// cutsBy returns the points at which segment t cuts segment s: the ends of t that lie on s, or else the point where the
// two cross. If an end of either segment lies on the other segment, the crossing point is omitted, because the segments
// may no longer cross once they are split at that end.
func cutsBy(s, t segment) []Point {
	if ends := endsOn(s, t); ends != nil || endsOn(t, s) != nil {
		return ends
	}
	before, after := side(t.a, t.b, s.a), side(t.a, t.b, s.b)
	if before*after < 0 && side(s.a, s.b, t.a)*side(s.a, s.b, t.b) < 0 {
		return []Point{snap(s.at(before / (before - after)))}
	}
	return nil
}

// faces returns the boundary of each face (region) into which the segments divide the plane. Each boundary is a cycle
// of points that runs with its face on the left.
func faces(segments []segment) (cycles [][]Point) {
	neighbours := map[Point][]Point{} // sorted anticlockwise around each vertex
	for _, s := range segments {
		if !slices.Contains(neighbours[s.a], s.b) {
			neighbours[s.a], neighbours[s.b] = append(neighbours[s.a], s.b), append(neighbours[s.b], s.a)
		}
	}
	for p, around := range neighbours {
		angle := func(q Point) float64 { return math.Atan2(q[1]-p[1], q[0]-p[0]) }
		slices.SortFunc(around, func(a, b Point) int { return cmp.Compare(angle(a), angle(b)) })
	}
	visited := map[[2]Point]bool{}
	for _, start := range slices.SortedFunc(maps.Keys(neighbours), comparePoints) {
		for _, to := range neighbours[start] {
			var cycle []Point
			for from := start; !visited[[2]Point{from, to}]; {
				visited[[2]Point{from, to}] = true
				cycle = append(cycle, from)
				around := neighbours[to]
				from, to = to, around[(slices.Index(around, from)+len(around)-1)%len(around)]
			}
			if cycle != nil {
				cycles = append(cycles, cycle)
			}
		}
	}
	return cycles
}

// pointInFace returns a point inside the face (region of the plane) that lies to the left of the boundary `cycle`. The
// point is beside the boundary's longest segment, not counting segments where the face is only a hairline wide.
func pointInFace(cycle []Point, anticlockwise bool) (point Point) {
	outline, longest := []Polygon{{Rings: [][]Point{cycle}}}, 0.0
	for i, a := range cycle {
		b := cycle[(i+1)%len(cycle)]
		dx, dy := b[0]-a[0], b[1]-a[1]
		size := math.Hypot(dx, dy)
		// Place the point off the segment's centre, because a regular shape is likely to have a vertex in line with the
		// centre.
		const along, aside = 0.382, 20 * grid
		p := Point{a[0] + dx*along - dy/size*aside, a[1] + dy*along + dx/size*aside}
		if size > longest && Contains(outline, p) == anticlockwise {
			point, longest = p, size
		}
	}
	return point
}

// Contains reports whether a point lies in any of the polygons.
func Contains(polygons []Polygon, p Point) bool {
	return slices.ContainsFunc(polygons, func(polygon Polygon) (inside bool) {
		for _, ring := range polygon.Rings {
			a := ring[len(ring)-1]
			for _, b := range ring {
				if (a[1] > p[1]) != (b[1] > p[1]) && (side(a, b, p) > 0) == (b[1] > a[1]) {
					inside = !inside
				}
				a = b
			}
		}
		return inside
	})
}
