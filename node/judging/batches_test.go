package judging

import (
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A hostile nation seals another nation's digest, which is in the ledger seconds before the batch is revealed.
func TestCopiedDigest(t *testing.T) {
	for _, revealedFirst := range []bool{false, true} {
		r := newBench(t, false)
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		b := r.batch("BEL", w)
		r.order(r.sealOf("BEL", w, b.Digest(), 1))
		if !revealedFirst {
			r.order(r.sealOf("DNK", w, b.Digest(), 1))
		}
		if err := r.p.batches.take(arrivedBatch{from: "BEL", raw: treaty.Encode(b)}); err != nil {
			t.Fatal(err)
		}
		if revealedFirst {
			r.order(r.sealOf("DNK", w+1, b.Digest(), 1))
		}
		ev := r.p.finder.store.Evidence()
		if len(ev) != 1 {
			t.Errorf("liar's seal after the reveal: %v: %d detections in evidence, must be BEL's one", revealedFirst,
				len(ev))
		}
		for _, e := range ev {
			v := tally.SealView{}
			r.p.cfg.Tally(func(s *tally.State) { v, _ = s.Seal(e.Ref.Seal) })
			if v.Nation != "BEL" || !e.Independent {
				t.Errorf("a detection of %s stands under the seal of %s, independent %v", e.Nation, v.Nation,
					e.Independent)
			}
		}
	}
}

// A hostile nation seals another's digest for a window so old that the seal is forgotten at once. Would catch a node
// that forgets the honest seal with it, and so neither fetches nor gives up on the batch, and stops judging.
func TestOldCopyOfADigest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBench(t, false)
		defer func() { _ = r.db.Close() }()
		w := treaty.WindowOf(treatytest.Founded.Add(5*time.Hour), 2*time.Second)
		for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
			r.order(r.sealOf(k, w, treaty.Hash{}, 0))
		}
		b := r.batch("BEL", w+1)
		r.order(r.sealOf("BEL", w+1, b.Digest(), 1), r.sealOf("DNK", 1, b.Digest(), 1))
		for i := range treaty.Window(60) {
			for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
				r.order(r.sealOf(k, w+2+i, treaty.Hash{}, 0))
			}
		}
		r.certify()
		r.p.completeWindows(t.Context())
		if err := r.p.batches.take(arrivedBatch{from: "BEL", raw: treaty.Encode(b)}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(10 * giveUpAfter)
		r.p.completeWindows(t.Context())
		r.p.completeWindows(t.Context())
		if n := len(r.p.finder.store.Evidence()); n != 1 {
			t.Errorf("%d detections in evidence, must be BEL's one", n)
		}
		if r.p.batches.through <= w+1 {
			t.Errorf("judging stands still at window %d, the copied one is %d", r.p.batches.through, w+1)
		}
	})
}

// A hostile nation seals and reveals a batch that names a nation outside the roster. Would catch a node that stops.
func TestBatchOfNobody(t *testing.T) {
	r := newBench(t, false)
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
	b := r.batch("ZZZ", w)
	r.order(r.sealOf("DNK", w, b.Digest(), 1))
	if err := r.p.batches.take(arrivedBatch{from: "DNK", raw: treaty.Encode(b)}); err != nil {
		t.Errorf("the pipeline, and with it every node, ends: %v", err)
	}
	if n := len(r.p.finder.store.Evidence()); n != 0 {
		t.Errorf("%d detections of nobody are evidence", n)
	}
}

// A nation seals a batch with the wrong Merkle root, so its detections could never be proven. Would catch a node that
// uses such a batch as evidence.
func TestRootThatDoesNotFit(t *testing.T) {
	fix := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 3 })
	r := newBenchOf(t, false, fix)
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
	for i, k := range []treaty.Nation{"BEL", "CZE"} {
		b := r.batch(k, w)
		seal := &treaty.Seal{Window: w, Digest: b.Digest(), Count: 1, Root: b.Root()}
		if k == "BEL" {
			seal.Root = treaty.HashOf([]byte("another"))
		}
		r.order(r.make(k, w.End(2*time.Second), seal))
		if err := r.p.batches.take(arrivedBatch{from: k, raw: treaty.Encode(b)}); err != nil {
			t.Fatal(err)
		}
		if n := len(r.p.finder.store.Evidence()); n != i {
			t.Errorf("after %s's batch %d detections are evidence, want %d", k, n, i)
		}
	}
}

// Peers send batches whose seals are not ordered. Would catch unbounded growth, and a peer that evicts another's.
func TestOrphans(t *testing.T) {
	o := orphans{}
	good := []byte("good")
	o.keep("BEL", treaty.HashOf(good), good)
	for i := range 100 {
		raw := fmt.Append(nil, i)
		o.keep("DNK", treaty.HashOf(raw), raw)
		o.keep("DNK", treaty.HashOf(raw), raw)
	}
	if len(o["DNK"]) != maxOrphans {
		t.Errorf("%d batches of one peer are kept", len(o["DNK"]))
	}
	if raw := o.take(treaty.HashOf(good)); string(raw) != "good" || o.take(treaty.HashOf(good)) != nil || len(o["BEL"]) != 0 {
		t.Errorf("took %q", raw)
	}
}

