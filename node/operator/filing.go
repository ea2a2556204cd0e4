package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"

	"truceline/node/filing"
	"truceline/treaty"
)

// file returns a handler that decodes a statement from JSON, submits it and sends the id of its record.
func file[T any](s *api, subject string, submit func(context.Context, *T) (*treaty.Record, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var statement T
		if !readJSON(w, r, subject, &statement) {
			return
		}
		rec, err := submit(r.Context(), &statement)
		switch {
		case errors.Is(err, filing.ErrRemarkLimit):
			writeError(w, http.StatusTooManyRequests, err)
		case err != nil:
			writeError(w, http.StatusBadRequest, err)
		default:
			s.audit(r, "a "+subject+" is signed", slog.String("record", rec.ID.String()))
			writeJSON(w, http.StatusOK, map[string]string{"record": rec.ID.String()})
		}
	}
}

func (s *api) getNotices(w http.ResponseWriter, _ *http.Request) {
	writeJSON(w, http.StatusOK, s.Filer.Notices())
}

func (s *api) postNotice(w http.ResponseWriter, r *http.Request) {
	var b treaty.Notice
	if readJSON(w, r, "notice", &b) {
		s.fileNotice(w, r, &b, r.URL.Query().Get("whole_line") == "true")
	}
}

func (s *api) fileNotice(w http.ResponseWriter, r *http.Request, b *treaty.Notice, wholeLine bool) {
	filed, err := s.Filer.Notice(r.Context(), b, wholeLine)
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	what, record := "a notice is signed", filed.Record.ID.String()
	if b.End {
		what = "the end of a notice is signed"
	}
	s.audit(r, what, slog.String("record", record), slog.String("kind", b.Kind.String()),
		slog.String("party", string(b.Party)))
	answer := map[string]string{"record": record, "notice": filed.ID.String()}
	if filed.Warning != "" {
		answer["warning"] = filed.Warning
	}
	writeJSON(w, http.StatusOK, answer)
}

// postAnswer files a government's answer. The body is the file that truceline consultation answer writes.
func (s *api) postAnswer(w http.ResponseWriter, r *http.Request) {
	raw, err := io.ReadAll(http.MaxBytesReader(w, r.Body, treaty.MaxAnswer))
	if err != nil {
		writeError(w, http.StatusBadRequest,
			fmt.Errorf("an answer has at most %d bytes: send the file of truceline consultation answer alone: %w",
				treaty.MaxAnswer, err))
		return
	}
	receipt, err := s.fileAnswer(r.Context(), raw)
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	s.audit(r, "a government's answer is filed", slog.String("record", receipt.Record.String()),
		slog.String("nation", string(receipt.Nation)), slog.String("stance", receipt.Stance.String()))
	writeJSON(w, http.StatusOK, receipt)
}

// fileAnswer files an answer under this accord, or under a successor that is in force: its consultations are public
// before this node changes over.
func (s *api) fileAnswer(ctx context.Context, raw []byte) (*filing.Delivered, error) {
	signed, err := treaty.ParseSigned(raw, treaty.MaxAnswer)
	if err != nil || signed.Header.Epoch <= s.Net.Accord.Epoch {
		return s.Filer.Answer(ctx, raw)
	}
	var receipt *filing.Delivered
	err = s.eachAccord(func(a *Config) (err error) {
		if a.Net.Digest == signed.Header.Accord {
			receipt, err = a.Filer.Answer(ctx, raw)
		}
		return err
	})
	switch {
	case err != nil:
		return nil, err
	case receipt == nil:
		return s.Filer.Answer(ctx, raw) // explains the refusal
	}
	return receipt, nil
}

// postSupport files support for a successor. The body is its founding document, or empty to withdraw the support.
func (s *api) postSupport(w http.ResponseWriter, r *http.Request) {
	raw, err := io.ReadAll(http.MaxBytesReader(w, r.Body, treaty.MaxFounding))
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	receipt, err := s.Filer.Support(r.Context(), raw)
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	s.audit(r, "support for a successor is signed", slog.String("record", receipt.Record.String()),
		slog.String("accord", receipt.Accord.String()))
	writeJSON(w, http.StatusOK, receipt)
}
