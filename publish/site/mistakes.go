package site

import (
	"errors"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/view"
)

// A mistake is a reader's wrong address or entry. Pages show its message in the reader's language, and other routes in
// English.
type mistake struct {
	key   string // of the message
	field string // of the form, if the mistake is in one
}

func (m mistake) Error() string { return messages.For("en").Text(m.key) }

func (m mistake) Unwrap() error { return view.NotFoundError(m.Error()) }

var errNoDay = mistake{key: "mistake.record"}

// dateForm is the form in which a reader chooses a period.
type dateForm struct {
	From, Until string
	Problems    map[string]string // by field
}

// Missing returns the page for an address that names nothing.
func (s *Site) Missing(r *Request, cause error) (*Page, error) {
	p := Page{Title: r.Lang.Text("page.missing"), Description: r.Lang.Text("mistake.address")}
	kind, id, _ := strings.Cut(r.Path, "/")
	switch m, known := errors.AsType[mistake](cause); {
	case known && m.field != "" && (kind == "period" || kind == "week"):
		p.Title, p.Description = r.Lang.Text("mistake.period"), r.Lang.Text(m.key)
		form := dateForm{r.Query.Get("from"), r.Query.Get("until"), map[string]string{m.field: p.Description}}
		return s.in(r.Lang).page(p, "wrong-dates", form)
	case known:
		p.Description = r.Lang.Text(m.key)
	case errors.Is(cause, view.ErrNothingFinal):
		p.Description = r.Lang.Text("list.empty")
	case kind == "verdict":
		p.Title = r.Lang.Text("verdict.none")
		fallthrough
	case kind == "event" || kind == "inquiry" || kind == "consultation" || kind == "id":
		key := "link.unknown"
		if view.IsShortID(id) {
			key = "link.unknown.short"
		}
		p.Description = r.Lang.Text(key, messages.Args{"id": id})
	}
	return s.in(r.Lang).page(p, "message", p)
}

// Unavailable returns the page for a request that the node is too busy to answer, or else has failed to answer.
func (s *Site) Unavailable(r *Request, busy bool) (*Page, error) {
	p := Page{Title: r.Lang.Text("page.unavailable"), Description: r.Lang.Text("page.failed")}
	if busy {
		p.Description = r.Lang.Text("page.busy")
	}
	p.Embedded = strings.HasPrefix(r.Path, "embed/")
	return s.in(r.Lang).page(p, "message", p)
}
