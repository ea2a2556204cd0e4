package sim

import (
	"fmt"
	"testing"
	"time"

	"truceline/internal/fullset"
)

// A node restarts at once in a busy network with thousands of entries. Would catch a deadlock at the start: the replay
// of the ledger fills the judge's queue, the judge reads the queue only once the node may sign, and the node may sign
// only after the replay.
func TestQuickRestart(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	if testing.Short() {
		t.Skip("4,500 records")
	}
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, addresses: onlyQUIC})
		w.StartAll()
		w.Ready()
		for k := range 4500 {
			w.Submit(k%4, fmt.Sprint(k))
		}
		w.Settle(2 * time.Minute)
		stop := w.Chatter(100 * time.Millisecond)
		defer stop()
		time.Sleep(2 * time.Second)
		w.Stop(3)
		time.Sleep(time.Second)
		w.Start(3)
		w.SubmitFinal(3, "here again", time.Minute)
		stop()
		w.End()
	})
}

// A leader is cut off with unreplicated entries in its log, the others continue, and it returns. Then another nation
// stops. Would catch a former leader that can never append to its log again, because its conflicting entries lie below
// the last certificate. Then n-f nations would run, but nothing would become FINAL.
func TestReturnedLeaderVotes(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		old := w.Leader()
		var rest []int
		for i := range w.seats {
			if i != old {
				rest = append(rest, i)
			}
		}
		w.Cut(rest, []int{old})
		for k := range 5 {
			w.Submit(old, fmt.Sprintf("alone %d", k))
			time.Sleep(100 * time.Millisecond)
		}
		for k := range 60 {
			w.Submit(rest[k%3], fmt.Sprintf("without it %d", k))
			time.Sleep(time.Second)
		}
		w.Heal()
		time.Sleep(time.Minute)
		w.Settle(time.Minute)
		gone := rest[0]
		if gone == w.Leader() {
			gone = rest[1]
		}
		w.Stop(gone)
		w.SubmitFinal(rest[2], "n-f are there", time.Minute)
		w.End()
	})
}
