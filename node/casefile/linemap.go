package casefile

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"truceline/attribution/ground"
	"truceline/publish/maps/basemap"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
)

// LineMap shows an accord's lines at one time, on a base map.
type LineMap struct {
	Accord *treaty.Accord
	At     treaty.Time
	Base   *basemap.Map
	Words  string // the subtitle
	// Point is an optional place to mark, and Side its label.
	Point *treaty.Position
	Side  string
}

// Draw returns an SVG file that shows each party's land.
func (m *LineMap) Draw() []byte {
	a, terms := m.Accord, svgmap.TermsAt(m.Accord, m.At)
	shown := terms.Vertices()
	nearPoint := func(v treaty.Position) bool {
		return math.Hypot(float64(v.LatE7-m.Point.LatE7), float64(v.LonE7-m.Point.LonE7)) < 3e7
	}
	if m.Point != nil && slices.ContainsFunc(shown, nearPoint) {
		shown = append(shown, *m.Point)
	}
	c := svgmap.New(svgmap.Fit(shown, pageWidth, pageHeight, 40_000))
	m.tintSides(c)
	c.Shapes(m.Base)
	c.Terms(terms)
	if a.Exercise {
		c.Stamp("EXERCISE")
	}
	if m.Point != nil {
		x, y := c.Point(*m.Point)
		c.Cross(*m.Point)
		c.Text(x, y+24, `text-anchor="middle" font-weight="bold"`, m.Side)
	}
	c.PartyNames(terms)
	c.Towns(m.Base, 100)
	legend := []string{fmt.Sprintf("Violet land: %s's side. Orange: %s's. Black: the accord's lines. Dashed: borders.",
		a.Parties[0].Code, a.Parties[1].Code)}
	if m.Base.Credit != "" {
		legend = append(legend, "Towns, rivers and borders: "+m.Base.Credit)
	}
	return c.Document(fmt.Sprintf("%s: the contact line at %s", a.Name, m.At), m.Words, legend...)
}

// tintSides colours each party's land, assigning places to parties as a node does when it judges. It draws squares,
// which are smaller near the lines. The sea and third states stay blank.
func (m *LineMap) tintSides(c *svgmap.Canvas) {
	type sample struct {
		party  int     // index of the party that holds the point, or -1 for neither
		toLine float64 // distance to the line, in SVG units
	}
	// Ignore the zones, so that land in a buffer zone is also assigned to a side.
	withoutZones := &treaty.Accord{Parties: m.Accord.Parties, Lines: m.Accord.Lines}
	atlas, cache := ground.NewAtlas(withoutZones), map[[2]float64]sample{}
	sampleAt := func(x, y float64) sample {
		s, ok := cache[[2]float64{x, y}]
		if !ok {
			frame := ground.NewFrame(c.Position(x, y))
			here := atlas.At(&frame, m.At).Here()
			spot := here.Treaty()
			s.party = slices.IndexFunc(spot.Holds[:], func(odds treaty.PPB) bool { return odds >= treaty.Whole/2 })
			s.toLine = float64(spot.LineMm) / 1000 * c.Scale
			cache[[2]float64{x, y}] = s
		}
		return s
	}
	const largest, smallest = 64.0, 4.0
	var squares [2]strings.Builder
	var tint func(x, y, size float64)
	tint = func(x, y, size float64) {
		s, corners := sampleAt(x+size/2, y+size/2), [][2]float64{{0, 0}, {size, 0}, {0, size}, {size, size}}
		differs := func(d [2]float64) bool { return sampleAt(x+d[0], y+d[1]).party != s.party }
		if size > smallest && (s.toLine < size || slices.ContainsFunc(corners, differs)) {
			for _, d := range corners {
				tint(x+d[0]/2, y+d[1]/2, size/2)
			}
		} else if s.party >= 0 {
			fmt.Fprintf(&squares[s.party], "M%g %gh%gv%gh-%gz", x, y, size, size, size)
		}
	}
	for y := 0.0; y < c.Height; y += largest {
		for x := 0.0; x < c.Width; x += largest {
			tint(x, y, largest)
		}
	}
	for party := range squares {
		c.Printf(`<path shape-rendering="crispEdges" d="%s" fill="%s" fill-opacity=".18"/>`,
			&squares[party], svgmap.SideColour(party))
	}
}
