package site

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"truceline/consensus/ledger"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/match"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

const (
	pageSize = 50
	nearKm   = 5 // the radius of a search around a village
)

// near returns the value of the query parameter "near" that selects the surroundings of a place.
func near(lat, lon float64) string { return fmt.Sprintf("%.4f,%.4f,%d", lat, lon, nearKm) }

// withoutEmpty drops the fields of a form that were left empty.
func withoutEmpty(q url.Values) url.Values {
	q = maps.Clone(q)
	maps.DeleteFunc(q, func(_ string, values []string) bool { return strings.TrimSpace(values[0]) == "" })
	return q
}

func firstPage(limit int) view.Paging {
	return view.Paging{Before: index.End, Limit: limit, Next: func(uint64) string { return "" }}
}

// paging selects a page of a list. The named query parameter holds the log index below which the page starts.
func (r *Request) paging(parameter string, limit int) view.Paging {
	before, _ := strconv.ParseUint(r.Query.Get(parameter), 10, 62) // anything else selects the first page
	next := func(before uint64) string { return r.With(parameter, before) }
	return view.Paging{Before: cmp.Or(before, index.End), Limit: limit, Next: next}
}

// earlierList is the part of a list that comes from an earlier accord's log.
type earlierList[T any] struct {
	Accord treaty.Hash
	Items  []T
}

// search is a form with its results.
type search struct {
	*Request
	l    *locale
	Kind string // the page's kind of search: "events", "verdicts" or "allegation"
	// Problems explains the reader's mistakes, by the field of the form.
	Problems map[string]string
	// Filter is the search as a URL query for the API, with the place name converted to coordinates. Area describes
	// that place.
	Filter, Area string
	Namesakes    []namedPath
	Next         string
	Gaps         string // when the line was not monitored in the period that the reader chose

	Events   []report.Latest
	Verdicts []view.Verdict
	Earlier  []earlierList[view.Verdict]
	Match    *view.Match
	Nearby   *report.Latest // see view.Match
	Compared []string       // the settlements that an allegation was taken to mean
	Notes    []string       // the assumptions behind Compared

	Corrections []events.Correction // those of Match that Events do not show
}

func (s *search) page(title string) (*Page, error) {
	p := Page{Title: s.l.Text(title), Section: "events", Invalid: s.Problems != nil}
	p.Live = !p.Invalid && s.Kind != "allegation"
	return s.l.page(p, s.Kind, s)
}

// refuse notes a mistake in a field.
func (s *search) refuse(field, key string) {
	if s.Problems == nil {
		s.Problems = map[string]string{}
	}
	s.Problems[field] = s.l.Text(key)
}

// offer lists places of one name, each with the link that `to` makes of its position.
func (s *search) offer(places []match.Place, to func(lat, lon float64) string) {
	for _, p := range places {
		name := report.NamesakeName(s.l.Catalogue, s.l.site.Places, p.Position)
		s.Namesakes = append(s.Namesakes, namedPath{name, to(p.Position.Degrees())})
	}
}

// filter parses the search form. It returns nil if the reader must correct the form, or must choose among several
// places of the same name.
func (s *search) filter(names []string, now treaty.Time) *view.Filter {
	s.adapt()
	q, l := withoutEmpty(s.Query), s.l
	if q.Has("place") {
		places, _, err := view.ParsePlace(l.accord, l.site.Places, q.Get("place"), max(now, l.accord.Founded))
		switch {
		case err != nil:
			s.refuse("place", "filter.noplace")
		case len(places) > 1:
			s.offer(places, func(lat, lon float64) string { return link(s.With("place", ""), "near", near(lat, lon)) })
			return nil
		default:
			q.Set("near", near(places[0].Position.Degrees()))
		}
	}
	maps.DeleteFunc(q, func(name string, _ []string) bool { return !slices.Contains(names, name) })
	for name, values := range q {
		f, err := view.ParseEventFilter(url.Values{name: values})
		switch {
		case err == nil && view.CheckFilter(l.accord, &f) == nil:
		case name == "from" || name == "until":
			s.refuse(name, "mistake.date")
		case name == "month":
			s.refuse("from", "mistake.month")
		case name == "near" || name == "bbox":
			s.refuse("place", "filter.noplace")
		default:
			s.refuse(name, "mistake.choice")
		}
	}
	f, err := view.ParseEventFilter(q)
	if err != nil && s.Problems == nil {
		s.refuse("from", "mistake.order")
	}
	s.Filter = q.Encode()
	switch {
	case s.Problems != nil:
		return nil
	case f.Near != nil:
		centre := treaty.Position{LatE7: int64(f.Near.Lat * 1e7), LonE7: int64(f.Near.Lon * 1e7)}
		s.Area = l.say("filter.near", "km", f.Near.Km, "place", report.FullPlaceName(l.Catalogue, l.site.Places, centre))
	case f.Box != nil:
		s.Area = l.Text("filter.box")
	}
	return &f
}

// adapt rewrites the query into the fields of this list's form, so that the form shows every filter that applies. The
// other list's tab passes on its own filter.
func (s *search) adapt() {
	q := maps.Clone(s.Query)
	if f, err := view.ParseEventFilter(url.Values{"month": q["month"]}); err == nil && f.From != 0 {
		q.Set("from", f.From.Date())
		q.Set("until", (f.Until - 1).Date())
		q.Del("month")
	}
	own, other := "status", "outcome"
	if s.Kind == "verdicts" {
		own, other = other, own
	}
	if finding := strings.ToLower(q.Get(other)); q.Get(own) == "" && finding != "" {
		decided := slices.Contains([]events.Status{events.Breach, events.NoBreach, events.Withdrawn}, events.Status(finding))
		switch {
		case own == "outcome" && decided:
			q.Set(own, strings.ToUpper(finding))
		case own == "outcome":
			q.Set(own, treaty.Inconclusive.String())
		case decided:
			q.Set(own, finding)
		}
	}
	q.Del(other)
	request := *s.Request
	request.Query, s.Request = q, &request
}

