package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"path"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"truceline/consensus/tally"
	"truceline/internal/httplimit"
	"truceline/node/observe"
	"truceline/sensorio"
	"truceline/sensorio/form"
	"truceline/sensorio/sensorthings"
	"truceline/treaty"
)

// The operator's listener takes sensors' input and, from who has the operator's token, what the nation decides and
// signs. It shows everybody who reaches it how its sensors are, so it belongs on loopback or a guarded network; the public API
// is another listener.

func (n *Node) openObservers() (err error) {
	n.observers, err = openObservers(&n.cfg, n.member.Ledger(), observe.Config{
		DB: n.member.DB(), Network: n.Network, Gatherer: n.cfg.Registry, Registerer: n.cfg.Registry, Log: n.log,
		NoticesBefore: n.member.NoticesBefore, Settled: n.settled,
	})
	if err != nil {
		return err
	}
	n.closers = append(n.closers, func() error { n.guests.close(); return nil })
	n.operator = n.operatorHandler()
	for _, l := range []struct {
		addr string
		srv  *http.Server
		at   *net.Listener
	}{
		{n.cfg.Observe, n.public.HTTPServer(n.forAll((*Node).Observer, (*Archive).Handler)), &n.observeAt},
		{n.cfg.Operator, n.guardedServer(n.operatorListener()), &n.operatorAt},
		{n.cfg.Sensors, n.guardedServer(n.guarded(n.sensorRoutes(false))), &n.sensorsAt},
	} {
		if l.addr == "" {
			continue
		}
		ln, err := net.Listen("tcp", l.addr)
		if err != nil {
			return fmt.Errorf("%w (is another node using this address?)", err)
		}
		*l.at = ln
		n.servers = append(n.servers, server{l.srv, ln})
	}
	return nil
}

// operatorListener answers for all accords of this process: the operator's routes and, below /ledger, the observers'
// API on the members' ledger.
func (n *Node) operatorListener() http.Handler {
	operator := n.forAll(func(o *Node) http.Handler { return o.operator }, n.archiveOperator)
	ledger := http.StripPrefix("/ledger", n.forAll((*Node).LedgerObserver, func(a *Archive) http.Handler {
		return a.observer.Handler()
	}))
	ledger = noBrowsers(n.forOperator(ledger.ServeHTTP))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/ledger/") {
			ledger.ServeHTTP(w, r)
			return
		}
		operator.ServeHTTP(w, r)
	})
}

type server struct {
	srv *http.Server
	ln  net.Listener
}

// serve runs the HTTP listeners and the observers' index.
func (n *Node) serve(ctx context.Context) error {
	failed := make(chan error, len(n.servers))
	for _, s := range n.servers {
		go func() { failed <- s.srv.Serve(s.ln) }()
	}
	indexed := make(chan error, 1)
	go func() { indexed <- n.observers.index(ctx) }()
	var err error
	select {
	case <-ctx.Done():
		err = <-indexed
	case err = <-indexed:
	case err = <-failed:
	}
	for _, s := range n.servers {
		stop, cancel := context.WithTimeout(context.Background(), 2*time.Second)
		if s.srv.Shutdown(stop) != nil {
			_ = s.srv.Close()
		}
		cancel()
	}
	if errors.Is(err, http.ErrServerClosed) {
		return nil
	}
	return err
}

// ObserveAddr is where observers reach this node, "" without a listener.
func (n *Node) ObserveAddr() string { return addr(n.observeAt) }

// OperatorAddr is where its operator reaches it.
func (n *Node) OperatorAddr() string { return addr(n.operatorAt) }

// SensorsAddr is where sensors and observers' phones reach it, "" without a listener of their own.
func (n *Node) SensorsAddr() string { return addr(n.sensorsAt) }

func addr(l net.Listener) string {
	if l == nil {
		return ""
	}
	return l.Addr().String()
}

// Operator is the handler of the operator's listener, for tests without sockets.
func (n *Node) Operator() (http.Handler, error) { return n.operator, nil }

