package treaty_test

import (
	"math/rand/v2"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an index that finds another stretch than a scan of the line, also before the line is in force.
func TestStretchMapAsStretchOf(t *testing.T) {
	a := treatytest.Accord(4, treatytest.Consulting)
	m, rng, seen := treaty.NewStretchMap(a), rand.New(rand.NewPCG(1, 2)), map[int]bool{}
	for range 1_000 {
		p := treaty.Position{LatE7: 47e7 + rng.Int64N(2e7), LonE7: 36e7 + rng.Int64N(4e7)}
		at := a.Lines[0].From + treaty.Time(rng.IntN(10)-1)
		want := a.StretchOf(p, at)
		if got := m.At(p, at); got != want {
			t.Fatalf("%v at %s: stretch %d, want %d", p, at, got, want)
		}
		seen[want] = true
	}
	if len(seen) != len(a.Stretches)+1 {
		t.Errorf("only the stretches %v were tried", seen)
	}
}
