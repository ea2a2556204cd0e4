package site_test

import (
	"bufio"
	"context"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// An inquiry finds a deadly strike, the governments affirm, and the nations withdraw the breach. Would catch a page that
// shows the guarantee or the inquiry without the correction, and a headline that loses the place or the dead.
func TestCorrectionReachesEveryPage(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, ledgertest.Inquiring(false))
	w.Seal()
	w.Decide(w.OpenInquiry(w.AreaRequest()), treaty.Breach, "B")
	v := w.Publish()
	c, _, _ := w.Server.Views.LatestConsultation("B")
	for _, nation := range w.Net.Nations() {
		w.Answer(nation, treaty.Answer{Consultation: c.ID, Number: 1, Stance: treaty.StanceAffirm})
		w.Submit(nation, &treaty.Remark{About: v.Verdict.Incident, Text: "HARM killed=21 source=own-medics"})
	}
	daily, inquiry := "/report/"+w.Now.Date(), "/inquiry/"+v.Verdict.Inquiry.String()
	event := "/event/" + v.ID.String()
	check := func(not string) {
		t.Helper()
		w.Publish()
		for _, path := range []string{
			"/", "/governments", "/consultation/" + c.ID.String(), "/v1/consultations.atom",
			daily, daily + "?format=markdown", daily + "?format=csv",
		} {
			reads(t, w, path, not+"the breaches behind this consultation no longer stand")
		}
		reads(t, w, "/day/"+v.Verdict.Time.Date(), ": 21 dead")
		if !strings.Contains(reads(t, w, inquiry, not+"withdrawn this inquiry’s verdict"), event[1:]) ||
			!strings.Contains(reads(t, w, event), inquiry[1:]) {
			t.Error("the inquiry and its event do not link to each other")
		}
	}
	check("!")
	w.Withdraw(w.Net.VerdictEntry(v.Verdict))
	check("")
}

// Would catch a likelihood beside a party that is only presumed.
func TestPresumptionHasNoLikelihood(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	drone(w, true)
	id := w.Publish().ID.String()
	for _, path := range []string{"/", "/event/" + id, "/verdict/" + id} {
		reads(t, w, path, "not who launched it", "!Likelihood", "!side almost certain")
	}
}

// shelling has the Southern side fire three rounds at Mala Tokmachka. The first verdict is on an impact.
func shelling(w *apitest.World) {
	gun := treaty.Assessment{Party: "B", Clause: "1.2", Class: treaty.ClassArtillery, Position: ledgertest.Place(47.445, 35.84)}
	for range 3 {
		fired := w.Now.Add(20 * time.Second)
		attest(w, 46*time.Second, treaty.Assessment{Class: treaty.ClassImpact, Position: ledgertest.Place(47.534, 35.895)})
		gun.Time = fired
		attest(w, 0, gun)
	}
}

// streamed returns what a stream sends at once.
func streamed(w *apitest.World, query string) string {
	ctx, cancel := context.WithCancel(w.T.Context())
	defer cancel()
	request := ledgertest.Must(http.NewRequestWithContext(ctx, "GET", apitest.Serve(w.T, w.Server.Handler()).URL+query, nil))
	response := ledgertest.Must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	var text string
	for lines := bufio.NewScanner(response.Body); !strings.Contains(text, `"class":"MORTAR"`) && lines.Scan(); {
		text += lines.Text() + "\n"
	}
	return text
}

// A barrage is withdrawn two days later, when newer events fill a feed's first page. Would catch a subscriber who keeps
// the accusation, a page that does not say who had been accused, and an address whose id is that of an impact.
func TestCorrectionFollowsTheAccusation(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, orikhiv))
	shelling(w)
	w.Publish()
	e := apitest.Get[view.EventList](t, w, "/v1/events", 200).Events[0]
	browser := func(r *http.Request) { r.Header.Set("Accept", "text/html") }
	if to := w.Request("GET", "/event/"+e.ID.String(), browser).Header().Get("Location"); e.ID == e.Lead ||
		!strings.HasSuffix(to, e.Lead.String()) || strings.Contains(reads(t, w, "/"), "event/"+e.ID.String()) {
		t.Errorf("the event's first verdict %s leads to %q, and its main verdict is %s", e.ID, to, e.Lead)
	}
	reads(t, w, "/embed/map?event="+e.Lead.Short(), "Artillery by Southern side")
	entryID := regexp.MustCompile(`<entry>\s*<id>(.*)</id>`).FindStringSubmatch(reads(t, w, "/v1/events.atom?party=B"))[1]

	w.Advance(2 * oneDay)
	fire(w, 0)
	fire(w, 2)
	for _, m := range e.Members {
		if m.Verdict.Party == "B" {
			w.Withdraw(w.Net.VerdictEntry(m.Verdict))
		}
	}
	attest(w, time.Hour, treaty.Assessment{Party: "B", Clause: "1", Class: treaty.ClassMortar, Position: ledgertest.Place(47.43, 36)})
	w.Publish()
	const correction = "have withdrawn their finding that the Southern side was responsible for "
	daily := "/report/" + e.Time.Date()
	for _, path := range []string{
		"/event/" + e.ID.String(), "/event/" + e.Lead.String(), daily, daily + "?format=markdown", "/events",
		"/v1/events.atom?party=B&limit=1", "/v1/events.atom?status=breach&near=47.534,35.895,2",
	} {
		reads(t, w, path, "Correction, 2 January 2000 at 01:", correction+"3 rounds")
	}
	reads(t, w, "/v1/events.atom?party=B&limit=1", entryID)
	reads(t, w, "/v1/verdicts.atom?outcome=BREACH&limit=1", correction+"1 round")
	reads(t, w, "/v1/verdicts.atom?party=A", "!Correction")
	reads(t, w, "/v1/events.atom?party=A", "!Correction")
	reads(t, w, "/v1/verdicts?outcome=BREACH&current=true", "!SUPERSEDED", "FINAL")
	reads(t, w, "/v1/verdicts?since="+w.Now.Date(), "!ignored", "!"+e.ID.String())
	for _, filter := range []string{"party=B", "outcome=BREACH", "clause=1"} {
		if n := strings.Count(streamed(w, "/v1/stream?from=0&"+filter), `"amends"`); n != 3 {
			t.Errorf("%s: the stream has %d withdrawals, want 3", filter, n)
		}
	}
}
