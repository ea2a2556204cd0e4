package briefing

import (
	"cmp"
	"fmt"
	"html"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"truceline/publish/gazetteer"
	"truceline/publish/incursiontext"
	"truceline/publish/maps/basemap"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
)

// cluster is one party's breaches near one town, at their mean position.
type cluster struct {
	party, count int
	town         *gazetteer.Town // may be nil
	name         string
	lat, lon     float64
	hollow       bool // from page format 5 on: the circle is not filled, because no point of impact is known
}

// clusters groups breaches by party and town, the largest group first.
func (p *page) clusters(breaches []*treaty.Verdict) (all []cluster) {
	for _, v := range breaches {
		party := p.Net.Accord.Party(v.Party)
		town, _, _ := nearestTown(v.Position)
		i := slices.IndexFunc(all, func(c cluster) bool { return c.party == party && c.town == town })
		// From format 4 on, each breach keeps its own position. A gun and its target lie on opposite sides of the line,
		// so their mean position would mislead.
		if i < 0 || p.Format >= Format4 {
			i, all = len(all), append(all, cluster{party: party, town: town})
		}
		c := &all[i]
		lat, lon := v.Position.Degrees()
		c.count++
		c.lat, c.lon = c.lat+(lat-c.lat)/float64(c.count), c.lon+(lon-c.lon)/float64(c.count)
	}
	for i := range all {
		c := &all[i]
		c.lat, c.lon = math.Round(c.lat*1e5)/1e5, math.Round(c.lon*1e5)/1e5
		if c.town != nil {
			c.name = p.localName(c.town.Name, c.town.Local)
		}
	}
	slices.SortFunc(all, func(a, b cluster) int {
		return cmp.Or(b.count-a.count, cmp.Compare(a.name, b.name), a.party-b.party, cmp.Compare(a.lat, b.lat),
			cmp.Compare(a.lon, b.lon))
	})
	return all
}

// drawing is the page's map while it is drawn.
type drawing struct {
	*page
	svgmap.Layout
	svg      strings.Builder
	labelled map[string]bool
}

func (d *drawing) printf(format string, args ...any) { fmt.Fprintf(&d.svg, format+"\n", args...) }

func inForce(from, until, at treaty.Time) bool { return from <= at && (until == 0 || at < until) }

// drawMap returns an SVG map of the breaches, or of the whole line if there are none.
func (p *page) drawMap(breaches []*treaty.Verdict) string { return p.draw(p.clusters(breaches), nil) }

func (p *page) draw(clusters []cluster, shots []shot) string {
	accord := p.Net.Accord
	var lines []treaty.Line
	var shown []treaty.Position
	for _, l := range accord.Lines {
		if inForce(l.From, l.Until, max(p.Last.LedgerTime, accord.Founded)) {
			lines, shown = append(lines, l), append(shown, l.Vertices...)
		}
	}
	if len(clusters)+len(p.symbols) > 0 {
		shown = incursiontext.Positions(p.symbols)
	}
	for _, c := range clusters {
		shown = append(shown, svgmap.Degrees(c.lat, c.lon))
	}
	for _, s := range shots {
		shown = append(shown, s.from)
	}
	d := &drawing{page: p, labelled: map[string]bool{}}
	d.Projection = svgmap.Fit(shown, 800, 620, 40_000)
	d.printf(`<svg xmlns="http://www.w3.org/2000/svg" class="land" viewBox="0 0 800 620" role="img" aria-label="%s">`,
		html.EscapeString(p.Text("map.label")))
	d.water()
	for i := range lines {
		d.line(&lines[i], i)
	}
	for _, z := range accord.Zones {
		if z.Ring != nil && inForce(z.From, z.Until, p.Last.LedgerTime) {
			d.printf(`<path class="zone" d="%sZ"/>`, d.Path(z.Ring))
		}
	}
	if accord.Exercise {
		width := 20 + 10*utf8.RuneCountInString(p.Text("exercise"))
		d.Reserve(0, 0, float64(width+10), 36)
		d.printf(`<g class="stamp"><rect x="10" y="10" width="%d" height="24" rx="3"/>`+
			`<text x="20" y="27">%s</text></g>`, width, p.Text("exercise"))
	}
	if p.Format >= Format5 {
		d.Reserve(d.Width-40, 0, d.Width, d.Height) // labels are wider on a phone
		d.Reserve(0, 590, 240, d.Height)            // the scale
	}
	d.svg.WriteString(incursiontext.SVG(d.Projection, p.symbols))
	d.shots(shots)
	d.circles(clusters)
	d.siteNames()
	if len(lines) > 0 {
		d.partyNames(lines[0].Vertices)
	}
	d.towns()
	length, label := d.RoundDistance(160)
	d.printf(`<path class="scale" d="M14 600v6h%.1fv-6"/><text x="%.0f" y="607">%s</text>`, length, 22+length, label)
	d.printf(`</svg>`)
	return d.svg.String()
}

