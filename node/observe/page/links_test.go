package page_test

import (
	"net/http"
	"strings"
	"testing"

	"truceline/node/internal/ledgertest"
	"truceline/node/observe"
	"truceline/node/observe/internal/observetest"
	"truceline/treaty"
)

// Whoever follows a link about one party must not read of a breach by the other. Would catch a link that is cut off,
// unknown or older than the list and opens the newest verdict, and one to an incident that opens nothing.
func TestPageLinks(t *testing.T) {
	w := observetest.New(t)
	old := w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	first, _ := w.TallyVerdict(old.ID)
	for range 100 {
		w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	}
	w.Finish()
	p := openPage(t, w, "/#"+first.String()[:63])
	damaged := p.shows("The link is damaged", "63 characters", ">Live<")
	if strings.Contains(damaged, `"detail.choose">Breach`) {
		t.Error("a damaged link opens a verdict")
	}
	follow := func(id string) { p.run(`location.hash = "` + id + `"`) }
	follow(first.String())
	p.shows(`"detail.choose">Breach by Northern side`)
	follow(strings.Repeat("ab", 32))
	p.shows("No final verdict, incident or consultation here has the id abab")
	follow(old.ID.String())
	p.shows("Verdicts on this incident:", `<a href="#`+first.String()+`">Breach by Northern side, `)
	p.run("history.go(-2)")
	p.shows(`"detail.choose">Breach by Northern side`)
}

// Would catch an earlier accord's page that shows the current accord's verdicts.
func TestPageOfAccordBefore(t *testing.T) {
	w := observetest.New(t)
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	w.Finish()
	below := "/accords/" + w.Net.Digest.String()
	mux := http.NewServeMux()
	mux.Handle("/", observe.PageFiles())
	mux.Handle(below+"/", http.StripPrefix(below, w.Server.Handler()))
	p := openPageOf(t, w, mux, below+"/")
	p.shows(">Live<", `id="count" class="quiet">1<`, below+"/v1/policy")
}

// Would catch a verdict that a keyboard alone cannot open, one whose text stays out of the reader's way, and no way
// back to its row.
func TestPageByKeyboard(t *testing.T) {
	w := observetest.New(t)
	w.Night()
	p := openPage(t, w, "/")
	p.shows(">Live<")
	const focused = `document.activeElement.id + document.activeElement.textContent`
	tab := func() { p.press("Tab", 9) }
	enter := func() { p.press("Enter", 13) }
	tab() // to "Skip to the verdicts"
	enter()
	tab()
	tab()
	row := p.run(focused)
	if !strings.HasPrefix(row, "ABreach by Northern side") {
		t.Fatalf("the second row is not reached, but %q", row)
	}
	enter()
	p.shows(`aria-current="true"`)
	if got := p.run(focused); got != "detail-titleBreach by Northern side" {
		t.Errorf("after Enter the reader is at %q", got)
	}
	tab()
	enter()
	if got := p.run(focused); got != row {
		t.Errorf("back from the text the reader is at %q, was at %q", got, row)
	}
}

// Would catch a filter that the address forgets, one that chooses among what is loaded only, and verdicts of
// everybody under a filter that the node refuses.
func TestPageFilter(t *testing.T) {
	w := observetest.New(t)
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	for range 100 {
		w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	}
	w.Finish()
	p := openPage(t, w, "/")
	p.shows(">Live<", `id="count" class="quiet">100 newest<`)
	p.run(`byId("filter").elements.party.value = "A"; byId("filter").requestSubmit()`)
	p.shows(`id="count" class="quiet">1<`, `"detail.choose">Breach by Northern side`)
	if at := p.run("location.search"); at != "?party=A" {
		t.Errorf("the address of the filtered list is %q", at)
	}
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.012, 37.9), treaty.Hash{})
	w.Finish()
	p.shows(`id="count" class="quiet">2<`)
	p.run("history.back()")
	p.shows(`id="count" class="quiet">100 newest<`)
	p.run(`location.search = "?party=C"`)
	if page := p.shows(`the accord has no party "C"`); strings.Contains(page, "Breach by Southern side</span>") {
		t.Error("the page lists verdicts under a filter that means nothing")
	}
}
