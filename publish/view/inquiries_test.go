package view_test

import (
	"strings"
	"testing"
	"time"

	"truceline/internal/messages"
	"truceline/publish/index"
	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/publish/report"
	"truceline/publish/site"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// inBothModes runs a test with and without a public log.
func inBothModes(t *testing.T, test func(*testing.T, *apitest.World)) {
	t.Parallel()
	for name, publicLog := range map[string]bool{"everything": false, "findings": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := apitest.NewWith(t, ledgertest.Inquiring(publicLog))
			w.Seal()
			test(t, w)
		})
	}
}

// expect checks that a response contains each text, or lacks it if the text starts with "!".
func expect(t *testing.T, w *apitest.World, path string, texts ...string) {
	t.Helper()
	rec := w.Request("GET", path)
	for _, text := range append(texts, "!"+ledgertest.ExhibitName) {
		wanted, absent := strings.CutPrefix(text, "!")
		if rec.Code != 200 || strings.Contains(rec.Body.String(), wanted) == absent {
			t.Errorf("%s: status %d, want %q in %.1500s", path, rec.Code, text, rec.Body)
		}
	}
}

// breachesOn returns the number of breaches in the report on the day of v's act. Its headline and tables must agree.
func breachesOn(t *testing.T, w *apitest.World, v view.Verdict) (n int) {
	t.Helper()
	english, _ := messages.In("en")
	day := treaty.DayOf(v.Verdict.Time).Std()
	r := ledgertest.Must(site.NewBuilder(w.Server.Views, nil).Report(t.Context(), day, english))
	for _, row := range r.Breaches {
		if row.Where == report.Line { // the other rows are parts of the line
			n += row.Verdicts
		}
	}
	if day := r.Front.Days[len(r.Front.Days)-1]; day[0]+day[1] != n {
		t.Errorf("the headline counts %v, and the table %d", day, n)
	}
	return n
}

func reviewOf(w *apitest.World, v view.Verdict) *treaty.InquiryRequest {
	return &treaty.InquiryRequest{Verdict: w.Net.VerdictEntry(v.Verdict), Question: "Is this verdict right?"}
}

// Would catch a request that is shown before it opens, and an open or lapsed inquiry that is missing or unprovable.
func TestInquiryIsPublicOnceOpen(t *testing.T) {
	inBothModes(t, func(t *testing.T, w *apitest.World) {
		request := w.AreaRequest()
		path, record := "/v1/inquiries/"+request.ID().String(), w.Submit("AUT", request)
		w.Publish()
		expect(t, w, "/v1/inquiries", "!depot")
		expect(t, w, "/", "!depot")
		apitest.Get[any](t, w, path, 404)
		apitest.Get[any](t, w, "/v1/inquiries/"+record.ID.String()+"/entry", 404)
		apitest.Get[any](t, w, "/v1/inquiries?state=REQUESTED", 400)

		d := w.OpenInquiry(request)
		w.Submit("CZE", &d)
		w.Publish()
		expect(t, w, "/v1/inquiries?state=OPEN", "depot", "fragments", d.Exhibits[0].File.String())
		expect(t, w, "/?lang=en", "&lt;b&gt;depot")
		expect(t, w, "/inquiry/"+d.Inquiry.String(), "CZE: Inconclusive")
		apitest.Get[any](t, w, "/v1/successor/entry", 404)

		w.Advance(treaty.LongestInquiry + time.Hour)
		w.OpenInquiry(w.AreaRequest())
		w.Publish()
		expect(t, w, "/v1/inquiries?state=OPEN", "!"+request.ID().String())
		next := apitest.Get[view.InquiryList](t, w, "/v1/inquiries?limit=1", 200).Next
		expect(t, w, next, request.ID().String(), `!"next"`)
		q := apitest.Get[view.Inquiry](t, w, path, 200)
		if q.State != treaty.InquiryLapsed || len(q.Determinations) != 1 || len(q.Silent) != 3 {
			t.Fatalf("%+v", q)
		}
		determination := "/v1/inquiries/" + q.Determinations[0].Record.String()
		for _, base := range []string{strings.TrimSuffix(q.Links.Entry, "/entry"), determination} {
			entry, proof := w.Request("GET", base+"/entry").Body.Bytes(), w.Request("GET", base+"/proof").Body.Bytes()
			if _, _, err := treaty.VerifyEntry(entry, proof, w.Net.Policy()); err != nil {
				t.Errorf("%s: %v", base, err)
			}
		}
	})
}

