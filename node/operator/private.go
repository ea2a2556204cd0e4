package operator

import "net/http"

// Private forbids shared caches to store h's responses. Otherwise a proxy could serve an authenticated response to
// anybody (RFC 9111, section 3.5).
func Private(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { h.ServeHTTP(&privateWriter{w}, r) })
}

// privateWriter replaces the handler's Cache-Control header just before the header is sent.
type privateWriter struct{ http.ResponseWriter }

func (p *privateWriter) WriteHeader(code int) {
	p.restrict()
	p.ResponseWriter.WriteHeader(code)
}

func (p *privateWriter) Write(b []byte) (int, error) {
	p.restrict()
	return p.ResponseWriter.Write(b)
}

func (p *privateWriter) restrict() {
	if h := p.Header(); h.Get("Cache-Control") != "no-store" {
		h.Set("Cache-Control", "private, no-cache")
	}
}

// Unwrap lets http.ResponseController flush streamed responses.
func (p *privateWriter) Unwrap() http.ResponseWriter { return p.ResponseWriter }
