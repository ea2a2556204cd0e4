package outline

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// scanRows is the number of parallels along which an outline is scanned.
const scanRows = 256

// A run is a part of a parallel between two edges of an outline. Its longitudes count from the outline's first position.
type run struct {
	latE7, westE7, eastE7 int64
	// `turns` is how often the outline winds around the run. A map program fills the run if that number is odd.
	turns int64
}

func (r run) length() int64  { return r.eastE7 - r.westE7 }
func (r run) isFilled() bool { return r.turns%2 != 0 }

func wrapLon(e7 int64) int64 { return (e7+540e7)%360e7 - 180e7 }

// scan calls visit with each run of a closed ring.
func scan(ring []treaty.Position, visit func(run)) {
	south, north := ring[0].LatE7, ring[0].LatE7
	for _, p := range ring {
		south, north = min(south, p.LatE7), max(north, p.LatE7)
	}
	type crossing struct{ lonE7, turn int64 }
	var crossings []crossing
	for row := range int64(scanRows) {
		lat := south + (north-south)*(2*row+1)/(2*scanRows)
		crossings = crossings[:0]
		for i, b := range ring[1:] {
			a, turn := ring[i], int64(1)
			if (a.LatE7 > lat) == (b.LatE7 > lat) {
				continue
			}
			if a.LatE7 > b.LatE7 { // both passes along a cut must round alike
				a, b, turn = b, a, -1
			}
			lon := wrapLon(a.LonE7-ring[0].LonE7) + wrapLon(b.LonE7-a.LonE7)*(lat-a.LatE7)/(b.LatE7-a.LatE7)
			crossings = append(crossings, crossing{lon, turn})
		}
		slices.SortFunc(crossings, func(a, b crossing) int { return cmp.Compare(a.lonE7, b.lonE7) })
		for i, turns := 1, int64(0); i < len(crossings); i++ {
			turns += crossings[i-1].turn
			visit(run{lat, crossings[i-1].lonE7, crossings[i].lonE7, turns})
		}
	}
}

// AreaRatio compares the area that a verdict would state for the ring `simplified` with the area that a map program
// fills for the closed ring `whole`. The result is in per cent. It is far from 100 if the outline crosses itself, has a
// hole outside its boundary, or is too intricate for the simplification.
func AreaRatio(simplified, whole []treaty.Position) int64 {
	var filled, enclosed int64
	scan(whole, func(r run) {
		if enclosed += r.turns * r.length(); r.isFilled() {
			filled += r.length()
		}
	})
	// Each factor compares like with like, so the spacing of the rows causes no error in a simple outline.
	exact := twiceArea(project(whole[0], whole))
	if filled == 0 || exact == 0 {
		return 0
	}
	ratio := 100 * enclosed / filled * twiceArea(project(whole[0], simplified)) / exact
	return max(ratio, -ratio)
}

// Sample returns up to n positions that are spread evenly over the ground inside a closed ring.
func Sample(ring []treaty.Position, n int64) (inside []treaty.Position) {
	var total, passed int64
	var runs []run
	scan(ring, func(r run) {
		if r.isFilled() {
			runs, total = append(runs, r), total+r.length()
		}
	})
	for i := int64(0); i < n && total > 0; i++ {
		// The varying offset keeps the positions from lining up where all rows have one length.
		at := total * (100*i + i*61%100) / (100 * n)
		for ; at >= passed+runs[0].length(); runs = runs[1:] {
			passed += runs[0].length()
		}
		lon := wrapLon(ring[0].LonE7 + runs[0].westE7 + at - passed)
		inside = append(inside, treaty.Position{LatE7: runs[0].latE7, LonE7: lon})
	}
	return inside
}