// noBrowsers refuses what a web page may have sent: the operator's browser can reach this listener, and the pages it
// shows must not post detections or approve reviews. Browsers name the page in Origin or Sec-Fetch-Site; a name in Host
// that is not an address may be a page's own, bent to this machine (DNS rebinding). The pages of this listener may speak to
// themselves: an observer's report, and the duty officer's review.
func noBrowsers(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := r.Host
		if bare, _, err := net.SplitHostPort(host); err == nil {
			host = bare
		}
		site := r.Header.Get("Sec-Fetch-Site")
		foreign := r.Header.Get("Origin") != "" || site != "" && site != "none"
		report, _ := path.Match("/v1/sources/*/report", r.URL.Path)
		if report || r.URL.Path == "/" || strings.HasPrefix(r.URL.Path, "/review/") ||
			strings.HasPrefix(r.URL.Path, "/report/") {
			foreign = !form.OwnPage(r)
		}
		if foreign || host != "localhost" && net.ParseIP(strings.Trim(host, "[]")) == nil {
			refuse(w, http.StatusForbidden,
				errors.New("this listener refuses cross-origin requests: use the truceline command, "+
					"or type the address of the page yourself"))
			return
		}
		h.ServeHTTP(w, r)
	})
}

// sensorRoutes are the ways in of sensors and of observers' phones, on the operator's listener or on their own.
func (n *Node) sensorRoutes(operators bool) *http.ServeMux {
	m := http.NewServeMux()
	m.HandleFunc("POST /v1/detections", n.postLines(operators))
	m.HandleFunc("POST /v1/sources/{id}/detections", n.postLines(operators))
	m.Handle("/v1/sources/{id}/report", form.HandlerAt(n.intake, n.lineNow))
	m.Handle("/report/{token}", form.Invited(n.intake, n.lineNow))
	m.Handle("/v1/sources/{id}/v1.1/{path...}", sensorthings.Handler(n.intake))
	return m
}

// operatorHandler has the operator's routes. A POST takes JSON, such as {party, text} for a request and {about, party,
// text} for a reply; an answer and a support are files as they are: that of truceline consultation answer, and the
// successor's founding document, or nothing to withdraw the support.
func (n *Node) operatorHandler() http.Handler {
	m := n.sensorRoutes(true)
	m.HandleFunc("GET /v1/status", n.getStatus)
	m.HandleFunc("GET /openapi.yaml", getOperatorAPI)
	m.HandleFunc("GET /healthz", n.getHealth)
	m.Handle("GET /metrics", promhttp.HandlerFor(n.cfg.Registry, promhttp.HandlerOpts{MaxRequestsInFlight: 4}))
	m.HandleFunc("GET /v1/review", n.showsSensors(n.getReview))
	m.HandleFunc("POST /v1/review/{incident}", n.forNation(n.postReview))
	m.HandleFunc("GET /v1/incidents/{incident}", n.showsSensors(n.getCaseFile))
	m.HandleFunc("GET /v1/why", n.showsSensors(n.getWhy))
	m.HandleFunc("GET /v1/coverage", n.forOperator(n.getCoverage))
	m.HandleFunc("GET /v1/evidence/{verdict}", n.forOperator(n.getExhibit))
	m.HandleFunc("GET /v1/notes", n.getNotes)
	m.HandleFunc("GET /v1/decisions", n.getDecisions)
	m.HandleFunc("POST /v1/remarks", n.forNation(n.postRemark))
	m.HandleFunc("POST /v1/withdrawals", n.forNation(n.postWithdrawal))
	m.HandleFunc("GET /v1/notices", n.getNotices)
	m.HandleFunc("POST /v1/notices", n.forNation(n.postNotice))
	m.HandleFunc("POST /v1/answers", n.forNation(n.postAnswer))
	m.HandleFunc("POST /v1/requests", n.forNation(n.postRequest))
	m.HandleFunc("POST /v1/replies", n.forNation(n.postReply))
	m.HandleFunc("POST /v1/supports", n.forNation(n.postSupport))
	m.HandleFunc("GET /v1/letters", n.showsSensors(n.getLetters))
	m.HandleFunc("POST /v1/redrive", n.postRedrive)
	m.HandleFunc("GET /v1/invites", n.forOperator(n.getInvites))
	m.HandleFunc("POST /v1/invites", n.forOperator(n.postInvite))
	m.HandleFunc("DELETE /v1/invites/{name}", n.forOperator(n.deleteInvite))
	m.HandleFunc("POST /v1/backup", n.forOperator(n.postBackup))
	m.HandleFunc("POST /v1/alert", n.forOperator(n.postAlert))
	n.reviewRoutes(m)
	return n.guarded(m)
}

