package lint

import (
	"fmt"
	"math"
	"strings"
	"unicode"

	"truceline/treaty"
)

// Course is where a contact line runs, for people to compare with what they agreed: no check can tell a wrong place
// that is possible.
type Course struct {
	From     treaty.Position `json:"from"`
	To       treaty.Position `json:"to"`
	LengthKm float64         `json:"length_km"` // to 0.1
	// Left is the wind on the left of the whole, where the first party is; empty where the line winds too much to say.
	Left  string `json:"left,omitempty"`
	Words string `json:"words"`
}

// Courses describes the lines of an accord, in their order.
func Courses(a *treaty.Accord) []Course {
	out := make([]Course, 0, len(a.Lines))
	for i := range a.Lines {
		vs := a.Lines[i].Vertices
		c := Course{From: vs[0], To: vs[len(vs)-1]}
		metres := 0.0
		for k := 1; k < len(vs); k++ {
			metres += apart(vs[k-1], vs[k])
		}
		c.LengthKm = math.Round(metres/100) / 10
		c.Words = fmt.Sprintf("runs from %s to %s, %.1f km", place(c.From), place(c.To), c.LengthKm)
		if b, ok := leftOf(vs); ok {
			c.Left = winds[int(math.Round(b/45))%8]
			c.Words += fmt.Sprintf("; %s holds the %s of it, %s the %s", holder(a, &a.Lines[i], 0), c.Left,
				holder(a, &a.Lines[i], 1), winds[(int(math.Round(b/45))+4)%8])
		}
		out = append(out, c)
	}
	return out
}

// holder names who holds a side of a line: 0 for the left, 1 for the right.
func holder(a *treaty.Accord, l *treaty.Line, side int) string {
	p := a.Parties[side]
	if l.BorderOf != "" && l.BorderOf != p.Code {
		return "neither party"
	}
	return fmt.Sprintf("%s (%s)", p.Code, p.Name)
}

var winds = [8]string{"north", "north-east", "east", "south-east", "south", "south-west", "west", "north-west"}

// place is a position to be read aloud; the letters leave no doubt which number is the latitude.
func place(p treaty.Position) string {
	lat, lon := p.Degrees()
	ns, ew := "N", "E"
	if lat < 0 {
		ns = "S"
	}
	if lon < 0 {
		ew = "W"
	}
	return fmt.Sprintf("%.4f %s %.4f %s", math.Abs(lat), ns, math.Abs(lon), ew)
}

const earthM = 6_371_000

// apart is the distance of two places along the ground, metres to half a percent.
func apart(p, q treaty.Position) float64 {
	const rad = math.Pi / 180 / 1e7
	a, b := float64(p.LatE7)*rad, float64(q.LatE7)*rad
	u, v := math.Sin((b-a)/2), math.Sin(float64(q.LonE7-p.LonE7)*rad/2)
	return 2 * earthM * math.Asin(math.Min(1, math.Sqrt(u*u+math.Cos(a)*math.Cos(b)*v*v)))
}

// leftOf is the bearing, in degrees, of what lies on the left of a line as a whole. It is not ok where the line winds
// so much that its ends are nearer to each other than half its length.
func leftOf(vs []treaty.Position) (bearing float64, ok bool) {
	first, last := vs[0], vs[len(vs)-1]
	length := 0.0
	for k := 1; k < len(vs); k++ {
		length += apart(vs[k-1], vs[k])
	}
	if length == 0 || apart(first, last) < length/2 {
		return 0, false
	}
	scale := math.Cos(float64(first.LatE7+last.LatE7) / 2e7 * math.Pi / 180)
	b := math.Atan2(float64(last.LonE7-first.LonE7)*scale, float64(last.LatE7-first.LatE7)) * 180 / math.Pi
	return math.Mod(b+270, 360), true
}

// longLegM is more than any leg of a contact line has.
const longLegM = 1_000_000

// shape looks for numbers that are places on Earth and hardly those that were meant; it says whether it found none.
func (l *linter) shape(where string, ps []treaty.Position) bool {
	before := len(l.found)
	for k := 1; k < len(ps); k++ {
		if d := apart(ps[k-1], ps[k]); d >= longLegM {
			l.add(Warning, "long-leg", where, "check the coordinates: longitude first, with decimal points",
				"it is %.0f km from vertex %d, %s, to vertex %d, %s", d/1000, k, place(ps[k-1]), k+1, place(ps[k]))
			break
		}
	}
	// [37,8, 48] is longitude 37, latitude 8, 48 m high.
	high, whole := 0, 0
	for _, p := range ps {
		if p.HAEmm != 0 {
			high++
			if p.LonE7%1e7 == 0 && p.LatE7%1e7 == 0 && p.HAEmm >= -90_000 && p.HAEmm <= 90_000 {
				whole++
			}
		}
	}
	if high > 0 && high == whole {
		l.add(Warning, "decimal-comma", where, "write decimal points: [37.8, 48]",
			"its places with a height have whole degrees: in [37,8, 48] the comma makes 48 a height")
	}
	return len(l.found) == before
}

// sides compares a line with the names of the parties, where these are named after opposite winds.
func (l *linter) sides(where string, vs []treaty.Position) {
	first, ok1 := windOf(l.a.Parties[0])
	second, ok2 := windOf(l.a.Parties[1])
	left, ok := leftOf(vs)
	if !ok || !ok1 || !ok2 || turned(first, second) != 180 {
		return
	}
	name := l.a.Parties[0].Name
	switch off := turned(left, first); {
	case off > 120:
		l.add(Warning, "line-reversed", where, "reverse the order of its vertices, or exchange the parties",
			"going along it, %s holds the left, and that is its %s", name, winds[int(math.Round(left/45))%8])
	case off > 60:
		l.add(Warning, "latitude-first", where, "check the coordinates: GeoJSON has longitude first",
			"%s would hold its %s; with longitude and latitude exchanged the line fits the parties' names", name,
			winds[int(math.Round(left/45))%8])
	}
}

// windOf is the bearing that a party is named after, as "Northern side" is.
func windOf(p treaty.PartyInfo) (float64, bool) {
	for _, w := range strings.FieldsFunc(strings.ToLower(p.Name+" "+string(p.Code)), func(r rune) bool {
		return !unicode.IsLetter(r)
	}) {
		for i := 0; i < len(winds); i += 2 {
			if w == winds[i] || w == winds[i]+"ern" {
				return float64(i) * 45, true
			}
		}
	}
	return 0, false
}

// turned is the angle between two bearings, 0 to 180 degrees.
func turned(a, b float64) float64 {
	d := math.Mod(math.Abs(a-b), 360)
	return math.Min(d, 360-d)
}

// exchanged is a shape with longitude in the place of latitude, as far as that is on Earth.
func exchanged(ps []treaty.Position) []treaty.Position {
	out := make([]treaty.Position, 0, len(ps))
	for _, p := range ps {
		p.LatE7, p.LonE7 = min(max(p.LonE7, -90e7), 90e7), p.LatE7
		out = append(out, p)
	}
	return out
}

// nearest is how far a shape comes to a line, metres.
func nearest(line, ps []treaty.Position) float64 {
	near := math.Inf(1)
	for _, p := range ps {
		near = min(near, math.Abs(distance(line, p)))
	}
	return near
}
