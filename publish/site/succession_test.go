package site_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"truceline/internal/liar"
	"truceline/publish/accordmux"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/site"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// succession is a node with an accord and its successor, behind a proxy.
type succession struct {
	old, next *apitest.World
	proxy     *liar.Proxy
	address   string
	file      string // the URL of the saved page
}

// newSuccession returns a node whose first accord has six verdicts, and has not chosen its successor yet. That
// successor will take over at the given time.
func newSuccession(t *testing.T, change time.Time) *succession {
	old := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Inquiring(a)
		a.Policy.Rules = treaty.DefaultRules
	}))
	next := apitest.NewWith(t, treatytest.NextOf(old.Fixture, treaty.TimeOf(change), old.Net.Nations(), nil))
	old.Config.Later = func() []*index.Index { return []*index.Index{next.Server.Index} }
	for _, w := range []*apitest.World{old, next} {
		w.Config.Founding = w.Fixture.Founding()
		w.Restart()
	}
	s := &succession{old: old, next: next, file: savePage(t)}
	s.proxy = &liar.Proxy{Node: &accordmux.Mux{
		Digest: next.Net.Digest, Own: next.Server.Handler(),
		Others: func() []accordmux.Accord {
			return []accordmux.Accord{{
				Digest: old.Net.Digest, Handler: old.Server.Handler(),
				WhileOpen: func(serve func()) bool { serve(); return true },
			}}
		},
	}}
	s.address = apitest.Serve(t, s.proxy).URL
	advanceTo(old, change.Add(-72*time.Hour))
	old.Judge(treaty.Breach, "A", ledgertest.Place(48.2, 37.9), treaty.Hash{})
	old.Night()
	return s
}

// choose makes the first accord's ledger name the successor.
func (s *succession) choose() {
	for _, nation := range s.old.Net.Nations() {
		s.old.Submit(nation, &treaty.Support{Accord: s.next.Net.Digest, From: s.next.Net.Accord.Founded})
	}
	s.old.Finish()
}

// link returns the saved page's address with an accord's fingerprint.
func (s *succession) link(trusted *apitest.World) string {
	return s.file + "#fingerprint=" + trusted.Net.Digest.String() + "&node=" + s.address
}

// midHour returns the middle of the next hour. A count of that time is recent, and no other count follows within minutes.
func midHour() time.Time { return time.Now().Truncate(time.Hour).Add(90 * time.Minute) }

// advanceTo lets time pass until the ledger's time is `at`. In a new hour the ledger then counts its entries.
func advanceTo(w *apitest.World, at time.Time) {
	w.Advance(at.Sub(w.Now.Std()))
	w.Finish()
}

// savePage writes the saved page, and returns its URL.
func savePage(t *testing.T) string {
	file := filepath.Join(t.TempDir(), "a page.html")
	if err := os.WriteFile(file, site.Standalone(), 0o644); err != nil {
		t.Fatal(err)
	}
	return "file://" + strings.ReplaceAll(file, " ", "%20")
}

// forget clears what the browser has stored for the page, and keeps the open page from storing more.
func (c console) forget() {
	c.eval("localStorage.clear(), Storage.prototype.setItem = () => {}")
}

const panel = `document.getElementById("verification")?.className`

