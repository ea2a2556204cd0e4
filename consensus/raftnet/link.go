package raftnet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
)

// call is an outgoing request. If link.send returns nil, `done` is called exactly once. `done` must not block.
type call struct {
	req    any
	data   []byte
	kind   frameType
	sentAt time.Time
	done   func(reply any, err error)
}

// link manages one outgoing stream to one member, for one class of traffic, and opens the stream on demand. Replies
// arrive in the order of the calls. Any error resets the stream and fails all its calls, and the next call opens a new
// stream.
type link struct {
	t     *Transport
	to    Member
	class class

	mu       chanMutex // held while opening the stream or writing to it
	out      *outStream
	redialAt time.Time // the earliest time for the next dial after a failure
	buf      []byte
}

// A chanMutex may be held during network I/O. Unlike with sync.Mutex, a waiter can give up when its context
// ends, and does not stop virtual time in testing/synctest.
type chanMutex chan struct{}

func newChanMutex() chanMutex { return make(chanMutex, 1) }

func (t chanMutex) lock(ctx context.Context) error {
	select {
	case t <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t chanMutex) unlock() { <-t }

// maxKeptBuffer is the largest write buffer that is reused between calls.
const maxKeptBuffer = 64 << 10

// send writes a call to the stream. If there is no stream, send opens one only if `open` is true.
func (l *link) send(ctx context.Context, c *call, open bool) error {
	if err := l.mu.lock(ctx); err != nil {
		return err
	}
	defer l.mu.unlock()
	if err := l.ensureStream(ctx, open); err != nil {
		return err
	}
	b, err := encodeRequest(l.buf, c.req, c.data)
	if err != nil {
		return err
	}
	if l.buf = b[:0]; cap(b) > maxKeptBuffer {
		l.buf = nil
	}
	if l.t.tamper != nil {
		return l.tampered(c, b)
	}
	return l.write(c, b, 0)
}

// ensureStream returns nil if a usable stream to the peer exists. If there is none and `open` is true, it opens a
// stream. The caller holds l.mu.
func (l *link) ensureStream(ctx context.Context, open bool) error {
	if l.out != nil && !l.out.isDead() {
		return nil
	}
	l.out = nil
	if !open {
		return errors.New("no open stream")
	}
	return l.open(ctx)
}

// write adds c to the calls that await a reply, and sends the frame b. If `pace` is positive, it waits that long before
// each byte. The caller holds l.mu.
func (l *link) write(c *call, b []byte, pace time.Duration) error {
	c.kind = frameType(b[4])
	c.sentAt = time.Now()
	o := l.out
	if !o.push(c) {
		return errors.New("the stream just failed")
	}
	_ = o.s.SetWriteDeadline(c.sentAt.Add(l.t.timeout))
	var err error
	if pace > 0 {
		err = o.writeSlowly(b, pace)
	} else {
		_, err = o.w.Write(b)
	}
	if err != nil {
		o.fail(fmt.Errorf("write to %s: %w", l.to.ID, err))
	}
	return nil
}

// open opens a new stream, dialling the peer if necessary, and starts the goroutine that reads replies.
func (l *link) open(ctx context.Context) error {
	if now := time.Now(); now.Before(l.redialAt) {
		return fmt.Errorf("the last dial to %s failed: backing off", l.to.ID)
	}
	ctx, cancel := context.WithTimeout(ctx, l.t.timeout)
	defer cancel()
	// Clear libp2p's dial backoff, which grows to minutes. A peer that is reachable again must be found within one
	// heartbeat timeout.
	if n, ok := l.t.host.Network().(interface{ Backoff() *swarm.DialBackoff }); ok {
		n.Backoff().Clear(l.to.Peer)
	}
	s, err := l.t.host.NewStream(ctx, l.to.Peer, l.t.protocol(l.class))
	if err != nil {
		l.redialAt = time.Now().Add(l.t.redialDelay)
		return fmt.Errorf("open %s stream to %s: %w", l.class, l.to.ID, err)
	}
	if s.Conn().RemotePeer() != l.to.Peer {
		_ = s.Reset()
		return fmt.Errorf("open %s stream to %s: a different peer answered", l.class, l.to.ID)
	}
	w, err := requestWriter(s, l.class)
	if err != nil {
		_ = s.Reset()
		return fmt.Errorf("open %s stream to %s: %w", l.class, l.to.ID, err)
	}
	o := &outStream{l: l, s: s, w: w}
	if !l.t.spawn(o.read) {
		_ = s.Reset()
		return errClosed
	}
	l.out = o
	return nil
}

// drop resets the stream, and fails its pending calls.
func (l *link) drop() {
	_ = l.mu.lock(context.Background())
	defer l.mu.unlock()
	if l.out != nil {
		l.out.fail(errClosed)
		l.out = nil
	}
}

// outStream is an open stream and the calls waiting on it, oldest first.
type outStream struct {
	l *link
	s network.Stream
	w io.Writer // writes to s; link.mu guards it

	mu      sync.Mutex
	pending []*call
	dead    bool
}

func (o *outStream) isDead() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.dead
}

func (o *outStream) push(c *call) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.dead {
		return false
	}
	o.pending = append(o.pending, c)
	if len(o.pending) == 1 {
		o.resetDeadline()
	}
	return true
}

// resetDeadline sets the read deadline to that of the oldest pending call. Without a pending call there is no deadline,
// because the peer closes an idle stream. The caller holds o.mu.
func (o *outStream) resetDeadline() {
	var at time.Time
	if len(o.pending) > 0 {
		at = o.pending[0].sentAt.Add(2 * o.l.t.timeout)
	}
	_ = o.s.SetReadDeadline(at)
}

// fail resets the stream and fails its calls.
func (o *outStream) fail(err error) {
	o.mu.Lock()
	calls := o.pending
	o.pending, o.dead = nil, true
	o.mu.Unlock()
	_ = o.s.Reset()
	for _, c := range calls {
		c.done(nil, err)
	}
}

// read matches replies to pending calls until the stream fails.
func (o *outStream) read() {
	var buf [maxReply]byte
	for {
		ft, n, err := readHead(o.s)
		if err == nil && n > len(buf) {
			err = errFrame
		}
		if err == nil {
			_, err = io.ReadFull(o.s, buf[:n])
		}
		if err != nil {
			o.fail(fmt.Errorf("%s stream to %s: %w", o.l.class, o.l.to.ID, err))
			return
		}
		reply, err := decodeReply(ft, buf[:n], o.l.to.ID)
		var c *call
		o.mu.Lock()
		if err == nil && len(o.pending) > 0 && (ft == frameFailure || ft == replyTo(o.pending[0].kind)) {
			c = o.pending[0]
			o.pending[0] = nil
			o.pending = o.pending[1:]
			o.resetDeadline()
		}
		o.mu.Unlock()
		if c == nil {
			o.l.t.guard.countRefusal(o.l.to.ID, refusedFrame)
			o.fail(fmt.Errorf("%s stream to %s: response without a request: %w", o.l.class, o.l.to.ID, errFrame))
			return
		}
		if f, ok := reply.(failure); ok {
			if f == failView {
				o.l.t.otherView(o.l.to.ID)
			}
			c.done(nil, f)
			continue
		}
		c.done(reply, nil)
	}
}
