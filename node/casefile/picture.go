package casefile

import (
	"fmt"
	"math"
	"slices"

	"truceline/internal/plain"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/maps/basemap"
	"truceline/publish/maps/svgmap"
	"truceline/treaty"
)

const (
	pageWidth, pageHeight = 1000, 720
	maxTowns              = 12
	unitsPerTown          = 11_000 // of the map's area
	minLabelledWidth      = 500    // on a narrower map the sensors' labels would hide the event
	minWidthM             = 8000   // wide enough to show a village
	sensorColour          = "#225"
	detectionColour       = "#37c"
)

// Draw returns an SVG file of the event and the cited sensors, with a title and a legend.
func Draw(f *File) []byte {
	title, subtitle := fmt.Sprintf("%s, %s", f.Proposed.Class, f.Proposed.Time), "no assessment of this nation yet"
	if a := f.Own; a != nil {
		title = fmt.Sprintf("%s: %s at %s", Finding(a.Finding, a.Party, a.Clause), ShownClass(a), a.Time)
		subtitle = fmt.Sprintf("%s (%s), confidence %s; heard by %s", treaty.Likelihood(a.Likelihood),
			plain.Percent(a.Likelihood), a.Confidence, plain.List(a.Contributors))
		if f.Basis == treaty.BasisPresumed {
			subtitle = "The breach is " + events.ExplainBasis(f.Basis)
		}
		if len(a.Reasons) > 0 {
			subtitle += "; reasons: " + Reasons(a.Reasons)
		}
	}
	if f.Exercise {
		title = "EXERCISE. " + title
	}
	return MapOptions{}.draw(f, pageWidth, pageHeight).Document(title, subtitle,
		"Cross: the place, with its 95 % region. Dots: cited sensors, hollow if sealed late. "+
			"Black: the contact line, with its 95 % band.")
}

// Map is like Draw, without title and legend.
func Map(f *File, width, height int) []byte {
	return []byte(MapOptions{Label: "map of the event"}.SVG(f, width, height))
}

// MapOptions adapts a map to a page. With a Language, the map names villages, and is wide enough to show some. The zero
// value is a close view that names only cities.
type MapOptions struct {
	Places          *gazetteer.List
	Language, Label string
	// Flights are paths to draw besides that of the case, such as the passage before a strike.
	Flights [][]treaty.Position
}

// SVG is like Map.
func (o MapOptions) SVG(f *File, width, height int) string {
	return o.draw(f, float64(width), float64(height)).SVG(o.Label)
}

func (o MapOptions) draw(f *File, width, height float64) *svgmap.Canvas {
	at, radiusM := f.Proposed.Position, 300.0
	if f.Own != nil {
		major, _, _ := Ellipse95(f.Own.Covariance)
		at, radiusM = f.Own.Position, min(max(radiusM, 1.5*major), 50_000)
	}
	terms := svgmap.Terms{Parties: f.Parties, Zones: f.Zones}
	if len(f.Line) > 1 {
		terms.Lines = []treaty.Line{{Vertices: f.Line, SigmaMm: f.LineSD}}
	}
	if f.Own != nil && f.Own.Flight != nil && len(f.Own.Flight.Path) > 0 {
		o.Flights = append(slices.Clip(o.Flights), f.Own.Flight.Path)
	}
	shown := append(f.extent(at, radiusM), slices.Concat(o.Flights...)...)
	if o.Language != "" {
		radiusM = max(radiusM, minWidthM)
	}
	c := svgmap.New(svgmap.Fit(shown, width, height, radiusM))
	c.Shapes(basemap.Detailed())
	c.Terms(terms)
	for _, cited := range f.Cited {
		if cited.Detection != nil {
			drawDetection(c, cited.Detection)
		}
	}
	for _, path := range o.Flights {
		c.Arrow(path, false)
	}
	for _, cited := range f.Cited {
		if d := cited.Detection; d != nil {
			label := string(cited.Nation)
			if width < minLabelledWidth {
				label = ""
			}
			drawSensor(c, d.Pose.Position, label, Describe(d), cited.Late)
		}
	}
	if f.Own != nil {
		drawEllipse(c, at, f.Own.Covariance, "#c60")
	}
	c.Cross(at)
	c.PartyNames(terms)
	if o.Language == "" {
		c.Towns(basemap.NaturalEarth(), maxTowns)
	} else {
		c.Settlements(o.Places, o.Language, int(width*height/unitsPerTown))
	}
	return c
}

