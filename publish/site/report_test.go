package site_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/messages"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/site"
	"truceline/publish/style"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// quarter moves the world to the next quarter-hour, and lets some nations seal there.
func quarter(w *apitest.World, nations ...treaty.Nation) {
	w.T.Helper()
	length := w.Net.Accord.Policy.Window()
	w.Now = (w.Now/treaty.Time(treaty.Quarter) + 1) * treaty.Time(treaty.Quarter)
	w.Window = treaty.WindowOf(w.Now, length)
	for _, k := range nations {
		r := w.Submit(k, &treaty.Seal{Window: w.Window, Prev: w.LastSeal[k]})
		w.LastSeal[k] = r.ID
	}
	w.Now = w.Window.End(length)
}

// Would catch a report of the wrong day, a superseded or undecided event that counts as a breach, a quarter-hour that
// is wrongly listed as covered or uncovered, a stale report after new verdicts, and a missing consultation.
func TestReport(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.Consulting))
	all := w.Net.Nations()
	w.Night()
	today := w.Now.Std().Format(time.DateOnly)
	made := apitest.Get[report.Report](t, w, "/report/"+today+"?format=json", 200)
	if n := len(made.Breaches); n < 3 || made.Breaches[0].Day != 1 || made.Breaches[0].Verdicts != 1 || made.Breaches[1].Day != 1 || made.Undecided != 1 || !made.Open || len(made.Consultations) != 2 {
		t.Errorf("%+v", made)
	}
	quarter(w, all...)
	quarter(w, all[:2]...) // one too few
	silent := w.Now.Std().Truncate(treaty.Quarter)
	quarter(w, all[1:]...)
	for range 100 {
		quarter(w, all...)
	}
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	w.Finish()
	made = apitest.Get[report.Report](t, w, "/report/"+silent.Format(time.DateOnly)+"?format=json", 200)
	if len(made.Uncovered) != 1 || !made.Uncovered[0].From.Std().Equal(silent) ||
		made.Uncovered[0].Until.Sub(made.Uncovered[0].From) != treaty.Quarter {
		t.Errorf("uncovered: %+v, want %s", made.Uncovered, silent)
	}
	if _, err := w.Ledger.Prune(ledger.Retention{}); err != nil || w.Ledger.PrunedSize() == 0 {
		t.Fatalf("nothing is archived: %v", err)
	}
	w.Restart()
	pruned := apitest.Get[report.Report](t, w, "/report/"+silent.Format(time.DateOnly)+"?format=json", 200)
	if !slices.Equal(pruned.Uncovered, made.Uncovered) {
		t.Errorf("uncovered after the seals were archived: %+v", pruned.Uncovered)
	}
	made = apitest.Get[report.Report](t, w, "/report/"+w.Now.Std().Format(time.DateOnly)+"?format=json", 200)
	if a := made.Breaches[0]; a.Day != 1 || a.Week != 2 {
		t.Errorf("the last day: %+v", a)
	}
	for path, code := range map[string]int{
		"2026-13-01": 404, "yesterday?format=json": 400, today + "?format=csv&lang=xx": 400, today + "?format=pdf": 400,
		today + "?format=csv&form=1": 400, today + "?utm_source=x": 200, "1999-01-01": 404, "2150-01-01": 404,
		today: 200, today + "?format=csv&lang=de": 200, today + "?format=markdown": 200,
	} {
		if rec := w.Request("GET", "/report/"+path); rec.Code != code {
			t.Errorf("%s: %d, want %d: %s", path, rec.Code, code, rec.Body)
		}
	}
}

// Would catch a report file that needs other files, that loses a part on its way through JSON, or in which a name
// becomes markup.
func TestReportAsFile(t *testing.T) {
	const evil = "<script><b>"
	w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) { a.Name, a.Parties[0].Name = evil, evil }))
	w.Night()
	day := w.Cover(treaty.DayOf(w.Now), 22, 3)
	w.Finish()
	daily := apitest.Get[report.Report](t, w, "/report/"+day+"?format=json", 200)
	daily.Accord = w.Net.Accord
	file := string(ledgertest.Must(site.WriteReport(&daily, messages.For("en"), "html", "http://node.example")))
	for _, want := range []string{
		"2 breaches found", style.Sheet, "&lt;script&gt;&lt;b&gt; (A)", "none found, in 20 of 24",
	} {
		if !strings.Contains(file, want) || strings.Contains(file, "<script") || strings.Contains(file, "<link") {
			t.Errorf("the file loads others, or lacks %.40q", want)
		}
	}
}

// Would catch a page or report that reads the ledger's first entry from the archive.
func TestPagesNeedNoArchive(t *testing.T) {
	w := apitest.New(t)
	first := w.Now.Std().Format(time.DateOnly)
	for range 100 {
		quarter(w, w.Net.Nations()...)
	}
	w.Finish()
	want := apitest.Get[report.Report](t, w, "/report/"+first+"?format=json", 200)
	if _, err := w.Ledger.Prune(ledger.Retention{}); err != nil || w.Ledger.PrunedSize() == 0 {
		t.Fatalf("nothing is archived: %v", err)
	}
	if err := w.FS.RemoveAll(w.Ledger.Archive().Dir()); err != nil {
		t.Fatal(err)
	}
	w.Restart()
	got := apitest.Get[report.Report](t, w, "/report/"+first+"?format=json", 200)
	if !slices.Equal(got.Uncovered, want.Uncovered) {
		t.Errorf("uncovered: %+v, want %+v", got.Uncovered, want.Uncovered)
	}
	for path, want := range map[string]int{
		"/": 200, "/day/" + first: 200, "/month/" + first[:7]: 200, "/report/1999-01-01": 404,
	} {
		if got := w.Request("GET", path).Code; got != want {
			t.Errorf("%s answers %d, want %d", path, got, want)
		}
	}
}
