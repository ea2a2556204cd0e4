package lint

import (
	"cmp"
	"math"

	"truceline/treaty"
)

// This file does geometry in the plane of longitude and latitude. Orientation tests are exact, because their products
// stay below 2^63 anywhere on Earth.

// orientation returns 1 if p is left of the directed line from a to b, -1 if it is right of it, and 0 if it is on it.
func orientation(a, b, p treaty.Position) int {
	return cmp.Compare((b.LonE7-a.LonE7)*(p.LatE7-a.LatE7), (b.LatE7-a.LatE7)*(p.LonE7-a.LonE7))
}

// segmentsMeet reports whether the segments ab and cd share a point.
func segmentsMeet(a, b, c, d treaty.Position) bool {
	if max(a.LonE7, b.LonE7) < min(c.LonE7, d.LonE7) || max(c.LonE7, d.LonE7) < min(a.LonE7, b.LonE7) ||
		max(a.LatE7, b.LatE7) < min(c.LatE7, d.LatE7) || max(c.LatE7, d.LatE7) < min(a.LatE7, b.LatE7) {
		return false
	}
	return orientation(a, b, c)*orientation(a, b, d) <= 0 && orientation(c, d, a)*orientation(c, d, b) <= 0
}

// selfCrossing looks for two non-adjacent segments of a line or ring that meet. It returns the index of each segment's
// first vertex.
func selfCrossing(ps []treaty.Position, ring bool) (x, y int, ok bool) {
	var legs []int // the first vertex of each segment of non-zero length
	for i := 1; i < len(ps); i++ {
		if ps[i].LatE7 != ps[i-1].LatE7 || ps[i].LonE7 != ps[i-1].LonE7 {
			legs = append(legs, i-1)
		}
	}
	for i, x := range legs {
		for k := i + 2; k < len(legs); k++ {
			if ring && i == 0 && k == len(legs)-1 {
				continue
			}
			if y := legs[k]; segmentsMeet(ps[x], ps[x+1], ps[y], ps[y+1]) {
				return x, y, true
			}
		}
	}
	return 0, 0, false
}

// segmentsCross reports whether the segments ab and cd cross, and do not merely touch.
func segmentsCross(a, b, c, d treaty.Position) bool {
	return segmentsMeet(a, b, c, d) && orientation(a, b, c)*orientation(a, b, d) < 0 &&
		orientation(c, d, a)*orientation(c, d, b) < 0
}

// linesCross reports whether two lines or rings cross. Ending on the other line, or running along it, is not crossing.
func linesCross(as, bs []treaty.Position) bool {
	for i := 1; i < len(as); i++ {
		for k := 1; k < len(bs); k++ {
			if segmentsCross(as[i-1], as[i], bs[k-1], bs[k]) {
				return true
			}
		}
	}
	return false
}

// inside reports whether p lies in a closed ring.
func inside(ring []treaty.Position, p treaty.Position) bool {
	in := false
	for i := 1; i < len(ring); i++ {
		a, b := ring[i-1], ring[i]
		if (a.LatE7 > p.LatE7) == (b.LatE7 > p.LatE7) {
			continue
		}
		if t := orientation(a, b, p); b.LatE7 > a.LatE7 && t > 0 || b.LatE7 < a.LatE7 && t < 0 {
			in = !in
		}
	}
	return in
}

// ringInside reports whether a ring lies wholly within another; edges may touch.
func ringInside(in, out []treaty.Position) bool {
	if len(out) == 0 {
		return false
	}
	for i, p := range in {
		on := false
		for k := 1; k < len(out); k++ {
			on = on || segmentsMeet(p, p, out[k-1], out[k])
		}
		if !on && !inside(out, p) {
			return false
		}
		if i > 0 {
			q := treaty.Position{LatE7: (p.LatE7 + in[i-1].LatE7) / 2, LonE7: (p.LonE7 + in[i-1].LonE7) / 2}
			if !on && !inside(out, q) {
				return false
			}
		}
	}
	return true
}

// signedDistanceM returns the distance from a line to p in metres, accurate to about 1 %. It is positive on the left.
func signedDistanceM(line []treaty.Position, p treaty.Position) float64 {
	const metre = 6_371_000 * math.Pi / 180 / 1e7
	scale := math.Cos(float64(p.LatE7) / 1e7 * math.Pi / 180)
	best, off, side := math.Inf(1), 0.0, 1
	for i := 1; i < len(line); i++ {
		a, b := line[i-1], line[i]
		bx, by := float64(b.LonE7-a.LonE7)*metre*scale, float64(b.LatE7-a.LatE7)*metre
		px, py := float64(p.LonE7-a.LonE7)*metre*scale, float64(p.LatE7-a.LatE7)*metre
		l2 := bx*bx + by*by
		if l2 == 0 {
			continue
		}
		u := min(1, max(0, (px*bx+py*by)/l2))
		d := math.Hypot(px-u*bx, py-u*by)
		o := math.Abs(px*by-py*bx) / math.Sqrt(l2)
		// If the nearest point of the line is a vertex, two segments are equally near, and may disagree about the side
		// on which p lies. Use the segment whose straight extension passes further from p.
		if d < best-1e-6 || d < best+1e-6 && o > off {
			best, off, side = min(best, d), o, orientation(a, b, p)
		}
	}
	if side < 0 {
		return -best
	}
	return best
}
