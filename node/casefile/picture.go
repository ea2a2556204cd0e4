package casefile

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"math"
	"slices"

	"truceline/internal/plain"
	"truceline/treaty"
)

// Draw draws a case file as SVG, with a title and a legend: north is up, metres on both axes alike. It shows what is
// near the event and the sensors that were cited; line and zones go on beyond its edges.
func Draw(f *File) []byte {
	p := newPlan(f, 1000, 720, 64)
	p.open(f)
	p.content(f)
	p.scale("cross: the place; around it the 95 % region", "dots: sensors that are cited; hollow: sealed late",
		"dashed: the contact line, and its own 95 % band")
	return p.b.Bytes()
}

// Map is the drawing alone, so many pixels wide and high, for a page that says the rest in its own words.
func Map(f *File, width, height int) []byte {
	p := newPlan(f, float64(width), float64(height), 0)
	p.begin()
	p.content(f)
	p.scale()
	return p.b.Bytes()
}

func (p *plan) content(f *File) {
	p.land()
	for i := range f.Zones {
		if f.Zones[i].Band != nil {
			p.strip(f, i)
		} else {
			p.zone(&f.Zones[i])
		}
	}
	p.line(f)
	for i := range f.Cited {
		if d := f.Cited[i].Detection; d != nil {
			p.towards(d)
		}
	}
	for i := range f.Cited {
		if d := f.Cited[i].Detection; d != nil {
			p.sensor(f.Cited[i].Nation, d, f.Cited[i].Late)
		}
	}
	p.event(f)
}

// plan is a map in the making.
type plan struct {
	b                  bytes.Buffer
	width, height, top float64         // in pixels; top is the title's height, above the rest
	at                 treaty.Position // of the event
	east               float64         // metres in a unit of longitude
	perMetre           float64
	midX, midY         float64 // metres from the event
}

const metresPerE7 = 0.0111319 // a unit of latitude

// newPlan chooses a scale that shows the event and its witnesses.
func newPlan(f *File, width, height, top float64) *plan {
	p := &plan{at: f.Proposed.Position, width: width, height: height, top: top}
	reach := 300.0
	if f.Own != nil {
		p.at = f.Own.Position
		major, _, _ := Ellipse95(f.Own.Covariance)
		reach = min(max(reach, 1.5*major), 50_000)
	}
	p.east = metresPerE7 * math.Cos(float64(p.at.LatE7)/1e7*math.Pi/180)
	minX, maxX, minY, maxY := -reach, reach, -reach, reach
	for _, c := range f.Cited {
		if c.Detection == nil {
			continue
		}
		x, y := p.metres(c.Detection.Pose.Position)
		if math.Hypot(x, y) < 100_000 { // a satellite says where it is, too
			minX, maxX, minY, maxY = min(minX, x), max(maxX, x), min(minY, y), max(maxY, y)
		}
	}
	const margin = 60 // for names beside the outermost sensors
	p.perMetre = min((width-2*margin)/(maxX-minX), (height-2*margin)/(maxY-minY))
	p.midX, p.midY = (minX+maxX)/2, (minY+maxY)/2
	return p
}

func (p *plan) metres(at treaty.Position) (x, y float64) {
	return float64(at.LonE7-p.at.LonE7) * p.east, float64(at.LatE7-p.at.LatE7) * metresPerE7
}

// pixel is where metres are drawn.
func (p *plan) pixel(x, y float64) (float64, float64) {
	return p.width/2 + (x-p.midX)*p.perMetre, p.top + p.height/2 - (y-p.midY)*p.perMetre
}

func (p *plan) place(at treaty.Position) (float64, float64) { return p.pixel(p.metres(at)) }

func (p *plan) printf(format string, args ...any) { fmt.Fprintf(&p.b, format, args...) }

// words is text for XML.
func words(s string) string {
	var b bytes.Buffer
	_ = xml.EscapeText(&b, []byte(plain.Text(s))) // a buffer takes everything
	return b.String()
}

