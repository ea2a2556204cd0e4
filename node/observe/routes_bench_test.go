package observe_test

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
	"golang.org/x/sys/unix"

	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// month is a ledger of 30 days of war, with one of each other kind of entry.
type month struct {
	*observetest.War
	examples *strings.Replacer // fills in the routes' placeholders
}

func newMonth(b *testing.B, perDay int) *month {
	w := observetest.NewWar(b, 2)
	network := w.Config.Network()
	w.Config.Network, w.Config.Founding = func() view.Network { return network }, w.Fixture.Founding()
	w.Config.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	misbehaviour := w.Misbehave("DNK", 7)
	inquiry := w.OpenInquiry(w.AreaRequest())
	w.Decide(inquiry, treaty.Breach, "A")
	w.Fight(29*24+12, perDay)
	day := treaty.DayOf(w.Now.Add(-10 * oneDay))
	w.Cover(day, 20, 100)
	w.Publish()
	w.Restart()
	for _, day := range ledgertest.Must(w.Server.Views.PastDays(0)) {
		if err := w.Server.Views.StoreDay(day); err != nil {
			b.Fatal(err)
		}
	}
	v := w.Verdicts[len(w.Verdicts)/2]
	verdict := treaty.HashOf(w.Net.VerdictEntry(v)).String()
	consultation := ledgertest.Must(w.Server.Views.ConsultationSummaries(view.ConsultationFilter{}, 1))[0].ID.String()
	links := ledgertest.Must(w.Server.Views.Inquiry(inquiry.Inquiry)).Links
	return &month{w, strings.NewReplacer(
		"/v1/inquiries/{id}/entry", links.Entry, "/v1/inquiries/{id}/proof", links.Proof,
		"incidents/{id}", "incidents/"+v.Incident.String(), "misbehaviour/{id}", "misbehaviour/"+misbehaviour.ID.String(),
		"inquiries/{id}", "inquiries/"+inquiry.Inquiry.String(), "inquiry/{id}", "inquiry/"+inquiry.Inquiry.String(),
		"consultations/{id}", "consultations/"+consultation, "consultation/{id}", "consultation/"+consultation,
		"{consultation}", consultation, "{id}", verdict, "{day}", day.Date(), "{month}", day.Date()[:7],
		"{first}", w.Now.Add(-29*oneDay).Date(), "{kind}", "verdicts", "{older}", "100", "{newer}", "5000",
		"{path}", "entries/010", "{figure}", "chart", "{village}", "48.4,35.0,5",
	)}
}

// queries lists the queries with which a route is timed, beside or instead of none.
var queries = map[string][]string{
	"/v1/verdicts": {"", "near={village}"}, "/v1/verdicts.csv": {"from={day}&until={day}"},
	"/v1/verdicts.geojson": {"from={day}&until={day}"}, "/v1/events.geojson": {"from={day}&until={day}"},
	"/v1/events":     {"", "month={month}", "month={month}&party=A", "near={village}"},
	"/v1/events.csv": {"month={month}"}, "/v1/events.atom": {"", "near={village}"}, "/events": {"", "near={village}"},
	"/v1/match": {"time={day}&place=48.05,33"}, "/allegation": {"day={day}&place=48.05,33"},
	"/period": {"from={first}"}, "/embed/{figure}": {"month={month}"}, "/report/{day}": {"format=json"},
	"/v1/complete": {"hours=24"}, "/v1/post-quantum/path/{id}": {"size=5000"},
}

func processorTime(clock int32) time.Duration {
	var t unix.Timespec
	_ = unix.ClockGettime(clock, &t) // the clocks of this process and thread exist
	return time.Duration(t.Nano())
}

// cost returns the processor time of some work, in milliseconds.
func cost(work func()) float64 {
	runtime.GC()
	began := processorTime(unix.CLOCK_PROCESS_CPUTIME_ID)
	work()
	return (processorTime(unix.CLOCK_PROCESS_CPUTIME_ID) - began).Seconds() * 1000
}

// grow adds an entry to the public log, as every minute of a war does.
func (m *month) grow() {
	m.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	m.Publish()
}

// measure reports the node's time for a request at the higher rate, and its ratio to that at the lower: the first after
// a start, the first after a new verdict, and any further one. `ask` returns the size of the answer.
func measure(b *testing.B, months [2]*month, ask func(*month) int) {
	var figures [2][4]float64
	for i, m := range months {
		for range b.N {
			m.Restart()
			m.Request("GET", "/verify") // parses the templates
			f, size, repeats := &figures[i], 0, 0
			f[0] += cost(func() { size = ask(m) })
			m.grow()
			f[1] += cost(func() { ask(m) })
			again := cost(func() {
				for began := time.Now(); repeats == 0 || repeats < 200 && time.Since(began) < time.Second/10; repeats++ {
					ask(m)
				}
			})
			f[2], f[3] = f[2]+again/float64(repeats), f[3]+float64(size)/1000
		}
	}
	b.ReportMetric(0, "ns/op")
	for k, unit := range []string{"cold-ms", "grown-ms", "warm-ms", "kB"} {
		b.ReportMetric(figures[1][k]/float64(b.N), unit)
		b.ReportMetric(figures[1][k]/max(figures[0][k], 1e-9), unit+"-ratio")
	}
}

