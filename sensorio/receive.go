package sensorio

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"log/slog"
	"time"

	"truceline/internal/sleep"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// Backoff of Connect, in real time: the first retry soon, the later ones far apart and scattered, so that a hundred
// sources that lost one broker do not all come back at once.
const (
	backoffFirst = 200 * time.Millisecond
	backoffMost  = 30 * time.Second
)

func nextBackoff(d time.Duration) time.Duration { return min(max(2*d, backoffFirst), backoffMost) }

// jitter is d less up to half of it. It draws from crypto/rand: sources are few and it needs no seed.
func jitter(d time.Duration) time.Duration {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	return d - time.Duration(binary.BigEndian.Uint64(b[:])%uint64(d/2+1))
}

// read runs one source until it ends or ctx is done. Nothing that a sensor sends makes it return.
func (in *Intake) read(ctx context.Context, p *input) {
	log := in.cfg.Log.With(slog.String("source", p.cfg.ID))
	defer func() {
		p.set(false, nil)
		if err := p.cfg.Source.Close(); err != nil {
			log.Warn("closing the source failed", slog.Any("error", err))
		}
	}()
	up := in.metrics.up.WithLabelValues(p.cfg.ID)
	var wait time.Duration
	for ctx.Err() == nil {
		if err := p.cfg.Source.Connect(ctx); err != nil {
			if errors.Is(err, ErrEnd) {
				p.end()
				return
			}
			p.set(false, err)
			in.connection(p, false)
			wait = nextBackoff(wait)
			log.Warn("the source does not connect; trying again", slog.Any("error", err),
				slog.Duration("in_at_most", wait))
			if !sleep.For(ctx, jitter(wait)) {
				return
			}
			continue
		}
		p.set(true, nil)
		in.connection(p, true)
		up.Set(1)
		got, err := in.readAll(ctx, p)
		up.Set(0)
		p.set(false, err)
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, ErrEnd) {
			if err == ErrEnd { //nolint:errorlint // with a word on it, something was wrong
				log.Info("the source has ended")
			} else {
				log.Warn("the source has ended", slog.Any("error", err))
			}
			p.end()
			return
		}
		if got {
			wait = 0 // what it hears in between counts for more than its crashes, which the operator is told of
		}
		p.lose()
		in.connection(p, false)
		wait = nextBackoff(wait)
		log.Warn("the source was lost; connecting again", slog.Any("error", err), slog.Duration("in_at_most", wait))
		if !sleep.For(ctx, jitter(wait)) {
			return
		}
	}
}

// readAll reads until the source fails. got: at least one message came.
func (in *Intake) readAll(ctx context.Context, p *input) (got bool, err error) {
	for {
		raw, ack, err := p.cfg.Source.Read(ctx)
		if err != nil {
			return got, err
		}
		got = true
		if raw.MediaType == MediaLoss {
			in.lost(p, &raw)
		}
		it := queued{in.stamp(p, raw), ack}
		p.hear(it.raw.Recv)
		if len(raw.Bytes) > rawlog.MaxRaw {
			// A source bounds what it reads; this one did not. Keeping it would let one sensor fill the disk.
			in.metrics.rejected.WithLabelValues(p.cfg.ID, "too_large").Inc()
			acknowledge(ctx, it, rawlog.ErrTooLarge)
			continue
		}
		if err := p.queue.put(ctx, it); err != nil {
			acknowledge(context.WithoutCancel(ctx), it, errStopping)
			return got, err
		}
		in.metrics.inflight.WithLabelValues(p.cfg.ID).Set(float64(p.queue.len()))
	}
}

// stamp fills in what the intake knows about a message.
func (in *Intake) stamp(p *input, raw Raw) Raw {
	raw.SourceID = p.cfg.ID
	if raw.Recv == 0 {
		raw.Recv = in.cfg.Clock.Now()
	}
	return raw
}