// Would catch a page that takes an honest change of accord for an attack, that stays green on a replaced ledger, or
// that is silent about the other accord's verdicts; and a link that changes the reader's trusted accord.
func changeOfAccord(t *testing.T, c console) {
	now := midHour()
	s := newSuccession(t, now.Add(10*time.Minute))
	old, next := s.old.Net.Digest.String(), s.next.Net.Digest.String()
	breach := s.old.Publish()
	s.choose()
	advanceTo(s.old, now.Add(-30*time.Hour))
	s.old.Judge(treaty.Breach, "B", ledgertest.Place(47.9, 38.05), treaty.Hash{})
	late := s.old.Publish()
	advanceTo(s.old, now)
	advanceTo(s.next, now.Add(9*time.Minute)) // the successor's ledger starts before it takes over
	shows := func(accord, state string, texts ...string) {
		t.Helper()
		c.wait("network?.accord === " + js(accord) + " && " + panel + " === " + js(state))
		c.shows(texts...)
	}

	// The page is open during the change.
	c.open(s.link(s.old))
	defer c.forget()
	shows(old, "whole", "Accord "+next[:16]+" will replace this one")
	afterChange := "Date.now = () => " + js(now.Add(20*time.Minute).UnixMilli())
	c.onEachPage(afterChange)
	c.leave(func() { c.eval(afterChange + ", void verifyLedger()") })
	shows(next, "genuine", "link it to your accord, "+old[:16], "verify them under accord "+old[:16])
	advanceTo(s.next, now.Add(71*time.Minute))
	s.next.Withdraw(s.old.Net.VerdictEntry(late.Verdict))
	withdrawal := s.next.Publish()

	// Each fingerprint leads to the other accord's ledger, and to its verdicts.
	c.forget()
	c.open(s.link(s.next))
	shows(next, "whole", ": 0 verdicts", "Not yet counted: 1")
	c.follow("#accords a", "Verdicts on earlier acts")
	shows(old, "ended", ": 1 verdict", "Southern side 1", "Accord "+next[:16]+" replaced this one",
		"The node says: Verdict "+withdrawal.ID.String()[:12])
	c.follow("#list .said a", "has withdrawn")
	shows(next, "whole")
	c.wait(`document.querySelector("#linked details")?.dataset.id === ` + js(withdrawal.ID))
	c.open(s.file + "#" + breach.ID.String())
	c.wait(`network?.accord === ` + js(old) + ` && document.querySelector("#linked details") && ` +
		`!byId("linked").innerText.includes("outside the complete period")`)
	shows(old, "ended", ": 7 verdicts")

	// A node that has only the replaced accord may be honest, but the reader would miss all later verdicts.
	c.forget()
	c.open(s.file + "#fingerprint=" + old + "&node=" + apitest.Serve(t, s.old.Server.Handler()).URL)
	shows(old, "stale", "Ask another node", "Accord "+next[:16]+" replaced this one")

	// The node's own pages follow too, and a link with a linked accord's fingerprint leaves the reader's in use.
	c.forget()
	c.open(s.address + "/#fingerprint=" + next)
	shows(next, "whole")
	c.open(s.address + "/accords/" + old + "/verify#fingerprint=" + old)
	shows(old, "ended")
	c.expect("JSON.parse(localStorage.truceline).fingerprint", next)
	for days, want := range map[int]string{3: "stale", 40: "ended"} { // the old ledger counts for a month more
		c.expect("Date.now = () => "+js(now.AddDate(0, 0, days).UnixMilli())+", verificationState()[0]", want)
	}
	c.open(s.address + "/accords/" + old + "/verdicts")
	c.wait("work.claims.size === 7 && " + panel + ` === "genuine"`)
}

// Would catch a page that follows a node to an accord which the trusted ledger does not name.
func unlinkedAccord(t *testing.T, c console) {
	s := newSuccession(t, time.Now().Add(-time.Hour))
	advanceTo(s.next, time.Now())
	c.open(s.link(s.old))
	defer c.forget()
	c.shows("Out of date", "The node says: Accord "+s.next.Net.Digest.String()[:16]+" is in force")

	link := s.old.Fixture.LinkTo(s.next.Fixture) // signed, but in another ledger than the one that the page has seen
	s.proxy.Tell(func(uri string, a liar.Answer) liar.Answer {
		for suffix, body := range map[string][]byte{"/successor/entry": link.Entry, "/successor/proof": link.Proof} {
			if strings.HasSuffix(uri, suffix) {
				return liar.Answer{Code: http.StatusOK, Body: body}
			}
		}
		return a
	})
	c.expect("await verifyLedger(), ["+panel+", network.accord]", []any{"bad", s.old.Net.Digest})
}
