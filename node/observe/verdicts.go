package observe

import (
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"truceline/treaty"
)

// view makes the JSON view of the verdict at a ledger index.
func (s *Server) view(i uint64) (VerdictView, error) {
	entry, err := s.cfg.Ledger.Entry(i)
	if err != nil {
		return VerdictView{}, err
	}
	v, err := s.cfg.Net.ParseVerdict(entry)
	if err != nil {
		return VerdictView{}, err
	}
	id := treaty.HashOf(entry)
	out := VerdictView{
		ID: id, Index: i, Status: "FINAL", Exercise: v.Exercise, Likelihood: treaty.Likelihood(v.Likelihood),
		Verdict: v, Place: PlaceViewOf(s.cfg.Places, v.Position),
		Links: Links{
			Entry: "/v1/verdicts/" + id.String() + "/entry", Proof: "/v1/verdicts/" + id.String() + "/proof",
			Policy: "/v1/policy", Incident: "/v1/incidents/" + v.Incident.String(),
		},
	}
	out.Misbehaviour = s.misbehaviourOfAttesters(v)
	if out.Notices, err = s.noticesFor(v, i); err != nil {
		return VerdictView{}, err
	}
	if kept, err := s.get(s.key(kindVerdict, be64(i))); err != nil {
		return VerdictView{}, err
	} else if kept != nil { // what is FINAL a moment ago is not indexed yet
		row, err := decodeVerdictRow(i, kept)
		if err != nil {
			return VerdictView{}, err
		}
		out.Uncertainty = row.uncertaintyM
	}
	by, err := s.replacementOf(id)
	if err != nil {
		return VerdictView{}, err
	}
	if by.verdict != nil {
		out.Status, out.SupersededBy, out.Withdrawn = "SUPERSEDED", by.id, by.verdict.Withdrawn
	}
	if !by.later.IsZero() {
		out.WithdrawnLater = &LaterWithdrawal{by.later, by.id}
	}
	if out.Harm, err = s.harmOf(v); err != nil {
		return VerdictView{}, err
	}
	out.Settled = out.SupersededBy.IsZero() && s.cfg.Settled != nil && s.cfg.Settled(id, v)
	out.Standing, err = s.standingVerdict(v)
	return out, err
}

// number reads a whole number of a query, or takes the default.
func number(q url.Values, name string, def, low, high uint64) (uint64, error) {
	if !q.Has(name) {
		return def, nil
	}
	n, err := strconv.ParseUint(q.Get(name), 10, 64)
	if err != nil || n < low || n > high {
		return 0, fmt.Errorf("%s is %q, must be a whole number from %d to %d", name, q.Get(name), low, high)
	}
	return n, nil
}

// page reads the query of a list: where it begins, and how many.
func page(r *http.Request, from string, def uint64) (at uint64, limit int, err error) {
	q, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return 0, 0, errors.New("the query cannot be read: write name=value, joined by &")
	}
	at, errAt := number(q, from, def, 0, math.MaxInt64)
	n, errN := number(q, "limit", pageSize, 1, maxPage)
	return at, int(n), errors.Join(errAt, errN)
}

// latest reads one page of a kind, newest first: the ledger indexes, and where the next page is. It answers the request
// itself when it fails.
func (s *Server) latest(
	w http.ResponseWriter, r *http.Request, kind byte, path string,
) (indexes []uint64, next string, size uint64, ok bool) {
	size = s.indexed.Load()
	before, limit, err := page(r, "before", size)
	if err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return nil, "", 0, false
	}
	if s.atSize(w, r) {
		return nil, "", 0, false
	}
	indexes, err = s.before(kind, min(before, size), limit+1)
	if err != nil {
		s.internal(w, err)
		return nil, "", 0, false
	}
	if len(indexes) > limit {
		indexes = indexes[:limit]
		next = fmt.Sprintf("%s?before=%d&limit=%d", path, indexes[limit-1], limit)
	}
	return indexes, next, size, true
}

