package view

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/url"
	"slices"
	"time"

	"truceline/internal/events"
	"truceline/internal/gazetteer"
	"truceline/node/observe/match"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// Match is the answer to an allegation.
type Match struct {
	Exercise bool         `json:"exercise"`
	Result   match.Result `json:"result"`
	Verdict  treaty.Hash  `json:"verdict,omitzero"`
	Km       float64      `json:"km,omitempty"`
	InRange  treaty.Hash  `json:"fire_in_range,omitzero"`
	// Hours counts the hours of the alleged day in which such fire would have been detected at the place. It is nil if
	// the nations claim no coverage there.
	Hours *int `json:"covered_hours,omitempty"`
	// Places are the settlements that the alleged name may mean. Notes lists, in English, the assumptions made in
	// choosing them.
	Places []string     `json:"places,omitempty"`
	Notes  []string     `json:"notes,omitempty"`
	Caveat match.Caveat `json:"caveat,omitempty"`
	// Unsourced is true if Verdict has lost its sources.
	Unsourced bool `json:"unsourced,omitempty"`
}

// Allegation is a parsed allegation, with the assumptions made about its place.
type Allegation struct {
	match.Allegation
	Notes []string
}

// Match compares an allegation with the verdicts that are not superseded.
func (r *Reader) Match(a *Allegation) (Match, error) {
	size, rules := r.Index.Indexed(), match.New(r.Index.Net())
	first, last := rules.Period(&a.Allegation)
	judged, errJudged := r.Judged(first, last+1, size)
	classes, errCovered := r.CoveredClasses(treaty.DayOf(a.From), size)
	if err := errors.Join(errJudged, errCovered); err != nil {
		return Match{}, err
	}
	slices.SortStableFunc(judged, func(x, y events.Judged) int { return cmp.Compare(x.Verdict.Time, y.Verdict.Time) })
	found := rules.Answer(&a.Allegation, judged)
	out := Match{
		Exercise: r.Accord().Exercise, Result: found.Result, Verdict: found.ID, Km: math.Round(found.Km*10) / 10,
		InRange: found.Fire, Places: a.Names(), Notes: a.Notes, Caveat: found.Caveat,
	}
	if found.Verdict != nil {
		var err error
		if out.Unsourced, err = r.unsourced(found.ID, found.Verdict); err != nil {
			return out, err
		}
	}
	classes = slices.DeleteFunc(classes, func(c CoveredClass) bool { return c.Nations == 0 })
	if hours, ok := rules.CoveredHours(&a.Allegation, ReportClasses(classes)); ok {
		out.Hours = &hours
	}
	return out, nil
}

// ParseAllegation parses the query parameters "time", "place", "kind" and "party".
func ParseAllegation(accord *treaty.Accord, places *gazetteer.List, q url.Values) (a *Allegation, err error) {
	a = new(Allegation)
	a.Accused = treaty.Party(q.Get("party"))
	a.From, a.Until, err = parsePeriod(q.Get("time"))
	if err != nil {
		return nil, fmt.Errorf("time: %w", err)
	}
	if a.Until > a.From {
		a.Until = a.Until.Add(-time.Nanosecond)
	}
	if err := CheckFilter(accord, &Filter{Party: a.Accused}); err != nil {
		return nil, err
	}
	if kind := q.Get("kind"); slices.Contains(report.Kinds, kind) {
		a.Kinds = []string{kind}
	} else if kind != "" {
		return nil, fmt.Errorf("kind is %q: use one of %v", kind, report.Kinds)
	}
	if n, err := parseNumbers(q.Get("place"), "LATITUDE,LONGITUDE", 90, 180); err == nil {
		a.Places = []match.Place{{Position: treaty.Position{LatE7: int64(n[0] * 1e7), LonE7: int64(n[1] * 1e7)}}}
		return a, nil
	}
	a.Places, a.Notes, err = match.Resolve(accord, places, match.Address{Name: q.Get("place")}, a.From)
	return a, err
}
