package operator

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"time"

	"truceline/node/evidence"
	"truceline/node/inspect"
	"truceline/node/judging"
	"truceline/publish/view"
	"truceline/treaty"
)

func (s *api) postReview(w http.ResponseWriter, r *http.Request) {
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	var d judging.Decision
	if !readJSON(w, r, "decision", &d) {
		return
	}
	result, err := s.decideByID(r, incident, d)
	switch {
	case errors.Is(err, evidence.ErrNotFound):
		writeError(w, http.StatusNotFound, err)
	case err != nil:
		writeError(w, http.StatusBadRequest, err)
	default:
		writeJSON(w, http.StatusOK, result)
	}
}

// decideByID applies a review decision. If id names an event that awaits review, the decision covers all its incidents.
// Otherwise it covers only the incident with that id.
func (s *api) decideByID(r *http.Request, id treaty.Hash, d judging.Decision) (map[string]string, error) {
	if _, err := s.Inspector.Evidence.Review(id); errors.Is(err, evidence.ErrNotFound) {
		e, isEventID, errEvent := s.Inspector.FindReviewEvent(id)
		if isEventID {
			return s.decideEvent(r, e, d)
		}
		return nil, cmp.Or(errEvent, fmt.Errorf("%w: it is decided, or its event has another finding now: "+
			"truceline node review list shows the current ids", err))
	}
	rec, err := s.decide(r, id, d)
	return decisionResult(id, rec), err
}

// decide applies and audits a review decision.
func (s *api) decide(r *http.Request, incident treaty.Hash, d judging.Decision) (*treaty.Record, error) {
	d.Officer = deciderName(r, d.Officer)
	rec, err := s.Decide(r.Context(), incident, d)
	if err == nil {
		s.audit(r, "a review is decided", slog.String("incident", incident.String()),
			slog.String("action", d.Action), slog.String("officer", d.Officer), slog.String("why", d.Why))
	}
	return rec, err
}

func (s *api) getCaseFile(w http.ResponseWriter, r *http.Request) {
	incident, err := treaty.ParseHash(r.PathValue("incident"))
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	f, _, err := s.briefing(incident)
	if errors.Is(err, inspect.ErrNoIncident) { // perhaps the subject of an earlier alert
		f, _, err = s.briefing(s.Inspector.IncidentBehind(incident))
	}
	switch {
	case errors.Is(err, inspect.ErrNoIncident):
		writeError(w, http.StatusNotFound, err)
	case err != nil:
		writeError(w, http.StatusInternalServerError, err)
	default:
		writeJSON(w, http.StatusOK, f)
	}
}

func (s *api) getWhy(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	at, err := time.Parse(time.RFC3339Nano, q.Get("at"))
	if err != nil {
		writeError(w, http.StatusBadRequest,
			fmt.Errorf("at is %q: write a moment such as 2026-12-20T03:00:00Z", q.Get("at")))
		return
	}
	f, err := view.ParseFilter(url.Values{"near": {q.Get("near")}})
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	var why *inspect.Why
	found := false // the accord that was in force at that time has answered
	err = s.eachAccord(func(a *Config) (err error) {
		if begun := a.Net.Accord.Founded <= treaty.TimeOf(at); why == nil || begun && !found {
			found = begun
			why, err = a.Inspector.Why(r.Context(), treaty.TimeOf(at), *f.Near)
		}
		return err
	})
	writeResult(w, why, err)
}

// getExhibit sends one of this nation's recordings behind a verdict, encoded as a treaty.Exhibit.
func (s *api) getExhibit(w http.ResponseWriter, r *http.Request) {
	verdict, err := treaty.ParseHash(r.PathValue("verdict"))
	var x *treaty.Exhibit
	if err == nil {
		q := r.URL.Query()
		x, err = s.Recordings.Exhibit(verdict, treaty.SensorID(q.Get("sensor")), q.Get("with_position") != "true")
	}
	if errors.Is(err, inspect.ErrUnknownVerdict) { // after a 404 the listener tries the other accords
		writeError(w, http.StatusNotFound, err)
		return
	}
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	s.audit(r, "a recording behind a verdict is opened")
	w.Header().Set("Content-Type", "application/cbor")
	_, _ = w.Write(treaty.Encode(x))
}
