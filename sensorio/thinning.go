package sensorio

import (
	"context"
	"errors"
	"time"

	"truceline/sensorio/rawlog"
	"truceline/sensorio/thinning"
	"truceline/treaty"
)

// thinner passes accepted detections through package thinning, which drops redundant measurements (plots) of radar
// tracks before they reach the sealer. That package may hold a detection back for some seconds. A held detection still
// counts as unsealed, so a restart decodes its message again. Only the goroutine that decodes the raw log uses a
// thinner.
type thinner struct {
	in   *Intake
	core *thinning.Thinner[treaty.Hash]
	// `now` is the latest arrival time of any message so far. It does not decrease when older messages of a recording
	// arrive.
	now treaty.Time
	out []treaty.Detection // detections that are ready for the sealer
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

// add takes the detections of one message with their ids. It returns the detections that are now ready for the sealer,
// which may include some that were held back earlier.
func (t *thinner) add(recv treaty.Time, ds []treaty.Detection, ids []treaty.Hash) []treaty.Detection {
	t.now = min(max(t.now, recv), t.in.cfg.Clock.Now())
	return t.run(func() {
		t.core.Expire(t.now)
		for i := range ds {
			t.core.Add(t.now, &ds[i], ids[i])
		}
		// A restart rereads the raw log from the oldest detection that is held back. The log's checkpoint file must
		// therefore list every later detection that is already sealed. That file has a size limit, so release the held
		// detections if the list grows too long.
		if t.core.Held() > 0 && t.in.track.listed > maxListed {
			t.core.Flush()
		}
	})
}

// maxListed bounds the number of sealed detections that the raw log's checkpoint file lists by id. A sealed detection
// must be listed while an older detection is still held back for thinning, so that a restart does not seal it again.
// This many ids take 1 MiB.
const maxListed = 30_000

// wait blocks until the raw log grows beyond p, or until a radar track with held-back measurements may have timed out.
// It returns the last detections of the tracks that timed out.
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
