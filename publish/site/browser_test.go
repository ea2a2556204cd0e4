package site_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"truceline/internal/browsertest"
	"truceline/publish/ledgertest"
)

func TestMain(m *testing.M) { browsertest.Main(m) }

// console is a tab of the browser.
type console struct {
	t *testing.T
	*browsertest.Browser
	session string
}

// TestInBrowser shares one tab, which takes longer to open than most pages. Each server has its own origin and storage.
func TestInBrowser(t *testing.T) {
	b := browsertest.Open(t)
	session := b.OpenTab()
	b.Call(session, "Page.enable", nil, nil)
	b.Call(session, "Network.enable", nil, nil)
	for _, test := range []struct {
		name string
		run  func(*testing.T, console)
	}{
		{"FiveQuestions", fiveQuestions},
		{"Attacks", attacksOnTheMap},
		{"OldLinks", oldLinks},
		{"Live", liveUpdates},
		{"OperatorsMap", operatorsMap},
		{"Scripts", scripts},
		{"SavedPage", savedPage},
		{"Growth", growingLedger},
		{"Claims", siteClaims},
		{"CannotVerify", cannotVerify},
		{"ChangeOfAccord", changeOfAccord},
		{"UnlinkedAccord", unlinkedAccord},
		{"LyingNode", lyingNode},
		{"LyingNodeReplays", replayingNode},
		{"ReadersMistakes", readersMistakes},
		{"Filters", filtersAgree},
		{"PublicLog", publicLog},
	} {
		t.Run(test.name, func(t *testing.T) {
			c := console{t, b, session}
			c.block(baseMaps)
			c.resize(390, 844)
			test.run(t, c)
		})
	}
}

// baseMaps matches the files whose drawing takes most of a page's time.
const baseMaps = "*/web/basemap.*"

func (c console) block(patterns ...string) {
	c.Call(c.session, "Network.setBlockedURLs", map[string]any{"urls": append([]string{}, patterns...)}, nil)
}

func (c console) resize(width, height int) {
	c.Call(c.session, "Emulation.setDeviceMetricsOverride",
		map[string]any{"width": width, "height": height, "deviceScaleFactor": 1, "mobile": false}, nil)
}

// leave calls act, and waits until another document has loaded.
func (c console) leave(act func()) {
	c.t.Helper()
	c.eval("document.left = true")
	act()
	c.wait("!document.left && document.readyState === 'complete'")
}

func (c console) open(url string) {
	c.t.Helper()
	c.leave(func() { c.Call(c.session, "Page.navigate", map[string]any{"url": url}, nil) })
}

// onEachPage runs a script before every page's own, until the test ends.
func (c console) onEachPage(script string) {
	var added map[string]any
	c.Call(c.session, "Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": script}, &added)
	c.t.Cleanup(func() { c.Call(c.session, "Page.removeScriptToEvaluateOnNewDocument", added, nil) })
}

// eval returns the value of an expression. An exception becomes a string that starts with "!".
func (c console) eval(expression string) json.RawMessage {
	c.t.Helper()
	var out struct {
		Result           struct{ Value json.RawMessage }
		ExceptionDetails json.RawMessage
	}
	c.Call(c.session, "Runtime.evaluate", map[string]any{
		"expression":   "(async () => { try { return " + expression + " } catch (e) { return `!${e}` } })()",
		"awaitPromise": true, "returnByValue": true,
	}, &out)
	if out.ExceptionDetails != nil {
		c.t.Fatalf("%s: %s", expression, out.ExceptionDetails)
	}
	return out.Result.Value
}

func (c console) expect(expression string, want any) {
	c.t.Helper()
	if got := c.eval(expression); !same(got, []byte(js(want))) {
		c.t.Errorf("%s is %s, want %v, at %s", expression, got, want, c.eval("location.href"))
	}
}

// wait waits for up to a minute until an expression is true.
func (c console) wait(expression string) {
	c.t.Helper()
	for end := time.Now().Add(time.Minute); time.Now().Before(end); c.eval("new Promise((r) => setTimeout(r, 40))") {
		if string(c.eval("!!("+expression+")")) == "true" {
			return
		}
	}
	c.t.Fatalf("%s never became true; the page says:\n%s", expression, c.eval("document.body.innerText"))
}

// shows waits until some texts are visible.
func (c console) shows(texts ...string) {
	c.t.Helper()
	for _, text := range texts {
		c.wait(`document.body.innerText.replace(/\s+/g, " ").includes(` + js(text) + ")")
	}
}

// tap clicks the first visible element that matches a selector and contains a text.
func (c console) tap(selector, text string) {
	c.t.Helper()
	element := fmt.Sprintf(`[...document.querySelectorAll(%s)]
		.find((e) => e.checkVisibility() && e.textContent.includes(%s))`,
		js(selector), js(text))
	c.wait(element)
	var at struct{ X, Y, Width, Height float64 }
	box := c.eval(`((e) => (e.scrollIntoView({ block: "center" }), e.getClientRects()[0].toJSON()))(` + element + ")")
	if err := json.Unmarshal(box, &at); err != nil {
		c.t.Fatal(err)
	}
	for _, kind := range []string{"mousePressed", "mouseReleased"} {
		c.Call(c.session, "Input.dispatchMouseEvent", map[string]any{
			"type": kind, "x": at.X + at.Width/2, "y": at.Y + at.Height/2, "button": "left", "clickCount": 1,
		}, nil)
	}
}

// follow is like tap, for an element that opens a page. That page must fit the screen.
func (c console) follow(selector, text string) {
	c.t.Helper()
	c.leave(func() { c.tap(selector, text) })
	c.expect("document.documentElement.scrollWidth <= innerWidth", true)
}

// fill taps a field and types a text.
func (c console) fill(name, text string) {
	c.t.Helper()
	c.tap("[name="+name+"]", "")
	c.Call(c.session, "Input.insertText", map[string]any{"text": text}, nil)
}

// checkAccessibility fails on serious findings of axe-core, which .ci/run installs.
func (c console) checkAccessibility() {
	c.t.Helper()
	axe, err := os.ReadFile(filepath.Join(os.Getenv("TRUCELINE_NPM"), "node_modules/axe-core/axe.min.js"))
	if err != nil {
		c.t.Log("accessibility is not checked: TRUCELINE_NPM has no axe-core")
		return
	}
	c.Call(c.session, "Runtime.evaluate", map[string]any{"expression": string(axe) + ";0"}, nil)
	c.expect(`(await axe.run({ resultTypes: ["violations"] })).violations.filter((v) => /serious|critical/.test(v.impact))
		.map((v) => v.id + " at " + v.nodes.map((n) => n.target).slice(0, 5)).join()`, "")
}

// js writes a value as JavaScript.
func js(v any) string {
	if b, ok := v.([]byte); ok {
		return "Uint8Array.from(atob(" + js(bytes64(b)) + "), (c) => c.charCodeAt(0))"
	}
	return string(ledgertest.Must(json.Marshal(v)))
}
