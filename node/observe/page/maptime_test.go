package page_test

import (
	"testing"
	"time"

	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/treaty"
)

// Would catch a slider that a keyboard does not move, and a map that shows what had not happened yet.
func TestPageSliderOfTime(t *testing.T) {
	w := observetest.New(t)
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.1, 37.9), treaty.Hash{})
	w.Now = w.Now.Add(30 * time.Minute)
	w.Window = treaty.WindowOf(w.Now, w.Net.Accord.Policy.Window())
	w.Seal() // which moves ledger time on
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.9, 38.4), treaty.Hash{})
	w.Finish()
	p := openPage(t, w, "/")
	signs := `String(document.querySelectorAll("#map .mark").length)`
	p.shows("until 1999-12-31 01:45 UTC")
	if n := p.run(signs); n != "2" {
		t.Errorf("%s signs", n)
	}
	p.run(`document.getElementById("map-time").focus()`)
	p.press("ArrowLeft", 37)
	p.shows("until 1999-12-31 01:30 UTC")
	if n := p.run(signs); n != "1" {
		t.Errorf("%s signs before the second act", n)
	}
	p.press("End", 35)
	p.shows("until 1999-12-31 01:45 UTC")
	if n := p.run(signs); n != "2" {
		t.Errorf("%s signs at the end", n)
	}
}
