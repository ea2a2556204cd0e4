package view

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/url"
	"slices"
	"time"

	"truceline/internal/gazetteer"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// Match is the answer to an allegation.
type Match struct {
	Exercise bool          `json:"exercise"`
	Result   report.Result `json:"result"`
	Verdict  treaty.Hash   `json:"verdict,omitzero"`
	Km       float64       `json:"km,omitempty"`
	InRange  treaty.Hash   `json:"fire_in_range,omitzero"`
	// Hours counts that day's hours in which such fire would have been detected there. It is nil without any claim.
	Hours *int `json:"covered_hours,omitempty"`
}

// Match compares an allegation with the verdicts that are not superseded.
func (r *Reader) Match(a *report.Allegation) (Match, error) {
	size := r.Index.Indexed()
	judged, errJudged := r.Judged(a.From.Add(-report.MatchTime), a.Until.Add(report.MatchTime+1), size)
	classes, errCovered := r.CoveredClasses(treaty.DayOf(a.From), size)
	if err := errors.Join(errJudged, errCovered); err != nil {
		return Match{}, err
	}
	slices.SortFunc(judged, func(x, y report.Judged) int { return cmp.Compare(x.Verdict.Time, y.Verdict.Time) })
	found := report.Match(a, judged, report.MatchKm, report.MatchTime)
	out := Match{
		Exercise: r.Accord().Exercise, Result: found.Result, Verdict: found.ID, Km: math.Round(found.Km*10) / 10,
		InRange: found.InRange,
	}
	classes = slices.DeleteFunc(classes, func(c CoveredClass) bool { return c.Nations == 0 })
	if hours, ok := report.CoveredHours(r.Accord(), a, ReportClasses(classes)); ok {
		out.Hours = &hours
	}
	return out, nil
}

// ParseAllegation parses the parameters time, place, kind and party.
func ParseAllegation(accord *treaty.Accord, places *gazetteer.List, q url.Values) (a *report.Allegation, err error) {
	a = &report.Allegation{Kind: q.Get("kind"), Accused: treaty.Party(q.Get("party"))}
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
	if a.Kind != "" && !slices.Contains(report.Kinds, a.Kind) {
		return nil, fmt.Errorf("kind is %q: use one of %v", a.Kind, report.Kinds)
	}
	if n, err := parseNumbers(q.Get("place"), "LATITUDE,LONGITUDE", 90, 180); err == nil {
		a.Places = []treaty.Position{{LatE7: int64(n[0] * 1e7), LonE7: int64(n[1] * 1e7)}}
		return a, nil
	}
	a.Places, err = report.PlacesNamed(accord, places, q.Get("place"), a.From)
	return a, err
}
