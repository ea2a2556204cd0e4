package observe

import (
	"cmp"
	"context"
	"embed"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"github.com/klauspost/compress/gzhttp"

	"github.com/cockroachdb/pebble/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"truceline/internal/basemap"
	"truceline/internal/gazetteer"
	"truceline/internal/httplimit"
	"truceline/treaty"
)

// Config is what a server needs. All fields but Registerer, Founding and Basemap are required.
type Config struct {
	// Net has the origin of Ledger: for the members' ledger it is the result of treaty.Network.Ledger.
	Net      *treaty.Network
	Ledger   Log
	DB       *pebble.DB // for the index, under its own prefix
	Network  func() NetworkView
	Gatherer prometheus.Gatherer
	// Registerer takes the server's own counters; nil: they are not shown.
	Registerer prometheus.Registerer
	Log        *slog.Logger
	// Founding is the founding document, for observers who check the nations' signatures themselves; nil: there is none
	// here.
	Founding []byte
	// TrustedProxies are the reverse proxies whose X-Forwarded-For says who asks; none: everybody is who connects.
	TrustedProxies []netip.Prefix
	// Basemap has towns, rivers and borders for the page's map; nil: those that are built in.
	Basemap *basemap.Map
	// Places names places; nil: the built-in list.
	Places *gazetteer.List
	// NoticesBefore are those of earlier accords that hold under this one; nil: there are none.
	NoticesBefore func() []treaty.CountedNotice
	// Before shows the server of the accord before while that runs; nil: there is none.
	Before func(read func(*Server) error) error
	// Later returns the servers of the later accords that are in this process; nil: there are none.
	Later func() []*Server
	// Settled reports whether nothing that is open could still replace a verdict; nil: that is not known.
	Settled func(id treaty.Hash, v *treaty.Verdict) bool
	// PerSecond is how many requests one address may make a second; 0: 50.
	PerSecond int
	// HideSensors keeps all metrics but the server's own from observers. The server of a public log always does.
	HideSensors bool
}

// Validate reports all problems.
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

// Server answers observers. Run indexes; Handler answers at any time.
type Server struct {
	cfg     Config
	woken   chan struct{}
	limit   *limiter
	conns   *httplimit.Conns
	streams *streams
	turns   *turns
	counts  *counts
	mux     *http.ServeMux
	net     networkCache
	groups  barrageCache
	books   [2]dayBook // today's, and that of the latest report
	fronts  frontCache
	homes   homeCache
	floods  *floodMeter
	grounds groundsCache
	// indexed is how many ledger entries the index has read; broken is why it reads no more.
	indexed atomic.Uint64
	broken  atomic.Pointer[string]
	// outcomes counts the indexed verdicts by outcome.
	outcomes atomic.Pointer[map[treaty.Finding]int]
	// misbehaviourOf is what is proven against each nation; misbehaviourChanged, owned by the indexer, that there is
	// more of it.
	misbehaviourOf      atomic.Pointer[map[treaty.Nation][]AttesterMisbehaviour]
	misbehaviourChanged bool
	// ofEarlier is what this ledger withdraws of earlier accords; earlierChanged, owned by the indexer, that it grew.
	ofEarlier      atomic.Pointer[earlierWithdrawals]
	earlierChanged bool
	// accordYAML and policyText never change while this server lives.
	accordYAML, policyText []byte
}

//go:embed web openapi.yaml
var files embed.FS

// New makes a server.
func New(cfg Config) (*Server, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	s := &Server{
		cfg: cfg, woken: make(chan struct{}, 1), limit: newLimiter(cmp.Or(cfg.PerSecond, perSecond)),
		conns: httplimit.New(proxies(cfg.TrustedProxies).trustAddress), streams: newStreams(), turns: newTurns(),
		accordYAML: treaty.FormatAccordYAML(cfg.Net.Accord), policyText: cfg.Net.Policy(), floods: newFloodMeter(cfg.Net),
	}
	next, err := s.cursor()
	if err != nil {
		return nil, fmt.Errorf("observers: %w", err)
	}
	s.indexed.Store(next)
	if err := errors.Join(s.loadOutcomes(), s.loadMisbehaviour(), s.loadEarlierWithdrawals()); err != nil {
		return nil, fmt.Errorf("observers: %w", err)
	}
	if s.counts, err = newCounts(cfg.Registerer, s.streams); err != nil {
		return nil, fmt.Errorf("observers: %w", err)
	}
	s.routes()
	return s, nil
}

