package observer_test

import (
	"context"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/cli/internal/client"
	"truceline/cli/internal/observer"
	"truceline/consensus/ledger"
	"truceline/node/observe"
	"truceline/node/observe/view"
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

// serve returns a node's public API over the entries so far.
func (l *log) serve(t *testing.T) http.Handler {
	quiet := slog.New(slog.DiscardHandler)
	saved := must(ledger.NewSaved(quiet))
	t.Cleanup(func() { saved.DB().Close() })
	if err := saved.Append(l.entries); err != nil {
		t.Fatal(err)
	}
	checkpoint, _ := l.Ledger(l.entries)
	saved.Seal(checkpoint, l.Net.Accord.Founded)
	server := must(observe.New(observe.Config{
		Net: l.Net, Ledger: saved, DB: saved.DB(), Founding: l.Founding(), Log: quiet, Gatherer: prometheus.NewRegistry(),
		PerSecond: 1 << 20, Network: func() view.Network { return view.DescribeLog(l.Net, saved) },
	}))
	if err := server.Index.CatchUp(t.Context()); err != nil {
		t.Fatal(err)
	}
	return server.Handler()
}

// A machine is a node with some accords, of which the last is in force.
type machine struct {
	mu  sync.Mutex
	mux *http.ServeMux
}

func newMachine(t *testing.T, logs ...*log) *machine {
	m := new(machine)
	m.run(t, logs...)
	return m
}

// run replaces the machine's logs.
func (m *machine) run(t *testing.T, logs ...*log) {
	mux := http.NewServeMux()
	for i, l := range logs {
		h, below := l.serve(t), "/accords/"+l.Net.Digest.String()
		if mux.Handle(below+"/", http.StripPrefix(below, h)); i == len(logs)-1 {
			mux.Handle("/", h)
		}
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

// start runs an observer that trusts the given log's accord, and has seen a checkpoint of it unless `seen` is nil. It
// returns once the observer has had time to read. The caller must run in a synctest bubble.
func start(t *testing.T, node http.Handler, trusted *log, seen []byte) (p *observer.Page, stop func(), err error) {
	cl := &client.Client{Base: &url.URL{Scheme: "http", Host: "node.example"}, HTTP: &http.Client{Transport: direct{node}}}
	cfg := observer.Config{Trusted: trusted.Net.Digest, Memory: func(a observer.Accord) (m observer.Memory, _ error) {
		if a.Net.Digest == trusted.Net.Digest {
			m.Seen = seen
		}
		return m, nil
	}}
	if cfg.Accord, err = observer.Open(t.Context(), cl, trusted.Net.Digest); err == nil {
		cfg.Accord, err = cfg.Accord.Reach(t.Context(), treaty.Hash{})
	}
	if err == nil {
		p, err = observer.New(cfg)
	}
	if err != nil {
		return nil, func() {}, err
	}
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { p.Run(ctx) })
	stop = func() { cancel(); running.Wait() }
	t.Cleanup(stop)
	time.Sleep(time.Second / 2)
	return p, stop, nil
}

func mustStart(t *testing.T, node http.Handler, trusted *log, seen []byte) *observer.Page {
	t.Helper()
	p, _, err := start(t, node, trusted, seen)
	if err != nil {
		t.Fatal(err)
	}
	return p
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

func report(t *testing.T, h http.Handler) observer.Report {
	t.Helper()
	return get[struct{ Checked observer.Report }](t, h, "/v1/network").Checked
}

// twoAccords returns the logs of an accord and of its successor, which takes over after a day of synctest's clock.
func twoAccords() (old, next *log) {
	old = newLog(treatytest.NewWith(4, treatytest.ConsultingNewest))
	change := treaty.TimeOf(time.Now().Add(24 * time.Hour))
	return old, newLog(treatytest.NextOf(old.Fixture, change, old.Net.Nations(), nil))
}
