package operator

import (
	"errors"
	"log/slog"
	"net/http"
	"strconv"

	"truceline/node/inquiry/inquiryapi"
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
	if q := r.URL.Query(); err == nil && q.Has("before") {
		if scope.Before, err = strconv.ParseUint(q.Get("before"), 10, 64); err != nil {
			err = errors.New("before is not a log index: copy it from the answer of /v1/scope")
		}
	}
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
