package page_test

import (
	"strings"
	"testing"

	"truceline/node/internal/ledgertest"
	"truceline/node/observe/internal/observetest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// An inquiry finds a deadly strike, the governments affirm, and the nations withdraw the breach. Would catch a page that
// shows the guarantee or the inquiry without the correction, and a headline that loses the place or the dead.
func TestCorrectionReachesEveryPage(t *testing.T) {
	t.Parallel()
	w := observetest.NewWith(t, ledgertest.Inquiring(false))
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
	w := observetest.NewWith(t, treatytest.NewWith(4, orikhiv))
	drone(w, true)
	id := w.Publish().ID.String()
	for _, path := range []string{"/", "/event/" + id, "/verdict/" + id} {
		reads(t, w, path, "not who launched it", "!Likelihood", "!side almost certain")
	}
}
