package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"truceline/consensus/tally"
)

// maxJSONBody limits the JSON body of a statement or decision.
const maxJSONBody = 16 << 10

// readJSON decodes the request's body into v. On failure it sends a 400 that names `subject`, the kind of body
// expected, and returns false.
func readJSON(w http.ResponseWriter, r *http.Request, subject string, v any) bool {
	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxJSONBody))
	dec.DisallowUnknownFields()
	err := dec.Decode(v)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field != "" {
		err = fmt.Errorf("%s cannot be %.40s: the value is out of range, or of another kind", wrong.Field, wrong.Value)
	}
	if err != nil {
		writeError(w, http.StatusBadRequest, fmt.Errorf("%s: %w", subject, err))
	}
	return err == nil
}

func writeJSON(w http.ResponseWriter, code int, v any) {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		code, b = http.StatusInternalServerError, []byte(`{"error":"the response cannot be encoded"}`)
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.WriteHeader(code)
	_, _ = w.Write(append(b, '\n'))
}

func writeError(w http.ResponseWriter, code int, err error) {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, tally.ErrAllowance) { // not the request's fault
		code = http.StatusServiceUnavailable
	}
	writeJSON(w, code, map[string]string{"error": err.Error()})
}

// writeResult sends v, or a 500 if err is not nil.
func writeResult(w http.ResponseWriter, v any, err error) {
	if err != nil {
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	writeJSON(w, http.StatusOK, v)
}

// list returns a handler that sends the result of `read`.
func list[T any](read func() ([]T, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		items, err := read()
		writeResult(w, items, err)
	}
}
