package peer

import (
	"bufio"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"truceline/internal/sleep"
)

// bodyTimeout bounds the time between a frame's header and the end of its body.
const bodyTimeout = 60 * time.Second

// maxWaiting bounds a peer's new streams of one class that wait while an older stream is still being read.
const maxWaiting = 2

// inbound tracks a peer's single incoming stream of one class. A new stream replaces the old one, because the peer
// opens one only after it has lost the old stream or has restarted.
type inbound struct {
	slot chan struct{} // a lock held by the current reader

	mu      sync.Mutex
	current network.Stream
	cancel  context.CancelFunc // tells the reader of `current` that the stream is replaced
	waiting int
}

// claim makes s the current stream, and waits for the previous reader to finish. It returns false if s must be closed.
func (in *inbound) claim(ctx context.Context, s network.Stream, cancel context.CancelFunc) bool {
	in.mu.Lock()
	if in.waiting >= maxWaiting {
		in.mu.Unlock()
		return false
	}
	in.waiting++
	if in.current != nil {
		_ = in.current.Reset() // unblock its reader
		in.cancel()
	}
	in.current, in.cancel = s, cancel
	in.mu.Unlock()

	ok := false
	select {
	case in.slot <- struct{}{}:
		ok = true
	case <-ctx.Done():
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.waiting--
	if ok && in.current != s {
		<-in.slot
		ok = false
	}
	return ok
}

// release ends the reading of s, so that the next stream can be read.
func (in *inbound) release(s network.Stream) {
	in.mu.Lock()
	if in.current == s {
		in.current = nil
	}
	in.mu.Unlock()
	<-in.slot
}

// drop ends the current stream.
func (in *inbound) drop() {
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.current != nil {
		_ = in.current.Reset() // its reader gets an error and returns
	}
}

// receive reads one class's stream from a peer until it ends.
func (m *Mesh) receive(c Class, s network.Stream) {
	defer func() { _ = s.Reset() }() // release the stream on every path
	l := m.links[m.roster.nation[s.Conn().RemotePeer()]]
	if l == nil || !m.enter() {
		return
	}
	defer m.wg.Done()
	stop := context.AfterFunc(m.ctx, func() { _ = s.Reset() })
	defer stop()
	in := l.in[c]
	untilReplaced, cancel := context.WithCancel(m.ctx)
	defer cancel()
	if !in.claim(m.ctx, s, cancel) {
		return
	}
	defer in.release(s)
	if rest := l.barredFor(); rest > 0 {
		// Leave the stream unread, so that flow control stops the peer. After a reset it would resend its backlog.
		sleep.For(untilReplaced, rest)
		return
	}

	r := bufio.NewReaderSize(s, 16<<10)
	limit := func(kind uint8) int {
		if kind != uint8(c) {
			return -1
		}
		return rules[c].limit
	}
	for m.ctx.Err() == nil {
		_, size, err := readHeader(r, limit)
		if errors.Is(err, errFrame) {
			m.Violation(l.nation, c.String()+" stream: "+err.Error())
			return
		}
		if err != nil {
			return
		}
		late := size > r.Buffered()
		if late {
			_ = s.SetReadDeadline(time.Now().Add(bodyTimeout))
		}
		msg, err := readBody(r, size)
		if err != nil {
			return
		}
		if late {
			_ = s.SetReadDeadline(time.Time{})
		}
		m.metrics.received.WithLabelValues(c.String()).Inc()
		m.metrics.receivedBytes.WithLabelValues(c.String()).Add(float64(frameHeader + size))
		m.cfg.Handler(l.nation, c, msg)
	}
}
