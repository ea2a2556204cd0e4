package sim

import (
	"bytes"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strconv"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/node/operator"
	"truceline/treaty"
)

// operator sends a form or a JSON body to a nation's operator listener. If v is not nil, it decodes the response into
// v.
func (w *World) operator(i int, method, path string, form url.Values, body, v any) {
	w.t.Helper()
	h := w.seats[i].node.Operator()
	content, kind := strings.NewReader(form.Encode()), "application/x-www-form-urlencoded"
	if body != nil {
		b, err := json.Marshal(body)
		if err != nil {
			w.t.Fatal(err)
		}
		content, kind = strings.NewReader(string(b)), "application/json"
	}
	r := httptest.NewRequest(method, "http://localhost"+path, content)
	r.Header.Set("Content-Type", kind)
	rec := httptest.NewRecorder()
	h.ServeHTTP(rec, r)
	if rec.Code != http.StatusOK {
		w.t.Fatalf("%s %s: %d %s", method, path, rec.Code, rec.Body)
	}
	if v != nil {
		if err := json.Unmarshal(rec.Body.Bytes(), v); err != nil {
			w.t.Fatal(err)
		}
	}
}

// degrees formats a coordinate in decimal degrees, as a user types it.
func degrees(e7 int64) string { return strconv.FormatFloat(float64(e7)/1e7, 'f', 7, 64) }

// sealOfOne returns the id of a nation's last seal with exactly one detection. The node must be stopped.
func (w *World) sealOfOne(i int) (id treaty.Hash) {
	w.t.Helper()
	db, l, err := w.store(w.seats[i])
	if err != nil {
		w.t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	entries, failed := l.Entries(0, l.CosignedSize())
	for _, e := range entries {
		if treaty.IsDerived(e) {
			continue
		}
		r, err := treaty.ParseRecord(bytes.Clone(e))
		if err != nil {
			w.t.Fatal(err)
		}
		if r.Nation == w.seats[i].nation && r.Seal != nil && r.Seal.Count == 1 {
			id = r.ID
		}
	}
	if err := failed(); err != nil || id.IsZero() {
		w.t.Fatalf("no seal over one detection: %v", err)
	}
	return id
}

// An observer reports through a personal link, and an incident cites the report. Then the observer's phone is lost, and
// the link is revoked. Would catch an operator who is not told of the verdicts that rest on that link's reports.
func TestUninvited(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		var anna, other operator.InviteMade
		w.operator(1, http.MethodPost, "/v1/invites", nil, map[string]string{"name": "Anna Lindqvist"}, &anna)
		w.operator(1, http.MethodPost, "/v1/invites", nil, map[string]string{"name": "patrol 7"}, &other)
		at := time.Now().UTC().Add(-time.Minute)
		line := w.Net.Accord.Lines[0].Vertices[0]
		w.operator(1, http.MethodPost, anna.Path, url.Values{
			"id": {strings.Repeat("ab", 16)}, "lat": {degrees(line.LatE7)}, "lon": {degrees(line.LonE7)},
			"date": {at.Format(time.DateOnly)}, "offset": {"Z"},
			"from": {at.Format("15:04")}, "observation": {"Heard"}, "description": {"explosion"}, "means": {"Patrol"},
		}, nil, nil)
		time.Sleep(20 * time.Second)
		w.Stop(1)
		seal := w.sealOfOne(1)
		w.Start(1)
		w.Settle(time.Minute)
		r, err := w.seats[0].node.Member().SubmitFinal(t.Context(), &treaty.Incident{
			Time: treaty.TimeOf(at), Position: line, Class: treaty.ClassExplosion,
			Cites: treaty.NewCites([]treaty.Ref{{Seal: seal}}),
		})
		if err != nil {
			t.Fatal(err)
		}
		w.acknowledge(w.seats[0], w.seats[0].node, r.ID)
		time.Sleep(10 * time.Minute)
		var ended, unused operator.InviteEnded
		w.operator(1, http.MethodDelete, "/v1/invites/Anna%20Lindqvist", nil, nil, &ended)
		w.operator(1, http.MethodDelete, "/v1/invites/patrol%207", nil, nil, &unused)
		if len(ended.Verdicts) != 1 || ended.Verdicts[0].Detections != 1 || len(unused.Verdicts) != 0 {
			t.Errorf("%+v, %+v", ended, unused)
		}
		w.End()
		if w.storeMentions(0, "lindqvist") {
			t.Error("another nation stores the observer's name")
		}
		if !w.storeMentions(0, treaty.PseudonymPrefix) {
			t.Error("another nation does not store the observer's pseudonym")
		}
	})
}

// storeMentions reports whether any value in a stopped node's store contains text, ignoring case. text must be
// lower-case, and too long to occur by chance in the base64 of signatures.
func (w *World) storeMentions(i int, text string) (found bool) {
	db, _, err := w.store(w.seats[i])
	if err != nil {
		w.t.Fatal(err)
	}
	defer db.Close()
	it := must(db.NewIter(nil, nil))
	defer it.Close()
	for ok := it.First(); ok && !found; ok = it.Next() {
		found = bytes.Contains(bytes.ToLower(it.Value()), []byte(text))
	}
	return found
}
