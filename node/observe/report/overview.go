package report

import (
	"cmp"
	"fmt"
	"html"
	"math"
	"slices"
	"strings"

	"truceline/internal/basemap"
	"truceline/internal/gazetteer"
	"truceline/internal/words"
	"truceline/treaty"
)

// Overview is a map of the line, with a circle for each party and village. It needs the classes of FrontStyle.
type Overview struct {
	Accord   *treaty.Accord
	At       treaty.Time
	Places   *gazetteer.List
	Villages []Village           // the largest first; without any the map shows the whole line
	Hatched  [][]treaty.Position // parts of the line that are poorly covered
	Numbered []treaty.Position   // places marked 1, 2, 3 and so on
}

func position(lat, lon float64) treaty.Position {
	return treaty.Position{LatE7: int64(math.Round(lat * 1e7)), LonE7: int64(math.Round(lon * 1e7))}
}

// Document returns the map as an SVG file, with its style, a caption and the credit.
func (m *Overview) Document(w *words.Words, caption string) string {
	return fmt.Sprintf(`<svg xmlns="http://www.w3.org/2000/svg" class="land" viewBox="0 0 800 670"><style>%s</style>`+
		`<rect width="800" height="670" fill="#f5f4ef"/><svg height="620">%s</svg><text x="14" y="640">%s</text>`+
		`<text x="14" y="660" style="font-size: 10px">%s</text></svg>`,
		FrontStyle, m.SVG(w), html.EscapeString(caption), html.EscapeString(w.Text("map.sources")))
}

// SVG draws the map.
func (m *Overview) SVG(w *words.Words) string {
	var lines []treaty.Line
	var shown []treaty.Position
	for _, l := range m.Accord.Lines {
		if inForce(l.From, l.Until, max(m.At, m.Accord.Founded)) {
			lines, shown = append(lines, l), append(shown, l.Vertices...)
		}
	}
	if len(m.Villages) > 0 {
		shown = nil
	}
	for _, v := range m.Villages {
		shown = append(shown, position(v.Lat, v.Lon))
	}
	c := &canvas{plan: fitted(shown, 800, 620, 40_000)}
	c.put(`<svg xmlns="http://www.w3.org/2000/svg" class="land" viewBox="0 0 800 620" role="img" aria-label="%s">`,
		html.EscapeString(w.Text("map.label")))
	c.water()
	for i := range lines {
		m.line(c, &lines[i], i)
	}
	for _, z := range m.Accord.Zones {
		if z.Ring != nil && inForce(z.From, z.Until, m.At) {
			c.put(`<path class="zone" d="%sZ"/>`, c.path(z.Ring))
		}
	}
	for _, part := range m.Hatched {
		c.put(`<path class="unheard" d="%s"/>`, c.path(part))
	}
	if m.Accord.Exercise {
		width := 20 + 10*len([]rune(w.Text("exercise")))
		c.claim(box{0, 0, float64(width + 10), 36})
		c.put(`<g class="stamp"><rect x="10" y="10" width="%d" height="24" rx="3"/><text x="20" y="27">%s</text></g>`, width, w.Text("exercise"))
	}
	m.circles(c)
	for i, p := range m.Numbered {
		x, y := c.at(p)
		c.put(`<g class="count side-none" transform="translate(%.0f %.0f)"><circle r="9"/><text y="4">%d</text></g>`, x, y, i+1)
	}
	if len(lines) > 0 {
		m.sides(c, w, lines[0].Vertices)
	}
	c.towns(w, m.Places, 45)
	c.scaleBar()
	c.put(`</svg>`)
	return c.text.String()
}

// line draws a line, and the withdrawal zones along it on the side of the party that they bind.
func (m *Overview) line(c *canvas, l *treaty.Line, number int) {
	d := c.path(l.Vertices)
	for i, z := range m.Accord.Zones {
		if z.Band == nil || l.BorderOf != "" || !inForce(z.From, z.Until, m.At) {
			continue
		}
		side, clip := "none", ""
		if party := m.Accord.Party(z.Party); party >= 0 {
			vertices := slices.Clone(l.Vertices)
			if party == 1 {
				slices.Reverse(vertices)
			}
			side, clip = fmt.Sprint(party), fmt.Sprintf(` clip-path="url(#left-%d-%d)"`, number, i)
			c.put(`<clipPath id="left-%d-%d"><path d="%s"/></clipPath>`, number, i, c.leftOf(vertices))
		}
		c.put(`<path class="strip side-%s" d="%s" stroke-width="%.1f"%s/>`, side, d, float64(z.Band.ToMm)/500*c.scale, clip)
	}
	c.put(`<path class="contact" d="%s"/>`, d)
}

