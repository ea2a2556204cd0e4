package verdicts

import (
	"math/rand/v2"
	"slices"
	"testing"

	"truceline/treaty"
)

// Would catch a search that misses an act at the edge of the time window, and a removal that takes a twin along.
func TestClosedActsAsAScan(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 4))
	draw := func() *ClosedAct {
		return &ClosedAct{Time: treaty.Time(rng.IntN(60)) * 5e8, Position: treaty.Position{LatE7: rng.Int64N(3) * 1e6}}
	}
	var all []*ClosedAct
	var l ClosedActs
	for range 2_000 {
		a := draw()
		all = append(all, a)
		if l.Add(a); len(all) > 20 {
			l.Remove(all[0])
			all = all[1:]
		}
		x := draw()
		want := slices.ContainsFunc(all, func(a *ClosedAct) bool { return a.Matches(x.Time, x.Position) })
		if l.Matches(x.Time, x.Position) != want || !slices.Equal(l, SortActs(all)) {
			t.Fatalf("%v in %v: want %v", x, l, want)
		}
	}
}
