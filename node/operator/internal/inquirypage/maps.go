package inquirypage

import (
	"html/template"
	"slices"

	"truceline/attribution/ground"
	"truceline/node/inquiry/exhibit"
	"truceline/publish/events"
	"truceline/publish/maps/basemap"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
)

const (
	mapWidth, mapHeight = 520, 380
	// maxOverviewM is the greatest distance, in metres, of a crater that the overview map zooms out for. It keeps a
	// misplaced exhibit from ruining the map's scale.
	maxOverviewM = 500_000
	// maxCloseM is the same for a polygon and the close view.
	maxCloseM = 50_000
	// maxCraters bounds the craters that the map draws for one exhibit.
	maxCraters = 500
)

// Maps returns two maps: a close view of the area under inquiry, and an overview that also shows the line and the
// possible firing areas.
func (v *view) Maps() []template.HTML {
	report := v.Case.Report
	centre, radius := report.Subject.Area.Centre, float64(report.Subject.Area.RadiusM)
	terms := svgmap.TermsAt(v.Accord, max(report.Subject.Until, v.Accord.Founded))
	shown := []treaty.Position{ground.Shifted(centre, -radius, -radius, 0), ground.Shifted(centre, radius, radius, 0)}
	for _, ring := range v.rings() {
		if exhibit.Distance(centre, ring[0]) < radius+maxCloseM {
			shown = append(shown, ring...)
		}
	}
	closeView := svgmap.Fit(shown, mapWidth, mapHeight, 2000)
	if line, _ := terms.NearestLine(closeView); line != nil {
		nearest, _ := closeView.Nearest(line.Vertices)
		shown = append(shown, ground.Shifted(centre, nearest[0], nearest[1], 0))
	}
	for _, area := range report.Craters {
		for _, sector := range area.Sectors {
			if exhibit.Distance(centre, sector.Crater) < maxOverviewM {
				shown = append(shown, sector.Outline()...)
			}
		}
	}
	overview := svgmap.Fit(append(shown, slices.Concat(v.flights...)...), mapWidth, mapHeight, 40_000)
	return []template.HTML{
		InlineMap(v.drawMap(closeView, terms, true), "close"), InlineMap(v.drawMap(overview, terms, false), "overview"),
	}
}

func (v *view) drawMap(p svgmap.Projection, terms svgmap.Terms, numbered bool) string {
	c, subject := svgmap.New(p), v.Case.Report.Subject.Area
	c.Shapes(basemap.Detailed())
	c.Terms(terms)
	if v.Accord.Exercise {
		c.Stamp(v.Text("exercise"))
	}
	circle(c, subject.Centre, max(4, float64(subject.RadiusM)*c.Scale), "subject")
	for _, ring := range v.rings() {
		polygon(c, ring, "polygon")
	}
	for _, path := range v.flights {
		c.Arrow(path, false)
	}
	v.drawReport(c)
	for i, x := range v.Case.Exhibits {
		polygon(c, x.Footprint, "footprint")
		if x.Content != nil {
			for _, crater := range x.Content.Craters[:min(len(x.Content.Craters), maxCraters)] {
				circle(c, crater.Position, 2.5, "crater")
			}
		}
		if x.Position != nil && numbered {
			px, py := c.Point(*x.Position)
			c.Count(px, py, 10, -1, i+1)
		}
	}
	c.PartyNames(terms)
	c.Settlements(v.places, v.Words.Code, 18)
	return c.SVG(v.Text("map"))
}

func (v *view) drawReport(c *svgmap.Canvas) {
	report := v.Case.Report
	for _, area := range report.Craters {
		for _, sector := range area.Sectors {
			polygon(c, sector.Outline(), "sector")
		}
	}
	for _, e := range slices.Concat(report.Nearby, report.Crossings.Nearest) {
		x, y := c.Point(e.Position)
		class := v.Text("class.", e.Class)
		if e.CameFrom == "" && events.IsBlast(&treaty.Verdict{Outcome: e.Outcome, Class: e.Class}) {
			class = v.Text("class.blast")
		}
		c.Printf(`<path d="M%.1f %.1fl6 10h-12z" fill="%s"><title>%s</title></path>`, x, y-6, svgmap.Grey,
			svgmap.Escape(class+", "+v.Time(e.Time)))
	}
	for _, o := range report.Objects {
		x, y := c.Point(o.Position)
		colour := svgmap.Grey
		if len(o.Breaches) > 0 {
			colour = svgmap.Red
		}
		c.Printf(`<rect class="object" x="%.1f" y="%.1f" width="8" height="8" fill="%s"><title>%s</title></rect>`,
			x-4, y-4, colour, svgmap.Escape(o.Name))
	}
}

// FlightsOf returns the paths of an event's flights.
func FlightsOf(e *events.Event) (paths [][]treaty.Position) {
	for _, m := range e.Members {
		if f := m.Verdict.Flight; f != nil && len(f.Path) > 0 {
			paths = append(paths, f.Path)
		}
	}
	return paths
}

func circle(c *svgmap.Canvas, at treaty.Position, radius float64, class string) {
	x, y := c.Point(at)
	c.Printf(`<circle class="%s" cx="%.1f" cy="%.1f" r="%.1f"/>`, class, x, y, radius)
}

func polygon(c *svgmap.Canvas, ring []treaty.Position, class string) {
	if path := c.Path(ring); path != "" {
		c.Printf(`<path class="%s" d="%sZ"/>`, class, path)
	}
}
