package peer

import (
	"context"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// write sends one class's queue to the peer. It coalesces queued messages into one write, but never waits for more.
func (l *link) write(c Class) {
	const keptBuffer = 8 << 10 // larger buffers are freed, since there is one for each peer and class
	q := l.queues[c]
	var out outStream
	defer func() {
		if out.stream != nil {
			_ = out.stream.Reset() // the mesh is closing
		}
	}()
	var buf []byte
	for {
		select {
		case <-q.wake:
		case <-l.m.ctx.Done():
			return
		}
		for {
			if !l.await() {
				return
			}
			msgs := q.take()
			if len(msgs) == 0 {
				break
			}
			buf = buf[:0]
			for _, m := range msgs {
				buf = appendFrame(buf, uint8(c), m)
			}
			if !l.deliver(&out, c, buf) {
				if l.m.ctx.Err() != nil {
					return
				}
				q.lose(len(msgs))
				l.m.metrics.dropped.WithLabelValues(c.String(), "write failed").Add(float64(len(msgs)))
				continue
			}
			l.m.metrics.sent.WithLabelValues(c.String()).Add(float64(len(msgs)))
			l.m.metrics.sentBytes.WithLabelValues(c.String()).Add(float64(len(buf)))
			if cap(buf) > keptBuffer {
				buf = nil
			}
		}
	}
}

// outStream is the outgoing stream of one class, with the value that QueueState.Epoch had when the stream was opened.
type outStream struct {
	stream network.Stream
	epoch  uint64
}

// deliver writes buf, and reports whether it succeeded. It retries once on a new stream, since the old stream may have
// died unnoticed. After a second failure it pauses, and the messages are lost.
func (l *link) deliver(out *outStream, c Class, buf []byte) bool {
	var err error
	for range 2 {
		if out.stream == nil {
			out.epoch = l.queues[c].epoch.Load()
			ctx, cancel := context.WithTimeout(network.WithNoDial(l.m.ctx, "one dialler"), dialTimeout)
			out.stream, err = l.m.cfg.Host.NewStream(ctx, l.id, l.m.protocol(c.String()))
			cancel()
		}
		if err == nil {
			open := out.stream // the callback may run after out.stream is cleared
			stop := context.AfterFunc(l.m.ctx, func() { _ = open.Reset() })
			// A stream that does not support deadlines is left to its transport's timeouts.
			_ = open.SetWriteDeadline(time.Now().Add(rules[c].writeTimeout))
			_, err = open.Write(buf)
			stop()
			if err == nil {
				return true
			}
		}
		if out.stream != nil {
			_ = out.stream.Reset()
			out.stream = nil
		}
		// Increment the queue's epoch, which tells senders that earlier messages may be lost. Skip this if connEnded
		// has already done so.
		l.queues[c].epoch.CompareAndSwap(out.epoch, out.epoch+1)
		if l.m.ctx.Err() != nil {
			return false
		}
		l.failed(c.String() + " stream: " + err.Error())
		err = nil
		if !l.await() {
			return false
		}
	}
	select {
	case <-time.After(jitter(time.Second)):
	case <-l.m.ctx.Done():
	}
	return false
}
