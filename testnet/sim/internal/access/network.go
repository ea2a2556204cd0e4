package access

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"truceline/internal/sleep"
)

// connectTime is the virtual time that each request takes before it reaches a listener.
const connectTime = 5 * time.Millisecond

// Network connects users to listeners in memory. It never opens a socket.
type Network struct {
	transport *http.Transport
	clients   atomic.Uint32

	mu        sync.Mutex
	listeners map[string]*listener
	// pausedUntil holds the time at which a paused process accepts connections to an address again.
	pausedUntil map[string]time.Time
}

// NewNetwork returns a network without listeners.
func NewNetwork() *Network {
	n := &Network{listeners: map[string]*listener{}, pausedUntil: map[string]time.Time{}}
	n.transport = &http.Transport{DialContext: n.dial, DisableKeepAlives: true, DisableCompression: true}
	return n
}

// Transport returns the transport that reaches this network's listeners, and no others.
func (n *Network) Transport() http.RoundTripper { return n.transport }

type clientKey struct{}

// newClient returns a context whose requests all come from one new source address. Each client needs its own address,
// because a node limits the rate of requests from each.
func (n *Network) newClient(ctx context.Context) context.Context {
	k := n.clients.Add(1)
	return context.WithValue(ctx, clientKey{}, netip.AddrFrom4([4]byte{127, byte(k >> 16), byte(k >> 8), byte(k)}))
}

// Listen opens a listener. Its connections send nothing while hasPower reports false.
func (n *Network) Listen(address string, hasPower func() bool) (net.Listener, error) {
	at, err := netip.ParseAddrPort(address)
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.listeners[address] != nil {
		return nil, fmt.Errorf("listen on %s: the address is in use", address)
	}
	l := &listener{at: at, hasPower: hasPower, accepted: make(chan net.Conn), closed: make(chan struct{})}
	l.close = sync.OnceFunc(func() {
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.listeners, address)
		close(l.closed)
	})
	n.listeners[address] = l
	return l, nil
}

func (n *Network) pause(address string, until time.Time) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if until.After(n.pausedUntil[address]) {
		n.pausedUntil[address] = until
	}
}

func (n *Network) dial(ctx context.Context, _, address string) (net.Conn, error) {
	n.mu.Lock()
	wait := max(connectTime, time.Until(n.pausedUntil[address]))
	n.mu.Unlock()
	if !sleep.For(ctx, wait) {
		return nil, ctx.Err()
	}
	n.mu.Lock()
	l := n.listeners[address]
	n.mu.Unlock()
	refused := fmt.Errorf("dial %s: connection refused", address)
	if l == nil {
		return nil, refused
	}
	from, _ := ctx.Value(clientKey{}).(netip.Addr)
	client, server := net.Pipe()
	select {
	case l.accepted <- &serverConn{server, net.TCPAddrFromAddrPort(netip.AddrPortFrom(from, 1)), l.hasPower}:
		return client, nil
	case <-l.closed:
		return nil, refused
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

type listener struct {
	at       netip.AddrPort
	hasPower func() bool
	accepted chan net.Conn
	closed   chan struct{}
	close    func()
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.accepted:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error   { l.close(); return nil }
func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.at) }

type serverConn struct {
	net.Conn
	client   net.Addr
	hasPower func() bool
}

func (c *serverConn) RemoteAddr() net.Addr { return c.client }

// Write fails after a power cut. The node keeps running briefly, and must not acknowledge data that its disk has lost.
func (c *serverConn) Write(b []byte) (int, error) {
	if !c.hasPower() {
		return 0, errors.Join(errors.New("the machine has no power"), c.Close())
	}
	return c.Conn.Write(b)
}
