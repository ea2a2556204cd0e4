// Package edge derives a contact line from a map of the land that one party holds. Such a map consists of polygons,
// whose boundary (the edge) is partly the front and partly a state border or a coast.
package edge

import (
	"errors"
	"fmt"
	"math"
	"slices"
)

// Point is a longitude and a latitude, in degrees.
type Point [2]float64

// Ring is the outer edge of a polygon, or of a hole in one. The first point is not repeated at the end.
type Ring struct {
	Points []Point
	Hole   bool
}

// Area is a part of the map that a single contact line cannot represent, such as an enclave.
type Area struct {
	Kind   string  `json:"kind"` // "held land", "hole" or "loop of the edge"
	Middle Point   `json:"lon_lat"`
	Km2    float64 `json:"km2"`
	// LineKm is the shortest distance from the area to the contact line.
	LineKm float64 `json:"km_from_line"`
}

// Line is a contact line: the part of the boundary of one party's land that lies between two points.
type Line struct {
	Points []Point `json:"-"`
	Km     float64 `json:"km"`
	// OffKm is the distance of each end of the line from the requested end point.
	OffKm [2]float64 `json:"ends_off_km"`
	// RestKm is the length of the rest of that party's boundary, which is not part of the line.
	RestKm float64 `json:"rest_of_edge_km"`
	// HeldLeft reports whether the party's land is on the left, going along the line.
	HeldLeft bool   `json:"held_land_on_left"`
	LeftOut  []Area `json:"left_out"` // the nearest first
}

// NearKm and maxOffKm limit the distance between an end of the line and the end point that the user requested. A
// distance above NearKm deserves a warning, and a distance above maxOffKm is an error.
const NearKm, maxOffKm = 5, 50

// ringWithEnds returns the index of the outer ring that is nearest to both requested ends of the contact line.
func ringWithEnds(rings []Ring, from, to Point) (int, error) {
	const islandKm2 = 100
	best, bestKm := -1, [2]float64{math.Inf(1), math.Inf(1)}
	anyKm := bestKm // distance from each end to the nearest ring larger than an island
	for i, r := range rings {
		if r.Hole {
			continue
		}
		_, a := nearest(r.Points, from)
		_, b := nearest(r.Points, to)
		if max(a, b) < max(bestKm[0], bestKm[1]) {
			best, bestKm = i, [2]float64{a, b}
		}
		if math.Abs(signedKm2(r.Points)) > islandKm2 {
			anyKm = [2]float64{min(anyKm[0], a), min(anyKm[1], b)}
		}
	}
	switch {
	case max(anyKm[0], anyKm[1]) <= maxOffKm && max(bestKm[0]-anyKm[0], bestKm[1]-anyKm[1]) > NearKm:
		return 0, fmt.Errorf("the ends lie on separate areas, over %d m apart: make a line for each, "+
			"or add the land between them with --held", GapM)
	case max(bestKm[0], bestKm[1]) > maxOffKm:
		return 0, fmt.Errorf("no polygon has both ends within %d km of its edge: give them as latitude,longitude", maxOffKm)
	}
	return best, nil
}

