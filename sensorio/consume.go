package sensorio

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"time"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// consume reads the raw log in its order, decodes, judges and hands over: one goroutine, so that the outcome follows
// from the log alone, before and after a crash.
func (in *Intake) consume(ctx context.Context) error {
	check := in.cfg.RawLog.Checkpoint()
	from := min(check.Recent, check.Sealed)
	spoiled, err := in.cfg.RawLog.Spoiled(from)
	if err != nil {
		return err
	}
	r := in.cfg.RawLog.Reader(from)
	defer r.Close()
	thin := newThinner(in)
	var batch []treaty.Detection
	var newest treaty.Time
	var began time.Time // of the batch
	flush := func() error {
		if len(batch) == 0 {
			return nil
		}
		in.saveAnchors()
		if err := in.cfg.Hand(ctx, batch); err != nil {
			return err
		}
		in.metrics.lag.Set(max(0, in.cfg.Clock.Now().Sub(newest).Seconds()))
		batch = nil
		return nil
	}
	for {
		e, err := r.Next()
		switch {
		case errors.Is(err, io.EOF):
			if err := flush(); err != nil {
				return err
			}
			in.skipTo(r.Position())
			ended, err := thin.wait(ctx, r.Position())
			if err != nil {
				return err
			}
			batch = append(batch, ended...)
			continue
		case errors.Is(err, rawlog.ErrDamaged):
			in.cfg.Log.Error("part of the raw log is lost; reading continues with the rest", slog.Any("error", err))
			continue
		case err != nil:
			return err
		}
		old := e.Position < check.Sealed
		done, again := spoiled[e.Position]
		delete(spoiled, e.Position)
		ds, out := in.message(e, old, again, done)
		if out.letter != nil {
			// Before the checkpoint may move over the message, its dead letter is there.
			if err := in.cfg.RawLog.Dead(*out.letter); err != nil {
				return err
			}
		}
		in.advance(e, old, out)
		ds = thin.add(e.Raw.Recv, ds, out.waiting)
		if len(batch) == 0 && len(ds) > 0 {
			began = time.Now()
		}
		batch = append(batch, ds...)
		newest = e.Raw.Recv
		if len(batch) >= maxHand || len(batch) > 0 && time.Since(began) >= handWithin {
			if err := flush(); err != nil {
				return err
			}
		}
		if err := in.pace(ctx, flush); err != nil {
			return err
		}
	}
}

// maxHand is how many detections are handed over at once: enough that the hand-over costs little, few enough that the
// sealer's owner is never held up.
const maxHand = 256

// handWithin is how long a detection waits for others while messages without any keep coming, in real time.
const handWithin = 100 * time.Millisecond

// saveEvery is how many bytes of messages without detections may pass before the checkpoint moves over them.
const saveEvery = 4 << 20

