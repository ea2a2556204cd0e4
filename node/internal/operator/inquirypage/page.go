// Package inquirypage serves the officer's page for inquiries, below /inquiries/.
//
// A request without the operator's token gets only the form that asks for it. The page's script then repeats the
// request with the token, and sends the officer's statements to the routes below /v1/inquiries.
package inquirypage

import (
	"bytes"
	"context"
	"embed"
	"html/template"
	"io"
	"net/http"
	"strings"
	"sync"

	"truceline/internal/gazetteer"
	"truceline/internal/inquiryapi"
	"truceline/internal/style"
	"truceline/internal/words"
	"truceline/treaty"
)

//go:embed assets messages
var files embed.FS

var (
	templates = sync.OnceValue(func() *template.Template {
		return template.Must(template.ParseFS(files, "assets/*.html"))
	})
	// The page has its own catalogue of translated messages, so that the shared catalogue, which every reader of the
	// public site downloads, stays small.
	catalogues = sync.OnceValue(func() []*words.Words { return words.MustLoad(files, "messages") })
)

// Config holds the parts of a node that the page shows.
type Config struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Places *gazetteer.List // nil means the built-in list
	// Authorized reports whether a request has the operator's token.
	Authorized func(*http.Request) bool
	List       func() ([]inquiryapi.Summary, error)
	Case       func(context.Context, treaty.Hash) (*inquiryapi.Case, error)
}

// Handler returns the page with its script and styles.
func Handler(cfg Config) http.Handler {
	m := http.NewServeMux()
	m.HandleFunc("GET /inquiries/{$}", cfg.serve)
	m.HandleFunc("GET /inquiries/{id}", cfg.serve)
	m.Handle("GET /inquiries/assets/{name}", http.StripPrefix("/inquiries", http.FileServerFS(files)))
	m.HandleFunc("GET /inquiries/assets/page.css", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/css; charset=utf-8")
		_, _ = io.WriteString(w, style.Sheet)
	})
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		head := w.Header()
		head.Set("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self'; img-src blob:; "+
			"connect-src 'self'; form-action 'none'; base-uri 'none'; frame-ancestors 'none'")
		head.Set("X-Content-Type-Options", "nosniff")
		head.Set("Referrer-Policy", "same-origin")
		head.Set("Cache-Control", "no-store")
		m.ServeHTTP(w, r)
	})
}

func (c *Config) serve(w http.ResponseWriter, r *http.Request) {
	v := &view{Accord: c.Net.Accord, Nation: c.Nation, places: c.Places}
	v.selectLanguage(r)
	if err := c.load(v, r); err != nil {
		v.Screen, v.Case, v.Problem = "problem", nil, err.Error()
	}
	var page bytes.Buffer
	if err := templates().ExecuteTemplate(&page, "page.html", v); err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	_, _ = w.Write(page.Bytes()) // the client may be gone
}

// load selects the screen and reads its data.
func (c *Config) load(v *view, r *http.Request) (err error) {
	switch {
	case !c.Authorized(r):
		v.Screen = "token"
		if strings.HasPrefix(r.Header.Get("Authorization"), "Bearer ") {
			v.Problem = v.Text("token.wrong")
		}
		return nil
	case r.PathValue("id") == "":
		v.Screen = "list"
		v.List, err = c.List()
		return err
	}
	id, err := treaty.ParseHash(r.PathValue("id"))
	if err != nil {
		return err
	}
	v.Screen = "case"
	v.Case, err = c.Case(r.Context(), id)
	return err
}
