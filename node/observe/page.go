package observe

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html"
	"io"
	"io/fs"
	"net/http"
	"path"
	"regexp"
	"strings"
	"sync"

	"truceline/internal/words"
)

// pagePart is what index.html loads: a script, the style or the icon.
var pagePart = regexp.MustCompile(`(?m)^<(?:script src|link rel="(?:icon|stylesheet)" href)="/web/([^"]+)".*\n`)

// Page is the observers' page as one file that needs no server: saved to a disk it asks whatever node its reader names,
// and verifies the answers itself. The same program makes the same bytes everywhere, so that their SHA-256 can be
// compared.
var Page = sync.OnceValue(func() []byte {
	read := func(from fs.FS, name string) string {
		b, err := fs.ReadFile(from, name)
		if err != nil {
			panic(err) // embedded at build time
		}
		return string(b)
	}
	index := read(files, "web/index.html")
	var head, texts, code strings.Builder
	var scripts, styles []string // their digests: nothing else may run in the file, whatever a node answers
	digest := func(s string) string {
		sum := sha256.Sum256([]byte(s))
		return "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	loaded := map[string]bool{"index.html": true, "vendor": true}
	for _, m := range pagePart.FindAllStringSubmatch(index, -1) {
		b, err := webFile(m[1])
		if err != nil {
			panic(err) // embedded at build time
		}
		// A browser turns CRLF into LF before it computes the digest.
		text := strings.ReplaceAll(string(b), "\r\n", "\n")
		loaded[m[1]] = true
		switch path.Ext(m[1]) {
		case ".js":
			if strings.Contains(strings.ToLower(text), "</script") || strings.Contains(text, "<!--") {
				panic(m[1] + " cannot stand in a page")
			}
			scripts = append(scripts, digest(text))
			fmt.Fprintf(&code, "<script>%s</script>\n", text)
		case ".css":
			styles = append(styles, digest(text))
			fmt.Fprintf(&head, "<style>%s</style>\n", text)
		case ".svg":
			fmt.Fprintf(&head, "<link rel=\"icon\" href=\"data:image/svg+xml;base64,%s\">\n",
				base64.StdEncoding.EncodeToString([]byte(text)))
		}
	}
	// Files that scripts read lie in the page under their paths, before the scripts.
	data := func(from fs.FS, at string) {
		names, err := fs.Glob(from, "*")
		if err != nil {
			panic(err)
		}
		for _, name := range names {
			if !loaded[name] {
				fmt.Fprintf(&texts, "<script type=\"application/json\" id=\"%s%s\">%s</script>\n", at, html.EscapeString(name), strings.ReplaceAll(read(from, name), "<", `\u003c`))
			}
		}
	}
	web, err := fs.Sub(files, "web")
	if err != nil {
		panic(err)
	}
	data(web, "/web/")
	data(words.Files(), "/web/words/")
	policy := fmt.Sprintf("<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; connect-src http: https:; img-src data:; style-src %s; script-src %s; base-uri 'none'; form-action 'none'\">\n",
		strings.Join(styles, " "), strings.Join(scripts, " "))
	page := pagePart.ReplaceAllString(index, "")
	page = strings.Replace(page, "<html ", "<html data-saved ", 1)
	page = strings.Replace(page, "<meta charset=\"utf-8\">\n", "<meta charset=\"utf-8\">\n"+policy, 1)
	page = strings.Replace(page, "</head>", head.String()+"</head>", 1)
	page = strings.Replace(page, "</body>", texts.String()+code.String()+"</body>", 1)
	return []byte(page)
})

// PageFiles answers with what the page consists of, and the description of the API. It asks nobody.
func PageFiles() http.Handler {
	m := http.NewServeMux()
	m.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = io.WriteString(w, indexFile())
	})
	m.Handle("GET /web/", webFiles())
	m.HandleFunc("GET /openapi.yaml", func(w http.ResponseWriter, r *http.Request) {
		http.ServeFileFS(w, r, files, "openapi.yaml")
	})
	m.HandleFunc("GET /observer.html", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Disposition", `attachment; filename="truceline-observer.html"`)
		w.Header().Set("Content-Type", "text/html; charset=utf-8")
		_, _ = w.Write(Page())
	})
	return m
}

func (s *Server) page(w http.ResponseWriter, r *http.Request) {
	if !unchanged(w, r, fmt.Sprintf("%x", sha256.Sum256(Page()))) {
		w.Header().Set("Content-Disposition", `attachment; filename="truceline-observer.html"`)
		s.plain(w, "text/html; charset=utf-8", Page())
	}
}
