package sensorio

import (
	"context"
	"errors"
	"time"

	"truceline/internal/thinning"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// thinner runs accepted detections through package thinning on their way to the sealer. A held detection waits in the
// tracker like any other, so the checkpoint stays before its message, and a restart decodes it again. Only the consumer
// uses a thinner.
type thinner struct {
	in   *Intake
	core *thinning.Thinner[treaty.Hash]
	now  treaty.Time        // the latest arrival time; it never goes back for a recording's older messages
	out  []treaty.Detection // detections that are ready for the sealer
}

func newThinner(in *Intake) *thinner {
	t := &thinner{in: in}
	cfg := thinning.Config{Extrapolate: in.cfg.Extrapolate}
	if in.cfg.Accord != nil {
		cfg.Lines = thinning.LinesOf(in.cfg.Accord)
	}
	t.core = thinning.New(cfg, thinning.Sink[treaty.Hash]{
		Keep: func(d *treaty.Detection, _ treaty.Hash) { t.out = append(t.out, *d) },
		Replace: func(d *treaty.Detection, ids []treaty.Hash) {
			if in.track.replace(idOf(d), ids) {
				t.out = append(t.out, *d)
			}
		},
		Drop: func(id treaty.Hash) {
			in.track.drop(id)
			in.thinned++
			in.metrics.thinned.Inc()
		},
	})
	return t
}

// add takes the detections of a message with their ids, and returns those that are now ready to be handed over.
func (t *thinner) add(recv treaty.Time, ds []treaty.Detection, ids []treaty.Hash) []treaty.Detection {
	t.now = min(max(t.now, recv), t.in.cfg.Clock.Now())
	return t.run(func() {
		t.core.Expire(t.now)
		for i := range ds {
			t.core.Add(t.now, &ds[i], ids[i])
		}
		// The checkpoint lists all that was sealed after the oldest held message, and has a size limit.
		if t.core.Held() > 0 && t.in.track.listed > maxListed {
			t.core.Flush()
		}
	})
}

// maxListed bounds the sealed detections that the checkpoint must list while older ones are held back. Their ids take 1
// MiB.
const maxListed = 30_000

// wait blocks until the raw log grows beyond p, or a held track may have expired. It returns the final detections of
// expired tracks.
func (t *thinner) wait(ctx context.Context, p rawlog.Position) ([]treaty.Detection, error) {
	if t.core.Held() == 0 {
		return nil, t.in.cfg.RawLog.Wait(ctx, p)
	}
	clock := t.in.cfg.Clock
	limited, cancel := context.WithTimeout(ctx, min(max(clock.Until(t.core.Due()), time.Millisecond), maxHandoverDelay))
	defer cancel()
	if err := t.in.cfg.RawLog.Wait(limited, p); ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded) {
		return nil, err
	}
	t.now = clock.Now()
	return t.run(func() { t.core.Expire(t.now) }), nil
}

func (t *thinner) run(step func()) []treaty.Detection {
	t.in.mu.Lock()
	defer t.in.mu.Unlock()
	t.out = t.out[:0]
	step()
	t.in.track.held = t.core.Held()
	t.in.track.trim()
	t.in.metrics.pending.Set(float64(t.in.track.pending()))
	return t.out
}
