package api

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"truceline/publish/report"
	"truceline/publish/site"
	"truceline/publish/view"
)

// pageAPI serves the pages that depend on the log.
type pageAPI struct {
	views *view.Reader
	pages *site.Builder
}

// pageRequest describes a request for a page. An unknown language falls back to the browser's.
func pageRequest(w http.ResponseWriter, r *http.Request) *site.Request {
	p := paramsOf(r)
	request := &site.Request{Context: r.Context(), Lang: p.language(w), Path: r.URL.EscapedPath()[1:], Query: p.Values}
	request.Root = "./" + strings.Repeat("../", strings.Count(request.Path, "/"))
	prefix := ""
	// Package accordmux sets this header when it passes the request to an accord other than the listener's own.
	if location := w.Header().Get("Content-Location"); location != "" {
		prefix = strings.TrimSuffix(location, r.URL.Path)
		request.Root += prefix[1:] + "/"
	} else if original, err := url.ParseRequestURI(r.RequestURI); err == nil {
		prefix = strings.TrimSuffix(original.Path, r.URL.Path)
	}
	request.Address = (&url.URL{Scheme: cmp.Or(r.URL.Scheme, "http"), Host: r.Host, Path: prefix}).String()
	return request
}

// awaitIndex repeats a read for up to a second while the index lags, as it does briefly after every checkpoint.
func awaitIndex[T any](views *view.Reader, read func() (T, error)) (T, error) {
	timeout := time.After(time.Second)
	for {
		grown := views.Index.Grown()
		result, err := read()
		if !errors.Is(err, site.ErrIndexBehind) {
			return result, err
		}
		select {
		case <-grown:
		case <-timeout:
			return result, err
		}
	}
}

// serve responds with a page. People follow these links, so an error also gets an HTML page instead of JSON.
func (a pageAPI) serve(build func(*site.Request) (*site.Page, error)) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		request, code := pageRequest(w, r), http.StatusOK
		p, err := awaitIndex(a.views, func() (*site.Page, error) { return build(request) })
		err = a.views.Explain(err)
		switch incomplete, lacks := errors.AsType[*view.IncompleteError](err); {
		case lacks:
			code = http.StatusServiceUnavailable
			markIncomplete(w.Header(), incomplete)
			if p, err = a.pages.Incomplete(request, incomplete); strings.HasPrefix(request.Path, "embed/") {
				w.Header().Set("Content-Security-Policy", embedPolicy)
			}
		case errors.As(err, new(view.NotFoundError)) || errors.As(err, new(view.InvalidError)):
			code = http.StatusNotFound
			p, err = a.pages.Missing(request, err)
		case err != nil:
		case p.Invalid:
			code = http.StatusBadRequest
		case p.Redirect != "" || p.Moved && wantsPage(w, r):
			moved := strings.TrimSuffix(request.Root+p.Permalink+"?"+r.URL.RawQuery, "?")
			w.Header().Set("Location", cmp.Or(p.Redirect, moved)) // http.Redirect would drop the accord's prefix
			w.WriteHeader(http.StatusFound)
			return nil
		case p.Embedded:
			w.Header().Set("Content-Security-Policy", embedPolicy)
		}
		if err != nil {
			return err
		}
		body, err := a.pages.Render(request, p)
		if err == nil {
			writeStatus(w, code, htmlType, body)
		}
		return err
	}
}

// wantsPage reports whether a browser is navigating to the address, as opposed to a program that fetches it.
func wantsPage(w http.ResponseWriter, r *http.Request) bool {
	w.Header().Add("Vary", "Accept")
	return acceptsPage(r)
}

func acceptsPage(r *http.Request) bool { return strings.Contains(r.Header.Get("Accept"), "text/html") }

// onlyLanguage drops all parameters but "lang". Social networks add one to each visitor's link, and each visitor would
// otherwise need an answer of their own.
func onlyLanguage(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.RawQuery != "" {
			r = r.Clone(r.Context())
			r.URL.RawQuery = url.Values{"lang": r.URL.Query()["lang"]}.Encode()
		}
		h.ServeHTTP(w, r)
	})
}

// unknown answers an address that no route has. People type and shorten addresses, so a page's final slash is ignored.
func (a pageAPI) unknown(w http.ResponseWriter, r *http.Request) error {
	err := view.NotFoundError("no such route; /openapi.yaml lists the routes")
	path := r.URL.EscapedPath()
	switch first, _, _ := strings.Cut(path[1:], "/"); {
	case r.Method != http.MethodGet || first == "v1":
		return err
	case path == "/day" || path == "/report":
		return a.serve(a.pages.Day)(w, r)
	case strings.HasSuffix(path, "/") && first != "":
		return a.serve(func(r *site.Request) (*site.Page, error) {
			to := r.Root + strings.TrimRight(r.Path, "/") + "?" + r.Query.Encode()
			return &site.Page{Redirect: strings.TrimSuffix(to, "?")}, nil
		})(w, r)
	}
	return err
}

// forReaders wraps a handler so that a browser gets a page for a wrong address outside the API.
func (a pageAPI) forReaders(h handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		err := h(w, r)
		if (errors.As(err, new(view.NotFoundError)) || errors.As(err, new(view.InvalidError))) &&
			!strings.HasPrefix(r.URL.Path, "/v1/") && wantsPage(w, r) {
			return a.refuse(err)(w, r)
		}
		return err
	}
}

// refuse responds with the page for an error.
func (a pageAPI) refuse(cause error) handler {
	return a.serve(func(*site.Request) (*site.Page, error) { return nil, cause })
}

func (a pageAPI) preview(w http.ResponseWriter, r *http.Request) error {
	body, err := a.pages.Preview(pageRequest(w, r))
	return writeBody(w, "image/png", body, err)
}

func (a pageAPI) today(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r)
	lang := p.language(w)
	if err := p.err(); err != nil {
		return err
	}
	front, err := a.pages.Today(r.Context(), lang)
	return writeJSON(w, front, err)
}

// reportFormats describes each of report.Formats. A format with an extension is served as a download.
var reportFormats = map[string]struct{ contentType, extension string }{
	"html": {htmlType, ""}, "json": {jsonType, ""},
	"markdown": {"text/markdown; charset=utf-8", ".md"}, "csv": {"text/csv; charset=utf-8", ".csv"},
}

func (a pageAPI) report(w http.ResponseWriter, r *http.Request) error {
	name := cmp.Or(r.URL.Query().Get("format"), "html")
	if _, known := reportFormats[name]; name == "html" || !known && wantsPage(w, r) {
		return a.serve(a.pages.Day)(w, r)
	}
	p := paramsOf(r).only("lang", "format")
	lang := p.language(w)
	format, ok := reportFormats[name]
	if !ok {
		p.check(fmt.Errorf("there is no format %q: use one of %s", name, strings.Join(report.Formats, ", ")))
	}
	day, err := report.ParseDay(r.PathValue("day"))
	p.check(err)
	if err := p.err(); err != nil {
		return err
	}
	daily, err := awaitIndex(a.views, func() (*report.Report, error) {
		return a.pages.Report(r.Context(), day, lang)
	})
	if err != nil {
		return err
	}
	body, err := daily.Write(lang, name)
	if err == nil && format.extension != "" {
		w.Header().Set("Content-Disposition", "attachment; filename="+daily.Day+format.extension)
	}
	return writeBody(w, format.contentType, body, err)
}
