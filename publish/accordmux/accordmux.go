// Package accordmux routes the requests of one HTTP listener to the accords on a machine.
//
// A path below /accords/DIGEST/ goes to that accord. Any other request goes to the listener's own accord. If the path
// names an object that the own accord does not know, the other accords are tried, newest first.
package accordmux

import (
	"bytes"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"

	"truceline/treaty"
)

// An Accord is another accord on this machine, to which a Mux can pass requests that its own accord does not serve.
type Accord struct {
	Digest  treaty.Hash
	Handler http.Handler
	// WhileOpen calls `serve` and keeps the accord's store open until `serve` returns. If the store is closed, it
	// returns false instead.
	WhileOpen func(serve func()) bool
}

// A Mux is the handler of one listener.
type Mux struct {
	Digest treaty.Hash
	Own    http.Handler
	// Others returns the machine's other accords, oldest first.
	Others func() []Accord
}

func (m *Mux) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if rest, ok := strings.CutPrefix(r.URL.Path, "/accords/"); ok {
		m.serveNamed(w, r, rest)
		return
	}
	if !namesObject(r.URL.Path) {
		m.Own.ServeHTTP(w, r)
		return
	}
	m.serveAny(w, r)
}

// serveNamed serves a path that names its accord. `rest` is the part of the path after /accords/.
func (m *Mux) serveNamed(w http.ResponseWriter, r *http.Request, rest string) {
	digest, _, hasPath := strings.Cut(rest, "/")
	prefix := "/accords/" + digest
	if !hasPath {
		http.Redirect(w, r, prefix+"/", http.StatusMovedPermanently)
		return
	}
	if digest == m.Digest.String() {
		http.StripPrefix(prefix, m.Own).ServeHTTP(w, r)
		return
	}
	for _, a := range m.Others() {
		if a.Digest.String() == digest && a.WhileOpen(func() { http.StripPrefix(prefix, a.Handler).ServeHTTP(w, r) }) {
			return
		}
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.WriteHeader(http.StatusNotFound)
	_, _ = io.WriteString(w, `{"error": "no node for this accord runs here"}`+"\n")
}

// serveAny tries the listener's own accord and then the others, and sends the first response that is not a 404. If all
// return 404, it sends the response of the own accord.
func (m *Mux) serveAny(w http.ResponseWriter, r *http.Request) {
	others := m.Others()
	if len(others) == 0 {
		m.Own.ServeHTTP(w, r)
		return
	}
	replay, ok := replayable(r)
	if !ok {
		m.Own.ServeHTTP(w, r)
		return
	}
	response := &notFoundFilter{ResponseWriter: w, header: http.Header{}}
	m.Own.ServeHTTP(response, replay())
	if !response.notFound {
		return
	}
	for _, a := range slices.Backward(others) {
		// The location tells the client which accord's founding document verifies the response.
		location := "/accords/" + a.Digest.String() + r.URL.Path
		response := &notFoundFilter{ResponseWriter: w, header: http.Header{"Content-Location": {location}}}
		if a.WhileOpen(func() { a.Handler.ServeHTTP(response, replay()) }) && !response.notFound {
			return
		}
	}
	m.Own.ServeHTTP(w, replay())
}

// namesObject reports whether a path contains a hash, a sensor source or an observer's personal link, any of which may
// belong to another accord. A resource that every accord has, such as its checkpoint, is never looked up in another
// accord.
func namesObject(path string) bool {
	return strings.HasPrefix(path, "/v1/sources/") || strings.HasPrefix(path, "/report/") ||
		slices.ContainsFunc(strings.Split(path, "/"), func(part string) bool {
			_, err := treaty.ParseHash(part)
			return err == nil
		})
}

// maxReplayedBody limits the body of a request that is tried on several accords.
const maxReplayedBody = 64 << 10

// replayable returns a function that makes copies of a request. `ok` is false if the body is too long or unreadable.
func replayable(r *http.Request) (replay func() *http.Request, ok bool) {
	var body []byte
	if r.ContentLength != 0 {
		if r.ContentLength < 0 || r.ContentLength > maxReplayedBody {
			return nil, false
		}
		var err error
		if body, err = io.ReadAll(r.Body); err != nil {
			r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(body), errorReader{err}))
			return nil, false
		}
	}
	return func() *http.Request {
		c := r.Clone(r.Context())
		if r.ContentLength != 0 {
			c.Body = io.NopCloser(bytes.NewReader(body))
		}
		return c
	}, true
}

type errorReader struct{ err error }

func (f errorReader) Read([]byte) (int, error) { return 0, f.err }

// unknownHeader marks a response from an accord that has not found the requested object, but still lacks part of its
// ledger. The Mux treats such a response like a 404.
const unknownHeader = "X-Truceline-Unknown"

// notFoundFilter forwards a response unless its status is 404.
type notFoundFilter struct {
	http.ResponseWriter
	header            http.Header
	started, notFound bool
}

func (u *notFoundFilter) Header() http.Header { return u.header }

func (u *notFoundFilter) WriteHeader(code int) {
	u.notFound = code == http.StatusNotFound || u.header.Get(unknownHeader) != ""
	if u.notFound || u.started {
		return
	}
	u.started = true
	maps.Copy(u.ResponseWriter.Header(), u.header)
	u.ResponseWriter.WriteHeader(code)
}

func (u *notFoundFilter) Write(b []byte) (int, error) {
	if !u.started && !u.notFound {
		u.WriteHeader(http.StatusOK)
	}
	if u.notFound {
		return len(b), nil
	}
	return u.ResponseWriter.Write(b)
}

// Unwrap lets http.ResponseController flush streamed responses.
func (u *notFoundFilter) Unwrap() http.ResponseWriter { return u.ResponseWriter }
