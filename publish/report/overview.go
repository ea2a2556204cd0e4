package report

import (
	"math"
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/gazetteer"
	"truceline/publish/incursiontext"
	"truceline/publish/maps/basemap"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
)

// Overview is a map of the line with symbols for events. The page's script draws the same map from this struct's JSON.
type Overview struct {
	Accord   *treaty.Accord         `json:"-"`
	Places   *gazetteer.List        `json:"-"`
	At       treaty.Time            `json:"at"`
	Villages []Village              `json:"villages,omitempty"` // the largest first
	Marks    []Mark                 `json:"marks,omitempty"`
	Arrows   []Arrow                `json:"arrows,omitempty"`
	Hatched  [][]treaty.Position    `json:"hatched,omitempty"` // parts of the line that are poorly covered
	Attacks  []incursiontext.Symbol `json:"attacks,omitempty"`
	Numbered []treaty.Position      `json:"-"` // places marked 1, 2, 3 and so on
	Notes    []Note                 `json:"notes,omitempty"`
	// Frame holds the positions that must be in view. If it is empty, all symbols must.
	Frame []treaty.Position `json:"frame,omitempty"`
}

// HasOrigins reports whether any circle on the map marks where breaches began, instead of where they landed.
func (m *Overview) HasOrigins() bool {
	return slices.ContainsFunc(m.Villages, func(v Village) bool { return v.Origin })
}

// HasUnattributed reports whether any circle stands for impacts that are attributed to no party.
func (m *Overview) HasUnattributed() bool {
	return slices.ContainsFunc(m.Villages, func(v Village) bool { return v.Party < 0 })
}

// HasIncursions reports whether the map has the arrow of an incursion.
func (m *Overview) HasIncursions() bool {
	return slices.ContainsFunc(m.Attacks, func(s incursiontext.Symbol) bool { return s.Path != nil })
}

// HasOccupations reports whether the map has occupied ground.
func (m *Overview) HasOccupations() bool {
	return slices.ContainsFunc(m.Attacks, func(s incursiontext.Symbol) bool { return s.Ring != nil })
}

// Mark is the place of an act. Party is the index of the accused party, or -1.
type Mark struct {
	Position treaty.Position `json:"position"`
	Party    int             `json:"party"`
	Label    string          `json:"label"`
	RadiusM  uint32          `json:"radius_m"` // the radius of the 95 % error region
}

// Arrow is a flight's path, or a line from a gun to its impact. It is drawn dashed if no verdict states that this gun
// caused the impact, so that the connection is only likely.
type Arrow struct {
	Path   []treaty.Position `json:"path"`
	Likely bool              `json:"likely"`
}

// Document returns the map as an SVG file, with a caption and the credits.
func (m *Overview) Document(w *messages.Catalogue, caption string) string {
	credits := strings.SplitAfter(w.Text("map.sources"), ". ")
	return string(m.draw(w, 800, 620).Document(m.Accord.Name, caption, credits...))
}

// SVG returns the map for a page, which must show the credits.
func (m *Overview) SVG(w *messages.Catalogue, width, height float64) string {
	return m.draw(w, width, height).SVG(w.Text("map.label"))
}

func (m *Overview) draw(w *messages.Catalogue, width, height float64) *svgmap.Canvas {
	terms := svgmap.TermsAt(m.Accord.In(w.Code), max(m.At, m.Accord.Founded))
	shown := incursiontext.Positions(m.Attacks)
	for _, v := range m.Villages {
		shown = append(shown, svgmap.Degrees(v.Lat, v.Lon))
	}
	for _, mark := range m.Marks {
		shown = append(shown, mark.Position)
	}
	if shown == nil {
		shown = terms.Vertices()
	}
	if m.Frame != nil {
		shown = m.Frame
	}
	c := svgmap.New(svgmap.Fit(shown, width, height, 30_000))
	c.Shapes(basemap.Detailed())
	c.Terms(terms)
	for _, part := range m.Hatched {
		c.Printf(`<path class="unheard" d="%s" fill="none" stroke="%s" stroke-dasharray="1.5 4" stroke-width="22"/>`,
			c.Path(part), svgmap.Grey)
	}
	if m.Accord.Exercise {
		c.Stamp(w.Text("exercise"))
	}
	c.Printf("%s", incursiontext.SVG(c.Projection, m.Attacks))
	for _, a := range m.Arrows {
		c.Arrow(a.Path, a.Likely)
	}
	for _, mark := range m.Marks {
		c.Mark(mark.Position, float64(mark.RadiusM), mark.Party, mark.Label)
	}
	m.drawVillages(c)
	for i, p := range m.Numbered {
		x, y := c.Point(p)
		c.Count(x, y, 9, -1, i+1)
	}
	c.PartyNames(terms)
	c.Settlements(m.Places, w.Code, int(width*height/11_000))
	return c
}

// drawVillages merges a party's overlapping circles, and moves those of different parties apart, so that the visible
// counts add up. It then labels the attacks and the villages, in the room that remains.
func (m *Overview) drawVillages(c *svgmap.Canvas) {
	type circle struct {
		Village
		x, y float64
	}
	var all []circle
	most, maxRadius := 10, max(15, c.Width/30)
	for _, n := range m.Notes {
		if n.Dead > 0 {
			c.Halo(n.Position, n.radius(maxRadius))
		}
	}
	for _, v := range m.Villages {
		x, y := c.Point(svgmap.Degrees(v.Lat, v.Lon))
		i := slices.IndexFunc(all, func(o circle) bool {
			return o.Party == v.Party && o.Origin == v.Origin && math.Hypot(o.x-x, o.y-y) < 1.7*maxRadius
		})
		if i < 0 {
			i, all = len(all), append(all, circle{v, x, y})
		} else {
			all[i].Count += v.Count
		}
		most = max(most, all[i].Count)
	}
	radius := func(o circle) float64 { return max(10, maxRadius*math.Sqrt(float64(o.Count)/float64(most))) }
	for i := range all {
		o := &all[i]
		covers := func(p circle) bool { return math.Hypot(p.x-o.x, p.y-o.y) < radius(p)+radius(*o)-2 }
		if k := slices.IndexFunc(all[:i], covers); k >= 0 {
			for step := math.Copysign(2, o.y-all[k].y); slices.ContainsFunc(all[:i], covers); {
				o.y += step
			}
		}
		if o.Origin {
			c.HollowCount(o.x, o.y, radius(*o), o.Party, o.Count)
		} else {
			c.Count(o.x, o.y, radius(*o), o.Party, o.Count)
		}
	}
	for _, n := range m.Notes {
		if n.Text != "" {
			c.Callout(n.Position, n.radius(maxRadius), n.Text)
		}
	}
	incursiontext.Label(&c.Layout, m.Attacks, func(name string, x, y, radius float64) { c.Label(name, x, y, radius, true) })
	for _, o := range all {
		if slices.ContainsFunc(m.Notes, func(n Note) bool { return strings.HasPrefix(n.Text, o.Name) }) {
			continue
		}
		x, y := c.Point(svgmap.Degrees(o.TownLat, o.TownLon))
		if math.Hypot(x-o.x, y-o.y) < radius(o)+3 || !c.Label(o.Name, x, y, 0, true) {
			c.Label(o.Name, o.x, o.y, radius(o), true)
		}
	}
}
