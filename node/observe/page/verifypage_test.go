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
	"truceline/node/observe/report"
	"truceline/node/observe/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A slow phone verifies that a busy day is complete, from the public log alone.
func TestPageVerifiesPublicLog(t *testing.T) {
	fullset.InCI(t)
	verdicts, slowdown := 300, 1
	if fullset.On() {
		verdicts, slowdown = 10_000, 4 // a phone's processor
	}
	w := observetest.NewWith(t, treatytest.NewWith(4, treatytest.Findings))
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
	c := openConsole(t, "about:blank#")
	c.Call(c.session, "Emulation.setCPUThrottlingRate", map[string]any{"rate": slowdown}, nil)
	begin := time.Now()
	c.open(srv.URL + "/#fingerprint=" + w.Net.Digest.String())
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
	if change == nil {
		c.Handler.ServeHTTP(w, r)
		return
	}
	rec := httptest.NewRecorder()
	r.Header.Del("If-None-Match") // who changes an answer does not say that it is the same as before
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

// Would catch a saved page that asks its own disk or somebody else for anything, that shows what the node says where
// the nations signed something else, and one that does not say what is wrong.
func TestSavedPage(t *testing.T) {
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

	c := openConsole(t, page)
	c.Call(c.session, "Network.enable", map[string]any{}, nil)
	c.Call(c.session, "Network.setCacheDisabled", map[string]any{"cacheDisabled": true}, nil)
	c.wait(text("Verify what a node shows"))
	if got := c.eval("document.querySelector('main').checkVisibility()"); string(got) != "false" {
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
		c.open("about:blank#")
		c.open(link)
	}

	again(nil)
	c.wait(text("Genuine: 5 verdicts") + " && " + text("Live"))
	if got := c.eval(`performance.getEntriesByType("resource").map((r) => r.name).filter((n) => !n.startsWith(` + js(srv.URL+"/") + `))`); string(got) != "[]" {
		t.Errorf("the saved page asks elsewhere: %s", got)
	}
	const credits = `["https://www.openstreetmap.org/copyright", "https://openmaptiles.org/"]` // the map's licences
	if got := c.eval(`[...document.querySelectorAll("a[href]")].map((a) => a.href).filter((h) => !h.startsWith(` + js(srv.URL+"/") + `) && !h.includes("#") && !` + credits + `.includes(h))`); string(got) != "[]" {
		t.Errorf("links that lead nowhere: %s", got)
	}

	// The list says that the other party broke the accord, and names another ledger time.
	again(changes{"/v1/verdicts": func(b []byte) []byte { return bytes.ReplaceAll(b, []byte(`"party": "A"`), []byte(`"party": "B"`)) }})
	c.wait(text("Genuine: 5 verdicts") + " && state.verdicts.size === 5")
	if got := c.eval(`state.verdicts.get(` + js(breach.ID) + `).verdict.party`); string(got) != `"A"` {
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
		if got := c.eval("document.querySelector('main').checkVisibility() && state.verdicts.has(" + js(breach.ID) + ")"); string(got) != "false" {
			t.Errorf("%s: it is shown all the same", x.want)
		}
	}

	// A node that shows less than it did before: this browser remembers.
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	before := w.Request("GET", "/checkpoint").Body.Bytes()
	w.Finish()
	again(nil)
	c.wait(text("Genuine: 6 verdicts"))
	again(changes{"/checkpoint": func([]byte) []byte { return before }})
	c.wait(text("it is behind, or hides later entries."))
}

// Would catch a page that calls a list complete from which its node leaves a verdict out.
func TestPageKnowsWhatIsMissing(t *testing.T) {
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
	c := openConsole(t, srv.URL+"/#fingerprint="+w.Net.Digest.String())
	c.Call(c.session, "Page.enable", map[string]any{}, nil)
	c.Call(c.session, "Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": `self.looks = []; new MutationObserver(() => {
		looks.push(document.getElementById("verification")?.className);
	}).observe(document, { subtree: true, childList: true, attributes: true });`}, nil)
	text := func(s string) string {
		return `document.getElementById("verification")?.textContent.includes(` + js(s) + ")"
	}
	c.wait(text("Complete until") + " && " + text(": 5 verdicts in the day before"))
	for _, x := range []struct {
		how  map[string]func([]byte) []byte
		want string
	}{
		{
			map[string]func([]byte) []byte{"/v1/verdicts": without},
			"The node keeps this verdict back: the ledger has it.",
		},
		{map[string]func([]byte) []byte{"/v1/verdicts": without, "/v1/complete": func(b []byte) []byte {
			return bytes.Replace(b, []byte(`"`+breach.ID.String()+`",`), nil, 1)
		}}, "The node does not show all verdicts that the ledger counts."},
	} {
		node.set(x.how)
		c.open("about:blank#")
		c.open(srv.URL + "/")
		c.wait(text(x.want))
		if got := string(c.eval(`document.getElementById("verification").className`)); !strings.Contains(got, "bad") {
			t.Errorf("%s: the page looks %s", x.want, got)
		}
		if got := string(c.eval(`looks.filter((l) => l?.includes("whole")).join()`)); got != `""` {
			t.Errorf("%s: the page was green first: %s", x.want, got)
		}
	}
}

