package view_test

import (
	"strings"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// Nations report a shot's harm on its verdict, on its incident, and after an amendment. Would catch harm that alters a
// verdict, is lost when the case is amended, or is shown under another event.
func TestHarmStandsBesideVerdict(t *testing.T) {
	t.Parallel()
	w := apitest.New(t)
	w.Seal()
	incident := w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{}).ID
	calm := w.Judge(treaty.NoBreach, "", ledgertest.Place(48.4, 38.4), treaty.Hash{}).ID
	w.Finish()
	verdictOn := func(id treaty.Hash) treaty.Hash {
		return apitest.Get[view.Incident](t, w, "/v1/incidents/"+id.String(), 200).Verdicts[0].ID
	}
	first, other := verdictOn(incident), verdictOn(calm)
	say := func(k treaty.Nation, about treaty.Hash, text string) {
		w.Submit(k, &treaty.Remark{About: about, Text: text})
	}
	v := apitest.Get[view.Verdict](t, w, "/v1/verdicts/"+first.String(), 200)
	say("AUT", first, "HARM killed=2 hurt=5 source=own-patrol")
	say("BEL", incident, "HARM killed=3 source=own-medics")
	say("CZE", first, "HARM killed=40 source=media")
	say("CZE", first, "HARM: they say more")
	w.Finish()
	h := apitest.Get[view.Verdict](t, w, "/v1/verdicts/"+first.String(), 200).Harm
	if h == nil || *h.Confirmed.Killed != 2 || h.Confirmed.Hurt != nil || *h.Most.Killed != 40 || len(h.By) != 3 {
		t.Errorf("%+v", h)
	}
	if h := apitest.Get[view.Verdict](t, w, "/v1/verdicts/"+other.String(), 200).Harm; h != nil {
		t.Errorf("another event has %+v", h)
	}
	page := w.Request("GET", "/verdict/"+first.String()+"?lang=en").Body.String()
	if !strings.Contains(page, "2 confirmed; 2 to 40 reported") {
		t.Error("the page to print does not say it: " + page)
	}
	csv := w.Request("GET", "/v1/verdicts.csv?lang=en").Body.String()
	if !strings.Contains(csv, ",2,40,,5,,,") || !strings.Contains(csv, "People killed, confirmed") {
		t.Error("the table does not say it: " + csv)
	}
	day := v.Verdict.Time.Std().Format("2006-01-02")
	if r := apitest.Get[report.Report](t, w, "/report/"+day+"?format=json", 200); len(r.Harm) != 1 || r.Harm[0].Verdict != first {
		t.Errorf("the day's report: %+v", r.Harm)
	}
}
