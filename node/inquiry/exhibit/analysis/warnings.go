package analysis

import (
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/node/inquiry/exhibit"
	"truceline/treaty"
)

// A Warning is a reason for the officer to check an exhibit.
type Warning struct {
	Exhibit treaty.Hash `json:"exhibit"`
	File    string      `json:"file"`
	// Kind is the topic of the warning: "time" or "place" if the exhibit may not fit the inquiry, "reused" if the same
	// file was filed more than once, "unread" if some content was not analysed, or "source" if all exhibits come from
	// one nation.
	Kind string `json:"kind"`
	Text string `json:"text"`
}

const (
	// surveyTime is the time after an event within which its traces are usually photographed or measured.
	surveyTime = 7 * 24 * time.Hour
	// sightM is how far outside the subject's area a photographer or wreckage may be without causing a warning.
	sightM = 2000
)

// warnings returns the warnings for an exhibit. It checks both the description in the ledger and the file itself, since
// a nation may describe its file wrongly.
func (in *Input) warnings(x Exhibit, duplicate bool) (warnings []Warning) {
	warn := func(kind, text string) {
		if w := (Warning{x.ID, x.Name, kind, text}); text != "" && !slices.Contains(warnings, w) {
			warnings = append(warnings, w)
		}
	}
	for _, other := range x.AlsoIn {
		warn("reused", "the same file was filed in inquiry "+other.Short())
	}
	if duplicate {
		warn("reused", "another exhibit has the same file, so it does not count as a second source")
	}
	s, content := in.Subject, x.Content
	warn("time", s.timeMisfit(x.From, max(x.From, x.Until)))
	switch {
	case content != nil && len(content.Footprint) > 0:
		warn("place", s.footprintMisfit(content.Footprint...))
	case len(x.Footprint) > 0:
		warn("place", s.footprintMisfit(x.Footprint))
	case x.Position != nil:
		warn("place", s.placesMisfit(*x.Position))
	}
	if content == nil {
		warn("unread", "the file is not here, so its content was not analysed")
		return warnings
	}
	if content.ParserFailure != "" {
		warn("unread", "its content was not analysed: "+content.ParserFailure)
	}
	warn("time", s.timeMisfit(content.From, content.Until))
	marks := *content
	marks.Footprint = nil // a scene may extend far beyond the subject
	warn("place", s.placesMisfit(marks.Places()...))
	if content.TimeUncertain != "" {
		warn("time", "its time is uncertain: "+content.TimeUncertain)
	}
	count := len(content.Objects) + len(content.Craters)
	// Objects or craters were read from the file, so warn of any part that was skipped: it might have changed the
	// results.
	if count > 0 {
		for _, problem := range content.Problems {
			warn("unread", problem)
		}
	}
	if count > maxComputed {
		warn("unread", fmt.Sprintf("only the first %d of its %d places were analysed", maxComputed, count))
	}
	return warnings
}

func (s Subject) timeMisfit(from, until treaty.Time) string {
	switch gap := s.Gap(from, until); {
	case from == 0:
	case gap < -time.Minute:
		return "it dates from " + roughly(-gap) + " before the subject"
	case gap > surveyTime:
		return "it dates from " + roughly(gap) + " after the subject"
	}
	return ""
}

func roughly(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%d days", d/(24*time.Hour))
	case d >= 2*time.Hour:
		return fmt.Sprintf("%d hours", d/time.Hour)
	}
	return fmt.Sprintf("%d min", d/time.Minute)
}

func (s Subject) placesMisfit(places ...treaty.Position) string {
	outside, farthest := 0, 0.0
	for _, p := range places {
		if d := s.Distance(p); d > sightM {
			outside, farthest = outside+1, max(farthest, d)
		}
	}
	switch {
	case outside == 0:
		return ""
	case len(places) == 1:
		return fmt.Sprintf("its place is %.0f km outside the subject's area", farthest/1000)
	}
	return fmt.Sprintf("%d of its %d places are up to %.0f km outside the subject's area",
		outside, len(places), farthest/1000)
}

func (s Subject) footprintMisfit(rings ...[]treaty.Position) string {
	if slices.ContainsFunc(rings, s.touches) {
		return ""
	}
	return "its footprint does not cover the subject's area"
}

// touches reports whether a polygon overlaps the subject's area.
func (s Subject) touches(ring []treaty.Position) bool {
	// Reject a polygon on the far side of the Earth, because the local plane below would project it onto the near side.
	if exhibit.Distance(s.Area.Centre, ring[0]) > ground.Diameter/2 {
		return false
	}
	frame := ground.NewFrame(s.Area.Centre)
	inside, nearest := false, math.Inf(1)
	for i := range ring {
		a, b := frame.Local(ring[i]), frame.Local(ring[(i+1)%len(ring)])
		a[2], b[2] = 0, 0
		edge := b.Sub(a)
		if (a[1] > 0) != (b[1] > 0) && a[0]-a[1]*edge[0]/edge[1] > 0 {
			inside = !inside
		}
		along := min(1, max(0, -a.Dot(edge)/max(1e-9, edge.Dot(edge))))
		nearest = min(nearest, num.Norm3(a[0]+num.Mul(along, edge[0]), a[1]+num.Mul(along, edge[1]), 0))
	}
	return inside || nearest <= float64(s.Area.RadiusM)
}
