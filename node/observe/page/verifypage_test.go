package page_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/node/observe/page"
	"truceline/node/observe/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A slow phone verifies that a busy day is complete, from the public log alone.
func publicLog(t *testing.T, c console) {
	verdicts, slowdown := 10, 1
	if fullset.On() && !testing.Short() {
		verdicts, slowdown = 10_000, 4 // a phone's processor
	}
	w := observetest.NewWith(t, ledgertest.Inquiring(true))
	w.Decide(w.OpenInquiry(w.AreaRequest()), treaty.Breach, "A") // the browser must know its fields
	w.Advance(time.Since(w.Now.Std()) - time.Duration(verdicts)*w.Net.Accord.Policy.Window())
	w.Advance(time.Hour)
	for i := range verdicts {
		w.Judge(treaty.Breach, "B", ledgertest.Place(47.9+float64(i%100)/1000, 38.1), treaty.Hash{})
		if i%100 == 99 {
			w.Finish()
		}
	}
	w.Advance(time.Hour)
	w.Advance(time.Minute)
	w.Finish()
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	srv := observetest.Serve(t, w.Server.Handler())
	defer c.Call(c.session, "Emulation.setCPUThrottlingRate", map[string]any{"rate": 1}, nil)
	c.Call(c.session, "Emulation.setCPUThrottlingRate", map[string]any{"rate": slowdown}, nil)
	begin := time.Now()
	c.open(srv.URL + "/verify#fingerprint=" + w.Net.Digest.String())
	c.wait(`document.getElementById("verification")?.className.includes("whole")`)
	t.Logf("%d verdicts in %s", verdicts, time.Since(begin))
	said := string(c.eval(`document.getElementById("verification").textContent.replace(/(\d),(\d)/g, "$1$2")`))
	if !strings.Contains(said, fmt.Sprintf(": %d verdicts in the day before", verdicts)) {
		t.Error(said)
	}
}

// changed is a node that alters some of its responses.
type changed struct {
	http.Handler
	mu      sync.Mutex
	changes map[string]func([]byte) []byte // by path, or path and query
}

func (c *changed) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.mu.Lock()
	change := c.changes[r.URL.RequestURI()]
	if change == nil {
		change = c.changes[r.URL.Path]
	}
	c.mu.Unlock()
	w.Header().Set("Vary", "*") // or the browser would keep the unchanged answer
	if change == nil {
		c.Handler.ServeHTTP(w, r)
		return
	}
	rec := httptest.NewRecorder()
	r.Header.Del("If-None-Match") // never answer 304, since the response is altered
	c.Handler.ServeHTTP(rec, r)
	w.Header().Set("Access-Control-Allow-Origin", "*")
	w.WriteHeader(rec.Code)
	_, _ = w.Write(change(rec.Body.Bytes()))
}

func (c *changed) set(changes map[string]func([]byte) []byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.changes = changes
}