// Would catch a verifying page that believes the node's count, or its version of a verdict, or that forgets a
// breach which the node leaves out where it is asked for breaches alone.
func TestPageCountsForItself(t *testing.T) {
	w := observetest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Advance(time.Unix(ledgertest.CosignedAt, 0).Add(-time.Hour).Sub(w.Now.Std()))
	w.Night()
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	lie := observetest.Get[report.Front](t, w, "/v1/today", 200)
	lie.Days[report.FrontDays-1], lie.Kinds = [2]int{50, 0}, []report.KindCount{{Kind: "drone", Counts: [2]int{50, 0}}}
	for i := range lie.Latest {
		lie.Latest[i].Party = "A"
	}
	liar := http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/v1/today":
			_, _ = rw.Write(ledgertest.Must(json.Marshal(lie)))
		case r.URL.Query().Has("outcome"):
			_, _ = rw.Write([]byte(`{"verdicts": []}`))
		default:
			w.Server.Handler().ServeHTTP(rw, r)
		}
	})
	p := openPageOf(t, w, liar, "/?lang=en#fingerprint="+w.Net.Digest.String())
	got := textOf(t, p.shows(">Live<", `class="leaflet-tile`, `class="count side-1"`))
	for _, want := range []string{"2 breaches today", "A Northern side 1 B Southern side 1", "Artillery by Southern side"} {
		if !strings.Contains(got, want) {
			t.Errorf("the page lacks %q: %s", want, got)
		}
	}
}

// A node shows a genuine hourly count that is old. Would catch a green tick for it, when either the checkpoint or the
// reader's clock shows its age.
func TestOldCountIsNotGreen(t *testing.T) {
	for name, x := range map[string]struct {
		countAfterCheckpoint, clockAfterCount time.Duration
		want                                  string
	}{
		"recent":               {-10 * time.Minute, 10 * time.Minute, "whole"},
		"old by the clock":     {-10 * time.Minute, 3 * time.Hour, "stale"},
		"old by the signature": {-3 * time.Hour, 10 * time.Minute, "stale"},
	} {
		t.Run(name, func(t *testing.T) {
			w := observetest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
			w.Advance(time.Unix(ledgertest.CosignedAt, 0).Add(x.countAfterCheckpoint).Sub(w.Now.Std()))
			w.Finish()
			w.Config.Founding = w.Fixture.Founding()
			w.Restart()
			srv := observetest.Serve(t, w.Server.Handler())
			c := openConsole(t, "about:blank#")
			c.Call(c.session, "Page.enable", map[string]any{}, nil)
			clock := "Date.now = () => " + js(w.Now.Std().Add(x.clockAfterCount).UnixMilli())
			c.Call(c.session, "Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": clock}, nil)
			c.open(srv.URL + "/#fingerprint=" + w.Net.Digest.String())
			c.wait(`document.querySelector("#verification.whole, #verification.stale")`)
			if got := string(c.eval(`document.getElementById("verification").classList[1]`)); got != js(x.want) {
				t.Errorf("the page looks %s, want %s", got, x.want)
			}
		})
	}
}

// Would catch a page that says nothing where it cannot verify, one that cannot tell a node that keeps verdicts back,
// one that lets a link change whom its reader trusts, a node that sends another page than the program writes, and one
// that has grown too large for a phone far from a city.
func TestPageThatCannotVerify(t *testing.T) {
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
	if !regexp.MustCompile(`^<!doctype html>\n<html data-saved `).Match(page.Standalone()) || regexp.MustCompile(`<(?:script|link)[^>]* (?:src|href)="/web/`).Match(page.Standalone()) {
		t.Error("the saved page needs files that it does not have")
	}

	// Two nodes, one of which keeps a verdict back. The page comes from the other, and may ask both.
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
	c := openConsole(t, srv.URL+"/#fingerprint="+w.Net.Digest.String()+"&other="+liar.URL)
	c.wait(`document.querySelector(".compare button")`)
	c.eval(`document.querySelector(".compare button").click()`)
	c.wait(`document.getElementById("verification").textContent.includes(` + js(liar.URL+" keeps back a verdict: Breach by Northern side, 1999-12-31") + `)`)

	c.open("about:blank#")
	c.open(srv.URL + "/#fingerprint=" + treatytest.New(5).Net.Digest.String())
	c.wait(`document.getElementById("verification")?.textContent.includes("The link brings another fingerprint") && source.net?.name === ` + js(w.Net.Digest))

	// browsers trust this machine's own pages, and no others without https
	at := strings.Replace(srv.URL, "127.0.0.1", "node.example", 1)
	c.open(at)
	c.wait(`document.getElementById("verification")`)
	if got := string(c.eval(`document.getElementById("verification").textContent`)); !strings.Contains(got, "Not verified: ") || !strings.Contains(got, "truceline observe --from "+at+" --policy founding.cbor") {
		t.Errorf("the page says %s", got)
	}
}
