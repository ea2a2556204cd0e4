package casefile

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"unicode/utf8"

	"truceline/attribution/ground"
	"truceline/internal/basemap"
	"truceline/treaty"
)

// LineMap is an accord's contact lines among the towns, rivers and borders of a base map.
type LineMap struct {
	Accord *treaty.Accord
	At     treaty.Time
	Lines  []int // in force at that time, by their place in the accord; at least one
	Base   *basemap.Map
	// Words stand below the title.
	Words string
	// Point is a place to be marked, and Side what is written at it; nil: none.
	Point *treaty.Position
	Side  string
}

// Draw makes an SVG that shows whose land is which.
func (m *LineMap) Draw() []byte {
	a, p := m.Accord, m.plan()
	p.frame(fmt.Sprintf("%s: the contact line at %s", a.Name, m.At), m.Words, a.Exercise)
	p.sides(a, m.At)
	near := m.Base.Within(p.corners())
	for i := range near.Shapes {
		p.shape(&near.Shapes[i])
	}
	var strips []treaty.Zone
	for i := range a.Zones {
		switch z := &a.Zones[i]; {
		case m.At < z.From || z.Until != 0 && m.At >= z.Until:
		case z.Band != nil:
			strips = append(strips, *z)
		default:
			p.zone(z)
		}
	}
	f := &File{Parties: a.Parties}
	for _, i := range m.Lines {
		if a.Lines[i].BorderOf != "" {
			continue
		}
		f.Line, f.LineSD = a.Lines[i].Vertices, a.Lines[i].SigmaMm
		for _, z := range strips { // each strip of each line has a number of its own in the drawing
			f.Zones = append(f.Zones, z)
			p.strip(f, len(f.Zones)-1)
		}
	}
	for _, i := range m.Lines {
		f.Line, f.LineSD, f.Parties = a.Lines[i].Vertices, a.Lines[i].SigmaMm, slices.Clone(a.Parties)
		if holder := a.Party(a.Lines[i].BorderOf); holder >= 0 {
			f.Parties[1-holder].Name = "sea or third state"
		}
		p.line(f)
	}
	p.towns(near.Towns)
	if m.Point != nil {
		x, y := p.place(*m.Point)
		p.printf(`<path d="M%.1f %.1fl14 14m0-14l-14 14" stroke="#000" stroke-width="3"/>`+"\n", x-7, y-7)
		p.printf(`<text x="%.1f" y="%.1f" text-anchor="middle" font-weight="bold" %s>%s</text>`+"\n", x, y+24, halo, words(m.Side))
	}
	legend := []string{
		fmt.Sprintf("blue land: %s's side; sand: %s's", a.Parties[0].Code, a.Parties[1].Code),
		"dashed red: the contact line; violet: borders",
	}
	if near.Credit != "" {
		legend = append(legend, "towns, rivers, borders: "+near.Credit)
	}
	p.scale(legend...)
	return p.b.Bytes()
}

// plan chooses a scale that shows the lines, and the point if it is not far off.
func (m *LineMap) plan() *plan {
	low, high := treaty.Position{LatE7: 90e7, LonE7: 180e7}, treaty.Position{LatE7: -90e7, LonE7: -180e7}
	widen := func(v treaty.Position) {
		low = treaty.Position{LatE7: min(low.LatE7, v.LatE7), LonE7: min(low.LonE7, v.LonE7)}
		high = treaty.Position{LatE7: max(high.LatE7, v.LatE7), LonE7: max(high.LonE7, v.LonE7)}
	}
	for _, i := range m.Lines {
		for _, v := range m.Accord.Lines[i].Vertices {
			widen(v)
		}
	}
	const near = 2e7 // degrees
	if v := m.Point; v != nil && v.LatE7 > low.LatE7-near && v.LatE7 < high.LatE7+near && v.LonE7 > low.LonE7-near && v.LonE7 < high.LonE7+near {
		widen(*v)
	}
	p := &plan{
		width: 1000, height: 720, top: 64,
		at: treaty.Position{LatE7: (low.LatE7 + high.LatE7) / 2, LonE7: (low.LonE7 + high.LonE7) / 2},
	}
	p.east = metresPerE7 * math.Cos(float64(p.at.LatE7)/1e7*math.Pi/180)
	wide, tall := float64(high.LonE7-low.LonE7)*p.east, float64(high.LatE7-low.LatE7)*metresPerE7
	const room = 1.4 // the towns that people know may lie some way off
	p.perMetre = min(p.width/room/max(wide, 20_000), p.height/room/max(tall, 20_000))
	return p
}

// position is the place that is drawn at a pixel.
func (p *plan) position(x, y float64) treaty.Position {
	east, north := (x-p.width/2)/p.perMetre+p.midX, (p.top+p.height/2-y)/p.perMetre+p.midY
	return treaty.Position{LatE7: p.at.LatE7 + int64(north/metresPerE7), LonE7: p.at.LonE7 + int64(east/p.east)}
}

