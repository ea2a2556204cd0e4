package cover_test

import (
	"slices"
	"testing"

	"truceline/attribution/cover"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch coverage that counts an outsider's microphones, that lets them raise e, or that ignores the stretch's e.
func TestWatchers(t *testing.T) {
	hearing := func(e uint32, nations ...int) (*treaty.Network, *cover.Hearing) {
		net := treatytest.NewWith(10, func(a *treaty.Accord) {
			a.Policy.Rules = 2
			a.Stretches = []treaty.Stretch{
				{ID: "west", ToMm: 40e6, Watchers: treaty.ListOf(treatytest.Names[:6]...), Resilience: e},
				{ID: "east", FromMm: 40e6, ToMm: 150e6, Watchers: treaty.ListOf(treatytest.Names[6:10]...)},
			}
		}).Net
		h := cover.NewHearing(net, day)
		for _, n := range nations {
			for _, km := range []float64{29, 30, 31} {
				h.Add(cover.Microphone{Device: cover.Device{Nation: n}, At: at(net, km, 500), ReachM: 9_000})
			}
		}
		return net, h
	}
	covered := func(e uint32, nations ...int) [len(cover.Kinds)]int {
		_, h := hearing(e, nations...)
		return h.Count()
	}
	var none [len(cover.Kinds)]int
	four := covered(1, 0, 1, 2, 3)
	if four == none || covered(1, 0, 1, 2, 3, 6, 7, 8) != four {
		t.Errorf("four watchers cover %v, beside three outsiders %v", four, covered(1, 0, 1, 2, 3, 6, 7, 8))
	}
	if got := covered(1, 6, 7, 8, 9); got != none {
		t.Errorf("microphones outside their nations' stretch cover %v", got)
	}
	if got := covered(2, 0, 1, 2, 3, 4); got != none || covered(2, 0, 1, 2, 3, 4, 5) == none {
		t.Errorf("with e = 2 it takes six watchers; five cover %v", got)
	}
	net, h := hearing(1, 0, 1, 2)
	plan := h.Plan(net.Accord.CoverageStops(day), 6, 9_000, 3)
	if len(plan) == 0 || slices.ContainsFunc(plan, func(p cover.Proposal) bool { return p.Km < 38 }) {
		t.Errorf("a watcher of the east is told to deploy at %+v", plan)
	}
}
