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

// Bounds of the exponential backoff between calls of Connect, in real time. Jitter is applied, so that many sources
// that lost the same broker do not all reconnect at once.
const (
	backoffFirst = 200 * time.Millisecond
	backoffMax   = 30 * time.Second
)

func nextBackoff(d time.Duration) time.Duration { return min(max(2*d, backoffFirst), backoffMax) }

// jitter returns a random duration between d/2 and d. It uses crypto/rand, which needs no seed and is fast enough here.
func jitter(d time.Duration) time.Duration {
	var b [8]byte
	_, _ = rand.Read(b[:]) // never fails
	return d - time.Duration(binary.BigEndian.Uint64(b[:])%uint64(d/2+1))
}

// read connects one source and reads from it, reconnecting with backoff, until the source ends or ctx is done. Bad
// input from a sensor never makes it return.
func (in *Intake) read(ctx context.Context, p *input) {
	log := in.cfg.Log.With(slog.String("source", p.cfg.ID))
	defer func() {
		p.setConnected(false, nil)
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
			p.setConnected(false, err)
			in.recordConnection(p, false)
			wait = nextBackoff(wait)
			log.Warn("the source does not connect; trying again", slog.Any("error", err),
				slog.Duration("in_at_most", wait))
			if !sleep.For(ctx, jitter(wait)) {
				return
			}
			continue
		}
		p.setConnected(true, nil)
		in.recordConnection(p, true)
		up.Set(1)
		got, err := in.readAll(ctx, p)
		up.Set(0)
		p.setConnected(false, err)
		if ctx.Err() != nil {
			return
		}
		if errors.Is(err, ErrEnd) {
			if err == ErrEnd { // a wrapped ErrEnd carries a failure
				log.Info("the source has ended")
			} else {
				log.Warn("the source has ended", slog.Any("error", err))
			}
			p.end()
			return
		}
		if got {
			wait = 0 // a source that delivers messages between crashes is restarted promptly
		}
		p.recordDisconnect()
		in.recordConnection(p, false)
		wait = nextBackoff(wait)
		log.Warn("the source was lost; connecting again", slog.Any("error", err), slog.Duration("in_at_most", wait))
		if !sleep.For(ctx, jitter(wait)) {
			return
		}
	}
}

