package lint

import (
	"fmt"
	"slices"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a missing error for a stretch that its liars could silence, and an exposure that overstates its safety.
func TestWatchers(t *testing.T) {
	n := treatytest.Names
	for name, c := range map[string]struct {
		change   func(a *treaty.Accord, west *treaty.Stretch)
		problems []string
		west     string // neighbours, e, invent, hide
	}{
		"four": {func(*treaty.Accord, *treaty.Stretch) {}, nil, "[EST FIN] 1 3 2"},
		"three": {
			func(_ *treaty.Accord, s *treaty.Stretch) { s.Watchers = treaty.ListOf(n[1:4]...) },
			[]string{"error watchers-few stretch west"},
			"[EST FIN] 1 3 1",
		},
		"five with e = 2": {
			func(_ *treaty.Accord, s *treaty.Stretch) { s.Watchers, s.Resilience = treaty.ListOf(n[:5]...), 2 },
			[]string{"error watchers-few stretch west", "warning watchers-neighbour stretch middle"},
			"[FIN] 2 4 2",
		},
		"ten with e = 1": {
			func(_ *treaty.Accord, s *treaty.Stretch) { s.Watchers, s.Resilience = treaty.ListOf(n[:10]...), 1 }, nil, "[] 1 3 2",
		},
		"four needed of one modality": {
			func(a *treaty.Accord, _ *treaty.Stretch) {
				a.Policy.OneModalityNations, a.Stretches = 4, a.Stretches[:1]
			},
			[]string{"error watchers-few stretch west", "warning watchers-gap stretches"},
			"[] 1 3 1",
		},
		"gap": {
			func(_ *treaty.Accord, s *treaty.Stretch) { s.ToMm = 30e6 },
			[]string{"warning watchers-gap stretches"},
			"[] 1 3 2",
		},
		"zone": {
			func(a *treaty.Accord, _ *treaty.Stretch) { a.Zones[0].Watchers = n[10:12] },
			[]string{"error watchers-few zone range"},
			"[EST FIN KOR LTU] 1 3 2",
		},
	} {
		a := good(func(a *treaty.Accord) {
			a.Policy.Rules = 2
			a.Clauses[0].Exceptions = append(a.Clauses[0].Exceptions, treaty.Exception{Kind: treaty.ExceptAirDefence})
			a.Stretches = []treaty.Stretch{
				{ID: "west", ToMm: 50e6, Watchers: treaty.ListOf(n[:4]...)},
				{ID: "middle", FromMm: 50e6, ToMm: 100e6, Watchers: treaty.ListOf(n[2:6]...)},
				{ID: "east", FromMm: 100e6, ToMm: 150e6, Watchers: treaty.ListOf(n[6:10]...)},
			}
			c.change(a, &a.Stretches[0])
		})
		var problems []string
		for _, p := range Rules(a) {
			problems = append(problems, fmt.Sprint(p.Level, " ", p.Code, " ", p.Where))
		}
		x := Exposures(a)[0]
		if west := fmt.Sprint(x.Neighbours, x.Resilience, x.Invent, x.Hide); west != c.west ||
			!slices.Equal(problems, c.problems) {
			t.Errorf("%s: %s, %q", name, west, problems)
		}
	}
}
