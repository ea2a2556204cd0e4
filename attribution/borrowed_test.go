package attribution

import (
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// borrowed returns a scene with one shot, a minute after the start. Six honest sensors stand in a row behind the gun,
// and six around it. A liar reports an earlier shot further along the row, timed so that the row's real arrivals fit it
// too.
func borrowed(seed uint64) *worldtest.World {
	const fired, speed, y = 60, 338, 2_000
	w := worldtest.New(seed, 4, 16, 0, 0)
	between := func(least, most float64) float64 { return least + (most-least)*w.Rand.Float64() }
	lies := func(i int) bool { return w.Nation(i) == w.Nation(0) }
	way := between(3_000, 7_000)
	for i := range w.At {
		w.At[i][0], w.At[i][1] = between(1_500, 4_500), y+between(-300, 300)
		if i >= 8 {
			w.At[i][0], w.At[i][1] = between(-4_000, 2_000), y+between(-4_000, 4_000)
		}
	}
	honest := len(w.At)
	for range 40 {
		w.At = append(w.At, ground.Vec{between(-way-4_000, -way+4_000), y + between(-4_000, 4_000), 0})
	}
	w.Weather(12_000)
	w.Shoot(0, y, fired, worldtest.Howitzer, func(i int) bool { return !lies(i) && i < honest })
	w.Shoot(-way, y, fired-way/speed, worldtest.Howitzer, lies)
	return w
}

// TestBorrowedArrivals catches an invented shot that survives without the liar, on honest arrivals from a real shot.
func TestBorrowedArrivals(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	j := newJudge(t, 4, nil)
	// With these seeds the invented shot survives unless its position and its borrowed arrivals are checked.
	seeds, found := []uint64{298, 1035, 161, 1087, 1358}, 0
	// Fewer than 100 scenes would estimate the detection rate too poorly.
	for seed := range uint64(max(100, worldtest.Scenes(t, 100))) {
		seeds = append(seeds, seed)
	}
	for _, seed := range seeds {
		w := borrowed(seed)
		for _, e := range j.Associate(of(w.Evidence)) {
			switch a := j.Assess(of(w.Evidence), e); {
			case a.Finding == treaty.Inconclusive:
			case a.Finding == treaty.Breach && event.Within(a.Time, w.Start.Add(time.Minute), 2*time.Second):
				found++
			default:
				t.Errorf("seed %d: %v %v after the start, of %d arrivals", seed, a.Finding, a.Time.Sub(w.Start),
					len(e.Members))
			}
		}
	}
	if found < len(seeds)*2/3 {
		t.Errorf("the true shot is a breach in %d of %d scenes, want two thirds", found, len(seeds))
	}
}

// TestBorrowedFromVagueShot catches an invented shot that keeps a row of arrivals, because without them the real shot
// is located too poorly to predict them.
func TestBorrowedFromVagueShot(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, nil)
	for _, seed := range []uint64{16, 29, 137, 383, 470} {
		es := j.Associate(of(borrowed(seed).Evidence))
		if len(es) != 2 {
			t.Fatalf("seed %d: %d events, want the made-up shot and the true one", seed, len(es))
		}
		if len(es[0].Borrowed) < 3 {
			t.Errorf("seed %d: %d arrivals of the made-up shot count as borrowed", seed, len(es[0].Borrowed))
		}
	}
}

// Leave-out runs locate a rifle differently from a gun. Would catch a rifle's finding that stands, or an assessment
// that fails, when no arrival is left to confirm the shot.
func TestEveryArrivalBorrowed(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, nil)
	rifle := worldtest.Source{Class: treaty.ClassSmallArms, Level: 155, Period: 0.002, Reach: 3_000}
	breaches := 0
	for seed := range uint64(20) {
		w := worldtest.New(seed, 4, 8, 2_500, 1_500)
		w.Weather(3_000)
		w.Shoot(0, 700, 60, rifle, func(int) bool { return true })
		for _, e := range j.Associate(of(w.Evidence)) {
			if a := j.Assess(of(w.Evidence), e); a.Finding != treaty.Breach || a.Class != treaty.ClassSmallArms {
				continue
			}
			breaches++
			e.Borrowed = e.Members
			if a := j.Assess(of(w.Evidence), e); a.Finding != treaty.Inconclusive {
				t.Errorf("seed %d: %v, want it undecided", seed, a.Finding)
			}
		}
	}
	if breaches == 0 {
		t.Error("no round is a breach by itself: this tests nothing")
	}
}
