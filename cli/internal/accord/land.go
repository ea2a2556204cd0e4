package accord

import (
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/mapfile"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/casefile"
	"truceline/publish/maps/sides"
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

// openLand returns the geography of `a` at the time --at, with the base map --basemap.
func openLand(c *ucli.Context, a *treaty.Accord) (*sides.Land, error) {
	at := max(a.Founded, treaty.TimeOf(time.Now().Truncate(time.Minute)))
	if s := c.String("at"); s != "" {
		if err := at.UnmarshalText([]byte(s)); err != nil {
			return nil, exit.Usagef("--at: %w; write it in full: 2026-11-23T08:00:00Z", err)
		}
	}
	l := sides.At(a, at)
	own, err := mapfile.ReadGeoJSON(c.String("basemap"))
	if own != nil {
		l.Base = own
		term.NoteIgnored(c, c.String("basemap"), own.Ignored)
	}
	return l, err
}

// landReport is the part of a command's output that shows which towns lie on which side of the line.
type landReport struct {
	At treaty.Time `json:"at"`
	// Lines are the numbers of the lines in force at At, counted from 1 in the accord's order.
	Lines []int            `json:"lines"`
	Towns []sides.Landmark `json:"towns"`
	Point *sides.Landmark  `json:"point,omitempty"`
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
	out := &landReport{At: l.Time, Lines: []int{}, Towns: []sides.Landmark{}}
	for _, i := range l.Lines {
		out.Lines = append(out.Lines, i+1)
	}
	if len(l.Lines) == 0 {
		if point != nil || c.String("svg") != "" {
			return nil, exit.Usagef("no line is in force at %s: choose another time with --at", l.Time)
		}
		return out, nil
	}
	out.Towns = append(out.Towns, l.Towns()...)
	if point != nil {
		m := l.Locate("", *point)
		out.Point = &m
	}
	if name := c.String("svg"); name != "" {
		if err := outfile.Write(c.Context, name, drawLand(l, out.Point), 0o644); err != nil {
			return nil, exit.BadInput(fmt.Errorf("write the map: %w", err))
		}
		term.Note(c, "the map is in %s\n", term.Printable(name))
	}
	return out, nil
}

// drawLand returns an SVG map of the lines in force, with `point` marked if it is not nil.
func drawLand(l *sides.Land, point *sides.Landmark) []byte {
	m := casefile.LineMap{
		Accord: l.Accord, At: l.Time, Base: l.Base,
		Words: "The line " + lint.Courses(l.Accord)[l.Lines[0]].Words,
	}
	if len(l.Lines) > 1 {
		m.Words = fmt.Sprintf("%d lines. The first %s", len(l.Lines), strings.TrimPrefix(m.Words, "The line "))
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
