package judging

import (
	"context"
	"errors"
	"testing"
	"time"

	"truceline/node/evidence"
	"truceline/sensorio/seal"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The tally refuses this nation's seal because its window is far ahead of ledger time. Would catch detections that are
// lost instead of sealed again, also after a restart, or after a rollback of an order that had accepted the seal.
func TestRefusedSealIsSealedAgain(t *testing.T) {
	for _, was := range []string{"sealed", "sealed before a restart", "taken before"} {
		refusedSeal(t, was)
	}
}

func refusedSeal(t *testing.T, was string) {
	r := newBench(t, false)
	w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), 2*time.Second)
	for _, k := range []treaty.Nation{"BEL", "CZE", "DNK"} { // start ledger time
		r.order(r.sealOf(k, w, treaty.Hash{}, 0))
	}
	b := r.batch("AUT", w+10_000)
	if _, err := r.p.cfg.Store.PutOwn(b); err != nil {
		t.Fatal(err)
	}
	ahead := r.sealOf("AUT", b.Window, b.Digest(), 1)
	o := newOwnWindow(ahead, b)
	if was != "sealed before a restart" {
		r.p.own.unrevealed = append(r.p.own.unrevealed, o)
	}
	if was == "sealed" {
		r.p.own.unordered[ahead.ID] = o
	}
	r.order(ahead)
	if len(r.p.own.unrevealed) != 0 || len(r.p.own.unordered) != 0 {
		t.Errorf("%s: a refused window still waits to be revealed: %v, %v", was, r.p.own.unrevealed, r.p.own.unordered)
	}
	r.order(ahead) // delivered again, as after catching up
	// The operator corrects the clock, and restarts the node before it has sealed anything.
	cfg := *r.p.cfg
	now := treatytest.Founded.Add(time.Hour)
	cfg.Clock = func() treaty.Time { return now }
	cfg.Sealed = func([]treaty.Detection) error { return nil }
	submit := cfg.Submit
	for i, want := range []int{0, 1, 0} {
		r.sent = nil
		cfg.Submit = submit
		if i == 0 { // the power fails after the new batch is stored, before it is sealed
			cfg.Submit = func(context.Context, treaty.Body) (*treaty.Record, error) {
				return nil, errors.New("no power")
			}
		}
		sealer, err := seal.New(seal.Config{
			Accord: r.fix.Net.Digest, Nation: "AUT", Policy: r.fix.Net.Accord.Policy,
			Last: w,
		})
		if err != nil {
			t.Fatal(err)
		}
		p := newPipeline(cfg, sealer)
		if err := p.own.resumeRefused(); err != nil {
			t.Fatal(err)
		}
		now, w = now.Add(10*time.Second), w+5
		if err := p.own.seal(t.Context()); (err != nil) != (i == 0) {
			t.Fatal(err)
		}
		n := 0
		for _, b := range r.sent {
			if s, ok := b.(*treaty.Seal); ok {
				n += int(s.Count)
			}
		}
		if n != want {
			t.Errorf("%s: after a start %d detections are sealed again, want %d", was, n, want)
		}
	}
	if _, err := r.p.cfg.Store.Batch(b.Digest()); !errors.Is(err, evidence.ErrNotFound) {
		t.Errorf("the batch of the refused seal stays on the disk for ever: %v", err)
	}
}

// This nation's seal is ordered, and then rolled back before the pipeline processes it. It will be ordered again. Would
// catch detections that are sealed twice, and a seal in the ledger whose batch was deleted.
func TestSealComesAgain(t *testing.T) {
	for _, restarted := range []bool{false, true} {
		r := newBench(t, false)
		w := treaty.WindowOf(treatytest.Founded, 2*time.Second)
		b := r.batch("AUT", w)
		if _, err := r.p.cfg.Store.PutOwn(b); err != nil {
			t.Fatal(err)
		}
		rec := r.sealOf("AUT", w, b.Digest(), 1)
		if !restarted {
			o := newOwnWindow(rec, b)
			r.p.own.unrevealed, r.p.own.unordered[rec.ID], r.p.own.lastSeal = append(r.p.own.unrevealed, o), o, rec.ID
		}
		early := r.l.Apply(1, 1, []*treaty.Record{rec})
		if err := r.l.Reset(); err != nil {
			t.Fatal(err)
		}
		r.p.ordered(early[0])
		r.order(rec)
		if _, err := r.p.cfg.Store.Batch(b.Digest()); err != nil || len(r.p.own.unrevealed) != 1 {
			t.Errorf("restarted %v: %d windows wait to be revealed, want 1: %v", restarted, len(r.p.own.unrevealed),
				err)
		}
		if closed, ok := r.p.own.sealer.Close(r.p.cfg.Clock().Add(time.Minute), treaty.Hash{}, treaty.Hash{1}); ok && closed.Seal.Count > 0 {
			t.Errorf("restarted %v: sealed again: %+v", restarted, closed.Batch.Detections)
		}
	}
}

// This nation kept sealing while it was cut off for ten minutes. Its seals are now FINAL, and it restarts before
// revealing their batches. Would catch batches that are never revealed.
func TestRestartBeforeReveal(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		const long = 2 * time.Second
		now := r.shot(0).Time
		revealed := 0
		r.p.cfg.Reveal = func([]byte) { revealed++ }
		var others []*treaty.Record
		for i := range treaty.Window(20) { // the other nations keep sealing
			for _, k := range []treaty.Nation{"BEL", "CZE", "DNK"} {
				s := r.make(k, now.Add(time.Duration(i)*long),
					&treaty.Seal{Window: treaty.WindowOf(now, long) + i - 1, Prev: r.prev[k]})
				r.prev[k] = s.ID
				others = append(others, s)
			}
		}
		r.order(others...)
		old := treaty.WindowOf(now, long) - 300 // ten minutes ago
		b := r.batch("AUT", old)
		if _, err := r.p.cfg.Store.PutOwn(b); err != nil {
			t.Fatal(err)
		}
		r.order(r.sealOf("AUT", old, b.Digest(), 1))
		theirs := r.sealOf("DNK", treaty.WindowOf(now, long)+21, treaty.Hash{1}, 1)
		r.order(theirs)
		r.certify()
		if r.l.FinalClosed() <= old {
			t.Fatal("the window is open: this tests nothing")
		}
		hidden, err := r.p.cfg.Store.Hidden()
		if err != nil {
			t.Fatal(err)
		}
		leaves, err := past(r.p.cfg, 0, hidden) // replay only the hidden windows' seals
		if err != nil {
			t.Fatal(err)
		}
		p := newPipeline(*r.p.cfg, r.p.own.sealer)
		for _, l := range leaves {
			p.ordered(l)
		}
		if err := p.own.reveal(); err != nil || revealed != 1 {
			t.Errorf("after the restart %d batches are revealed, of 1, %v", revealed, err)
		}
	})
}
