package observer

import (
	"math"
	"net/http"
	"path"

	"truceline/node/observe"
	"truceline/node/observe/page"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// redirectToNode redirects to the node for documents that cannot be verified here, so that the browser's address bar
// shows their source.
func redirectToNode(w http.ResponseWriter, r *http.Request, of *reading) error {
	http.Redirect(w, r, of.Client.Base.String()+r.URL.RequestURI(), http.StatusFound)
	return nil
}

// save serves a list of verdicts as a downloadable file.
func (p *Page) save(w http.ResponseWriter, r *http.Request, of *reading) error {
	list, err := p.page(r.URL.Query(), of, math.MaxInt32, math.MaxInt32)
	if err != nil {
		return err
	}
	kind, b, err := observe.VerdictFile(path.Base(r.URL.Path), of.Net.Accord, observe.PageRequest(w, r).Lang, list.Verdicts)
	if err != nil {
		return err
	}
	return plain(w, kind, b)
}

// dossier serves the printable page about one verdict.
func (p *Page) dossier(w http.ResponseWriter, r *http.Request, of *reading, v view.Verdict) (err error) {
	d := &page.Dossier{Net: of.Net, View: v}
	_, indexes := of.recordsAbout([]view.Verdict{v})
	if d.Records, err = of.records(r.Context(), indexes); err != nil {
		return p.refuse("verdict "+v.ID.Short(), err)
	}
	tree, _, signed := of.ledger.now()
	d.Size, d.Root, d.Time = uint64(tree.N), treaty.Hash(tree.Hash), signed
	return render(w, r, of, func(site *page.Site, request *page.Request) (*page.Page, error) {
		return site.Dossier(request, d)
	})
}

// verifier serves the page that lists the verified verdicts.
func verifier(w http.ResponseWriter, r *http.Request, of *reading) error {
	return render(w, r, of, (*page.Site).Verifier)
}

func render(
	w http.ResponseWriter, r *http.Request, of *reading, build func(*page.Site, *page.Request) (*page.Page, error),
) error {
	site, request := &page.Site{Net: of.Net, Proxied: of.Client.Base.String()}, observe.PageRequest(w, r)
	content, err := build(site, request)
	if err != nil {
		return err
	}
	body, err := site.Render(request, content)
	if err != nil {
		return err
	}
	return plain(w, "text/html; charset=utf-8", body)
}
