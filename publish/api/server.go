// Package api serves the observers' HTTP API: FINAL verdicts with their proofs, the C2SP transparency log, and the
// public site. It is read-only, never shows tentative entries, and bounds the size, rate and duration of every request.
// Packages view, site and feed build the responses.
//
// Under an accord with a public log, a node has two servers: one for the members' ledger and one for the public log.
// The public one has no access to the ledger.
package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/internal/httplimit"
	"truceline/internal/kv"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/index"
	"truceline/publish/maps/basemap"
	"truceline/publish/pqcheckpoint"
	"truceline/publish/site"
	"truceline/publish/view"
	"truceline/treaty"
)

// Config configures a Server. The first six fields are required.
type Config struct {
	// Net must have the same origin (the log's name in checkpoints) as Ledger. For the members' ledger, use the result
	// of treaty.Network.Ledger.
	Net      *treaty.Network
	Ledger   Log
	DB       kv.DB // stores the index and the post-quantum checkpoints, each under its own key prefix
	Network  func() view.Network
	Gatherer prometheus.Gatherer
	Log      *slog.Logger

	// Registerer receives the server's own metrics.
	Registerer prometheus.Registerer
	// Founding is the founding document, for observers who check the nations' signatures themselves.
	Founding []byte
	// TrustedProxies are the reverse proxies whose X-Forwarded-For header identifies the client.
	TrustedProxies []netip.Prefix
	// Basemap and Places replace the built-in map and place names.
	Basemap *basemap.Map
	Places  *gazetteer.List
	// Licence states the operator's terms for reusing the data.
	Licence string
	// NoticesBefore returns the notices of earlier accords that still apply.
	NoticesBefore func() []treaty.CountedNotice
	// Before calls `read` with the view.Reader of the previous accord, unless that accord's log cannot be read.
	Before func(read func(*view.Reader) error) error
	// Later returns the indexes of the later accords in this process.
	Later func() []*index.Index
	// Uncopied reports the logs that this machine has yet to copy from its peers.
	Uncopied func() view.Uncopied
	// Settled reports whether no open incident could still supersede a verdict.
	Settled func(id treaty.Hash, v *treaty.Verdict) bool
	// Judging reports where and when this node's judging has left evidence without a verdict.
	Judging func() events.Unjudged
	// PerSecond limits the requests of one address. The default is 50.
	PerSecond int
	// CopyOf is the address of the node whose log Ledger is a verified copy of. It is empty on a node.
	CopyOf string
}

// Log is a *ledger.Ledger or its *ledger.PublicLog.
type Log = index.Log

// Validate reports all missing fields.
func (c Config) Validate() error {
	var errs []error
	for _, f := range []struct {
		missing bool
		name    string
	}{
		{c.Net == nil, "Net"},
		{c.Ledger == nil, "Ledger"},
		{c.DB == nil, "DB"},
		{c.Network == nil, "Network"},
		{c.Gatherer == nil, "Gatherer"},
		{c.Log == nil, "Log"},
	} {
		if f.missing {
			errs = append(errs, fmt.Errorf("observe config: %s is missing", f.name))
		}
	}
	return errors.Join(errs...)
}

// Server serves one log to observers. Handler works at any time, and Run keeps its answers up to date.
type Server struct {
	Index *index.Index
	Views *view.Reader

	log     *slog.Logger
	conns   *httplimit.Conns
	streams *streamLimit
	costly  *fairQueue
	gate    *gate
}

// New opens the index and returns a server. It starts nothing.
func New(cfg Config) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	x, err := index.Open(index.Config{Net: cfg.Net, Log: cfg.Ledger, DB: cfg.DB, Logger: cfg.Log, Later: cfg.Later})
	if err != nil {
		return nil, err
	}
	postQuantum, err := pqcheckpoint.Open(cfg.DB, x, cfg.Log)
	if err != nil {
		return nil, err
	}
	views := &view.Reader{
		Index: x, Notes: postQuantum, Status: cfg.Network, Places: cfg.Places, Licence: cfg.Licence,
		CarriedNotices: cfg.NoticesBefore, Previous: cfg.Before, Settled: cfg.Settled, Uncopied: cfg.Uncopied,
		Judging: cfg.Judging,
	}
	streams, trusted := limitOfStreams(), proxies(cfg.TrustedProxies)
	requests, err := newRequestCounter(cfg.Registerer, streams)
	if err != nil {
		return nil, fmt.Errorf("register the observers' metrics: %w", err)
	}
	errs := errorWriter{cfg.Net.Accord.Exercise, cfg.Log, &site.Site{Net: cfg.Net, Licence: cfg.Licence}}
	cache := newAnswerCache(errs)
	return &Server{
		Index: x, Views: views, log: cfg.Log, conns: httplimit.New(trusted.containsHost), streams: streams,
		costly: cache.costly,
		gate: &gate{
			next: routes(&cfg, views, streams, cache), errs: errs, proxies: trusted, requests: requests,
			limiter: newLimiter(cmp.Or(cfg.PerSecond, defaultPerSecond)),
			members: cfg.Net.Accord.Policy.HasPublicLog() && !cfg.Net.IsPublicLog(),
		},
	}, nil
}

// Handler returns the handler of all routes.
func (s *Server) Handler() http.Handler { return s.gate }

// writeTimeout bounds the time for a response, or for one piece of a stream.
const writeTimeout = 30 * time.Second

// HTTPServer returns a server for h, which is Handler or wraps it. The server has timeouts, and limits the connections
// in total and for each address.
func (s *Server) HTTPServer(h http.Handler) *http.Server {
	srv := &http.Server{
		Handler: h, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second,
		WriteTimeout: writeTimeout, IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10,
		ErrorLog: slog.NewLogLogger(s.log.Handler(), slog.LevelDebug),
	}
	s.conns.Protect(srv)
	return srv
}

// Run updates the index until ctx ends, and then closes all streams.
func (s *Server) Run(ctx context.Context) error {
	defer s.streams.close()
	ctx, stop := context.WithCancel(ctx)
	var storing sync.WaitGroup
	defer storing.Wait()
	defer stop()
	if !s.gate.members { // few read the members' ledger
		storing.Go(func() { s.storeDays(ctx) })
	}
	if err := s.Index.Run(ctx); err != nil {
		return fmt.Errorf("observers: %w", err)
	}
	return nil
}
