package view_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The successor withdraws a breach. Would catch a list, feed, export or page of the old accord on which it still
// stands, also from a cache or after a restart.
func TestBreachWithdrawnByLaterAccord(t *testing.T) {
	t.Parallel()
	old := apitest.New(t)
	incident := old.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{}).ID
	old.Finish()
	v := apitest.Get[view.Incident](t, old, "/v1/incidents/"+incident.String(), 200).Verdicts[0]
	next := apitest.NewWith(t, treatytest.NextOf(old.Fixture, treatytest.Founded.Add(time.Minute), old.Net.Nations(),
		func(a *treaty.Accord) { a.Policy.Rules = 2 }))
	old.Config.Later = func() []*index.Index { return []*index.Index{next.Server.Index} }
	old.Restart()
	tag := old.Request("GET", "/v1/verdicts").Header().Get("ETag")
	cached := map[string]string{}
	for _, path := range []string{"/?lang=en", "/v1/barrages"} {
		cached[path] = old.Request("GET", path).Body.String()
	}

	remark, err := next.Net.Withdrawal(old.Net.VerdictEntry(v.Verdict), "It was a quarry.")
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range next.Net.Nations()[:next.Net.Q] {
		next.Submit(k, remark)
	}
	next.Finish()
	by := apitest.Get[view.VerdictList](t, next, "/v1/verdicts", 200).Verdicts[0]
	if later, _ := old.Server.Index.LaterSuccessor(v.ID); later.ID != by.ID {
		t.Fatal("the running server does not know its withdrawal")
	}
	if err := next.DB.Close(); err != nil {
		t.Fatal(err)
	}
	next.Open()
	next.CatchUp()

	now := apitest.Get[view.Verdict](t, old, "/v1/verdicts/"+v.ID.String(), 200)
	if !now.Withdrawn || now.SupersededBy != by.ID || *now.WithdrawnLater != (view.LaterSuccessor{Accord: next.Net.Digest, Verdict: by.ID}) {
		t.Errorf("%+v", now)
	}
	if old.Request("GET", "/v1/verdicts", func(r *http.Request) { r.Header.Set("If-None-Match", tag) }).Code != 200 {
		t.Error("a reader who polls the list is told that nothing has changed")
	}
	for path, before := range cached {
		if old.Request("GET", path).Body.String() == before {
			t.Errorf("%s is as before", path)
		}
	}
	for path, want := range map[string]string{
		"/verdict/" + v.ID.String() + "?lang=en": "The nations have withdrawn this verdict",
		"/v1/verdicts.csv?lang=en":               ",WITHDRAWN,",
		"/v1/verdicts.atom?lang=en":              ", withdrawn, ",
		"/v1/verdicts.geojson":                   `"withdrawn":true`,
	} {
		if got := old.Request("GET", path).Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s lacks %s:\n%s", path, want, got)
		}
	}
	if code := next.Request("GET", "/verdict/"+by.ID.String()).Code; code != 200 {
		t.Errorf("the withdrawal's own page: %d", code)
	}
}
