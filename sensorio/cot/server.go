package cot

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"sync"

	"truceline/sensorio"
	"truceline/sensorio/internal/tlslink"
)

// ServerConfig configures a Server.
type ServerConfig struct {
	// The limit of simultaneous connections. Default: 64.
	MaxClients int `yaml:"max_clients"`

	// Addr is host:port.
	Addr string `yaml:"-"`
	// TLS must request client certificates. A peer's name is then "tls:" and the SHA-256 of its certificate. Without
	// TLS it is "tcp:" and the IP address, which is weak authentication.
	TLS *tls.Config `yaml:"-"`
}

// Validate returns all errors in the configuration.
func (c ServerConfig) Validate() error {
	return joinConfigErrors(tlslink.CheckServer(c.Addr, c.TLS, c.MaxClients))
}

// joinConfigErrors prefixes each error with the package's name, and joins them.
func joinConfigErrors(all []error) error {
	for i, err := range all {
		all[i] = fmt.Errorf("cot: %w", err)
	}
	return errors.Join(all...)
}

// A Server is a source that receives Cursor on Target events from the Team Awareness Kit (TAK) clients that connect to
// it.
type Server struct {
	cfg    ServerConfig
	in     chan sensorio.Raw
	server tlslink.Server

	mu    sync.Mutex
	links map[*link]bool
}

// NewServer returns a Server that is not listening yet.
func NewServer(cfg ServerConfig) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	s := &Server{cfg: cfg, in: make(chan sensorio.Raw), links: map[*link]bool{}}
	s.server.TLS, s.server.Most, s.server.Serve = cfg.TLS, cmp.Or(cfg.MaxClients, 64), s.serve
	return s, nil
}

// Addr returns the listening address. It is valid after Connect.
func (s *Server) Addr() net.Addr { return s.server.Addr() }

// Connect starts listening.
func (s *Server) Connect(ctx context.Context) error {
	if _, err := s.server.Listen(ctx, s.cfg.Addr); err != nil {
		return fmt.Errorf("cot: %w", err)
	}
	return nil
}

// serve handles one client's connection until it ends.
func (s *Server) serve(c net.Conn, peer string, done <-chan struct{}) {
	k := &link{conn: c, name: peer, server: true}
	s.mu.Lock()
	s.links[k] = true
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		delete(s.links, k)
		s.mu.Unlock()
	}()
	if k.offerProto() != nil {
		return
	}
	_ = k.read(func(r sensorio.Raw) error {
		select {
		case s.in <- r:
			return nil
		case <-done:
			return net.ErrClosed
		}
	})
}

// Read returns the next event's bytes. CoT has no acknowledgement.
func (s *Server) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	lost := s.server.Lost()
	if lost == nil {
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	}
	select {
	case r := <-s.in:
		return r, nil, nil
	case <-lost:
		return sensorio.Raw{}, nil, sensorio.ErrNotConnected
	case <-ctx.Done():
		return sensorio.Raw{}, nil, ctx.Err()
	}
}

// Send sends an event to all clients, and disconnects those for which the write fails.
func (s *Server) Send(e *Event) error {
	if err := e.Check(); err != nil {
		return err
	}
	s.mu.Lock()
	var links []*link
	for k := range s.links {
		links = append(links, k)
	}
	s.mu.Unlock()
	for _, k := range links {
		if k.send(e) != nil {
			_ = k.conn.Close()
		}
	}
	return nil
}

// Close closes all connections and waits for their goroutines.
func (s *Server) Close() error { return s.server.Close() }
