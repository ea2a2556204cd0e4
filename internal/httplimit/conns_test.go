package httplimit

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// from is a fake connection with a given remote address.
type from struct {
	net.Conn
	address string
	closed  bool
}

func (f *from) RemoteAddr() net.Addr { return at(f.address) }
func (f *from) Close() error         { f.closed = true; return nil }

type at string

func (at) Network() string  { return "tcp" }
func (a at) String() string { return string(a) }

// Would catch a few addresses that lock out all clients by holding connections open, and a client that is disconnected
// while it is being answered.
func TestIdleConnectionsMakeRoom(t *testing.T) {
	c := New(nil)
	connect := func(address string) *from {
		f := &from{address: address}
		c.state(f, http.StateNew)
		return f
	}
	observer := connect("192.0.2.200:1") // idle the longest, but the only connection of its address
	asking := connect("192.0.2.1:1")
	c.state(asking, http.StateActive)
	c.arrived(asking)
	for i := range 2 * MaxConns {
		connect(fmt.Sprintf("192.0.2.%d:%d", 1+i%8, 2+i))
	}
	if len(c.open) != MaxConns {
		t.Fatalf("%d connections are open: this tests nothing", len(c.open))
	}
	if late := connect("192.0.2.201:1"); late.closed || observer.closed || asking.closed {
		t.Errorf("cut off: who comes %v, who came before %v, who is answered %v", late.closed, observer.closed,
			asking.closed)
	}
	if len(c.open) != MaxConns {
		t.Errorf("%d connections are open, at most %d", len(c.open), MaxConns)
	}
	for conn := range c.open {
		c.state(conn, http.StateActive)
		c.arrived(conn)
	}
	if late := connect("192.0.2.202:1"); !late.closed || len(c.open) != MaxConns {
		t.Error("one too many is let in")
	}
	for conn := range c.open {
		c.state(conn, http.StateClosed)
	}
	if len(c.by) != 0 {
		t.Errorf("addresses without a connection are kept: %v", c.by)
	}
}

// Would catch unfinished requests that lock out another client with the same address, as happens behind a proxy.
func TestUnfinishedRequestsMakeRoom(t *testing.T) {
	c := New(nil)
	srv := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		b, _ := io.ReadAll(r.Body)
		_, _ = w.Write(b)
	}))
	c.Protect(srv.Config)
	srv.Start()
	defer srv.Close()
	for range 2 * MaxConnsOfAddress {
		conn, err := net.Dial("tcp", srv.Listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if _, err := io.WriteString(conn, "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\nhalf"); err != nil {
			t.Fatal(err)
		}
	}
	conn, err := net.Dial("tcp", srv.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nwhole"); err != nil {
		t.Fatal(err)
	}
	answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatalf("who sends his request whole is not answered: %v", err)
	}
	if b, _ := io.ReadAll(answer.Body); string(b) != "whole" {
		t.Errorf("answered %q", b)
	}
	_ = answer.Body.Close()
	c.mu.Lock()
	defer c.mu.Unlock()
	if n := len(c.open); n > MaxConnsOfAddress {
		t.Errorf("%d connections of one address are open, at most %d", n, MaxConnsOfAddress)
	}
}

// Would catch one address that takes all slots for large requests, and a slot that is never released.
func TestLargeRequestsTakeTurns(t *testing.T) {
	b := NewBodies()
	begun, end := make(chan string, 100), make(chan struct{})
	h := b.Handler(
		http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { begun <- r.RemoteAddr; <-end }),
		http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("no turn came") }),
	)
	ended := make(chan struct{}, 100)
	post := func(address string, size int) {
		r := httptest.NewRequest(http.MethodPost, "/", strings.NewReader(strings.Repeat("x", size)))
		r.RemoteAddr = address
		go func() { h.ServeHTTP(httptest.NewRecorder(), r); ended <- struct{}{} }()
	}
	const many = 3 * largeBodiesOfAddress
	for range many {
		post("192.0.2.1:1", smallBody+1)
	}
	for range largeBodiesOfAddress {
		<-begun
	}
	post("192.0.2.2:1", smallBody+1)
	post("192.0.2.1:1", smallBody)
	if a, b := <-begun, <-begun; a == b {
		t.Errorf("%s and %s: another address, or a small request, waits", a, b)
	}
	close(end)
	for range many + 2 {
		<-ended
	}
	if len(b.by) != 0 || len(b.all) != 0 {
		t.Errorf("turns are kept: %d addresses, %d turns", len(b.by), len(b.all))
	}
}
