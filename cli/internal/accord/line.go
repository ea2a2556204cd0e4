package accord

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/gazetteer"
	"truceline/publish/maps/sides"
	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/accordfile/edge"
)

func lineCommand(out func(value, usage string) ucli.Flag) *ucli.Command {
	return &ucli.Command{
		Name: "line", Usage: "make a contact line from a map of held land", ArgsUsage: "MAP", Action: accordLine,
		Before: command.Both(command.Args(1, 1, "one map"), command.Require("from", "to")),
		Description: "MAP is GeoJSON or KML with the polygons that one party holds. The line is\n" +
			"their edge between two points. The command lists the areas that it left out.\n" +
			"If the map also shows other land, --held selects the polygons. On DeepState's\n" +
			"map the default is the occupied land.",
		Flags: []ucli.Flag{
			term.Text("from", "", "where the line begins: `LAT,LON`"),
			term.Text("to", "", "where the line ends: `LAT,LON`"),
			term.Text("via", "", "a `LAT,LON` near the line (default: the shorter way round)"),
			&ucli.StringSliceFlag{
				Name: "held", Usage: "`NAME` or KEY=VALUE of the held polygons, with * for any text; may be repeated",
			},
			out("line.geojson", "`FILE` to write"), term.JSONFlag(),
		},
	}
}

func accordLine(c *ucli.Context) error {
	points := map[string]*edge.Point{}
	for _, flag := range []string{"from", "to", "via"} {
		p, err := parsePlace(c.String(flag))
		if err != nil {
			return exit.Usagef("--%s: %w", flag, err)
		}
		if p != nil {
			lat, lon := p.Degrees()
			points[flag] = &edge.Point{lon, lat}
		}
	}
	b, err := term.ReadText(c.Args().First(), edge.MaxFile)
	if err != nil {
		return err
	}
	m, err := edge.Read(b)
	if err != nil {
		return exit.Usagef("%s: %w", c.Args().First(), err)
	}
	held, kinds, err := m.Select(c.StringSlice("held"))
	if err != nil {
		term.Note(c, "The map has:\n%s%s", listKinds(kinds, true), listKinds(kinds, false))
		return exit.Usagef("%s: %w", c.Args().First(), err)
	}
	rings, err := edge.Merge(held)
	if err != nil {
		return exit.Usagef("%s: %w", c.Args().First(), err)
	}
	line, err := edge.Between(rings, *points["from"], *points["to"], points["via"])
	if err != nil {
		return exit.Usagef("%s: %w", c.Args().First(), err)
	}
	if b, err = json.Marshal(accordfile.Geometry{Type: "LineString", Coordinates: line.Points}); err != nil {
		return err
	}
	if err := outfile.Write(c.Context, c.String("out"), append(b, '\n'), 0o644); err != nil {
		return exit.BadInput(err)
	}
	for i, flag := range []string{"from", "to"} {
		if line.OffKm[i] > edge.NearKm {
			term.Note(c, "warning: the line ends %.0f km from --%s, at the edge's nearest vertex\n", line.OffKm[i], flag)
		}
	}
	towns := townsBeside(line, held)
	result := map[string]any{
		"file": c.String("out"), "vertices": len(line.Points), "line": line, "kinds": kinds, "towns": towns,
		"other_features": m.Others,
	}
	return command.Print(c, result, func() {
		printLine(c, line, towns)
		term.Printf(c, "Taken as held land:\n%s", listKinds(kinds, true))
		unused := listKinds(kinds, false)
		if m.Others > 0 {
			unused += fmt.Sprintf("  features that are no polygons: %d\n", m.Others)
		}
		if unused != "" {
			term.Printf(c, "Not taken (--held chooses):\n%s", unused)
		}
	})
}

// listKinds returns one line of text for each kind of polygon in a map. It lists the kinds that were selected as a
// party's land if `held` is true, and the other kinds otherwise.
func listKinds(kinds []edge.Kind, held bool) (text string) {
	for _, k := range kinds {
		if k.Held == held {
			text += fmt.Sprintf("  %.200s (polygons: %d, %.0f km2)\n", term.Printable(k.Name), k.Polygons, k.Km2)
		}
	}
	return text
}

// sideTowns names a town on each side of a line, so that a reader can check the sides.
type sideTowns struct {
	Held  string `json:"held,omitempty"`
	Other string `json:"other,omitempty"`
}

// townsBeside returns the largest town inside and outside the land that one party holds, near the middle of the line.
func townsBeside(l *edge.Line, held []edge.Polygon) (names sideTowns) {
	const degrees = 0.4
	lon, lat := l.Points[len(l.Points)/2][0], l.Points[len(l.Points)/2][1]
	towns := (*gazetteer.List)(nil).Within(lat-degrees, lon-degrees, lat+degrees, lon+degrees)
	slices.SortStableFunc(towns, func(a, b *gazetteer.Town) int { return b.People - a.People })
	for _, t := range towns {
		if edge.Contains(held, edge.Point{t.Lon, t.Lat}) {
			names.Held = cmp.Or(names.Held, t.Name)
		} else {
			names.Other = cmp.Or(names.Other, t.Name)
		}
	}
	return names
}

func printLine(c *ucli.Context, l *edge.Line, towns sideTowns) {
	place := func(p edge.Point) string {
		at := treaty.Position{LatE7: int64(math.Round(p[1] * 1e7)), LonE7: int64(math.Round(p[0] * 1e7))}
		return sides.Cardinal(at)
	}
	side := "right"
	if l.HeldLeft {
		side = "left"
	}
	term.Printf(c, "%s: %.0f km, %d vertices\nIt runs from %s to %s.\nThe held land is on its %s.\n",
		term.Printable(c.String("out")), l.Km, len(l.Points), place(l.Points[0]), place(l.Points[len(l.Points)-1]), side)
	term.Printf(c, "In the held land: %s. Outside it: %s.\n", cmp.Or(towns.Held, "no town nearby"),
		cmp.Or(towns.Other, "no town nearby"))
	term.Printf(c, "Left out:\n  the other %.0f km of the edge\n", l.RestKm)
	const listed = 12
	for _, a := range l.LeftOut[:min(len(l.LeftOut), listed)] {
		term.Printf(c, "  %s, %s km2, at %s, %.0f km from the line\n", a.Kind, fmt.Sprint(math.Round(a.Km2*100)/100),
			place(a.Middle), a.LineKm)
	}
	if more := len(l.LeftOut) - listed; more > 0 {
		term.Printf(c, "  %d more areas farther away; --json lists them\n", more)
	}
	if len(l.LeftOut) > 0 {
		term.Printf(c, "A line cannot have pockets: these areas count for the side that they lie on.\n"+
			"Make a pocket near the line a zone of kind buffer, where no party is accused.\n")
	}
}
