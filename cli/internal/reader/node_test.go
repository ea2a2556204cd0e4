package reader_test

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/cli/internal/verdict"
	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/internal/nodehttp"
	"truceline/internal/postquantum"
	"truceline/publish/api"
	"truceline/publish/mirror"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// A log is the entries of one accord's ledger.
type log struct {
	*treatytest.Fixture
	entries [][]byte
	seq     uint64
}

// newLog returns a log whose first entries fill more than a tile.
func newLog(f *treatytest.Fixture) *log {
	l := &log{Fixture: f}
	filler := l.record("AUT", &treaty.Remark{Text: "here"})
	for range 259 {
		l.entries = append(l.entries, filler.Raw())
	}
	return l
}

func (l *log) record(nation treaty.Nation, body treaty.Body) *treaty.Record {
	l.seq++
	r := must(l.Signers[nation].SignRecord(l.seq, l.Net.Accord.Founded, body))
	l.entries = append(l.entries, r.Raw())
	return r
}

var provenVerdict = sync.OnceValue(func() treaty.Verdict { return *treatytest.NewProven(4).Verdict })

// judge adds an incident and a breach, after `change` has altered that verdict. It returns the verdict's id.
func (l *log) judge(party treaty.Party, change func(*treaty.Verdict)) treaty.Hash {
	v := provenVerdict()
	v.Party, v.Summary = party, "Mortar fire by party "+string(party)+"."
	v.LedgerTime = treaty.TimeOf(time.Now())
	v.Incident = l.record("AUT", &treaty.Incident{
		Time: v.Time, Class: v.Class, Cites: treaty.NewCites([]treaty.Ref{{Seal: treaty.HashOf([]byte("seal"))}}),
	}).ID
	l.record("BEL", &treaty.Remark{About: v.Incident, Text: "We saw the same."})
	if change != nil {
		change(&v)
	}
	l.entries = append(l.entries, l.Net.VerdictEntry(&v))
	return treaty.HashOf(l.entries[len(l.entries)-1])
}

// withdraw adds the withdrawal of a verdict, which is of the accord `earlier` unless that is zero.
func (l *log) withdraw(id, earlier treaty.Hash) treaty.Hash {
	return l.judge("", func(v *treaty.Verdict) {
		v.Outcome, v.Clause, v.Withdrawn, v.Amends, v.EarlierAccord = treaty.Inconclusive, "", true, id, earlier
	})
}

// name adds the entry that names a successor.
func (l *log) name(next *log) { l.entries = append(l.entries, l.LinkTo(next.Fixture).Entry) }

// count adds an hourly count, which shows that the ledger was alive at a time.
func (l *log) count(at time.Time) {
	l.entries = append(l.entries, l.Net.HourlyCountEntry(&treaty.HourlyCount{
		LedgerTime: treaty.TimeOf(at),
		Exercise:   true,
	}))
}

func (l *log) checkpoint() []byte {
	checkpoint, _ := l.Ledger(l.entries)
	return checkpoint
}

// serve returns a node's public API over the entries so far.
func (l *log) serve(t *testing.T, chain *api.Chain) *api.Server {
	fail := func(err error) { t.Error(err) }
	db, checkpoint := must(kv.OpenCache("", fail)), l.checkpoint()
	t.Cleanup(func() { db.Close() })
	saved := must(ledger.OpenSaved(db, l.Net, fail))
	must(0, saved.Append(l.entries, must(postquantum.PeekTree(checkpoint)).Hash, checkpoint))
	must(0, saved.Seal(checkpoint))
	server := must(chain.New(api.Config{
		Net: l.Net, Ledger: saved, DB: db, Founding: l.Founding(), Log: slog.New(slog.DiscardHandler),
		Gatherer: prometheus.NewRegistry(), PerSecond: 1 << 20,
		Network: func() view.Network { return view.DescribeLog(l.Net, saved) },
	}))
	if err := server.Index.CatchUp(t.Context()); err != nil {
		t.Fatal(err)
	}
	chain.Add(server)
	return server
}

// A machine is a node with some accords, of which the last is in force.
type machine struct {
	mu  sync.Mutex
	mux http.Handler
}

