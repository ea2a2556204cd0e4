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

// Limits on the connections of one server.
const (
	MaxConns            = 1024
	MaxConnsOfAddress   = 128
	ipv6NetworkOfPerson = 64 // prefix length: a household's whole /64 counts as one address
)

// AddressOf returns the key under which a client's limits are counted: its IPv4 address, or its IPv6 /64 network.
// remote is HOST:PORT.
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

// Conns tracks and limits the open connections of one server.
type Conns struct {
	// unlimited reports whether a HOST:PORT is exempt from the limit per address, as a reverse proxy is.
	unlimited func(remote string) bool

	mu   sync.Mutex
	open map[net.Conn]*connection
	by   map[string]int
}

type connection struct {
	address string
	waits   time.Time // since when it has been idle or sending a request; zero while it is being answered
}

// New returns a limiter without connections. `unlimited` reports whether a HOST:PORT is exempt from the limit per
// address, and may be nil.
func New(unlimited func(remote string) bool) *Conns {
	if unlimited == nil {
		unlimited = func(string) bool { return false }
	}
	return &Conns{unlimited: unlimited, open: map[net.Conn]*connection{}, by: map[string]int{}}
}

type connKey struct{}

// Protect applies the limits to a server. Call it before the server starts.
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

// body is a request body that calls `arrived` when it has been read to its end.
type body struct {
	io.ReadCloser
	arrived func()
}

func (b *body) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err == io.EOF { // readers return it bare
		b.arrived()
	}
	return n, err
}

// arrived records that a request has been read completely. Its connection cannot be evicted until the request is
// answered.
func (c *Conns) arrived(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if o := c.open[conn]; o != nil {
		o.waits = time.Time{}
	}
}

// state is the server's ConnState hook. It closes a new connection at once if a limit is reached and no other
// connection can be evicted.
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

// makeRoom closes one connection of the given address, and reports whether it found one to close. It chooses the
// connection that has been idle, or sending its request, for the longest time. If the address is "", it chooses among
// the addresses with the most connections.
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
