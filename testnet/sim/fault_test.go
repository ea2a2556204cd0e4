package sim

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
)

// The leader is cut off while an incident is being decided. The other nations must finish it, and the old leader must
// discard its unreplicated entries and adopt their ledger.
func TestLeaderCutOffMidTally(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		night := w.Play()
		stop := w.Chatter(500 * time.Millisecond)
		w.Wait("an incident with an attestation and no verdict", 3*time.Minute, w.tallying)
		old := w.Leader()
		w.Cut([]int{old})
		time.Sleep(20 * time.Second)
		if l := w.Leader(); l == old {
			t.Logf("%s still thinks that it leads", w.seats[old].nation)
		}
		w.SubmitFinal((old+1)%4, "without the old leader", time.Minute)
		w.Heal()
		time.Sleep(10 * time.Second)
		stop()
		w.expectVerdicts(night)
		w.End()
	})
}

// tallying reports whether some nation's ledger shows an incident that is being decided.
func (w *World) tallying() bool {
	for _, s := range w.seats {
		if s.node != nil && s.node.Status().Open > 0 {
			return true
		}
	}
	return false
}

// The power fails at seeded random moments during a scenario, at single nations and sometimes at all. No acknowledged
// record may be lost, no vote contradicted, and no verdict changed.
func TestPowerCutsAtRandom(t *testing.T) {
	fullset.Only(t, "the campaign also cuts the power at random")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		night := w.Play()
		stop := w.Chatter(200 * time.Millisecond)
		cuts := 12
		if testing.Short() {
			cuts = 5
		}
		for k := range cuts {
			time.Sleep(time.Duration(w.rng.Int64N(int64(12 * time.Second))))
			is := []int{w.rng.IntN(4)}
			if k%4 == 3 {
				is = all(4)
			}
			for _, i := range is {
				w.PowerCut(i)
			}
			time.Sleep(time.Duration(w.rng.Int64N(int64(5 * time.Second))))
			w.Start(is...)
		}
		stop()
		w.expectVerdicts(night)
		w.End()
	})
}

// The power fails at every kind of disk operation (create, write, sync, rename, remove) on every kind of file
// (write-ahead log, table, manifest, marker, raw log), both under load and while a node starts. No acknowledged record
// may be lost.
func TestPowerCutAtEveryKindOfWrite(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, MemTable: 32 << 10})
		w.StartAll()
		w.Ready()
		stop, clean := w.Chatter(60*time.Millisecond), w.Junk(300*time.Millisecond)
		w.Play()
		time.Sleep(15 * time.Second)
		kinds := map[string]int{}
		for _, s := range w.seats {
			for k, n := range s.disk.kinds() {
				kinds[k] += n
			}
		}
		for _, must := range []string{
			"write wal", "sync wal", "write sst", "sync sst", "sync manifest", "write raw",
			"sync raw",
		} {
			if kinds[must] == 0 {
				t.Errorf("the load never did %q: this does not cover it", must)
			}
		}
		hit := map[string]int{}
		fails := func(i int, kind string) {
			for end := time.Now().Add(3 * time.Second); !w.Failed(i) && time.Now().Before(end); {
				time.Sleep(50 * time.Millisecond)
			}
			if w.Failed(i) {
				hit[kind]++
			}
			w.PowerCut(i) // cuts the power now if the armed cut did not happen
		}
		for at, kind := range slices.Sorted(maps.Keys(kinds)) {
			if testing.Short() && at%5 != int(seed%5) && kind != "sync wal" {
				continue
			}
			i := w.rng.IntN(4)
			w.Arm(i, kind, w.rng.IntN(8))
			fails(i, kind)
			w.Arm(i, kind, 0) // cut the power again during the restart
			w.Start(i)
			fails(i, kind)
			w.Start(i)
			time.Sleep(time.Duration(w.rng.Int64N(int64(3 * time.Second))))
		}
		var never []string
		for kind := range kinds {
			if hit[kind] == 0 {
				never = append(never, kind)
			}
		}
		slices.Sort(never)
		t.Logf("the power failed at %v; never at %v", hit, never)
		if hit["sync wal"] == 0 || !testing.Short() && len(hit) < 15 {
			t.Errorf("only %d kinds of write were hit", len(hit))
		}
		stop()
		clean()
		w.End()
	})
}

// One nation's sensor clock is 3 s fast or slow. That nation must neither stall the others nor be excluded, and the
// verdict must be right.
func TestClockOff(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	offs := []time.Duration{3 * time.Second, -3 * time.Second}
	for _, off := range offs {
		forEachSeed(t, func(t *testing.T, seed uint64) {
			w := New(t, Options{Seed: seed, Offset: map[int]time.Duration{1: off}})
			w.StartAll()
			w.Ready()
			w.expectVerdicts(w.Play())
			w.End()
		})
		if testing.Short() {
			break
		}
	}
}

// A nation whose node first starts when the ledger is already minutes old must fetch the whole ledger.
func TestLateJoiner(t *testing.T) {
	fullset.Only(t, "long nights of virtual time")
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.Start(0, 1, 2)
		w.Ready()
		stop := w.Chatter(300 * time.Millisecond)
		w.expectVerdicts(w.Play(3))
		stop()
		w.Start(3)
		began := time.Now()
		w.Settle(2 * time.Minute)
		t.Logf("the late nation has all %d entries %s after its start", w.seats[3].node.Network().Node.CosignedSize,
			time.Since(began))
		w.SubmitFinal(3, "I am here", time.Minute)
		w.End()
	})
}

// A nation that lags behind the others' compacted Raft logs must catch up from a certificate and its peers' ledgers. So
// must a nation that has never run.
func TestFarBehind(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, KeepEntries: 20})
		w.Start(0, 1, 2)
		w.Ready()
		w.Start(3)
		w.Settle(time.Minute)
		w.Stop(3)
		for k := range 120 {
			w.Submit(k%3, fmt.Sprintf("remark %d", k))
			time.Sleep(200 * time.Millisecond)
		}
		w.Settle(time.Minute)
		if f := w.seats[w.Leader()].node.Status().First; f < 40 {
			t.Errorf("the Raft log begins at %d: nothing was compacted, so this tests nothing", f)
		}
		w.Start(3)
		w.Settle(2 * time.Minute)
		w.SubmitFinal(3, "I am back", time.Minute)
		w.End()
	})
}

// Measures the virtual time from submission to FINAL on an idle network with 20 ms of one-way delay. Would catch a step
// that waits for a timer.
func TestLatency(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		for _, n := range []int{4, 7} {
			w := New(t, Options{Seed: seed, Nations: n})
			w.StartAll()
			w.Ready()
			leader := w.Leader()
			for _, i := range []int{leader, (leader + 1) % n} {
				var ds []time.Duration
				for range 20 {
					ds = append(ds, w.SubmitFinal(i, "how long", time.Minute))
					time.Sleep(time.Duration(w.rng.Int64N(int64(time.Second))))
				}
				slices.Sort(ds)
				t.Logf("n = %d, %s one way, submit to FINAL at %s: p50 %s, max %s", n, w.opts.OneWay,
					map[bool]string{true: "the leader", false: "a follower"}[i == leader], ds[len(ds)/2], ds[len(ds)-1])
				if ds[len(ds)/2] > 25*w.opts.OneWay {
					t.Errorf("the median exceeds 25 one-way delays: some step waits for a timer")
				}
			}
			w.End()
		}
	})
}
