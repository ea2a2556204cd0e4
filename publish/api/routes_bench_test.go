package api_test

import (
	"bytes"
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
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

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
)

var ledgers = flag.String("ledgers", "", "a folder in which BenchmarkSite keeps its ledgers for the next run")

// war is a ledger of some days of war, with one of each other kind of entry.
type war struct {
	*apitest.War
	examples *strings.Replacer // fills in the routes' placeholders
}

// fight brings the ledger in a folder to the given number of days and a half, at 3,000 verdicts a day.
func fight(t testing.TB, dir string, days int) *apitest.War {
	w := apitest.OpenWar(t, dir, 64<<20)
	start := w.Net.Accord.Founded.Add(2 * oneDay)
	if w.Now < start {
		w.Misbehave("DNK", 7)
		w.Watch(start.Sub(w.Now))
	}
	if hours := 24*days + 12 - int(w.Now.Sub(start).Round(time.Hour).Hours()); hours > 0 {
		w.Fight(hours, 3000)
		w.Cover(treaty.DayOf(w.Now.Add(-3*oneDay)), 20, 100)
		w.Publish()
	}
	w.StoreDays()
	return w
}

// newWar returns a copy of the ledger of the given number of days, so that a run leaves the stored one unchanged.
func newWar(b *testing.B, days int) *war {
	stored, copied := filepath.Join(cmp.Or(*ledgers, b.TempDir()), fmt.Sprint(days)), filepath.Join(b.TempDir(), "db")
	if err := fight(b, stored, days).DB.Checkpoint(copied); err != nil {
		b.Fatal(err)
	}
	// Pebble takes two memtables out of its cache of 8 MB. Small ones leave nearly as much as a node has.
	w := apitest.OpenWar(b, copied, 1<<20)
	w.OpenInquiry(w.AreaRequest())
	w.Publish()
	day, x := treaty.DayOf(w.Now.Add(-3*oneDay)), w.Server.Index
	v := ledgertest.Must(x.Verdict(ledgertest.Must(x.DayEntries(day, 0))[1000].Index))
	consultation := ledgertest.Must(w.Server.Views.ConsultationSummaries(view.ConsultationFilter{}, 1))[0].ID.String()
	inquiry := ledgertest.Must(w.Server.Views.Inquiries(0, view.Paging{Before: index.End, Limit: 1})).Inquiries[0]
	return &war{w, strings.NewReplacer(
		"/v1/inquiries/{id}/entry", inquiry.Links.Entry, "/v1/inquiries/{id}/proof", inquiry.Links.Proof,
		"incidents/{id}", "incidents/"+v.Verdict.Incident.String(),
		"inquiries/{id}", "inquiries/"+inquiry.ID.String(), "inquiry/{id}", "inquiry/"+inquiry.ID.String(),
		"consultations/{id}", "consultations/"+consultation, "consultation/{id}", "consultation/"+consultation,
		"{consultation}", consultation, "{id}", v.ID.String(), "{day}", day.Date(), "{month}", day.Date()[:7],
		"{first}", w.Now.Add(-5*oneDay).Date(), "{kind}", "verdicts", "{older}", "100", "{newer}", "5000",
		"{path}", "entries/010", "{figure}", "chart",
	)}
}

// filters has each value of each filter that all lists share. The village is quiet, and the box is not.
var filters = []string{
	"", "party=A", "party=B", "clause=1", "clause=1.1", "clause=1.2",
	"outcome=BREACH", "outcome=NO_BREACH", "outcome=INCONCLUSIVE", "outcome=WITHDRAWN",
	"basis=measured", "basis=presumed", "basis=inquiry", "origin=A", "origin=B", "origin=outside",
	"from={day}&until={day}", "bbox=30,47,32,49", "near=48.4,35.0,5",
}

