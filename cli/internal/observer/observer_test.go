package observer_test

import (
	"bytes"
	"context"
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
	"truceline/node/observe/view"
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
		p, at := mustStart(t, node, l, nil), "/v1/verdicts/"+first.String()
		incident := get[view.Verdict](t, node, at).Links.Incident
		for _, path := range []string{
			"/v1/verdicts", "/v1/verdicts?limit=1&party=B", "/v1/verdicts?before=268&limit=1", "/v1/verdicts?outcome=WITHDRAWN",
			at, incident, incident + "?from=262", "/v1/checkpoint",
		} {
			if got, want := get[any](t, p, path), get[any](t, node, path); !reflect.DeepEqual(got, want) {
				t.Errorf("%s:\n%v\nwant\n%v", path, got, want)
			}
		}
		for _, path := range []string{
			"/v1/verdicts.csv", "/v1/verdicts.geojson?party=B", at + "/entry", at + "/proof", "/checkpoint", "/v1/policy",
			"/v1/founding", "/v1/consistency/100/270", "/tile/0/001.p/16", "/tile/entries/001.p/16", "/tile/1/000.p/1",
		} {
			if got, want := ask(p, path), ask(node, path); got.Code != http.StatusOK || got.Body.String() != want.Body.String() {
				t.Errorf("%s: %d\n%s\nwant\n%s", path, got.Code, got.Body, want.Body)
			}
		}
		for path, code := range map[string]int{
			"/tile/0/001": 404, "/tile/x": 404, "/v1/consistency/5/303": 404, "/v1/verdicts/" + treaty.HashOf(nil).String(): 404,
			"/accords/" + treaty.HashOf(nil).String() + "/v1/verdicts": 502, "/v1/verdicts?party=C": 400,
			"/v1/verdicts?limit=0": 400, "/v1/verdicts/x": 400, "/report/2026-12-20": 302,
		} {
			if w := ask(p, path); w.Code != code {
				t.Errorf("%s: %d, want %d", path, w.Code, code)
			}
		}
		dossier := ask(p, "/verdict/"+first.String()).Body.String()
		if !strings.Contains(dossier, "We saw the same.") || !strings.Contains(dossier, "are not verified here") {
			t.Errorf("the dossier is\n%s", dossier)
		}
		if w := ask(p, "/v1/consultations"); w.Code != http.StatusOK || w.Header().Get("X-Truceline-Verified") == "" {
			t.Errorf("the node's word is not marked: %d %v", w.Code, w.Header())
		}
	})
}

// Would catch an observer that accepts a shorter ledger than before, a forked one, or one that too few nations signed.
func TestLedgerOnlyGrows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, next := twoAccords()
		short := newMachine(t, l)
		l.judge("A", nil)
		seen, _ := l.Ledger(l.entries)
		l.judge("A", nil)
		longer := newMachine(t, l)
		signed := ask(longer, "/checkpoint").Body.Bytes()
		other := newLog(l.Fixture)
		other.judge("B", nil)
		other.judge("B", nil)
		for want, node := range map[string]http.Handler{
			"":                                   longer,
			"260 entries, but showed 263 before": short,
			"there are two conflicting ledgers":  newMachine(t, other),
			"checkpoint":                         replacing(longer, "/checkpoint", signed[:bytes.LastIndex(signed, []byte("\u2014"))]),
		} {
			p := mustStart(t, node, l, seen)
			refused, code := strings.Join(report(t, p).Refused, "\n"), ask(p, "/v1/verdicts").Code
			if (refused == "") != (want == "") || !strings.Contains(refused, want) || (code == http.StatusOK) != (want == "") {
				t.Errorf("want %q: status %d, refused %q", want, code, refused)
			}
		}
		if _, _, err := start(t, newMachine(t, next), next, seen); err == nil {
			t.Error("another network's checkpoint is taken for this one's")
		}
	})
}

