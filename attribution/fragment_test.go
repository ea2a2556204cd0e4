package attribution

import (
	"slices"
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// A search can make an event of a few arrivals of a shot and some stray ones. Catches an assessment of that fragment
// that finds the whole shot again, and so makes it a second breach.
func TestFragmentIsNoSecondBreach(t *testing.T) {
	j := newJudge(t, 4, nil)
	w := worldtest.New(3, 4, 32, 8_000, 5_000)
	w.Weather(12_000)
	w.Shoot(0, 2_000, 60, worldtest.Howitzer, nil)
	heard := len(w.Evidence)
	w.Clutter(4, 30)
	ev := of(w.Evidence)
	whole := j.Associate(ev)[0]
	if a := j.Assess(ev, whole); a.Finding != treaty.Breach {
		t.Fatalf("the shot itself is %v: %v", a.Finding, a.Reasons)
	}
	fragment := whole
	n := len(whole.Members)
	fragment.Members = []treaty.Ref{whole.Members[0], whole.Members[n/2], whole.Members[n-1]} // of three nations
	fragment.OfOthers = whole.Members[1:3]
	for _, stray := range ev[heard:] {
		fragment.Members = append(fragment.Members, stray.Ref)
	}
	slices.SortFunc(fragment.Members, treaty.Ref.Compare)
	if a := j.Assess(ev, fragment); a.Finding != treaty.Inconclusive {
		t.Errorf("the fragment is a %v too", a.Finding)
	}
}