func newMachine(t *testing.T, logs ...*log) *machine {
	m := new(machine)
	m.run(t, logs...)
	return m
}

// run replaces the machine's logs.
func (m *machine) run(t *testing.T, logs ...*log) {
	chain, mux := new(api.Chain), http.Handler(nil)
	for _, l := range logs {
		mux = chain.Handler(l.serve(t, chain))
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.mux = mux
}

func (m *machine) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	m.mu.Lock()
	mux := m.mux
	m.mu.Unlock()
	mux.ServeHTTP(w, r)
}

// direct passes requests to a handler, without a socket.
type direct struct{ http.Handler }

func (d direct) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	d.ServeHTTP(w, r)
	return w.Result(), nil
}

// configOf returns the arguments for a mirror of a node that trusts the given log's accord. The copy is in memory, as
// that of a members' ledger is.
func configOf(node http.Handler, trusted *log) (cfg mirror.Config, err error) {
	cl := &nodehttp.Client{
		Base: &url.URL{Scheme: "http", Host: "node.example"},
		HTTP: &http.Client{Transport: direct{node}},
	}
	cfg = mirror.Config{Node: cl.File, Address: cl.Base.String(), Members: true, Forgetful: true, Notes: io.Discard}
	cfg.Named, err = mirror.Locate(context.Background(), cl.File, trusted.Net.Digest)
	return cfg, err
}

// start runs a mirror as truceline observe does, and returns once that has had time to read. The caller must run in a
// synctest bubble.
func start(t *testing.T, node http.Handler, trusted *log) *mirror.Mirror {
	m := must(mirror.Open(must(configOf(node, trusted))))
	var running sync.WaitGroup
	running.Go(func() { _ = m.Run(t.Context()) })
	t.Cleanup(func() { running.Wait(); m.Close() })
	time.Sleep(time.Second / 2)
	return m
}

// run runs a command on verdicts. `notes` has its standard error on one line.
func run(t *testing.T, args ...string) (code int, out, notes string) {
	var stdout, stderr bytes.Buffer
	app := term.NewApp(&ucli.App{Name: "truceline", Commands: []*ucli.Command{
		verdict.Command(),
		verdict.ReportCommand(),
	}})
	code = term.Run(t.Context(), app, args, strings.NewReader(""), &stdout, &stderr)
	return code, stdout.String(), strings.Join(strings.Fields(stderr.String()), " ")
}

// listen serves a node on this machine, and returns its address.
func listen(t *testing.T, node http.Handler) string {
	server := httptest.NewServer(node)
	t.Cleanup(server.Close)
	return server.URL
}

func ask(h http.Handler, path string) *httptest.ResponseRecorder {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodGet, path, http.NoBody))
	return w
}

func get[T any](t *testing.T, h http.Handler, path string) (v T) {
	t.Helper()
	w := ask(h, path)
	if err := json.Unmarshal(w.Body.Bytes(), &v); err != nil || w.Code != http.StatusOK {
		t.Fatalf("%s: %d %s", path, w.Code, w.Body)
	}
	return v
}

func report(t *testing.T, h http.Handler) *view.Checked {
	t.Helper()
	return get[view.Network](t, h, "/v1/network").Checked
}

// isRed reports whether a browser that opens a list of verdicts sees a warning, or is sent to a page that has one.
func isRed(t *testing.T, h http.Handler) bool {
	w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/verdicts", http.NoBody)
	r.Header.Set("Accept", "text/html")
	if h.ServeHTTP(w, r); w.Code == http.StatusFound {
		return report(t, h).Warnings() != nil
	}
	return strings.Contains(w.Body.String(), `class="problem"`)
}

// twoAccords returns the logs of an accord and of its successor, which takes over after a day of synctest's clock.
func twoAccords() (old, next *log) {
	old = newLog(treatytest.NewWith(4, treatytest.ConsultingNewest))
	change := treaty.TimeOf(time.Now().Add(24 * time.Hour))
	return old, newLog(treatytest.NextOf(old.Fixture, change, old.Net.Nations(), nil))
}
