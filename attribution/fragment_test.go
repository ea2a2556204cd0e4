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
	t.Parallel()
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
	// arrivals from three nations
	fragment.Members = []treaty.Ref{whole.Members[0], whole.Members[n/2], whole.Members[n-1]}
	fragment.OfOthers = whole.Members[1:3]
	for _, stray := range ev[heard:] {
		fragment.Members = append(fragment.Members, stray.Ref)
	}
	slices.SortFunc(fragment.Members, treaty.Ref.Compare)
	if a := j.Assess(ev, fragment); a.Finding != treaty.Inconclusive {
		t.Errorf("the fragment is a %v too", a.Finding)
	}
}

// Echoes of one shot and the first sounds of the next can fit a third place, though badly.
func TestPoorFitBesideASurerEventIsNoBreach(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, nil)
	poor := 0
	for seed := range uint64(20) {
		w := worldtest.New(seed, 4, 32, 8_000, 5_000)
		w.Weather(12_000)
		w.Noise = 5
		w.Shoot(0, 2_000, 60, worldtest.Howitzer, nil)
		ev := of(w.Evidence)
		for _, e := range j.Associate(ev) {
			if e.Misfit < 3.2 || j.Assess(ev, e).Finding != treaty.Breach {
				continue
			}
			poor++
			e.OfOthers = []treaty.Ref{{Seal: treaty.HashOf([]byte("another event's"))}}
			if a := j.Assess(ev, e); a.Finding != treaty.Inconclusive {
				t.Errorf("seed %d: a misfit of %.1f beside a surer event is a %v", seed, e.Misfit, a.Finding)
			}
		}
	}
	if poor == 0 {
		t.Fatal("no scene has a breach with a poor fit")
	}
}

// Arrivals of different rounds of a salvo can fit one wavefront from far away. Would catch a judge that makes such a
// mixture one more breach, kilometres from the weapon.
func TestVagueFitBesideASurerEventIsNoBreach(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, nil)
	vague := 0
	for seed := range uint64(20) {
		w := worldtest.New(seed, 4, 24, 2_600, 1_200)
		w.Weather(15_000)
		w.Shoot(0, 7_000, 60, worldtest.Howitzer, nil)
		ev := of(w.Evidence)
		for _, e := range j.Associate(ev) {
			if a := j.Assess(ev, e); a.Finding != treaty.Breach || a.Covariance.NN <= 1e12 || e.Misfit > 3 {
				continue
			}
			vague++
			e.OfOthers = []treaty.Ref{{Seal: treaty.HashOf([]byte("another event's"))}}
			if a := j.Assess(ev, e); a.Finding != treaty.Inconclusive {
				t.Errorf("seed %d: a vague fit beside a surer event is a %v", seed, a.Finding)
			}
		}
	}
	if vague == 0 {
		t.Fatal("no scene has a breach with a vague place")
	}
}
