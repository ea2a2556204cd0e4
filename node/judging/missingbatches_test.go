package judging

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"truceline/node/judging/search"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A hostile nation seals every window and reveals none. Would catch judging that falls ever further behind.
func TestWithheldBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBench(t, false)
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		var last treaty.Window
		for i := range treaty.Window(90) {
			last = w + i
			r.order(r.sealOf("AUT", last, treaty.Hash{}, 0), r.sealOf("BEL", last, treaty.Hash{}, 0),
				r.sealOf("CZE", last, treaty.Hash{}, 0),
				r.sealOf("DNK", last, treaty.HashOf(fmt.Append(nil, i)), 1))
			r.certify()
			for range 50 { // 2 s, in steps of judgeEvery
				time.Sleep(40 * time.Millisecond)
				for len(r.p.batches.fetched) > 0 {
					if err := r.p.batches.take(<-r.p.batches.fetched); err != nil {
						t.Fatal(err)
					}
				}
				r.p.completeWindows(t.Context())
			}
		}
		behind := time.Duration(last-r.p.batches.through) * 2 * time.Second
		if behind > 20*time.Second {
			t.Errorf("after %d s every honest node judges %s behind (evidence is forgotten after %s)", 90*2, behind,
				search.EvidenceDepth)
		}
		_ = r.db.Close()
	})
}

// No peer is connected, so every fetch fails at once. Would catch a retry without delay, which would keep the node busy
// until it gives up on the batch.
func TestFailedFetchIsNotRepeatedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBench(t, false)
		defer func() { _ = r.db.Close() }()
		var asked atomic.Int32
		r.p.cfg.Fetch = func(context.Context, treaty.Nation, treaty.Hash) ([]byte, error) {
			asked.Add(1)
			return nil, errors.New("nobody is connected")
		}
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
			r.order(r.sealOf(k, w, r.batch(k, w).Digest(), 1))
		}
		for range 40 {
			for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
				r.order(r.sealOf(k, w+20, treaty.Hash{}, 0))
			}
		}
		r.certify()
		for range 2000 { // two seconds, with one pipeline iteration for each reply
			for r.p.completeWindows(t.Context()); len(r.p.batches.fetching) > 0 && asked.Load() < 1000; r.p.completeWindows(t.Context()) {
				b := <-r.p.batches.fetched
				if err := r.p.batches.take(b); err != nil {
					t.Fatal(err)
				}
			}
			time.Sleep(time.Millisecond)
		}
		if n := asked.Load(); n < 3 || n > 3*5 {
			t.Errorf("asked %d times in 2 s for 3 batches", n)
		}
	})
}

// A node is cut off for longer than the timeout for a batch. Would catch a batch that is never fetched again, and one
// that is fetched without backoff, so that withholding it would cost the other nations work.
func TestGivenUpBatchIsAskedForAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBench(t, false)
		defer func() { _ = r.db.Close() }()
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		b := r.batch("BEL", w)
		var asked atomic.Int32
		began := time.Now()
		r.p.cfg.Fetch = func(_ context.Context, _ treaty.Nation, d treaty.Hash) ([]byte, error) {
			asked.Add(1)
			if time.Since(began) > 3*time.Minute && d == b.Digest() {
				return treaty.Encode(b), nil
			}
			return nil, errors.New("nobody is connected")
		}
		for _, k := range []treaty.Nation{"AUT", "CZE", "DNK"} {
			r.order(r.sealOf(k, w, treaty.Hash{}, 0))
		}
		// DNK withholds its batch.
		r.order(r.sealOf("BEL", w, b.Digest(), 1), r.sealOf("DNK", w+1, treaty.Hash{9}, 1))
		for _, k := range []treaty.Nation{"AUT", "BEL", "CZE"} {
			r.order(r.sealOf(k, w+20, treaty.Hash{}, 0))
		}
		r.certify()
		for range 600 {
			r.p.completeWindows(t.Context())
			time.Sleep(time.Second)
			for len(r.p.batches.fetched) > 0 {
				got := <-r.p.batches.fetched
				if err := r.p.batches.take(got); err != nil {
					t.Fatal(err)
				}
			}
		}
		if n := len(r.p.finder.store.Evidence()) + len(r.p.finder.searches.requested); n == 0 {
			t.Error("a batch that was given up is never asked for again")
		}
		if n := asked.Load(); n > 40 {
			t.Errorf("asked %d times in 10 minutes for two batches, one of which is withheld", n)
		}
	})
}

// A nation returns from an outage with two unrevealed batches, and reveals the second. Would catch a node that waits
// minutes before it fetches the first, and leaves a shot INCONCLUSIVE meanwhile.
func TestNationThatIsBackIsAskedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newBench(t, false)
		defer func() { _ = r.db.Close() }()
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
		first, second := r.batch("BEL", w), r.batch("BEL", w+1)
		back := false
		r.p.cfg.Fetch = func(_ context.Context, _ treaty.Nation, d treaty.Hash) ([]byte, error) {
			if back && d == first.Digest() {
				return treaty.Encode(first), nil
			}
			return nil, errors.New("it is away")
		}
		r.order(r.sealOf("BEL", w, first.Digest(), 1), r.sealOf("BEL", w+1, second.Digest(), 1))
		for _, k := range []treaty.Nation{"AUT", "CZE", "DNK"} {
			r.order(r.sealOf(k, w+20, treaty.Hash{}, 0))
		}
		r.certify()
		pass := func(seconds int) {
			for range seconds {
				r.p.completeWindows(t.Context())
				time.Sleep(time.Second)
				for len(r.p.batches.fetched) > 0 {
					if err := r.p.batches.take(<-r.p.batches.fetched); err != nil {
						t.Fatal(err)
					}
				}
			}
		}
		pass(100) // the backoff fetches at 80 s, and next at 160 s
		back = true
		if err := r.p.batches.take(arrivedBatch{from: "BEL", raw: treaty.Encode(second)}); err != nil {
			t.Fatal(err)
		}
		pass(3)
		if have, err := r.p.cfg.Store.Has(first.Digest()); !have || err != nil {
			t.Errorf("the first batch is not here: %v", err)
		}
	})
}

