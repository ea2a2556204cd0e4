package sim

import (
	"testing"
	"time"

	"truceline/consensus/finality"
	"truceline/internal/fullset"
	"truceline/node/peer"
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

// talkingFavourer is a favourer that reports its status, so that the others do not shorten its rounds as they do for a
// dead proposer.
type talkingFavourer struct{ *adversary.Favourer }

func (f talkingFavourer) Out(to treaty.Nation, c peer.Class, msg []byte) [][]byte {
	if c == peer.Votes {
		if o, err := finality.Parse(msg[1:]); err == nil && o.Type == treaty.TypeStatus {
			return [][]byte{msg}
		}
	}
	return f.Favourer.Out(to, c, msg)
}

// The rounds of finality grow while a leader blocks them. The deposed leader must not get such a long round as its
// proposer.
func TestDeposedLeaderWastesNoLongRound(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, switchableOptions(4, seed, func(s adversary.Self) (switchable, error) {
			return talkingFavourer{adversary.NewFavourer(s)}, nil
		}))
		w.StartAll()
		w.Ready()
		for range 12 { // each height has another order of proposers
			w.forceLeader(0)
			w.Settle(time.Minute)
			w.behave(false)
			t.Log("FINAL after", w.SubmitFinal(3, "in spite of it", starvationBound(1, w.opts.OneWay)))
			w.behave(true)
		}
		w.End()
	})
}

// starvationBound is like censorshipBound, for f leaders that order the record but keep the finality vote from reaching
// a quorum. The nations tolerate such a leader three times as long as a leader that omits the record.
func starvationBound(f int, oneWay time.Duration) time.Duration {
	return censorshipBound(f, oneWay) + time.Duration(f)*2*complainAfter + idleRoundsDelay(f+2)
}
