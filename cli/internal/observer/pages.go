package observer

import (
	"fmt"
	"net/http"
	"path"
	"strings"

	"truceline/internal/words"
	"truceline/node/observe"
	"truceline/node/observe/page"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// maxSaved is the maximum number of verdicts in one downloaded file. maxRecords is the maximum number of records on a
// verdict's printable page.
const maxSaved, maxRecords = 20_000, 2000

// redirectToNode redirects to the node for documents that cannot be verified here, so that the browser's address bar
// shows their source.
func (p *Page) redirectToNode(w http.ResponseWriter, r *http.Request) {
	http.Redirect(w, r, strings.TrimSuffix(p.cfg.Address, "/")+r.URL.RequestURI(), http.StatusFound)
}

// language returns the language that a request asks for, by query parameter or Accept-Language.
func language(r *http.Request) *words.Words {
	if in, ok := words.In(r.URL.Query().Get("lang")); ok {
		return in
	}
	return words.For(r.Header.Get("Accept-Language"))
}

// save serves a list of verdicts as a downloadable file. If any verdict fails verification, it serves an error and no
// partial file.
func (p *Page) save(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	q.Del("lang")
	var all []view.Verdict
	for next := "/v1/verdicts?" + q.Encode(); next != ""; {
		var page view.VerdictList
		err := p.ask(r, next, &page)
		asked := len(page.Verdicts)
		if err == nil {
			page.Verdicts, err = p.views(r.Context(), page.Verdicts)
		}
		if err == nil && (len(page.Verdicts) < asked ||
			page.Next != "" && (asked == 0 || !strings.HasPrefix(page.Next, "/v1/verdicts?"))) {
			err = fmt.Errorf("%w: the node lists invalid verdicts, so the file would be incomplete; the observers' page names them", errFalse)
		}
		if all = append(all, page.Verdicts...); err == nil && len(all) > maxSaved {
			err = fmt.Errorf("these are more than %d verdicts: choose fewer with a filter", maxSaved)
		}
		if err != nil {
			p.fail(w, err)
			return
		}
		if next = page.Next; q.Has("limit") {
			next = ""
		}
	}
	kind, b, err := observe.VerdictFile(path.Base(r.URL.Path), p.cfg.Net.Accord, language(r), all)
	if err != nil {
		p.fail(w, err)
		return
	}
	plain(w, kind, b)
}

// dossier serves the printable page about one verdict. Its records are verified against the ledger, but the parties'
// replies are not.
func (p *Page) dossier(w http.ResponseWriter, r *http.Request) {
	v, ok := p.find(w, r)
	if !ok {
		return
	}
	var said []view.Record
	var replies []view.Reply
	at := "/v1/incidents/" + v.Verdict.Incident.String()
	for next := at + "?limit=500"; next != "" && len(said) < maxRecords; {
		var page view.Incident
		err := p.ask(r, next, &page)
		for i := range page.Records {
			if err == nil {
				err = p.record(r.Context(), &page.Records[i])
			}
		}
		if err != nil {
			p.fail(w, p.refuse("verdict "+v.ID.Short(), err))
			return
		}
		// Every page begins with the incident's own record, so a page with fewer than two records is the last.
		if next = page.Next; len(page.Records) < 2 || !strings.HasPrefix(next, at+"?") {
			next = ""
		}
		said, replies = append(said, page.Records...), page.Replies
	}
	d := &page.Dossier{Net: p.cfg.Net, View: v, Records: said, Replies: replies}
	tree, _ := p.ledger.now()
	_, _, d.Time = p.ledger.state()
	d.Size, d.Root = uint64(tree.N), treaty.Hash(tree.Hash)
	p.render(w, r, func(site *page.Site, request *page.Request) (*page.Page, error) { return site.Dossier(request, d) })
}

// verifier serves the page on which a reader verifies verdicts in the browser.
func (p *Page) verifier(w http.ResponseWriter, r *http.Request) {
	p.render(w, r, (*page.Site).Verifier)
}

func (p *Page) render(
	w http.ResponseWriter, r *http.Request, build func(*page.Site, *page.Request) (*page.Page, error),
) {
	var network view.Network
	// This request is only for the data licence. Ignore an error, because the page itself reports an unreachable node.
	_ = p.ask(r, "/v1/network", &network)
	site := &page.Site{Net: p.cfg.Net, Licence: network.Licence, Proxied: p.cfg.Address}
	request := observe.PageRequest(w, r)
	content, err := build(site, request)
	var body []byte
	if err == nil {
		body, err = site.Render(request, content)
	}
	if err != nil {
		p.fail(w, err)
		return
	}
	plain(w, "text/html; charset=utf-8", body)
}
