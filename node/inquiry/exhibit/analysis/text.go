package analysis

import (
	"fmt"
	"strings"
	"time"

	"truceline/node/inquiry/exhibit/crater"
	"truceline/treaty"
)

// maxLines bounds each list of verdicts or sectors in the text.
const maxLines = 10

// Lines returns the report as plain text. A line that begins with two spaces is a detail of the one above it.
func (r *Report) Lines() []string {
	lines := []string{fmt.Sprintf("Sensor verdicts within %d km and one hour: %d.", nearbyM/1000, r.NearbyCount)}
	for _, e := range r.Nearby[:min(len(r.Nearby), maxLines)] {
		lines = append(lines, fmt.Sprintf("  %s  %s  %s, %s, %.1f km away", e.Verdict.Short(),
			e.Time.Std().Format(time.RFC3339), strings.TrimSuffix(fmt.Sprint(e.Outcome, " by ", e.Party), " by "),
			e.Class, float64(e.DistanceM)/1000))
	}
	lines = append(lines, r.Crossings.lines()...)
	for _, area := range r.Craters {
		lines = append(lines, area.lines()...)
	}
	for i, o := range r.Objects {
		if i == 0 || r.Objects[i-1].Exhibit != o.Exhibit {
			lines = append(lines, "Objects marked in "+o.File+":")
		}
		lines = append(lines, "  "+o.line())
	}
	if len(r.Warnings) > 0 {
		lines = append(lines, "Exhibits to check:")
	}
	for _, w := range r.Warnings {
		lines = append(lines, "  "+strings.TrimPrefix(w.File+": "+w.Text+".", ": "))
	}
	return lines
}

func (c Crossings) lines() []string {
	if !c.Tracked {
		return []string{"The accord has no clause on flights, so crossings of the line are not recorded."}
	}
	o := c.ByOrigin
	lines := []string{fmt.Sprintf("Crossings in reach: %d from %s's ground, %d from %s's, %d from elsewhere.",
		o[0].Count, o[0].Party, o[1].Count, o[1].Party, o[2].Count)}
	if c.StruckElsewhere > 0 {
		lines = append(lines, fmt.Sprintf("  %d more ended in other blasts.", c.StruckElsewhere))
	}
	return append(lines, "  Sensors miss some crossings, and a party can strike its own ground without one.")
}

func (a FiringArea) lines() []string {
	if len(a.Sectors) == 0 {
		return []string{fmt.Sprintf("No crater in %s has the back azimuth of a shell or an unguided rocket.", a.File)}
	}
	lines := []string{fmt.Sprintf("Firing area of %d of the %d craters in %s: %s.",
		len(a.Sectors), a.Craters, a.File, a.Shares)}
	for _, s := range a.Sectors[:min(len(a.Sectors), maxLines)] {
		lines = append(lines, fmt.Sprintf("  %s: %.0f° ± %.0f°, %g to %g km: %s.",
			s.Name, s.AzimuthDeg, s.HalfWidthDeg, s.NearM/1000, s.FarM/1000, s.Shares))
	}
	if len(a.Sectors) > maxLines {
		lines = append(lines, fmt.Sprintf("  And %d more.", len(a.Sectors)-maxLines))
	}
	if a.AssumedError > 0 {
		lines = append(lines, fmt.Sprintf("  Craters with an assumed error of %d°: %d.",
			crater.DefaultSigmaDeg, a.AssumedError))
	}
	if a.AssumedRange > 0 {
		lines = append(lines, fmt.Sprintf("  Craters with an assumed range, for lack of a weapon: %d.", a.AssumedRange))
	}
	return append(lines, "  A share of the area is not the probability that a party fired.")
}

func (s Shares) String() string {
	text := fmt.Sprintf("%s on %s's ground, %s on %s's", percent(s[0].PPM), s[0].Party, percent(s[1].PPM), s[1].Party)
	if s[2].PPM > 0 {
		text += ", " + percent(s[2].PPM) + " on neither's"
	}
	return text
}

// percent formats a share. It never rounds to 0 % or 100 %, because even a small area can hold a gun.
func percent(share treaty.PPM) string {
	switch {
	case share > 0 && share < 10_000:
		return "under 1 %"
	case share > 990_000 && share < treaty.Certain:
		return "over 99 %"
	}
	return fmt.Sprintf("%d %%", (share+5000)/10_000)
}

func (r Ruling) line() string {
	parts := []string{"class unknown"}
	if r.Class != 0 {
		parts[0] = r.Class.String()
	}
	add := func(show bool, format string, args ...any) {
		if show {
			parts = append(parts, fmt.Sprintf(format, args...))
		}
	}
	add(r.CalibreMm > 0, "%d mm", r.CalibreMm)
	add(r.Ground != "", "on %s's ground", r.Ground)
	add(r.Ground == "", "not surely on either party's ground")
	add(r.LineM >= 0, "%.1f km from the line", float64(r.LineM)/1000)
	add(len(r.Breaches) > 0, "breaches %s", clauseList(r.Breaches))
	add(len(r.Possible) > 0, "may breach %s", clauseList(r.Possible))
	add(r.Class != 0 && len(r.Breaches)+len(r.Possible) == 0, "breaches no clause")
	add(r.Note != "", "analyst's note: %q", r.Note)
	return r.Name + ": " + strings.Join(parts, ", ") + "."
}

func clauseList(ids []treaty.ClauseID) string {
	var names []string
	for _, id := range ids {
		names = append(names, "clause "+string(id))
	}
	return strings.Join(names, " and ")
}