// extent returns the corners of a square around the event, and the positions of the cited sensors near it.
func (f *File) extent(at treaty.Position, radiusM float64) []treaty.Position {
	const maxSensorM = 100_000                                                   // excludes satellites
	square := svgmap.Fit([]treaty.Position{at}, 2*radiusM, 2*radiusM, 2*radiusM) // one unit is a metre
	shown := []treaty.Position{square.Position(0, 0), square.Position(square.Width, square.Height)}
	for _, cited := range f.Cited {
		if cited.Detection == nil {
			continue
		}
		x, y := square.Point(cited.Detection.Pose.Position)
		if math.Hypot(x-radiusM, y-radiusM) < maxSensorM {
			shown = append(shown, square.Position(x, y))
		}
	}
	return shown
}

// drawDetection draws a detection's bearing as a wedge of one sigma, its location as an ellipse, or its track.
func drawDetection(c *svgmap.Canvas, d *treaty.Detection) {
	x, y := c.Point(d.Pose.Position)
	wedge := func(a treaty.Angle, length float64) {
		azimuth, sigma := float64(a.Urad)/1e6, max(0.002, float64(a.SigmaUrad)/1e6)
		corner := func(angle float64) string {
			return fmt.Sprintf("L%.1f %.1f", x+length*math.Sin(angle), y-length*math.Cos(angle))
		}
		c.Printf(`<path d="M%.1f %.1f%s%sZ" fill="%s" fill-opacity="0.12" stroke="%[5]s" stroke-opacity="0.3"/>`,
			x, y, corner(azimuth-sigma), corner(azimuth+sigma), detectionColour)
	}
	switch {
	case d.Bearing != nil:
		wedge(d.Bearing.Azimuth, c.Width)
	case d.Arrival != nil && d.Arrival.BackAzimuth != nil:
		wedge(*d.Arrival.BackAzimuth, c.Width)
	case d.RangeBearing != nil:
		east, north := math.Sincos(float64(d.RangeBearing.Azimuth.Urad) / 1e6)
		length := float64(d.RangeBearing.RangeMm) / 1000 * c.Scale
		if e := d.RangeBearing.Elevation; e != nil {
			length *= math.Cos(float64(e.Urad) / 1e6)
		}
		drawPlot(c, x+length*east, y-length*north)
	case d.Human != nil && d.Human.Azimuth != nil:
		wedge(*d.Human.Azimuth, c.Width)
	case d.Location != nil:
		drawEllipse(c, d.Location.Position, d.Location.Covariance, detectionColour)
	case d.Trajectory != nil:
		for _, p := range d.Trajectory.Points {
			px, py := c.Point(p.Position)
			drawPlot(c, px, py)
		}
		if l := d.Trajectory.Launch; l != nil {
			drawEllipse(c, l.Position, l.Covariance, detectionColour)
		}
	}
}

// drawPlot draws one position of a tracked object.
func drawPlot(c *svgmap.Canvas, x, y float64) {
	c.Printf(`<rect class="plot" x="%.1f" y="%.1f" width="3" height="3" fill="%s"/>`, x-1.5, y-1.5, detectionColour)
}

func drawSensor(c *svgmap.Canvas, at treaty.Position, label, description string, hollow bool) {
	x, y := c.Point(at)
	fill := sensorColour
	if hollow {
		fill = "#fff"
	}
	c.Reserve(x-6, y-7, x+8+7*float64(len(label)), y+7)
	c.Printf(`<circle cx="%.1f" cy="%.1f" r="4" fill="%s" stroke="%s" stroke-width="3" class="sensor">`+
		`<title>%s</title></circle>`, x, y, fill, sensorColour, svgmap.Escape(description))
	c.Text(x+8, y+4, `font-size="11"`, label)
}

// drawEllipse draws a 95 % region.
func drawEllipse(c *svgmap.Canvas, at treaty.Position, covariance treaty.Covariance, colour string) {
	x, y := c.Point(at)
	major, minor, azimuth := Ellipse95(covariance)
	units := func(metres float64) float64 { return min(5000, max(2, metres*c.Scale)) }
	c.Printf(`<ellipse rx="%.1f" ry="%.1f" transform="translate(%.1f %.1f) rotate(%.1f)" fill="%s" `+
		`fill-opacity="0.15" stroke="%[6]s"/>`, units(major), units(minor), x, y, azimuth-90, colour)
}