// Would catch a list, feed or page that omits a breach which no sensor saw, or that invents a likelihood for it.
func TestBreachByInquiry(t *testing.T) {
	inBothModes(t, func(t *testing.T, w *apitest.World) {
		w.Judge(treaty.NoBreach, "", ledgertest.Place(48.01, 37.9), treaty.Hash{})
		d := w.OpenInquiry(w.AreaRequest())
		w.Decide(d, treaty.Breach, "A")
		v := w.Publish()
		for _, nation := range w.Net.Nations()[:2] {
			w.Submit(nation, &treaty.Reply{About: d.Inquiry, Party: "A", Text: "We deny it."})
			w.Submit(nation, &treaty.Remark{About: v.ID, Text: "HARM killed=4 source=own-medics"})
		}
		w.Publish()
		id, day := v.ID.String(), v.Verdict.Time.Date()
		expect(t, w, "/v1/verdicts?party=A&until="+day, id, `"basis": "inquiry"`, `"likelihood": ""`, `"killed": 4`)
		expect(t, w, v.Links.Incident, id, "We deny it.")
		expect(t, w, "/v1/verdicts.csv", ",Determined by inquiry,"+d.Inquiry.String(), ",Measured,", "!,0.0,")
		expect(t, w, "/v1/verdicts.geojson", `"basis":"inquiry"`, `"likelihood_percent":null`)
		expect(t, w, "/v1/verdicts.atom", "Breach by Northern side (by inquiry)")
		expect(t, w, "/verdict/"+id, "Determined by inquiry", "&lt;i&gt;fragments", "We deny it.", "!remote")
		expect(t, w, "/report/"+day, "an inquiry has found")
		expect(t, w, "/report/"+day+"?format=markdown", "Determined by inquiry | Northern side (A) | 1 |")
		expect(t, w, "/v1/match?party=A&place=49.35,37.9&time="+day, `"seen but undecided"`)
		expect(t, w, "/v1/barrages", id)
		expect(t, w, "/v1/consultations?state=OPEN", `"id": "`+id)

		before := breachesOn(t, w, v)
		w.Withdraw(w.Net.VerdictEntry(v.Verdict))
		expect(t, w, "/verdict/"+w.Publish().ID.String(), "no longer stand by")
		expect(t, w, "/v1/consultations", `"withdrawn": true`)
		if after := breachesOn(t, w, v); before != 1 || after != 0 {
			t.Errorf("the report has %d breaches before the withdrawal, and %d after it", before, after)
		}
	})
}

// Would catch a report or consultation that still accuses a party which an inquiry has cleared.
func TestInquiryOverturnsBreach(t *testing.T) {
	inBothModes(t, func(t *testing.T, w *apitest.World) {
		w.Judge(treaty.Breach, "A", ledgertest.Place(48.01, 37.9), treaty.Hash{})
		old := w.Publish()
		w.Decide(w.OpenInquiry(reviewOf(w, old)), treaty.Inconclusive, "")
		v := w.Publish()
		expect(t, w, "/v1/verdicts/"+old.ID.String(), `"superseded_by": "`+v.ID.String())
		expect(t, w, "/v1/consultations?party=A", `"overturned": true`, `"withdrawn": true`)
		expect(t, w, "/verdict/"+v.ID.String(), "!98.7", "!after the decision", "!95 % certainty</dd>")
		if n := breachesOn(t, w, old); n != 0 || !v.YieldsTo.IsZero() {
			t.Errorf("%d breaches remain, and the inquiry's verdict yields to %s", n, v.YieldsTo.Short())
		}
	})
}

// Would catch a breach that is counted twice, dropped or called withdrawn when a later accord's inquiry confirms it,
// and one that survives the withdrawal of that confirmation.
func TestInquiryUnderLaterAccord(t *testing.T) {
	inBothModes(t, func(t *testing.T, old *apitest.World) {
		old.Judge(treaty.Breach, "A", ledgertest.Place(48.01, 37.9), treaty.Hash{})
		subject := old.Publish()
		next := apitest.NewWith(t, treatytest.NextOf(old.Fixture, old.Now.Add(time.Minute), old.Net.Nations(), nil))
		old.Config.Later = func() []*index.Index { return []*index.Index{next.Server.Index} }
		next.Config.Before = func(read func(*view.Reader) error) error { return read(old.Server.Views) }
		old.Restart()
		next.Restart()
		next.Advance(10 * time.Minute)
		next.Decide(next.OpenInquiry(reviewOf(old, subject)), treaty.Breach, "A")
		v := next.Publish()
		expect(t, old, "/v1/verdicts/"+subject.ID.String(), `"superseded_later"`, v.ID.String(), "!withdrawn")
		expect(t, next, "/v1/inquiries", `"subject_accord": "`+old.Net.Digest.String())
		expect(t, next, v.Links.Incident, v.ID.String())
		if a, b := breachesOn(t, old, v), breachesOn(t, next, v); a != 1 || b != 1 {
			t.Errorf("the two accords report %d and %d breaches, want 1", a, b)
		}
		next.Withdraw(next.Net.VerdictEntry(v.Verdict))
		next.Publish()
		expect(t, old, "/v1/consultations", `"withdrawn": true`)
		if a, b := breachesOn(t, old, v), breachesOn(t, next, v); a != 0 || b != 0 {
			t.Errorf("after the withdrawal, the two accords report %d and %d breaches", a, b)
		}
	})
}
