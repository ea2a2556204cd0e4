package operator

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"truceline/node/backup"
)

// postBackup streams a backup. If that fails midway it aborts the connection, so that the client cannot mistake the
// response for a complete backup.
func (s *api) postBackup(w http.ResponseWriter, r *http.Request) {
	var folder backup.BackupFolder
	if r.ContentLength != 0 {
		if err := json.NewDecoder(r.Body).Decode(&folder); err != nil {
			writeError(w, http.StatusBadRequest, fmt.Errorf("collect the backup's files: %w", err))
			return
		}
	}
	s.audit(r, "a backup is requested", slog.String("of", s.Backups.Accord.Short()))
	w.Header().Set("Content-Type", "application/x-tar")
	stream := &streamWriter{w: w}
	err := s.Backups.Write(stream, folder)
	switch {
	case err == nil:
	case stream.started:
		s.Log.Warn("the backup was interrupted", slog.Any("error", err))
		panic(http.ErrAbortHandler)
	case errors.Is(err, backup.ErrBusy):
		writeError(w, http.StatusConflict, err)
	default:
		writeError(w, http.StatusInternalServerError, err)
	}
}

// streamWriter renews the write deadline before each write, so that a long response does not time out.
type streamWriter struct {
	w       http.ResponseWriter
	started bool
}

func (s *streamWriter) Write(b []byte) (int, error) {
	s.started = true
	err := http.NewResponseController(s.w).SetWriteDeadline(time.Now().Add(time.Minute))
	if err != nil && !errors.Is(err, http.ErrNotSupported) {
		return 0, err
	}
	return s.w.Write(b)
}