// readAll queues the source's messages until Read fails. `got` reports whether at least one message arrived.
func (in *Intake) readAll(ctx context.Context, p *input) (got bool, err error) {
	for {
		raw, ack, err := p.cfg.Source.Read(ctx)
		if err != nil {
			return got, err
		}
		got = true
		if raw.MediaType == MediaLoss {
			in.recordLoss(p, &raw)
		}
		it := queued{in.stamp(p, raw), ack}
		p.recordMessage(it.raw.Recv)
		if len(raw.Bytes) > rawlog.MaxRaw {
			// The source failed to bound this message. Storing it would let one sensor fill the disk.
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

// stamp returns a copy of the message with the source's id filled in. If the message has no arrival time, the copy gets
// the current time.
func (in *Intake) stamp(p *input, raw Raw) Raw {
	raw.SourceID = p.cfg.ID
	if raw.Recv == 0 {
		raw.Recv = in.cfg.Clock.Now()
	}
	return raw
}

// store moves messages from a source's queue to the raw log, and acknowledges them. Any error that it returns, other
// than the context's, stops the intake.
func (in *Intake) store(ctx context.Context, p *input) error {
	for {
		if err := in.waitForBacklog(ctx, p); err != nil {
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
		p.undecodedBytes += int64(size)
		in.mu.Unlock()
		err = in.cfg.RawLog.Append(raws...)
		// If the disk is almost full and the messages were pushed over HTTP, do not wait for space: the client can be
		// told to retry.
		if errors.Is(err, rawlog.ErrLow) && p.cfg.Source == nil {
			if err = in.releaseSealed(); err == nil {
				err = in.cfg.RawLog.Append(raws...)
			}
			if errors.Is(err, rawlog.ErrLow) {
				in.refuse(ctx, p, items, int64(size), err)
				continue
			}
		}
		var diskOutage outage // the time for which the disk has no room
		// retry until there is space: sealed messages can be deleted, or the operator can free some
		for isRetryable(err) {
			in.mu.Lock()
			moved := in.progress
			in.mu.Unlock()
			// releaseSealed lets the raw log delete old messages, but must write a small file to do so. Call it only if
			// the disk has room for that file.
			if errors.Is(err, rawlog.ErrBacklog) || in.cfg.RawLog.Spare() {
				if err = in.releaseSealed(); err != nil {
					break
				}
			}
			if err = in.cfg.RawLog.Append(raws...); !isRetryable(err) {
				break
			}
			if now := in.cfg.Clock.Now(); errors.Is(err, rawlog.ErrLow) {
				if diskOutage.from == 0 {
					diskOutage.from, diskOutage.next = now, now.Add(firstOutageInterval)
				}
				if failed := in.reportDiskOutage(p, &diskOutage, now); failed != nil {
					err = failed
					break
				}
			}
			p.recordError(err)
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
		if diskOutage.from != 0 && err == nil {
			diskOutage.until, diskOutage.next = in.cfg.Clock.Now(), 0
			err = in.reportDiskOutage(p, &diskOutage, diskOutage.until)
		}
		for _, it := range items {
			acknowledge(context.WithoutCancel(ctx), it, err)
		}
		if err != nil {
			return err
		}
		p.countStored(raws)
		p.queue.kept(items)
		in.metrics.raw.WithLabelValues(p.cfg.ID).Add(float64(len(items)))
		in.metrics.inflight.WithLabelValues(p.cfg.ID).Set(float64(p.queue.len()))
	}
}

// refuse acknowledges items with an error, so that their senders resend them.
func (in *Intake) refuse(ctx context.Context, p *input, items []queued, size int64, why error) {
	in.mu.Lock()
	p.undecodedBytes -= size
	in.mu.Unlock()
	p.recordError(why)
	p.queue.refused(items)
	for _, it := range items {
		acknowledge(context.WithoutCancel(ctx), it, why)
	}
}

// reportDiskOutage stores the Loss messages that are due while the disk is too full to accept a source's messages.
// Without them, the silence of the source's sensors could be mistaken for an absence of fire.
func (in *Intake) reportDiskOutage(p *input, diskOutage *outage, now treaty.Time) error {
	if len(in.stations(&p.cfg)) == 0 || !in.cfg.RawLog.Spare() {
		return nil
	}
	for _, r := range diskOutage.due(now) {
		if err := in.cfg.RawLog.AppendLow(in.stamp(p, r)); err != nil {
			return err
		}
	}
	return nil
}

// isRetryable reports whether the raw log refused an append only for lack of space, so that a retry may succeed.
func isRetryable(err error) bool {
	return errors.Is(err, rawlog.ErrBacklog) || errors.Is(err, rawlog.ErrLow)
}

// backlogShares limits the undecoded bytes of each source to MaxBacklog/backlogShares. A flood from one source then
// delays the other sources' messages by about ten seconds rather than by minutes.
const backlogShares = 8

// waitForBacklog blocks while the raw log holds too many undecoded bytes, in total or from this source. Without this
// limit, messages could pile up in the raw log faster than they are decoded.
func (in *Intake) waitForBacklog(ctx context.Context, p *input) error {
	for {
		in.mu.Lock()
		behind := max(int64(in.cfg.RawLog.End())-int64(in.consumed), backlogShares*p.undecodedBytes)
		moved := in.progress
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

func (p *input) setConnected(connected bool, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.connected = connected
	if err != nil {
		p.lastErr = err.Error()
	}
}

// recordDisconnect records that the source has just lost its connection.
func (p *input) recordDisconnect() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.losses = append(p.losses[max(0, len(p.losses)-KeptLosses+1):], time.Now().UTC())
}

func (p *input) recordMessage(t treaty.Time) { p.mu.Lock(); p.outage.lastMessage = t; p.mu.Unlock() }
func (p *input) recordError(err error)       { p.mu.Lock(); p.lastErr = err.Error(); p.mu.Unlock() }
func (p *input) end()                        { p.mu.Lock(); p.ended = true; p.mu.Unlock() }

// countStored updates the statistics with stored messages. Notices that the source creates itself, such as a Loss, do
// not advance the time at which a sensor was last heard.
func (p *input) countStored(raws []Raw) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.kept += uint64(len(raws))
	for i := range raws {
		if !isSourceNotice(raws[i].MediaType) {
			p.latest = max(p.latest, raws[i].Recv)
		}
	}
}
