package view_test

import (
	"strings"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// A quorum withdraws a breach. Would catch a page or report that shows it as standing, or as replaced "with more
// evidence".
func TestWithdrawnBreachIsCalledSo(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	incident := w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{}).ID
	w.Finish()
	v := apitest.Get[view.Incident](t, w, "/v1/incidents/"+incident.String(), 200).Verdicts[0]
	for _, k := range w.Net.Nations()[:w.Net.Q] {
		w.Submit(k, &treaty.Remark{About: v.ID, Text: "It was a quarry.", Withdraws: v.Verdict})
	}
	w.Finish()
	now := apitest.Get[view.Verdict](t, w, "/v1/verdicts/"+v.ID.String(), 200)
	if !now.Withdrawn || now.Status != "SUPERSEDED" {
		t.Errorf("%+v", now)
	}
	page := w.Request("GET", "/verdict/"+v.ID.String()+"?lang=en").Body.String()
	if !strings.Contains(page, "The nations have withdrawn this verdict") ||
		!strings.Contains(page, "no longer stands by this finding") {
		t.Error("the page to print does not say it: " + page)
	}
	for path, want := range map[string][]string{
		"/v1/verdicts.csv?lang=en&outcome=BREACH":     {",WITHDRAWN,"},
		"/v1/verdicts.atom?lang=en&party=A":           {", withdrawn, "},
		"/v1/verdicts.geojson?outcome=BREACH":         {`"withdrawn":true`},
		"/v1/verdicts.geojson?outcome=WITHDRAWN":      {`"withdrawn":true`, `"outcome":"WITHDRAWN"`},
		"/v1/verdicts.atom?lang=en&outcome=WITHDRAWN": {"Withdrawn ("},
	} {
		for _, text := range want {
			if got := w.Request("GET", path).Body.String(); !strings.Contains(got, text) {
				t.Errorf("%s lacks %s:\n%s", path, text, got)
			}
		}
	}
	for outcome, want := range map[string]int{"WITHDRAWN": 1, "INCONCLUSIVE": 0} {
		if got := apitest.Get[view.VerdictList](t, w, "/v1/verdicts?outcome="+outcome, 200).Verdicts; len(got) != want {
			t.Errorf("%d verdicts are %s, want %d", len(got), outcome, want)
		}
	}
	day := v.Verdict.Time.Std().Format("2006-01-02")
	r := apitest.Get[report.Report](t, w, "/report/"+day+"?format=json", 200)
	if r.Withdrawn != 1 || r.Undecided != 0 || r.Breaches[0].Day+r.Breaches[1].Day != 0 {
		t.Errorf("the day's report: %+v", r)
	}
}
