package observe

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"truceline/internal/fsck"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// One nation repeats itself about a verdict and in a consultation. Would catch a read that lets it displace the others,
// a flood that is not reported or never ends, and an fsck that takes any of this for damage.
func TestFloodHidesNothing(t *testing.T) {
	w := newWorldOf(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	incident := w.judge(treaty.Breach, "A", place(48.015, 37.902), treaty.Hash{}).ID
	w.finish()
	verdict := get[IncidentView](t, w, "/v1/incidents/"+incident.String(), 200).Verdicts[0].ID.String()
	about := func(party string) ConsultationView {
		return get[ConsultationList](t, w, "/v1/consultations?party="+party, 200).Consultations[0]
	}
	consultation := about("A").ID
	for _, k := range []treaty.Nation{"AUT", "BEL"} {
		w.say(k, &treaty.Remark{About: incident, Text: "HARM killed=4 source=own-medics"})
	}
	w.say("BEL", &treaty.Request{Party: "B", Text: "BEL's reason"})
	first := w.answer("BEL", treaty.Answer{Consultation: consultation, Number: 1, Stance: treaty.StanceAffirm})
	for range maxDossierRecords {
		w.say("CZE", &treaty.Remark{About: incident, Text: "HARM killed=0 source=own-patrol"})
	}
	for n := range uint64(maxSaid + 1) {
		w.answer("CZE", treaty.Answer{Consultation: consultation, Number: n + 1, Stance: treaty.StanceReject})
		w.say("CZE", &treaty.Request{Party: "B", Text: "again"})
	}
	w.say("BEL", &treaty.Remark{About: incident, Text: "the last word"})
	w.finish()

	h := get[VerdictView](t, w, "/v1/verdicts/"+verdict, 200).Harm
	if h == nil || h.Confirmed.Killed == nil || *h.Confirmed.Killed != 4 {
		t.Errorf("the confirmed harm is lost: %+v", h)
	}
	if !strings.Contains(w.ask("GET", "/verdict/"+verdict+"?lang=en").Body.String(), "the last word") {
		t.Error("the page to print lacks a remark made after the flood")
	}
	if said := about("A").Said; len(said) != 1+maxSaid || said[0].Record != first.ID {
		t.Errorf("%d answers, the first by %s", len(said), said[0].Nation)
	}
	if asked := about("B").Asked; len(asked) != 2 || asked[0].Text != "BEL's reason" {
		t.Errorf("asked: %+v", asked)
	}
	var found fsck.Report
	err := Check(w.db, w.ledger.CosignedSize(), func(uint64) (bool, error) { return true, nil }, &found)
	if err != nil || len(found.Findings) > 0 {
		t.Errorf("fsck: %+v, %v", found, err)
	}

	for _, want := range []string{"[CZE]", "[CZE]", "[]"} {
		var nations []treaty.Nation
		for _, f := range w.srv.Floods() {
			nations = append(nations, f.Nation)
		}
		if fmt.Sprint(nations) != want {
			t.Errorf("%v flood, want %s", nations, want)
		}
		w.now = w.now.Add(floodWindow + time.Minute)
		w.say("AUT", &treaty.Remark{Text: "an hour later"})
		w.say("BEL", &treaty.Remark{Text: "an hour later"})
		w.finish()
	}
}
