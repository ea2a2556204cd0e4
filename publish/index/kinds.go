package index

import (
	"fmt"
	"slices"
)

// Kinds holds the distinct sketches of a day's events without their times, sizes and places. They are few, so that a
// search for a rare finding can skip the day.
type Kinds []Sketch

// KindsOf returns the kinds of some events.
func KindsOf(sketches []Sketch) (kinds Kinds) {
	var empty Sketch
	seen := map[string]bool{}
	for _, s := range sketches {
		s.Outline, s.Members = empty.Outline, slices.Clone(s.Members)
		s.Former, s.Fallen = withoutPlaces(s.Former), withoutPlaces(s.Fallen)
		for i := range s.Members {
			s.Members[i] = spot{Clause: s.Members[i].Clause}
		}
		s.Members = slices.Compact(s.Members)
		if key := fmt.Sprintf("%#v", s); !seen[key] {
			kinds, seen[key] = append(kinds, s), true
		}
	}
	return kinds
}

func withoutPlaces(former []formerFinding) (list []formerFinding) {
	for _, v := range former {
		list = append(list, formerFinding{Finding: v.Finding, Spot: spot{Clause: v.Spot.Clause}})
	}
	return slices.Compact(list)
}

// MatchesAnyKind reports whether f selects one of the kinds, at some time and place.
func (f *Filter) MatchesAnyKind(kinds Kinds) bool {
	anywhere := *f
	anywhere.From, anywhere.Until, anywhere.Reaches, anywhere.Box, anywhere.Near = 0, 0, 0, nil, nil
	return slices.ContainsFunc(kinds, func(s Sketch) bool { return anywhere.MatchesSketch(&s) })
}