// queries lists the queries with which a route is timed, beside or instead of none.
func queries(route string) []string {
	switch route {
	case "/v1/verdicts":
		return append(slices.Clone(filters), "current=true", "current=false")
	case "/v1/events":
		all := append(slices.Clone(filters), "month={month}")
		for _, status := range events.Statuses {
			all = append(all, "status="+string(status))
		}
		return all
	case "/verdicts", "/events", "/v1/verdicts.atom", "/v1/events.atom": // they pass the filters to the same code
		return []string{"", "basis=inquiry", "near=48.4,35.0,5"}
	case "/v1/verdicts.csv", "/v1/verdicts.geojson", "/v1/events.csv", "/v1/events.geojson":
		return []string{"from={day}&until={day}", "basis=presumed"}
	}
	return []string{map[string]string{
		"/v1/match": "time={day}&place=48.05,33", "/allegation": "day={day}&place=48.05,33",
		"/period": "from={first}", "/embed/{figure}": "from={first}", "/report/{day}": "format=json",
		"/v1/complete": "hours=24", "/v1/post-quantum/path/{id}": "size=5000",
	}[route]}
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
func (m *war) grow() {
	m.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	m.Publish()
}

// measure reports the node's time for a request to the longer ledger, and its ratio to the shorter: the first after
// a start, the first after a new verdict, and any further one. `ask` returns the size of the answer.
func measure(b *testing.B, wars [2]*war, ask func(*war) int) {
	var figures [2][4]float64
	for i, m := range wars {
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

// BenchmarkSite times every route of openapi.yaml, the commands that read a node, and the front page under load, after 6
// and 60 days of war. Run it with -benchtime 1x.
func BenchmarkSite(b *testing.B) {
	wars := [2]*war{newWar(b, 6), newWar(b, 60)}
	var doc struct{ Paths map[string]any }
	if err := yaml.Unmarshal(wars[0].Request("GET", "/openapi.yaml").Body.Bytes(), &doc); err != nil {
		b.Fatal(err)
	}
	// The ledger has no earlier or later accord and no post-quantum keys, and names a misbehaviour only by its kind.
	absent := regexp.MustCompile(`successor|anchors|post-quantum|misbehaviour/`)
	for _, route := range slices.Sorted(maps.Keys(doc.Paths)) {
		for _, query := range queries(route) {
			path := strings.TrimSuffix(route+"?"+query, "?")
			b.Run("route/"+cmp.Or(strings.ReplaceAll(path[1:], "/", "_"), "front"), func(b *testing.B) {
				measure(b, wars, func(m *war) int {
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
	b.Run("command", func(b *testing.B) { timeCommands(b, wars) })
	b.Run("file-server", func(b *testing.B) { compareWithFileServer(b, wars[1]) })
	b.Run("crowd", func(b *testing.B) { timeBesideCrowd(b, wars[1]) })
}

// timeCommands is like measure, and also reports each command's own time with the longer ledger.
func timeCommands(b *testing.B, wars [2]*war) {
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
		"consultation list", "consultation show {consultation}", "consultation export {consultation} --out out",
		"report --day {day}", "coverage export {day} --out out", "misbehaviour list",
	} {
		b.Run(strings.Join(slices.DeleteFunc(strings.Fields(line), func(word string) bool {
			return strings.ContainsAny(word, "{.") || strings.HasSuffix(word, "out")
		}), "_"), func(b *testing.B) {
			var own time.Duration
			measure(b, wars, func(m *war) int {
				server, work := apitest.Serve(b, m.Server.Handler()), b.TempDir()
				defer server.Close()
				err := errors.Join(os.WriteFile(filepath.Join(work, "founding.cbor"), m.Config.Founding, 0o600),
					os.WriteFile(filepath.Join(work, "list.csv"), []byte(m.examples.Replace(allegations)), 0o600))
				command := exec.Command(program, append(strings.Fields(m.examples.Replace(line)), "--from", server.URL)...)
				command.Dir, command.Env = work, append(os.Environ(), "TRUCELINE_CACHE="+work)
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
