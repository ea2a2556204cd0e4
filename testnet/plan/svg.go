package plan

import (
	"bytes"
	"fmt"
	"math"

	"truceline/publish/maps/svgmap"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// The layout of the SVG page, in pixels.
const (
	pageWidth, margin = 1200.0, 40.0
	mapTop, mapHeight = 100.0, 640.0
	stripLeft         = 110.0
	stripHeight       = 26.0
)

// The colours differ in lightness too, for readers who cannot tell red from green.
const (
	colourRight     = "#9ecae1"
	colourUndecided = "#e69f00"
	colourMissed    = "#8c1515"
)

// drawing is the SVG document around the map.
type drawing struct{ bytes.Buffer }

func (d *drawing) printf(format string, args ...any) { fmt.Fprintf(d, format+"\n", args...) }

func (d *drawing) text(x, y float64, attributes, text string) {
	d.printf(`<text x="%.1f" y="%.1f" %s>%s</text>`, x, y, attributes, svgmap.Escape(text))
}

// projection returns a map projection that fits the line and a border of 10 km. The map's height shrinks to fit a line
// that runs from west to east.
func projection(stops []treaty.Stop) svgmap.Projection {
	const borderM = 10_000
	var shown []treaty.Position
	for _, s := range stops {
		shown = append(shown, s.At)
	}
	p := svgmap.Fit(shown, pageWidth, mapHeight, 1)
	widthM, heightM := 0.0, 0.0
	for _, at := range shown {
		x, y := p.Point(at)
		widthM, heightM = max(widthM, (2*x-p.Width)/p.Scale+2*borderM), max(heightM, (2*y-p.Height)/p.Scale+2*borderM)
	}
	p.Scale = min((pageWidth-3*margin)/widthM, mapHeight/heightM)
	p.Height = math.Round(heightM*p.Scale + 2*margin)
	return p
}

// SVG returns a map of the microphones, the shots and the proposed extra sensors, above a chart of the results along
// the line.
func (r *Report) SVG() []byte {
	d := new(drawing)
	c := svgmap.New(projection(r.field.stops))
	stripsTop := mapTop + c.Height + 40
	height := stripsTop + float64(len(trial.Weapons))*(stripHeight+6) + 40
	d.printf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %.0f %.0f" font-family="sans-serif" font-size="13">`,
		pageWidth, height)
	title := fmt.Sprintf("%s: %d microphones on %d km", r.field.Accord.Name, r.Microphones, r.Km)
	d.printf(`<title>%s</title><rect width="100%%" height="100%%" fill="white"/>`, svgmap.Escape(title))
	d.text(margin, 40, `font-size="20"`, title)
	d.legend()
	r.drawMap(c)
	d.printf("%s", c.Nested(mapTop, title))
	r.drawStrips(d, stripsTop)
	d.printf(`</svg>`)
	return d.Bytes()
}

func (d *drawing) legend() {
	x := margin
	for _, item := range []struct{ mark, text string }{
		{`<circle r="5" fill="` + colourRight + `"/>`, "right"},
		{`<circle r="5" fill="` + colourUndecided + `"/>`, "undecided"},
		{`<circle r="5" fill="` + colourMissed + `"/>`, "missed or wrong"},
		{`<rect x="-2" y="-2" width="4" height="4" fill="#444"/>`, "microphone"},
		{`<circle r="7" fill="none" stroke="black" stroke-width="1.5"/>`, "more microphones help, the most at 1"},
	} {
		d.printf(`<g transform="translate(%.0f 68)">%s</g>`, x+6, item.mark)
		d.text(x+18, 73, "", item.text)
		x += 50 + 7*float64(len(item.text))
	}
}

