package site_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/internal/liar"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/site"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A busy day is verified from the public log alone, with progress. The full set logs how long that takes.
func publicLog(t *testing.T, c console) {
	verdicts := 10
	if fullset.On() && !testing.Short() {
		verdicts = 5000
	}
	w := apitest.NewWith(t, ledgertest.Inquiring(true))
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
	srv := apitest.Serve(t, w.Server.Handler())
	c.onEachPage(`self.sawProgress = false;
		new MutationObserver(() => { sawProgress ||= !!document.querySelector("progress"); }).observe(document, { subtree: true, childList: true });`)
	link, begin := savePage(t)+"#fingerprint="+w.Net.Digest.String()+"&node="+srv.URL, time.Now()
	c.open(link)
	defer c.forget()
	c.wait(panel + ` === "whole"`)
	t.Logf("%d verdicts in %s", verdicts, time.Since(begin))
	c.shows(fmt.Sprintf(": %d verdicts", verdicts), fmt.Sprintf("Southern side %d", verdicts))
	c.expect("sawProgress", true)
}

// changing returns a lie that alters the bodies of some routes.
func changing(changes map[string]func([]byte) []byte) liar.Lie {
	return func(uri string, a liar.Answer) liar.Answer {
		if path, _, _ := strings.Cut(uri, "?"); changes[path] != nil {
			a.Body = changes[path](a.Body)
		}
		return a
	}
}

// Would catch a saved page that loads a local file or contacts a third party, or that does not
// explain a failed verification.
func savedPage(t *testing.T, c console) {
	w := apitest.New(t)
	w.Night()
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	node := &liar.Proxy{Node: w.Server.Handler()}
	srv := apitest.Serve(t, node)
	breach := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[1]
	text := func(s string) string { return "document.body.innerText.includes(" + js(s) + ")" }
	page := savePage(t)
	defer c.forget()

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
		node.Tell(changing(how))
		c.open(link)
	}

	again(nil)
	c.shows("Genuine: 5 verdicts", "Not yet counted") // rules 0 have no hourly counts
	c.tap("#later summary", "Breach by Northern side")
	c.shows("The node says: Place:")
	if got := c.eval(`performance.getEntriesByType("resource").map((r) => r.name).filter((n) => !n.startsWith(` + js(srv.URL+"/") + `))`); string(got) != "[]" {
		t.Errorf("the saved page asks elsewhere: %s", got)
	}
	const credits = `["https://www.openstreetmap.org/copyright", "https://openmaptiles.org/"]` // the map's licences
	if got := c.eval(`[...document.querySelectorAll("a[href]")].map((a) => a.href).filter((h) => !h.startsWith(` + js(srv.URL+"/") + `) && !h.startsWith(location.href) && !` + credits + `.includes(h))`); string(got) != "[]" {
		t.Errorf("links that lead nowhere: %s", got)
	}

	of := "/v1/verdicts/" + breach.ID.String()
	flip := func(b []byte) []byte { b[len(b)-9] ^= 1; return b }
	fewer := func(b []byte) []byte { return b[:bytes.LastIndex(b, []byte("\u2014"))] }
	elsewhere := func(b []byte) []byte { return regexp.MustCompile(`"index": \d+`).ReplaceAll(b, []byte(`"index": 0`)) }
	omit := func(b []byte) []byte { return regexp.MustCompile(`(?s)\[.*\]`).ReplaceAll(b, []byte("[]")) }
	for want, how := range map[string]changes{
		"The ledger that the nations signed does not have it.": {"/v1/entries/latest": elsewhere},
		"Only 2 of 4 nations signed the ledger, 3 must.":       {"/checkpoint": fewer},
		"Another accord: its fingerprint begins": {
			"/v1/founding": func([]byte) []byte { return treatytest.New(5).Founding() },
		},
	} {
		again(how)
		c.shows(want)
		c.expect("byId('verified').checkVisibility()", false)
	}
	node.Tell(changing(changes{"/v1/entries/latest": omit, of + "/entry": flip}))
	c.open(page + "?lang=en#" + breach.ID.String())
	c.shows("This is not the verdict with this id: it was changed.")

	// The node now serves a shorter ledger than before, which the browser must notice.
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	before := w.Request("GET", "/checkpoint").Body.Bytes()
	w.Finish()
	again(nil)
	c.wait(text("Genuine: 6 verdicts"))
	again(changes{"/checkpoint": func([]byte) []byte { return before }})
	c.wait(text("it is behind, or hides later entries."))
}