func (p *plan) open(f *File) {
	title, below := fmt.Sprintf("%s, %s", f.Proposed.Class, f.Proposed.Time), "no assessment of this nation yet"
	if a := f.Own; a != nil {
		title = fmt.Sprintf("%s: %s at %s", Finding(a.Finding, a.Party, a.Clause), a.Class, a.Time)
		below = fmt.Sprintf("%s (%s), confidence %s; heard by %s", treaty.Likelihood(a.Likelihood),
			plain.Percent(a.Likelihood), a.Confidence, plain.List(a.Contributors))
		if len(a.Reasons) > 0 {
			below += "; reasons: " + Reasons(a.Reasons)
		}
	}
	p.frame(title, below, f.Exercise)
}

// frame begins the drawing, with two lines above it.
func (p *plan) frame(title, below string, exercise bool) {
	p.begin()
	if exercise {
		title = "EXERCISE. " + title
	}
	p.printf(`<text x="16" y="26" font-size="18" font-weight="bold">%s</text>`+"\n", words(title))
	p.printf(`<text x="16" y="48" fill="#444">%s</text>`+"\n", words(below))
	p.printf(`<rect x="0.5" y="%g" width="%g" height="%g" fill="none" stroke="#bbb"/>`+"\n", p.top, p.width-1, p.height-0.5)
}

