package page_test

import (
	"net/http"
	"strings"
	"testing"

	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a successor accord that the browser cannot verify, and a link with an earlier accord's fingerprint that
// the current page refuses, or that changes the reader's trusted accord.
func earlierAccord(t *testing.T, c console) {
	old := observetest.New(t)
	old.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	old.Finish()
	now := observetest.NewWith(t, treatytest.Next(old.Fixture, 4, nil))
	now.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	now.Finish()
	mux := http.NewServeMux()
	for _, w := range []*observetest.World{old, now} {
		w.Config.Founding = w.Fixture.Founding()
		w.Restart()
		below := "/accords/" + w.Net.Digest.String()
		mux.Handle(below+"/", http.StripPrefix(below, w.Server.Handler()))
	}
	mux.Handle("/", now.Server.Handler())
	srv := observetest.Serve(t, mux)
	text := func(s string) string { return "document.body.innerText.includes(" + js(s) + ")" }
	link := func(w *observetest.World) string { return srv.URL + "/#fingerprint=" + w.Net.Digest.String() }
	verifies := func(w *observetest.World) string { return "source.net?.name === " + js(w.Net.Digest) }
	isOld := verifies(old) + " && " + text("Genuine: 1 verdict") +
		" && location.pathname === " +
		js("/accords/"+old.Net.Digest.String()+"/verify")

	c.open(link(old))
	c.wait(isOld)
	c.eval("localStorage.clear()")
	c.open(link(now))
	c.wait(verifies(now) + " && location.pathname === '/verify'")
	c.open(link(old))
	c.wait(isOld)
	if got := string(c.eval("JSON.parse(localStorage.truceline).fingerprint")); !strings.Contains(got, now.Net.Digest.String()) {
		t.Errorf("after a link the reader trusts %s", got)
	}
}
