package observe

import (
	"bytes"
	_ "embed"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/klauspost/compress/gzhttp"

	"truceline/internal/basemap"
	"truceline/internal/words"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// webFile returns a file of the page. Reports have the first screen's style too.
func webFile(name string) ([]byte, error) {
	if name == "front.css" {
		return []byte(report.FrontStyle), nil
	}
	if language, ok := strings.CutPrefix(name, "words/"); ok {
		return fs.ReadFile(words.Files(), language)
	}
	return files.ReadFile("web/" + name)
}

// webFiles serves /web/, compressed. Browsers revalidate each file: the page of an old node must not outlive its update.
func webFiles() http.Handler {
	web, err := fs.Sub(files, "web")
	if err != nil {
		panic(err) // embedded at build time
	}
	folders := http.NewServeMux()
	folders.Handle("/web/", http.StripPrefix("/web", http.FileServerFS(web)))
	folders.Handle("/web/words/", http.StripPrefix("/web/words", http.FileServerFS(words.Files())))
	return gzhttp.GzipHandler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-cache")
		name := strings.TrimPrefix(r.URL.Path, "/web/")
		b, err := webFile(name)
		if err != nil {
			folders.ServeHTTP(w, r)
		} else if !unchanged(w, r, treaty.HashOf(b).Short()) {
			http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(b))
		}
	}))
}

//go:embed ukraine.pmtiles
var builtInTiles []byte

// Tiles serves the map's vector tiles by ranges: the operator's, or the built-in ones if m is nil. For an operator's
// GeoJSON map it answers 404, and the page asks for that map.
func Tiles(m *basemap.Map) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/vnd.pmtiles")
		w.Header().Set("Cache-Control", "max-age=3600")
		if m == nil {
			http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(builtInTiles))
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