// Events returns the list of events, newest first.
func (b *Builder) Events(r *Request) (*Page, error) {
	s := &search{Request: r, l: b.in(r.Lang), Kind: "events"}
	if f := s.filter(view.EventFilterNames, b.now()); f != nil {
		f.Corrected = true // a list must not lose an accusation in silence
		if err := cmp.Or(b.findGaps(s, f), b.listEvents(s, f)); err != nil {
			return nil, err
		}
	}
	return s.page("nav.events")
}

// findGaps keeps an empty list from passing for a quiet period.
func (b *Builder) findGaps(s *search, f *view.Filter) error {
	if f.From == 0 && f.Until == 0 {
		return nil
	}
	until := cmp.Or(f.Until, index.Never)
	unjudged, err := b.views.Unjudged(f.From, until)
	known := unjudged.Survey(b.Net.Accord, nil, f.From, until).PeriodCoverage
	if s.Gaps = report.Gaps(s.Lang, known); known.Hours == 0 {
		s.Gaps = s.Lang.Text("mistake.record")
	}
	return err
}

// listEvents reads one page.
func (b *Builder) listEvents(s *search, f *view.Filter) error {
	if before, err := strconv.ParseInt(s.Query.Get("before"), 10, 64); err == nil {
		f.Until = min(cmp.Or(f.Until, treaty.Time(before)), treaty.Time(before))
	}
	var last treaty.Time
	for day, err := range b.views.EventsByDay(s.Context, f) {
		// Older history is missing. Show the events found so far; the next page reports the gap.
		if errors.Is(err, ledger.ErrIncomplete) && len(s.Events) > 0 {
			s.Next = s.With("before", int64(last))
			return nil
		}
		if err != nil {
			return err
		}
		for _, e := range day {
			if len(s.Events) >= pageSize && e.Time < last {
				s.Next = s.With("before", int64(last))
				return nil
			}
			last, s.Events = e.Time, append(s.Events, report.LatestOf(s.Lang, s.l.accord, b.Places, &e))
		}
	}
	return nil
}

// Verdicts returns the list of verdicts, newest first.
func (b *Builder) Verdicts(r *Request) (*Page, error) {
	s := &search{Request: r, l: b.in(r.Lang), Kind: "verdicts"}
	if f := s.filter(view.FilterNames, b.now()); f != nil {
		if err := cmp.Or(b.findGaps(s, f), b.listVerdicts(s, f)); err != nil {
			return nil, err
		}
	}
	return s.page("nav.verdicts")
}

// listVerdicts reads one page. After this accord's oldest verdict, the list continues with those of earlier accords.
func (b *Builder) listVerdicts(s *search, f *view.Filter) error {
	list, err := b.views.Verdicts(s.Context, f, s.paging("before", pageSize))
	s.Verdicts, s.Next = list.Verdicts, list.Next
	if err != nil || s.Next != "" {
		return err
	}
	return b.views.EachEarlier(func(previous *view.Reader) (bool, error) {
		accord := previous.Index.Net().Digest
		paging := firstPage(pageSize)
		paging.Next = func(before uint64) string {
			return s.l.accordLink(accord, link("verdicts?"+s.Filter, "before", before))
		}
		list, err := previous.Verdicts(s.Context, f, paging)
		if s.Next = list.Next; len(list.Verdicts) > 0 {
			s.Earlier = append(s.Earlier, earlierList[view.Verdict]{accord, list.Verdicts})
		}
		return s.Next == "", err
	})
}

type menu struct {
	Name, Label, Chosen, Problem string
	Options                      [][2]string // value and text
}

// Menu returns the choices for a parameter.
func (s *search) Menu(name, label string) menu {
	m := menu{Name: name, Label: s.l.Text(label), Chosen: s.Query.Get(name), Problem: s.Problems[name]}
	add := func(codes ...string) {
		for _, code := range codes {
			m.Options = append(m.Options, [2]string{code, s.l.Text(name + "." + code)})
		}
	}
	switch name {
	case "outcome":
		add("BREACH", "NO_BREACH", "INCONCLUSIVE", "WITHDRAWN")
	case "basis":
		add("measured", "presumed", "inquiry")
	case "kind":
		add(report.Kinds...)
	case "status":
		for _, status := range events.Statuses {
			add(string(status))
		}
	case "clause":
		for _, c := range s.l.accord.Clauses {
			m.Options = append(m.Options, [2]string{string(c.ID), string(c.ID) + " " + c.Text})
		}
	case "origin":
		m.Options = append(s.Menu("party", label).Options, [2]string{string(events.Outside), s.l.Text("flight.from.outside")})
	case "party":
		for _, p := range s.l.accord.Parties {
			m.Options = append(m.Options, [2]string{string(p.Code), p.Name})
		}
	}
	return m
}

// Menus returns the menus of the filter.
func (s *search) Menus() []menu {
	return []menu{
		s.Menu(map[string]string{"events": "status", "verdicts": "outcome"}[s.Kind], "filter.outcome"),
		s.Menu("party", "filter.party"), s.Menu("basis", "basis"), s.Menu("origin", "flight.from"),
		s.Menu("clause", "filter.clause"),
	}
}
