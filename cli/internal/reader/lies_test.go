package reader_test

import (
	"fmt"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/internal/liar"
	"truceline/publish/mirror"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A scene is a node whose accord was replaced five hours ago, behind a proxy that lies.
type scene struct {
	*testing.T
	old, next    *log
	ids          []treaty.Hash
	node         *machine
	earlier      *machine // the node as it was three hours ago
	proxy        *liar.Proxy
	address, dir string
	day          string
}

func newScene(t *testing.T) *scene {
	now := time.Now()
	change, act := now.Add(-5*time.Hour), now.Add(-7*time.Hour)
	s := &scene{T: t, old: newLog(treatytest.NewWith(4, treatytest.ConsultingNewest)), dir: t.TempDir()}
	s.next = newLog(treatytest.NextOf(s.old.Fixture, treaty.TimeOf(change), s.old.Net.Nations(), nil))
	s.day = treaty.TimeOf(act).Date()
	judge := func(l *log, party treaty.Party, amends treaty.Hash) {
		act = act.Add(time.Minute)
		s.ids = append(s.ids, l.judge(party, func(v *treaty.Verdict) {
			v.Time, v.LedgerTime, v.Amends = treaty.TimeOf(act), treaty.TimeOf(act), amends
		}))
	}
	judge(s.old, "B", treaty.Hash{})
	judge(s.old, "A", treaty.Hash{})
	s.old.name(s.next)
	judge(s.next, "B", treaty.Hash{})
	s.next.count(now.Add(-3 * time.Hour))
	s.earlier = newMachine(t, s.old, s.next)
	judge(s.old, "B", treaty.Hash{})
	s.old.count(now)
	s.next.withdraw(s.ids[0], s.old.Net.Digest)
	judge(s.next, "B", s.ids[2])
	judge(s.next, "A", treaty.Hash{})
	s.next.count(now)
	s.node = newMachine(t, s.old, s.next)
	s.proxy = &liar.Proxy{Node: s.node}
	s.address = listen(t, s.proxy)
	list := fmt.Sprintf("time,lat,lon\n%s,48.01,38\n", act.UTC().Format(time.RFC3339))
	must(0, os.WriteFile(filepath.Join(s.dir, "list.csv"), []byte(list), 0o644))
	return s
}

// A sight is what a reader has learnt: its results by name, without the refused ones, and whether it was warned in red.
type sight struct {
	results map[string]string
	red     bool
}

// observe reads the site of a mirror that trusts an accord. A returning reader has seen the earlier node.
func (s *scene) observe(trusted *log, returning bool) sight {
	node := &machine{mux: s.proxy}
	if returning {
		node.mux = s.earlier
	}
	cfg, err := configOf(node, trusted)
	if err != nil {
		return sight{red: true}
	}
	m := must(mirror.Open(cfg))
	defer m.Close()
	if returning {
		must(0, m.Sync(s.Context()))
		node.mux = s.proxy
	}
	_ = m.Sync(s.Context())
	paths := []string{
		"/v1/verdicts", "/v1/verdicts.csv", "/v1/events?from=" + s.day, "/report/" + s.day + "?format=json",
		"/accords/" + s.old.Net.Digest.String() + "/v1/verdicts", "/v1/verdicts/" + treaty.HashOf(nil).String(),
		"/v1/verdicts/" + s.ids[0].String(), "/v1/verdicts/" + s.ids[0].String() + "/proof",
		"/verdict/" + s.ids[2].String(),
	}
	got := sight{map[string]string{}, isRed(s.T, m)}
	for _, path := range paths {
		if w := ask(m, path); w.Code < http.StatusInternalServerError {
			got.results[path] = fmt.Sprint(w.Code, " ", w.Body)
		}
	}
	return got
}

// command returns a reader that runs a command with the fingerprint of an accord.
func (s *scene) command(args ...string) func(trusted *log) sight {
	return func(trusted *log) sight {
		dir := must(os.MkdirTemp(s.dir, ""))
		defer os.RemoveAll(dir)
		code, out, notes := run(s.T, append(slices.Clone(args), "--from", s.address, "--fingerprint",
			trusted.Net.Digest.String(),
			"--checkpoint", filepath.Join(dir, "seen"))...)
		if code != 0 {
			return sight{map[string]string{"output": out}, true}
		}
		return sight{map[string]string{"output": out}, strings.Contains(notes, "WARNING")}
	}
}

// refusals are the ways in which a node can keep a route's answer from a reader.
func (s *scene) refusals() map[string]liar.Lie {
	constant := func(code int, body string) liar.Lie {
		return func(string, liar.Answer) liar.Answer { return liar.Answer{Code: code, Body: []byte(body)} }
	}
	return map[string]liar.Lie{
		"withholds": constant(http.StatusNotFound, `{"error": "`+liar.Marker+`"}`),
		"fails":     constant(http.StatusServiceUnavailable, liar.Marker),
		"empties":   constant(http.StatusOK, ""),
		"replays": func(uri string, _ liar.Answer) liar.Answer {
			w := ask(s.earlier, uri)
			return liar.Answer{Code: w.Code, Body: w.Body.Bytes()}
		},
	}
}

// Would catch any answer of a node that changes a reader's result without a warning in red, or puts into it what no
// honest node has shown. TRUCELINE_LIES=1-1000 plays more.
func TestLyingNode(t *testing.T) {
	fullset.InCI(t)
	s := newScene(t)
	for name, read := range map[string]func(*log) sight{
		"observe":       func(trusted *log) sight { return s.observe(trusted, false) },
		"observe again": func(trusted *log) sight { return s.observe(trusted, true) },
		"list":          s.command("verdict", "list", "--json"),
		"events":        s.command("verdict", "list", "--events", "--since", s.day, "--json"),
		"report":        s.command("report", "--day", s.day, "--format", "csv"),
		"match":         s.command("verdict", "match", filepath.Join(s.dir, "list.csv")),
	} {
		t.Run(name, func(t *testing.T) { s.lieTo(t, read, name == "observe" || name == "list") })
	}
}

// lieTo tells a reader random lies and, if `everyRoute` is set, refuses it each of its requests in every way.
func (s *scene) lieTo(t *testing.T, read func(*log) sight, everyRoute bool) {
	s.proxy.Tell(nil)
	s.proxy.Node = s.earlier // so that the proxy can replay its answers
	outdated := read(s.old)
	s.proxy.Node = newMachine(t, s.next) // an honest node may lack the earlier ledger
	partial := read(s.next)
	s.proxy.Node = s.node
	readers := []*log{s.old, s.next}
	var honest [2]sight
	var requests [2][]string
	for i, trusted := range readers {
		s.proxy.Asked()
		honest[i], requests[i] = read(trusted), s.proxy.Asked()
	}
	if !outdated.red || honest[1].red || maps.Equal(outdated.results, honest[1].results) {
		t.Fatalf("the outdated node gives %.500v\nand the honest one %.500v", outdated, honest[1])
	}
	check := func(name string, reader int, lie liar.Lie) (outcome string) {
		s.proxy.Tell(lie)
		got, want := read(readers[reader]), honest[reader]
		if !got.red && !maps.Equal(got.results, want.results) {
			t.Errorf("%s: without a warning, the result is\n%v\nwant\n%v", name, got, want)
		}
		const path = "/v1/verdicts"
		genuine := []string{"", want.results[path], outdated.results[path], partial.results[path]}
		if !slices.Contains(genuine, got.results[path]) || strings.Contains(fmt.Sprint(got.results), liar.Marker) {
			t.Errorf("%s: no honest node has shown\n%v", name, got)
		}
		switch {
		case !s.proxy.Told():
			return "no change"
		case got.red:
			return "red"
		}
		return "the honest result"
	}
	for name, lie := range liar.Known {
		if everyRoute {
			check(name, 0, lie)
		}
	}
	for verb, refuse := range s.refusals() {
		for _, route := range requests[1] {
			if !everyRoute {
				break
			}
			outcome := check(verb+" "+route, 1, func(uri string, a liar.Answer) liar.Answer {
				if uri == route {
					return refuse(uri, a)
				}
				return a
			})
			isLog := strings.HasSuffix(route, "/checkpoint") || strings.Contains(route, "/tile/")
			if isLog && outcome == "the honest result" {
				t.Errorf("no warning, although the node %s %s", verb, route)
			}
		}
	}
	outcomes := map[string]int{}
	for seed, last := liar.Seeds(6); seed <= last; seed++ {
		lie, about := s.proxy.Random(seed, requests[seed%2])
		outcomes[check(fmt.Sprintf("seed %d changes %v", seed, about), int(seed%2), lie)]++
	}
	t.Log(outcomes)
}
