package sensorio

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"time"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// consume reads the raw log in order, decodes and checks each message, and hands the detections to the sealer. It is a
// single goroutine, so that the result depends only on the log, and is the same after a crash.
func (in *Intake) consume(ctx context.Context) error {
	check := in.cfg.RawLog.Checkpoint()
	from := min(check.Recent, check.Sealed)
	deadLettered, err := in.cfg.RawLog.Spoiled(from)
	if err != nil {
		return err
	}
	r := in.cfg.RawLog.Reader(from)
	defer r.Close()
	thin := newThinner(in)
	var batch []treaty.Detection
	var newest treaty.Time
	var began time.Time // when the first detection was added to `batch`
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
		m := loggedMessage{Entry: e, source: in.configFor(e.Raw)}
		m.decodedEarlier, m.hasLetter = deadLettered[e.Position]
		delete(deadLettered, e.Position)
		var ds []treaty.Detection
		var out outcome
		if old {
			in.replayMessage(m)
		} else {
			ds, out = in.processMessage(m)
		}
		if out.letter != nil {
			// Store the dead letter before the message is marked as processed. A restart does not process a marked
			// message again, so a crash between the two steps would otherwise lose the dead letter.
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
		if len(batch) >= maxHandover || len(batch) > 0 && time.Since(began) >= maxHandoverDelay {
			if err := flush(); err != nil {
				return err
			}
		}
		if err := in.throttle(ctx, flush); err != nil {
			return err
		}
	}
}

// maxHandover is the number of decoded detections that are collected and then passed to the sealer in one call. It is
// large enough to amortize the cost of the call, and small enough not to stall the sealer's goroutine.
const maxHandover = 256

// maxHandoverDelay bounds the real time for which decoded detections wait to be passed to the sealer while further
// messages keep arriving.
const maxHandoverDelay = 100 * time.Millisecond

// saveEvery is the number of bytes of the raw log that may be processed before the position at which a restart resumes
// is saved, even though nothing was sealed. This matters when many messages yield no detections.
const saveEvery = 4 << 20

// throttle blocks while too many detections are unsealed. After a long run of messages without detections, it also
// saves the position at which a restart resumes, so that those messages need not be read again.
func (in *Intake) throttle(ctx context.Context, flush func() error) error {
	for {
		in.mu.Lock()
		full, moved := in.track.pending() >= in.cfg.MaxPending, in.progress
		idle := in.track.pending() == 0 && in.track.end > in.saved+saveEvery
		in.mu.Unlock()
		if idle {
			return in.saveCheckpoint(false)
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

// advance records that the message e of the raw log has been processed.
func (in *Intake) advance(e rawlog.Entry, old bool, done outcome) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.consumed = e.End
	if e.Position >= in.caughtUp {
		for _, p := range in.inputs {
			if p.cfg.ID == e.Raw.SourceID {
				p.undecodedBytes = max(0, p.undecodedBytes-int64(len(e.Raw.Bytes)))
			}
		}
	}
	// Expire the duplicate filter's old entries even if this message had no detections. The raw log cannot delete a
	// message while the filter still refers to it.
	in.dedupe.forget(e.Raw.Recv)
	if !old {
		in.track.track(e.Position, e.End, done.waiting, done.alreadySealed)
	}
	if in.consumed >= in.caughtUp {
		in.track.recovering = false
		// All messages from before the restart have now been reread, so the set of detections that were sealed before
		// the crash is no longer needed. Each such detection has been seen again, or came from a message before the
		// position at which reading resumed.
		clear(in.track.done)
	}
	in.metrics.pending.Set(float64(in.track.pending()))
	in.signal()
}

// skipTo records that the raw log has been read up to p, including any damaged bytes that the reader skipped.
func (in *Intake) skipTo(p rawlog.Position) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.consumed = max(in.consumed, p)
	for _, x := range in.inputs {
		x.undecodedBytes = 0
	}
	in.signal()
}

// configFor returns the configuration of the source that r came from. If that source is no longer configured, it
// returns a placeholder whose decoder turns every message into a dead letter.
func (in *Intake) configFor(r Raw) *SourceConfig {
	for _, p := range in.inputs {
		if p.cfg.ID == r.SourceID {
			return &p.cfg
		}
	}
	return &SourceConfig{ID: "unconfigured", Decoder: noDecoder{}}
}

// noDecoder rejects every message with errNoDecoder.
type noDecoder struct{}

func (noDecoder) Name() string                           { return "none" }
func (noDecoder) Decode(Raw) ([]treaty.Detection, error) { return nil, errNoDecoder }
