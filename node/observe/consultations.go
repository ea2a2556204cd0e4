package observe

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"truceline/consensus/tally/consult"
	"truceline/treaty"
)

// ConsultationView is a consultation as the FINAL part of the ledger has it.
type ConsultationView struct {
	ID       treaty.Hash              `json:"id"`
	Index    uint64                   `json:"index"`
	Exercise bool                     `json:"exercise"`
	Party    treaty.Party             `json:"party"`
	State    treaty.ConsultationState `json:"state"`
	Round    uint32                   `json:"round"`
	// Trigger is what began the latest round; empty if nations asked for it.
	Trigger string `json:"trigger,omitempty"`
	// Because is that trigger in words, in English; Asked are the nations that asked, with their reasons.
	Because string      `json:"because,omitempty"`
	Asked   []AskedView `json:"asked,omitempty"`
	// Continues is the short id of the consultation under the previous accord that this one continues.
	Continues string `json:"continues,omitempty"`
	// Breaches are the latest that met its triggers, oldest first; MoreBreaches counts the rest. Only the HTTP API
	// fills these three fields.
	Breaches     []BreachView `json:"breaches,omitempty"`
	MoreBreaches int          `json:"more_breaches,omitempty"`
	// Counted is how many governments stand where, and Words say it in English.
	Counted consult.Counted `json:"counted"`
	Words   string          `json:"words"`
	// Answers are the governments' latest; Said are all, in the ledger's order, at most the last maxSaid of each.
	Answers []AnswerView `json:"answers"`
	Said    []AnswerView `json:"said"`
	// Silent are the governments that have not answered since the round began, unless they have affirmed.
	Silent []treaty.Nation `json:"silent"`
	// The deadlines of the round, absent once they have passed; they move while ledger time stands still.
	FirstDeadline treaty.Time `json:"first_deadline,omitempty"`
	FullDeadline  treaty.Time `json:"full_deadline,omitempty"`
	ToAffirm      int         `json:"to_affirm"`
	ToClose       int         `json:"to_close"`
	OpenedAt      treaty.Time `json:"opened_at"`
	// Events are the latest, oldest first; Earlier is the path of those before them.
	Events  []ConsultationEventView `json:"events"`
	Earlier string                  `json:"earlier,omitempty"`
	Replies []ReplyView             `json:"replies,omitempty"`
	Links   Links                   `json:"links"`
}

// ConsultationEventView is one ledger entry about a consultation.
type ConsultationEventView struct {
	ID         treaty.Hash              `json:"id"`
	Index      uint64                   `json:"index"`
	Event      treaty.ConsultationEvent `json:"event"`
	State      treaty.ConsultationState `json:"state"`
	LedgerTime treaty.Time              `json:"ledger_time"`
	Summary    string                   `json:"summary"`
	Grounds    *treaty.Grounds          `json:"grounds,omitempty"`
}

// AskedView is a nation's request for a consultation.
type AskedView struct {
	Nation treaty.Nation `json:"nation"`
	Text   string        `json:"text"`
	Time   treaty.Time   `json:"time"`
}

// ReplyView is what a party replied: the same text, filed by enough nations that one of them is honest.
type ReplyView struct {
	Party   treaty.Party    `json:"party"`
	Text    string          `json:"text"`
	Nations []treaty.Nation `json:"nations"`
}

// ConsultationList is a page of consultations, newest first.
type ConsultationList struct {
	Exercise      bool               `json:"exercise"`
	Size          uint64             `json:"size"`
	Consultations []ConsultationView `json:"consultations"`
	// Next is the path of the next, older page; empty when there is none.
	Next string `json:"next,omitempty"`
}

// maxConsultations bounds a page of consultations, and maxEvents the events of each.
const (
	maxConsultations = 100
	maxEvents        = 100
)

