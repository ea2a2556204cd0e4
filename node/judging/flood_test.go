package judging

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// One nation resends a known batch as fast as the pipeline accepts it. Would catch a pipeline that works on its cases
// only when a window must be sealed, so that a barrage would pass its deadline unjudged.
func TestRepeatsHoldUpNoWork(t *testing.T) {
	fullset.InCI(t)
	r := newBench(t, false)
	defer func() { _ = r.db.Close() }()
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
	raw := largeBatch(r, "DNK", w)
	r.order(r.sealOf("DNK", w, treaty.HashOf(raw), treaty.MaxDetections))
	if err := r.p.batches.take(arrivedBatch{from: "DNK", raw: raw}); err != nil {
		t.Fatal(err)
	}
	for len(r.p.arrivals) < cap(r.p.arrivals) { // fill the queue before Run starts
		r.p.Receive(t.Context(), "DNK", raw)
	}
	var rounds atomic.Int64
	// The pipeline calls Until once in each round of its loop.
	r.p.cfg.Until = func(treaty.Time) time.Duration { rounds.Add(1); return time.Second }
	ctx, stop := context.WithCancel(t.Context())
	var all sync.WaitGroup
	all.Go(func() {
		for ctx.Err() == nil {
			r.p.Receive(ctx, "DNK", raw)
		}
	})
	all.Go(func() {
		if err := r.p.Run(ctx, nil); err != nil {
			t.Error(err)
		}
	})
	time.Sleep(time.Second)
	stop()
	all.Wait()
	if n := rounds.Load(); n < 3 {
		t.Errorf("the pipeline has worked %d times within a second", n)
	}
}

// A nation seals the digest of another's large batch in window after window. Would catch a pipeline that reads the
// batch again for each seal: a record of 200 bytes would cost every node as much as 4,000 detections.
func TestCopiedDigestsCostLittle(t *testing.T) {
	t.Run("of evidence", func(t *testing.T) { copiedDigests(t, true) })
	t.Run("of what nobody else has sealed", func(t *testing.T) { copiedDigests(t, false) })
}

func copiedDigests(t *testing.T, sealed bool) {
	r := newBench(t, false)
	defer func() { _ = r.db.Close() }()
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
	raw := largeBatch(r, "BEL", w)
	if sealed {
		r.order(r.sealOf("BEL", w, treaty.HashOf(raw), treaty.MaxDetections))
	}
	if err := r.p.batches.take(arrivedBatch{from: "BEL", raw: raw}); err != nil {
		t.Fatal(err)
	}
	before := len(r.p.finder.store.Evidence())
	one := testing.AllocsPerRun(1, func() { _, _ = treaty.DecodeBatch(raw) })
	next := w - 1000
	if got := testing.AllocsPerRun(20, func() {
		r.order(r.sealOf("DNK", next, treaty.HashOf(raw), treaty.MaxDetections))
		next++
	}); got > one/4 {
		t.Errorf("a copied digest takes %.0f allocations, to read the batch %.0f", got, one)
	}
	if len(r.p.batches.missing) != 0 || len(r.p.finder.store.Evidence()) != before {
		t.Errorf("%d batches are waited for; %d detections in evidence, were %d", len(r.p.batches.missing),
			len(r.p.finder.store.Evidence()), before)
	}
}

// largeBatch returns an encoded batch with the maximum number of detections.
func largeBatch(r *bench, k treaty.Nation, w treaty.Window) []byte {
	b := r.batch(k, w)
	for len(b.Detections) < treaty.MaxDetections {
		b.Detections = append(b.Detections, b.Detections[0])
	}
	return treaty.Encode(b)
}
