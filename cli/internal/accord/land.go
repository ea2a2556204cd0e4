package accord

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/attribution/ground"
	"truceline/cli/internal/mapfile"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/casefile"
	"truceline/publish/maps/basemap"
	"truceline/treaty"
	"truceline/treaty/lint"
)

// landFlags returns the flags with which a signer checks where the line runs. A line drawn in the wrong direction is
// still well-formed, but gives each party the other's land.
func landFlags() []ucli.Flag {
	return []ucli.Flag{
		term.Text("svg", "", "draw the line with towns, rivers and borders into `FILE`"),
		term.Text("point", "", "say on whose side a place lies: `LAT,LON` in degrees, such as 48.0,37.8"),
		term.Text("at", "", "the line in force at `TIME`, RFC 3339 (default: now, or when the accord is founded)"),
		term.Text("basemap", "", "your own GeoJSON `FILE` of towns, rivers and borders"),
		term.JSONFlag(),
	}
}

// land is an accord's geography at one time: the lines in force, and a base map.
type land struct {
	accord *treaty.Accord
	atlas  *ground.Atlas
	at     treaty.Time
	lines  []int // indices in accord.Lines of the lines in force
	base   *basemap.Map
}

// landmark is a town or a point, with its side of the line and its distance from it.
type landmark struct {
	Name     string          `json:"name,omitempty"`
	Position treaty.Position `json:"position"`
	// Side is the party that holds the place. It is empty if the place is in a buffer zone, or is too near the line to
	// decide.
	Side treaty.Party `json:"side,omitempty"`
	Km   float64      `json:"km_from_line"` // rounded to 0.1
	// Words describes the side and the distance in a sentence.
	Words string `json:"words"`
}

// openLand returns the geography of `a` at the time --at, with the base map --basemap.
func openLand(c *ucli.Context, a *treaty.Accord) (*land, error) {
	at := max(a.Founded, treaty.TimeOf(time.Now().Truncate(time.Minute)))
	if s := c.String("at"); s != "" {
		if err := at.UnmarshalText([]byte(s)); err != nil {
			return nil, exit.Usagef("--at: %w; write it in full: 2026-11-23T08:00:00Z", err)
		}
	}
	l := landAt(a, at)
	own, err := mapfile.ReadGeoJSON(c.String("basemap"))
	if own != nil {
		l.base = own
		term.NoteIgnored(c, c.String("basemap"), own.Ignored)
	}
	return l, err
}

func landAt(a *treaty.Accord, at treaty.Time) *land {
	l := &land{accord: a, atlas: ground.NewAtlas(a), at: at, base: basemap.NaturalEarth()}
	for i := range a.Lines {
		if x := &a.Lines[i]; l.at >= x.From && (x.Until == 0 || l.at < x.Until) {
			l.lines = append(l.lines, i)
		}
	}
	return l
}

// locate returns the side and the distance from the line of position p, computed as a node does when it judges an act.
func (l *land) locate(name string, p treaty.Position) landmark {
	f := ground.NewFrame(p)
	here := l.atlas.At(&f, l.at).Here()
	spot := here.Treaty()
	m := landmark{Name: name, Position: p, Km: math.Round(float64(spot.LineMm)/1e5) / 10}
	where := cardinal(p)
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
		side := l.accord.Parties[0]
		if spot.Holds[1] >= sure {
			side = l.accord.Parties[1]
		}
		m.Side = side.Code
		m.Words = fmt.Sprintf("%s lies on %s's side (%s)", where, side.Code, side.Name)
	}
	m.Words += fmt.Sprintf(", %g km from the line", m.Km)
	return m
}

// farMm is the distance from the line at which package ground stops measuring: greater distances are not exact.
const farMm = 1_000_000_000

// cardinal formats a position with hemisphere letters, as in "48.0000 N 37.8000 E".
func cardinal(p treaty.Position) string {
	lat, lon := p.Degrees()
	letter := func(v float64, plus, minus string) string {
		if v < 0 {
			plus = minus
		}
		return fmt.Sprintf("%.4f %s", math.Abs(v), plus)
	}
	return letter(lat, "N", "S") + " " + letter(lon, "E", "W")
}

// towns returns the largest few towns near the line on each side. It widens the search while a side has none.
func (l *land) towns() []landmark {
	const each = 5
	var out []landmark
	for _, margin := range []int64{5e6, 2e7, 9e7} { // in units of 1e-7 degree
		out = nil
		left := map[treaty.Party]int{l.accord.Parties[0].Code: each, l.accord.Parties[1].Code: each}
		low, high := l.box(margin)
		for _, t := range l.base.Within(low, high).Towns {
			if left[l.accord.Parties[0].Code]+left[l.accord.Parties[1].Code] == 0 {
				break
			}
			if m := l.locate(t.Name, treaty.Position{LatE7: t.LatE7, LonE7: t.LonE7}); left[m.Side] > 0 {
				left[m.Side]--
				out = append(out, m)
			}
		}
		if left[l.accord.Parties[0].Code] < each && left[l.accord.Parties[1].Code] < each {
			break
		}
	}
	return out
}