// consultationView makes the JSON view of the consultation that the entry at a ledger index opened, with its events
// below another.
func (s *Server) consultationView(opened uint64, row *consultationRow, before uint64) (v ConsultationView, err error) {
	entry, first, err := s.consultationAt(opened)
	if err != nil {
		return v, err
	}
	_, latest, err := s.consultationAt(row.latest)
	if err != nil {
		return v, err
	}
	_, began, err := s.consultationAt(row.round)
	if err != nil {
		return v, err
	}
	id := treaty.HashOf(entry)
	base := "/v1/consultations/" + id.String()
	v = ConsultationView{
		ID: id, Index: opened, Exercise: s.cfg.Net.Accord.Exercise, Party: latest.Party, State: latest.State,
		Round:         latest.Round,
		FirstDeadline: latest.First, FullDeadline: latest.Full, ToAffirm: s.cfg.Net.ToAffirm(),
		ToClose: s.cfg.Net.ToClose(), OpenedAt: first.LedgerTime,
		Answers: []AnswerView{}, Silent: []treaty.Nation{}, Events: []ConsultationEventView{},
		Links: Links{Entry: base + "/entry", Proof: base + "/proof", Policy: "/v1/policy"},
	}
	if v.Said, err = s.answersTo(id); err != nil {
		return v, err
	}
	if began.Grounds != nil {
		a := s.cfg.Net.Accord
		v.Trigger = began.Grounds.Trigger
		if i := slices.IndexFunc(a.Triggers, func(t treaty.Trigger) bool { return t.ID == v.Trigger }); i >= 0 {
			v.Because = a.DescribeTrigger(&a.Triggers[i])[0]
		}
	} else if v.Asked, err = s.askedBefore(row.round, v.Party); err != nil {
		return v, err
	}
	for _, k := range s.cfg.Net.Nations() {
		a, at, err := s.latestAnswer(id, k)
		if err != nil {
			return v, err
		}
		if a != nil {
			v.Answers = append(v.Answers, *a)
		}
		if slices.Contains(latest.Silent, k) && at <= row.latest {
			v.Silent = append(v.Silent, k)
		}
	}
	stances := latest.Answers
	if !s.cfg.Net.Accord.Policy.RoundsBind() { // every answer counts as it comes, and not every one has an entry
		stances = nil
		for _, a := range v.Answers {
			stances = append(stances, treaty.GovernmentStance{Stance: a.Stance})
		}
	}
	v.Counted = consult.Count(stances, latest.LedgerTime)
	v.Words = v.Counted.Words(v.ToAffirm, v.ToClose)
	events, err := s.newest(s.key(kindEvent, id[:]), before, maxEvents+1)
	if err != nil {
		return v, err
	}
	if len(events) > maxEvents {
		events = events[:maxEvents]
		v.Earlier = fmt.Sprintf("%s?before=%d", base, events[maxEvents-1])
	}
	for _, i := range slices.Backward(events) {
		entry, c, err := s.consultationAt(i)
		if err != nil {
			return v, err
		}
		v.Events = append(v.Events, ConsultationEventView{
			treaty.HashOf(entry), i, c.Event, c.State, c.LedgerTime,
			c.Summary, c.Grounds,
		})
	}
	v.Replies, err = s.repliesTo(id)
	return v, err
}

func (s *Server) consultationAt(i uint64) (entry []byte, c *treaty.Consultation, err error) {
	if entry, err = s.cfg.Ledger.Entry(i); err == nil {
		c, err = s.cfg.Net.ParseConsultation(entry)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("consultation at %d: %w", i, err)
	}
	return entry, c, nil
}

// repliesTo are the parties' replies about a verdict, an incident or a consultation, oldest first.
func (s *Server) repliesTo(about treaty.Hash) (out []ReplyView, err error) {
	counted, err := s.rising(s.key(kindReplied, about[:]), 0, 1<<63, maxPage)
	if err != nil {
		return nil, err
	}
	for _, i := range counted {
		entry, err := s.cfg.Ledger.Entry(i)
		if err != nil {
			return nil, err
		}
		r, err := treaty.PeekRecord(entry)
		if err != nil || r.Reply == nil {
			return nil, fmt.Errorf("reply at %d: the entry has another type: %w", i, err)
		}
		nations, err := s.filers(s.cfg.DB, about, treaty.HashOf(treaty.Encode(r.Reply)))
		if err != nil {
			return nil, err
		}
		out = append(out, ReplyView{r.Reply.Party, r.Reply.Text, nations})
	}
	return out, nil
}

// only reads a query that may have just these parameters, each once.
func only(r *http.Request, names ...string) (url.Values, error) {
	q, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		return nil, errors.New("the query cannot be read: write name=value, joined by &")
	}
	for name, v := range q {
		if !slices.Contains(names, name) {
			return nil, fmt.Errorf("there is no parameter %q here: there are %s", name,
				cmp.Or(strings.Join(names, ", "), "none"))
		}
		if len(v) > 1 {
			return nil, fmt.Errorf("%s is given %d times, once is enough", name, len(v))
		}
	}
	return q, nil
}

