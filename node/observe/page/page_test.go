package page_test

import (
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"truceline/internal/browsertest"
	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// TestServePage serves the page for a person to look at: TRUCELINE_LOOK=127.0.0.1:8099.
func TestServePage(t *testing.T) {
	addr := os.Getenv("TRUCELINE_LOOK")
	if addr == "" {
		t.Skip("set TRUCELINE_LOOK to an address to look at the page")
	}
	w := observetest.NewWith(t, treatytest.NewWith(4, treatytest.Consulting))
	w.Night()
	consult(w, t)
	hs := w.Server.HTTPServer(w.Server.Handler())
	hs.Addr = addr
	t.Log(hs.ListenAndServe())
}

// browse opens the page in a browser, waits up to 20 s for the wanted texts, and returns the rendered document.
// TRUCELINE_SHOTS names a folder for screenshots.
func browse(t *testing.T, w *observetest.World, wanted ...string) string {
	t.Helper()
	return browseAt(t, w, "/", wanted...)
}

func browseAt(t *testing.T, w *observetest.World, path string, wanted ...string) string {
	t.Helper()
	return openPage(t, w, path).shows(wanted...)
}

// tab is a page that a reader uses.
type tab struct {
	t       *testing.T
	browser *browsertest.Browser
	session string
}

// openPage opens a page of the server in a real browser.
func openPage(t *testing.T, w *observetest.World, path string) *tab {
	t.Helper()
	return openPageOf(t, w, w.Server.Handler(), path)
}

// openPageOf is like openPage, for a handler that wraps the server.
func openPageOf(t *testing.T, w *observetest.World, h http.Handler, path string) *tab {
	t.Helper()
	srv := observetest.Serve(t, h)
	b := browsertest.Open(t)
	p := &tab{t, b, b.OpenTab()}
	b.Call(p.session, "Page.navigate", map[string]any{"url": srv.URL + path}, nil)
	return p
}

// run evaluates a script in the page, awaits its promise and returns the resulting string.
func (p *tab) run(script string) string {
	p.t.Helper()
	var answer struct{ Result struct{ Value string } }
	p.browser.Call(p.session, "Runtime.evaluate", map[string]any{"expression": script, "awaitPromise": true}, &answer)
	return answer.Result.Value
}

// resize gives the tab the size of a screen.
func (p *tab) resize(width, height int) {
	p.browser.Call(p.session, "Emulation.setDeviceMetricsOverride",
		map[string]any{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600}, nil)
}

// checkAccessibility fails on serious findings of axe-core, which .ci/run installs.
func (p *tab) checkAccessibility() {
	p.t.Helper()
	axe, err := os.ReadFile(filepath.Join(os.Getenv("TRUCELINE_NPM"), "node_modules/axe-core/axe.min.js"))
	if err != nil {
		p.t.Log("accessibility is not checked: TRUCELINE_NPM has no axe-core")
		return
	}
	p.run(string(axe) + `;""`)
	found := p.run(`axe.run().then((r) => "found:" + r.violations.filter((v) => ["serious", "critical"].includes(v.impact))
		.map((v) => v.id + " at " + v.nodes.map((n) => n.target).slice(0, 5)).join("; "))`)
	if found != "found:" {
		p.t.Errorf("axe-core %s", found)
	}
}

// press presses and releases a key.
func (p *tab) press(key string, code int) {
	p.t.Helper()
	for _, kind := range []string{"keyDown", "keyUp"} {
		text := map[string]string{"keyDownEnter": "\r"}[kind+key]
		p.browser.Call(p.session, "Input.dispatchKeyEvent",
			map[string]any{"type": kind, "key": key, "windowsVirtualKeyCode": code, "text": text}, nil)
	}
}

// shows waits up to 20 s for the wanted texts, and returns the document.
func (p *tab) shows(wanted ...string) (document string) {
	p.t.Helper()
	missing := wanted
	for end := time.Now().Add(20 * time.Second); len(missing) > 0 && time.Now().Before(end); {
		document = p.run("new Promise((r) => setTimeout(() => r(document.documentElement.outerHTML), 100))")
		missing = slices.DeleteFunc(slices.Clone(wanted), func(s string) bool { return strings.Contains(document, s) })
	}
	for _, s := range missing {
		p.t.Errorf("the page has no %q", s)
	}
	if dir := os.Getenv("TRUCELINE_SHOTS"); dir != "" {
		var shot struct{ Data []byte }
		width := p.run("new Promise((r) => setTimeout(() => r(String(innerWidth)), 1500))") // for the tiles
		p.browser.Call(p.session, "Page.captureScreenshot", nil, &shot)
		if err := os.WriteFile(filepath.Join(dir, p.t.Name()+"-"+width+".png"), shot.Data, 0o644); err != nil {
			p.t.Error(err)
		}
	}
	return document
}

// strips adds a band on each party's side and one on both, as accord init --pack line does.
func strips(a *treaty.Accord) {
	a.Zones = []treaty.Zone{
		{
			ID: "buffer", Name: "Buffer", Kind: treaty.ZoneBuffer, Band: &treaty.Band{ToMm: 500_000},
			From: treatytest.Founded,
		},
		{
			ID: "strip-a", Name: "North strip", Kind: treaty.ZoneWithdrawal, Party: "A",
			Band: &treaty.Band{FromMm: 500_000, ToMm: 3_000_000}, From: treatytest.Founded,
		},
		{
			ID: "strip-b", Name: "South strip", Kind: treaty.ZoneWithdrawal, Party: "B",
			Band: &treaty.Band{FromMm: 500_000, ToMm: 5_000_000}, From: treatytest.Founded,
		},
	}
}

// Would catch a script that fails on a zone without a ring.
func TestPageBands(t *testing.T) {
	w := observetest.NewWith(t, treatytest.NewWith(4, strips))
	w.Night()
	dom := browse(t, w, `id="inner-front-map-0-0"`, "North strip: withdrawal zone, 0.5 to 3 km from the line, binds Northern side", "Likelihood", `class="mark BREACH`, ">Live<")
	if n := strings.Count(dom, `class="strip side-`); n != 2*3 {
		t.Errorf("%d strips are drawn, want 3 on each map", n)
	}
}

// Before anything is FINAL there is no ledger time. Would catch a page that shows no network then, and no warning.
func TestPageBeforeFinal(t *testing.T) {
	w := observetest.New(t)
	w.Now, w.Problem = 0, "no quorum is connected"
	browse(t, w, "This node says: no quorum is connected.", "<dd>none yet</dd>", "Nation DNK (missing)")
}

// A nation that attests after the verdict has not been silent. Would catch a page that says so, and one that rounds
// a number otherwise than the nations' own summary does.
func TestPageLate(t *testing.T) {
	w := observetest.New(t)
	w.Judge(treaty.NoBreach, "", treaty.Position{LatE7: 48_0517089, LonE7: 38_1234567}, treaty.Hash{})
	w.Finish()
	dom := browse(t, w, `Had not answered yet when it was decided</h3><div id="missing"><ul class="nations"><li title="DNK">Nation DNK: agreed later</li>`)
	if strings.Count(dom, "98.7 %") != 2 || !strings.Contains(dom, "<dd>48.05170 N 38.12345 E,") ||
		!strings.Contains(dom, "explosion at 48.05170 N 38.12345 E,") {
		t.Error("the page and the nations' summary show different numbers for one verdict")
	}
}

// Would catch a page that misses verdicts after a disconnection, if they fill more than one response.
func TestPageMissesNothing(t *testing.T) {
	w := observetest.New(t)
	w.Night()
	all, late := http.NewServeMux(), sync.OnceFunc(func() {
		for range 100 + 20 {
			w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
		}
		w.Finish()
	})
	all.HandleFunc("/", func(rw http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/stream" {
			late()
		}
		w.Server.Handler().ServeHTTP(rw, r)
	})
	openPageOf(t, w, all, "/").shows(`id="count" class="quiet">125<`)
}

// Would catch a list whose newest line on an event is INCONCLUSIVE, with nothing beside it, while a breach stands.
func TestPageEarlierStands(t *testing.T) {
	w := observetest.New(t)
	first := w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	w.Judge(treaty.Inconclusive, "", ledgertest.Place(48.012, 37.9), first.ID)
	w.Finish()
	browse(t, w, `<span class="tag">EARLIER STANDS</span>`)
}

func TestMain(m *testing.M) { browsertest.Main(m) }
