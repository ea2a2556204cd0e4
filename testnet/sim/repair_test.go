package sim

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/node"
	"truceline/treaty"
)

// A repair gives a node a new store after the others have compacted their Raft logs. Would catch a node that cannot
// start with an empty ledger beside its own votes and record numbers, and a repair that loses the batches that only
// this node holds.
func TestLedgerRemovedBehindCompactedOrder(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, KeepEntries: 5})
		w.StartAll()
		w.Ready()
		w.Play()
		w.playing.Wait()
		for k := range 40 {
			w.Submit(k%4, fmt.Sprint(k))
			time.Sleep(200 * time.Millisecond)
		}
		w.Settle(time.Minute)
		time.Sleep(5 * time.Second)
		if w.seats[3].node.Status().First < 10 {
			t.Error("the log is not compacted: this tests nothing")
		}
		w.Stop(3)
		mem := w.seats[3].disk.mem
		flip("le", 3)(t, mem)
		before := w.ownData(3, mem)
		if r := w.fsck(3, mem, true); !r.Repaired || !r.Backup {
			t.Errorf("not repaired: %q", rows(r))
		}
		if after := w.ownData(3, mem); !slices.Equal(before, after) || len(before) < 10 ||
			!strings.HasPrefix(before[0], `"cb`) {
			t.Errorf("only this nation had %d keys, of which are kept %d", len(before), len(after))
		}
		w.Start(3)
		w.awaitReopen(3, 2*time.Minute)
		w.SubmitFinal(3, "here again", 5*time.Minute)
		w.End()
	})
}

// One nation is down and another's ledger is corrupt, so nothing becomes FINAL. Backup mode would wait for the absent
// nation, so the operator overrides it. Would catch a repaired node that then contradicts its stored votes, or cannot
// catch up.
func TestRepairWhileOneIsAway(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.SubmitFinal(3, "before", time.Minute)
		w.Stop(2)
		w.SubmitFinal(3, "without one", time.Minute)
		w.Stop(3)
		flip("le", 1)(t, w.seats[3].disk.mem)
		if r := w.fsck(3, w.seats[3].disk.mem, true); !r.Mended() || !r.Backup {
			t.Errorf("not repaired: %q", rows(r))
		}
		w.seats[3].nextConfig = func(c *node.Config) { c.VoteAnyway = true }
		w.Start(3)
		w.SubmitFinal(3, "here again", 2*time.Minute)
		w.Start(2)
		w.End()
	})
}

// ownData returns the keys and values on a stopped node's disk that no other nation has: its votes, record numbers,
// attestations, own batches and cited evidence.
func (w *World) ownData(i int, mem *vfs.MemFS) (rows []string) {
	w.t.Helper()
	edit(w.t, mem, func(db kv.DB, _ kv.Batch) {
		it, err := db.NewIter(nil, nil)
		if err != nil {
			w.t.Fatal(err)
		}
		for ok := it.First(); ok; ok = it.Next() {
			k := string(it.Key())
			b, err := treaty.DecodeBatch(it.Value())
			if k[0] == 'c' || k == "v/state" || k == "el" || strings.HasPrefix(k, "ea") ||
				strings.HasPrefix(k, "eb") && err == nil && b.Nation == w.seats[i].nation {
				rows = append(rows, fmt.Sprintf("%q %x", k, it.Value()))
			}
		}
		if err := it.Close(); err != nil {
			w.t.Fatal(err)
		}
	})
	return rows
}

// A nation's clock is a day ahead for two minutes, and is then corrected. Would catch a node that seals nothing for a
// day, because it has already sealed tomorrow's windows.
func TestClockThatWasAhead(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed, Offset: map[int]time.Duration{}})
		w.StartAll()
		w.Ready()
		time.Sleep(2 * time.Minute)
		for _, ahead := range []time.Duration{24 * time.Hour, 0} {
			w.Stop(3)
			w.opts.Offset[3] = ahead
			w.Start(3)
			time.Sleep(2 * time.Minute)
		}
		w.expectVerdicts(w.Play())
		heard := false
		for _, v := range w.Verdicts(0) {
			heard = heard || v.Verdict.Outcome == treaty.Breach && len(v.Verdict.Independent) == 4
		}
		if !heard {
			t.Error("no breach counts all four nations as independent witnesses")
		}
		w.End()
	})
}
