package exhibit

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// Lines returns the description as plain text, for the officer who is about to file the exhibit.
func (d *Description) Lines() (lines []string) {
	add := func(show bool, format string, args ...any) {
		if show {
			lines = append(lines, fmt.Sprintf(format, args...))
		}
	}
	from, until := d.From.Std().Format(time.RFC3339), d.Until.Std().Format(time.RFC3339)
	add(true, "Format: %s (%s)", cmp.Or(d.Format, "not recognized"), d.MediaType)
	add(d.Producer != "", "Producer: %s", d.Producer)
	add(len(d.Platforms) > 0, "Platform: %s", strings.Join(d.Platforms, ", "))
	add(d.ResolutionM > 0, "Resolution: %g m", d.ResolutionM)
	add(d.From != 0 && from == until, "Time: %s", from)
	add(from != until, "Time: %s to %s", from, until)
	add(d.TimeUncertain != "", "The time is uncertain: %s", d.TimeUncertain)
	add(d.Area.RadiusM == 1, "Place: %s", d.Area.Centre)
	add(d.Area.RadiusM > 1, "Place: within %d m of %s", d.Area.RadiusM, d.Area.Centre)
	if d.DirectionDeg != nil {
		add(true, "Direction of view: %.0f°", *d.DirectionDeg)
	}
	add(len(d.Objects) > 0, "Marked objects: %d", len(d.Objects))
	add(len(d.Craters) > 0, "Craters: %d", len(d.Craters))
	lines = append(lines, d.PolygonLines()...)
	for _, problem := range d.Problems {
		add(true, "Note: %s", problem)
	}
	add(len(d.Discloses) > 0, "The other members get the file unchanged, with this metadata:")
	for _, m := range d.Discloses {
		add(true, "  %s: %s", m.Name, m.Value)
	}
	add(len(d.Missing) > 0, "Not established by the file: %s", strings.Join(d.Missing, ", "))
	return lines
}

// PolygonLines returns a line for each polygon, with the number by which an officer can cite it.
func (d *Description) PolygonLines() (lines []string) {
	for i, p := range d.Polygons {
		lines = append(lines, fmt.Sprintf("Polygon %d: %s", i+1, p))
	}
	return lines
}