func (s *Server) consultations(w http.ResponseWriter, r *http.Request) {
	size := s.indexed.Load()
	q, err := only(r, "party", "state", "before", "limit")
	if err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	before, errBefore := number(q, "before", size, 0, 1<<62)
	limit, errLimit := number(q, "limit", maxConsultations, 1, maxConsultations)
	party, state := treaty.Party(q.Get("party")), treaty.ConsultationState(0)
	if q.Has("party") && s.cfg.Net.Accord.Party(party) < 0 {
		err = fmt.Errorf("the accord has no party %q; /v1/network lists them", party)
	}
	if q.Has("state") {
		err = errors.Join(err, state.UnmarshalText([]byte(q.Get("state"))))
	}
	if err := errors.Join(errBefore, errLimit, err); err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	if s.atSize(w, r) {
		return
	}
	out := ConsultationList{Exercise: s.cfg.Net.Accord.Exercise, Size: size, Consultations: []ConsultationView{}}
	for before = min(before, size); ; {
		page, err := s.before(kindConsultation, before, maxConsultations)
		if err != nil {
			s.internal(w, err)
			return
		}
		for _, i := range page {
			v, ok, err := s.consultationIf(i, party, state)
			if err != nil {
				s.internal(w, err)
				return
			}
			if !ok {
				continue
			}
			if len(out.Consultations) == int(limit) {
				q.Set("before", fmt.Sprint(out.Consultations[limit-1].Index))
				out.Next = "/v1/consultations?" + q.Encode()
				s.json(w, http.StatusOK, out)
				return
			}
			if err := s.addBreaches(&v); err != nil {
				s.internal(w, err)
				return
			}
			out.Consultations = append(out.Consultations, v)
		}
		if len(page) < maxConsultations {
			s.json(w, http.StatusOK, out)
			return
		}
		before = page[len(page)-1]
	}
}

// consultationIf makes the view of a consultation if it is about a party and in a state; empty and 0 stand for any.
func (s *Server) consultationIf(
	opened uint64, party treaty.Party, state treaty.ConsultationState,
) (v ConsultationView, ok bool, err error) {
	raw, err := s.get(s.key(kindConsultation, be64(opened)))
	if err != nil {
		return v, false, err
	}
	row, err := decodeConsultationRow(raw)
	if err != nil || party != "" && row.party != party || state != 0 && row.state != state {
		return v, false, err
	}
	v, err = s.consultationView(opened, row, 1<<63)
	return v, err == nil, err
}

func (s *Server) consultation(w http.ResponseWriter, r *http.Request) {
	q, err := only(r, "before")
	before, errBefore := number(q, "before", 1<<62, 0, 1<<62)
	if err := errors.Join(err, errBefore); err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	index, id, ok := s.find(w, r)
	if !ok {
		return
	}
	entry, err := s.cfg.Ledger.Entry(index)
	if err != nil {
		s.internal(w, err)
		return
	}
	if !treaty.IsConsultation(entry) {
		s.fail(w, http.StatusNotFound, "this id does not name a consultation")
		return
	}
	c, err := s.cfg.Net.ParseConsultation(entry)
	if err != nil {
		s.internal(w, err)
		return
	}
	opened, row, err := s.findRow(s.cfg.DB, c.Name(id))
	if errors.Is(err, errNoConsultation) {
		s.fail(w, http.StatusNotFound, "this consultation is FINAL and not indexed yet: ask again in a moment")
		return
	}
	if err != nil {
		s.internal(w, err)
		return
	}
	if s.atSize(w, r) {
		return
	}
	v, err := s.consultationView(opened, row, before)
	if err == nil {
		err = s.addBreaches(&v)
	}
	if err != nil {
		s.internal(w, err)
		return
	}
	s.json(w, http.StatusOK, v)
}

// findConsulted is find for what belongs to a consultation: its entries, and the records that brought its answers.
func (s *Server) findConsulted(w http.ResponseWriter, r *http.Request) (entry []byte, index uint64, ok bool) {
	if _, err := only(r); err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return nil, 0, false
	}
	index, _, ok = s.find(w, r)
	if !ok {
		return nil, 0, false
	}
	entry, err := s.cfg.Ledger.Entry(index)
	if err != nil {
		s.internal(w, err)
		return nil, 0, false
	}
	if record, err := treaty.PeekRecord(entry); !treaty.IsConsultation(entry) && (err != nil || record.Delivery == nil) {
		s.fail(w, http.StatusNotFound,
			"this id names neither an entry of a consultation nor a record with a government's answer")
		return nil, 0, false
	}
	return entry, index, true
}

func (s *Server) consultationEntry(w http.ResponseWriter, r *http.Request) {
	if entry, _, ok := s.findConsulted(w, r); ok {
		w.Header().Set("Cache-Control", "public, max-age=31536000, immutable")
		s.plain(w, "application/octet-stream", entry)
	}
}

func (s *Server) consultationProof(w http.ResponseWriter, r *http.Request) {
	if _, index, ok := s.findConsulted(w, r); ok {
		s.prove(w, r, index)
	}
}
