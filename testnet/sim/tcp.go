package sim

import (
	"context"
	"io"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/transport"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"truceline/internal/sleep"
)

// tcpTransport replaces libp2p's TCP transport, and opens no socket. TLS and the multiplexer above it are real.
type tcpTransport struct {
	wire      *wire
	upgrader  transport.Upgrader
	resources network.ResourceManager
	local     ma.Multiaddr
}

func (t *tcpTransport) CanDial(a ma.Multiaddr) bool {
	_, err := a.ValueForProtocol(ma.P_TCP)
	return err == nil
}

func (t *tcpTransport) Protocols() []int { return []int{ma.P_TCP} }
func (t *tcpTransport) Proxy() bool      { return false }

func (t *tcpTransport) Listen(ma.Multiaddr) (transport.Listener, error) {
	l := &tcpListener{address: t.local, accepted: make(chan *tcpConn), closed: make(chan struct{})}
	l.close = sync.OnceFunc(func() { close(l.closed) })
	t.wire.set(func() { t.wire.listeners[t.wire.seatAt(t.local)] = l })
	return t.upgrader.UpgradeGatedMaListener(t, t.upgrader.GateMaListener(l)), nil
}

func (t *tcpTransport) Dial(ctx context.Context, to ma.Multiaddr, p peer.ID) (_ transport.CapableConn, err error) {
	scope, err := t.resources.OpenConnection(network.DirOutbound, true, to)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			scope.Done()
		}
	}()
	if err := scope.SetPeer(p); err != nil {
		return nil, err
	}
	c, err := t.wire.dial(ctx, t.local, to)
	if err != nil {
		return nil, err
	}
	return t.upgrader.Upgrade(ctx, t, c, network.DirOutbound, p, scope)
}

// Linux's timeouts for retransmission: the first for a handshake and for data, and the longest. Each loss doubles the
// timeout.
const firstSYNTimeout, firstTimeout, longestTimeout = time.Second, 200 * time.Millisecond, 2 * time.Minute

// dial performs TCP's handshake.
func (w *wire) dial(ctx context.Context, local, remote ma.Multiaddr) (*tcpConn, error) {
	from, to := w.seatAt(local), w.seatAt(remote)
	for timeout := firstSYNTimeout; ; timeout *= 2 {
		var l *tcpListener
		var delay time.Duration
		var passes bool
		w.set(func() { l, delay, passes = w.listeners[to], w.latency(from, to), w.passesBothWays(from, to) })
		if !passes {
			delay = timeout
		}
		if !sleep.For(ctx, delay) {
			return nil, ctx.Err()
		}
		if !passes {
			continue
		}
		if l == nil {
			return nil, syscall.ECONNREFUSED
		}
		client, server := w.newConn(local, remote), w.newConn(remote, local)
		client.peer, server.peer = server, client
		w.set(func() { w.conns[client], w.conns[server] = true, true })
		select {
		case l.accepted <- server:
			return client, nil
		case <-l.closed:
		case <-ctx.Done():
		}
		w.set(func() { delete(w.conns, client); delete(w.conns, server) })
		return nil, syscall.ECONNREFUSED
	}
}

type tcpListener struct {
	address  ma.Multiaddr
	accepted chan *tcpConn
	closed   chan struct{}
	close    func()
}