// At the founding, one nation seals and reveals a window of 1970. Would catch a pipeline that steps through half a
// century of windows, and neither seals nor judges meanwhile.
func TestAncientSealHoldsUpNobody(t *testing.T) {
	r := newBench(t, false)
	defer func() { _ = r.db.Close() }()
	const long = 2 * time.Second
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), long)
	raw := treaty.Encode(r.batch("DNK", 1))
	if err := r.p.batches.take(arrivedBatch{from: "DNK", raw: raw}); err != nil {
		t.Fatal(err)
	}
	r.order(r.sealOf("DNK", 1, treaty.HashOf(raw), 1))
	for i := range treaty.Window(90) {
		r.order(r.sealOf("AUT", w+i, treaty.Hash{}, 0), r.sealOf("BEL", w+i, treaty.Hash{}, 0),
			r.sealOf("CZE", w+i, treaty.Hash{}, 0))
	}
	r.certify()
	began := time.Now()
	r.p.completeWindows(t.Context())
	if took := time.Since(began); took > time.Second {
		t.Errorf("the pipeline was away for %s", took)
	}
	if r.p.batches.through < w {
		t.Errorf("complete through window %d of %d", r.p.batches.through, w)
	}
}

// Before ledger time begins, one nation seals a window of the year 2100. Would catch a node that waits for its batch,
// and so makes all nations seal every window until then.
func TestFarSealIsNotWaitedFor(t *testing.T) {
	r := newBench(t, false)
	defer func() { _ = r.db.Close() }()
	const long = 2 * time.Second
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), long)
	r.order(r.sealOf("DNK", w+100*365*24*1800, treaty.HashOf([]byte("none")), 1))
	for i := range treaty.Window(90) {
		r.order(r.sealOf("AUT", w+i, treaty.Hash{}, 0), r.sealOf("BEL", w+i, treaty.Hash{}, 0),
			r.sealOf("CZE", w+i, treaty.Hash{}, 0))
	}
	r.certify()
	r.p.completeWindows(t.Context())
	if len(r.p.batches.windows) > 0 || r.p.batches.waits() {
		t.Errorf("waits for a window: %v, for a batch: %v", len(r.p.batches.windows) > 0, r.p.batches.waits())
	}
}

// A witness's batch arrives after the search has gone on without it, and another is malformed. Would catch an answer
// that does not wait for the first batch or its search, and a wait for the malformed batch or for a nation that does
// not watch the place.
func TestGivenUp(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		shot := treatytest.Founded.Add(time.Hour)
		w := treaty.WindowOf(shot, 2*time.Second)
		delayed, malformed := r.batch("BEL", w+2), []byte("malformed")
		r.order(r.sealOf("BEL", w+2, delayed.Digest(), 1), r.sealOf("DNK", w+2, treaty.HashOf(malformed), 1))
		for _, k := range r.p.cfg.Net.Nations() {
			r.order(r.sealOf(k, w+20, treaty.Hash{}, 0))
		}
		r.certify()
		r.p.completeWindows(t.Context())
		time.Sleep(2 * giveUpAfter)
		r.p.completeWindows(t.Context())
		reveal := func(k treaty.Nation, raw []byte) {
			if err := r.p.batches.take(arrivedBatch{from: k, raw: raw}); err != nil {
				t.Fatal(err)
			}
		}
		reveal("DNK", malformed)
		end := shot.Add(10 * time.Second)
		for name, c := range map[string]struct {
			watchers    []treaty.Nation
			from, until treaty.Time
			missing     bool
		}{
			"no named watchers": {nil, shot, end, true},
			"a watcher":         {[]treaty.Nation{"AUT", "BEL"}, shot, end, true},
			"other watchers":    {[]treaty.Nation{"AUT", "DNK"}, shot, end, false},
			"an earlier event":  {nil, shot.Add(-time.Minute), shot, false},
			"a later event":     {nil, end, end.Add(time.Minute), false},
		} {
			missing, seq := r.p.cases.GivenUp(treaty.WatcherSet{Watchers: c.watchers}, c.from, c.until)
			if missing != c.missing || seq != 0 {
				t.Errorf("%s: GivenUp = %t, %d; want %t, 0", name, missing, seq, c.missing)
			}
		}
		reveal("BEL", treaty.Encode(delayed))
		if missing, seq := r.p.cases.GivenUp(treaty.WatcherSet{}, shot, end); missing || r.p.cases.Covers(shot, seq) {
			t.Errorf("after the batch has arrived, GivenUp = %t, %d, which demands no search", missing, seq)
		}
	})
}
