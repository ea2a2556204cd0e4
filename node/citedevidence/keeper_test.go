package citedevidence

import (
	"errors"
	"log/slog"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"truceline/consensus/ledger"
	"truceline/internal/fsck"
	"truceline/internal/fullset"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// The power fails at each write of the keeper. Would catch a ledger position that is stored before its evidence, and
// evidence that is stored twice.
func TestPowerCut(t *testing.T) {
	fullset.InCI(t)
	w := newWorld(t)
	w.sound = 1_000_000 // forces several commits
	var refs []treaty.Ref
	for range 3 {
		seal := w.detect(4, false)
		refs = append(refs, treaty.Ref{Seal: seal}, treaty.Ref{Seal: seal, Index: 2})
	}
	w.cite("AUT", refs...)
	w.finish()
	w.cite("CZE", refs[:3]...)
	w.finish()
	all := vfs.CrashCloneCfg{UnsyncedDataPercent: 100, RNG: rand.New(rand.NewPCG(1, 2))}
	before := w.disk.CrashClone(all)
	w.catchUp()
	want := w.keeper.Usage()
	for at, cut := 0, true; cut; at += 1 + at/4 {
		w.close()
		cut = false
		disk, writes, armed := before.CrashClone(all), 0, false
		after := disk
		var mu sync.Mutex // Pebble writes in the background too
		w.open(errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
			mu.Lock()
			defer mu.Unlock()
			if armed && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
				if writes == at {
					cut, after = true, disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50, RNG: all.RNG})
				}
				writes++
			}
			return nil
		})))
		arm := func(yes bool) { mu.Lock(); armed = yes; mu.Unlock() }
		arm(true)
		w.catchUp()
		arm(false)
		if !cut && at < 3 {
			t.Fatalf("only %d writes, so the test is vacuous", at)
		}
		w.close()
		w.open(after)
		w.catchUp()
		for n := range w.seals {
			w.expect(n, 0, nil)
			w.expect(n, 1, ErrNotKept)
			w.expect(n, 2, nil)
		}
		if got := w.keeper.Usage(); got != want {
			t.Errorf("power cut at write %d: %+v, want %+v", at, got, want)
		}
	}
}

// A hostile nation has exhausted its daily quota. Would catch one that can still fill the disk, or that prevents the
// storing of evidence which honest nations cite.
func TestQuotaIsPerNation(t *testing.T) {
	w := newWorld(t)
	seal := w.detect(3, false)
	w.cite("AUT", treaty.Ref{Seal: seal, Index: 0}, treaty.Ref{Seal: seal, Index: 1})
	w.finish()
	w.keeper.state.Day = int64(w.ledger.FinalLedgerTime()) / int64(24*time.Hour)
	w.keeper.state.Spent["AUT"] = MaxPerDay
	w.catchUp()
	w.expect(0, 0, ErrNotKept)
	w.cite("CZE", treaty.Ref{Seal: seal, Index: 1}, treaty.Ref{Seal: seal, Index: 2})
	w.finish()
	w.catchUp()
	w.expect(0, 0, ErrNotKept)
	w.expect(0, 1, nil)
	w.expect(0, 2, nil)
	w.now = w.now.Add(24 * time.Hour)
	seal = w.detect(1, false)
	w.cite("AUT", treaty.Ref{Seal: seal})
	w.finish()
	w.catchUp()
	w.expect(1, 0, nil)
}

// An answer that does not confirm an incident repeats the proposer's citation. Would catch a nation that thereby spends
// the others' quotas once its own is exhausted, so that the evidence of a true breach is not stored.
func TestUnconfirmedAnswerUsesNoQuota(t *testing.T) {
	w := newWorld(t)
	ref := treaty.Ref{Seal: w.detect(1, false)}
	w.cite("AUT", ref)
	w.order("CZE", &treaty.Attestation{Incident: treaty.Hash{1}, Assessment: treaty.Assessment{
		Finding: treaty.Inconclusive, Class: treaty.ClassUndetermined, Time: w.now, Confidence: treaty.ConfidenceLow,
		Covariance: treaty.Covariance{EE: 1, NN: 1}, Control: treaty.PartyOdds{Neither: treaty.Certain},
		Reasons: []treaty.Reason{treaty.ReasonNotConfirmed}, Cites: treaty.NewCites([]treaty.Ref{ref}),
	}})
	w.finish()
	w.keeper.state.Day = int64(w.ledger.FinalLedgerTime()) / int64(24*time.Hour)
	w.keeper.state.Spent["AUT"] = MaxPerDay
	w.catchUp()
	if spent := w.keeper.state.Spent["CZE"]; spent != 0 {
		t.Errorf("the answer has used %d bytes of its nation's quota", spent)
	}
}

