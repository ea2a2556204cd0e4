package form

import (
	"cmp"
	"crypto/rand"
	"embed"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"slices"
	"strings"
	"sync"

	"truceline/internal/messages"
	"truceline/sensorio"
	"truceline/sensorio/observer"
	"truceline/treaty"
)

//go:embed page.html page.js worker.js
var files embed.FS

var pageTemplate = sync.OnceValue(func() *template.Template { return template.Must(template.ParseFS(files, "page.html")) })

// page is the form in one language, with the answer to a report if one was sent.
type page struct {
	*messages.Catalogue
	answer
	Nonce, Token string
	// Invited is the observer's name if the page was opened through an invited observer's personal URL. If it is empty,
	// the form asks for a name and a token.
	Invited  string
	Exercise bool
	Cell     map[string]string
}

// answer is the node's answer to a report. The page's script gets it as JSON.
type answer struct {
	Kept     string   `json:"kept,omitempty"`
	Problems []string `json:"problems,omitempty"`
	Far      string   `json:"far,omitempty"` // a position far from the contact line, which the observer must confirm
}

func newPage(r *http.Request, source *sensorio.PushInput, invited string) *page {
	reports, _ := source.Decoder().(observer.Decoder)
	if d, ok := source.Decoder().(invitedDecoder); ok {
		reports = d.reports
	}
	return &page{Catalogue: languageOf(r), Invited: invited, Exercise: reports.Mode != treaty.ModeReal, Cell: map[string]string{}}
}

func languageOf(r *http.Request) *messages.Catalogue {
	return messages.For(cmp.Or(r.URL.Query().Get("lang"), r.Header.Get("Accept-Language")))
}

func fromScript(r *http.Request) bool { return r.Header.Get("Accept") == "application/json" }

// get serves the empty form or one of its scripts. The scripts use the same URL path as the form, so a proxy needs only
// one route.
func (p *page) get(w http.ResponseWriter, r *http.Request) {
	if name := r.URL.Query().Get("script"); name == "page" || name == "worker" {
		http.ServeFileFS(w, r, files, name+".js")
		return
	}
	p.write(w, r, http.StatusOK)
}

func (p *page) write(w http.ResponseWriter, r *http.Request, code int) {
	if fromScript(r) {
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(code)
		_ = json.NewEncoder(w).Encode(p.answer) // the client may be gone
		return
	}
	if p.Nonce == "" {
		var b [16]byte
		_, _ = rand.Read(b[:]) // never fails
		p.Nonce = hex.EncodeToString(b[:])
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(code)
	_ = pageTemplate().Execute(w, p) // the client may be gone
}

// Languages returns the languages that the page links to.
func (p *page) Languages() []messages.Language { return messages.Languages() }

// ReportsAs returns the sentence that shows invited observers the name under which they report.
func (p *page) ReportsAs() string { return p.Text("form.as", messages.Args{"name": p.Invited}) }

// CarriedOver reports whether the form is prefilled with the position of the previous report. The observer must then
// confirm that position.
func (p *page) CarriedOver() bool { return p.Kept != "" && p.Cell["lat"] != "" }

// question is a group of radio buttons.
type question struct {
	Name, Legend string
	Options      []option
}

type option struct {
	Value, Label string
	Checked      bool
}

// Question returns the radio buttons for one column of a report. No answer is preselected if the answer could accuse a
// party.
func (p *page) Question(column string) question {
	q := question{Name: column, Legend: p.Text("form." + column)}
	chosen := cmp.Or(p.Cell[column], map[string]string{"source": "own", "means": "patrol"}[column])
	for _, v := range observer.Choices(column) {
		q.Options = append(q.Options, option{v, p.Text("report." + column + "." + v), v == chosen})
	}
	return q
}

// explain translates a decoding error into advice for the observer. The decoder's own messages are meant for operators.
func (p *page) explain(err error) (problems []string) {
	switch {
	case errors.Is(err, sensorio.ErrIdentity), errors.Is(err, sensorio.ErrClaimed):
		return []string{p.Text("form.problem.observer")}
	case errors.Is(err, sensorio.ErrFuture):
		return []string{p.Text("form.problem.future")}
	case errors.Is(err, sensorio.ErrNowhere):
		return []string{p.Text("form.problem.position")}
	}
	cause := strings.TrimPrefix(strings.TrimPrefix(fmt.Sprint(err), treaty.ErrMalformed.Error()+": "), "report 1: ")
	for line := range strings.SplitSeq(cause, "\n") {
		column, _, _ := strings.Cut(line, ": ")
		if key := "form.problem." + strings.Replace(column, "description", "what", 1); p.Has(key) {
			problems = append(problems, p.Text(key))
		}
	}
	if len(problems) == 0 {
		return []string{p.Text("form.problem.other", messages.Args{"cause": cause})}
	}
	return slices.Compact(problems)
}
