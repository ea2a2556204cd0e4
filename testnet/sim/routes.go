package sim

import (
	"bytes"
	"encoding/binary"
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	"truceline/node/casefile"
	"truceline/node/inspect"
	"truceline/node/operator"
	"truceline/node/status"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// A decoder returns an error if a response body is malformed.
type decoder func(answer []byte) error

// asJSON returns an error unless a response decodes into T, the type that the program's own commands use for it.
func asJSON[T any](answer []byte) error { return json.Unmarshal(answer, new(T)) }

func asXML(answer []byte) error { return xml.Unmarshal(answer, new(struct{})) }

func asCSV(answer []byte) error {
	_, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(answer, []byte("\ufeff")))).ReadAll()
	return err
}

func asPage(answer []byte) error {
	if !bytes.Contains(answer, []byte("</html>")) {
		return errors.New("the page is incomplete")
	}
	return nil
}

func asBytes([]byte) error { return nil }

// checkRoutes requests the public and the operator's routes whose answers depend on records, for every incident,
// verdict, consultation and misbehaviour in a nation's ledger. Each must answer with decodable output. The token is
// the operator's, or "" if the node has none.
func (w *World) checkRoutes(i int, token string) {
	w.t.Helper()
	today, earlier := w.now().Date(), w.now().Add(-3*treaty.CoverageDay).Date()
	public := map[string]decoder{
		"/month": asPage, "/events": asPage, "/verdicts": asPage, "/governments": asPage,
		"/": asPage, "/metrics": asBytes, "/v1/network": asJSON[view.Network],
		"/v1/checkpoint": asJSON[view.Checkpoint],
		"/v1/verdicts":   asJSON[view.VerdictList], "/v1/verdicts.csv": asCSV, "/v1/verdicts.atom": asXML,
		"/v1/verdicts.geojson": asJSON[any], "/v1/barrages": asJSON[view.BarrageList],
		"/v1/misbehaviour": asJSON[view.MisbehaviourList], "/v1/consultations": asJSON[view.ConsultationList],
		"/v1/consultations.atom": asXML, "/v1/coverage/" + earlier: asJSON[view.Coverage],
		"/v1/coverage/" + earlier + "/records": asJSON[any], "/report/" + today: asPage,
		"/report/" + today + "?format=json": asJSON[report.Report], "/report/" + today + "?format=csv": asCSV,
		"/report/" + today + "?format=markdown": asBytes, "/v1/inquiries": asJSON[view.InquiryList],
	}
	if w.Net.Accord.Policy.CountsHourly() {
		public["/v1/complete"] = asJSON[view.Complete]
	}
	operator := map[string]decoder{
		"/v1/status": asJSON[status.Status], "/v1/notices": asJSON[[]casefile.Notice],
		"/v1/review": asJSON[[]inspect.ReviewItem], "/v1/review/events": asJSON[operator.ReviewQueue], "/review/": asPage,
	}
	for _, entry := range w.entries(i) {
		id := treaty.HashOf(entry).String()
		switch {
		case treaty.IsVerdict(entry):
			public["/v1/verdicts/"+id], public["/verdict/"+id] = asJSON[view.Verdict], asPage
		case treaty.IsConsultation(entry):
			public["/v1/consultations/"+id] = asJSON[view.Consultation]
		case treaty.PeekType(entry) == treaty.TypeMisbehaviour:
			public["/v1/misbehaviour/"+id] = asJSON[view.Misbehaviour]
		case treaty.PeekType(entry) == treaty.TypeIncident:
			public["/v1/incidents/"+id] = asJSON[view.Incident]
			operator["/v1/incidents/"+id], operator["/review/"+id] = asJSON[inspect.Briefing], asPage
		}
	}
	check := func(path string, decode decoder, code int, answer []byte) {
		// HTTP 404 is acceptable for some routes: the node has no page for a record that had no effect, or for a day
		// without records.
		optional := strings.Count(path, "/") > 2 && !strings.HasPrefix(path, "/v1/verdicts/") ||
			strings.HasPrefix(path, "/review/")
		if code == http.StatusNotFound && optional {
			return
		}
		err := decode(answer)
		if code != http.StatusOK || err != nil {
			w.t.Errorf("%s: GET %s: status %d, %v: %.300s", w.seats[i].nation, path, code, err, answer)
		}
	}
	for path, decode := range public {
		code, answer := w.get(i, path)
		check(path, decode, code, answer)
		// A public log returns 404 for entries that are not published yet.
		if code, answer = w.getPublic(i, path); w.Net.IsPublicLog() && code != http.StatusNotFound {
			check(path, decode, code, answer)
		}
	}
	handler := w.seats[i].node.Operator()
	for path, decode := range operator {
		request, answer := httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil), httptest.NewRecorder()
		request.RemoteAddr = "127.0.0.1:1"
		if token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		handler.ServeHTTP(answer, request)
		check(path, decode, answer.Code, answer.Body.Bytes())
	}
}

// entries returns a nation's cosigned ledger, read from its C2SP entry bundles.
func (w *World) entries(i int) (entries [][]byte) {
	w.t.Helper()
	const width = 256
	size := int(w.seats[i].node.Network().Node.CosignedSize)
	for first := 0; first < size; first += width {
		path := fmt.Sprintf("/tile/entries/%03d", first/width)
		if size-first < width {
			path += fmt.Sprintf(".p/%d", size-first)
		}
		code, bundle := w.get(i, path)
		if code != http.StatusOK {
			w.t.Fatalf("%s: GET %s: status %d: %s", w.seats[i].nation, path, code, bundle)
		}
		for len(bundle) > 0 {
			end := 2 + int(binary.BigEndian.Uint16(bundle))
			entries, bundle = append(entries, bundle[2:end]), bundle[end:]
		}
	}
	return entries
}