// A seal is cited after further checkpoints. Would catch a stored checkpoint that dates it later than necessary.
func TestFirstCheckpoint(t *testing.T) {
	w := newWorld(t)
	seal := w.detect(1, false)
	w.finish()
	first := w.ledger.CosignedSize()
	other := w.detect(1, false)
	w.finish()
	w.cite("AUT", treaty.Ref{Seal: seal}, treaty.Ref{Seal: other})
	w.finish()
	w.catchUp()
	entry, _, _ := w.ledger.Find(seal)
	if size, _, err := Open(w.db).Checkpoint(entry); err != nil || size != first {
		t.Errorf("the checkpoint has size %d, %v; want %d", size, err, first)
	}
}

// A hostile nation sees a seal in flight, and gets an incident that cites it ordered first. Would catch a node that
// stops, or that caches the seal as unknown.
func TestCitedBeforeItIsSealed(t *testing.T) {
	w := newWorld(t)
	w.beforeOrder = func(seal treaty.Hash) {
		w.beforeOrder = nil
		w.cite("AUT", treaty.Ref{Seal: seal})
		w.finish()
		w.catchUp()
		w.cite("AUT", treaty.Ref{Seal: seal})
	}
	seal := w.detect(1, false)
	w.finish()
	w.catchUp()
	w.expect(0, 0, ErrNotKept)
	w.cite("CZE", treaty.Ref{Seal: seal})
	w.finish()
	w.catchUp()
	w.expect(0, 0, nil)
}

// A cited batch or message has already been deleted. Would catch a node that stops, or that keeps searching.
func TestGone(t *testing.T) {
	w := newWorld(t)
	w.lost = map[int]bool{1: true}
	pruned, dropped := w.detect(1, false), w.detect(2, false)
	delete(w.batches, w.seals[0].Seal.Digest)
	w.cite("AUT", treaty.Ref{Seal: pruned}, treaty.Ref{Seal: dropped, Index: 0}, treaty.Ref{Seal: dropped, Index: 1})
	w.finish()
	w.catchUp()
	w.expect(1, 0, nil)
	w.expect(1, 1, ErrGone)
	if _, err := Open(w.db).Batch(w.seals[0].Seal); !errors.Is(err, ErrGone) {
		t.Errorf("a batch that was gone: %v", err)
	}
	if u := w.keeper.Usage(); u.Gone != 2 || u.Batches != 1 {
		t.Errorf("%+v", u)
	}
}

// A seal was refused, and its detections were sealed again later. Would catch a search that covers only the later
// window's range.
func TestSealedAgain(t *testing.T) {
	w := newWorld(t)
	w.cite("AUT", treaty.Ref{Seal: w.detect(1, true)})
	w.finish()
	w.catchUp()
	w.expect(0, 0, nil)
}

// During a change of accord the adjacent node has the sensors. Would catch a search of only this node's raw log.
func TestMessagesInAdjacentLog(t *testing.T) {
	w := newWorld(t)
	w.adjacent = must(rawlog.Open(rawlog.Config{FS: w.disk, Dir: "beside", Log: slog.New(slog.DiscardHandler)}))
	w.keeper.cfg.AdjacentLog = func() *rawlog.Log { return w.adjacent }
	for i := range 2 { // the adjacent node seals the first before this node has sealed any
		w.cite("AUT", treaty.Ref{Seal: w.detect(1, false)})
		w.finish()
		w.catchUp()
		w.expect(i, 0, nil)
	}
}

// After an outage the adjacent node may have sealed a whole backlog before this node seals any of it.
func TestAdjacentNodeSealsFirst(t *testing.T) {
	w := newWorld(t)
	w.adjacent = must(rawlog.Open(rawlog.Config{FS: w.disk, Dir: "beside", Log: slog.New(slog.DiscardHandler)}))
	w.keeper.cfg.AdjacentLog = func() *rawlog.Log { return w.adjacent }
	seal := w.detect(1, false)
	w.sealed(w.seals[0].Seal.Window) // the window's range is now empty, as it is after an earlier window of the backlog
	w.cite("AUT", treaty.Ref{Seal: seal})
	w.finish()
	w.catchUp()
	w.expect(0, 0, nil)
}

