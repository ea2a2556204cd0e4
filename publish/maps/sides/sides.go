// Package sides says on whose side of an accord's line a town or a point lies. A line that is drawn from the wrong end
// is well-formed, so a signer can notice it only by such places.
package sides

import (
	"fmt"
	"math"
	"slices"

	"truceline/attribution/ground"
	"truceline/publish/maps/basemap"
	"truceline/treaty"
	"truceline/treaty/lint"
)

// Land is an accord's geography at one time: the lines in force, and a base map.
type Land struct {
	Accord *treaty.Accord
	Time   treaty.Time
	Lines  []int // indices in Accord.Lines of the lines in force
	Base   *basemap.Map
	atlas  *ground.Atlas
}

// Landmark is a town or a point, with its side of the line and its distance from it.
type Landmark struct {
	Name     string          `json:"name,omitempty"`
	Position treaty.Position `json:"position"`
	// Side is the party that holds the place. It is empty if the place is in a buffer zone, or is too near the line to
	// decide.
	Side treaty.Party `json:"side,omitempty"`
	Km   float64      `json:"km_from_line"` // rounded to 0.1
	// Words describes the side and the distance in a sentence.
	Words string `json:"words"`
}

// At returns the geography of an accord at a time, with the built-in base map.
func At(a *treaty.Accord, at treaty.Time) *Land {
	l := &Land{Accord: a, Time: at, Base: basemap.NaturalEarth(), atlas: ground.NewAtlas(a)}
	for i := range a.Lines {
		if x := &a.Lines[i]; l.Time >= x.From && (x.Until == 0 || l.Time < x.Until) {
			l.Lines = append(l.Lines, i)
		}
	}
	return l
}

// Locate returns the side and the distance from the line of position p, computed as a node does when it judges an act.
func (l *Land) Locate(name string, p treaty.Position) Landmark {
	f := ground.NewFrame(p)
	here := l.atlas.At(&f, l.Time).Here()
	spot := here.Treaty()
	m := Landmark{Name: name, Position: p, Km: math.Round(float64(spot.LineMm)/1e5) / 10}
	where := Cardinal(p)
	if name != "" {
		where = name
	}
	const sure = treaty.Whole / 20 * 19
	switch {
	case spot.LineMm >= farMm:
		m.Words = fmt.Sprintf("%s lies more than %d km from the line: check the coordinates", where, farMm/1_000_000)
		return m
	case spot.Holds == [2]treaty.PPB{}:
		m.Words = where + " lies in a buffer, on neither party's side"
	case spot.Holds[0] < sure && spot.Holds[1] < sure:
		m.Words = where + " is too near to the line to determine its side"
	default:
		side := l.Accord.Parties[0]
		if spot.Holds[1] >= sure {
			side = l.Accord.Parties[1]
		}
		m.Side = side.Code
		m.Words = fmt.Sprintf("%s lies on %s's side (%s)", where, side.Code, side.Name)
	}
	m.Words += fmt.Sprintf(", %g km from the line", m.Km)
	return m
}

// farMm is the distance from the line at which package ground stops measuring: greater distances are not exact.
const farMm = 1_000_000_000

// Cardinal formats a position with hemisphere letters, as in "48.0000 N 37.8000 E".
func Cardinal(p treaty.Position) string {
	lat, lon := p.Degrees()
	letter := func(v float64, plus, minus string) string {
		if v < 0 {
			plus = minus
		}
		return fmt.Sprintf("%.4f %s", math.Abs(v), plus)
	}
	return letter(lat, "N", "S") + " " + letter(lon, "E", "W")
}

// Towns returns the largest few towns near the line on each side. It widens the search while a side has none.
func (l *Land) Towns() []Landmark {
	const each = 5
	var out []Landmark
	for _, margin := range []int64{5e6, 2e7, 9e7} { // in units of 1e-7 degree
		out = nil
		left := map[treaty.Party]int{l.Accord.Parties[0].Code: each, l.Accord.Parties[1].Code: each}
		low, high := l.box(margin)
		for _, t := range l.Base.Within(low, high).Towns {
			if left[l.Accord.Parties[0].Code]+left[l.Accord.Parties[1].Code] == 0 {
				break
			}
			if m := l.Locate(t.Name, treaty.Position{LatE7: t.LatE7, LonE7: t.LonE7}); left[m.Side] > 0 {
				left[m.Side]--
				out = append(out, m)
			}
		}
		if left[l.Accord.Parties[0].Code] < each && left[l.Accord.Parties[1].Code] < each {
			break
		}
	}
	return out
}

// box returns the bounding box of the lines in force, widened on all sides by margin, in units of 1e-7 degree.
func (l *Land) box(margin int64) (low, high basemap.Place) {
	low, high = basemap.Place{LatE7: 90e7, LonE7: 180e7}, basemap.Place{LatE7: -90e7, LonE7: -180e7}
	for _, i := range l.Lines {
		for _, v := range l.Accord.Lines[i].Vertices {
			low = basemap.Place{LatE7: min(low.LatE7, v.LatE7-margin), LonE7: min(low.LonE7, v.LonE7-margin)}
			high = basemap.Place{LatE7: max(high.LatE7, v.LatE7+margin), LonE7: max(high.LonE7, v.LonE7+margin)}
		}
	}
	return low, high
}

// maxTowns is the maximum number of towns listed as changing sides. The largest are listed first.
const maxTowns = 20

// TownsThatChange returns the towns near the contact line that lie on a different side of it under the successor `a`.
func TownsThatChange(before, a *treaty.Accord) (out []lint.Change) {
	old, now := At(before, a.Founded), At(a, a.Founded)
	if len(old.Lines) == 0 || len(now.Lines) == 0 ||
		len(old.Lines) == len(now.Lines) &&
			slices.Equal(before.Lines[old.Lines[0]].Vertices, a.Lines[now.Lines[0]].Vertices) {
		return nil
	}
	side := func(m Landmark) []string {
		if m.Side == "" {
			return []string{"on no party's side for sure"}
		}
		return []string{"on " + string(m.Side) + "'s side"}
	}
	low, high := old.box(5e6)
	lowNow, highNow := now.box(5e6)
	low.LatE7, low.LonE7 = min(low.LatE7, lowNow.LatE7), min(low.LonE7, lowNow.LonE7)
	high.LatE7, high.LonE7 = max(high.LatE7, highNow.LatE7), max(high.LonE7, highNow.LonE7)
	for _, t := range now.Base.Within(low, high).Towns {
		p := treaty.Position{LatE7: t.LatE7, LonE7: t.LonE7}
		was, is := old.Locate(t.Name, p), now.Locate(t.Name, p)
		if was.Side != is.Side && len(out) < maxTowns {
			out = append(out, lint.Change{About: t.Name, Was: side(was), Now: side(is)})
		}
	}
	return out
}
