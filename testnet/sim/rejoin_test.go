package sim

import (
	"fmt"
	"testing"
	"time"
)

// A nation is stopped and started again at once, in a network that has some thousand entries and goes on. Would catch a
// node that shows its judge more than the queue takes, while nothing reads it until the node may sign, and the node may
// not sign until that is done.
func TestQuickRestart(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("4,500 records")
	}
	each(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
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

// A leader is cut off with entries in its log that nobody else has, the others go on without it, and it comes back.
// Then another nation stops. Would catch a leader that can never again append to its log, because what is in the way
// lies below what is certified: n-f are there, and nothing becomes FINAL.
func TestReturnedLeaderVotes(t *testing.T) {
	t.Parallel()
	each(t, func(t *testing.T, seed uint64) {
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