func (r *Report) drawMap(c *svgmap.Canvas) {
	f := r.field
	c.Terms(svgmap.Terms{Lines: svgmap.TermsAt(f.Accord, f.At).Lines})
	perKm := 1000 * c.Scale
	radius := min(4, max(1.2, perKm/3))
	drawShots := func(colour string, is func(trial.Count) bool) {
		for _, s := range r.shots {
			if x, y := c.Point(s.At); is(s.count) {
				c.Printf(`<circle cx="%.1f" cy="%.1f" r="%.1f" fill="%s"/>`, x, y, radius, colour)
			}
		}
	}
	drawShots(colourRight, func(c trial.Count) bool { return c.Right > 0 })
	for _, m := range f.microphones {
		if x, y := c.Point(m.At); y > 0 && y < c.Height {
			side := radius * 0.7
			c.Printf(`<rect x="%.1f" y="%.1f" width="%.1f" height="%.1[3]f" fill="#444"/>`, x-side/2, y-side/2, side)
		}
	}
	drawShots(colourUndecided, func(c trial.Count) bool { return c.Undecided > 0 })
	drawShots(colourMissed, func(c trial.Count) bool { return c.Missed+c.Wrong > 0 })
	labelM := 7500 + 18/perKm*1000 // outside the band in which shots are drawn
	for _, s := range r.Stretches {
		x1, y1 := c.Point(f.beside(s.FromKm, labelM))
		x2, y2 := c.Point(f.beside(s.FromKm, -7500))
		c.Printf(`<path d="M%.1f %.1fL%.1f %.1f" stroke="#999" stroke-width="0.7"/>`, x1, y1, x2, y2)
		x, y := c.Point(f.beside((s.FromKm+s.ToKm)/2, labelM))
		c.Text(x, y+4, `text-anchor="middle" font-size="11"`, s.Name())
	}
	for i, a := range r.Advice {
		middle := (a.FromKm + a.ToKm) / 2
		x, y := c.Point(f.beside(middle, 0))
		c.Printf(`<circle cx="%.1f" cy="%.1f" r="%.1f" fill="none" stroke="black" stroke-width="1.5"/>`, x, y,
			max(8, (a.ToKm-a.FromKm)/2*perKm))
		x, y = c.Point(f.beside(middle, -labelM))
		c.Text(x, y+5, `text-anchor="middle" font-weight="bold"`, fmt.Sprint(i+1))
	}
}

// roundBelow returns the largest of 1, 2, 5, 10, 20 and so on that is at most v, or 1.
func roundBelow(v float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(max(1, v))))
	for _, step := range []float64{5, 2} {
		if step*unit <= v {
			return step * unit
		}
	}
	return unit
}

// drawStrips draws one strip per weapon, with a stacked bar of the results in each piece of the line.
func (r *Report) drawStrips(d *drawing, top float64) {
	length := r.Stretches[len(r.Stretches)-1].ToKm
	at := func(km float64) float64 { return stripLeft + km/length*(pageWidth-margin-stripLeft) }
	d.text(margin, top-12, "", "Shares of the shots along the line")
	pieces := r.pieces()
	for weapon, w := range trial.Weapons {
		d.text(margin, top+stripHeight/2+4, "", w.Name)
		for _, p := range pieces {
			c, y := p.weapons[weapon], top
			for i, n := range []int{c.Shots - c.Right - c.Undecided, c.Undecided, c.Right} {
				if n == 0 {
					continue
				}
				h := stripHeight * float64(n) / float64(c.Shots)
				d.printf(`<rect x="%.1f" y="%.1f" width="%.1f" height="%.1f" fill="%s" shape-rendering="crispEdges"/>`,
					at(p.fromKm), y, at(p.toKm)-at(p.fromKm)+0.1, h,
					[]string{colourMissed, colourUndecided, colourRight}[i])
				y += h
			}
		}
		top += stripHeight + 6
	}
	for km, step := 0.0, roundBelow(length/8); km <= length; km += step {
		d.printf(`<path d="M%.1f %.1fv5" stroke="black"/>`, at(km), top-5)
		d.text(at(km), top+14, `text-anchor="middle"`, fmt.Sprintf("%g km", km))
	}
}
