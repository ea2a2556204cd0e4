package attribution

import (
	"math"
	"testing"

	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// TestOneShot catches one shot that is found, and so judged, twice. Three nations' stations stand in a narrow row near
// a single gun. Distant stations hear it too, every nation's quota of arrivals is full, and in half of the scenes one
// arrival in five has an echo.
func TestOneShot(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, nil)
	n := worldtest.Scenes(t, 60)
	for _, depth := range []float64{800, 2500, 4000} {
		for seed := range n {
			w := worldtest.New(uint64(seed)+1, 3, 28, 18_000, depth)
			w.Sigma = 0.01
			w.Weather(15_000)
			heard := w.Shoot((w.Rand.Float64()-0.5)*12_000, 1800, 100, worldtest.Howitzer, nil)
			if seed >= n/2 {
				w.Echo(0.2)
			}
			es := j.Associate(of(w.Evidence))
			if len(es) != 1 {
				t.Errorf("row %v m deep, scene %d: %d events, want 1", depth, seed, len(es))
				for _, e := range es {
					t.Logf("  %d arrivals of %d, misfit %.1f, score %.1f", len(e.Members), heard, e.Misfit, e.Score)
				}
			}
		}
	}
}

// TestTwoShots catches a second shot being taken for the echo of the first: two guns 400 m apart, a second and a half
// between them.
func TestTwoShots(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	for seed := range worldtest.Scenes(t, 30) {
		w := worldtest.New(uint64(seed)+1, 6, 24, 16_000, 5_000)
		w.Weather(15_000)
		w.Shoot(1000, 2000, 100, worldtest.Howitzer, nil)
		w.Shoot(1400, 2000, 101.5, worldtest.Howitzer, nil)
		if es := j.Associate(of(w.Evidence)); len(es) != 2 {
			t.Errorf("scene %d: %d events, want 2", seed, len(es))
		}
	}
}

// TestEcho catches a gun's echo that is taken for a gun on the other side. A straight cliff behind the line reflects
// the shot, so the echoes fit the gun's mirror image. The real gun must still be found.
func TestEcho(t *testing.T) {
	t.Parallel()
	const bluff = -800.0
	j := newJudge(t, 6, nil)
	found := 0
	for seed := range uint64(6) {
		w := worldtest.New(seed+1, 6, 18, 10_000, 3_000)
		for i := range w.At {
			w.At[i][1] = math.Abs(w.At[i][1]-bluff) + bluff + 50
		}
		w.Weather(15_000)
		w.Shoot(500, 700, 100, worldtest.Howitzer, nil)
		w.Shoot(500, 2*bluff-700, 100, worldtest.Howitzer, nil)
		for _, e := range j.Associate(of(w.Evidence)) {
			switch a := j.Assess(of(w.Evidence), e); {
			case a.Finding == treaty.Breach && a.Party == "A":
				found++
			case a.Finding == treaty.Breach:
				t.Errorf("scene %d: %s is accused of an echo", seed, a.Party)
			}
		}
	}
	if found < 5 {
		t.Errorf("A's gun was found in %d scenes of 6", found)
	}
}

// TestNoEchoOfItself catches a gun that is excused as its own echo. Downwind arrivals come early, and on their own they
// fit a second shot whose side is uncertain.
func TestNoEchoOfItself(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 5, nil)
	for _, seed := range []uint64{23_143, 23_216, 23_237} { // seeds that produce such a wind
		w := worldtest.New(seed, 5, 30, 16_000, 3_000)
		w.Weather(15_000)
		w.Shoot(0, 300, 100, worldtest.Howitzer, nil)
		es := j.Associate(of(w.Evidence))
		if len(es) != 1 {
			t.Fatalf("scene %d: %d events", seed, len(es))
		}
		if a := j.Assess(of(w.Evidence), es[0]); a.Finding != treaty.Breach || a.Party != "A" {
			t.Errorf("scene %d: %s %s %v", seed, a.Finding, a.Party, a.Reasons)
		}
	}
}

// TestBothSidesAtOnce catches two guns that are excused as each other's echoes. Both parties fire within 0.1 s, and
// sensors stand on both sides.
func TestBothSidesAtOnce(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 6, nil)
	found := map[treaty.Party]int{}
	for seed := range uint64(6) {
		w := worldtest.New(seed+1, 6, 24, 10_000, 3_000)
		w.Weather(15_000)
		w.Shoot(500, 1500, 100, worldtest.Howitzer, nil)
		w.Shoot(-800, -1500, 100.1, worldtest.Howitzer, nil)
		for _, e := range j.Associate(of(w.Evidence)) {
			if a := j.Assess(of(w.Evidence), e); a.Finding == treaty.Breach {
				found[a.Party]++
			}
		}
	}
	if found["A"]+found["B"] < 8 || found["A"] == 0 || found["B"] == 0 {
		t.Errorf("in 6 scenes, by party: %v", found)
	}
}
