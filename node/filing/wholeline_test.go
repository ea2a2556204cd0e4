package filing

import (
	"slices"
	"testing"

	"truceline/internal/wgs84"
	"truceline/node/casefile"
	"truceline/treaty"
)

func accordAlong(line ...treaty.Position) *treaty.Accord {
	return &treaty.Accord{
		Policy: treaty.Policy{Rules: 3}, Lines: []treaty.Line{{Vertices: line}},
		Clauses: []treaty.Clause{
			{WithinMm: 30e6, Exceptions: []treaty.Exception{{Kind: treaty.ExceptObserverFly}}},
			{Exceptions: []treaty.Exception{{Kind: treaty.ExceptExercise, Zones: []string{"range"}}}},
		},
	}
}

var flight = treaty.Notice{Kind: treaty.ExceptObserverFly, From: 1, Until: 2, Classes: treaty.ClassesOf(treaty.ClassUAV)}

// Would catch a gap between the circles, in which a notified act would be a breach, and a part that the tally refuses.
func TestPartsCoverTheWholeLine(t *testing.T) {
	for _, from := range []treaty.Position{{LatE7: 46e7, LonE7: 33e7}, {LatE7: -61e7, LonE7: 178e7}, {LatE7: -1e7}} {
		at := func(north, east int64) treaty.Position {
			return treaty.Position{LatE7: from.LatE7 + north, LonE7: wrapLon(from.LonE7 + east)}
		}
		a := accordAlong(from, at(3e7, 5e7))
		parts := wholeLineParts(a, flight)
		for _, n := range parts {
			if n.Check() != nil || n.CheckRules(a.Policy) != nil || len(parts) > treaty.MaxFilings {
				t.Fatalf("the tally would refuse %+v, one of %d parts", n, len(parts))
			}
		}
		for k := range int64(101) {
			for _, off := range []int64{-2_690_000, 0, 2_690_000} { // 30 km
				p := at(3e5*k+off, 5e5*k)
				if !slices.ContainsFunc(parts, func(n treaty.Notice) bool { return wgs84.Apart(n.Area.Centre, p) < 47_000 }) {
					t.Errorf("%s is not covered", p)
				}
			}
		}
		parts = wholeLineParts(a, treaty.Notice{Kind: treaty.ExceptExercise})
		if len(parts) != 1 || parts[0].Zone != "range" {
			t.Errorf("an exception for one zone gives %+v", parts)
		}
	}
}

// Would catch a list that shows a notice for the whole line although a nation has filed only some of its parts.
func TestMergeParts(t *testing.T) {
	a := accordAlong(treaty.Position{LatE7: 46e7, LonE7: 33e7}, treaty.Position{LatE7: 46e7, LonE7: 35e7})
	var items []casefile.Notice
	for _, n := range wholeLineParts(a, flight) {
		items = append(items, casefile.Notice{Notice: n, Filed: []treaty.Filing{{Nation: "NOR"}}})
	}
	if got := mergeParts(a, slices.Clone(items)); len(got) != 1 || got[0].Notice != flight {
		t.Errorf("all parts give %+v", got)
	}
	items[1].Filed = append(items[1].Filed, treaty.Filing{Nation: "POL"})
	if got := mergeParts(a, slices.Clone(items)); len(got) != len(items) {
		t.Errorf("parts with different filers give %+v", got)
	}
}