// corners are the south-west and the north-east of the drawing.
func (p *plan) corners() (low, high basemap.Place) {
	a, b := p.position(0, p.top+p.height), p.position(p.width, p.top)
	return basemap.Place{LatE7: a.LatE7, LonE7: a.LonE7}, basemap.Place{LatE7: b.LatE7, LonE7: b.LonE7}
}

// sides tints each party's land as a node would judge it: squares, divided where the border between the sides may pass
// through them.
func (p *plan) sides(a *treaty.Accord, at treaty.Time) {
	type spot struct {
		side int
		far  float64 // from the line, pixels
	}
	// no zones: a buffer lies on both sides
	atlas, known := ground.NewAtlas(&treaty.Accord{Parties: a.Parties, Lines: a.Lines}), map[[2]float64]spot{}
	look := func(x, y float64) spot {
		s, ok := known[[2]float64{x, y}]
		if !ok {
			f := ground.NewFrame(p.position(x, y))
			here := atlas.At(&f, at).Here()
			if s.far = float64(here.Treaty().LineMm) / 1000 * p.perMetre; here.Odds[1] > here.Odds[0] {
				s.side = 1
			}
			known[[2]float64{x, y}] = s
		}
		return s
	}
	const largest, smallest = 64.0, 4.0
	var squares [2]bytes.Buffer
	var tint func(x, y, size float64)
	tint = func(x, y, size float64) {
		s := look(x+size/2, y+size/2)
		if size > smallest && (s.far < size || look(x, y).side != s.side || look(x+size, y).side != s.side ||
			look(x, y+size).side != s.side || look(x+size, y+size).side != s.side) {
			for i := range 4 {
				tint(x+size/2*float64(i%2), y+size/2*float64(i/2), size/2)
			}
			return
		}
		fmt.Fprintf(&squares[s.side], "M%g %gh%gv%gh-%gz", x, y, size, size, size)
	}
	for y := p.top; y < p.top+p.height; y += largest {
		for x := 0.0; x < p.width; x += largest {
			tint(x, y, largest)
		}
	}
	for side, colour := range []string{"#dbe8f4", "#f6e8cf"} {
		p.printf(`<path clip-path="url(#map)" shape-rendering="crispEdges" d="%s" fill="%s"/>`+"\n", squares[side].String(), colour)
	}
}

// shape draws a river, a lake, a border or a road.
func (p *plan) shape(s *basemap.Shape) {
	at := make([]treaty.Position, 0, len(s.Places))
	for _, q := range s.Places {
		at = append(at, treaty.Position{LatE7: q.LatE7, LonE7: q.LonE7})
	}
	look := map[basemap.Kind]string{
		basemap.Water: `stroke="#7fb0d8" stroke-width="1.5"`, basemap.Border: `stroke="#86769c" stroke-width="1.5" stroke-dasharray="8 3 2 3"`,
		basemap.Other: `stroke="#a9a59b"`,
	}[s.Kind]
	fill := "none"
	if s.Area && s.Kind == basemap.Water {
		fill = "#b9d6ec"
	}
	p.printf(`<path clip-path="url(#map)" d="%s" fill="%s" %s><title>%s</title></path>`+"\n", p.path(at), fill, look, words(s.Name))
}

// halo keeps text readable on whatever it is written over.
const halo = `stroke="#fff" stroke-opacity="0.8" stroke-width="3" paint-order="stroke" fill="#222"`

// towns are drawn from the largest on, with their names on the right or on the left, as far as there is room.
func (p *plan) towns(towns []basemap.Town) {
	type box struct{ left, top, right, bottom float64 }
	var taken []box
	free := func(b box) bool {
		return b.left > 0 && b.right < p.width && b.top > p.top && b.bottom < p.top+p.height-40 &&
			!slices.ContainsFunc(taken, func(o box) bool {
				return b.right > o.left && b.left < o.right && b.bottom > o.top && b.top < o.bottom
			})
	}
	for _, t := range towns {
		x, y := p.place(treaty.Position{LatE7: t.LatE7, LonE7: t.LonE7})
		wide := 12 + 7.5*float64(utf8.RuneCountInString(t.Name))
		b, start, anchor := box{x - 5, y - 9, x + wide, y + 9}, x+7, "start"
		if !free(b) {
			b, start, anchor = box{x - wide, y - 9, x + 5, y + 9}, x-7, "end"
		}
		if !free(b) {
			continue
		}
		taken = append(taken, b)
		p.printf(`<circle cx="%.1f" cy="%.1f" r="3.5" fill="#333"/><text x="%.1f" y="%.1f" text-anchor="%s" %s>%s</text>`+"\n", x, y, start, y+4.5, anchor, halo, words(t.Name))
	}
}
