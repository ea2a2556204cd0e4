package view_test

import (
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an ineffective answer that is shown, a valid one that is missed, a government wrongly listed as silent, a
// stale state, round or trigger, a reply that only one nation filed, and an index that differs after a rebuild.
func TestConsultations(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.Consulting))
	if l := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200); len(l.Consultations) != 0 {
		t.Fatalf("before anything happened: %+v", l)
	}
	inc := w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	w.Judge(treaty.Breach, "B", ledgertest.Place(47.97, 38.05), treaty.Hash{})
	w.Finish()
	of := func(query string) []view.Consultation {
		t.Helper()
		return apitest.Get[view.ConsultationList](t, w, "/v1/consultations"+query, 200).Consultations
	}
	a := of("?party=A")[0]
	if a.State != treaty.ConsultationOpen || a.Trigger != "grave" || a.Round != 1 || len(a.Silent) != 4 ||
		a.ToAffirm != 3 || a.FirstDeadline.Sub(a.OpenedAt) != 24*time.Hour {
		t.Fatalf("opened: %+v", a)
	}
	w.Answer("AUT", treaty.Answer{Consultation: a.ID, Number: 5, Stance: treaty.StanceAffirm, Measures: "Sanctions."})
	w.Answer("AUT", treaty.Answer{Consultation: a.ID, Number: 4, Stance: treaty.StanceReject})
	w.Answer("BEL", treaty.Answer{Consultation: treaty.HashOf(nil), Number: 1, Stance: treaty.StanceAffirm})
	given := w.Answer("CZE", treaty.Answer{
		Consultation: a.ID, Number: 1, Stance: treaty.StanceNotYet,
		Mandate: treaty.MandateGiven, Until: w.Now.Add(time.Hour), Act: treaty.HashOf([]byte("act")),
	})
	w.Finish()
	a = of("?party=A&state=OPEN")[0]
	if len(a.Answers) != 2 || a.Answers[0].Stance != treaty.StanceAffirm || a.Answers[0].Measures != "Sanctions." ||
		a.Answers[1].Record != given.ID ||
		!slices.Equal(a.Silent, []treaty.Nation{"BEL", "DNK"}) {
		t.Fatalf("answered: %+v", a)
	}
	for _, k := range []treaty.Nation{"BEL", "CZE"} {
		w.Answer(k, treaty.Answer{Consultation: a.ID, Number: 9, Stance: treaty.StanceAffirm})
	}
	w.Submit("DNK", &treaty.Reply{About: a.ID, Party: "A", Text: "a liar's words"})
	w.Submit("DNK", &treaty.Reply{About: a.ID, Party: "A", Text: "a liar's words"})
	verdict, _ := w.TallyVerdict(inc.ID)
	for _, k := range []treaty.Nation{"BEL", "AUT", "CZE"} {
		w.Submit(k, &treaty.Reply{About: a.ID, Party: "A", Text: "We did not."})
		w.Submit(k, &treaty.Reply{About: verdict, Party: "A", Text: "It was an accident."})
	}
	w.Finish()
	check := func(when string) view.Consultation {
		t.Helper()
		a := apitest.Get[view.Consultation](t, w, "/v1/consultations/"+a.ID.String(), 200)
		if a.State != treaty.ConsultationAffirmed || len(a.Events) != 2 || a.Events[0].ID != a.ID ||
			a.Events[0].Grounds.Count != 1 || a.Events[1].Event != treaty.EventAffirmed ||
			!slices.Equal(a.Silent, []treaty.Nation{"DNK"}) {
			t.Errorf("%s: %+v", when, a)
		}
		want := []view.Reply{{
			Party: "A", Text: "We did not.", Nations: []treaty.Nation{"AUT", "BEL", "CZE"},
			Filings: []uint64{31, 33, 35},
		}}
		if !reflect.DeepEqual(a.Replies, want) {
			t.Errorf("%s: replies %+v", when, a.Replies)
		}
		if r := apitest.Get[view.Incident](t, w, "/v1/incidents/"+inc.ID.String(), 200).Replies; len(r) != 1 || r[0].Text != "It was an accident." {
			t.Errorf("%s: replies about the verdict: %+v", when, r)
		}
		if b := of("?state=OPEN"); len(b) != 1 || b[0].Party != "B" {
			t.Errorf("%s: open: %+v", when, b)
		}
		return a
	}
	a = check("affirmed")
	// The id of any entry finds the consultation, the entry and its proof.
	for _, id := range []treaty.Hash{a.ID, a.Events[1].ID, given.ID} {
		path := "/v1/consultations/" + id.String()
		entry := w.Request("GET", path+"/entry").Body.Bytes()
		if _, _, err := treaty.VerifyEntry(entry, w.Request("GET", path+"/proof").Body.Bytes(), w.Net.Policy()); err != nil || treaty.HashOf(entry) != id {
			t.Errorf("%s: %v", id, err)
		}
	}
	if v := apitest.Get[view.Consultation](t, w, "/v1/consultations/"+a.Events[1].ID.String(), 200); v.ID != a.ID {
		t.Errorf("by a later entry: %s", v.ID)
	}
	first := apitest.Get[view.ConsultationList](t, w, "/v1/consultations?limit=1", 200)
	if next := apitest.Get[view.ConsultationList](t, w, first.Next, 200); first.Consultations[0].Party != "B" || next.Consultations[0].ID != a.ID || next.Next != "" {
		t.Errorf("pages: %+v", next)
	}
	for path, want := range map[string]string{
		"?country=A": "no parameter", "?party=C": "no party", "?state=open": "state", "?limit=0": "limit",
		"?party=A&party=B":               "once",
		"/" + a.ID.String() + "?limit=1": "no parameter", "/" + a.ID.String() + "/entry?x=1": "no parameter",
	} {
		if rec := w.Request("GET", "/v1/consultations"+path); rec.Code != http.StatusBadRequest || !strings.Contains(rec.Body.String(), want) {
			t.Errorf("%s: %d %s", path, rec.Code, rec.Body)
		}
	}
	var report fsck.Report
	if err := index.Check(w.DB, w.Ledger.CosignedSize(), func(i uint64) (bool, error) { e, err := w.Ledger.Entry(i); return treaty.IsVerdict(e), err }, &report); err != nil || len(report.Findings) > 0 {
		t.Errorf("fsck: %v %+v", err, report)
	}
	if err := w.DB.DeleteRange([]byte{'o'}, []byte{'o' + 1}, kv.NoSync); err != nil {
		t.Fatal(err)
	}
	w.DB.Close()
	w.Open()
	w.CatchUp()
	check("after the index was made again")
}

