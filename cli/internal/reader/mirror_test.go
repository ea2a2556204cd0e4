package reader_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/liar"
	"truceline/internal/postquantum"
	"truceline/internal/postquantum/pqtest"
	"truceline/publish/mirror"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// replacing returns a node that answers one route with the given body.
func replacing(node http.Handler, route string, body []byte) http.Handler {
	proxy := &liar.Proxy{Node: node}
	proxy.Tell(func(uri string, a liar.Answer) liar.Answer {
		if strings.HasSuffix(uri, route) {
			return liar.Answer{Code: http.StatusOK, Body: body}
		}
		return a
	})
	return proxy
}

// Would catch an answer that differs from an honest node's, apart from what the node alone knows.
func TestAnswersAsANode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := twoAccords()
		first, mistaken := l.judge("B", nil), l.judge("A", nil)
		l.judge("B", func(v *treaty.Verdict) { v.Amends = first })
		l.withdraw(mistaken, treaty.Hash{})
		node := newMachine(t, l)
		p, at := start(t, node, l), "/v1/verdicts/"+first.String()
		incident := get[view.Verdict](t, node, at).Links.Incident
		for _, path := range []string{
			"/v1/verdicts", "/v1/verdicts?limit=1&party=B", "/v1/verdicts?before=268&limit=1",
			"/v1/verdicts?outcome=WITHDRAWN",
			at, incident, incident + "?from=262", "/v1/checkpoint", "/v1/events?from=1999-12-31", "/v1/consultations",
			"/v1/today", "/report/1999-12-31?format=json", "/v1/match?time=1999-12-31&place=48.01,38",
		} {
			if got, want := get[any](t, p, path), get[any](t, node, path); !reflect.DeepEqual(got, want) {
				t.Errorf("%s:\n%v\nwant\n%v", path, got, want)
			}
		}
		for _, path := range []string{
			"/v1/verdicts.csv", "/v1/verdicts.geojson?party=B", at + "/entry", at + "/proof", "/checkpoint", "/v1/policy",
			"/v1/founding", "/v1/consistency/100/270", "/tile/0/001.p/16", "/tile/entries/001.p/16", "/tile/1/000.p/1",
		} {
			if got, want := ask(p, path), ask(node, path); got.Code != http.StatusOK ||
				got.Body.String() != want.Body.String() {
				t.Errorf("%s: %d\n%s\nwant\n%s", path, got.Code, got.Body, want.Body)
			}
		}
		for path, code := range map[string]int{
			"/tile/0/001": 404, "/v1/verdicts/" + treaty.HashOf(nil).String(): 404, "/v1/verdicts?party=C": 400,
			"/metrics": 404, "/healthz": 200, "/": 200, "/governments": 200, "/verify": 200,
		} {
			if w := ask(p, path); w.Code != code {
				t.Errorf("%s: %d, want %d", path, w.Code, code)
			}
		}
		if dossier := ask(p, "/verdict/"+first.String()).Body.String(); !strings.Contains(dossier,
			"We saw the same.") || isRed(t, p) {
			t.Errorf("the dossier is\n%s", dossier)
		}
	})
}

// Would catch a mirror that accepts a shorter ledger than before, a forked one, or one that too few nations signed; a
// page that stays green meanwhile, or red after a passing fault; and a fork that is forgotten.
func TestLedgerOnlyGrows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := twoAccords()
		short := newMachine(t, l)
		l.judge("A", nil)
		seen := newMachine(t, l)
		l.judge("A", nil)
		longer, signed := newMachine(t, l), l.checkpoint()
		other := newLog(l.Fixture)
		other.judge("B", nil)
		other.judge("B", nil)
		busy := http.HandlerFunc(func(w http.ResponseWriter,
			_ *http.Request,
		) {
			w.WriteHeader(http.StatusTooManyRequests)
		})
		const fork = "there are two conflicting ledgers"
		for want, shown := range map[string]http.Handler{
			"260 entries, but showed 263 before": short,
			fork:                                 newMachine(t, other),
			"NOT VERIFIED": replacing(longer, "/checkpoint",
				signed[:bytes.LastIndex(signed, []byte("\u2014"))]),
			"a web page answers": replacing(longer, "/checkpoint", []byte("<html>Sign in</html>")),
			"within a minute":    busy,
		} {
			node := &machine{mux: seen}
			show := func(h http.Handler, pause time.Duration) {
				node.mu.Lock()
				node.mux = h
				node.mu.Unlock()
				time.Sleep(pause)
			}
			p := start(t, node, l)
			show(shown, 130*time.Second)
			warnings, list := strings.Join(report(t, p).Warnings(), "\n"), get[view.VerdictList](t, p, "/v1/verdicts")
			if !strings.Contains(warnings, want) || !isRed(t, p) || len(list.Verdicts) != 1 ||
				ask(p, "/v1/verdicts").Header().Get("X-Truceline-Problem") == "" ||
				ask(p, "/healthz").Code == http.StatusOK {
				t.Errorf("want %q: %d verdicts, and the warnings %q", want, len(list.Verdicts), warnings)
			}
			if show(longer, 5*time.Second); isRed(t, p) != (want == fork) {
				t.Errorf("after %q: %q", want, report(t, p).Warnings())
			}
		}
	})
}