// Would catch messages that count as lost because the adjacent node, which has them, starts later, and a keeper that
// waits for ever for a node that cannot start.
func TestAdjacentNodeStartsLater(t *testing.T) {
	w := newWorld(t)
	w.adjacent = must(rawlog.Open(rawlog.Config{FS: w.disk, Dir: "beside", Log: slog.New(slog.DiscardHandler)}))
	var runs *rawlog.Log
	w.keeper.cfg.AdjacentLog = func() *rawlog.Log { return runs }
	for i, late := range []bool{false, true} {
		runs = nil
		w.cite("AUT", treaty.Ref{Seal: w.detect(1, false)})
		w.finish()
		w.catchUp()
		w.expect(i, 0, ErrNotKept)
		if late {
			w.keeper.adjacentDeadline = time.Time{}
			w.catchUp()
			w.expect(i, 0, ErrGone)
			continue
		}
		runs = w.adjacent
		w.catchUp()
		w.expect(i, 0, nil)
	}
}

// On an almost full disk the keeper must pause without blocking pruning, and must resume afterwards.
func TestFullDisk(t *testing.T) {
	w := newWorld(t)
	w.cite("AUT", treaty.Ref{Seal: w.detect(1, false)})
	w.finish()
	w.full = true
	w.catchUp()
	w.expect(0, 0, ErrNotKept)
	if w.keeper.targetSize != 0 {
		t.Error("the keeper blocks pruning on a full disk")
	}
	w.full = false
	w.catchUp()
	w.expect(0, 0, nil)
}

// Would catch a check that rejects an intact store, or misses a changed byte.
func TestCheck(t *testing.T) {
	w := newWorld(t)
	w.cite("AUT", treaty.Ref{Seal: w.detect(2, false)})
	w.finish()
	w.catchUp()
	check := func() []fsck.Finding {
		var out fsck.Report
		if err := Check(w.db, &out); err != nil {
			t.Fatal(err)
		}
		return out.Findings
	}
	if fs := check(); len(fs) > 0 {
		t.Errorf("findings in an intact store: %+v", fs)
	}
	it := must(w.db.NewIter([]byte{Prefix}, []byte{Prefix + 1}))
	defer func() { _ = it.Close() }()
	for ok := it.First(); ok; ok = it.Next() {
		k, v := it.Key(), append([]byte(nil), it.Value()...)
		if k[1] == kindLocation || k[1] == kindCheckpoint { // a checkpoint's signatures are verified on use
			continue
		}
		v = append(v[:len(v)-1], v[len(v)-1]^1, 7)
		if err := w.db.Set(k, v, nil); err != nil {
			t.Fatal(err)
		}
		if fs := check(); len(fs) != 1 || fs[0].Remove == nil {
			t.Errorf("%q is corrupt, but the findings are %+v", k, fs)
		}
		if err := w.db.Set(k, it.Value(), nil); err != nil {
			t.Fatal(err)
		}
	}
}

// The tally rejects a record that cites a seal from beyond the horizon. Would catch an alarm that any nation can raise
// with such a record.
func TestExpiredCitationIsNoLoss(t *testing.T) {
	for name, c := range map[string]struct {
		citedInTime bool
		lost        int
	}{"cited too late": {false, 0}, "pruned while the disk was full": {true, 1}} {
		w := newWorld(t)
		old := treaty.Ref{Seal: w.detect(1, false)}
		if w.full = c.citedInTime; c.citedInTime {
			w.cite("BEL", old)
		}
		for w.keeper.PruneFrom() <= w.seals[0].Seal.Window {
			w.now = w.now.Add(time.Minute)
			w.detect(1, false)
			w.finish()
			w.catchUp()
		}
		delete(w.batches, w.seals[0].Seal.Digest)
		w.full = false
		w.cite("AUT", old)
		w.finish()
		w.catchUp()
		if lost := w.keeper.Lost(); len(lost) != c.lost {
			t.Errorf("%s: the losses are %v", name, lost)
		}
	}
}

// Ledger time crosses the horizon window by window. Would catch a batch that is pruned while it can still be cited.
func TestPruningFollowsTheTally(t *testing.T) {
	w := newWorld(t)
	policy := w.f.Net.Accord.Policy
	seal := w.detect(1, false)
	w.now = w.now.Add(policy.Horizon() - 3*policy.Window())
	for step, citable := 0, true; citable; step++ {
		w.detect(1, false)
		w.finish()
		w.catchUp()
		w.ledger.With(func(live ledger.Machine, _ uint64) { _, citable = live.(machine).Seal(seal) })
		if retained := w.keeper.PruneFrom() <= w.seals[0].Seal.Window; retained != citable {
			t.Fatalf("step %d: the batch is retained: %t; its seal can be cited: %t", step, retained, citable)
		}
	}
}