func (p *plan) begin() {
	p.printf(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %g %g" font-family="sans-serif" font-size="13">`+"\n", p.width, p.top+p.height)
	p.printf(`<rect width="100%%" height="100%%" fill="#fbfaf7"/>` + "\n")
	p.printf(`<clipPath id="map"><rect y="%g" width="%g" height="%g"/></clipPath>`+"\n", p.top, p.width, p.height)
}

// path is a chain of places for a d attribute.
func (p *plan) path(at []treaty.Position) string {
	var b bytes.Buffer
	for i, v := range at {
		x, y := p.place(v)
		fmt.Fprintf(&b, "%c%.1f %.1f", "ML"[min(i, 1)], x, y)
	}
	return b.String()
}

var zoneColours = map[treaty.ZoneKind]string{
	treaty.ZoneWithdrawal: "#d9a441", treaty.ZoneExercise: "#6a9a5b", treaty.ZoneBuffer: "#8b8bb5",
	treaty.ZoneDisengagement: "#b57a8b", treaty.ZoneProtected: "#4f8fb5",
}

// zone draws an area.
func (p *plan) zone(z *treaty.Zone) {
	p.printf(`<path clip-path="url(#map)" d="%sZ" fill="%s" fill-opacity="0.15" stroke="%s"><title>%s</title></path>`+"\n",
		p.path(z.Ring), zoneColours[z.Kind], zoneColours[z.Kind],
		words(fmt.Sprintf("%s zone %s: %s", z.Kind, z.ID, z.Name)))
}

// strip draws a band along the line, as the observers' page does: one that binds a party lies on that party's side,
// where its weapons stand.
func (p *plan) strip(f *File, i int) {
	if len(f.Line) < 2 {
		return
	}
	z, line := &f.Zones[i], f.Line
	clip := "map"
	if z.Party != "" && len(f.Parties) == 2 {
		if z.Party != f.Parties[0].Code { // the first party is on the left
			line = slices.Clone(line)
			slices.Reverse(line)
		}
		clip = fmt.Sprintf("side%d", i)
		p.printf(`<clipPath id="%s" clip-path="url(#map)"><path d="%s%sZ"/></clipPath>`+"\n", clip, p.path(line), p.leftOf(line))
	}
	d, wide := p.path(line), func(mm int64) float64 { return 2 * float64(mm) / 1000 * p.perMetre }
	p.printf(`<mask id="band%d" maskUnits="userSpaceOnUse" x="0" y="0" width="%g" height="%g"><rect width="100%%" height="100%%" fill="#fff"/>`+
		`<path d="%s" fill="none" stroke="#000" stroke-width="%.1f" stroke-linejoin="round" stroke-linecap="round"/></mask>`+"\n",
		i, p.width, p.top+p.height, d, wide(z.Band.FromMm))
	p.printf(`<g mask="url(#band%d)"><path clip-path="url(#%s)" d="%s" fill="none" stroke="%s" stroke-opacity="0.15" stroke-width="%.1f" stroke-linejoin="round" stroke-linecap="round"><title>%s</title></path></g>`+"\n",
		i, clip, d, zoneColours[z.Kind], wide(z.Band.ToMm),
		words(fmt.Sprintf("%s zone %s: %s, %s to %s from the line", z.Kind, z.ID, z.Name, plain.Metres(z.Band.FromMm),
			plain.Metres(z.Band.ToMm))))
}

// leftOf goes on from the end of a line to its beginning, far around the land on its left.
func (p *plan) leftOf(line []treaty.Position) string {
	towards := func(a, b treaty.Position) float64 { // with north up
		x0, y0 := p.place(a)
		x1, y1 := p.place(b)
		return math.Atan2(y0-y1, x1-x0)
	}
	const far, steps = 1e5, 32
	end, start := towards(line[len(line)-2], line[len(line)-1]), towards(line[1], line[0])
	turn := math.Mod(start-end+4*math.Pi, 2*math.Pi)
	if turn == 0 {
		turn = 2 * math.Pi
	}
	var b bytes.Buffer
	for i := range steps + 1 {
		at := end + turn*float64(i)/steps
		fmt.Fprintf(&b, "L%.1f %.1f", p.width/2+far*math.Cos(at), p.top+p.height/2-far*math.Sin(at))
	}
	return b.String()
}

// line draws the contact line with the 95 % band of its own uncertainty, and whose side is which.
func (p *plan) line(f *File) {
	if len(f.Line) < 2 {
		return
	}
	d := p.path(f.Line)
	p.printf(`<path clip-path="url(#map)" d="%s" fill="none" stroke="#c33" stroke-opacity="0.18" stroke-width="%.1f" stroke-linejoin="round"/>`+"\n",
		d, min(400, max(2, 2*1.96*float64(f.LineSD)/1000*p.perMetre)))
	p.printf(`<path clip-path="url(#map)" d="%s" fill="none" stroke="#c33" stroke-width="2" stroke-dasharray="10 4"><title>contact line</title></path>`+"\n", d)
	if len(f.Parties) != 2 {
		return
	}
	// The names stand beside the line where it is near the left edge: most sensors are in the middle.
	mx, my, dx, dy, best := p.width/2, p.top+p.height/2, 1.0, 0.0, math.Inf(1)
	for i := 1; i < len(f.Line); i++ {
		ax, ay := p.place(f.Line[i-1])
		bx, by := p.place(f.Line[i])
		ax, ay, bx, by = p.clamp(ax, ay, bx, by)
		for k := range 17 {
			x, y := ax+(bx-ax)*float64(k)/16, ay+(by-ay)*float64(k)/16
			if off := math.Abs(x - 80); off < best && x >= 0 && x <= p.width && y >= p.top && y <= p.top+p.height {
				n := max(1, math.Hypot(bx-ax, by-ay))
				mx, my, dx, dy, best = x, y, (bx-ax)/n, (by-ay)/n, off
			}
		}
	}
	for side, q := range f.Parties {
		k := (24 + 40*math.Abs(dy)) * float64(1-2*side) // the first party is on the left
		p.printf(`<text x="%.1f" y="%.1f" fill="#a22" font-size="15" text-anchor="middle" stroke="#fbfaf7" stroke-width="4" paint-order="stroke">%s</text>`+"\n",
			min(max(mx+k*dy, 80), p.width-80), min(max(my-k*dx+5, p.top+20), p.top+p.height-10), words(q.Name))
	}
}

// clamp cuts a stretch to what is drawn (Liang and Barsky 1984); one outside stays as it is.
func (p *plan) clamp(ax, ay, bx, by float64) (float64, float64, float64, float64) {
	from, to := 0.0, 1.0
	dx, dy := bx-ax, by-ay
	for _, e := range [][2]float64{{-dx, ax}, {dx, p.width - ax}, {-dy, ay - p.top}, {dy, p.top + p.height - ay}} {
		switch t := e[1] / e[0]; {
		case e[0] < 0:
			from = max(from, t)
		case e[0] > 0:
			to = min(to, t)
		}
	}
	if from >= to {
		return ax, ay, bx, by
	}
	return ax + from*dx, ay + from*dy, ax + to*dx, ay + to*dy
}

// towards draws where a detection points: a direction with its 1 sigma, or a place.
func (p *plan) towards(d *treaty.Detection) {
	x, y := p.metres(d.Pose.Position)
	ray := func(a treaty.Angle, length float64) {
		at, sd := float64(a.Urad)/1e6, max(0.002, float64(a.SigmaUrad)/1e6)
		x0, y0 := p.pixel(x, y)
		x1, y1 := p.pixel(x+length*math.Sin(at-sd), y+length*math.Cos(at-sd))
		x2, y2 := p.pixel(x+length*math.Sin(at+sd), y+length*math.Cos(at+sd))
		p.printf(`<path clip-path="url(#map)" d="M%.1f %.1fL%.1f %.1fL%.1f %.1fZ" fill="#37c" fill-opacity="0.12" stroke="#37c" stroke-opacity="0.3"/>`+"\n",
			x0, y0, x1, y1, x2, y2)
	}
	far := p.width / p.perMetre
	switch {
	case d.Bearing != nil:
		ray(d.Bearing.Azimuth, far)
	case d.Arrival != nil && d.Arrival.BackAzimuth != nil:
		ray(*d.Arrival.BackAzimuth, far)
	case d.RangeBearing != nil:
		ray(d.RangeBearing.Azimuth, float64(d.RangeBearing.RangeMm)/1000)
	case d.Human != nil && d.Human.Azimuth != nil:
		ray(*d.Human.Azimuth, far)
	case d.Location != nil:
		p.ellipse(d.Location.Position, d.Location.Covariance, "#37c")
	case d.Trajectory != nil && d.Trajectory.Launch != nil:
		p.ellipse(d.Trajectory.Launch.Position, d.Trajectory.Launch.Covariance, "#37c")
	}
}

// sensor draws who heard it. A late one is hollow.
func (p *plan) sensor(n treaty.Nation, d *treaty.Detection, late bool) {
	x, y := p.place(d.Pose.Position)
	fill := "#225"
	if late {
		fill = "#fff"
	}
	p.printf(`<g><circle cx="%.1f" cy="%.1f" r="5" fill="%s" stroke="#225" stroke-width="1.5"/><text x="%.1f" y="%.1f" font-size="11" fill="#225">%s</text><title>%s</title></g>`+"\n",
		x, y, fill, x+8, y+4, words(string(n)), words(Describe(d)))
}

func (p *plan) ellipse(at treaty.Position, c treaty.Covariance, colour string) {
	x, y := p.place(at)
	major, minor, azimuth := Ellipse95(c)
	p.printf(`<ellipse clip-path="url(#map)" cx="0" cy="0" rx="%.1f" ry="%.1f" transform="translate(%.1f %.1f) rotate(%.1f)" fill="%s" fill-opacity="0.15" stroke="%s"/>`+"\n",
		min(5000, max(2, major*p.perMetre)), min(5000, max(2, minor*p.perMetre)), x, y, azimuth-90, colour, colour)
}

// event draws the place, with its 95 % region.
func (p *plan) event(f *File) {
	if f.Own != nil {
		p.ellipse(f.Own.Position, f.Own.Covariance, "#c60")
	}
	x, y := p.place(p.at)
	p.printf(`<path d="M%.1f %.1fl14 14m0-14l-14 14" stroke="#c30" stroke-width="3"><title>%s</title></path>`+"\n", x-7, y-7, words(p.at.String()))
}

// scale draws a bar of a round length, north and a legend, and ends the drawing.
func (p *plan) scale(legend ...string) {
	length := math.Pow(10, math.Floor(math.Log10(p.width/4/p.perMetre)))
	for _, k := range []float64{5, 2} {
		if k*length*p.perMetre <= p.width/4 {
			length *= k
			break
		}
	}
	label := fmt.Sprintf("%g m", length)
	if length >= 1000 {
		label = fmt.Sprintf("%g km", length/1000)
	}
	x, y := 24.0, p.top+p.height-20
	p.printf(`<path d="M%g %gv-6h%.1fv6" fill="none" stroke="#000"/><text x="%g" y="%g">%s</text>`+"\n", x, y, length*p.perMetre, x, y-12, label)
	p.printf(`<path d="M%g %gl-7 22l7-6l7 6z" fill="#000"/><text x="%g" y="%g" text-anchor="middle">N</text>`+"\n",
		p.width-30, p.top+20, p.width-30, p.top+58)
	for i, l := range slices.Backward(legend) {
		p.printf(`<text x="%g" y="%g" font-size="11" fill="#555" text-anchor="end">%s</text>`+"\n", p.width-12, p.top+p.height-12-14*float64(len(legend)-1-i), words(l))
	}
	p.printf("</svg>\n")
}