// box returns the bounding box of the lines in force, widened on all sides by margin, in units of 1e-7 degree.
func (l *land) box(margin int64) (low, high basemap.Place) {
	low, high = basemap.Place{LatE7: 90e7, LonE7: 180e7}, basemap.Place{LatE7: -90e7, LonE7: -180e7}
	for _, i := range l.lines {
		for _, v := range l.accord.Lines[i].Vertices {
			low = basemap.Place{LatE7: min(low.LatE7, v.LatE7-margin), LonE7: min(low.LonE7, v.LonE7-margin)}
			high = basemap.Place{LatE7: max(high.LatE7, v.LatE7+margin), LonE7: max(high.LonE7, v.LonE7+margin)}
		}
	}
	return low, high
}

// landReport is the part of a command's output that shows which towns lie on which side of the line.
type landReport struct {
	At treaty.Time `json:"at"`
	// Lines are the numbers of the lines in force at At, counted from 1 in the accord's order.
	Lines []int      `json:"lines"`
	Towns []landmark `json:"towns"`
	Point *landmark  `json:"point,omitempty"`
}

// reportLand finds the towns on each side of the line and the side of --point, and writes the map that --svg asks for.
func reportLand(c *ucli.Context, a *treaty.Accord) (*landReport, error) {
	l, err := openLand(c, a)
	if err != nil {
		return nil, err
	}
	point, err := parsePlace(c.String("point"))
	if err != nil {
		return nil, exit.Usagef("--point: %w", err)
	}
	out := &landReport{At: l.at, Lines: []int{}, Towns: []landmark{}}
	for _, i := range l.lines {
		out.Lines = append(out.Lines, i+1)
	}
	if len(l.lines) == 0 {
		if point != nil || c.String("svg") != "" {
			return nil, exit.Usagef("no line is in force at %s: choose another time with --at", l.at)
		}
		return out, nil
	}
	out.Towns = append(out.Towns, l.towns()...)
	if point != nil {
		m := l.locate("", *point)
		out.Point = &m
	}
	if name := c.String("svg"); name != "" {
		if err := outfile.Write(c.Context, name, l.draw(out.Point), 0o644); err != nil {
			return nil, exit.BadInput(fmt.Errorf("write the map: %w", err))
		}
		term.Note(c, "the map is in %s\n", term.Printable(name))
	}
	return out, nil
}

// draw returns an SVG map of the lines in force, with `point` marked if it is not nil.
func (l *land) draw(point *landmark) []byte {
	m := casefile.LineMap{
		Accord: l.accord, At: l.at, Base: l.base,
		Words: "The line " + lint.Courses(l.accord)[l.lines[0]].Words,
	}
	if len(l.lines) > 1 {
		m.Words = fmt.Sprintf("%d lines. The first %s", len(l.lines), strings.TrimPrefix(m.Words, "The line "))
	}
	if point != nil {
		if m.Point, m.Side = &point.Position, "neither side's"; point.Side != "" {
			m.Side = string(point.Side) + "'s side"
		}
	}
	return m.Draw()
}

// printLand prints the towns on each side of the line, and the side of --point.
func printLand(c *ucli.Context, a *treaty.Accord, l *landReport) {
	if len(l.Lines) == 0 {
		term.Printf(c, "No line is in force at %s; --at chooses another time.\n", l.At)
		return
	}
	if len(a.Lines) > 1 {
		term.Printf(c, "In force at %s: line %s\n", l.At, strings.Trim(fmt.Sprint(l.Lines), "[]"))
	}
	for _, p := range a.Parties {
		var names []string
		for _, t := range l.Towns {
			if t.Side == p.Code {
				names = append(names, fmt.Sprintf("%s (%g km)", t.Name, t.Km))
			}
		}
		if len(names) == 0 {
			names = []string{"no town within reach"}
		}
		term.Printf(c, "  On %s's side: %s\n", term.Printable(string(p.Code)),
			term.Printable(strings.Join(names, ", ")))
	}
	if l.Point != nil {
		term.Printf(c, "  %s\n", term.Printable(l.Point.Words))
	}
}

// placeParts matches a latitude and a longitude, such as "48.0,37.8" or "48.0 N 37.8 E".
var placeParts = regexp.MustCompile(`^\s*([-+]?\d+(?:\.\d+)?)\s*°?\s*([NSns]?)\s*[,; ]\s*([-+]?\d+(?:\.\d+)?)\s*°?\s*([EWew]?)\s*$`)

// parsePlace parses a position that the user typed or copied from a map. It returns nil if s is empty.
func parsePlace(s string) (*treaty.Position, error) {
	if s == "" {
		return nil, nil
	}
	m := placeParts.FindStringSubmatch(s)
	if m == nil {
		return nil, fmt.Errorf("%q is not a place: write degrees north and degrees east, with decimal points: 48.0,37.8",
			s)
	}
	if m[2] != "" && strings.ContainsAny(m[1], "+-") || m[4] != "" && strings.ContainsAny(m[3], "+-") {
		return nil, fmt.Errorf("%q has both a sign and a hemisphere: write -33.9 or 33.9 S", s)
	}
	lat, errLat := strconv.ParseFloat(m[1], 64)
	lon, errLon := strconv.ParseFloat(m[3], 64)
	if strings.EqualFold(m[2], "S") {
		lat = -lat
	}
	if strings.EqualFold(m[4], "W") {
		lon = -lon
	}
	if errLat != nil || errLon != nil || math.Abs(lat) > 90 || math.Abs(lon) > 180 {
		return nil, fmt.Errorf("%q is not a place on Earth: the latitude comes first, up to 90, then the longitude, up to 180", s)
	}
	return &treaty.Position{LatE7: int64(math.Round(lat * 1e7)), LonE7: int64(math.Round(lon * 1e7))}, nil
}
