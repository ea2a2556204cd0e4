package operator

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"time"

	"truceline/node/inquiry"
	"truceline/node/inquiry/inquiryapi"
	"truceline/node/operator/internal/inquirypage"
	"truceline/treaty"
)

// inquiryTimeout allows for hashing many large files before a response.
const inquiryTimeout = 15 * time.Minute

func (s *api) openInquiry(ctx context.Context, _ treaty.Hash, o *inquiryapi.Open) (*inquiryapi.Receipt, error) {
	return s.Inquiries.Open(ctx, o)
}

// onInquiry returns a handler that passes the inquiry id in the path to `call`, and sends the result. If the path has
// no id, it passes zero.
func onInquiry[R any](s *api, call func(context.Context, treaty.Hash) (R, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id, err := treaty.ParseHash(r.PathValue("id"))
		if err != nil && r.PathValue("id") != "" {
			writeError(w, http.StatusBadRequest, err)
			return
		}
		conn, deadline := http.NewResponseController(w), time.Now().Add(inquiryTimeout)
		_, _ = conn.SetReadDeadline(deadline), conn.SetWriteDeadline(deadline) // they fail only without a connection
		result, err := call(r.Context(), id)
		if err != nil {
			writeInquiryError(w, err)
			return
		}
		if receipt, signed := any(result).(*inquiryapi.Receipt); signed {
			s.audit(r, "a statement in an inquiry is signed", slog.String("path", r.URL.Path),
				slog.String("record", receipt.Record.String()))
		}
		writeJSON(w, http.StatusOK, result)
	}
}

// postToInquiry is like onInquiry for a request with a JSON body.
func postToInquiry[B, R any](
	s *api, subject string, call func(context.Context, treaty.Hash, *B) (R, error),
) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body B
		if readJSON(w, r, subject, &body) {
			onInquiry(s, func(ctx context.Context, id treaty.Hash) (R, error) { return call(ctx, id, &body) })(w, r)
		}
	}
}

func writeInquiryError(w http.ResponseWriter, err error) {
	if errors.Is(err, inquiry.ErrUnknown) {
		writeError(w, http.StatusNotFound, err)
	} else {
		writeError(w, http.StatusBadRequest, err)
	}
}

// earlierRequest returns the record by which the nation is joining an inquiry. Once that is ordered, the tally refuses
// a second one.
func (s *api) earlierRequest(_ *http.Request, inquiry treaty.Hash) (string, error) {
	unsettled, err := s.unsettled()
	for _, r := range unsettled {
		if r.InquiryRequest != nil && r.InquiryID() == inquiry {
			return r.ID.String(), nil
		}
	}
	return "", err
}

// earlierDetermination returns the record of the nation's latest determination in an inquiry.
func (s *api) earlierDetermination(request *http.Request, inquiry treaty.Hash) (string, error) {
	unsettled, err := s.unsettled()
	if err != nil {
		return "", err
	}
	for _, r := range unsettled {
		if r.Determination != nil && r.InquiryID() == inquiry {
			return r.ID.String(), nil
		}
	}
	k, err := s.Inquiries.Case(request.Context(), inquiry)
	if err != nil {
		return "", err
	}
	if own := inquirypage.OwnDetermination(k); own != nil {
		return own.Record.String(), nil
	}
	return "", nil
}
