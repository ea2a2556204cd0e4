package api

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/internal/messages"
	"truceline/publish/index"
	"truceline/publish/view"
	"truceline/treaty"
)

// defaultPage is the default number of items on a page.
const defaultPage = 100

// listParams are the parameters of a list of verdicts.
var listParams = append([]string{"before", "limit"}, view.ListFilterNames...)

// withKnownParams makes a JSON response list the unknown parameters that it ignored, so that no client mistakes an
// unfiltered list for a filtered one. The routes cannot reject unknown parameters, because released versions accepted
// them.
func withKnownParams(h handler, known ...string) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		unknown := r.URL.Query()
		for _, name := range known {
			delete(unknown, name)
		}
		if len(unknown) > 0 {
			w = &ignoredParams{w, slices.Sorted(maps.Keys(unknown))}
		}
		return h(w, r)
	}
}

// ignoredParams carries the names of ignored parameters to writeEncodedJSON.
type ignoredParams struct {
	http.ResponseWriter
	names []string
}

// withoutParams rejects any query.
func withoutParams(h handler) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if err := paramsOf(r).only().err(); err != nil {
			return err
		}
		return h(w, r)
	}
}

// params decodes a request's path and query. It collects all errors, and params.err returns them.
type params struct {
	url.Values
	request *http.Request
	errs    []error
}

func paramsOf(r *http.Request) *params { return &params{Values: r.URL.Query(), request: r} }

func (p *params) check(err error) { p.errs = append(p.errs, err) }

func (p *params) err() error {
	if err := errors.Join(p.errs...); err != nil {
		return view.InvalidError(err.Error())
	}
	return nil
}

// wellFormed rejects a query that cannot be parsed in full.
func (p *params) wellFormed() *params {
	if _, err := url.ParseQuery(p.request.URL.RawQuery); err != nil {
		p.check(errors.New("the query cannot be read: write name=value, joined by &"))
	}
	return p
}

// only rejects repeated parameters, and any parameter that is not among the known ones.
func (p *params) only(known ...string) *params {
	for _, name := range slices.Sorted(maps.Keys(p.Values)) {
		switch n := len(p.Values[name]); {
		case !slices.Contains(known, name):
			choices := cmp.Or(strings.Join(known, ", "), "none")
			p.check(fmt.Errorf("there is no parameter %q here: there are %s", name, choices))
			p.Del(name)
		case n > 1:
			p.check(fmt.Errorf("%s is given %d times, once is enough", name, n))
			p.Del(name)
		}
	}
	return p.wellFormed()
}

func (p *params) number(name string, fallback, low, high uint64) uint64 {
	if !p.Has(name) {
		return fallback
	}
	n, err := strconv.ParseUint(p.Get(name), 10, 64)
	if err != nil || n < low || n > high {
		p.check(fmt.Errorf("%s is %q, must be a whole number from %d to %d", name, p.Get(name), low, high))
	}
	return n
}

// logIndex returns a parameter that is an index of the log.
func (p *params) logIndex(name string, fallback uint64) uint64 {
	return p.number(name, fallback, 0, math.MaxInt64)
}

// paging reads the parameters "before" and "limit". The link to the next page repeats the parameters named in `keep`.
func (p *params) paging(defaultLimit, maxLimit uint64, keep ...string) view.Paging {
	before, limit := p.logIndex("before", index.End), int(p.number("limit", defaultLimit, 1, maxLimit))
	return view.Paging{Before: before, Limit: limit, Next: func(before uint64) string {
		next := url.Values{"before": {fmt.Sprint(before)}, "limit": {fmt.Sprint(limit)}}
		for _, name := range keep {
			next[name] = p.Values[name]
		}
		return p.request.URL.Path + "?" + next.Encode()
	}}
}

// verdictList reads the filter and the paging of a list of verdicts.
func (p *params) verdictList(a *treaty.Accord, defaultLimit, maxLimit uint64) (*view.Filter, view.Paging) {
	return p.filter(a), p.paging(defaultLimit, maxLimit, append([]string{"lang"}, view.ListFilterNames...)...)
}

func (p *params) filter(a *treaty.Accord) *view.Filter {
	f, err := view.ParseFilter(p.Values)
	p.check(errors.Join(err, view.CheckFilter(a, &f)))
	return &f
}

// language returns the language that the parameter "lang" names, or else the browser's. It adds Accept-Language to the
// response's Vary header.
func (p *params) language(w http.ResponseWriter) *messages.Catalogue {
	w.Header().Add("Vary", "Accept-Language")
	if p.Has("lang") {
		if lang, ok := messages.In(p.Get("lang")); ok {
			return lang
		}
		p.check(fmt.Errorf("there is no language %q here: /web/words/ lists them", p.Get("lang")))
	}
	return messages.For(p.request.Header.Get("Accept-Language"))
}

// id returns the hash in the path.
func (p *params) id() treaty.Hash {
	text := p.request.PathValue("id")
	id, err := treaty.ParseHash(text)
	if err != nil {
		p.check(fmt.Errorf("%q is not an id: 64 hexadecimal characters", text))
	}
	return id
}

// day returns the date in the path.
func (p *params) day() treaty.Time { return p.date(p.request.PathValue("day")) }

func (p *params) date(text string) treaty.Time {
	t, err := time.Parse(time.DateOnly, text)
	if err != nil || t.Year() < 1971 || t.Year() > 2200 {
		p.check(fmt.Errorf("%.40q is not a date: use YYYY-MM-DD", text))
		return 0
	}
	return treaty.TimeOf(t)
}

// treeSize returns a log size from the path. It accepts only the canonical decimal form, since the response is cached
// for ever.
func (p *params) treeSize(name string) uint64 {
	text := p.request.PathValue(name)
	n, err := strconv.ParseUint(text, 10, 62)
	if err != nil || n == 0 || text != strconv.FormatUint(n, 10) {
		p.check(fmt.Errorf("%s is not a size of a ledger: want a decimal number above 0", name))
	}
	return n
}

// baseURL returns the scheme and host by which the client reaches this server.
func baseURL(r *http.Request) string { return (&url.URL{Scheme: r.URL.Scheme, Host: r.Host}).String() }