// sides writes each party's name on its side of the line.
func (m *Overview) sides(c *canvas, w *words.Words, line []treaty.Position) {
	unscaled := plan{middle: c.middle, shrink: c.shrink, scale: 1, width: c.width, height: c.height}
	near, left, _ := unscaled.nearest(line)
	for i, sign := range []float64{1, -1} {
		p := m.Accord.In(w.Code).Parties[i]
		text := string(p.Code) + " · " + p.Name
		half := 5.5 * float64(len([]rune(text)))
		for _, away := range []float64{190, 140, 240, 90} {
			x := min(max(c.width/2+near[0]*c.scale+sign*left[0]*away*1.4, half+10), c.width-half-10)
			y := min(max(c.height/2-near[1]*c.scale-sign*left[1]*away, 60), c.height-50)
			if c.claim(box{x - half, y - 14, x + half, y + 4}) {
				c.put(`<text class="party side-%d" x="%.0f" y="%.0f" text-anchor="middle">%s</text>`, i, x, y, html.EscapeString(text))
				break
			}
		}
	}
}

// circles draws the counts. One party's circles that would cover each other become one, so that they still add up.
func (m *Overview) circles(c *canvas) {
	type circle struct {
		Village
		x, y float64
	}
	var all []circle
	most := 30
	radius := func(n int) float64 { return max(9, 26*math.Sqrt(float64(n)/float64(most))) }
	for _, v := range m.Villages {
		x, y := c.at(position(v.Lat, v.Lon))
		i := slices.IndexFunc(all, func(o circle) bool { return o.Party == v.Party && math.Hypot(o.x-x, o.y-y) < 30 })
		if i < 0 {
			i, all = len(all), append(all, circle{v, x, y})
		} else {
			all[i].Count += v.Count
		}
		most = max(most, all[i].Count)
	}
	for _, o := range all {
		r := radius(o.Count)
		c.taken = append(c.taken, box{o.x - r, o.y - r, o.x + r, o.y + r})
	}
	for _, o := range all {
		x, y := c.at(position(o.TownLat, o.TownLon))
		if o.Name != "" && !c.named[o.Name] && !c.label("named", o.Name, x, y, 0) {
			c.label("named", o.Name, o.x, o.y, radius(o.Count))
		}
		c.put(`<g class="count side-%d" transform="translate(%.0f %.0f)"><circle r="%.1f"/><text y="4">%d</text></g>`,
			o.Party, o.x, o.y, radius(o.Count), o.Count)
	}
}

// canvas is an SVG drawing that keeps its labels apart.
type canvas struct {
	*plan
	text  strings.Builder
	taken []box
	named map[string]bool
}

type box struct{ left, top, right, bottom float64 }

func (c *canvas) put(format string, args ...any) { fmt.Fprintf(&c.text, format+"\n", args...) }

// claim reserves a box if it is free and on the map.
func (c *canvas) claim(b box) bool {
	if b.left < 0 || b.top < 0 || b.right > c.width || b.bottom > c.height || slices.ContainsFunc(c.taken, func(o box) bool {
		return b.right > o.left && b.left < o.right && b.bottom > o.top && b.top < o.bottom
	}) {
		return false
	}
	c.taken = append(c.taken, b)
	return true
}

// label writes a name beside a dot, or beside a circle of a radius, if there is room.
func (c *canvas) label(class, name string, x, y, radius float64) bool {
	width, gap := 7.6*float64(len([]rune(name))), radius+6
	for _, at := range [][2]float64{{gap, 4}, {-gap - width, 4}, {-width / 2, -gap - 3}, {-width / 2, gap + 12}} {
		if !c.claim(box{x + at[0], y + at[1] - 12, x + at[0] + width, y + at[1] + 3}) {
			continue
		}
		dot := ""
		if radius == 0 {
			dot = `<circle r="2.2"/>`
		}
		c.put(`<g class="%s" transform="translate(%.0f %.0f)">%s<text x="%.0f" y="%.0f">%s</text></g>`, class, x, y, dot, at[0], at[1],
			html.EscapeString(name))
		if c.named == nil {
			c.named = map[string]bool{}
		}
		c.named[name] = true
		return true
	}
	return false
}

// corners returns the south-western and the north-eastern corner.
func (p *plan) corners() (low, high basemap.Place) {
	up, across := int64(p.height/2/p.scale/metresPerDegree*1e7), int64(p.width/2/p.scale/metresPerDegree/p.shrink*1e7)
	return basemap.Place{LatE7: p.middle.LatE7 - up, LonE7: p.middle.LonE7 - across},
		basemap.Place{LatE7: p.middle.LatE7 + up, LonE7: p.middle.LonE7 + across}
}

// water draws seas, lakes, rivers and borders. A hole in an area is another ring of the same path.
func (c *canvas) water() {
	paths := map[string]string{}
	for _, s := range basemap.Detailed().Within(c.corners()).Shapes {
		ps := make([]treaty.Position, len(s.Places))
		for i, at := range s.Places {
			ps[i] = treaty.Position{LatE7: at.LatE7, LonE7: at.LonE7}
		}
		class := "border"
		if s.Kind == basemap.Water {
			class = map[bool]string{true: "water", false: "river"}[s.Area]
		}
		if d := c.roughPath(ps, s.Area); strings.Count(d, "L") > 1 {
			paths[class] += d
		}
	}
	for _, class := range []string{"water", "river", "border"} {
		if paths[class] != "" {
			c.put(`<path class="%s" d="%s"/>`, class, paths[class])
		}
	}
}

