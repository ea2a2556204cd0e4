package api

import (
	"fmt"
	"net/http"

	"truceline/internal/httplimit"
)

const (
	allowedMethods = "GET, HEAD, OPTIONS"
	maxURL         = 2048
)

// gate sets the headers that all responses share, and rejects requests that exceed the limits of size or rate.
type gate struct {
	next     http.Handler
	errs     errorWriter
	proxies  proxies
	limiter  *limiter
	requests requestCounter
	members  bool // the server shows a ledger that only members may read
}

func (g *gate) ServeHTTP(inner http.ResponseWriter, r *http.Request) {
	w := &statusWriter{ResponseWriter: inner, private: g.members || r.Header.Get("Authorization") != ""}
	defer func() { g.requests.count(r, w.code) }()
	h := w.Header()
	h.Set("X-Content-Type-Options", "nosniff")
	h.Set("Content-Security-Policy", pagePolicy)
	h.Set("Referrer-Policy", "no-referrer")
	h.Set("Access-Control-Allow-Origin", "*") // everything here is public
	h.Set("Access-Control-Expose-Headers",
		"Content-Range, ETag, Retry-After, X-Truceline-Corrections, X-Truceline-Exercise")
	if g.errs.exercise {
		h.Set("X-Truceline-Exercise", "EXERCISE")
	}
	g.proxies.resolveClient(r)
	switch {
	case r.Method != http.MethodGet && r.Method != http.MethodHead && r.Method != http.MethodOptions:
		h.Set("Allow", allowedMethods)
		g.errs.write(w, r, &statusError{code: http.StatusMethodNotAllowed, text: "this server is read-only: use GET"})
	case max(len(r.RequestURI), len(r.URL.RequestURI())) > maxURL:
		text := fmt.Sprintf("the address is too long: at most %d bytes", maxURL)
		g.errs.write(w, r, &statusError{code: http.StatusRequestURITooLong, text: text})
	case r.ContentLength != 0: // -1 means a body of unknown length
		g.errs.write(w, r, &statusError{code: http.StatusRequestEntityTooLarge, text: "send no body"})
	case !g.limiter.allow(httplimit.AddressOf(r.RemoteAddr)):
		g.errs.write(w, r, errRateLimit)
	case r.Method == http.MethodOptions: // a CORS preflight
		h.Set("Allow", allowedMethods)
		h.Set("Access-Control-Allow-Methods", allowedMethods)
		h.Set("Access-Control-Allow-Headers", "If-None-Match, Last-Event-ID, Range")
		h.Set("Access-Control-Max-Age", "86400")
		w.WriteHeader(http.StatusNoContent)
	default:
		g.next.ServeHTTP(w, r)
	}
}

// pagePolicy is the Content-Security-Policy of all responses, except the pages that other sites may embed.
const pagePolicy = embedPolicy + "; frame-ancestors 'none'"

const embedPolicy = "default-src 'self'; connect-src 'self' http: https:; base-uri 'self'; form-action 'self'"

// statusWriter records the status code of a response, and forbids shared caches to store a private one.
type statusWriter struct {
	http.ResponseWriter
	code    int
	private bool
}

func isPrivate(w http.ResponseWriter) bool {
	s, ok := w.(*statusWriter)
	return ok && s.private
}

func (w *statusWriter) WriteHeader(code int) {
	w.begin(code)
	w.ResponseWriter.WriteHeader(code)
}

func (w *statusWriter) Write(b []byte) (int, error) {
	w.begin(http.StatusOK)
	return w.ResponseWriter.Write(b)
}

func (w *statusWriter) begin(code int) {
	if w.code != 0 {
		return
	}
	if w.code = code; w.private && w.Header().Get("Cache-Control") != "no-store" {
		w.Header().Set("Cache-Control", private)
	}
}

// Unwrap supports http.ResponseController.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