func (s *Server) verdicts(w http.ResponseWriter, r *http.Request) {
	size := s.indexed.Load()
	before, limit, err := page(r, "before", size)
	q := r.URL.Query()
	f, errFilter := s.filterOf(q)
	if err := errors.Join(err, errFilter); err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	if s.atSize(w, r) {
		return
	}
	out := VerdictList{Exercise: s.cfg.Net.Accord.Exercise, Size: size}
	indexes, err := s.matching(&f, min(before, size), limit+1)
	if err != nil {
		s.internal(w, err)
		return
	}
	if len(indexes) > limit {
		indexes = indexes[:limit]
		out.Next = nextPage("/v1/verdicts", q, indexes[limit-1], limit)
	}
	if out.Verdicts, err = s.views(indexes); err != nil {
		s.internal(w, err)
		return
	}
	s.json(w, http.StatusOK, out)
}

// nextPage is the path of the page of a filtered list that begins below a ledger index.
func nextPage(path string, q url.Values, before uint64, limit int) string {
	next := url.Values{"before": {fmt.Sprint(before)}, "limit": {fmt.Sprint(limit)}}
	for _, name := range append([]string{"lang"}, FilterNames...) {
		if q.Has(name) {
			next[name] = q[name]
		}
	}
	return path + "?" + next.Encode()
}

func (s *Server) views(indexes []uint64) ([]VerdictView, error) {
	out := make([]VerdictView, 0, len(indexes))
	for _, i := range indexes {
		v, err := s.view(i)
		if err != nil {
			return nil, fmt.Errorf("verdict at %d: %w", i, err)
		}
		out = append(out, v)
	}
	return out, nil
}

// find reads the id in the path and looks it up among what is FINAL. It answers the request itself when it fails.
func (s *Server) find(w http.ResponseWriter, r *http.Request) (index uint64, id treaty.Hash, ok bool) {
	id, err := treaty.ParseHash(r.PathValue("id"))
	if err != nil {
		s.fail(w, http.StatusBadRequest, "%q is not an id: 64 hexadecimal characters", r.PathValue("id"))
		return 0, id, false
	}
	index, final, found := s.cfg.Ledger.Find(id)
	if !found || !final || index >= s.cfg.Ledger.CosignedSize() {
		s.fail(w, http.StatusNotFound, "no FINAL entry has this id on this node")
		return 0, id, false
	}
	return index, id, true
}

// findVerdict is find for verdicts alone.
func (s *Server) findVerdict(w http.ResponseWriter, r *http.Request) (entry []byte, index uint64, ok bool) {
	index, _, ok = s.find(w, r)
	if !ok {
		return nil, 0, false
	}
	entry, err := s.cfg.Ledger.Entry(index)
	if err != nil {
		s.internal(w, err)
		return nil, 0, false
	}
	if !treaty.IsVerdict(entry) {
		s.fail(w, http.StatusNotFound, "this id does not name a verdict")
		return nil, 0, false
	}
	return entry, index, true
}

func (s *Server) verdict(w http.ResponseWriter, r *http.Request) {
	_, index, ok := s.findVerdict(w, r)
	if !ok || s.atSize(w, r) {
		return
	}
	v, err := s.view(index)
	if err != nil {
		s.internal(w, err)
		return
	}
	s.json(w, http.StatusOK, v)
}

func (s *Server) entry(w http.ResponseWriter, r *http.Request) {
	entry, _, ok := s.findVerdict(w, r)
	if !ok {
		return
	}
	w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
	s.plain(w, "application/octet-stream", entry)
}

// proof is the C2SP tlog-proof under the newest cosigned checkpoint.
func (s *Server) proof(w http.ResponseWriter, r *http.Request) {
	_, index, ok := s.findVerdict(w, r)
	if ok {
		s.prove(w, r, index)
	}
}

// prove answers with the proof of the entry at a ledger index.
func (s *Server) prove(w http.ResponseWriter, r *http.Request, index uint64) {
	size, note, _ := s.cfg.Ledger.Cosigned()
	if unchanged(w, r, treaty.HashOf(note).Short()) {
		return
	}
	p, err := s.cfg.Ledger.ProveRecord(index, size)
	if err != nil {
		s.internal(w, err)
		return
	}
	s.plain(w, "text/plain; charset=utf-8", treaty.FormatProof(index, p, note))
}