// Would catch an open page that misses new verdicts or counts, that counts a verdict before the ledger does, that
// keeps its green tick on an old count, or that cannot reach older verdicts.
func growingLedger(t *testing.T, c console) {
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	now := midHour()
	advanceTo(w, now.Add(-40*time.Hour))
	w.Night()
	advanceTo(w, now.Add(-25*time.Hour))
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.2, 37.9), treaty.Hash{})
	advanceTo(w, now.Add(-23*time.Hour))
	w.Night()
	advanceTo(w, now)
	c.open(apitest.Serve(t, w.Server.Handler()).URL + "/verify?limit=4#fingerprint=" + w.Net.Digest.String())
	c.shows(": 6 verdicts", "Northern side 2 Southern side 1")

	w.Judge(treaty.Breach, "B", ledgertest.Place(47.9, 38.05), treaty.Hash{})
	w.Withdraw(w.Net.VerdictEntry(apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[1].Verdict))
	w.Finish()
	c.shows(": 6 verdicts", "Northern side 2 Southern side 1", "Not yet counted: WITHDRAWN")
	advanceTo(w, now.Add(time.Hour+time.Minute))
	c.eval("await verifyLedger()")
	c.shows(": 7 verdicts", "Northern side 0 Southern side 2")
	c.expect(`byId("uncounted").hidden`, true)
	c.tap("#older", "")
	c.wait(`byId("list").children.length === 7`)
	c.tap("#older", "")
	c.shows(": 13 verdicts", "Northern side 2 Southern side 3")

	// A genuine count must lose its green tick once the reader's clock or the checkpoint shows that it is old.
	const look, later = `, drawVerification(), ` + panel, "new Date().getTime() + 5 * 3600_000"
	c.expect("Date.now = () => "+later+look, "stale")
	c.expect("Date.now = () => new Date().getTime()"+look, "whole")
	c.expect("shown.checkpoint.time = new Date("+later+").toISOString()"+look, "stale")
}

// Would catch a filter that selects other verdicts in the browser than on the node, and an invalid one that makes a
// party look innocent.
func filtersAgree(t *testing.T, c console) {
	w := apitest.NewWith(t, ledgertest.Inquiring(false))
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	w.Night()
	w.Withdraw(w.Net.VerdictEntry(apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[1].Verdict))
	day, moment := w.Now.Date(), w.Now.Add(-4*time.Second).String()
	w.Decide(w.OpenInquiry(w.AreaRequest()), treaty.Breach, "A")
	w.Finish()
	c.open(apitest.Serve(t, w.Server.Handler()).URL + "/verify?party=C&from=" + day + "#fingerprint=" + w.Net.Digest.String())
	c.shows("This filter is invalid, and is not applied: party=C")
	c.wait("allShown().length === 7")
	for query := range strings.FieldsSeq(`party=A origin=B origin=outside clause=1 clause=1.2 outcome=INCONCLUSIVE
		outcome=WITHDRAWN basis=inquiry basis=measured&party=A bbox=37.85,47.9,38.06,48.013 bbox=38,40,-170,50
		near=48.012,37.9,0.3 near=48.012,37.9,9 until=` + day + " from=" + moment + " until=" + moment) {
		want := []treaty.Hash{}
		for _, v := range apitest.Get[view.VerdictList](t, w, "/v1/verdicts?"+query, 200).Verdicts {
			want = append(want, v.ID)
		}
		c.expect("allShown().filter(parseFilter("+js(query)+").matches).map((v) => v.id)", want)
	}
}

