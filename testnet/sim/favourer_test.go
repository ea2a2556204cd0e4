package sim

import (
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet/adversary"
	"truceline/treaty"
)

// starveFinality runs a test in which f leaders order records but keep finality from reaching a quorum. A record must
// still become FINAL within starvationBound, and a leader must be deposed.
func starveFinality(t *testing.T, play func(adversary.Self) (switchable, error), run func(*World)) {
	t.Parallel()
	for _, n := range []int{4, 7} {
		forEachSeed(t, func(t *testing.T, seed uint64) {
			w := New(t, switchableOptions(n, seed, play))
			w.StartAll()
			w.Ready()
			w.forceLeader(0)
			w.Settle(time.Minute)
			w.behave(false)
			if run != nil {
				run(w)
			}
			limit := starvationBound(treaty.Faulty(n), w.opts.OneWay)
			took := w.SubmitFinal(n-1, "in spite of it", limit)
			left := map[treaty.Nation]int{}
			for _, i := range w.honest() {
				left[w.seats[i].node.Status().Lead.Deposed]++
			}
			t.Logf("n = %d: FINAL after %s, stated %s; who led before, as each honest nation has seen: %v; %d leads", n,
				took, limit, left, w.Leader())
			if left[""] == len(w.honest()) {
				t.Error("no leader was deposed: this tests nothing")
			}
			w.behave(true)
			w.End()
		})
	}
}

// A leader that replicates to only half of the nations must be replaced, although those nations follow it and the rest
// are too few to end its view. Would catch a Raft log that permanently excludes some nations.
func TestFavourers(t *testing.T) {
	fullset.Only(t, "minutes of virtual time")
	starveFinality(t, func(s adversary.Self) (switchable, error) { return adversary.NewFavourer(s), nil }, nil)
}

// A leader that sends every entry but never advances the commit index must be deposed. Would catch followers that blame
// their own backlog of unapplied entries instead.
func TestMumblers(t *testing.T) {
	fullset.Only(t, "minutes of virtual time")
	starveFinality(t, func(s adversary.Self) (switchable, error) {
		return adversary.NewMumbler(s), nil
	}, func(w *World) {
		stop := w.Chatter(10 * time.Millisecond)
		time.Sleep(7 * time.Second)
		stop()
	})
}
