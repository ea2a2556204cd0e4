package judging

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A node restarts with a long replay, while a window of its own is due. Would catch a search that starts before the
// replay has ended, and a seal that waits for that end.
func TestReplayPrecedesJudging(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		const seals, length = 100, 2 * time.Second
		w := treaty.WindowOf(treatytest.Founded.Add(time.Hour), length)
		for range seals {
			b := r.batch("BEL", w)
			if _, err := r.p.cfg.Store.PutRevealed(treaty.Encode(b)); err != nil {
				t.Fatal(err)
			}
			r.order(r.sealOf("BEL", w, b.Digest(), 1))
			w++
		}
		r.passUntil(w + 10)
		r.certify()

		cfg, now := *r.p.cfg, (w + 12).End(length)
		var p *Pipeline
		knownAtSeal, knownAtSearch := -1, -1
		cfg.Clock = func() treaty.Time { return now }
		cfg.Until = func(at treaty.Time) time.Duration { return at.Sub(now) }
		cfg.Sealed = func([]treaty.Detection) error { return nil }
		cfg.Submit = func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
			if _, ok := b.(*treaty.Seal); ok && knownAtSeal < 0 {
				knownAtSeal = len(p.batches.seals)
			}
			return r.make("AUT", now, b), nil
		}
		p = newPipeline(cfg, r.p.own.sealer)
		p.finder.runJob = func(q judgeJob) judgeResult {
			if knownAtSearch < 0 {
				knownAtSearch = len(q.Evidence)
			}
			return judgeResult{judgeJob: q}
		}
		p.own.add([]treaty.Detection{shotAt("mic", now)})
		now = now.Add(2 * length)
		past, err := p.Past()
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- p.Run(ctx, past) }()
		synctest.Wait()
		stop()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
		if knownAtSeal < 0 || knownAtSeal >= seals {
			t.Errorf("the node sealed its window after replaying %d of %d seals", knownAtSeal, seals)
		}
		if knownAtSearch != seals {
			t.Errorf("the first search has %d of %d detections", knownAtSearch, seals)
		}
	})
}