// Would catch a mirror that stays on a replaced ledger, that misses a correction under the successor, or whose stream
// misses a verdict or outlasts its accord.
func TestRunsThroughAChangeOfAccord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, next := twoAccords()
		time.Sleep(24*time.Hour - time.Minute)
		breach := old.judge("B", nil)
		old.count(time.Now())
		node := newMachine(t, old)
		p, events, ended := start(t, node, old), httptest.NewRecorder(), make(chan struct{})
		go func() {
			defer close(ended)
			p.ServeHTTP(events, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/v1/stream", http.NoBody))
		}()
		synctest.Wait()

		late := old.judge("A", nil)
		old.name(next)
		node.run(t, old)
		time.Sleep(5 * time.Second)
		if r := report(t, p); r.Successor == nil || r.Ended ||
			len(get[view.VerdictList](t, p, "/v1/verdicts").Verdicts) != 2 {
			t.Errorf("before the change: %+v", r)
		}
		time.Sleep(time.Minute)
		if r := report(t, p); !r.Ended || r.Whole.Until != 0 || r.Refused != nil ||
			!strings.Contains(r.Problem, "has taken over") {
			t.Errorf("at a node without the successor: %+v", r)
		}

		withdrawal := next.withdraw(breach, old.Net.Digest)
		next.count(time.Now())
		node.run(t, old, next)
		time.Sleep(5 * time.Second)
		<-ended
		list, v := get[view.VerdictList](t, p, "/v1/verdicts"), get[view.Verdict](t, p, "/v1/verdicts/"+breach.String())
		if len(list.Verdicts) != 1 || list.EarlierAccord != old.Net.Digest || report(t, p).Trusted != old.Net.Digest ||
			isRed(t, p) {
			t.Errorf("after the change: %+v", list)
		}
		if !v.Withdrawn || v.WithdrawnLater == nil ||
			*v.WithdrawnLater != (view.LaterSuccessor{Accord: next.Net.Digest, Verdict: withdrawal}) {
			t.Errorf("the earlier breach: %+v", v)
		}
		if got := events.Body.String(); strings.Count(got, "data: ") != 1 || !strings.Contains(got, late.String()) {
			t.Errorf("the stream is\n%s", got)
		}

		// A new member's node may lack the earlier ledger. That is no lie, but leaves the earlier days without a count.
		p = start(t, newMachine(t, next), next)
		if r, code := report(t, p), ask(p, "/v1/events?from=1999-12-31").Code; r.Whole.Until == 0 ||
			r.Warnings() != nil ||
			code != http.StatusServiceUnavailable {
			t.Errorf("without the earlier ledger: status %d, %+v", code, r)
		}
	})
}

// Would catch a mirror that leaves the trusted accord because an earlier accord's ledger names another successor.
func TestEarlierKeysNameNoRival(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, next := twoAccords()
		rival := newLog(treatytest.NextOf(old.Fixture, next.Net.Accord.Founded.Add(time.Minute), old.Net.Nations(), nil))
		old.name(rival)
		time.Sleep(48 * time.Hour)
		p := start(t, newMachine(t, old, rival, next), next)
		if got := get[view.Network](t, p, "/v1/network").Accord; got != next.Net.Digest {
			t.Errorf("it shows accord %s", got.Short())
		}
	})
}

// Would catch a mirror that takes the beginning of a replaced ledger for all of it, although the successor has anchored
// a later verdict.
func TestAnchorBindsTheEarlierLedger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, next := twoAccords()
		time.Sleep(48 * time.Hour)
		old.count(time.Now())
		cut := *old
		old.judge("B", nil)
		tree := must(postquantum.PeekTree(old.checkpoint()))
		next.entries = append(next.entries, next.Net.AnchoredEntry(&treaty.Anchored{Anchor: treaty.Anchor{
			Earlier: treaty.EarlierAccord{Digest: old.Net.Digest}, Size: uint64(tree.N), Root: treaty.Hash(tree.Hash),
		}}))
		next.count(time.Now())
		for _, earlier := range []*log{old, &cut} {
			if p := start(t, newMachine(t, earlier, next), next); isRed(t, p) != (earlier == &cut) {
				t.Errorf("with %d entries: %+v", len(earlier.entries), report(t, p))
			}
		}
	})
}

