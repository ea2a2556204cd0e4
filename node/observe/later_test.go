package observe

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The successor withdraws a breach. Would catch a list, feed, export or page of the old accord on which it still
// stands, also from a cache or after a restart.
func TestBreachWithdrawnByLaterAccord(t *testing.T) {
	old := newWorld(t)
	incident := old.judge(treaty.Breach, "A", place(48.015, 37.902), treaty.Hash{}).ID
	old.finish()
	v := get[IncidentView](t, old, "/v1/incidents/"+incident.String(), 200).Verdicts[0]
	next := newWorldOf(t, treatytest.NextOf(old.f, treatytest.Founded.Add(time.Minute), old.f.Net.Nations(),
		func(a *treaty.Accord) { a.Policy.Rules = 2 }))
	old.srv.cfg.Later = func() []*Server { return []*Server{next.srv} }
	tag := old.ask("GET", "/v1/verdicts").Header().Get("ETag")
	cached := map[string]string{}
	for _, path := range []string{"/?lang=en", "/v1/barrages"} {
		cached[path] = old.ask("GET", path).Body.String()
	}

	remark, err := next.f.Net.Withdrawal(old.f.Net.VerdictEntry(v.Verdict), "It was a quarry.")
	if err != nil {
		t.Fatal(err)
	}
	for _, k := range next.f.Net.Nations()[:next.f.Net.Q] {
		next.say(k, remark)
	}
	next.finish()
	by := get[VerdictList](t, next, "/v1/verdicts", 200).Verdicts[0]
	if next.srv.ofEarlier.Load() == nil || old.srv.withdrawnLater(v.ID).id != by.ID {
		t.Fatal("the running server does not know its withdrawal")
	}
	if err := next.db.Close(); err != nil {
		t.Fatal(err)
	}
	next.open()
	next.catchUp()

	now := get[VerdictView](t, old, "/v1/verdicts/"+v.ID.String(), 200)
	if !now.Withdrawn || now.SupersededBy != by.ID || *now.WithdrawnLater != (LaterWithdrawal{next.f.Net.Digest, by.ID}) {
		t.Errorf("%+v", now)
	}
	if old.ask("GET", "/v1/verdicts", func(r *http.Request) { r.Header.Set("If-None-Match", tag) }).Code != 200 {
		t.Error("a reader who polls the list is told that nothing has changed")
	}
	for path, before := range cached {
		if old.ask("GET", path).Body.String() == before {
			t.Errorf("%s is as before", path)
		}
	}
	for path, want := range map[string]string{
		"/verdict/" + v.ID.String() + "?lang=en": "The nations have withdrawn this verdict",
		"/v1/verdicts.csv?lang=en":               ",WITHDRAWN,",
		"/v1/verdicts.atom?lang=en":              ", withdrawn, ",
		"/v1/verdicts.geojson":                   `"withdrawn":true`,
	} {
		if got := old.ask("GET", path).Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s lacks %s:\n%s", path, want, got)
		}
	}
	if code := next.ask("GET", "/verdict/"+by.ID.String()).Code; code != 200 {
		t.Errorf("the withdrawal's own page: %d", code)
	}
}

// Would catch pages that show a remark which the tally has rejected, or that go on hiding a nation's remarks in the
// next hour.
func TestRemarksBeyondTheQuotaAreNotShown(t *testing.T) {
	w := newWorldOf(t, treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 2 }))
	incident := w.judge(treaty.Breach, "A", place(48.015, 37.902), treaty.Hash{}).ID
	say := func(k treaty.Nation, text string) { w.say(k, &treaty.Remark{About: incident, Text: text}) }
	for range treaty.MaxRemarks - 1 {
		w.say("AUT", &treaty.Remark{Text: "chatter"})
	}
	say("AUT", "last")
	say("AUT", "beyond")
	w.now = w.now.Add(time.Hour)
	for _, k := range w.f.Net.Nations()[1:] {
		say(k, "other")
	}
	say("AUT", "again")
	w.finish()
	var shown []string
	for _, r := range get[IncidentView](t, w, "/v1/incidents/"+incident.String(), 200).Records {
		if r.Remark != nil {
			shown = append(shown, r.Remark.Text)
		}
	}
	if got := strings.Join(shown, " "); got != "last other other other again" {
		t.Errorf("shown: %s", got)
	}
}
