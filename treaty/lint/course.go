package lint

import (
	"fmt"
	"math"
	"strings"
	"unicode"

	"truceline/treaty"
)

// Course summarizes where a contact line runs. People must compare it with their agreement, because no automatic check
// can detect a plausible but wrong position.
type Course struct {
	From     treaty.Position `json:"from"`
	To       treaty.Position `json:"to"`
	LengthKm float64         `json:"length_km"` // rounded to 0.1 km
	// Left is the compass direction of the first party's side. It is empty if the line winds too much to have one.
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
			metres += distanceM(vs[k-1], vs[k])
		}
		c.LengthKm = math.Round(metres/100) / 10
		c.Words = fmt.Sprintf("runs from %s to %s, %.1f km", place(c.From), place(c.To), c.LengthKm)
		if b, ok := leftOf(vs); ok {
			c.Left = compassPoints[int(math.Round(b/45))%8]
			c.Words += fmt.Sprintf("; %s holds the %s of it, %s the %s", holder(a, &a.Lines[i], 0), c.Left,
				holder(a, &a.Lines[i], 1), compassPoints[(int(math.Round(b/45))+4)%8])
		}
		out = append(out, c)
	}
	return out
}

// holder returns the name of the party on one side of a line: 0 for the left, 1 for the right.
func holder(a *treaty.Accord, l *treaty.Line, side int) string {
	p := a.Parties[side]
	if l.BorderOf != "" && l.BorderOf != p.Code {
		return "neither party"
	}
	return fmt.Sprintf("%s (%s)", p.Code, p.Name)
}

var compassPoints = [8]string{"north", "north-east", "east", "south-east", "south", "south-west", "west", "north-west"}

// place formats a position with compass letters, so that latitude and longitude cannot be confused when it is read
// aloud.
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

const earthRadiusM = 6_371_000

// distanceM returns the great-circle distance between two positions in metres, accurate to 0.5 %.
func distanceM(p, q treaty.Position) float64 {
	const rad = math.Pi / 180 / 1e7
	a, b := float64(p.LatE7)*rad, float64(q.LatE7)*rad
	u, v := math.Sin((b-a)/2), math.Sin(float64(q.LonE7-p.LonE7)*rad/2)
	return 2 * earthRadiusM * math.Asin(math.Min(1, math.Sqrt(u*u+math.Cos(a)*math.Cos(b)*v*v)))
}

// leftOf returns the compass bearing, in degrees, in which the left side of a line lies overall. ok is false if the
// line winds so much that its ends are less than half its length apart.
func leftOf(vs []treaty.Position) (bearing float64, ok bool) {
	first, last := vs[0], vs[len(vs)-1]
	length := 0.0
	for k := 1; k < len(vs); k++ {
		length += distanceM(vs[k-1], vs[k])
	}
	if length == 0 || distanceM(first, last) < length/2 {
		return 0, false
	}
	scale := math.Cos(float64(first.LatE7+last.LatE7) / 2e7 * math.Pi / 180)
	b := math.Atan2(float64(last.LonE7-first.LonE7)*scale, float64(last.LatE7-first.LatE7)) * 180 / math.Pi
	return math.Mod(b+270, 360), true
}

// longLegM is the length in metres from which a segment of a contact line is assumed to be a mistake.
const longLegM = 1_000_000

// checkCoordinates warns of valid coordinates that are probably typing mistakes. It reports whether it found none.
func (l *linter) checkCoordinates(where string, ps []treaty.Position) bool {
	before := len(l.found)
	for k := 1; k < len(ps); k++ {
		if d := distanceM(ps[k-1], ps[k]); d >= longLegM {
			l.add(Warning, "long-leg", where, "check the coordinates: longitude first, with decimal points",
				"it is %.0f km from vertex %d, %s, to vertex %d, %s", d/1000, k, place(ps[k-1]), k+1, place(ps[k]))
			break
		}
	}
	// Detect a decimal comma: [37,8, 48] parses as longitude 37, latitude 8, height 48 m.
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

// checkSides warns if a line runs along the compass directions in the parties' names, instead of between them.
func (l *linter) checkSides(where string, vs []treaty.Position) {
	first, ok1 := namedBearing(l.a.Parties[0])
	second, ok2 := namedBearing(l.a.Parties[1])
	left, ok := leftOf(vs)
	if !ok || !ok1 || !ok2 || angleBetweenDeg(first, second) != 180 {
		return
	}
	name := l.a.Parties[0].Name
	if off := angleBetweenDeg(left, first); off > 60 && off <= 120 {
		l.add(Warning, "latitude-first", where, "check the coordinates: GeoJSON has longitude first",
			"%s would hold its %s; with longitude and latitude exchanged the line fits the parties' names", name,
			compassPoints[int(math.Round(left/45))%8])
	}
}

// namedBearing returns the bearing in degrees of the compass direction in a party's name, such as "Northern side".
func namedBearing(p treaty.PartyInfo) (float64, bool) {
	for _, w := range strings.FieldsFunc(strings.ToLower(p.Name+" "+string(p.Code)), func(r rune) bool {
		return !unicode.IsLetter(r)
	}) {
		for i := 0; i < len(compassPoints); i += 2 {
			if w == compassPoints[i] || w == compassPoints[i]+"ern" {
				return float64(i) * 45, true
			}
		}
	}
	return 0, false
}

// angleBetweenDeg returns the angle between two bearings, from 0 to 180 degrees.
func angleBetweenDeg(a, b float64) float64 {
	d := math.Mod(math.Abs(a-b), 360)
	return math.Min(d, 360-d)
}

// swapLatLon returns the positions with latitude and longitude exchanged, and the latitude clamped to ±90 degrees.
func swapLatLon(ps []treaty.Position) []treaty.Position {
	out := make([]treaty.Position, 0, len(ps))
	for _, p := range ps {
		p.LatE7, p.LonE7 = min(max(p.LonE7, -90e7), 90e7), p.LatE7
		out = append(out, p)
	}
	return out
}

// minDistanceM returns the smallest distance in metres from any of ps to a line.
func minDistanceM(line, ps []treaty.Position) float64 {
	near := math.Inf(1)
	for _, p := range ps {
		near = min(near, math.Abs(signedDistanceM(line, p)))
	}
	return near
}
