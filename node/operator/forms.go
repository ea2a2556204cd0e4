package operator

import (
	"errors"
	"net/http"
	"slices"
	"time"

	"truceline/node/access"
	"truceline/treaty"
)

// Every form that signs sends two parameters. `form` is a random key: the audit log admits each key once, and knows its
// outcome. `earlier` names the nation's earlier act on the same subject, as the page showed it.

func formKey(r *http.Request) string {
	key := r.URL.Query().Get("form")
	return key[:min(len(key), 64)]
}

// getFormOutcome tells a page what became of a form that got no answer, or an error.
func (s *api) getFormOutcome(w http.ResponseWriter, r *http.Request) {
	if s.Access == nil {
		writeJSON(w, http.StatusOK, access.Outcome{State: access.FormInterrupted})
		return
	}
	outcome, err := s.Access.Audit.Outcome(formKey(r), time.Now())
	writeResult(w, outcome, err)
}

// An earlierAct returns the current value of `earlier` for the subject with an id. It includes what the nation has
// signed and the ledger still lacks.
type earlierAct func(r *http.Request, id treaty.Hash) (string, error)

// unlessOutdated refuses a form if the nation has acted on its subject since the page was shown, or is doing so now. A
// request without `earlier` is not from a form, and passes.
func (s *api) unlessOutdated(current earlierAct, h http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id, err := treaty.ParseHash(r.PathValue("id"))
		if err != nil || !r.URL.Query().Has("earlier") {
			h(w, r)
			return
		}
		if _, busy := s.busySubjects.LoadOrStore(r.URL.Path, true); busy {
			s.refuseForm(w, r, http.StatusConflict, "outdated")
			return
		}
		defer s.busySubjects.Delete(r.URL.Path)
		switch act, err := current(r, id); {
		case err != nil:
			writeInquiryError(w, err)
		case act != r.URL.Query().Get("earlier"):
			s.refuseForm(w, r, http.StatusConflict, "outdated")
		default:
			h(w, r)
		}
	}
}

// refuseForm sends an error in the officer's language.
func (s *api) refuseForm(w http.ResponseWriter, r *http.Request, code int, message string) {
	frame := s.frame(r)
	writeError(w, code, errors.New(frame.Text(message)))
}

// unsettled returns the nation's records that may not be FINAL yet, newest first, without its seals. Call it before
// reading the ledger, so that no record is missed on its way from here to there.
func (s *api) unsettled() (records []*treaty.Record, _ error) {
	for r, err := range s.Inspector.Evidence.Outbox() {
		if err != nil {
			return nil, err
		}
		if r.Seal == nil {
			records = append(records, r)
		}
	}
	slices.Reverse(records)
	return records, nil
}
