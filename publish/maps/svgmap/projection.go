// Package svgmap draws maps as SVG, with north up and the same scale on both axes.
//
// Projection and Layout are geometry without markup. Released case pages depend on their exact results, which the
// golden files of publish/briefing check. Everything else in the package may change.
package svgmap

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"truceline/publish/maps/basemap"
	"truceline/treaty"
)

const metresPerDegree = 111_195.0

// Projection is an equirectangular projection onto a rectangle of SVG units.
type Projection struct {
	Width, Height float64
	Scale         float64 // units per metre
	centre        treaty.Position
	cosLat        float64
}

// Degrees returns the position at a latitude and a longitude.
func Degrees(lat, lon float64) treaty.Position {
	return treaty.Position{LatE7: int64(math.Round(lat * 1e7)), LonE7: int64(math.Round(lon * 1e7))}
}

// Fit returns a projection that shows all positions with a margin, and is at least minWidthM wide.
func Fit(positions []treaty.Position, width, height, minWidthM float64) Projection {
	p := Projection{Width: width, Height: height, cosLat: 1, Scale: width / minWidthM}
	if len(positions) == 0 {
		return p
	}
	low, high := positions[0], positions[0]
	for _, q := range positions {
		low.LatE7, low.LonE7 = min(low.LatE7, q.LatE7), min(low.LonE7, q.LonE7)
		high.LatE7, high.LonE7 = max(high.LatE7, q.LatE7), max(high.LonE7, q.LonE7)
	}
	p.centre = treaty.Position{LatE7: (low.LatE7 + high.LatE7) / 2, LonE7: (low.LonE7 + high.LonE7) / 2}
	p.cosLat = max(math.Cos(float64(p.centre.LatE7)/1e7*math.Pi/180), 0.05)
	widthM := float64(high.LonE7-low.LonE7) / 1e7 * metresPerDegree * p.cosLat
	heightM := float64(high.LatE7-low.LatE7) / 1e7 * metresPerDegree
	p.Scale = min(p.Scale, width/(1.35*widthM+1), height/(1.35*heightM+1))
	return p
}

// Point projects a position, the short way around the Earth.
func (p Projection) Point(q treaty.Position) (x, y float64) {
	east := q.LonE7 - p.centre.LonE7
	if east > 180e7 {
		east -= 360e7
	} else if east < -180e7 {
		east += 360e7
	}
	return p.Width/2 + float64(east)/1e7*p.cosLat*metresPerDegree*p.Scale,
		p.Height/2 - float64(q.LatE7-p.centre.LatE7)/1e7*metresPerDegree*p.Scale
}

// Position is the inverse of Point.
func (p Projection) Position(x, y float64) treaty.Position {
	return treaty.Position{
		LatE7: p.centre.LatE7 + int64((p.Height/2-y)/p.Scale/metresPerDegree*1e7),
		LonE7: p.centre.LonE7 + int64((x-p.Width/2)/p.Scale/metresPerDegree/p.cosLat*1e7),
	}
}

// Corners returns the south-western and the north-eastern corner.
func (p Projection) Corners() (low, high basemap.Place) {
	a, b := p.Position(0, p.Height), p.Position(p.Width, 0)
	return basemap.Place{LatE7: a.LatE7, LonE7: a.LonE7}, basemap.Place{LatE7: b.LatE7, LonE7: b.LonE7}
}

// Bounds returns the edges in degrees.
func (p Projection) Bounds() (south, west, north, east float64) {
	south, west = p.Position(0, p.Height).Degrees()
	north, east = p.Position(p.Width, 0).Degrees()
	return south, west, north, east
}

// Path returns the path data of a polyline.
func (p Projection) Path(line []treaty.Position) string {
	var b strings.Builder
	for i, q := range line {
		x, y := p.Point(q)
		fmt.Fprintf(&b, "%c%.1f %.1f", "ML"[min(i, 1)], x, y)
	}
	return b.String()
}

// CoarsePath returns the path data of a shape with a vertex every few units. An area is clamped to the map.
func (p Projection) CoarsePath(s basemap.Shape) string {
	var b strings.Builder
	lastX, lastY := math.Inf(1), 0.0
	for _, q := range s.Places {
		x, y := p.Point(treaty.Position{LatE7: q.LatE7, LonE7: q.LonE7})
		if s.Area {
			x, y = min(max(x, -30), p.Width+30), min(max(y, -30), p.Height+30)
		}
		step := 4.0
		if x <= -30 || y <= -30 || x >= p.Width+30 || y >= p.Height+30 {
			step = 25
		}
		if math.Hypot(x-lastX, y-lastY) >= step {
			fmt.Fprintf(&b, "%c%.0f %.0f", "ML"[min(b.Len(), 1)], x, y)
			lastX, lastY = x, y
		}
	}
	return b.String()
}

// LeftOf returns the SVG path data of the land on the left of a line. The path follows the line, extends it straight at
// both ends, and closes with an arc far outside the map.
func (p Projection) LeftOf(line []treaty.Position) string {
	radius := 4e6*p.Scale + 1e4
	heading := func(from, to treaty.Position) float64 {
		x0, y0 := p.Point(from)
		x1, y1 := p.Point(to)
		return math.Atan2(y0-y1, x1-x0)
	}
	last := len(line) - 1
	end, start := heading(line[last-1], line[last]), heading(line[1], line[0])
	turn := cmp.Or(math.Mod(start-end+4*math.Pi, 2*math.Pi), 2*math.Pi)
	d := p.Path(line)
	for i := range 17 {
		x, y := p.Width/2, p.Height/2
		if i == 0 || i == 16 {
			x, y = p.Point(line[last-last*i/16])
		}
		angle := end + turn*float64(i)/16
		d += fmt.Sprintf("L%.0f %.0f", x+radius*math.Cos(angle), y-radius*math.Sin(angle))
	}
	return d + "Z"
}

// Nearest returns the point of a line that is nearest to the map's centre, in metres east and north of the centre. It
// also returns the unit vector that points to the left of the line at that point. Both results are zero for an empty
// line.
func (p Projection) Nearest(line []treaty.Position) (pointM, left [2]float64) {
	p.Scale = 1
	least := math.Inf(1)
	for i := 1; i < len(line); i++ {
		ax, ay := p.Point(line[i-1])
		bx, by := p.Point(line[i])
		ax, ay, bx, by = ax-p.Width/2, p.Height/2-ay, bx-p.Width/2, p.Height/2-by
		dx, dy := bx-ax, by-ay
		length := math.Hypot(dx, dy)
		if length == 0 {
			continue
		}
		t := min(max(-(ax*dx+ay*dy)/length/length, 0), 1)
		x, y := ax+t*dx, ay+t*dy
		if distance := math.Hypot(x, y); distance < least {
			pointM, left, least = [2]float64{x, y}, [2]float64{-dy / length, dx / length}, distance
		}
	}
	return pointM, left
}

// RoundDistance chooses the distance for a scale bar: the longest round distance that fits into maxUnits. It returns
// that distance in SVG units, and its label.
func (p Projection) RoundDistance(maxUnits float64) (units float64, label string) {
	metres := math.Pow(10, math.Floor(math.Log10(maxUnits/p.Scale)))
	for _, k := range []float64{5, 2} {
		if k*metres*p.Scale <= maxUnits {
			metres *= k
			break
		}
	}
	if metres >= 1000 {
		return metres * p.Scale, fmt.Sprintf("%g km", metres/1000)
	}
	return metres * p.Scale, fmt.Sprintf("%g m", metres)
}