// Batches that no incident can cite any more must be deleted, and later ones kept.
func TestBatchesArePruned(t *testing.T) {
	r := newBench(t, false)
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
	old, late := r.batch("BEL", w), r.batch("BEL", w+5+2*pruneEvery)
	for _, b := range []*treaty.Batch{old, late} {
		r.order(r.sealOf("BEL", b.Window, b.Digest(), 1))
		if err := r.p.batches.take(arrivedBatch{from: "BEL", raw: treaty.Encode(b)}); err != nil {
			t.Fatal(err)
		}
	}
	policy := r.fix.Net.Accord.Policy
	r.p.prune(w.End(policy.Window()).Add(policy.Horizon() - time.Second))
	if _, err := r.p.cfg.Store.Batch(old.Digest()); err != nil {
		t.Errorf("a batch that can still be cited: %v", err)
	}
	r.p.prune((w + 5 + pruneEvery).End(policy.Window()).Add(policy.Horizon()))
	if _, err := r.p.cfg.Store.Batch(old.Digest()); !errors.Is(err, evidence.ErrNotFound) {
		t.Errorf("a batch beyond the horizon: %v", err)
	}
	if _, err := r.p.cfg.Store.Batch(late.Digest()); err != nil {
		t.Errorf("a later batch: %v", err)
	}
}

// An incident cites a batch just before it passes the horizon. Would catch a batch that is pruned while its case is
// open, and a cited batch that is never pruned.
func TestCitedBatchesStay(t *testing.T) {
	r := newBench(t, false)
	defer func() { _ = r.db.Close() }()
	policy := r.fix.Net.Accord.Policy
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), policy.Window())
	b := r.batch("BEL", w)
	s := r.sealOf("BEL", w, b.Digest(), 1)
	r.order(s)
	if err := r.p.batches.take(arrivedBatch{from: "BEL", raw: treaty.Encode(b)}); err != nil {
		t.Fatal(err)
	}
	late := w.End(policy.Window()).Add(policy.Horizon() - time.Minute)
	for _, k := range []treaty.Nation{"AUT", "CZE", "DNK"} {
		r.order(r.sealOf(k, treaty.WindowOf(late, policy.Window())-1, treaty.Hash{}, 0))
	}
	in := &treaty.Incident{Time: late, Class: treaty.ClassOther, Cites: treaty.NewCites([]treaty.Ref{{Seal: s.ID}})}
	r.order(r.make("DNK", late, in))
	over := late.Add(policy.Deadline() + policy.Horizon())
	for _, x := range []struct {
		at   treaty.Time
		kept bool
	}{{late.Add(10 * time.Minute), true}, {over.Add(-time.Minute), true}, {over.Add(10 * time.Minute), false}} {
		r.p.prune(x.at)
		if _, err := r.p.cfg.Store.Batch(b.Digest()); (err == nil) != x.kept {
			t.Errorf("%s after it was cited: %v", x.at.Sub(late), err)
		}
	}
}

// Would catch an answer that ignores a witness's backlog, or waits for a window that a hostile nation has sealed ahead.
func TestBacklogUntil(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		const length = 2 * time.Second
		shot := treatytest.Founded.Add(time.Hour)
		first := treaty.WindowOf(shot.Add(30*time.Second), length)
		reveal := func(k treaty.Nation, w treaty.Window, delayed bool) {
			b := r.batch(k, w)
			if delayed {
				b.Detections[0].Time.Value = shot
			}
			r.order(r.sealOf(k, w, b.Digest(), 1))
			if err := r.p.batches.take(arrivedBatch{from: k, raw: treaty.Encode(b)}); err != nil {
				t.Fatal(err)
			}
		}
		for w := first; w < first+8; w++ {
			reveal("BEL", w, w == first+1)
			reveal("CZE", w, w == first+2)
			r.order(r.sealOf("DNK", w, treaty.HashOf(fmt.Append(nil, w)), 1)) // never revealed
		}
		reveal("DNK", first+12, true)
		r.certify()
		// DNK's batches may hold a backlog until they are given up. The newest closed window's batch is not due yet.
		r.p.finder.searchedThrough = first
		if got, want := r.p.cases.BacklogUntil(shot), (r.l.FinalClosed() - 2).End(length); got != want {
			t.Errorf("while batches are awaited, BacklogUntil = %s, want %s", got, want)
		}
		for _, seals := range r.p.batches.missing {
			seals[0].givenUp = true
		}
		for _, c := range []struct {
			searched treaty.Window
			at, want treaty.Time
		}{
			{first, shot, (first + 2).End(length)},
			{first, shot - 1, 0},
			{first + 2, shot, 0},
		} {
			r.p.finder.searchedThrough = c.searched
			if got := r.p.cases.BacklogUntil(c.at); got != c.want {
				t.Errorf("after window %d: BacklogUntil(%s) = %s, want %s", c.searched-first, c.at, got, c.want)
			}
		}
	})
}

// A witness that restarted during an outage seals its backlog only when the outage ends. Would catch an answer that
// precedes that seal, and a wait that a late seal can cause.
func TestBacklogFollowsAnOutage(t *testing.T) {
	for name, c := range map[string]struct {
		delay        time.Duration
		late, awaits bool
	}{
		"a slow leader": {20 * time.Second, false, false},
		"an outage":     {time.Minute, false, true},
		"a late seal":   {time.Minute, true, false},
	} {
		play(t, func(t *testing.T, r *bench) {
			shot := treatytest.Founded.Add(time.Hour)
			now := shot.Add(c.delay)
			r.p.cfg.Clock = func() treaty.Time { return now }
			r.p.batches.expect(r.sealOf("BEL", treaty.WindowOf(shot, 2*time.Second), treaty.Hash{1}, 1), c.late)
			if until := r.p.cases.BacklogUntil(shot); (until > now) != c.awaits {
				t.Errorf("%s: at %s the search must reach %s", name, now, until)
			}
			if now = shot; r.p.cases.BacklogUntil(shot) > now.Add(backlogSilence) {
				t.Errorf("%s: the wait outlasts a correction of the clock", name)
			}
		})
	}
}
