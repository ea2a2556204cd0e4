// Package inquirypage serves the officer's page for inquiries, below /inquiries/. The review page shares its Frame and
// its assets.
//
// The page's script sends the officer's statements to the routes below /v1/inquiries.
package inquirypage

import (
	"context"
	"embed"
	"html/template"
	"io"
	"net/http"
	"sync"

	"truceline/internal/messages"
	"truceline/node/inquiry/inquiryapi"
	"truceline/publish/gazetteer"
	"truceline/publish/style"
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
	catalogues = sync.OnceValue(func() []*messages.Catalogue { return messages.MustLoad(files, "messages") })
)

// Config holds the parts of a node that the page shows.
type Config struct {
	Places *gazetteer.List // nil means the built-in list
	Frame  func(*http.Request) Frame
	List   func() ([]inquiryapi.Summary, error)
	Case   func(context.Context, treaty.Hash) (*inquiryapi.Case, error)
	Scope  func(verdict string, wholeEvent bool) (*inquiryapi.Scope, error)
}

// Handler returns the page. The caller must admit the request, and set the security headers.
func Handler(cfg Config) http.Handler {
	m := http.NewServeMux()
	m.HandleFunc("GET /inquiries/{$}", cfg.serve)
	m.HandleFunc("GET /inquiries/{id}", cfg.serve)
	return m
}

// Assets returns the scripts and styles of both pages.
func Assets() http.Handler {
	m := http.NewServeMux()
	m.Handle("GET /inquiries/assets/{name}", http.StripPrefix("/inquiries", http.FileServerFS(files)))
	m.HandleFunc("GET /inquiries/assets/page.css", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "text/css; charset=utf-8")
		_, _ = io.WriteString(w, style.Sheet)
	})
	return m
}

func (c *Config) serve(w http.ResponseWriter, r *http.Request) {
	v := &view{Frame: c.Frame(r), places: c.Places}
	v.Section = "inquiries"
	if err := c.load(v, r); err != nil {
		v.Screen, v.Problem = "problem", err.Error()
	}
	v.Title = v.Text("title")
	v.Send(w, http.StatusOK, templates().Lookup(v.Screen+".html"), v)
}

// load selects the screen and reads its data.
func (c *Config) load(v *view, r *http.Request) (err error) {
	switch query := r.URL.Query(); {
	case query.Has("verdict"):
		v.Screen, v.WholeEvent = "scope", query.Get("event") == "true"
		v.Scope, err = c.Scope(query.Get("verdict"), v.WholeEvent)
		return err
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
	if v.Case, err = c.Case(r.Context(), id); err != nil || v.Case.Subject == nil {
		return err
	}
	if s, err := c.Scope(v.Case.Subject.ID.String(), false); err == nil { // a new member may lack the event's ledger
		v.flights = FlightsOf(s.Event)
	}
	return nil
}