// discard is a client that reads a response, and counts its bytes. It leaves a stream after the first piece.
type discard struct {
	header     http.Header
	code, size int
}

func (d *discard) Header() http.Header  { return d.header }
func (d *discard) WriteHeader(code int) { d.code = code }
func (d *discard) Write(b []byte) (int, error) {
	if d.size += len(b); d.header.Get("Content-Type") == "text/event-stream" {
		return 0, http.ErrAbortHandler
	}
	return len(b), nil
}
func (d *discard) Flush() {}

// BenchmarkSite times every route of openapi.yaml, the commands that read a node, and the front page under load, at 300
// and 3,000 verdicts a day. Run it with -benchtime 1x.
func BenchmarkSite(b *testing.B) {
	months := [2]*month{newMonth(b, 300), newMonth(b, 3000)}
	var doc struct{ Paths map[string]any }
	if err := yaml.Unmarshal(months[0].Request("GET", "/openapi.yaml").Body.Bytes(), &doc); err != nil {
		b.Fatal(err)
	}
	// The ledger has no earlier or later accord and no post-quantum keys, and names a misbehaviour only by its kind.
	absent := regexp.MustCompile(`successor|anchors|post-quantum|misbehaviour/`)
	for _, route := range slices.Sorted(maps.Keys(doc.Paths)) {
		variants := queries[route]
		if variants == nil {
			variants = []string{""}
		}
		for _, query := range variants {
			path := strings.TrimSuffix(route+"?"+query, "?")
			b.Run("route/"+cmp.Or(strings.ReplaceAll(path[1:], "/", "_"), "front"), func(b *testing.B) {
				measure(b, months, func(m *month) int {
					d := &discard{header: http.Header{}}
					m.Server.Handler().ServeHTTP(d, httptest.NewRequest("GET", m.examples.Replace(path), nil))
					if d.code >= http.StatusBadRequest && (d.code != http.StatusNotFound || !absent.MatchString(route)) {
						b.Fatalf("%s: status %d", m.examples.Replace(path), d.code)
					}
					return d.size
				})
			})
		}
	}
	b.Run("command", func(b *testing.B) { timeCommands(b, months) })
	b.Run("file-server", func(b *testing.B) { compareWithFileServer(b, months[1]) })
	b.Run("crowd", func(b *testing.B) { timeBesideCrowd(b, months[1]) })
}

// timeCommands is like measure, and also reports each command's own time at the higher rate. It omits `consultation
// export` and `ledger check`, which recount the ledger and so refuse a War's verdicts.
func timeCommands(b *testing.B, months [2]*month) {
	dir := b.TempDir()
	program := filepath.Join(dir, "truceline")
	if out, err := exec.Command("go", "build", "-o", program, "truceline/cli/truceline").CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	allegations := "time,lat,lon\n"
	for i := range 100 {
		allegations += fmt.Sprintf("{day}T12:00:00Z,48.05,%.1f\n", 26+float64(i)/10)
	}
	for _, line := range []string{
		"verdict list", "verdict list --barrages", "verdict list --events --since {first}", "verdict show {id}",
		"verdict export {id} --out out", "verdict dossier {id} --out out", "verdict match list.csv --policy founding.cbor",
		"consultation list", "consultation show {consultation}",
		"report --day {day}", "coverage export {day} --out out", "misbehaviour list",
	} {
		b.Run(strings.Join(slices.DeleteFunc(strings.Fields(line), func(word string) bool {
			return strings.ContainsAny(word, "{.") || strings.HasSuffix(word, "out")
		}), "_"), func(b *testing.B) {
			var own time.Duration
			measure(b, months, func(m *month) int {
				server, work := observetest.Serve(b, m.Server.Handler()), b.TempDir()
				defer server.Close()
				err := errors.Join(os.WriteFile(filepath.Join(work, "founding.cbor"), m.Config.Founding, 0o600),
					os.WriteFile(filepath.Join(work, "list.csv"), []byte(m.examples.Replace(allegations)), 0o600))
				command := exec.Command(program, append(strings.Fields(m.examples.Replace(line)), "--from", server.URL)...)
				command.Dir = work
				out, errRun := command.CombinedOutput()
				if err := errors.Join(err, errRun); err != nil {
					b.Fatalf("%v: %s", err, bytes.TrimSpace(out))
				}
				own = command.ProcessState.UserTime() + command.ProcessState.SystemTime()
				return len(out)
			})
			b.ReportMetric(own.Seconds()*1000, "own-ms")
		})
	}
}
