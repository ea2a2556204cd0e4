package network

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
	"truceline/sensorio/internal/tlslink"
	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
)

// ServerConfig configures a Server.
type ServerConfig struct {
	// The limit of simultaneous connections. Default: 64.
	MaxClients int                  `yaml:"max_clients"`
	Session    session.FusionConfig `yaml:",inline"`

	// Addr is host:port.
	Addr string `yaml:"-"`
	// TLS must request client certificates, which identify the peers. Without TLS a peer's name is "tcp:" and its IP
	// address, which is weak authentication.
	TLS *tls.Config  `yaml:"-"`
	Log *slog.Logger `yaml:"-"`
}

// Validate returns all errors in the configuration.
func (c ServerConfig) Validate() error {
	return validateConfig(tlslink.CheckServer(c.Addr, c.TLS, c.MaxClients), c.Session.Self, c.Session.Interval)
}

// A Server accepts connections from SAPIENT sensors and receives their reports. The standard calls this role a fusion
// node. Connect, Read and Close must be called from one goroutine. [Server.Order] is safe for concurrent use.
type Server struct {
	cfg    ServerConfig
	fusion *session.Fusion // guarded by x.mu
	x      *exchange

	server tlslink.Server
	ticks  sync.WaitGroup
}

// NewServer returns a Server that is not listening yet.
func NewServer(cfg ServerConfig) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg.MaxClients = cmp.Or(cfg.MaxClients, 64)
	f := session.NewFusion(cfg.Session, now())
	s := &Server{cfg: cfg, fusion: f, x: newExchange(f, cfg.Log)}
	s.server.TLS, s.server.Most, s.server.Serve = cfg.TLS, cfg.MaxClients, s.serve
	return s, nil
}

// Measure registers the source's metrics.
func (s *Server) Measure(reg prometheus.Registerer, source string) error {
	return s.x.counts.measure(reg, source)
}

// Addr returns the listening address. It is valid after Connect.
func (s *Server) Addr() net.Addr { return s.server.Addr() }

// Connect starts listening.
func (s *Server) Connect(ctx context.Context) error {
	done, err := s.server.Listen(ctx, s.cfg.Addr)
	if err != nil {
		return fmt.Errorf("sapient: %w", err)
	}
	s.tick(done)
	return nil
}

func (s *Server) tick(done <-chan struct{}) { s.ticks.Go(func() { s.x.runTicker(done) }) }

// serve handles one connection until it ends.
func (s *Server) serve(c net.Conn, peer string, done <-chan struct{}) {
	k := newLink(c, peer)
	ok, outs := s.x.open(k, s.cfg.MaxClients)
	if ok && s.x.perform(outs, done) == nil {
		s.x.run(k, done)
	}
}

// Read returns the next message. Its Ack sends any reply once the message is stored.
func (s *Server) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	return s.x.read(ctx, s.server.Lost())
}

// Order sends a task to the sensor with the given node_id, and returns the task's ID. The sensor's reply, a TaskAck
// with that ID, is later stored in the raw log.
func (s *Server) Order(node string, t sapient.Task) (taskID string, err error) {
	s.x.mu.Lock()
	id, outs, err := s.fusion.Order(node, t, now())
	s.x.mu.Unlock()
	for _, o := range outs {
		s.x.counts.event(o.Event)
		s.x.post(o)
	}
	return id, err
}

// Close closes all connections and waits for their goroutines.
func (s *Server) Close() error {
	err := s.server.Close()
	s.ticks.Wait()
	return err
}