// roughPath is a path with a vertex every few units. An area is pressed to the edges of the map.
func (p *plan) roughPath(ps []treaty.Position, area bool) string {
	var b strings.Builder
	lastX, lastY := math.Inf(1), 0.0
	for _, q := range ps {
		x, y := p.at(q)
		step := 4.0
		if area {
			x, y = min(max(x, -30), p.width+30), min(max(y, -30), p.height+30)
		}
		if x <= -30 || y <= -30 || x >= p.width+30 || y >= p.height+30 {
			step = 25
		}
		if math.Hypot(x-lastX, y-lastY) >= step {
			fmt.Fprintf(&b, "%c%.0f %.0f", "ML"[min(b.Len(), 1)], x, y)
			lastX, lastY = x, y
		}
	}
	return b.String()
}

// towns names up to most settlements, the largest first, each with room around it.
func (c *canvas) towns(w *words.Words, places *gazetteer.List, most int) {
	low, high := c.corners()
	towns := places.Within(float64(low.LatE7)/1e7, float64(low.LonE7)/1e7, float64(high.LatE7)/1e7, float64(high.LonE7)/1e7)
	slices.SortStableFunc(towns, func(a, b *gazetteer.Town) int { return cmp.Compare(b.People, a.People) })
	var dots [][2]float64
	for _, t := range towns[:min(len(towns), 20*most)] {
		x, y := c.at(position(t.Lat, t.Lon))
		crowded := slices.ContainsFunc(dots, func(d [2]float64) bool { return math.Abs(d[0]-x) < 90 && math.Abs(d[1]-y) < 35 })
		class := map[bool]string{true: "named", false: "town"}[len(dots) < 4 && t.People >= 5000]
		if len(dots) < most && !crowded && !c.named[t.NameIn(w.Code)] && c.label(class, t.NameIn(w.Code), x, y, 0) {
			dots = append(dots, [2]float64{x, y})
		}
	}
}

func (c *canvas) scaleBar() {
	step := math.Pow(10, math.Floor(math.Log10(160/c.scale)))
	for _, k := range []float64{5, 2} {
		if k*step*c.scale <= 160 {
			step *= k
			break
		}
	}
	length := fmt.Sprintf("%g m", step)
	if step >= 1000 {
		length = fmt.Sprintf("%g km", step/1000)
	}
	c.put(`<path class="scale" d="M14 %gv6h%.1fv-6"/><text x="%.0f" y="%g">%s</text>`, c.height-20, step*c.scale, 22+step*c.scale,
		c.height-13, length)
}

// leftOf returns the outline of the land on the left of a line: the line, continued straight at both ends, and an arc
// far beyond the map.
func (p *plan) leftOf(line []treaty.Position) string {
	far := 4e6*p.scale + 1e4
	heading := func(from, to treaty.Position) float64 {
		x0, y0 := p.at(from)
		x1, y1 := p.at(to)
		return math.Atan2(y0-y1, x1-x0)
	}
	last := len(line) - 1
	end, start := heading(line[last-1], line[last]), heading(line[1], line[0])
	turn := cmp.Or(math.Mod(start-end+4*math.Pi, 2*math.Pi), 2*math.Pi)
	d := p.path(line)
	for i := range 17 {
		x, y := p.width/2, p.height/2
		if i == 0 || i == 16 {
			x, y = p.at(line[last-last*i/16])
		}
		angle := end + turn*float64(i)/16
		d += fmt.Sprintf("L%.0f %.0f", x+far*math.Cos(angle), y-far*math.Sin(angle))
	}
	return d + "Z"
}

// fitted returns a plan that shows some positions, and at least so many metres across.
func fitted(ps []treaty.Position, width, height, least float64) *plan {
	p := &plan{width: width, height: height, shrink: 1, scale: width / least}
	if len(ps) == 0 {
		return p
	}
	low, high := ps[0], ps[0]
	for _, q := range ps {
		low.LatE7, low.LonE7 = min(low.LatE7, q.LatE7), min(low.LonE7, q.LonE7)
		high.LatE7, high.LonE7 = max(high.LatE7, q.LatE7), max(high.LonE7, q.LonE7)
	}
	p.middle = treaty.Position{LatE7: (low.LatE7 + high.LatE7) / 2, LonE7: (low.LonE7 + high.LonE7) / 2}
	p.shrink = max(math.Cos(float64(p.middle.LatE7)/1e7*math.Pi/180), 0.05)
	across, up := float64(high.LonE7-low.LonE7)/1e7*metresPerDegree*p.shrink, float64(high.LatE7-low.LatE7)/1e7*metresPerDegree
	p.scale = min(p.scale, width/(1.35*across+1), height/(1.35*up+1))
	return p
}
