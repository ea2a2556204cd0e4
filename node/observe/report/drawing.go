package report

import (
	"truceline/internal/basemap"
	"truceline/internal/svgmap"
	"truceline/internal/words"
	"truceline/treaty"
)

// drawing returns a small map of the act: its place and uncertainty, a flight's path, the line, zones and towns.
func (d *Dossier) drawing(w *words.Words) string {
	v := d.Verdict
	terms := svgmap.TermsAt(d.Net.Accord.In(w.Code), v.Time)
	p := svgmap.Fit([]treaty.Position{v.Position}, 640, 380, 1)
	_, lineM := terms.NearestLine(p)
	p.Scale = p.Height / 2 / min(max(1.5*lineM, 4*float64(d.Uncertainty), 8_000), 60_000) // 8 km mostly include a town
	c := svgmap.New(p)
	c.Shapes(basemap.Detailed())
	c.Terms(terms)
	if v.Flight != nil && len(v.Flight.Path) > 0 {
		c.Printf(`<marker id="arrow" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="5" markerHeight="5" `+
			`orient="auto"><path d="M0 0l8 4l-8 4z" fill="%s"/></marker>`, svgmap.Red)
		c.Printf(`<path d="%s" fill="none" stroke="%s" stroke-width="2" marker-end="url(#arrow)"/>`,
			c.Path(v.Flight.Path), svgmap.Red)
	}
	c.Printf(`<circle cx="%g" cy="%g" r="%.1f" class="region" fill-opacity="0.12" stroke="%s"/>`,
		c.Width/2, c.Height/2, max(float64(d.Uncertainty)*c.Scale, 2), svgmap.Red)
	c.Cross(v.Position)
	c.PartyNames(terms)
	c.Settlements(d.Places, w.Code, 20)
	return c.SVG(w.Text("map.label"))
}