// incident shows the proposal, the verdicts on it, and a page of what nations said about it.
func (s *Server) incident(w http.ResponseWriter, r *http.Request) {
	size := s.indexed.Load()
	from, limit, err := page(r, "from", 0)
	if err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	id, proposal, ok := s.findIncident(w, r)
	if !ok || s.atSize(w, r) {
		return
	}
	out := IncidentView{ID: id, Exercise: s.cfg.Net.Accord.Exercise, Records: proposal}
	judged, err := s.rising(s.key(kindJudged, id[:]), 0, size, maxPage)
	if err == nil {
		out.Verdicts, err = s.views(judged)
	}
	if err != nil {
		s.internal(w, err)
		return
	}
	about := []treaty.Hash{id}
	for _, v := range out.Verdicts {
		about = append(about, v.ID)
	}
	for _, a := range about {
		replies, err := s.repliesTo(a)
		if err != nil {
			s.internal(w, err)
			return
		}
		out.Replies = append(out.Replies, replies...)
	}
	said, err := s.saidAbout(about, from, size, limit+1)
	if err != nil {
		s.internal(w, err)
		return
	}
	if len(said) > limit {
		out.Next = fmt.Sprintf("/v1/incidents/%s?from=%d&limit=%d", id, said[limit], limit)
		said = said[:limit]
	}
	for _, i := range said {
		v, err := s.record(i)
		if err != nil {
			s.internal(w, err)
			return
		}
		out.Records = append(out.Records, v)
	}
	s.json(w, http.StatusOK, out)
}

// findIncident is find for incidents. It returns the proposal, unless the log is a public one: that knows an incident
// by its verdicts alone.
func (s *Server) findIncident(w http.ResponseWriter, r *http.Request) (id treaty.Hash, proposal []RecordView, ok bool) {
	if id, err := treaty.ParseHash(r.PathValue("id")); err == nil && s.public() {
		if judged, err := s.has(s.key(kindJudged, id[:], []byte{0})); err == nil && judged {
			return id, []RecordView{}, true
		}
	}
	at, id, ok := s.find(w, r)
	if !ok {
		return id, nil, false
	}
	v, err := s.record(at)
	switch {
	case err != nil:
		s.internal(w, err)
	case v.Incident == nil:
		s.fail(w, http.StatusNotFound, "this id is not an incident")
	}
	return id, []RecordView{v}, err == nil && v.Incident != nil
}

// saidAbout lists up to limit attestations and remarks in [from, to) about an incident and its verdicts, oldest first.
func (s *Server) saidAbout(about []treaty.Hash, from, to uint64, limit int) (out []uint64, err error) {
	for _, a := range about {
		some, err := s.rising(s.key(kindAbout, a[:]), from, to, limit)
		if err != nil {
			return nil, err
		}
		out = append(out, some...)
	}
	slices.Sort(out)
	return out[:min(len(out), limit)], nil
}

// record makes the JSON view of the record at a ledger index; of a derived entry other than a statement, an
// empty one.
func (s *Server) record(i uint64) (RecordView, error) {
	entry, err := s.cfg.Ledger.Entry(i)
	if err != nil || treaty.IsDerived(entry) && !treaty.IsStatement(entry) {
		return RecordView{}, err
	}
	rec, err := treaty.PeekRecord(entry)
	if err != nil {
		return RecordView{}, fmt.Errorf("record at %d: %w", i, err)
	}
	// The tally ignores a withdrawal that does not carry the verdict it names. Such a verdict may hold any values.
	m := rec.Remark
	if m != nil && m.Withdraws != nil && s.cfg.Net.WithdrawnID(m) != m.About {
		m.Withdraws, m.Earlier = nil, nil
	}
	return RecordView{
		ID: rec.ID, Index: i, Nation: rec.Nation, Time: rec.Time,
		Incident: rec.Incident, Attestation: rec.Attestation, Remark: rec.Remark,
	}, nil
}