// Between returns the part of the boundary of a party's land that lies between the vertices nearest to `from` and `to`.
// Two paths around the boundary join those vertices. Between takes the path that passes nearer to `via`, or the shorter
// path if `via` is nil.
func Between(rings []Ring, from, to Point, via *Point) (*Line, error) {
	best, err := ringWithEnds(rings, from, to)
	if err != nil {
		return nil, err
	}
	ring := rings[best].Points
	first, _ := nearest(ring, from)
	ring = slices.Concat(ring[first:], ring[:first])
	last, _ := nearest(ring, to)
	if last == 0 {
		return nil, errors.New("both ends are at the same vertex of the edge: choose them farther apart")
	}
	with, against := slices.Clone(ring[:last+1]), slices.Concat(ring[last:], ring[:1])
	slices.Reverse(against)
	l := &Line{HeldLeft: signedKm2(ring) > 0, LeftOut: []Area{}}
	turn := length(against) < length(with)
	if via != nil {
		_, a := nearest(against, *via)
		_, w := nearest(with, *via)
		turn = a < w
	}
	if turn {
		with, against, l.HeldLeft = against, with, !l.HeldLeft
	}
	var loops [][]Point
	l.Points, loops = withoutLoops(with)
	l.Km, l.RestKm = length(l.Points), length(against)
	l.OffKm = [2]float64{km(from, l.Points[0]), km(to, l.Points[len(l.Points)-1])}
	for _, loop := range loops {
		l.leaveOut("loop of the edge", loop)
	}
	for i, r := range rings {
		if r.Hole {
			l.leaveOut("hole", r.Points)
		} else if i != best {
			l.leaveOut("held land", r.Points)
		}
	}
	slices.SortStableFunc(l.LeftOut, func(a, b Area) int { return int(1000 * (a.LineKm - b.LineKm)) })
	return l, nil
}

func (l *Line) leaveOut(kind string, ring []Point) {
	a := Area{Kind: kind, Km2: math.Abs(signedKm2(ring)), LineKm: math.Inf(1)}
	for _, p := range ring {
		_, km := nearest(l.Points, p)
		a.LineKm = min(a.LineKm, km)
		a.Middle = Point{a.Middle[0] + p[0]/float64(len(ring)), a.Middle[1] + p[1]/float64(len(ring))}
	}
	l.LeftOut = append(l.LeftOut, a)
}

// withoutLoops removes the loops that form where two segments of a line cross or touch, because left and right are
// undefined there.
func withoutLoops(ps []Point) (line []Point, loops [][]Point) {
	for _, p := range ps {
		if i := slices.Index(line, p); i >= 0 && i+1 < len(line) {
			loops, line = append(loops, slices.Clone(line[i:])), line[:i+1]
			continue
		}
		for i := 0; i+2 < len(line); i++ {
			if touch(line[i], line[i+1], line[len(line)-1], p) {
				loops = append(loops, slices.Clone(line[i+1:]))
				line, i = line[:i+1], -1
			}
		}
		if len(line) == 0 || line[len(line)-1] != p {
			line = append(line, p)
		}
	}
	return line, loops
}

func touch(a, b, c, d Point) bool {
	for k := range 2 {
		if max(a[k], b[k]) < min(c[k], d[k]) || max(c[k], d[k]) < min(a[k], b[k]) {
			return false
		}
	}
	return side(a, b, c)*side(a, b, d) <= 0 && side(c, d, a)*side(c, d, b) <= 0
}

// side returns a positive number if r lies left of the line from p to q. The float64 conversions stop the compiler from
// using a fused multiply-add, whose rounding would make the result nonzero for r == q.
func side(p, q, r Point) float64 {
	return float64((q[0]-p[0])*(r[1]-p[1])) - float64((q[1]-p[1])*(r[0]-p[0]))
}

const kmPerDegree = 111.2

func km(a, b Point) float64 {
	return kmPerDegree * math.Hypot((a[0]-b[0])*math.Cos((a[1]+b[1])*math.Pi/360), a[1]-b[1])
}

func nearest(ps []Point, to Point) (index int, distance float64) {
	distance = math.Inf(1)
	for i, p := range ps {
		if kmPerDegree*math.Abs(p[1]-to[1]) < distance && km(p, to) < distance {
			index, distance = i, km(p, to)
		}
	}
	return index, distance
}

func length(ps []Point) (sum float64) {
	for i := 1; i < len(ps); i++ {
		sum += km(ps[i-1], ps[i])
	}
	return sum
}

// signedKm2 returns the area of a ring, positive if it runs anticlockwise.
func signedKm2(ring []Point) (area float64) {
	for i, p := range ring {
		q := ring[(i+1)%len(ring)]
		area += (p[0] - q[0]) * (math.Sin(p[1]*math.Pi/180) + math.Sin(q[1]*math.Pi/180))
	}
	return area * kmPerDegree * kmPerDegree * 90 / math.Pi
}