// routes is every path this server knows; openapi.yaml documents each, and a test holds the two together.
func (s *Server) routes() {
	m := http.NewServeMux()
	m.HandleFunc("GET /v1/verdicts",
		s.inTurn(knowing(s.verdicts, append([]string{"before", "limit"}, FilterNames...)...)))
	m.HandleFunc("GET /v1/verdicts.csv", s.save(csvFile(s.cfg.Net.Accord)))
	m.HandleFunc("GET /v1/verdicts.geojson", s.save(geojsonFile))
	m.HandleFunc("GET /v1/verdicts.atom", s.inTurn(s.atom))
	m.HandleFunc("GET /v1/verdicts/{id}", s.inTurn(knowing(s.verdict)))
	m.HandleFunc("GET /v1/verdicts/{id}/entry", s.entry)
	m.HandleFunc("GET /v1/verdicts/{id}/proof", s.proof)
	m.HandleFunc("GET /v1/complete", s.inTurn(knowing(s.complete, "hours", "verdicts")))
	m.HandleFunc("GET /v1/coverage/{day}", s.inTurn(knowing(s.coverage)))
	m.HandleFunc("GET /v1/coverage/{day}/records", s.inTurn(knowing(s.coverageRecords)))
	m.Handle("GET /v1/today", gzhttp.GzipHandler(s.inTurn(knowing(s.getToday, "lang"))))
	m.HandleFunc("GET /v1/match", s.inTurn(knowing(s.match, "time", "place", "kind", "party")))
	m.HandleFunc("GET /v1/barrages", s.inTurn(knowing(s.barrages)))
	m.HandleFunc("GET /v1/incidents/{id}", s.inTurn(knowing(s.incident, "from", "limit")))
	m.HandleFunc("GET /v1/misbehaviour", s.inTurn(knowing(s.misbehaviours, "before", "limit")))
	m.HandleFunc("GET /v1/misbehaviour/{id}", knowing(s.misbehaviour))
	m.HandleFunc("GET /v1/misbehaviour/{id}/entry", s.misbehaviourEntry)
	m.HandleFunc("GET /v1/misbehaviour/{id}/proof", s.misbehaviourProof)
	m.HandleFunc("GET /v1/consultations", s.inTurn(s.consultations))
	m.HandleFunc("GET /v1/consultations.atom", s.inTurn(s.consultationsAtom))
	m.HandleFunc("GET /v1/consultations/{id}", s.inTurn(s.consultation))
	m.HandleFunc("GET /v1/consultations/{id}/entry", s.consultationEntry)
	m.HandleFunc("GET /v1/consultations/{id}/proof", s.consultationProof)
	m.HandleFunc("GET /v1/checkpoint", knowing(s.checkpointView))
	m.HandleFunc("GET /v1/consistency/{older}/{newer}", s.consistency)
	m.HandleFunc("GET /v1/network", knowing(s.network))
	m.HandleFunc("GET /v1/policy", s.policy)
	m.HandleFunc("GET /v1/accord", s.accord)
	m.HandleFunc("GET /v1/founding", s.founding)
	m.HandleFunc("GET /v1/successor/entry", s.successorEntry)
	m.HandleFunc("GET /v1/successor/proof", s.successorProof)
	m.HandleFunc("GET /v1/anchors/{id}", s.inTurn(knowing(s.anchor)))
	m.HandleFunc("GET /v1/stream", s.stream)
	m.HandleFunc("GET /checkpoint", s.checkpoint)
	m.HandleFunc("GET /tile/{path...}", s.inTurn(s.tile))
	m.Handle("GET /metrics", promhttp.HandlerFor(s.metrics(),
		promhttp.HandlerOpts{MaxRequestsInFlight: 4}))
	m.HandleFunc("GET /healthz", s.healthz)
	m.HandleFunc("GET /openapi.yaml", s.openapi)
	m.HandleFunc("GET /observer.html", s.page)
	m.HandleFunc("GET /verdict/{id}", s.inTurn(s.dossier))
	m.HandleFunc("GET /report/{day}", s.inTurn((&reports{Server: s}).answer))
	m.Handle("GET /{$}", gzhttp.GzipHandler(s.inTurn(s.home)))
	m.Handle("GET /web/", webFiles())
	m.HandleFunc("GET /web/basemap.pmtiles", Tiles(s.cfg.Basemap))
	m.HandleFunc("GET /web/basemap.json", BaseMap(s.cfg.Basemap, s.cfg.Net.Accord))
	m.Handle("GET /web/words/", webFiles())
	m.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		s.fail(w, http.StatusNotFound, "no such route; /openapi.yaml lists the routes")
	})
	s.mux = m
}

// methods are those that every path answers.
const methods = "GET, HEAD, OPTIONS"