// Would catch a saved page that loads a local file or contacts a third party, that shows the node's claims instead of
// the signed data, or that does not explain a failed verification.
func savedPage(t *testing.T, c console) {
	w := observetest.New(t)
	w.Night()
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	node := &changed{Handler: w.Server.Handler()}
	srv := observetest.Serve(t, node)
	file := filepath.Join(t.TempDir(), "a page.html")
	if err := os.WriteFile(file, page.Standalone(), 0o644); err != nil {
		t.Fatal(err)
	}
	list := observetest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts
	breach := list[1]
	if breach.Verdict.Party != "A" {
		t.Fatalf("the night has changed: %+v", breach.Verdict)
	}
	text := func(s string) string { return "document.body.innerText.includes(" + js(s) + ")" }
	page := "file://" + strings.ReplaceAll(file, " ", "%20")

	c.open(page)
	c.wait(text("Verify what a node shows"))
	if got := c.eval("byId('verified').checkVisibility()"); string(got) != "false" {
		t.Error("verdicts are shown before there is anything to verify them by")
	}
	if got := c.eval(`[...document.querySelectorAll("style")].filter((s) => !s.sheet).length`); string(got) != "0" {
		t.Fatalf("the page's security policy blocks %s of its own style sheets", got)
	}
	link := page + "#fingerprint=" + w.Net.Digest.String() + "&node=" + srv.URL
	type changes = map[string]func([]byte) []byte
	again := func(how changes) {
		t.Helper()
		node.set(how)
		c.open(link)
	}

	again(nil)
	c.wait(text("Genuine: 5 verdicts") + " && " + `byId("live").textContent === "Live"`)
	if got := c.eval(`performance.getEntriesByType("resource").map((r) => r.name).filter((n) => !n.startsWith(` + js(srv.URL+"/") + `))`); string(got) != "[]" {
		t.Errorf("the saved page asks elsewhere: %s", got)
	}
	const credits = `["https://www.openstreetmap.org/copyright", "https://openmaptiles.org/"]` // the map's licences
	if got := c.eval(`[...document.querySelectorAll("a[href]")].map((a) => a.href).filter((h) => !h.startsWith(` + js(srv.URL+"/") + `) && !h.startsWith(location.href) && !` + credits + `.includes(h))`); string(got) != "[]" {
		t.Errorf("links that lead nowhere: %s", got)
	}

	// The node's list blames the other party, and gives a different ledger time.
	again(changes{"/v1/verdicts": func(b []byte) []byte { return bytes.ReplaceAll(b, []byte(`"party": "A"`), []byte(`"party": "B"`)) }})
	c.wait(text("Genuine: 5 verdicts") + " && list.verdicts.size === 5")
	if got := c.eval(`list.verdicts.get(` + js(breach.ID) + `).verdict.party`); string(got) != `"A"` {
		t.Errorf("a breach by A is shown as one by %s", got)
	}

	flip := func(b []byte) []byte { b[len(b)-9] ^= 1; return b }
	fewer := func(b []byte) []byte { return b[:bytes.LastIndex(b, []byte("\u2014"))] }
	elsewhere := func(b []byte) []byte { return regexp.MustCompile(`index \d+`).ReplaceAll(b, []byte("index 0")) }
	of := func(i int) string { return "/v1/verdicts/" + list[i].ID.String() }
	for _, x := range []struct {
		how  changes
		want []string
	}{
		{changes{of(0) + "/entry": flip, of(1) + "/proof": elsewhere, of(2) + "/proof": fewer}, []string{
			"This is not the verdict with this id: it was changed.",
			"The ledger that the nations signed does not have it.",
			"Only 2 of 4 nations signed the ledger, 3 must.",
		}},
		{changes{"/v1/founding": func([]byte) []byte {
			return treatytest.New(5).Founding()
		}}, []string{"Another accord: its fingerprint begins"}},
	} {
		again(x.how)
		for _, s := range x.want {
			c.wait(text(s))
		}
		if got := c.eval("byId('verified').checkVisibility() && list.verdicts.has(" + js(breach.ID) + ")"); string(got) != "false" {
			t.Errorf("%s: it is shown all the same", x.want)
		}
	}

	// The node now serves a shorter ledger than before, which the browser must notice.
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	before := w.Request("GET", "/checkpoint").Body.Bytes()
	w.Finish()
	again(nil)
	c.wait(text("Genuine: 6 verdicts"))
	again(changes{"/checkpoint": func([]byte) []byte { return before }})
	c.wait(text("it is behind, or hides later entries."))
}

// Would catch a page that reports a list as complete although the node has omitted a verdict.
func withheldVerdicts(t *testing.T, c console) {
	w := observetest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Advance(time.Since(w.Now.Std())) // only a recent count makes the page green
	w.Night()
	w.Advance(time.Hour)
	w.Finish()
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	node := &changed{Handler: w.Server.Handler()}
	srv := observetest.Serve(t, node)
	breach := observetest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[1]
	without := func(b []byte) []byte {
		var l view.VerdictList
		if err := json.Unmarshal(b, &l); err != nil {
			t.Error(err)
		}
		l.Verdicts = slices.DeleteFunc(l.Verdicts, func(v view.Verdict) bool { return v.ID == breach.ID })
		return ledgertest.Must(json.Marshal(l))
	}
	c.open(srv.URL + "/verify#fingerprint=" + w.Net.Digest.String())
	c.onEachPage(`self.looks = []; new MutationObserver(() => {
		looks.push(document.getElementById("verification")?.className);
	}).observe(document, { subtree: true, childList: true, attributes: true });`)
	text := func(s string) string {
		return `document.getElementById("verification")?.textContent.includes(` + js(s) + ")"
	}
	c.wait(text("Complete until") + " && " + text(": 5 verdicts in the day before"))
	// A genuine count must lose its green tick once the reader's clock or the checkpoint shows that it is old.
	const look, later = `, drawVerification(), byId("verification").className`, "new Date().getTime() + 4 * 3600_000"
	c.expect("Date.now = () => "+later+look, "stale")
	c.expect("Date.now = () => new Date().getTime()"+look, "whole")
	c.expect("source.latest.time = new Date("+later+").toISOString()"+look, "stale")
	for _, x := range []struct {
		how  map[string]func([]byte) []byte
		want string
	}{
		{
			map[string]func([]byte) []byte{"/v1/verdicts": without},
			"This verdict is in the ledger, but the node is withholding it.",
		},
		{map[string]func([]byte) []byte{"/v1/verdicts": without, "/v1/complete": func(b []byte) []byte {
			return bytes.Replace(b, []byte(`"`+breach.ID.String()+`",`), nil, 1)
		}}, "The node does not show all verdicts that the ledger counts."},
	} {
		node.set(x.how)
		c.open(srv.URL + "/verify")
		c.wait(text(x.want))
		if got := string(c.eval(`document.getElementById("verification").className`)); !strings.Contains(got, "bad") {
			t.Errorf("%s: the page looks %s", x.want, got)
		}
		if got := string(c.eval(`looks.filter((l) => l?.includes("whole")).join()`)); got != `""` {
			t.Errorf("%s: the page was green first: %s", x.want, got)
		}
	}
}

