package sim

import (
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
)

// startFromBackup starts nations that are down as `node run --from-backup` does.
func (w *World) startFromBackup(is ...int) {
	w.t.Helper()
	for _, i := range is {
		w.seats[i].nextConfig = func(c *node.Config) { c.FromBackup = true }
		w.Start(i)
	}
}

// Two of six nations are in backup mode, and each reaches only three of the four voting nations. Would catch a node
// that counts the other restored nation's reply as the fourth, although that nation may have lost the relevant
// certificates.
func TestRestoredNodesDoNotVouchForEachOther(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Nations: 6, Timing: realTiming})
		w.StartAll()
		w.Ready()
		leader := w.Leader()
		restored, hidden := []int{(leader + 3) % 6, (leader + 4) % 6}, (leader+5)%6
		w.Stop(restored...)
		for _, i := range restored {
			w.CutOneWay(i, hidden)
			w.CutOneWay(hidden, i)
		}
		w.startFromBackup(restored...)
		height := w.seats[leader].node.Network().Node.Height
		for range 10 {
			w.SubmitFinal(leader, "the others go on", time.Minute)
			time.Sleep(time.Second)
		}
		for k, i := range restored {
			if len(w.seats[i].done) > 0 {
				t.Fatalf("%s has left backup mode on the replies of three voting nations", w.seats[i].nation)
			}
			if got := w.seats[i].node.Network().Node.Height; got < height+6 {
				t.Errorf("%s has only come from height %d to %d: this tests nothing", w.seats[i].nation, height, got)
			}
			want := "3 of the 4 nations needed have replied; in backup mode: " + string(w.seats[restored[1-k]].nation)
			if p := w.problem(i); !strings.Contains(p, want) {
				t.Errorf("the status of %s says %q, want %q", w.seats[i].nation, p, want)
			}
		}
		w.Heal()
		for _, i := range restored {
			w.awaitReopen(i, 2*time.Minute)
		}
		w.SubmitFinal(restored[0], "I may sign again", time.Minute)
		w.End()
	})
}

// Would catch a node that starts signing on the strength of a reply from a peer in backup mode, one that waits without
// reporting why, and a network that does not recover by itself once a quorum of intact nodes runs.
func TestStartBesideRestoredNode(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.Stop(all(4)...)
		w.Start(0, 1)
		w.startFromBackup(2)
		time.Sleep(15 * time.Second)
		want := "1 of the 2 nations needed have replied; in backup mode: " + string(w.seats[2].nation)
		if p := w.problem(0); !strings.Contains(p, want) {
			t.Errorf("the status says %q, want %q", p, want)
		}
		for _, p := range w.seats[0].node.Status().Peers {
			if p.Violations > 0 {
				t.Errorf("%s is blamed for %q", p.Nation, p.LastViolation)
			}
		}
		w.Start(3)
		w.awaitReopen(2, time.Minute)
		w.SubmitFinal(2, "I may sign again", time.Minute)
		if p := w.problem(0); p != "" {
			t.Errorf("the status still says %q", p)
		}
		w.End()
	})
}

// All nations are restored, and their operators override backup mode one after another. Would catch a network that
// needs more than a quorum of operators to do so.
func TestQuorumVouchesForAllRestored(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.Stop(all(4)...)
		w.startFromBackup(all(4)...)
		for i := range 3 {
			time.Sleep(10 * time.Second)
			if p := w.problem(3); !strings.Contains(p, "0 of the 3 nations needed have replied; in backup mode: ") {
				t.Errorf("after %d operators have vouched, the status says %q", i, p)
			}
			w.Stop(i)
			w.seats[i].nextConfig = func(c *node.Config) { c.VoteAnyway = true }
			w.Start(i)
		}
		w.awaitReopen(3, time.Minute)
		w.SubmitFinal(3, "I may sign again", time.Minute)
		w.End()
	})
}
