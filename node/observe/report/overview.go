package report

import (
	"math"
	"slices"
	"strings"

	"truceline/internal/basemap"
	"truceline/internal/gazetteer"
	"truceline/internal/svgmap"
	"truceline/internal/words"
	"truceline/treaty"
)

// Overview is a map of the line, with a circle for each party and village.
type Overview struct {
	Accord   *treaty.Accord
	At       treaty.Time
	Places   *gazetteer.List
	Villages []Village           // the largest first; without any the map shows the whole line
	Hatched  [][]treaty.Position // parts of the line that are poorly covered
	Numbered []treaty.Position   // places marked 1, 2, 3 and so on
}

// Document returns the map as an SVG file, with a caption and the credits.
func (m *Overview) Document(w *words.Words, caption string) string {
	return string(m.draw(w).Document(m.Accord.Name, caption, strings.SplitAfter(w.Text("map.sources"), ". ")...))
}

// SVG returns the map for a page, which must show the credits.
func (m *Overview) SVG(w *words.Words) string { return m.draw(w).SVG(w.Text("map.label")) }

func (m *Overview) draw(w *words.Words) *svgmap.Canvas {
	terms := svgmap.TermsAt(m.Accord.In(w.Code), max(m.At, m.Accord.Founded))
	var shown []treaty.Position
	for _, v := range m.Villages {
		shown = append(shown, svgmap.Degrees(v.Lat, v.Lon))
	}
	if shown == nil {
		shown = terms.Vertices()
	}
	c := svgmap.New(svgmap.Fit(shown, 800, 620, 40_000))
	c.Shapes(basemap.Detailed())
	c.Terms(terms)
	for _, part := range m.Hatched {
		c.Printf(`<path class="unheard" d="%s" fill="none" stroke="%s" stroke-dasharray="1.5 4" stroke-width="22"/>`,
			c.Path(part), svgmap.Grey)
	}
	if m.Accord.Exercise {
		c.Stamp(w.Text("exercise"))
	}
	m.drawVillages(c)
	for i, p := range m.Numbered {
		x, y := c.Point(p)
		c.Count(x, y, 9, -1, i+1)
	}
	c.PartyNames(terms)
	c.Settlements(m.Places, w.Code, 45)
	return c
}

// drawVillages merges a party's overlapping circles, so that the visible counts add up.
func (m *Overview) drawVillages(c *svgmap.Canvas) {
	type circle struct {
		Village
		x, y float64
	}
	var all []circle
	most := 30
	for _, v := range m.Villages {
		x, y := c.Point(svgmap.Degrees(v.Lat, v.Lon))
		i := slices.IndexFunc(all, func(o circle) bool { return o.Party == v.Party && math.Hypot(o.x-x, o.y-y) < 30 })
		if i < 0 {
			i, all = len(all), append(all, circle{v, x, y})
		} else {
			all[i].Count += v.Count
		}
		most = max(most, all[i].Count)
	}
	radius := func(o circle) float64 { return max(9, 26*math.Sqrt(float64(o.Count)/float64(most))) }
	for _, o := range all {
		c.Count(o.x, o.y, radius(o), o.Party, o.Count)
	}
	for _, o := range all {
		x, y := c.Point(svgmap.Degrees(o.TownLat, o.TownLon))
		if !c.Label(o.Name, x, y, 0, true) {
			c.Label(o.Name, o.x, o.y, radius(o), true)
		}
	}
}
