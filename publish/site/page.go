// Package site renders the public site. All pages share one layout, and are readable without scripts. Scripts add the
// interactive map, live updates and verification.
//
// Links are relative to the page's base element, so that a rendered body is valid below any prefix.
package site

import (
	"context"
	"html/template"
	"net/url"
	"strings"
	"sync"

	"truceline/internal/messages"
	"truceline/publish/gazetteer"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// Request describes the reader's request.
type Request struct {
	// Context ends the work on the page. Only a Builder needs it.
	Context context.Context
	Lang    *messages.Catalogue
	Path    string // below the site's root, such as event/ID
	Query   url.Values
	// Root is the relative path from the page to the site's root. Address is that root's absolute URL, without the
	// final slash.
	Root, Address string
	// File asks for a page without scripts that needs no other file.
	File bool
}

// FileRequest returns the request for a page that is saved as a file. The page's links lead to the node at the given
// URL.
func FileRequest(lang *messages.Catalogue, node, path string) *Request {
	node = strings.TrimSuffix(node, "/")
	return &Request{Lang: lang, Path: path, Root: node + "/", Address: node, File: true}
}

// argument returns the second part of the path.
func (r *Request) argument() string {
	_, argument, _ := strings.Cut(r.Path, "/")
	return argument
}

func (r *Request) id() (treaty.Hash, error) {
	id, err := treaty.ParseHash(r.argument())
	if err != nil {
		return id, view.NotFoundError("an id has 64 hexadecimal characters")
	}
	return id, nil
}

// With returns a link to the same page, with one parameter changed.
func (r *Request) With(name string, value any) string {
	return link(r.Path+"?"+r.Query.Encode(), name, value)
}

// under returns a redirect to the same page under an earlier accord, whose site has the line and the records of the
// requested time.
func (r *Request) under(accord treaty.Hash) *Page {
	return &Page{Redirect: link("/accords/"+accord.String()+"/"+r.Path+"?"+r.Query.Encode(), "lang", r.Lang.Code)}
}

// Checkpoint identifies the state of the log from which a page was made.
type Checkpoint struct {
	Size uint64
	Root treaty.Hash
	Time treaty.Time
}

// Page is the content of a page, without the layout.
type Page struct {
	Title, Description string
	Section            string // the current item of the menu
	Body               template.HTML
	Live               bool
	// Permalink is the path to cite, if the page can be cited.
	Permalink string
	Checkpoint
	// Subject is the URL query that selects the page's preview image and embeddable figures. Filter is the URL query
	// that selects the page's events.
	Subject, Filter string

	// Event is the main verdict of the event that the page presents, if any.
	Event treaty.Hash

	Moved    bool   // a browser should show Permalink as the page's address
	Embedded bool   //   // other sites may show the page in a frame
	Invalid  bool   // the page explains a mistake in the query
	Redirect string // the URL of the page to show instead

	incomplete bool // the page reports that the node lacks earlier log entries
}

// HasMap reports whether the page needs the map's libraries.
func (p *Page) HasMap() bool { return strings.Contains(string(p.Body), `id="map"`) }

// A Site renders the pages of one accord that need no index. It is safe for concurrent use.
type Site struct {
	Net     *treaty.Network
	Places  *gazetteer.List
	Licence string
	// Proxied is set if the command truceline observe serves the site. It names the node whose answers that command
	// verifies.
	Proxied string

	locales sync.Map // by language
}

// layout is the data of the template "layout", which wraps every page.
type layout struct {
	*Page
	Request  *Request
	Replaced bool   // a later accord exists
	Problem  string // the node's current problem; its counts may then be outdated
	Lacks    string // names the history that the node is still fetching
	// Checked is set if truceline observe serves the page, unless the page is the one whose script reports it.
	Checked *view.Checked
	Saved   *bundle // set only for the single-file page that readers save (see Standalone)
}

// Render returns a page as an HTML document.
func (s *Site) Render(r *Request, p *Page) ([]byte, error) {
	return s.in(r.Lang).execute("layout", layout{Page: p, Request: r})
}

// Verifier returns the page that verifies verdicts in the browser.
func (s *Site) Verifier(r *Request) (*Page, error) {
	p := Page{Title: r.Lang.Text("detail.check"), Description: r.Lang.Text("verify.intro"), Section: "verify", Live: true}
	return s.in(r.Lang).page(p, "verify", r)
}

// Incomplete returns the page for an address that needs history which the node is still fetching.
func (s *Site) Incomplete(r *Request, cause *view.IncompleteError) (*Page, error) {
	p := Page{Title: r.Lang.Text("history.title"), Description: s.in(r.Lang).lacks(cause.Since), incomplete: true}
	p.Embedded = strings.HasPrefix(r.Path, "embed/")
	return s.in(r.Lang).page(p, "message", p)
}

// lacks returns the message that the history before a time is missing.
func (l *locale) lacks(since treaty.Time) string {
	if since == index.Never {
		return l.Text("history.all")
	}
	return l.say("history.before", "day", l.date("long", since), "time", since.Std().Format("15:04"))
}

// problem words a node's problem, if it has one. Only an English page adds the cause, which is not translated.
func (l *locale) problem(n view.Node) string {
	switch {
	case n.Problem == "":
		return ""
	case n.Margin < 0:
		return l.Text("network.problem.quorum")
	case l.Code == "en":
		return l.Text("network.problem") + " " + report.Capital(n.Problem) + "."
	}
	return l.Text("network.problem")
}

// A Builder builds the pages of one log. It is safe for concurrent use.
type Builder struct {
	Site
	// Network returns the state of the network.
	Network func() view.Network

	views *view.Reader
	index *index.Index

	sealers sealerCache
}

// NewBuilder returns a Builder for the log that `views` reads.
func NewBuilder(views *view.Reader, network func() view.Network) *Builder {
	return &Builder{
		Site:    Site{Net: views.Index.Net(), Places: views.Places, Licence: views.Licence},
		Network: network, views: views, index: views.Index,
	}
}

// Render is like Site.Render, but adds warnings: that a later accord exists, that the node lacks earlier entries, or
// that the node has a problem.
func (b *Builder) Render(r *Request, p *Page) ([]byte, error) {
	replaced := false
	for range b.index.LaterAmendments {
		replaced = strings.Contains(r.Address, "/accords/")
	}
	state := b.Network()
	data := layout{Page: p, Request: r, Replaced: replaced, Problem: b.in(r.Lang).problem(state.Node)}
	if p.Section != "verify" {
		data.Checked = state.Checked
	}
	if since := b.views.KnownSince(); since != 0 && !p.incomplete {
		data.Lacks = b.in(r.Lang).lacks(since)
	}
	return b.in(r.Lang).execute("layout", data)
}

func (b *Builder) checkpoint() (Checkpoint, error) {
	size := b.index.Indexed()
	root, err := b.index.Log().RootAt(size)
	return Checkpoint{size, root, b.now()}, err
}

// citable renders a page and adds the log's current checkpoint, so that a reader can cite the state that the page
// shows.
func (b *Builder) citable(r *Request, p Page, name string, data any) (_ *Page, err error) {
	p.Checkpoint, err = b.checkpoint()
	if err != nil {
		return nil, err
	}
	return b.in(r.Lang).page(p, name, data)
}
