package sim

import (
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

const (
	inquiriesPath = "/v1/inquiries"
	// inquiryPatience is how long one step of an inquiry may take under hostile leaders.
	inquiryPatience = 5 * time.Minute
)

// allowInquiries gives an accord inquiries with a short hearing.
func allowInquiries(a *treaty.Accord) {
	treatytest.Inquiring(a)
	a.Inquiries.HearingNs = int64(time.Second)
}

// An inquiry drives one inquiry through the operator's API, as the nations' officers do.
type inquiry struct {
	*World
	id treaty.Hash
}

// mustPost sends a file or a JSON value to a nation's operator API, and decodes the response.
func (w *World) mustPost(i int, path string, body, into any) {
	w.t.Helper()
	media := "application/octet-stream"
	raw, isFile := body.([]byte)
	if !isFile {
		media = "application/json"
		raw, _ = json.Marshal(body) // on an error the body is empty, and the node refuses it
	}
	code, answer := w.operate(w.seats[i], w.seats[i].up(), path, media, raw)
	if code != http.StatusOK || json.Unmarshal(answer, into) != nil {
		w.t.Fatalf("%s: POST %s: %d %s", w.seats[i].nation, path, code, answer)
	}
}

// readOperator decodes the response to a GET request on a nation's operator API, and reports whether that succeeded.
func (w *World) readOperator(i int, path string, into any) bool {
	operator := w.seats[i].up().Operator()
	code, answer := ask(operator, "http://localhost"+path)
	return code == http.StatusOK && json.Unmarshal(answer, into) == nil
}

// openInquiry has the first nation file a request, and the others join it.
func (w *World) openInquiry(request api.Open, nations ...int) *inquiry {
	var receipt api.Receipt
	w.mustPost(nations[0], inquiriesPath, request, &receipt)
	q := &inquiry{w, receipt.Inquiry}
	for _, i := range nations[1:] {
		q.await(i, "the request", func(*api.Case) bool { return true })
		w.mustPost(i, q.path("/join"), nil, &receipt)
	}
	return q
}

func (q *inquiry) path(below string) string { return inquiriesPath + "/" + q.id.String() + below }

// await waits until nation i's copy of the inquiry satisfies a condition, and returns that copy.
func (q *inquiry) await(i int, what string, holds func(*api.Case) bool) (k *api.Case) {
	q.t.Helper()
	q.Wait(string(q.seats[i].nation)+" sees "+what, inquiryPatience, func() bool {
		k = new(api.Case)
		return q.readOperator(i, q.path(""), k) && k.Accord == q.Net.Digest && holds(k)
	})
	return k
}

// add has nation i submit an exhibit, and returns the exhibit's id. The exhibit's file contains only the given name.
func (q *inquiry) add(i int, name string) treaty.Hash {
	q.await(i, "the request", func(*api.Case) bool { return true })
	a := api.Add{Name: name, Kind: treaty.ExhibitWreckage, Producer: "a patrol"}
	var receipt api.Receipt
	q.mustPost(i, "/v1/exhibit-files", []byte(name), &a)
	q.mustPost(i, q.path("/exhibits"), a, &receipt)
	return receipt.Exhibit
}

// determine has a nation fetch the exhibits and sign the determination d, unless the inquiry has ended. It returns once
// the determination is FINAL.
func (q *inquiry) determine(i int, d api.Determine) {
	k := q.await(i, "the opening and the exhibits", func(k *api.Case) bool {
		cited := slices.DeleteFunc(k.Exhibits, func(x api.Exhibit) bool { return !slices.Contains(d.Exhibits, x.ID) })
		return k.State != treaty.InquiryRequested && len(cited) == len(d.Exhibits)
	})
	q.Wait(string(k.Nation)+" holds the files", inquiryPatience, func() bool {
		var states []api.FileStatus
		q.mustPost(i, q.path("/fetch"), api.Fetch{Exhibits: d.Exhibits}, &states)
		return !slices.ContainsFunc(states, func(s api.FileStatus) bool { return !s.Held() })
	})
	raw, _ := json.Marshal(d)
	_, answer := q.operate(q.seats[i], q.seats[i].up(), q.path("/determinations"), "application/json", raw)
	var receipt api.Receipt
	// If the node refused the determination, there is no receipt. The wait below then succeeds only if the inquiry has
	// ended.
	_ = json.Unmarshal(answer, &receipt)
	q.await(i, "its vote after "+string(answer), func(k *api.Case) bool {
		return !k.Pending() ||
			slices.ContainsFunc(k.Determinations, func(o api.Determination) bool { return o.Record == receipt.Record })
	})
}

func (q *inquiry) decision(i int) *api.Verdict {
	return q.await(i, "the verdict", func(k *api.Case) bool { return k.Decision != nil }).Decision
}

// unseenAct returns the request for an inquiry into fire that no sensor has reported, and a determination for that
// inquiry.
func (w *World) unseenAct() (api.Open, api.Determine) {
	accord, at := w.Net.Accord, w.now()
	area := treaty.Circle{Centre: accord.Lines[0].Vertices[0], RadiusM: 1000}
	return api.Open{Area: area, From: at, Until: at, Question: "Who fired?"}, api.Determine{
		Finding: treaty.Breach, Party: accord.Parties[0].Code, Clause: accord.Clauses[0].ID,
		Class: treaty.ClassArtillery, Time: at, Reasons: "See the exhibits.",
	}
}

// checkInquiry has the honest nations hold an inquiry, during which one of them loses power. The hostile nations must
// not be able to block the inquiry, change its result, or open one of their own. Nor may their exhibits count as the
// second independent source that a breach needs.
func (w *World) checkInquiry(rng *rand.Rand) {
	honest := w.honest()
	request, d := w.unseenAct()
	q := w.openInquiry(request, honest[:w.Net.F+1]...)
	d.Exhibits = []treaty.Hash{q.add(honest[0], "fin")}
	for _, i := range honest {
		q.determine(i, d)
	}
	k := q.await(honest[0], "the end of the hearing", func(k *api.Case) bool { return w.now() > k.HearingEnds })
	w.expectHonestFinal("after the hearing")
	if w.readOperator(honest[0], q.path(""), k) && k.State != treaty.InquiryOpen {
		w.t.Fatalf("VIOLATION: one honest nation's file has ended an inquiry: %s", k.Inquiry.Summary)
	}

	d.Exhibits = append(d.Exhibits, q.add(honest[1], "engine"))
	unlucky := honest[rng.IntN(len(honest))]
	w.PowerCut(unlucky)
	w.Start(unlucky)
	w.expectHonestFinal("after the power cut")
	for _, i := range honest {
		q.determine(i, d)
	}
	v := q.decision(honest[0])
	if v.Party != d.Party || v.Position != request.Area.Centre || v.IndependentNations() != 2 {
		w.t.Errorf("VIOLATION: hostile nations have changed an inquiry's verdict: %+v", v.Verdict)
	}
	var all []api.Summary
	opened := func(o api.Summary) bool { return o.ID != q.id && o.State != treaty.InquiryRequested }
	if !w.readOperator(honest[0], inquiriesPath, &all) || slices.ContainsFunc(all, opened) {
		w.t.Errorf("VIOLATION: hostile nations have opened an inquiry, or broken the list: %+v", all)
	}
}
