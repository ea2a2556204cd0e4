package attribution

import (
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestBangIsNoGun catches an accusation from an unclassified blast, since an impact sounds much like a gun. Most
// nations' sensors must classify it as a launch, and no single nation decides either way.
func TestBangIsNoGun(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	for _, c := range []struct {
		name            string
		launch, landing int // number of nations whose sensors report each class
		breach          bool
	}{
		{"nobody can tell", 0, 0, false},
		{"one says a gun", 1, 0, false},
		{"three say a gun, and three do not", 3, 0, false},
		{"five say a gun", 5, 0, true},
		{"five say a gun, one a landing", 5, 1, true},
		{"one says a landing", 0, 1, false},
		{"three say a landing, one a gun", 1, 3, false},
	} {
		found := 0
		for seed := range uint64(5) {
			w := worldtest.New(seed+1, 6, 18, 16_000, 6_000)
			w.Weather(15_000)
			w.Shoot(1000, 3000, 100, worldtest.Howitzer, nil)
			for i := range w.Evidence {
				d := w.Evidence[i].Detection
				if d.Arrival == nil {
					continue
				}
				d.Class, d.Arrival.Phase = treaty.ClassExplosion, treaty.PhaseUnknown
				for n := range 6 {
					switch {
					case w.Nation(n) != w.Evidence[i].Nation:
					case n < c.launch:
						d.Class = treaty.ClassLaunch
					case n < c.launch+c.landing:
						d.Class, d.Arrival.Phase = treaty.ClassImpact, treaty.PhaseImpactBlast
					}
				}
			}
			for _, e := range j.Associate(of(w.Evidence)) {
				a := j.Assess(of(w.Evidence), e)
				check(t, a)
				if a.Finding == treaty.NoBreach {
					t.Errorf("%s, scene %d: no breach, as if it were no fire", c.name, seed)
				}
				if a.Finding == treaty.Breach {
					found++
				}
			}
		}
		if c.breach && found < 4 || !c.breach && found > 0 {
			t.Errorf("%s: a breach in %d scenes of 5", c.name, found)
		}
	}
}
