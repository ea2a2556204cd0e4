package observe

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
)

type problem struct {
	Error    string `json:"error"`
	Exercise bool   `json:"exercise"`
}

func (s *Server) fail(w http.ResponseWriter, code int, format string, args ...any) {
	s.json(w, code, problem{fmt.Sprintf(format, args...), s.cfg.Net.Accord.Exercise})
}

func (s *Server) json(w http.ResponseWriter, code int, v any) {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		code, b = http.StatusInternalServerError, []byte(`{"error":"this answer cannot be written"}`)
	}
	s.rawJSON(w, code, append(b, '\n'))
}

func (s *Server) rawJSON(w http.ResponseWriter, code int, b []byte) {
	if i, ok := w.(*ignoring); ok && code == http.StatusOK {
		b = i.addNames(b)
	}
	h := w.Header()
	h.Set("Content-Type", "application/json; charset=utf-8")
	h.Set("Content-Length", strconv.Itoa(len(b)))
	h.Set("Cache-Control", "no-cache")
	if code >= http.StatusBadRequest {
		h.Del("ETag")
	}
	w.WriteHeader(code)
	_, _ = w.Write(b)
}

// unchanged sets the answer's ETag and says 304 when the client has that answer already. What it answers about is a
// function of the address and the tag, so equal tags mean equal bytes.
func unchanged(w http.ResponseWriter, r *http.Request, tag string) bool {
	tag = strconv.Quote(tag)
	w.Header().Set("ETag", tag)
	w.Header().Set("Cache-Control", "no-cache")
	for have := range strings.SplitSeq(r.Header.Get("If-None-Match"), ",") {
		if strings.TrimPrefix(strings.TrimSpace(have), "W/") == tag {
			w.WriteHeader(http.StatusNotModified)
			return true
		}
	}
	return false
}

// atSize is the tag of everything that follows from the index: how much of the ledger it has read.
func (s *Server) atSize(w http.ResponseWriter, r *http.Request) bool {
	return unchanged(w, r, s.cfg.Net.Digest.Short()+"-"+strconv.FormatUint(s.revision(), 10))
}

func (s *Server) internal(w http.ResponseWriter, err error) {
	s.cfg.Log.Error("an observer could not be answered", slog.Any("error", err))
	s.fail(w, http.StatusInternalServerError, "this node cannot read its ledger; ask another nation's node")
}

func (s *Server) plain(w http.ResponseWriter, kind string, b []byte) {
	w.Header().Set("Content-Type", kind)
	w.Header().Set("Content-Length", strconv.Itoa(len(b)))
	_, _ = w.Write(b)
}
