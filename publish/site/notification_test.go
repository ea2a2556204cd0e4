package site_test

import (
	"fmt"
	"strings"
	"testing"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch readers who do not learn that governments consult, who asked for it and why, or that it has ended.
func TestConsultationIsHeardOf(t *testing.T) {
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Seal()
	for _, x := range []struct {
		nation treaty.Nation
		text   string
	}{{"AUT", "An older question."}, {"AUT", "Why are there guns?"}, {"CZE", "We see <b>them</b> too."}} {
		w.Submit(x.nation, &treaty.Request{Party: "A", Text: x.text})
	}
	w.Finish()
	v := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0]
	if len(v.Asked) != 2 || v.Asked[0].Text != "Why are there guns?" || v.Asked[1].Nation != "CZE" || v.Because != "" {
		t.Errorf("asked: %+v, because %q", v.Asked, v.Because)
	}
	reads(t, w, "/", "governments have voted", "Do the Northern side’s actions trigger the guarantee?")
	reads(t, w, "/consultation/"+v.ID.String(), "We see <b>them</b> too.")
	feed := w.Request("GET", "/v1/consultations.atom?lang=en").Body.String()
	for _, want := range []string{
		"EXERCISE: About Northern side: Open",
		fmt.Sprintf("urn:uuid:%x-%x-%x%02x-%x%02x-%x",
			v.ID[:4], v.ID[4:6], v.ID[6]&0x0f|0x80, v.ID[7], v.ID[8]&0x3f|0x80, v.ID[9], v.ID[10:16]),
		"2 nations ask for a consultation",
	} {
		if !strings.Contains(feed, want) {
			t.Errorf("the feed has no %q: %s", want, feed)
		}
	}

	for _, k := range w.Net.Nations() {
		w.Answer(k, treaty.Answer{Consultation: v.ID, Number: 1, Stance: treaty.StanceClose})
	}
	w.Finish()
	day := w.Now.Std().Format("2006-01-02")
	if r := apitest.Get[report.Report](t, w, "/report/"+day+"?format=json", 200); len(r.Consultations) != 1 || r.Consultations[0].State != treaty.ConsultationClosed {
		t.Errorf("the report of the day on which it was closed: %+v", r.Consultations)
	}
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	w.Finish()
	if v := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0]; !strings.Contains(v.Because, "by a party's breaches of clause") || len(v.Asked) > 0 {
		t.Errorf("because %q, asked %+v", v.Because, v.Asked)
	}
}
