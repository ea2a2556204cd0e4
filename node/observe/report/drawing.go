package report

import (
	"fmt"
	"html"
	"math"
	"strings"

	"truceline/internal/words"
	"truceline/treaty"
)

// The map of a dossier, in SVG units. It keeps its colours on paper and on dark screens.
const (
	mapWidth, mapHeight = 640.0, 380.0
	metresPerDegree     = 111_195.0
)

// plan puts places on the map: the act in the middle, north up, metres alike on both axes.
type plan struct {
	middle treaty.Position
	shrink float64 // of a degree of longitude against one of latitude
	scale  float64 // units a metre

	width, height float64
}

func (p *plan) at(q treaty.Position) (x, y float64) {
	east := q.LonE7 - p.middle.LonE7
	if east > 180e7 { // the short way around
		east -= 360e7
	} else if east < -180e7 {
		east += 360e7
	}
	return p.width/2 + float64(east)/1e7*p.shrink*metresPerDegree*p.scale,
		p.height/2 - float64(q.LatE7-p.middle.LatE7)/1e7*metresPerDegree*p.scale
}

func (p *plan) path(ps []treaty.Position) string {
	var b strings.Builder
	for i, q := range ps {
		x, y := p.at(q)
		fmt.Fprintf(&b, "%c%.1f %.1f", "ML"[min(i, 1)], x, y)
	}
	return b.String()
}

// drawing is a small map around the act: the contact line of its time and whose side is which, zones, towns, the
// path of a flight, and how uncertain the place is.
func (d *Dossier) drawing(w *words.Words) string {
	v, a := d.Verdict, d.Net.Accord
	p := fitted([]treaty.Position{v.Position}, mapWidth, mapHeight, mapWidth)
	var line []treaty.Position
	var borders [][]treaty.Position
	for _, l := range a.Lines {
		switch {
		case l.From > v.Time || l.Until != 0 && v.Time >= l.Until:
		case l.BorderOf != "":
			borders = append(borders, l.Vertices)
		default:
			line = l.Vertices
		}
	}
	near, left, away := p.nearest(line)
	// metres to the upper edge: a town is seldom farther
	reach := min(max(1.5*away, 4*float64(d.Uncertainty), 8_000), 60_000)
	p.scale = mapHeight / 2 / reach
	c := &canvas{plan: p}
	put := c.put
	put(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %g %g" class="land" role="img" aria-label="%s">`, mapWidth, mapHeight,
		html.EscapeString(w.Text("map.label")))
	put(`<rect width="%g" height="%g" fill="#f5f4ef" stroke="#888"/>`, mapWidth, mapHeight)
	c.water()
	c.claim(box{mapWidth/2 - 10, mapHeight/2 - 10, mapWidth/2 + 10, mapHeight/2 + 10})
	for _, z := range a.Zones {
		if z.Ring != nil && z.From <= v.Time && (z.Until == 0 || v.Time < z.Until) {
			put(`<path d="%sZ" fill="#c60" fill-opacity="0.08" stroke="#c60"/>`, p.path(z.Ring))
		}
	}
	for _, border := range borders {
		put(`<path d="%s" fill="none" stroke="#111" stroke-width="1.5"/>`, p.path(border))
	}
	if v.Flight != nil && len(v.Flight.Path) > 0 {
		put(`<marker id="arrow" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="5" markerHeight="5" orient="auto">` +
			`<path d="M0 0l8 4l-8 4z" fill="#b00"/></marker>`)
		put(`<path d="%s" fill="none" stroke="#b00" stroke-width="2" marker-end="url(#arrow)"/>`, p.path(v.Flight.Path))
	}
	if line != nil {
		put(`<path d="%s" fill="none" stroke="#111" stroke-width="2.5" stroke-dasharray="9 5"/>`, p.path(line))
		if away < reach {
			x, y := mapWidth/2+near[0]*p.scale, mapHeight/2-near[1]*p.scale
			for i, side := range []float64{1, -1} {
				lx := min(max(x+side*left[0]*110-left[1]*150, 90), mapWidth-90)
				ly := min(max(y-side*left[1]*60-left[0]*90, 34), mapHeight-40)
				c.claim(box{lx - 80, ly - 14, lx + 80, ly + 4})
				put(`<text class="party side-%d" x="%.1f" y="%.1f" text-anchor="middle">%s</text>`, i, lx, ly,
					html.EscapeString(a.In(w.Code).Parties[i].Name))
			}
		}
	}
	put(`<circle cx="%g" cy="%g" r="%.1f" class="region" fill-opacity="0.12" stroke="#b00"/>`, mapWidth/2, mapHeight/2, max(float64(d.Uncertainty)*p.scale, 2))
	put(`<path d="M%g %gh16m-8 -8v16" stroke="#b00" stroke-width="2.5"/>`, mapWidth/2-8, mapHeight/2)
	c.towns(w, d.Places, 20)
	c.scaleBar()
	put(`<text x="%g" y="24" text-anchor="end">N ↑</text></svg>`, mapWidth-14)
	return c.text.String()
}

// nearest is the point of a line next to the middle, in metres east and north of it, the direction to the line's left
// there, and how far away it is.
func (p *plan) nearest(line []treaty.Position) (near, left [2]float64, away float64) {
	away = math.Inf(1)
	for i := 1; i < len(line); i++ {
		ax, ay := p.at(line[i-1])
		bx, by := p.at(line[i])
		ax, ay, bx, by = ax-p.width/2, p.height/2-ay, bx-p.width/2, p.height/2-by
		dx, dy := bx-ax, by-ay
		long := math.Hypot(dx, dy)
		if long == 0 {
			continue
		}
		t := min(max(-(ax*dx+ay*dy)/long/long, 0), 1)
		x, y := ax+t*dx, ay+t*dy
		if far := math.Hypot(x, y); far < away {
			near, left, away = [2]float64{x, y}, [2]float64{-dy / long, dx / long}, far
		}
	}
	if math.IsInf(away, 1) {
		away = 0
	}
	return near, left, away
}
