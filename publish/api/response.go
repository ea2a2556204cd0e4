package api

import (
	"context"
	"encoding/json"
	"errors"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"truceline/consensus/ledger"
	"truceline/publish/index"
	"truceline/publish/site"
	"truceline/publish/view"
)

const (
	binaryType = "application/octet-stream"
	htmlType   = "text/html; charset=utf-8"
	jsonType   = "application/json; charset=utf-8"
	textType   = "text/plain; charset=utf-8"
	yamlType   = "application/yaml"
)

// A handler is an HTTP handler that can fail. It returns an error only if it has not written a response.
type handler func(http.ResponseWriter, *http.Request) error

// statusError is an error with an HTTP status code.
type statusError struct {
	code       int
	text       string
	retryAfter int // seconds, or 0
}

func (e *statusError) Error() string { return e.text }

// errorWriter turns errors into responses.
type errorWriter struct {
	exercise bool
	log      *slog.Logger
	site     *site.Site // renders the errors for browsers; optional
}

// problem is the body of an error response.
type problem struct {
	Error    string `json:"error"`
	Exercise bool   `json:"exercise"`
}

func (e errorWriter) handle(h handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := h(w, r); err != nil {
			e.write(w, r, err)
		}
	}
}

func (e errorWriter) write(w http.ResponseWriter, r *http.Request, err error) {
	status := &statusError{text: err.Error()}
	incomplete := &view.IncompleteError{Since: index.Never}
	switch {
	case errors.As(err, &status):
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		status = errBusy
	case errors.As(err, &incomplete), errors.Is(err, ledger.ErrIncomplete):
		markIncomplete(w.Header(), incomplete)
		status.code, status.text = http.StatusServiceUnavailable, incomplete.Error()
	case errors.As(err, new(view.InvalidError)):
		status.code = http.StatusBadRequest
	case errors.As(err, new(view.NotFoundError)):
		status.code = http.StatusNotFound
	case errors.Is(err, site.ErrIndexBehind):
		status.code, status.retryAfter = http.StatusServiceUnavailable, 1
	case errors.Is(err, ledger.ErrArchived):
		e.log.Debug("an observer's request needs the archive", slog.Any("error", err))
		status.code, status.text = http.StatusNotFound, ledger.ErrArchived.Error()+"; ask another nation's node"
	default:
		e.log.Error("an observer's request failed", slog.Any("error", err))
		status.code = http.StatusInternalServerError
		status.text = "this node cannot read its ledger; ask another nation's node"
	}
	h := w.Header()
	if status.retryAfter > 0 {
		h.Set("Retry-After", strconv.Itoa(status.retryAfter))
	}
	h.Del("ETag")
	h.Set("Cache-Control", revalidated)
	unavailable := status.code == http.StatusTooManyRequests || status.code >= http.StatusInternalServerError
	if unavailable && e.site != nil && r.URL.Path != "/healthz" && wantsPage(w, r) && e.writePage(w, r, status) == nil {
		return
	}
	body, _ := json.MarshalIndent(problem{status.text, e.exercise}, "", "  ") // cannot fail
	writeStatus(w, status.code, jsonType, append(body, '\n'))
}

// writePage tells a browser that the node cannot answer. It needs no permit, because it does not read the log.
func (e errorWriter) writePage(w http.ResponseWriter, r *http.Request, status *statusError) error {
	request := pageRequest(w, r)
	p, err := e.site.Unavailable(request, status.code != http.StatusInternalServerError)
	if err != nil {
		return err
	}
	body, err := e.site.Render(request, p)
	if err != nil {
		return err
	}
	if p.Embedded {
		w.Header().Set("Content-Security-Policy", embedPolicy)
	}
	writeStatus(w, status.code, htmlType, body)
	return nil
}

func writeStatus(w http.ResponseWriter, code int, contentType string, body []byte) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(code)
	_, _ = w.Write(body) // fails only if the client has gone
}

// writeBody responds with a body, unless err is not nil. It returns err, as do the other write functions.
func writeBody(w http.ResponseWriter, contentType string, body []byte, err error) error {
	if err == nil {
		writeStatus(w, http.StatusOK, contentType, body)
	}
	return err
}

func writeImmutable(w http.ResponseWriter, contentType string, body []byte, err error) error {
	w.Header().Set("Cache-Control", immutable)
	return writeBody(w, contentType, body, err)
}

// writeTreeData responds with a part of the log's Merkle tree. The same path has different content under the next
// accord, so the response is marked immutable only if the request names its accord.
func writeTreeData(w http.ResponseWriter, r *http.Request, contentType string, body []byte, err error) error {
	if strings.HasPrefix(r.RequestURI, "/accords/") { // r.URL no longer has this prefix, because accordmux strips it
		return writeImmutable(w, contentType, body, err)
	}
	return writeBody(w, contentType, body, err)
}

func writeJSON(w http.ResponseWriter, value any, err error) error {
	if err != nil {
		return err
	}
	object, err := json.MarshalIndent(value, "", "  ")
	return writeEncodedJSON(w, object, err)
}

// writeEncodedJSON responds with a JSON object, which it does not modify.
func writeEncodedJSON(w http.ResponseWriter, object []byte, err error) error {
	if err != nil {
		return err
	}
	if ignored, ok := w.(*ignoredParams); ok {
		names, _ := json.Marshal(ignored.names) // cannot fail
		object = slices.Concat([]byte("{\n  \"ignored\": "), names, []byte(","), object[1:])
	}
	return writeBody(w, jsonType, slices.Concat(object, []byte("\n")), nil)
}
