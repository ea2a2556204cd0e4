package operator

import (
	"log/slog"
	"net/http"

	"truceline/internal/inquiryapi"
	"truceline/treaty"
)

func (s *api) getScope(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	scope, err := s.Inquiries.FindScope(q.Get("verdict"), q.Get("event") == "true")
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	writeJSON(w, http.StatusOK, scope)
}

func (s *api) postEventWithdrawal(w http.ResponseWriter, r *http.Request) {
	var body treaty.Remark
	if !readJSON(w, r, "withdrawal", &body) {
		return
	}
	var done *inquiryapi.Withdrawals
	scope, err := s.Inquiries.Scope(body.About, true)
	if err == nil {
		done, err = s.Filer.WithdrawEvent(r.Context(), scope, body.Text)
	}
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	s.audit(r, "an event's withdrawals are signed", slog.String("event", scope.Event.ID.String()),
		slog.String("record", done.Records[0].String()), slog.Int("findings", len(done.Records)))
	writeJSON(w, http.StatusOK, done)
}
