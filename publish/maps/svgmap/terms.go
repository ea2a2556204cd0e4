package svgmap

import (
	"fmt"
	"math"
	"slices"
	"unicode/utf8"

	"truceline/internal/plain"
	"truceline/treaty"
)

// Terms are the lines and zones of an accord at one time.
type Terms struct {
	Parties []treaty.PartyInfo
	Lines   []treaty.Line
	Zones   []treaty.Zone
}

// TermsAt returns the lines and zones that are in force at a time.
func TermsAt(a *treaty.Accord, at treaty.Time) Terms {
	outside := func(from, until treaty.Time) bool { return at < from || until != 0 && at >= until }
	return Terms{
		Parties: a.Parties,
		Lines:   slices.DeleteFunc(slices.Clone(a.Lines), func(l treaty.Line) bool { return outside(l.From, l.Until) }),
		Zones:   slices.DeleteFunc(slices.Clone(a.Zones), func(z treaty.Zone) bool { return outside(z.From, z.Until) }),
	}
}

// Vertices returns the vertices of all lines.
func (t Terms) Vertices() (all []treaty.Position) {
	for _, l := range t.Lines {
		all = append(all, l.Vertices...)
	}
	return all
}

// NearestLine returns the line that is nearest to the centre of a projection, and its distance. The line is nil if t
// has no lines.
func (t Terms) NearestLine(p Projection) (line *treaty.Line, metres float64) {
	for i := range t.Lines {
		at, _ := p.Nearest(t.Lines[i].Vertices)
		if distance := math.Hypot(at[0], at[1]); line == nil || distance < metres {
			line, metres = &t.Lines[i], distance
		}
	}
	return line, metres
}

var zoneColours = map[treaty.ZoneKind]string{
	treaty.ZoneWithdrawal: "#d9a441", treaty.ZoneExercise: "#6a9a5b", treaty.ZoneBuffer: "#8b8bb5",
	treaty.ZoneDisengagement: "#b57a8b", treaty.ZoneProtected: "#4f8fb5",
}

// Terms draws the zones, and each line with the 95 % band of its uncertainty.
func (c *Canvas) Terms(t Terms) {
	for _, z := range t.Zones {
		title := Escape(fmt.Sprintf("%s zone %s: %s", z.Kind, z.ID, z.Name))
		party := slices.IndexFunc(t.Parties, func(p treaty.PartyInfo) bool { return p.Code == z.Party })
		if z.Band == nil {
			c.Printf(`<path class="zone %s" d="%sZ" fill="%s" fill-opacity=".15" stroke="%[3]s"><title>%s</title></path>`,
				sideClass(party), c.Path(z.Ring), zoneColours[z.Kind], title)
			continue
		}
		for _, l := range t.Lines {
			if l.BorderOf == "" {
				c.band(l.Vertices, z.Band, party, title)
			}
		}
	}
	for _, l := range t.Lines {
		path, title := c.Path(l.Vertices), "contact line"
		if l.BorderOf != "" {
			title = "border"
		}
		if width := 1.96 * c.bothSides(l.SigmaMm); width > 3 {
			c.Printf(`<path d="%s" fill="none" stroke="%s" stroke-opacity=".15" stroke-width="%.1f"/>`, path, Ink, width)
		}
		c.Printf(`<path class="contact" d="%s" fill="none" stroke="%s" stroke-width="2"><title>%s</title></path>`,
			path, Ink, title)
	}
}

// bothSides returns the width of a stroke that extends the given distance to each side of its path.
func (c *Canvas) bothSides(mm int64) float64 { return 2 * float64(mm) / 1000 * c.Scale }

// band draws a zone that runs along a line. It draws on the side of the given party, or on both sides if party is -1.
func (c *Canvas) band(line []treaty.Position, band *treaty.Band, party int, title string) {
	path, visible := c.Path(line), fmt.Sprintf("M0 0H%gV%gH0Z", c.Width, c.Height)
	if party == 1 { // the first party is on the left
		line = slices.Clone(line)
		slices.Reverse(line)
	}
	if party >= 0 {
		visible = c.LeftOf(line)
	}
	c.masks++
	c.Printf(`<mask id="band-%d" maskUnits="userSpaceOnUse"><path d="%s" fill="#fff"/>`, c.masks, visible)
	if band.FromMm > 0 {
		c.Printf(`<path d="%s" fill="none" stroke="#000" stroke-width="%.1f" stroke-linecap="round"/>`,
			path, c.bothSides(band.FromMm))
	}
	c.Printf(`</mask><path class="strip %s" mask="url(#band-%d)" d="%s" fill="none" stroke="%s" stroke-opacity=".07" `+
		`stroke-width="%.1f" stroke-linecap="round"><title>%s, %s to %s from the line</title></path>`,
		sideClass(party), c.masks, path, SideColour(party), c.bothSides(band.ToMm), title,
		plain.Metres(band.FromMm), plain.Metres(band.ToMm))
}

// PartyNames writes each party's name on its side of the nearest line, if that side is visible and has room.
func (c *Canvas) PartyNames(t Terms) {
	line, _ := t.NearestLine(c.Projection)
	for i, p := range t.Parties {
		if line != nil && (line.BorderOf == "" || line.BorderOf == p.Code) {
			c.partyName(line.Vertices, i, string(p.Code)+" · "+p.Name)
		}
	}
}

func (c *Canvas) partyName(line []treaty.Position, party int, text string) {
	nearest, left := c.Nearest(line)
	sign, half := float64(1-2*party), 5.5*float64(utf8.RuneCountInString(text))
	for _, share := range []float64{0.3, 0.22, 0.38, 0.15, 0.45, 0.08} {
		x := min(max(c.Width/2+nearest[0]*c.Scale+sign*left[0]*share*c.Width, half+10), c.Width-half-10)
		y := min(max(c.Height/2-nearest[1]*c.Scale-sign*left[1]*share*c.Height, 52), c.Height-35)
		here := c.Projection
		here.centre = c.Position(x, y)
		toLine, leftThere := here.Nearest(line)
		onOwnSide := sign*(toLine[0]*leftThere[0]+toLine[1]*leftThere[1]) < 0
		if onOwnSide && c.TryReserve(x-half, y-14, x+half, y+4) {
			c.Text(x, y, fmt.Sprintf(`class="party %s" fill="%s" font-size="15" font-weight="700" text-anchor="middle"`,
				sideClass(party), SideColour(party)), text)
			return
		}
	}
}
