package sim

import (
	"flag"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/raftnet"
	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

var (
	seeds = flag.Int("seeds", 1, "how many seeds the random tests run with")
	first = flag.Uint64("seed", 1, "the first of them")
)

// realTiming is Options.Timing for tests that run for minutes and are not about a change of leader.
var realTiming = raftnet.DefaultTiming()

// large reports whether attacks also run among 7 nations, and not only among 4. That doubles their run time.
func large() bool { return fullset.On() && !testing.Short() }

// forEachSeed calls run in a new synctest bubble for each seed. run must not call t.Run, which a bubble forbids.
func forEachSeed(t *testing.T, run func(t *testing.T, seed uint64)) {
	for k := range uint64(*seeds) {
		synctest.Test(t, func(t *testing.T) { run(t, *first+k) })
	}
}

// expectVerdicts waits until a scenario has ended and the network has settled. It fails the test if an honest nation
// has a wrong verdict, or lacks the right one on a detectable breach.
func (w *World) expectVerdicts(night *scenario.Run) {
	w.t.Helper()
	w.playing.Wait()
	time.Sleep(night.Ends.Sub(treaty.TimeOf(time.Now())) + 60*time.Second)
	w.Settle(3 * time.Minute)
	for i, s := range w.seats {
		if s.node == nil || s.tamper != nil {
			continue
		}
		table := scenario.Score(night.Truth, w.standing(i))
		if !table.OK() {
			w.t.Errorf("%s shows a breach that did not happen:\n%s", s.nation, table)
		}
		for _, r := range table.Rows {
			if r.Event != nil && r.Event.Expect == scenario.ExpectBreach && r.Event.Seeable() &&
				r.Result != scenario.ResultRight {
				w.t.Errorf("%s: event %s is %s:\n%s", s.nation, r.Event.ID, r.Result, table)
			}
		}
	}
}

// A shot that all nations hear must become a FINAL BREACH by the right party at every nation.
func TestBreach(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Timing: realTiming})
		w.StartAll()
		w.Ready()
		w.expectVerdicts(w.Play())
		w.End()
	})
}

// The verdict must be reached while one nation's node and sensors are down, and that nation must obtain it later.
func TestOneSilent(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.Stop(2)
		w.expectVerdicts(w.Play(2))
		w.End()
	})
}

// With any f nations down, records must become FINAL. With too few nations for a quorum, none may. The sizes include
// those at which a wrong quorum formula would show.
func TestFaultyNationsDown(t *testing.T) {
	t.Parallel()
	ns := []int{4, 6}
	if fullset.On() {
		ns = []int{4, 5, 6, 7}
	}
	for _, n := range ns {
		forEachSeed(t, func(t *testing.T, seed uint64) {
			w := New(t, Options{Seed: seed, Nations: n})
			w.StartAll()
			w.Ready()
			down := w.rng.Perm(n)[:w.Net.F+1]
			w.Stop(down[:w.Net.F]...)
			up := slices.DeleteFunc(all(n), func(i int) bool { return slices.Contains(down, i) })
			for _, i := range up {
				w.SubmitFinal(i, "f are down", time.Minute)
			}
			w.Stop(down[w.Net.F])
			if len(up) < w.Net.Q {
				before := w.seats[up[0]].node.Network().Node.CosignedSize
				id := w.Submit(up[0], "too few are up")
				time.Sleep(30 * time.Second)
				if w.seats[up[0]].node.Member().IsFinal(id) || w.seats[up[0]].node.Network().Node.CosignedSize < before {
					t.Errorf("n = %d: a record is FINAL with %d nations up; the quorum is %d", n, len(up), w.Net.Q)
				}
			}
			w.End()
		})
	}
}
