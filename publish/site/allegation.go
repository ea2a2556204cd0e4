package site

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"truceline/publish/events"
	"truceline/publish/match"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// Allegation returns the form for an allegation, with the answer.
func (b *Builder) Allegation(r *Request) (*Page, error) {
	s, q := &search{Request: r, l: b.in(r.Lang), Kind: "allegation"}, withoutEmpty(r.Query)
	if !q.Has("place") {
		return s.page("match.title")
	}
	q.Set("time", strings.TrimSuffix(q.Get("day")+"T"+q.Get("time")+"Z", "TZ"))
	alleged, err := view.ParseAllegation(b.views.Accord(), b.Places, q)
	if err != nil {
		wrong, _ := errors.AsType[view.FieldError](err)
		switch _, errDay := report.ParseDay(q.Get("day")); {
		case errDay != nil:
			s.refuse("day", "mistake.date")
		case wrong.Field == "time":
			s.refuse("time", "mistake.time")
		case wrong.Field != "place":
			s.refuse(wrong.Field, "mistake.choice")
		default:
			s.refuse("place", "filter.noplace")
		}
		return s.page("match.title")
	}
	answer, err := b.views.Match(r.Context, alleged)
	if err != nil {
		return nil, err
	}
	if s.Match = &answer; answer.Result == match.Ambiguous {
		s.offer(alleged.Places, func(lat, lon float64) string {
			return s.With("place", fmt.Sprintf("%.4f, %.4f", lat, lon))
		})
	}
	for _, p := range alleged.Places {
		if p.Name != "" {
			s.Compared = append(s.Compared, report.NamesakeName(r.Lang, b.Places, p.Position))
		}
	}
	for _, note := range alleged.Notes {
		s.Notes = append(s.Notes, report.Capital(note.Text(r.Lang))+".")
	}
	s.Corrections = slices.Clone(answer.Corrections)
	for _, id := range []treaty.Hash{answer.Event, answer.Nearby} {
		if id.IsZero() {
			continue
		}
		e, err := b.views.EventOf(id)
		if err != nil {
			return nil, err
		}
		if shown := report.LatestOf(r.Lang, s.l.accord, b.Places, &e); id == answer.Event {
			s.Events = append(s.Events, shown)
			s.Corrections = slices.DeleteFunc(s.Corrections, func(c events.Correction) bool {
				return slices.Contains(e.Corrections, c)
			})
		} else {
			s.Nearby = &shown
		}
	}
	return s.page("match.title")
}

// Result states the answer to the allegation.
func (s *search) Result() string {
	if s.Match.Caveat == match.Unrecorded {
		return ""
	}
	key := map[match.Result]string{
		match.Confirmed: "match.confirmed", match.Presumed: "match.presumed", match.Probable: "match.probable",
		match.Undecided: "match.undecided", match.OtherParty: "match.other", match.ProbablyOther: "match.other.probable",
		match.FiredFrom: "match.fired", match.NotFound: "match.none", match.Ambiguous: "match.ambiguous",
	}[s.Match.Result]
	if s.Match.Km > match.SamePlaceKm {
		key += ".away"
	}
	return s.l.say(key, "party", s.l.party(s.Match.Party), "km", report.Kilometres(s.l.Catalogue, s.Match.Km))
}

// Coverage states the gaps in the alleged period, or else for how many hours of the day the alleged kind of fire would
// have been detected at the alleged place.
func (s *search) Coverage() string {
	switch gaps := report.Gaps(s.l.Catalogue, s.Match.PeriodCoverage); {
	case gaps != "":
		return gaps
	case s.Match.Covered == nil:
		return s.l.Text("match.uncovered")
	}
	return s.l.say("match.covered", "hours", *s.Match.Covered)
}
