package attribution

import (
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/worldtest"
	"truceline/treaty"
)

// borrowed is a scene with one shot, fired a minute after the start. Six honest sensors stand in a row behind the gun,
// and six around it. A liar tells of an earlier shot further up the row, whose sound would have passed the gun just
// then: the six in the row seem to have heard that too.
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

// TestBorrowedArrivals catches a made-up shot that stands without the liar, by what others heard of a true one.
func TestBorrowedArrivals(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, nil)
	// In these seeds the made-up shot stands unless its place and its borrowed arrivals are checked.
	seeds, found := []uint64{298, 1035, 161, 1087, 1358}, 0
	for seed := range uint64(max(100, worldtest.Scenes(t, 100))) { // fewer say too little about the share that is found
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

// TestBorrowedFromVagueShot catches a made-up shot that keeps a row of arrivals, because the true shot is placed too
// vaguely without them to predict them.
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

// A rifle's round is looked for again in other ways than a gun's. Catches one that stands, or cannot be judged at all,
// though no arrival is left to confirm it.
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