// Would catch a count that forgets a breach which the node omits from its filtered list, a list that misses verdicts
// which fill more than one response, and a page of the node that misquotes a verdict unnoticed.
func recount(t *testing.T, c console) {
	w := observetest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Advance(time.Unix(ledgertest.CosignedAt, 0).Add(-time.Hour).Sub(w.Now.Std()))
	w.Night()
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	root := observetest.Serve(t, http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/verdicts":
			_, _ = rw.Write(bytes.ReplaceAll(w.Request("GET", "/verdicts").Body.Bytes(), []byte("BREACH,B"), []byte("BREACH,A")))
		case r.URL.Query().Has("outcome"):
			_, _ = rw.Write([]byte(`{"verdicts": []}`))
		case r.URL.Path == "/v1/stream":
			rw.WriteHeader(http.StatusServiceUnavailable)
		default:
			w.Server.Handler().ServeHTTP(rw, r)
		}
	})).URL
	c.open(root + "/verify?limit=4#fingerprint=" + w.Net.Digest.String())
	c.shows("Northern side 1 Southern side 1", "Breach by Southern side")
	w.Night()
	c.expect("await catchUp(), list.verdicts.size", 4+5)
	c.open(root + "/events")
	c.shows("Verdicts on this page with checked signatures")
	c.expect("await verifyClaims(), source.refused.size", 0)
	c.open(root + "/verdicts")
	c.shows("it was changed")
}

// Would catch a page that fails silently when it cannot verify, misses a node that withholds verdicts, or lets a link
// change the reader's trusted accord; a node that serves a different page than the program writes; and a page that is
// too large for a slow mobile connection.
func cannotVerify(t *testing.T, c console) {
	w := observetest.New(t)
	w.Night()
	if a := w.Request("GET", "/observer.html"); !bytes.Equal(a.Body.Bytes(), page.Standalone()) || !strings.HasPrefix(a.Header().Get("Content-Disposition"), "attachment") {
		t.Error("the node's page is not the program's, or is not to be saved")
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := z.Write(page.Standalone()); err != nil || z.Close() != nil || packed.Len() > 300<<10 {
		t.Errorf("the saved page has %d bytes when compressed, over 300 KiB: %v", packed.Len(), err)
	}
	if !regexp.MustCompile(`^<!doctype html>\n<html data-saved `).Match(page.Standalone()) || regexp.MustCompile(`<(?:script|link)[^>]* (?:src|href)="/?web/`).Match(page.Standalone()) {
		t.Error("the saved page needs files that it does not have")
	}

	// One of two nodes withholds a verdict. The page comes from the other, and may query both.
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	srv := observetest.Serve(t, w.Server.Handler())
	breach := observetest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[1]
	liar := observetest.Serve(t, &changed{
		Handler: w.Server.Handler(),
		changes: map[string]func([]byte) []byte{"/v1/verdicts": func(b []byte) []byte {
			var l view.VerdictList
			if err := json.Unmarshal(b, &l); err != nil {
				t.Error(err)
			}
			l.Verdicts = slices.DeleteFunc(l.Verdicts, func(v view.Verdict) bool { return v.ID == breach.ID })
			return ledgertest.Must(json.Marshal(l))
		}},
	})
	c.open(srv.URL + "/verify#fingerprint=" + w.Net.Digest.String() + "&other=" + liar.URL)
	c.wait(`document.querySelector(".compare button")`)
	c.eval(`document.querySelector(".compare button").click()`)
	c.wait(`document.body.innerText.includes(` + js(liar.URL+" is withholding a verdict: Breach by Northern side, 1999-12-31") + `)`)

	c.open(srv.URL + "/verify#fingerprint=" + treatytest.New(5).Net.Digest.String())
	c.wait(`document.getElementById("verification")?.textContent.includes("carries a different fingerprint") && source.net?.name === ` + js(w.Net.Digest))

	// Without HTTPS, browsers treat only localhost as a secure context.
	at := strings.Replace(srv.URL, "127.0.0.1", "node.example", 1)
	c.open(at + "/verify")
	c.shows("This page cannot verify anything", "truceline observe --from "+at+" --policy founding.cbor")
}
