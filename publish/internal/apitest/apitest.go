// Package apitest gives tests an observers' server over a real ledger.
package apitest

import (
	"context"
	"encoding/json"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/publish/api"
	"truceline/publish/index"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// World is a ledger with a server. The server shows the public log, if the accord has one.
type World struct {
	*ledgertest.World
	// Config is the server's configuration. A change takes effect at the next call of Restart.
	Config api.Config
	Server *api.Server
	// Problem is the problem that the node reports, and StatusReads counts the server's reads of the node's status.
	Problem     string
	StatusReads int
}

// New returns a World of four nations.
func New(t testing.TB) *World { return NewWith(t, treatytest.New(4)) }

// NewWith returns a World for a fixture.
func NewWith(t testing.TB, f *treatytest.Fixture) *World {
	w := &World{World: ledgertest.New(t, f)}
	// Raise the rate limit, because tests request pages much faster than people do.
	w.Config = api.Config{Net: f.Net, Network: w.status, Log: slog.New(slog.DiscardHandler), PerSecond: 10_000}
	w.attach()
	return w
}

// Open reopens the store and the server. The caller must have closed DB.
func (w *World) Open() {
	w.World.Open()
	w.attach()
}

func (w *World) attach() {
	w.Config.DB, w.Config.Ledger = w.DB, w.Ledger
	if w.Net.IsPublicLog() {
		w.Config.Ledger = w.Ledger.Public()
	}
	w.Restart()
}

// Restart replaces the server.
func (w *World) Restart() {
	registry := prometheus.NewRegistry()
	w.Config.Gatherer, w.Config.Registerer = registry, registry
	w.Server = ledgertest.Must(api.New(w.Config))
}

func (w *World) status() view.Network {
	w.StatusReads++
	v := view.Describe(w.Net)
	v.Node = view.Node{
		Nation: "AUT", Leader: "BEL", Height: w.Height, FinalSize: w.Ledger.FinalSize(),
		CosignedSize: w.Ledger.CosignedSize(), LedgerTime: w.Now, Problem: w.Problem,
	}
	for _, g := range w.Net.Members() {
		v.Members = append(v.Members, view.Member{
			Nation: g.Nation, Name: g.Name, Connected: g.Nation != "DNK", LastSeq: w.Seq[g.Nation],
		})
	}
	return v
}

// Night produces the five verdicts of [ledgertest.World.Night], and then makes them FINAL and indexes them.
func (w *World) Night() {
	w.World.Night()
	w.Finish()
}

// Finish makes all ordered entries FINAL, and indexes them.
func (w *World) Finish() {
	w.T.Helper()
	w.Cosign(w.Certify())
	w.CatchUp()
}

// CatchUp indexes all FINAL entries.
func (w *World) CatchUp() {
	w.T.Helper()
	if err := w.Server.Index.CatchUp(w.T.Context()); err != nil {
		w.T.Fatal(err)
	}
}

// Request calls the server without a socket.
func (w *World) Request(method, path string, change ...func(*http.Request)) *httptest.ResponseRecorder {
	r := httptest.NewRequest(method, path, nil)
	for _, f := range change {
		f(r)
	}
	rec := httptest.NewRecorder()
	w.Server.Handler().ServeHTTP(rec, r)
	return rec
}

// Get requests a path, checks the status code, and decodes the JSON response.
func Get[T any](t *testing.T, w *World, path string, code int) T {
	t.Helper()
	rec := w.Request("GET", path)
	if rec.Code != code {
		t.Fatalf("GET %s: %d, want %d: %s", path, rec.Code, code, rec.Body)
	}
	var v T
	if err := json.Unmarshal(rec.Body.Bytes(), &v); err != nil {
		t.Fatalf("GET %s: %v", path, err)
	}
	return v
}

// OpenStreams returns the number of open streams, according to the server's metrics.
func (w *World) OpenStreams() int {
	for _, family := range ledgertest.Must(w.Config.Gatherer.Gather()) {
		if family.GetName() == "truceline_observe_streams" {
			return int(family.Metric[0].Gauge.GetValue())
		}
	}
	panic("the server does not report its streams")
}

// Serve serves h on a local port. The end of the test cancels all requests, including streams.
func Serve(t testing.TB, h http.Handler) *httptest.Server {
	server := httptest.NewUnstartedServer(h)
	server.Config.BaseContext = func(net.Listener) context.Context { return t.Context() }
	server.Start()
	t.Cleanup(server.Close)
	return server
}

// Publish is like Finish, but first advances time until all entries are due in the public log, if there is one. It
// returns the newest verdict.
func (w *World) Publish() (newest view.Verdict) {
	w.Advance(treaty.PublishEvery)
	w.Finish()
	for _, v := range ledgertest.Must(w.Server.Index.Recent(0, index.End, 0, 1)) {
		newest = ledgertest.Must(w.Server.Views.VerdictAt(v.Index))
	}
	return newest
}
