package api

import (
	"bytes"
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/klauspost/compress/gzip"

	"truceline/treaty"
)

// The values of Cache-Control. An answer whose handler sets none gets `shared`.
const (
	// shared lets a CDN keep an answer for ten seconds. A browser must revalidate it. While the node is down, the
	// CDN may serve it for another minute: long enough for a restart, but not to hide a correction.
	shared = "public, max-age=0, s-maxage=10, stale-if-error=60"
	// revalidated is for errors, and for what clients verify. They compare checkpoints, and would take a stale one for
	// a node that hides entries.
	revalidated = "no-cache"
	immutable   = "public, max-age=31536000, immutable"
	private     = "private, no-cache"
)

// An answer is a response in memory. It records what a handler writes, and is immutable after `finish`.
type answer struct {
	code          int
	header        http.Header
	body, gzipped []byte // `gzipped` is nil if compression gains nothing
	tag           string
}

func (a *answer) Header() http.Header  { return a.header }
func (a *answer) WriteHeader(code int) { a.code = cmp.Or(a.code, code) }

func (a *answer) Write(b []byte) (int, error) {
	a.body = append(a.body, b...)
	return len(b), nil
}

var gzipWriters = sync.Pool{New: func() any { return gzip.NewWriter(nil) }}

// finish computes the ETag, the compressed body and the headers for caches.
func (a *answer) finish() {
	const smallestCompressed = 1024
	a.WriteHeader(http.StatusOK)
	policy := revalidated
	if a.code == http.StatusOK {
		policy, a.tag = shared, treaty.HashOf(a.body).String()[:32]
	}
	a.header.Set("Cache-Control", cmp.Or(a.header.Get("Cache-Control"), policy))
	if len(a.body) >= smallestCompressed && a.header.Get("Content-Type") != "image/png" {
		var b bytes.Buffer
		w := gzipWriters.Get().(*gzip.Writer)
		defer gzipWriters.Put(w)
		w.Reset(&b)
		_, _ = w.Write(a.body) // writing to a buffer cannot fail
		_ = w.Close()
		if b.Len() < len(a.body) {
			a.gzipped = bytes.Clone(b.Bytes())
			a.header.Add("Vary", "Accept-Encoding")
		}
	}
	joinVary(a.header)
	for name, values := range a.header {
		a.header[name] = slices.Clip(values) // all responses share these slices
	}
}

// joinVary puts all values of Vary into one line, because nginx before version 1.23 reads only the last.
func joinVary(h http.Header) {
	if names := h.Values("Vary"); len(names) > 1 {
		h.Set("Vary", strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", "))
	}
}

// bodyFor returns the form of the body that a client accepts, and whether it is compressed.
func (a *answer) bodyFor(r *http.Request) (body []byte, compressed bool) {
	if a.gzipped != nil && acceptsGzip(r) {
		return a.gzipped, true
	}
	return a.body, false
}

func (a *answer) send(w http.ResponseWriter, r *http.Request) {
	h, tag := w.Header(), a.tag
	maps.Copy(h, a.header)
	body, compressed := a.bodyFor(r)
	if compressed {
		h.Set("Content-Encoding", "gzip")
		tag += "-gzip"
	}
	if a.code == http.StatusOK && notModified(w, r, tag) {
		return
	}
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(a.code)
	_, _ = w.Write(body) // fails only if the client has gone
}

func acceptsGzip(r *http.Request) bool {
	for coding := range strings.SplitSeq(r.Header.Get("Accept-Encoding"), ",") {
		name, weight, weighted := strings.Cut(strings.ToLower(strings.ReplaceAll(coding, " ", "")), ";q=")
		if name == "gzip" {
			return !weighted || strings.Trim(weight, "0.") != ""
		}
	}
	return false
}

// notModified sets the ETag. If the client already has that version, it responds with 304 and returns true.
func notModified(w http.ResponseWriter, r *http.Request, tag string) bool {
	tag = `"` + tag + `"`
	w.Header().Set("ETag", tag)
	for cached := range strings.SplitSeq(r.Header.Get("If-None-Match"), ",") {
		if strings.TrimPrefix(strings.TrimSpace(cached), "W/") == tag {
			w.Header().Del("Content-Encoding")
			w.WriteHeader(http.StatusNotModified)
			return true
		}
	}
	return false
}