// Would catch an answer that is no longer shown once the government has given another, or that is shown although the
// ledger refused it; and a government that waits for its parliament and is counted as if it could act.
func TestAllAnswersAreShown(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, treatytest.NewWith(4, treatytest.ConsultingNewest))
	w.Judge(treaty.Breach, "A", ledgertest.Place(48.015, 37.902), treaty.Hash{})
	w.Finish()
	id := apitest.Get[view.ConsultationList](t, w, "/v1/consultations", 200).Consultations[0].ID
	said := []*treaty.Record{
		w.Answer("AUT", treaty.Answer{Consultation: id, Number: 1, Stance: treaty.StanceReject, Measures: "None."}),
		w.Answer("AUT", treaty.Answer{Consultation: id, Number: 3, Stance: treaty.StanceAffirm}),
		w.Answer("BEL", treaty.Answer{
			Consultation: id, Number: 1, Stance: treaty.StanceAffirm,
			Mandate: treaty.MandatePending,
		}),
	}
	w.Answer("AUT", treaty.Answer{Consultation: id, Number: 2, Stance: treaty.StanceClose})
	w.Finish()
	c := apitest.Get[view.Consultation](t, w, "/v1/consultations/"+id.String(), 200)
	for i, r := range said {
		if i >= len(c.Said) || c.Said[i].Record != r.ID || c.Said[i].Received != c.Events[i+1].LedgerTime ||
			c.Said[i].Late {
			t.Errorf("answer %d is not shown: %+v", i+1, c.Said)
		}
	}
	if len(c.Said) != 3 || len(c.Answers) != 2 || c.Answers[0].Stance != treaty.StanceAffirm || len(c.Events) != 4 {
		t.Errorf("%+v", c)
	}
	if want := "1 affirms, of 3 that it takes; 1 more if its parliament agrees."; c.Words != want || c.Counted.Affirm != 1 || c.Counted.Pending != 1 {
		t.Errorf("%q, want %q", c.Words, want)
	}
}
