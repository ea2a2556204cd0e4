package sim

import (
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet/adversary"
	"truceline/treaty"
)

// unblamed has f leaders keep finality from its quorum in a way that nobody used to be blamed for, and a record must be
// FINAL in time.
func unblamed(t *testing.T, play func(adversary.Self) (mannered, error), run func(*World)) {
	t.Parallel()
	for _, n := range []int{4, 7} {
		each(t, func(t *testing.T, seed uint64) {
			w := New(t, wellMannered(n, seed, play))
			w.StartAll()
			w.Ready()
			w.led(0)
			w.Settle(time.Minute)
			w.behave(false)
			if run != nil {
				run(w)
			}
			limit := starved(treaty.Faulty(n), w.opts.OneWay)
			took := w.SubmitFinal(n-1, "in spite of it", limit)
			left := map[treaty.Nation]int{}
			for _, i := range w.honest() {
				left[w.seats[i].node.Status().Lead.Deposed]++
			}
			t.Logf("n = %d: FINAL after %s, stated %s; who led before, as each honest nation has seen: %v; %d leads", n,
				took, limit, left, w.Leader())
			if left[""] == len(w.honest()) {
				t.Error("nobody was left: this tests nothing")
			}
			w.behave(true)
			w.End()
		})
	}
}

// A leader that speaks to half of the nations only must be replaced: those follow it, and are too few to end its view
// by themselves. Catches an order that is not everybody's for good.
func TestFavourers(t *testing.T) {
	fullset.Only(t, "minutes of virtual time")
	unblamed(t, func(s adversary.Self) (mannered, error) { return adversary.NewFavourer(s), nil }, nil)
}

// A leader that sends every entry and never says that one is ordered must be blamed for it, not the nations that have
// much to apply.
func TestMumblers(t *testing.T) {
	fullset.Only(t, "minutes of virtual time")
	unblamed(t, func(s adversary.Self) (mannered, error) { return adversary.NewMumbler(s), nil }, func(w *World) {
		stop := w.Chatter(10 * time.Millisecond)
		time.Sleep(7 * time.Second)
		stop()
	})
}