// A replaced accord can withdraw its verdicts for 31 days, and no anchor covers it before then. Would catch a mirror
// that lets a node hide a withdrawal behind the checkpoint of the change, or that expects an ended ledger to grow.
func TestReplacedLedgerMustBeRecent(t *testing.T) {
	const day = 24 * time.Hour
	for _, x := range []struct {
		after, counted time.Duration // the present and the old ledger's last count, since the change
		red            bool
	}{{2 * day, 2 * day, false}, {2 * day, 0, true}, {40 * day, 0, false}} {
		synctest.Test(t, func(t *testing.T) {
			old, next := twoAccords()
			old.judge("B", nil)
			old.name(next)
			time.Sleep(day + x.after) // before any database is open, whose timers would fire all that time
			old.count(next.Net.Accord.Founded.Std().Add(x.counted))
			next.count(time.Now())
			m := must(mirror.Copy(t.Context(), must(configOf(newMachine(t, old, next), next))))
			defer m.Close()
			if err := m.Covers(0, treaty.TimeOf(time.Now())); err != nil || isRed(t, m) != x.red {
				t.Errorf("%+v: the warnings are %q, and a count gives %v", x, m.Warnings(), err)
			}
		})
	}
}

// Would catch a site that shows, without a warning, the first accord's breach while the node withholds the second
// accord's ledger, which has the withdrawal.
func TestNoLedgerIsSkipped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first, second := twoAccords()
		third := newLog(treatytest.NextOf(second.Fixture, second.Net.Accord.Founded.Add(24*time.Hour),
			second.Net.Nations(), nil))
		second.withdraw(first.judge("B", nil), first.Net.Digest)
		first.name(second)
		second.name(third)
		time.Sleep(72 * time.Hour)
		for _, l := range []*log{first, second, third} {
			l.count(time.Now())
		}
		node := newMachine(t, first, second, third)
		if p := start(t, node, third); isRed(t, p) {
			t.Errorf("the honest node: %+v", report(t, p))
		}
		withholding := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/accords/"+second.Net.Digest.String()+"/checkpoint" {
				http.NotFound(w, r)
				return
			}
			node.ServeHTTP(w, r)
		})
		w := ask(start(t, withholding, third), "/accords/"+first.Net.Digest.String()+"/v1/verdicts")
		if w.Code == http.StatusOK && w.Header().Get("X-Truceline-Problem") == "" {
			t.Errorf("no warning: %s", w.Body)
		}
	})
}

// Would catch a claim of post-quantum protection that the mirror has not verified.
func TestProtectionIsVerified(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLog(treatytest.NewWith(4, pqtest.AddKeys))
		before := get[view.Checkpoint](t, newMachine(t, l), "/v1/checkpoint")
		at := "/v1/verdicts/" + l.judge("A", nil).String()
		node := newMachine(t, l)
		c := get[view.Checkpoint](t, node, "/v1/checkpoint")
		with := func(note []byte) http.Handler {
			return start(t, replacing(node, "/v1/post-quantum/checkpoint", note), l)
		}
		for name, note := range map[string][]byte{
			"no note":         nil,
			"an earlier tree": pqtest.Note(l.Net, before.Size, before.Root),
		} {
			if v := get[view.Verdict](t, with(note), at); v.Protection != view.PostQuantumPending ||
				v.Links.PostQuantumProof != "" {
				t.Errorf("%s: %q with links %+v", name, v.Protection, v.Links)
			}
		}
		for name, note := range map[string][]byte{
			"Ed25519 cosignatures": []byte(c.Note), "another tree": pqtest.Note(l.Net, c.Size, treaty.HashOf(nil)),
		} {
			if p := with(note); !isRed(t, p) || ask(p, "/v1/post-quantum/checkpoint").Code == http.StatusOK {
				t.Errorf("%s: %+v", name, report(t, p))
			}
		}
		p, keys := with(pqtest.Note(l.Net, c.Size, c.Root)), must(postquantum.NewLog(l.Net))
		v := get[view.Verdict](t, p, at)
		if v.Protection != view.PostQuantum || ask(p, v.Links.PostQuantumPolicy).Body.String() != string(keys.Policy()) {
			t.Fatalf("the true note: %+v", v)
		}
		if _, _, err := keys.VerifyEntry(l.Net.VerdictEntry(v.Verdict),
			ask(p, v.Links.PostQuantumProof).Body.Bytes()); err != nil {
			t.Errorf("the proof: %v", err)
		}
	})
}