func (l *tcpListener) Accept() (manet.Conn, error) {
	select {
	case c := <-l.accepted:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *tcpListener) Close() error            { l.close(); return nil }
func (l *tcpListener) Multiaddr() ma.Multiaddr { return l.address }
func (l *tcpListener) Addr() net.Addr          { return netAddr(l.address) }

func netAddr(a ma.Multiaddr) net.Addr {
	address, _ := manet.ToNetAddr(a) // the simulator's addresses are valid
	return address
}

// tcpConn is one end of a reliable stream over the wire. Data that meets a cut link is sent again after growing
// timeouts. Writes never block, because the multiplexer bounds the data in flight. wire.mu guards the mutable fields.
type tcpConn struct {
	wire          *wire
	seat          int
	local, remote ma.Multiaddr
	peer          *tcpConn

	incoming []segment     // the data on its way to this end, in order
	timer    *time.Timer   // fires when Read must look at `incoming` again
	timeout  time.Duration // the time until lost data is sent again
	// `mute` is set once the end is closed, or its machine has lost power. It then sends no more data.
	mute, closed bool
	done         chan struct{} // closed by Close
}

// segment is the data of one write. Empty data ends the stream.
type segment struct {
	data []byte
	due  time.Time // when the data arrives or, if it is lost, is sent again
	lost bool
}

func (w *wire) newConn(local, remote ma.Multiaddr) *tcpConn {
	return &tcpConn{
		wire: w, seat: w.seatAt(local), local: local, remote: remote, timer: time.NewTimer(0), timeout: firstTimeout,
		done: make(chan struct{}),
	}
}

// transmit sends a segment from the peer to this end. The caller must hold wire.mu.
func (c *tcpConn) transmit(s *segment) {
	from, to := c.peer.seat, c.seat
	if s.lost = !c.wire.passesBothWays(from, to); s.lost { // without acknowledgements, the window fills at once
		s.due = time.Now().Add(c.timeout)
		return
	}
	s.due, c.timeout = c.wire.serialize(from, to, len(s.data)).Add(c.wire.latency(from, to)), firstTimeout
}

// receive queues the peer's data. The caller must hold wire.mu.
func (c *tcpConn) receive(data []byte) {
	if c.closed {
		return
	}
	s := segment{data: slices.Clone(data)}
	c.transmit(&s)
	if c.incoming = append(c.incoming, s); len(c.incoming) == 1 {
		c.timer.Reset(time.Until(s.due))
	}
}

func (c *tcpConn) Write(b []byte) (int, error) {
	c.wire.mu.Lock()
	defer c.wire.mu.Unlock()
	if c.closed {
		return 0, net.ErrClosed
	}
	if !c.mute && len(b) > 0 {
		c.peer.receive(b)
	}
	return len(b), nil
}

func (c *tcpConn) Read(b []byte) (int, error) {
	for {
		if n, err := c.take(b); n > 0 || err != nil {
			return n, err
		}
		select {
		case <-c.timer.C:
		case <-c.done: // a timer cannot do this: it fires only once no goroutine waits for a mutex
		}
	}
}

// take copies the data that has arrived into b. If there is none, it sets the timer for the next segment.
func (c *tcpConn) take(b []byte) (n int, _ error) {
	c.wire.mu.Lock()
	defer c.wire.mu.Unlock()
	if c.closed {
		return 0, net.ErrClosed
	}
	for len(c.incoming) > 0 && n < len(b) {
		s := &c.incoming[0]
		switch wait := time.Until(s.due); {
		case wait > 0 && n == 0:
			c.timer.Reset(wait)
			return 0, nil
		case wait > 0, n > 0 && len(s.data) == 0:
			return n, nil
		case s.lost:
			c.retransmit()
		case len(s.data) == 0:
			return 0, io.EOF
		default:
			copied := copy(b[n:], s.data)
			if n, s.data = n+copied, s.data[copied:]; len(s.data) == 0 {
				c.incoming = c.incoming[1:]
			}
		}
	}
	return n, nil
}

func (c *tcpConn) retransmit() {
	c.timeout = min(2*c.timeout, longestTimeout)
	for i := range c.incoming {
		if c.incoming[i].lost {
			c.transmit(&c.incoming[i])
		}
	}
}

// Close tells the peer, as soon as the link allows it. After a power cut, that is when the machine is back.
func (c *tcpConn) Close() error {
	c.wire.mu.Lock()
	defer c.wire.mu.Unlock()
	if !c.closed {
		c.peer.receive(nil)
		c.mute, c.closed, c.incoming = true, true, nil
		close(c.done)
		delete(c.wire.conns, c)
	}
	return nil
}

// losePower drops the data that this end has written but not yet delivered. The caller must hold wire.mu.
func (c *tcpConn) losePower() {
	c.mute = true
	undelivered := func(s segment) bool { return s.lost || s.due.After(time.Now()) }
	if i := slices.IndexFunc(c.peer.incoming, undelivered); i >= 0 {
		c.peer.incoming = c.peer.incoming[:i]
	}
}

func (c *tcpConn) LocalAddr() net.Addr           { return netAddr(c.local) }
func (c *tcpConn) RemoteAddr() net.Addr          { return netAddr(c.remote) }
func (c *tcpConn) LocalMultiaddr() ma.Multiaddr  { return c.local }
func (c *tcpConn) RemoteMultiaddr() ma.Multiaddr { return c.remote }

// Deadlines have no effect: no write blocks, and libp2p ends a read by closing the connection.
func (c *tcpConn) SetDeadline(time.Time) error      { return nil }
func (c *tcpConn) SetReadDeadline(time.Time) error  { return nil }
func (c *tcpConn) SetWriteDeadline(time.Time) error { return nil }