// Limits of one request; ReadHeaderTimeout and the rest are in HTTPServer.
const (
	maxURL      = 2048
	pageSize    = 100
	maxPage     = 500
	writeWithin = 30 * time.Second
)

// HTTPServer serves Handler, or what stands before it, with timeouts on everything and a bound on connections, in all
// and from one address.
func (s *Server) HTTPServer(h http.Handler) *http.Server {
	srv := &http.Server{
		Handler: h, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: 10 * time.Second,
		WriteTimeout: writeWithin, IdleTimeout: time.Minute, MaxHeaderBytes: 16 << 10,
		ErrorLog: slog.NewLogLogger(s.cfg.Log.Handler(), slog.LevelDebug),
	}
	s.conns.Protect(srv)
	return srv
}

// Handler answers requests: GET and HEAD only, bounded in size and rate. Pages of other sites may ask too: everything
// here is public.
func (s *Server) Handler() http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		w := &statusWriter{ResponseWriter: rw}
		defer func() { s.counts.seen(r, w.code) }()
		h := w.Header()
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Content-Security-Policy",
			"default-src 'self'; connect-src 'self' http: https:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
		h.Set("Referrer-Policy", "no-referrer")
		h.Set("Access-Control-Allow-Origin", "*")
		h.Set("Access-Control-Expose-Headers", "Content-Range, ETag, Retry-After, X-Truceline-Exercise")
		if s.cfg.Net.Accord.Exercise {
			h.Set("X-Truceline-Exercise", "EXERCISE")
		}
		proxies(s.cfg.TrustedProxies).setReader(r)
		switch {
		case r.Method != http.MethodGet && r.Method != http.MethodHead && r.Method != http.MethodOptions:
			h.Set("Allow", methods)
			s.fail(w, http.StatusMethodNotAllowed, "this server is read-only: use GET")
		case max(len(r.RequestURI), len(r.URL.RequestURI())) > maxURL:
			s.fail(w, http.StatusRequestURITooLong, "the address is too long: at most %d bytes", maxURL)
		case r.ContentLength != 0: // -1 is a body of unknown length
			s.fail(w, http.StatusRequestEntityTooLarge, "send no body")
		case !s.limit.allow(httplimit.AddressOf(r.RemoteAddr)):
			h.Set("Retry-After", "2")
			s.fail(w, http.StatusTooManyRequests, "too many requests from your address; wait two seconds")
		case r.Method == http.MethodOptions: // a browser asks whether a page of another site may send these
			h.Set("Allow", methods)
			h.Set("Access-Control-Allow-Methods", methods)
			h.Set("Access-Control-Allow-Headers", "If-None-Match, Last-Event-ID, Range")
			h.Set("Access-Control-Max-Age", "86400")
			w.WriteHeader(http.StatusNoContent)
		default:
			s.mux.ServeHTTP(w, r)
		}
	})
}

// Run indexes what becomes FINAL until ctx ends, and wakes the streams.
func (s *Server) Run(ctx context.Context) error {
	defer s.streams.close()
	for {
		if err := s.CatchUp(ctx); err != nil {
			why := err.Error()
			s.broken.Store(&why)
			return fmt.Errorf("observers: %w", err)
		}
		select {
		case <-ctx.Done():
			return nil
		case <-s.woken:
		}
	}
}

// Cosigned tells the server that there is a new cosigned checkpoint. It never blocks.
func (s *Server) Cosigned(uint64) {
	select {
	case s.woken <- struct{}{}:
	default:
	}
}

// maxLag is how many final entries the index may be behind before the node is called unwell.
const maxLag = 4 * maxCatchUp

// healthz is for machines and people: 200 and ok, or 503 and what is wrong, all of it.
func (s *Server) healthz(w http.ResponseWriter, _ *http.Request) {
	var wrong []string
	_, n, err := s.net.get(s.networkView)
	if err != nil {
		wrong = append(wrong, "the state of the network cannot be shown: "+err.Error())
	}
	if n.Node.Problem != "" {
		wrong = append(wrong, n.Node.Problem)
	}
	if why := s.broken.Load(); why != nil {
		wrong = append(wrong, "the index of verdicts has stopped, restart the node: "+*why)
	}
	if size, done := s.cfg.Ledger.CosignedSize(), s.indexed.Load(); size > done+maxLag {
		wrong = append(wrong, fmt.Sprintf("the index of verdicts is %d entries behind the ledger", size-done))
	}
	w.Header().Set("Cache-Control", "no-store")
	if len(wrong) > 0 {
		s.fail(w, http.StatusServiceUnavailable, "%s", strings.Join(wrong, "; "))
		return
	}
	s.plain(w, "text/plain; charset=utf-8", []byte("ok\n"))
}
