// Package tlslink accepts sensors' TLS connections with client certificates. Each peer is identified before the first
// read, and a slow peer delays only its own connection.
package tlslink

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

// handshakeTimeout is the timeout for a dial or a handshake.
const handshakeTimeout = 10 * time.Second

// PeerName returns the name of a TLS peer: "tls:" and the SHA-256 of its certificate.
func PeerName(c tls.ConnectionState) string {
	if len(c.PeerCertificates) == 0 {
		return "tls:nobody"
	}
	sum := sha256.Sum256(c.PeerCertificates[0].Raw)
	return "tls:" + hex.EncodeToString(sum[:])
}

// addressOf returns the name of a peer without TLS: "tcp:" and its IP address, which is not authenticated.
func addressOf(a net.Addr) string {
	host, _, err := net.SplitHostPort(a.String())
	if err != nil {
		host = a.String()
	}
	return "tcp:" + host
}

// CheckClient validates the arguments for Dial, and returns all errors. `server` names the other end in the error
// messages.
func CheckClient(server, addr string, conf func() *tls.Config, plaintext bool) []error {
	errs := checkAddress(addr)
	switch {
	case conf == nil && !plaintext:
		errs = append(errs, fmt.Errorf("no TLS settings: give them, or set plaintext for a %s on this machine", server))
	case conf != nil && conf().InsecureSkipVerify:
		errs = append(errs, fmt.Errorf("TLS must verify the %s's certificate", server))
	}
	return errs
}

func checkAddress(addr string) []error {
	if _, _, err := net.SplitHostPort(addr); err != nil {
		return []error{fmt.Errorf("address: %w", err)}
	}
	return nil
}

// Dial connects to host:port, with TLS unless `current` is nil.
func Dial(ctx context.Context, addr string, current func() *tls.Config) (c net.Conn, peer string, err error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	c, err = new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil || current == nil {
		if err == nil {
			peer = addressOf(c.RemoteAddr())
		}
		return c, peer, err
	}
	conf := current().Clone()
	if conf.ServerName == "" {
		conf.ServerName, _, _ = net.SplitHostPort(addr) // the dial succeeded, so addr is valid
	}
	t := tls.Client(c, conf)
	if err := t.HandshakeContext(ctx); err != nil {
		_ = c.Close()
		return nil, "", fmt.Errorf("TLS with %s: %w", addr, err)
	}
	return t, PeerName(t.ConnectionState()), nil
}

// Server accepts TCP or TLS connections, and calls Serve for each.
type Server struct {
	// TLS must require client certificates. If it is nil, peers are named by their addresses.
	TLS *tls.Config
	// Most bounds the concurrent connections, including those in their handshake.
	Most int
	// Serve handles one connection. It must return when `done` is closed, if not earlier.
	Serve func(c net.Conn, peer string, done <-chan struct{})

	mu       sync.Mutex
	listener net.Listener
	addr     net.Addr
	done     chan struct{} // closed by Close
	lost     chan struct{}
	work     sync.WaitGroup
}

// CheckServer validates the settings of a Server, and returns all errors.
func CheckServer(addr string, conf *tls.Config, most int) []error {
	errs := checkAddress(addr)
	if conf != nil && conf.ClientAuth != tls.RequireAndVerifyClientCert {
		errs = append(errs, errors.New("TLS must require and verify client certificates"))
	}
	if most < 0 {
		errs = append(errs, errors.New("max_clients is negative"))
	}
	return errs
}

// Addr returns the listener's address. It is nil before Listen.
func (s *Server) Addr() net.Addr { s.mu.Lock(); defer s.mu.Unlock(); return s.addr }

// Lost returns a channel that is closed when the server stops accepting, for any reason. It is nil before Listen.
func (s *Server) Lost() <-chan struct{} { s.mu.Lock(); defer s.mu.Unlock(); return s.lost }

// Listen listens at host:port and accepts connections, like Accept. It may be called again after the listener has
// failed.
func (s *Server) Listen(ctx context.Context, addr string) (done <-chan struct{}, err error) {
	_ = s.Close() // ignore the error, which may only repeat the old listener's failure
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	return s.Accept(l), nil
}

// Accept accepts connections from l in the background. Close stops it, and closes the returned channel.
func (s *Server) Accept(l net.Listener) (done <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listener, s.addr, s.done, s.lost = l, l.Addr(), make(chan struct{}), make(chan struct{})
	end, lost := s.done, s.lost
	s.work.Go(func() {
		defer close(lost)
		room := make(chan struct{}, s.Most)
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			select {
			case room <- struct{}{}:
				s.work.Go(func() { defer func() { <-room }(); s.serve(c, end) })
			default:
				_ = c.Close() // the server is full; the peer can reconnect later
			}
		}
	})
	return end
}

// serve performs the handshake, and calls Serve. A failed handshake ends only this connection.
func (s *Server) serve(c net.Conn, done <-chan struct{}) {
	over := make(chan struct{})
	s.work.Go(func() { // lets Close interrupt both the handshake and Serve
		select {
		case <-done:
		case <-over:
		}
		_ = c.Close()
	})
	defer close(over)
	peer := addressOf(c.RemoteAddr())
	if s.TLS != nil {
		t := tls.Server(c, s.TLS)
		_ = t.SetDeadline(time.Now().Add(handshakeTimeout))
		if t.Handshake() != nil {
			return
		}
		_ = t.SetDeadline(time.Time{})
		c, peer = t, PeerName(t.ConnectionState())
	}
	s.Serve(c, peer, done)
}

// Close ends all connections and waits for them.
func (s *Server) Close() error {
	s.mu.Lock()
	if s.listener == nil {
		s.mu.Unlock()
		return nil
	}
	err := s.listener.Close()
	s.listener = nil
	close(s.done)
	s.mu.Unlock()
	s.work.Wait()
	return err
}
