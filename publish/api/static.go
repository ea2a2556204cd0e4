package api

import (
	"bytes"
	_ "embed"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"

	"truceline/internal/messages"
	"truceline/publish/maps/basemap"
	"truceline/publish/site"
	"truceline/publish/view"
	"truceline/treaty"
)

//go:embed openapi.yaml
var openAPI []byte

func serveOpenAPI(w http.ResponseWriter, _ *http.Request) {
	writeStatus(w, http.StatusOK, yamlType, openAPI)
}

func serveStandalone(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Disposition", `attachment; filename="truceline-observer.html"`)
	writeStatus(w, http.StatusOK, htmlType, site.Standalone())
}

// document serves a body that changes only with the accord.
func document(contentType string, body []byte) handler {
	return func(w http.ResponseWriter, _ *http.Request) error { return writeBody(w, contentType, body, nil) }
}

func founding(body []byte) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if body == nil {
			return view.NotFoundError("this node was started without a founding document's file; " +
				"/v1/accord has the accord without its signatures")
		}
		w.Header().Set("Content-Disposition", `attachment; filename="founding.cbor"`)
		return document("application/cbor", body)(w, r)
	}
}

// webFiles serves /web/. A file is immutable under the address that names its version (see site.Version).
func webFiles() http.Handler {
	listings := http.NewServeMux()
	listings.Handle("/web/", http.StripPrefix("/web", http.FileServerFS(site.Web())))
	listings.Handle("/web/words/", http.StripPrefix("/web/words", http.FileServerFS(messages.Files())))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(r.Context())
		r.Header = http.Header{} // the answer is cached for all clients, whatever range this one wants
		name := strings.TrimPrefix(r.URL.Path, "/web/")
		body, err := site.File(name)
		if err != nil {
			listings.ServeHTTP(w, r)
			return
		}
		if r.URL.Query().Get("v") == site.Version(name) {
			w.Header().Set("Cache-Control", immutable)
		}
		r.Method = http.MethodGet
		http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(body))
		w.Header().Del("Accept-Ranges")
	})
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
	if err := site.CheckMap(m, cfg.Net.Accord); err != nil {
		cfg.Log.Warn("the page cannot draw the basemap, and uses the built-in map", "error", err)
		return nil
	}
	if m.Ignored != nil {
		cfg.Log.Warn("parts of the basemap are not drawn", "ignored", strings.Join(m.Ignored, "; "))
	}
	return m
}

// mapTiles serves the map's vector tiles to range requests: the operator's, or the built-in ones if m is nil. If the
// operator's map is GeoJSON, it responds with 404, and the page falls back to baseMap.
func mapTiles(m *basemap.Map) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/vnd.pmtiles")
		w.Header().Set("Cache-Control", "public, max-age=3600")
		if m == nil {
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(site.BuiltInTiles))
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

func baseMap(m *basemap.Map, a *treaty.Accord) http.HandlerFunc {
	body := sync.OnceValue(func() []byte { return site.BaseMap(m, a) })
	return func(w http.ResponseWriter, _ *http.Request) { writeStatus(w, http.StatusOK, jsonType, body()) }
}
