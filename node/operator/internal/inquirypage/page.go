// Package inquirypage serves the officer's page for inquiries, below /inquiries/. The review page shares its Frame and
// its assets.
//
// A request without the operator's token gets only the form that asks for it. The page's script then repeats the
// request with the token, and sends the officer's statements to the routes below /v1/inquiries.
package inquirypage

import (
	"context"
	"embed"
	"html/template"
	"io"
	"net/http"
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
	Scope      func(verdict string, wholeEvent bool) (*inquiryapi.Scope, error)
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
		head.Set("Content-Security-Policy", "default-src 'none'; script-src 'self'; style-src 'self'; "+
			"img-src blob: data:; connect-src 'self'; form-action 'none'; base-uri 'none'; frame-ancestors 'none'")
		head.Set("X-Content-Type-Options", "nosniff")
		head.Set("Referrer-Policy", "same-origin")
		head.Set("Cache-Control", "no-store")
		m.ServeHTTP(w, r)
	})
}

func (c *Config) serve(w http.ResponseWriter, r *http.Request) {
	v := &view{Frame: NewFrame(r, c.Net.Accord, c.Nation, "inquiries"), places: c.Places}
	if !c.Authorized(r) {
		v.SignIn(w, r, http.StatusOK)
		return
	}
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