// Would catch a page of the node that misquotes a verdict unnoticed.
func siteClaims(t *testing.T, c console) {
	w := apitest.New(t)
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	w.Night()
	node := &liar.Proxy{Node: w.Server.Handler()}
	node.Tell(changing(map[string]func([]byte) []byte{
		"/verdicts": func(b []byte) []byte { return bytes.ReplaceAll(b, []byte("BREACH,B"), []byte("BREACH,A")) },
	}))
	root := apitest.Serve(t, node).URL
	c.open(root + "/verify#fingerprint=" + w.Net.Digest.String())
	c.shows("Genuine: 5 verdicts")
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
	w := apitest.New(t)
	w.Night()
	if a := w.Request("GET", "/observer.html"); !bytes.Equal(a.Body.Bytes(), site.Standalone()) || !strings.HasPrefix(a.Header().Get("Content-Disposition"), "attachment") {
		t.Error("the node's page is not the program's, or is not to be saved")
	}
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	if _, err := z.Write(site.Standalone()); err != nil || z.Close() != nil || packed.Len() > 300<<10 {
		t.Errorf("the saved page has %d bytes when compressed, over 300 KiB: %v", packed.Len(), err)
	}
	if !regexp.MustCompile(`^<!doctype html>\n<html data-saved `).Match(site.Standalone()) || regexp.MustCompile(`<(?:script|link)[^>]* (?:src|href)="/?web/`).Match(site.Standalone()) {
		t.Error("the saved page needs files that it does not have")
	}

	// One of two nodes withholds a verdict. The page comes from the other, and may query both.
	w.Config.Founding = w.Fixture.Founding()
	w.Restart()
	srv := apitest.Serve(t, w.Server.Handler())
	withholding := &liar.Proxy{Node: w.Server.Handler()}
	withholding.Tell(liar.Known["the bundles omit B"])
	other := apitest.Serve(t, withholding)
	c.open(srv.URL + "/verify#fingerprint=" + w.Net.Digest.String() + "&other=" + other.URL)
	c.wait(`document.querySelector(".compare button")`)
	c.eval(`document.querySelector(".compare button").click()`)
	c.wait(`document.body.innerText.includes(` + js(other.URL+" is withholding a verdict: Breach by Southern side, 1999-12-31") + `)`)

	c.open(srv.URL + "/verify#fingerprint=" + treatytest.New(5).Net.Digest.String())
	c.wait(`document.getElementById("verification")?.textContent.includes("carries a different fingerprint") && network?.accord === ` + js(w.Net.Digest))

	// Without HTTPS, browsers treat only localhost as a secure context.
	at := strings.Replace(srv.URL, "127.0.0.1", "node.example", 1)
	c.open(at + "/verify")
	c.shows("This page cannot verify anything", "truceline observe --from "+at+" --policy founding.cbor")
}

// Would catch a page that blames the node for the reader's typing or connection, and one that refuses a short id.
func readersMistakes(t *testing.T, c console) {
	w := apitest.New(t)
	w.Night()
	root, right, file := serve(t, w), w.Net.Digest.String(), savePage(t)
	visit := func(fingerprint, node string, texts ...string) {
		t.Helper()
		c.forget()
		c.open(file + "#fingerprint=" + fingerprint + "&node=" + node)
		c.shows(texts...)
		c.expect(`document.body.innerText.includes("failed verification")`, false)
	}
	defer c.forget()
	mistyped := w.Net.Digest
	mistyped[20] ^= 1
	visit(mistyped.String(), root, "Check the fingerprint", right[40:44]+", yours", mistyped.String()[40:44]+".")
	visit(right, root+"/ceasefire", "Check the fingerprint and the address", "no founding document at "+root)
	visit(right, apitest.Serve(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Access-Control-Allow-Origin", "*")
		fmt.Fprint(w, "<!doctype html><p>Log in to the hotel's Wi-Fi")
	})).URL, "Check your connection")
	visit(right, root+"/verify/", "Genuine: 5 verdicts")
	id := apitest.Get[view.VerdictList](t, w, "/v1/verdicts", 200).Verdicts[1].ID
	c.eval("location.hash = " + js(id.Short()))
	c.wait(`document.querySelector("#linked details")?.dataset.id === ` + js(id))
}
