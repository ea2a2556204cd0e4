package view_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/internal/fsck"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// One nation repeats itself about a verdict and in a consultation. Would catch a read that lets it displace the others,
// a flood that is not reported or never ends, and an fsck that takes any of this for damage.
func TestFloodHidesNothing(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	incident := w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{}).ID
	w.Finish()
	verdict := apitest.Get[view.Incident](t, w, "/v1/incidents/"+incident.String(), 200).Verdicts[0].ID.String()
	about := func(party string) view.Consultation {
		return apitest.Get[view.ConsultationList](t, w, "/v1/consultations?party="+party, 200).Consultations[0]
	}
	consultation := about("A").ID
	for _, k := range []treaty.Nation{"AUT", "BEL"} {
		w.Submit(k, &treaty.Remark{About: incident, Text: "HARM killed=4 source=own-medics"})
	}
	w.Submit("BEL", &treaty.Request{Party: "B", Text: "BEL's reason"})
	first := w.Answer("BEL", treaty.Answer{Consultation: consultation, Number: 1, Stance: treaty.StanceAffirm})
	for range index.MaxRecordsAbout {
		w.Submit("CZE", &treaty.Remark{About: incident, Text: "HARM killed=0 source=own-patrol"})
	}
	for n := range uint64(view.MaxAnswers + 1) {
		w.Answer("CZE", treaty.Answer{Consultation: consultation, Number: n + 1, Stance: treaty.StanceReject})
		w.Submit("CZE", &treaty.Request{Party: "B", Text: "again"})
	}
	w.Submit("BEL", &treaty.Remark{About: incident, Text: "the last word"})
	w.Finish()

	h := apitest.Get[view.Verdict](t, w, "/v1/verdicts/"+verdict, 200).Harm
	if h == nil || h.Confirmed.Killed == nil || *h.Confirmed.Killed != 4 {
		t.Errorf("the confirmed harm is lost: %+v", h)
	}
	if !strings.Contains(w.Request("GET", "/verdict/"+verdict+"?lang=en").Body.String(), "the last word") {
		t.Error("the page to print lacks a remark made after the flood")
	}
	if said := about("A").Said; len(said) != 1+view.MaxAnswers || said[0].Record != first.ID {
		t.Errorf("%d answers, the first by %s", len(said), said[0].Nation)
	}
	if asked := about("B").Asked; len(asked) != 2 || asked[0].Text != "BEL's reason" {
		t.Errorf("asked: %+v", asked)
	}
	var found fsck.Report
	err := index.Check(w.DB, w.Ledger.CosignedSize(), func(uint64) (bool, error) { return true, nil }, &found)
	if err != nil || len(found.Findings) > 0 {
		t.Errorf("fsck: %+v, %v", found, err)
	}

	for _, want := range []string{"[CZE]", "[CZE]", "[]"} {
		var nations []treaty.Nation
		for _, f := range w.Server.Index.Floods() {
			nations = append(nations, f.Nation)
		}
		if fmt.Sprint(nations) != want {
			t.Errorf("%v flood, want %s", nations, want)
		}
		w.Now = w.Now.Add(time.Hour + time.Minute)
		w.Submit("AUT", &treaty.Remark{Text: "an hour later"})
		w.Submit("BEL", &treaty.Remark{Text: "an hour later"})
		w.Finish()
	}
}

// Would catch pages that show a remark which the tally has rejected, or that go on hiding a nation's remarks in the
// next hour.
func TestRemarksBeyondTheQuotaAreNotShown(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 2 }))
	incident := w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{}).ID
	say := func(k treaty.Nation, text string) { w.Submit(k, &treaty.Remark{About: incident, Text: text}) }
	for range treaty.MaxRemarks - 1 {
		w.Submit("AUT", &treaty.Remark{Text: "chatter"})
	}
	say("AUT", "last")
	say("AUT", "beyond")
	w.Now = w.Now.Add(time.Hour)
	for _, k := range w.Net.Nations()[1:] {
		say(k, "other")
	}
	say("AUT", "again")
	w.Finish()
	var shown []string
	for _, r := range apitest.Get[view.Incident](t, w, "/v1/incidents/"+incident.String(), 200).Records {
		if r.Remark != nil {
			shown = append(shown, r.Remark.Text)
		}
	}
	if got := strings.Join(shown, " "); got != "last other other other again" {
		t.Errorf("shown: %s", got)
	}
}
