package observe

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/gzhttp"

	"truceline/internal/basemap"
	"truceline/internal/words"
	"truceline/node/observe/page"
	"truceline/node/observe/view"
	"truceline/treaty"
)

//go:embed openapi.yaml
var openAPI []byte

func serveOpenAPI(w http.ResponseWriter, _ *http.Request) {
	writeStatus(w, http.StatusOK, yamlType, openAPI)
}

func serveStandalone(w http.ResponseWriter, r *http.Request) {
	if !notModified(w, r, page.Digest().String()) {
		w.Header().Set("Content-Disposition", `attachment; filename="truceline-observer.html"`)
		writeStatus(w, http.StatusOK, htmlType, page.Standalone())
	}
}

// document serves a body that changes only with the accord.
func document(net *treaty.Network, contentType string, body []byte) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if !notModified(w, r, net.Digest.Short()) {
			writeStatus(w, http.StatusOK, contentType, body)
		}
		return nil
	}
}

func founding(net *treaty.Network, body []byte) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if body == nil {
			return view.NotFoundError("this node was started without a founding document's file; " +
				"/v1/accord has the accord without its signatures")
		}
		w.Header().Set("Content-Disposition", `attachment; filename="founding.cbor"`)
		return document(net, "application/cbor", body)(w, r)
	}
}

// PageFiles serves the site's static files and the description of the API. It needs no log.
func PageFiles() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /web/", webFiles())
	mux.HandleFunc("GET /openapi.yaml", func(w http.ResponseWriter, _ *http.Request) {
		// Keep this media type, because released versions of truceline observe send it.
		writeStatus(w, http.StatusOK, "application/x-yaml", openAPI)
	})
	mux.HandleFunc("GET /observer.html", serveStandalone)
	return mux
}

// webFiles serves /web/, compressed. Browsers revalidate each file, so that a node's update reaches them at once.
func webFiles() http.Handler {
	listings := http.NewServeMux()
	listings.Handle("/web/", http.StripPrefix("/web", http.FileServerFS(page.Web())))
	listings.Handle("/web/words/", http.StripPrefix("/web/words", http.FileServerFS(words.Files())))
	return gzhttp.GzipHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		name := strings.TrimPrefix(r.URL.Path, "/web/")
		body, err := page.File(name)
		if err != nil {
			listings.ServeHTTP(w, r)
		} else if !notModified(w, r, treaty.HashOf(body).Short()) {
			http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(body))
		}
	}))
}

// usableMap returns the operator's map, or nil for the built-in one. It logs a warning about any data that the page
// cannot show. A bad map is not an error, because it must not keep a node from running.
func usableMap(cfg *Config) *basemap.Map {
	if cfg.Places != nil && cfg.Places.Ignored != nil {
		cfg.Log.Warn("parts of the list of places are not used", "ignored", strings.Join(cfg.Places.Ignored, "; "))
	}
	m := cfg.Basemap
	if m == nil {
		return nil
	}
	if err := page.CheckMap(m, cfg.Net.Accord); err != nil {
		cfg.Log.Warn("the page cannot draw the basemap, and uses the built-in map", "error", err)
		return nil
	}
	if m.Ignored != nil {
		cfg.Log.Warn("parts of the basemap are not drawn", "ignored", strings.Join(m.Ignored, "; "))
	}
	return m
}

// Tiles serves the map's vector tiles to range requests: the operator's, or the built-in ones if m is nil. If the
// operator's map is GeoJSON, it responds with 404, and the page falls back to BaseMap.
func Tiles(m *basemap.Map) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/vnd.pmtiles")
		w.Header().Set("Cache-Control", "max-age=3600")
		if m == nil {
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(page.BuiltInTiles))
			return
		}
		f, err := os.Open(m.Tiles)
		if err != nil {
			http.NotFound(w, r)
			return
		}
		defer f.Close()
		http.ServeContent(w, r, "", time.Time{}, f)
	}
}

// BaseMap serves the result of page.BaseMap, which it builds and compresses at the first request.
func BaseMap(m *basemap.Map, a *treaty.Accord) http.HandlerFunc {
	plain := sync.OnceValues(func() (body []byte, tag string) {
		body = page.BaseMap(m, a)
		return body, treaty.HashOf(body).Short()
	})
	compressed := sync.OnceValues(func() ([]byte, string) {
		body, tag := plain()
		var b bytes.Buffer
		w := gzip.NewWriter(&b)
		_, _ = w.Write(body) // writing to a buffer cannot fail
		_ = w.Close()
		return b.Bytes(), tag + "-gzip"
	})
	return func(w http.ResponseWriter, r *http.Request) {
		body, tag := plain()
		w.Header().Set("Vary", "Accept-Encoding")
		if strings.Contains(r.Header.Get("Accept-Encoding"), "gzip") {
			body, tag = compressed()
			w.Header().Set("Content-Encoding", "gzip")
		}
		if !notModified(w, r, tag) {
			writeStatus(w, http.StatusOK, jsonType, body)
		}
	}
}
