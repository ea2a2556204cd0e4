package httplimit

import (
	"cmp"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/netip"
	"sync"
	"time"
)

// Bounds of the connections of one server.
const (
	MaxConns            = 1024
	MaxConnsOfAddress   = 128
	ipv6NetworkOfPerson = 64 // a household holds 2^64 addresses: they count as one
)

// AddressOf is what limits are kept by: an IPv4 address, or an IPv6 network. remote is HOST:PORT.
func AddressOf(remote string) string {
	host, _, err := net.SplitHostPort(remote)
	if err != nil {
		return remote
	}
	a, err := netip.ParseAddr(host)
	if err != nil {
		return host
	}
	a = a.Unmap().WithZone("")
	if a.Is6() {
		if p, err := a.Prefix(ipv6NetworkOfPerson); err == nil {
			return p.String()
		}
	}
	return a.String()
}

// Conns are the open connections of one server.
type Conns struct {
	// unlimited says of a HOST:PORT that it connects for many people, as a reverse proxy does.
	unlimited func(remote string) bool

	mu   sync.Mutex
	open map[net.Conn]*connection
	by   map[string]int
}

type connection struct {
	address string
	waits   time.Time // since when it is idle, or sends a request; zero: it is answered
}

// New makes an empty list. unlimited says whose connections, by HOST:PORT, have no limit of their own address; nil:
// nobody's.
func New(unlimited func(remote string) bool) *Conns {
	if unlimited == nil {
		unlimited = func(string) bool { return false }
	}
	return &Conns{unlimited: unlimited, open: map[net.Conn]*connection{}, by: map[string]int{}}
}

type connKey struct{}

// Protect puts a server that does not run yet under the bounds.
func (c *Conns) Protect(s *http.Server) {
	s.ConnState = c.state
	s.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, conn)
	}
	h := s.Handler
	s.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		conn, _ := r.Context().Value(connKey{}).(net.Conn)
		if r.ContentLength == 0 {
			c.arrived(conn)
		} else {
			r.Body = &body{r.Body, func() { c.arrived(conn) }}
		}
		h.ServeHTTP(w, r)
	})
}

// body tells when a request has been read to its end.
type body struct {
	io.ReadCloser
	arrived func()
}

func (b *body) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err == io.EOF { //nolint:errorlint // readers return it bare
		b.arrived()
	}
	return n, err
}

// arrived notes that a request is here whole: until it is answered, its connection makes no room.
func (c *Conns) arrived(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if o := c.open[conn]; o != nil {
		o.waits = time.Time{}
	}
}

// state is http.Server.ConnState. A connection too many is closed before anything is read from it.
func (c *Conns) state(conn net.Conn, s http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch s {
	case http.StateNew:
		remote := conn.RemoteAddr().String()
		address := AddressOf(remote)
		if c.by[address] >= MaxConnsOfAddress && !c.unlimited(remote) && !c.makeRoom(address) ||
			len(c.open) >= MaxConns && !c.makeRoom("") {
			_ = conn.Close()
			return
		}
		c.open[conn] = &connection{address, time.Now()}
		c.by[address]++
	case http.StateActive, http.StateIdle:
		if o := c.open[conn]; o != nil {
			o.waits = time.Now()
		}
	case http.StateClosed, http.StateHijacked:
		c.forget(conn)
	}
}

// makeRoom closes the connection that has waited the longest, of one address or, with "", of those that hold the most.
func (c *Conns) makeRoom(address string) bool {
	var oldest net.Conn
	for conn, o := range c.open {
		if o.waits.IsZero() || address != "" && o.address != address {
			continue
		}
		if oldest == nil {
			oldest = conn
			continue
		}
		than := c.open[oldest]
		if cmp.Or(cmp.Compare(c.by[than.address], c.by[o.address]), o.waits.Compare(than.waits)) < 0 {
			oldest = conn
		}
	}
	if oldest == nil {
		return false
	}
	c.forget(oldest)
	if t, ok := oldest.(*tls.Conn); ok {
		oldest = t.NetConn() // a graceful close could block on a client that does not read
	}
	_ = oldest.Close()
	return true
}

func (c *Conns) forget(conn net.Conn) {
	o := c.open[conn]
	if o == nil {
		return
	}
	delete(c.open, conn)
	if c.by[o.address]--; c.by[o.address] == 0 {
		delete(c.by, o.address)
	}
}