// Would catch an observer that stays on a replaced ledger, that misses a correction under the successor, or whose
// stream misses a verdict.
func TestRunsThroughAChangeOfAccord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, next := twoAccords()
		time.Sleep(24*time.Hour - time.Minute)
		breach := old.judge("B", nil)
		node := newMachine(t, old)
		p, events := mustStart(t, node, old, nil), httptest.NewRecorder()
		ctx, end := context.WithCancel(t.Context())
		go p.ServeHTTP(events, httptest.NewRequestWithContext(ctx, http.MethodGet, "/v1/stream", http.NoBody))
		synctest.Wait()

		late := old.judge("A", nil)
		old.name(next)
		node.run(t, old)
		time.Sleep(5 * time.Second)
		if r := report(t, p); r.Successor == nil || r.Ended || len(get[view.VerdictList](t, p, "/v1/verdicts").Verdicts) != 2 {
			t.Errorf("before the change: %+v", r)
		}
		time.Sleep(time.Minute)
		if r := report(t, p); !r.Ended || r.Whole.Until != 0 || r.Refused != nil || !strings.Contains(r.Problem, "has taken over") {
			t.Errorf("at a node without the successor: %+v", r)
		}

		withdrawal := next.withdraw(breach, old.Net.Digest)
		node.run(t, old, next)
		time.Sleep(5 * time.Second)
		end()
		synctest.Wait()
		list, v := get[view.VerdictList](t, p, "/v1/verdicts"), get[view.Verdict](t, p, "/v1/verdicts/"+breach.String())
		if len(list.Verdicts) != 1 || list.EarlierAccord != old.Net.Digest || report(t, p).Trusted != old.Net.Digest {
			t.Errorf("after the change: %+v", list)
		}
		if !v.Withdrawn || v.WithdrawnLater == nil || *v.WithdrawnLater != (view.LaterSuccessor{Accord: next.Net.Digest, Verdict: withdrawal}) {
			t.Errorf("the earlier breach: %+v", v)
		}
		if got := events.Body.String(); strings.Count(got, "data: ") != 2 || !strings.Contains(got, late.String()) ||
			!strings.Contains(got, withdrawal.String()) {
			t.Errorf("the stream is\n%s", got)
		}

		// A new member's node lacks the earlier ledger, and cannot say that an id is unknown.
		p = mustStart(t, newMachine(t, next), next, nil)
		if r, code := report(t, p), ask(p, "/v1/verdicts/"+breach.String()).Code; r.Whole.Until == 0 || r.Refused != nil || code != http.StatusBadGateway {
			t.Errorf("without the earlier ledger: status %d, %+v", code, r)
		}
	})
}

// Would catch an observer that leaves the trusted accord because an earlier accord's ledger names another successor.
func TestEarlierKeysNameNoRival(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		old, next := twoAccords()
		rival := newLog(treatytest.NextOf(old.Fixture, next.Net.Accord.Founded.Add(time.Minute), old.Net.Nations(), nil))
		old.name(rival)
		time.Sleep(48 * time.Hour)
		p := mustStart(t, newMachine(t, old, rival, next), next, nil)
		if got := get[view.Network](t, p, "/v1/network").Accord; got != next.Net.Digest {
			t.Errorf("it shows accord %s", got.Short())
		}
	})
}

// Would catch a claim of post-quantum protection that the observer has not verified.
func TestProtectionIsVerified(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLog(treatytest.NewWith(4, pqtest.AddKeys))
		before := get[view.Checkpoint](t, newMachine(t, l), "/v1/checkpoint")
		at := "/v1/verdicts/" + l.judge("A", nil).String()
		node := newMachine(t, l)
		c := get[view.Checkpoint](t, node, "/v1/checkpoint")
		with := func(note []byte) http.Handler {
			return mustStart(t, replacing(node, "/v1/post-quantum/checkpoint", note), l, nil)
		}
		for name, note := range map[string][]byte{
			"no note":              nil,
			"Ed25519 cosignatures": []byte(c.Note),
			"an earlier tree":      pqtest.Note(l.Net, before.Size, before.Root),
			"another tree":         pqtest.Note(l.Net, c.Size, treaty.HashOf(nil)),
		} {
			if v := get[view.Verdict](t, with(note), at); v.Protection != view.PostQuantumPending || v.Links.PostQuantumProof != "" {
				t.Errorf("%s: %q with links %+v", name, v.Protection, v.Links)
			}
		}
		p, keys := with(pqtest.Note(l.Net, c.Size, c.Root)), must(postquantum.NewLog(l.Net))
		v := get[view.Verdict](t, p, at)
		if v.Protection != view.PostQuantum || ask(p, v.Links.PostQuantumPolicy).Body.String() != string(keys.Policy()) {
			t.Fatalf("the true note: %+v", v)
		}
		if _, _, err := keys.VerifyEntry(l.Net.VerdictEntry(v.Verdict), ask(p, v.Links.PostQuantumProof).Body.Bytes()); err != nil {
			t.Errorf("the proof: %v", err)
		}
	})
}