func (d *drawing) water() {
	paths := map[string]string{}
	for _, s := range basemap.Detailed().Within(d.Corners()).Shapes {
		class := "river"
		if s.Kind != basemap.Water {
			class = "border"
		} else if s.Area {
			class = "water"
		}
		if path := d.CoarsePath(s); strings.Count(path, "L") > 1 {
			paths[class] += path
		}
	}
	for _, class := range []string{"water", "river", "border"} {
		if paths[class] != "" {
			d.printf(`<path class="%s" d="%s"/>`, class, paths[class])
		}
	}
}

// line draws a contact line and the accord's zones that run along it as bands. Each band is drawn on the side of the
// party that it restricts.
func (d *drawing) line(l *treaty.Line, number int) {
	path := d.Path(l.Vertices)
	for i, z := range d.Net.Accord.Zones {
		if z.Band == nil || l.BorderOf != "" || !inForce(z.From, z.Until, d.Last.LedgerTime) {
			continue
		}
		side, clip := "none", ""
		if party := d.Net.Accord.Party(z.Party); party >= 0 {
			vertices := slices.Clone(l.Vertices)
			if party == 1 {
				slices.Reverse(vertices)
			}
			side, clip = fmt.Sprint(party), fmt.Sprintf(` clip-path="url(#left-%d-%d)"`, number, i)
			d.printf(`<clipPath id="left-%d-%d"><path d="%s"/></clipPath>`, number, i, d.LeftOf(vertices))
		}
		width := float64(z.Band.ToMm) / 500 * d.Scale
		d.printf(`<path class="strip side-%s" d="%s" stroke-width="%.1f"%s/>`, side, path, width, clip)
	}
	d.printf(`<path class="contact" d="%s"/>`, path)
}

func (d *drawing) partyNames(line []treaty.Position) {
	nearest, left := d.Nearest(line)
	for i, sign := range []float64{1, -1} {
		code := d.Net.Accord.Parties[i].Code
		text := string(code) + " · " + d.party(code)
		half := 5.5 * float64(utf8.RuneCountInString(text))
		for _, offset := range []float64{190, 140, 240, 90} {
			x := min(max(d.Width/2+nearest[0]*d.Scale+sign*left[0]*offset*1.4, half+10), d.Width-half-10)
			y := min(max(d.Height/2-nearest[1]*d.Scale-sign*left[1]*offset, 60), d.Height-50)
			if d.TryReserve(x-half, y-14, x+half, y+4) {
				d.printf(`<text class="party side-%d" x="%.0f" y="%.0f" text-anchor="middle">%s</text>`, i, x, y,
					html.EscapeString(text))
				break
			}
		}
	}
}