// keep moves messages from a source's queue to the raw log and acknowledges them. It returns only what the node cannot
// go on with.
func (in *Intake) keep(ctx context.Context, p *input) error {
	for {
		if err := in.backlog(ctx, p); err != nil {
			return err
		}
		items, err := p.queue.take(ctx)
		if err != nil {
			return err
		}
		if len(items) == 0 {
			return nil
		}
		raws, size := make([]Raw, len(items)), 0
		for i := range items {
			raws[i] = items[i].raw
			size += len(raws[i].Bytes)
		}
		in.mu.Lock()
		p.behind += int64(size)
		in.mu.Unlock()
		err = in.cfg.RawLog.Append(raws...)
		if errors.Is(err, rawlog.ErrLow) && p.cfg.Source == nil { // who pushes can be told to send it later
			if err = in.yield(); err == nil {
				err = in.cfg.RawLog.Append(raws...)
			}
			if errors.Is(err, rawlog.ErrLow) {
				in.refuse(ctx, p, items, int64(size), err)
				continue
			}
		}
		var deaf outage  // while there is no room
		for waits(err) { // until something is sealed, or there is room
			in.mu.Lock()
			moved := in.moved
			in.mu.Unlock()
			if errors.Is(err, rawlog.ErrBacklog) || in.cfg.RawLog.Spare() { // a checkpoint takes room too
				if err = in.yield(); err != nil {
					break
				}
			}
			if err = in.cfg.RawLog.Append(raws...); !waits(err) {
				break
			}
			if now := in.cfg.Clock.Now(); errors.Is(err, rawlog.ErrLow) {
				if deaf.from == 0 {
					deaf.from, deaf.next = now, now.Add(outageFirst)
				}
				if failed := in.unheard(p, &deaf, now); failed != nil {
					err = failed
					break
				}
			}
			p.note(err)
			select {
			case <-moved:
			case <-time.After(time.Second):
			case <-ctx.Done():
				for _, it := range items {
					acknowledge(context.WithoutCancel(ctx), it, errStopping)
				}
				return ctx.Err()
			}
		}
		if deaf.from != 0 && err == nil {
			deaf.until, deaf.next = in.cfg.Clock.Now(), 0
			err = in.unheard(p, &deaf, deaf.until)
		}
		for _, it := range items {
			acknowledge(context.WithoutCancel(ctx), it, err)
		}
		if err != nil {
			return err
		}
		p.count(raws)
		p.queue.kept(items)
		in.metrics.raw.WithLabelValues(p.cfg.ID).Add(float64(len(items)))
		in.metrics.inflight.WithLabelValues(p.cfg.ID).Set(float64(p.queue.len()))
	}
}

// refuse gives messages back to their senders.
func (in *Intake) refuse(ctx context.Context, p *input, items []queued, size int64, why error) {
	in.mu.Lock()
	p.behind -= size
	in.mu.Unlock()
	p.note(why)
	p.queue.refused(items)
	for _, it := range items {
		acknowledge(context.WithoutCancel(ctx), it, why)
	}
}

// unheard tells that nothing of a source's stations is taken in: their silence must not pass for quiet.
func (in *Intake) unheard(p *input, deaf *outage, now treaty.Time) error {
	if len(p.cfg.Stations) == 0 || !in.cfg.RawLog.Spare() {
		return nil
	}
	for _, r := range deaf.due(now) {
		if err := in.cfg.RawLog.AppendLow(in.stamp(p, r)); err != nil {
			return err
		}
	}
	return nil
}

// waits reports whether the raw log has refused what it may take later.
func waits(err error) bool { return errors.Is(err, rawlog.ErrBacklog) || errors.Is(err, rawlog.ErrLow) }

// shares is how many sources it takes to fill the backlog: what one of them sends in excess holds up the others'
// messages, which come behind it, for some ten seconds and not for minutes.
const shares = 8

// backlog waits while too much of the raw log, or of this source, is not decoded yet: the disk is a queue too, and has
// a bound.
func (in *Intake) backlog(ctx context.Context, p *input) error {
	for {
		in.mu.Lock()
		behind := max(int64(in.cfg.RawLog.End())-int64(in.consumed), shares*p.behind)
		moved := in.moved
		in.mu.Unlock()
		if behind <= in.cfg.MaxBacklog {
			return nil
		}
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (p *input) set(connected bool, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.connected = connected
	if err != nil {
		p.lastErr = err.Error()
	}
}

// lose notes that the source was lost just now.
func (p *input) lose() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.losses = append(p.losses[max(0, len(p.losses)-KeptLosses+1):], time.Now().UTC())
}

func (p *input) hear(t treaty.Time) { p.mu.Lock(); p.outage.lastMessage = t; p.mu.Unlock() }
func (p *input) note(err error)     { p.mu.Lock(); p.lastErr = err.Error(); p.mu.Unlock() }
func (p *input) end()               { p.mu.Lock(); p.ended = true; p.mu.Unlock() }

// count notes messages that are kept. What the source says itself is nothing that it heard.
func (p *input) count(raws []Raw) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.kept += uint64(len(raws))
	for i := range raws {
		if !ownWords(raws[i].MediaType) {
			p.latest = max(p.latest, raws[i].Recv)
		}
	}
}
