package api

import (
	"encoding/json"
	"fmt"
	"net/http"

	"truceline/publish/index"
	"truceline/publish/view"
	"truceline/treaty"
)

// dataAPI serves the log's content as JSON.
type dataAPI struct{ views *view.Reader }

// item returns a handler that passes the id in the path to `read`, and sends the result as JSON.
func item[T any](views *view.Reader, read func(treaty.Hash) (T, error)) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		p := paramsOf(r)
		id := p.id()
		if err := p.err(); err != nil {
			return err
		}
		found, err := read(id)
		return writeJSON(w, found, err)
	}
}

func (a *dataAPI) verdicts(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).wellFormed()
	filter, paging := p.verdictList(a.views.Accord(), defaultPage, view.MaxPage)
	if err := p.err(); err != nil {
		return err
	}
	list, err := a.views.Verdicts(r.Context(), filter, paging)
	return writeJSON(w, list, err)
}

func (a *dataAPI) incident(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).wellFormed()
	id, from, limit := p.id(), p.logIndex("from", 0), p.number("limit", defaultPage, 1, view.MaxPage)
	if err := p.err(); err != nil {
		return err
	}
	incident, err := a.views.Incident(id, from, int(limit))
	return writeJSON(w, incident, err)
}

func (a *dataAPI) barrages(w http.ResponseWriter, _ *http.Request) error {
	list, err := a.views.Barrages()
	if err != nil {
		return err
	}
	body, err := json.Marshal(list)
	return writeEncodedJSON(w, body, err)
}

func (a *dataAPI) match(w http.ResponseWriter, r *http.Request) error {
	allegation, err := view.ParseAllegation(a.views.Accord(), a.views.Places, r.URL.Query())
	if err != nil {
		return view.InvalidError(err.Error())
	}
	match, err := a.views.Match(r.Context(), allegation)
	return writeJSON(w, match, err)
}

func (a *dataAPI) coverage(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r)
	day := p.day()
	if err := p.err(); err != nil {
		return err
	}
	coverage, err := a.views.Coverage(day)
	return writeJSON(w, coverage, err)
}

func (a *dataAPI) misbehaviours(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).wellFormed()
	paging := p.paging(defaultPage, view.MaxPage)
	if err := p.err(); err != nil {
		return err
	}
	list, err := a.views.Misbehaviours(paging)
	return writeJSON(w, list, err)
}

func (a *dataAPI) consultations(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only("party", "state", "before", "limit")
	paging := p.paging(view.MaxConsultations, view.MaxConsultations, "party", "state")
	filter := view.ConsultationFilter{Party: treaty.Party(p.Get("party"))}
	if p.Has("party") {
		p.check(view.CheckParty(a.views.Accord(), filter.Party))
	}
	if p.Has("state") {
		filter.States = make([]treaty.ConsultationState, 1)
		p.check(filter.States[0].UnmarshalText([]byte(p.Get("state"))))
	}
	if err := p.err(); err != nil {
		return err
	}
	list, err := a.views.Consultations(filter, paging)
	return writeJSON(w, list, err)
}

func (a *dataAPI) consultation(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only("before")
	id, before := p.id(), p.logIndex("before", index.End)
	if err := p.err(); err != nil {
		return err
	}
	consultation, err := a.views.Consultation(id, before)
	return writeJSON(w, consultation, err)
}

func (a *dataAPI) inquiries(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only("state", "before", "limit")
	paging := p.paging(view.MaxInquiries, view.MaxInquiries, "state")
	var state treaty.InquiryState
	if p.Has("state") && (state.UnmarshalText([]byte(p.Get("state"))) != nil || state <= treaty.InquiryRequested) {
		p.check(fmt.Errorf("state is %q: use OPEN, DECIDED, LAPSED or TRANSFERRED", p.Get("state")))
	}
	if err := p.err(); err != nil {
		return err
	}
	list, err := a.views.Inquiries(state, paging)
	return writeJSON(w, list, err)
}