// circles draws the clusters as numbered circles. It merges a party's overlapping circles, so that the visible counts
// add up to the total.
func (d *drawing) circles(clusters []cluster) {
	type circle struct {
		cluster
		x, y float64
	}
	var all []circle
	most, largest := 30, 26.0
	if d.Format >= Format5 {
		most, largest = 6, 32
	}
	for _, c := range clusters {
		x, y := d.Point(svgmap.Degrees(c.lat, c.lon))
		i := slices.IndexFunc(all, func(o circle) bool {
			return o.party == c.party && o.hollow == c.hollow && math.Hypot(o.x-x, o.y-y) < 30
		})
		if i < 0 {
			i, all = len(all), append(all, circle{c, x, y})
		} else {
			all[i].count += c.count
		}
		most = max(most, all[i].count)
	}
	least := 9.0
	if d.Format >= Format4 {
		least = 13 // a larger minimum radius, so that the number is legible on a phone
	}
	radius := func(c circle) float64 { return max(least, largest*math.Sqrt(float64(c.count)/float64(most))) }
	for i := range all {
		c, r := &all[i], radius(all[i])
		if d.Format >= Format4 {
			c.x, c.y = nearestFree(c.x, c.y, func(x, y float64) bool {
				covered := func(o circle) bool { return math.Hypot(o.x-x, o.y-y) < r+radius(o) }
				return !slices.ContainsFunc(all[:i], covered)
			})
		}
		d.Reserve(c.x-r, c.y-r, c.x+r, c.y+r)
	}
	incursiontext.Label(&d.Layout, d.symbols, func(name string, x, y, r float64) { d.label("named", name, x, y, r) })
	for _, c := range all {
		if c.name != "" {
			x, y := d.Point(svgmap.Degrees(c.town.Lat, c.town.Lon))
			d.label("named", c.name, x, y, 0)
			d.label("named", c.name, c.x, c.y, radius(c)) // fallback if the name did not fit beside the town's own dot
		}
		hollow := ""
		if c.hollow {
			hollow = " hollow"
		}
		d.printf(`<g class="count side-%d%s" transform="translate(%.0f %.0f)"><circle r="%.1f"/>`+
			`<text y="4">%d</text></g>`, c.party, hollow, c.x, c.y, radius(c), c.count)
	}
}

// nearestFree returns the nearest position to (x, y) that the callback `free` accepts, so that one party's circle does
// not hide the other's.
func nearestFree(x, y float64, free func(x, y float64) bool) (float64, float64) {
	for step := 0.0; step <= 56; step += 4 {
		for _, by := range [][2]float64{{step, 0}, {-step, 0}, {0, step}, {0, -step}} {
			if free(x+by[0], y+by[1]) {
				return x + by[0], y + by[1]
			}
		}
	}
	return x, y
}

// label writes a name beside a circle, or beside a new dot if radius is 0. It reports false if the name is on the map
// already or has no room.
func (d *drawing) label(class, name string, x, y, radius float64) bool {
	if d.labelled[name] {
		return false
	}
	dx, dy, ok := d.PlaceLabel(name, x, y, radius)
	if !ok {
		return false
	}
	dot, anchor := "", ""
	if d.Format >= Format4 && dx < 0 && math.Abs(dy) < 6 { // right-align, so that a wide font cannot cover the circle
		dx, anchor = -radius-5, ` text-anchor="end"`
	}
	if radius == 0 {
		dot = `<circle r="2.2"/>`
	}
	d.printf(`<g class="%s" transform="translate(%.0f %.0f)">%s<text x="%.0f" y="%.0f"%s>%s</text></g>`,
		class, x, y, dot, dx, dy, anchor, html.EscapeString(name))
	d.labelled[name] = true
	return true
}

// towns labels the largest towns that have room around them.
func (d *drawing) towns() {
	const limit = 45
	towns := builtInTowns.Within(d.Bounds())
	slices.SortStableFunc(towns, func(a, b *gazetteer.Town) int { return cmp.Compare(b.People, a.People) })
	var dots [][2]float64
	for _, t := range towns[:min(len(towns), 20*limit)] {
		x, y := d.Point(svgmap.Degrees(t.Lat, t.Lon))
		near := func(dot [2]float64) bool { return math.Abs(dot[0]-x) < 90 && math.Abs(dot[1]-y) < 35 }
		if len(dots) == limit || slices.ContainsFunc(dots, near) {
			continue
		}
		class := "town"
		if len(dots) < 4 && t.People >= 5000 {
			class = "named"
		}
		if d.label(class, d.localName(t.Name, t.Local), x, y, 0) {
			dots = append(dots, [2]float64{x, y})
		}
	}
}
