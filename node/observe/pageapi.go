package observe

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"truceline/node/internal/index"
	"truceline/node/observe/page"
	"truceline/node/observe/report"
	"truceline/node/observe/view"
)

// pageAPI serves the pages that depend on the log.
type pageAPI struct {
	index *index.Index
	pages *page.Builder
}

func (a pageAPI) home(w http.ResponseWriter, r *http.Request) error {
	lang := paramsOf(r).language(w) // an unknown language falls back to the browser's
	if notModified(w, r, page.Digest().Short()+"-"+indexTag(a.index)+"-"+lang.Code) {
		return nil
	}
	body, err := a.pages.Home(lang)
	return writeBody(w, htmlType, body, err)
}

func (a pageAPI) today(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r)
	lang := p.language(w)
	if err := p.err(); err != nil {
		return err
	}
	front, err := a.pages.Today(lang)
	return writeJSON(w, front, err)
}

// setPrintHeaders sets the headers of a page that has one inline stylesheet and no scripts.
func setPrintHeaders(w http.ResponseWriter) {
	w.Header().Set("Cache-Control", "no-cache")
	w.Header().Set("Content-Security-Policy", "default-src 'none'; style-src "+report.StyleHash()+"; "+noEmbedding)
}

func (a pageAPI) dossier(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only("lang")
	lang := p.language(w)
	if err := p.err(); err != nil {
		return err
	}
	setPrintHeaders(w)
	// People follow these links, so a malformed or unknown id gets a page instead of JSON.
	body, err := a.pages.Dossier(p.id(), lang, baseURL(r))
	if p.err() == nil && !errors.As(err, new(view.NotFoundError)) {
		return writeBody(w, htmlType, body, err)
	}
	body, err = report.NoVerdict(lang, r.PathValue("id"))
	if err == nil {
		writeStatus(w, http.StatusNotFound, htmlType, body)
	}
	return err
}

// reportFormats describes each of report.Formats. A format with an extension is served as a download.
var reportFormats = map[string]struct{ contentType, extension string }{
	"html": {htmlType, ""}, "json": {jsonType, ""},
	"markdown": {"text/markdown; charset=utf-8", ".md"}, "csv": {"text/csv; charset=utf-8", ".csv"},
}

func (a pageAPI) report(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only("lang", "format")
	lang, name := p.language(w), cmp.Or(p.Get("format"), "html")
	format, ok := reportFormats[name]
	if !ok {
		p.check(fmt.Errorf("there is no format %q: use one of %s", name, strings.Join(report.Formats, ", ")))
	}
	day, err := report.ParseDay(r.PathValue("day"))
	p.check(err)
	if err := p.err(); err != nil {
		return err
	}
	daily, err := a.pages.Report(day, lang)
	if err != nil {
		return err
	}
	setPrintHeaders(w)
	body, err := daily.Write(lang, name, true)
	if err == nil && format.extension != "" {
		w.Header().Set("Content-Disposition", "attachment; filename="+daily.Day+format.extension)
	}
	return writeBody(w, format.contentType, body, err)
}