// guarded bounds the sizes of requests, and is closed to web pages.
func (n *Node) guarded(m http.Handler) http.Handler {
	busy := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "5")
		refuse(w, http.StatusServiceUnavailable,
			errors.New("too many clients are sending large requests; nothing was kept, send it again"))
	})
	return httplimit.NewBodies().Handler(http.MaxBytesHandler(noBrowsers(m), 8<<20), busy)
}

// guardedServer is a server with bounds on connections and times.
func (n *Node) guardedServer(h http.Handler) *http.Server {
	srv := &http.Server{
		Handler: h, ReadHeaderTimeout: 5 * time.Second, ReadTimeout: time.Minute, WriteTimeout: time.Minute,
		IdleTimeout:    time.Minute,
		MaxHeaderBytes: 16 << 10, ErrorLog: slog.NewLogLogger(n.log.Handler(), slog.LevelDebug),
	}
	httplimit.New(nil).Protect(srv)
	return srv
}

// lineNow are the vertices of the contact line in force.
func (n *Node) lineNow() []treaty.Position {
	return sensorio.LineOf(n.cfg.Net.Accord)(treaty.TimeOf(time.Now()))
}

func reply(w http.ResponseWriter, code int, v any) {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		code, b = http.StatusInternalServerError, []byte(`{"error":"this answer cannot be written"}`)
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.WriteHeader(code)
	_, _ = w.Write(append(b, '\n'))
}

func refuse(w http.ResponseWriter, code int, err error) {
	if errors.Is(err, context.DeadlineExceeded) { // not the request's fault
		code = http.StatusServiceUnavailable
	}
	reply(w, code, map[string]string{"error": err.Error()})
}

func (n *Node) getStatus(w http.ResponseWriter, _ *http.Request) { reply(w, http.StatusOK, n.Status()) }

func (n *Node) postRemark(w http.ResponseWriter, r *http.Request) {
	var m treaty.Remark
	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, 16<<10))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&m); err != nil {
		refuse(w, http.StatusBadRequest, fmt.Errorf("remark: %w", err))
		return
	}
	if m.Withdraws != nil {
		refuse(w, http.StatusBadRequest,
			errors.New("this route takes plain remarks only: use truceline verdict withdraw to withdraw a finding"))
		return
	}
	mayRemark := true
	n.member.Tally(func(s *tally.State) { mayRemark = s.MayRemark(n.cfg.Nation) })
	if !mayRemark {
		refuse(w, http.StatusTooManyRequests, fmt.Errorf(
			"this nation has made its %d remarks of this hour: try again after the full hour", treaty.MaxRemarks))
		return
	}
	if _, ok := treaty.ReadHarm(&m); ok {
		if err := n.knownEvent(m.About); err != nil {
			refuse(w, http.StatusBadRequest, err)
			return
		}
	}
	rec, err := n.Submit(r.Context(), &m)
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	n.logSpoken(r, "a remark is signed", slog.String("record", rec.ID.String()))
	reply(w, http.StatusOK, map[string]string{"record": rec.ID.String()})
}

func (n *Node) getLetters(w http.ResponseWriter, r *http.Request) {
	list, err := n.intake.Letters(r.Context())
	if err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	reply(w, http.StatusOK, list)
}

func (n *Node) postRedrive(w http.ResponseWriter, r *http.Request) {
	done, err := n.intake.Redrive(r.Context())
	if err != nil {
		refuse(w, http.StatusInternalServerError, err)
		return
	}
	reply(w, http.StatusOK, done)
}
