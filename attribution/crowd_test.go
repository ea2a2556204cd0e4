package attribution

import (
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestCrowdOfLiars catches a finding that f nations can invent where more than ten are in range: the runs must include
// the silent nations. The liars report one consistent shot at all their sensors, and flood the window. The other
// nations' sensors work and detect nothing.
func TestCrowdOfLiars(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	for _, n := range []int{13, 16, 22, len(treatytest.Names)} {
		j := newJudge(t, n, nil)
		f := (n - 1) / 3
		for seed := range worldtest.Scenes(t, 5) {
			w := worldtest.New(uint64(seed)+900, n, 2*n, 12_000, 4_000)
			w.Weather(15_000)
			w.Shoot(500, 2500, 100, worldtest.Howitzer, func(i int) bool { return i%n < f })
			for i := range w.At {
				if i%n < f {
					w.Arrival(i, 96+float64(i%7), treaty.ClassUndetermined, 70, 0.02)
				}
			}
			for _, e := range j.Associate(of(w.Evidence)) {
				a := j.Assess(of(w.Evidence), e)
				check(t, a)
				if a.Finding != treaty.Inconclusive {
					t.Errorf("%d liars of %d, scene %d: %v by %q, resilience %d, contributors %v", f, n, seed,
						a.Finding, a.Party, a.Resilience, a.Contributors)
				}
			}
		}
	}
}

// TestCrowdIsHeard catches a defence against liars that suppresses true findings. Many nations hear a shot; one claims
// to have heard it far away, and a few place it across the line. The honest nations' finding must stand.
func TestCrowdIsHeard(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	if testing.Short() {
		t.Skip("some 20 s of one core")
	}
	for _, n := range []int{13, 22, len(treatytest.Names)} {
		j := newJudge(t, n, nil)
		for _, liars := range []int{1, n / 6} {
			right, events := 0, 0
			for seed := range worldtest.Scenes(t, 6) {
				w := worldtest.New(uint64(seed)+1900, n, 2*n, 12_000, 4_000)
				w.Weather(15_000)
				lies := func(i int) bool { return i%n < liars }
				w.Shoot(500, 2500, 100, worldtest.Howitzer, func(i int) bool {
					return !lies(i) && w.Rand.Float64() < 0.85
				})
				if liars > 0 {
					w.Shoot(500, -2500, 100, worldtest.Howitzer, lies)
				}
				for _, e := range j.Associate(of(w.Evidence)) {
					a := j.Assess(of(w.Evidence), e)
					check(t, a)
					switch {
					case a.Finding == treaty.Breach && a.Party == "A":
						right++
					case a.Finding != treaty.Inconclusive:
						t.Errorf("%d liars of %d, scene %d: %v by %q", liars, n, seed, a.Finding, a.Party)
					}
				}
				events++
			}
			t.Logf("%2d nations, %d liars: %d of %d decided", n, liars, right, events)
			if right < events/2 && n < 25 || right == 0 {
				t.Errorf("%d nations, %d liars: only %d of %d decided", n, liars, right, events)
			}
		}
	}
}