// pace waits while too many detections are unsealed, and moves the checkpoint over long stretches without detections.
func (in *Intake) pace(ctx context.Context, flush func() error) error {
	for {
		in.mu.Lock()
		full, moved := in.track.pending() >= in.cfg.MaxPending, in.moved
		idle := in.track.pending() == 0 && in.track.end > in.saved+saveEvery
		in.mu.Unlock()
		if idle {
			return in.save(false)
		}
		if !full {
			return nil
		}
		if err := flush(); err != nil {
			return err
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// outcome is what became of one message.
type outcome struct {
	waiting, already []treaty.Hash // its detections: to be sealed, and sealed before a crash
	letter           *rawlog.Letter
}

// message judges one message. old: it is read only to remember what came before the checkpoint. spoiled: it has a
// letter already, and kept names what was decoded of it then.
func (in *Intake) message(e rawlog.Entry, old, spoiled bool, kept []treaty.Hash) (ds []treaty.Detection, done outcome) {
	c := in.configFor(e.Raw)
	good, err := in.admit(c, e.Raw, !old || spoiled) // what was sealed long ago is not news of its sensor
	if err == nil && len(good) == 0 && !old {
		in.pass(c, e.Raw)
	}
	if len(good) > 0 && !old {
		in.recordUnused(e.Raw)
	}
	if spoiled {
		good = slices.DeleteFunc(good, func(d treaty.Detection) bool {
			return !slices.Contains(kept, doneKey(&d)) && !slices.Contains(kept, idOf(&d)) // letters of before had ids
		})
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	var seen []treaty.Hash
	for i := range good {
		toSeal := good[i]
		if in.cfg.Conceal != nil {
			toSeal = in.cfg.Conceal(toSeal)
		}
		id := idOf(&toSeal)
		if err != nil || len(e.Done) > 0 {
			seen = append(seen, doneKey(&good[i]))
		}
		switch {
		case len(e.Done) > 0 && (slices.Contains(e.Done, seen[i]) || slices.Contains(e.Done, idOf(&good[i]))):
		case in.track.has(id) || in.dedupe.again(&good[i], e.Raw.Recv, e.Position):
			if !old {
				in.duplicates++
				in.metrics.rejected.WithLabelValues(c.ID, "duplicate").Inc()
			}
		case old:
		case in.track.wasSealed(id):
			done.already = append(done.already, id)
		default:
			done.waiting = append(done.waiting, id)
			ds = append(ds, toSeal)
			in.accepted++
			in.metrics.accepted(c.ID, e.Raw.Recv, &good[i])
			if by := lateBy(&good[i], e.Raw.Recv); by > 0 {
				in.delay(c, e.Raw.Recv, by)
			}
		}
	}
	if err == nil || old || spoiled {
		return ds, done
	}
	in.deadLetters++
	reason := reasonOf(err)
	in.metrics.decodeErrors.WithLabelValues(c.ID, reason).Inc()
	if isPolicy(reason) {
		in.metrics.rejected.WithLabelValues(c.ID, reason).Inc()
	}
	done.letter = &rawlog.Letter{
		Origin: e.Position, Decoder: c.Decoder.Name(), Reason: err.Error(), Done: seen,
		Raw: e.Raw,
	}
	return ds, done
}

// pass counts a message that has brought nothing, where its decoder has a reason.
func (in *Intake) pass(c *SourceConfig, r Raw) {
	why := PassedOver(c.Decoder, r)
	if why == "" {
		return
	}
	in.metrics.passed.WithLabelValues(c.ID).Inc()
	for _, p := range in.inputs {
		if p.cfg.ID == c.ID {
			p.mu.Lock()
			p.passed, p.passedFor = p.passed+1, why
			p.mu.Unlock()
		}
	}
}

// delay notes that what a source heard came late, and by how much.
func (in *Intake) delay(c *SourceConfig, recv treaty.Time, by time.Duration) {
	in.metrics.late.WithLabelValues(c.ID).Inc()
	for _, p := range in.inputs {
		if p.cfg.ID == c.ID {
			p.mu.Lock()
			p.lateAt, p.lateBy = recv, by
			p.mu.Unlock()
		}
	}
}

// doneKey is how a letter remembers a detection that was decoded from it: without what the configuration says, which
// may be what is repaired before the letter is redriven.
func doneKey(d *treaty.Detection) treaty.Hash {
	c := *d
	c.Trust, c.Mode = 0, 0
	return keyOf(&c)
}

// advance moves on behind a message.
func (in *Intake) advance(e rawlog.Entry, old bool, done outcome) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.consumed = e.End
	if e.Position >= in.caughtUp {
		for _, p := range in.inputs {
			if p.cfg.ID == e.Raw.SourceID {
				p.behind = max(0, p.behind-int64(len(e.Raw.Bytes)))
			}
		}
	}
	in.dedupe.forget(e.Raw.Recv) // where no detection follows for hours, the log must not be kept for the last one
	if !old {
		in.track.took(e.Position, e.End, done.waiting, done.already)
	}
	if in.consumed >= in.caughtUp {
		in.track.recovering = false
		clear(in.track.done) // what was sealed before the crash has all been met, or lies before the checkpoint
	}
	in.metrics.pending.Set(float64(in.track.pending()))
	in.signal()
}

// skipTo notes that all before p is decoded, or cannot be read: then nothing looked at it.
func (in *Intake) skipTo(p rawlog.Position) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.consumed = max(in.consumed, p)
	for _, x := range in.inputs {
		x.behind = 0
	}
	in.signal()
}

// configFor finds the source a message came from. A source that is gone leaves its messages to one that reads the same
// media type in the same way; failing that, they are dead letters until one is configured.
func (in *Intake) configFor(r Raw) *SourceConfig {
	for _, p := range in.inputs {
		if p.cfg.ID == r.SourceID {
			return &p.cfg
		}
	}
	return &SourceConfig{ID: "unconfigured", Decoder: noDecoder{}}
}

// noDecoder reads nothing.
type noDecoder struct{}

func (noDecoder) Name() string                           { return "none" }
func (noDecoder) Decode(Raw) ([]treaty.Detection, error) { return nil, errNoDecoder }
