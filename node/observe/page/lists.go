package page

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
	"truceline/internal/events"
	"truceline/node/internal/index"
	"truceline/node/observe/report"
	"truceline/node/observe/view"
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
	l       *locale
	Kind    string // the page's kind of search: "events", "verdicts" or "allegation"
	Problem error
	// Filter is the search as a URL query for the API, with the place name converted to coordinates. Area describes
	// that place.
	Filter, Area string
	Namesakes    []namedPath
	Next         string

	Events   []report.Latest
	Verdicts []view.Verdict
	Earlier  []earlierList[view.Verdict]
	Match    *view.Match
	Nearby   *report.Latest // see view.Match
}

func (s *search) page(title string) (*Page, error) {
	p := Page{Title: s.l.Text(title), Section: "events", Invalid: s.Problem != nil}
	p.Live = !p.Invalid && s.Kind != "allegation"
	return s.l.page(p, s.Kind, s)
}

// filter parses the search form. It returns nil if the reader must correct the form, or must choose among several
// places of the same name.
func (s *search) filter(names []string, now treaty.Time) *view.Filter {
	q, l := withoutEmpty(s.Query), s.l
	if q.Has("place") {
		alleged, err := view.ParseAllegation(l.accord, l.site.Places, url.Values{
			"place": q["place"], "time": {max(now, l.accord.Founded).Date()},
		})
		if err != nil {
			s.Problem = errors.New(l.Text("filter.noplace"))
			return nil
		}
		if len(alleged.Places) > 1 {
			for _, p := range alleged.Places {
				s.Namesakes = append(s.Namesakes, namedPath{p.Name, link(s.With("place", ""), "near", near(p.Position.Degrees()))})
			}
			return nil
		}
		q.Set("near", near(alleged.Places[0].Position.Degrees()))
	}
	maps.DeleteFunc(q, func(name string, _ []string) bool { return !slices.Contains(names, name) })
	f, err := view.ParseEventFilter(q)
	s.Filter, s.Problem = q.Encode(), errors.Join(err, view.CheckFilter(l.accord, &f))
	switch {
	case s.Problem != nil:
		return nil
	case f.Near != nil:
		centre := treaty.Position{LatE7: int64(f.Near.Lat * 1e7), LonE7: int64(f.Near.Lon * 1e7)}
		s.Area = l.say("filter.near", "km", f.Near.Km, "place", report.FullPlaceName(l.Words, l.site.Places, centre))
	case f.Box != nil:
		s.Area = l.Text("filter.box")
	}
	return &f
}

// Events returns the list of events, newest first.
func (b *Builder) Events(r *Request) (*Page, error) {
	s := &search{Request: r, l: b.in(r.Lang), Kind: "events"}
	if f := s.filter(view.EventFilterNames, b.now()); f != nil {
		if err := b.listEvents(s, f); err != nil {
			return nil, err
		}
	}
	return s.page("nav.events")
}

// listEvents reads one page. It stops after a month even if the page is not full, so that a search for a quiet
// village does not read years of verdicts.
func (b *Builder) listEvents(s *search, f *view.Filter) error {
	const maxDays = 31
	if before, err := strconv.ParseInt(s.Query.Get("before"), 10, 64); err == nil {
		f.Until = min(cmp.Or(f.Until, treaty.Time(before)), treaty.Time(before))
	}
	days, last := 0, treaty.Time(0)
	for day, err := range b.views.EventsByDay(&view.Filter{From: f.From, Until: f.Until}) {
		// Older history is missing. Show the events found so far; the next page reports the gap.
		if errors.Is(err, ledger.ErrIncomplete) && len(s.Events) > 0 {
			s.Next = s.With("before", int64(last))
			return nil
		}
		if err != nil {
			return err
		}
		days++
		for _, e := range day {
			matches := f.MatchesEvent(&e)
			if (matches && len(s.Events) >= pageSize || days > maxDays) && e.Time < last {
				s.Next = s.With("before", int64(last))
				return nil
			}
			last = e.Time
			if matches {
				s.Events = append(s.Events, report.LatestOf(s.Lang, s.l.accord, b.Places, &e))
			}
		}
	}
	return nil
}

// Verdicts returns the list of verdicts, newest first.
func (b *Builder) Verdicts(r *Request) (*Page, error) {
	s := &search{Request: r, l: b.in(r.Lang), Kind: "verdicts"}
	if f := s.filter(view.FilterNames, b.now()); f != nil {
		if err := b.listVerdicts(s, f); err != nil {
			return nil, err
		}
	}
	return s.page("nav.verdicts")
}

// listVerdicts reads one page. After this accord's oldest verdict, the list continues with those of earlier accords.
func (b *Builder) listVerdicts(s *search, f *view.Filter) error {
	list, err := b.views.Verdicts(f, s.paging("before", pageSize))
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
		list, err := previous.Verdicts(f, paging)
		if s.Next = list.Next; len(list.Verdicts) > 0 {
			s.Earlier = append(s.Earlier, earlierList[view.Verdict]{accord, list.Verdicts})
		}
		return s.Next == "", err
	})
}

type menu struct {
	Name, Label, Chosen string
	Options             [][2]string // value and text
}

// Menu returns the choices for a parameter.
func (s *search) Menu(name, label string) menu {
	m := menu{Name: name, Label: s.l.Text(label), Chosen: s.Query.Get(name)}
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
