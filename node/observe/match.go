package observe

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"time"

	"truceline/node/observe/report"
	"truceline/treaty"
)

// MatchView is the answer to one allegation.
type MatchView struct {
	Exercise bool          `json:"exercise"`
	Result   report.Result `json:"result"`
	Verdict  treaty.Hash   `json:"verdict,omitzero"`
	Km       float64       `json:"km,omitempty"`
	InRange  treaty.Hash   `json:"fire_in_range,omitzero"`
	// Hours is in how many hours of that day such fire would have been found there; nil: the nations claim nothing.
	Hours *int `json:"covered_hours,omitempty"`
}

func (s *Server) match(w http.ResponseWriter, r *http.Request) {
	a, err := s.allegationOf(r.URL.Query())
	if err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	size, accord := s.indexed.Load(), s.cfg.Net.Accord
	const most = 20_000 // more than a day has
	indexes, err := s.matching(&Filter{From: a.From.Add(-report.MatchTime), Until: a.Until.Add(report.MatchTime + 1)}, size, most)
	var standing []report.Judged
	for _, i := range indexes {
		var j report.Judged
		var by replacement
		if j.ID, j.Verdict, err = s.verdictAt(i); err == nil {
			by, err = s.replacementOf(j.ID)
		}
		if err != nil {
			break
		}
		if by.verdict == nil {
			standing = append(standing, j)
		}
	}
	classes, errCovered := s.covered(treaty.DayOf(a.From), size)
	if err := errors.Join(err, errCovered); err != nil {
		s.internal(w, err)
		return
	}
	slices.SortFunc(standing, func(x, y report.Judged) int { return cmp.Compare(x.Verdict.Time, y.Verdict.Time) })
	found := report.Match(a, standing, report.MatchKm, report.MatchTime)
	out := MatchView{
		Exercise: accord.Exercise, Result: found.Result, Verdict: found.ID, Km: math.Round(found.Km*10) / 10, InRange: found.InRange,
	}
	classes = slices.DeleteFunc(classes, func(c CoveredClassView) bool { return c.Nations == 0 })
	if hours, ok := report.CoveredHours(accord, a, classesOf(classes)); ok {
		out.Hours = &hours
	}
	s.json(w, http.StatusOK, out)
}

func (s *Server) allegationOf(q url.Values) (a *report.Allegation, err error) {
	a = &report.Allegation{Kind: q.Get("kind"), Accused: treaty.Party(q.Get("party"))}
	if a.From, a.Until, err = parseMoment(q.Get("time")); err != nil {
		return nil, fmt.Errorf("time: %w", err)
	}
	if a.Until > a.From {
		a.Until = a.Until.Add(-time.Nanosecond)
	}
	accord := s.cfg.Net.Accord
	if a.Accused != "" && accord.Party(a.Accused) < 0 {
		return nil, fmt.Errorf("the accord has no party %q; /v1/network lists them", a.Accused)
	}
	if a.Kind != "" && !slices.Contains(report.Kinds, a.Kind) {
		return nil, fmt.Errorf("kind is %q: use one of %v", a.Kind, report.Kinds)
	}
	if n, err := parsePlaces(q.Get("place"), "LATITUDE,LONGITUDE", 90, 180); err == nil {
		a.Places = []treaty.Position{{LatE7: int64(n[0] * 1e7), LonE7: int64(n[1] * 1e7)}}
		return a, nil
	}
	a.Places, err = report.PlacesNamed(accord, s.cfg.Places, q.Get("place"), a.From)
	return a, err
}
