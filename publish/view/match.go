package view

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/url"
	"slices"
	"time"

	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/match"
	"truceline/publish/report"
	"truceline/sensorio/observer"
	"truceline/treaty"
)

// Match is the answer to an allegation.
type Match struct {
	Exercise bool         `json:"exercise"`
	Result   match.Result `json:"result"`
	Verdict  treaty.Hash  `json:"verdict,omitzero"`
	Km       float64      `json:"km,omitempty"`
	// Event is the main verdict of Verdict's event, and Party and Size are the event's. Fire is that main verdict too,
	// if it is a breach to which only time and place link the hit.
	Event treaty.Hash  `json:"event,omitzero"`
	Party treaty.Party `json:"party,omitempty"`
	Size  events.Size  `json:"size,omitzero"`
	Fire  treaty.Hash  `json:"fire_in_range,omitzero"`
	// Nearby is the main verdict of an event that would support the allegation if its time were a local one.
	Nearby treaty.Hash `json:"event_at_other_time,omitzero"`
	// PeriodCoverage says how much of the alleged period was monitored.
	events.PeriodCoverage
	// Covered counts the hours of the alleged day in which such fire would have been detected at the place. It is nil if
	// the nations claim no coverage there.
	Covered *int `json:"covered_hours,omitempty"`
	// Places are the settlements that the alleged name may mean. Notes lists, in English, the assumptions made in
	// choosing them.
	Places []string     `json:"places,omitempty"`
	Notes  []string     `json:"notes,omitempty"`
	Caveat match.Caveat `json:"caveat,omitempty"`
	// Corrections are those of the events at the alleged place and time.
	Corrections []events.Correction `json:"corrections,omitempty"`
	// Unsourced is true if Verdict has lost its sources.
	Unsourced bool `json:"unsourced,omitempty"`
}

// Allegation is a parsed allegation, with the assumptions made about its place.
type Allegation struct {
	match.Allegation
	Notes []match.Note
}

// zoneSlack is how far a local time that is mistaken for UTC may be off.
const zoneSlack = 12 * time.Hour

// Match compares an allegation with the events.
func (r *Reader) Match(ctx context.Context, a *Allegation) (Match, error) {
	rules := match.New(r.Index.Net())
	answer := func() (match.Answer, error) {
		first, last := rules.Period(&a.Allegation)
		f, err := r.Reaching(&Filter{From: first, Until: last + 1})
		if err != nil {
			return match.Answer{}, err
		}
		list, err := r.Events(ctx, f)
		return rules.Answer(&a.Allegation, list), err
	}
	found, errFound := answer()
	unjudged, errUnjudged := r.Unjudged(a.From, a.Until+1)
	classes, errCovered := r.CoveredClasses(treaty.DayOf(a.From), r.Index.Indexed())
	if err := cmp.Or(errFound, errUnjudged, errCovered); err != nil {
		return Match{}, err
	}
	out := Match{
		Exercise: r.Accord().Exercise, Result: found.Result, Verdict: found.ID, Km: math.Round(found.Km*10) / 10,
		Fire: found.Fire(), Places: a.Names(), Notes: match.English(a.Notes), Caveat: found.Caveat,
		Corrections:    found.Corrections,
		PeriodCoverage: unjudged.Survey(r.Accord(), nil, a.From, a.Until+1).PeriodCoverage,
	}
	if e := found.Event; e != nil {
		out.Event, out.Party, out.Size, out.Unsourced = e.Lead, e.Party, e.Size, e.Unsourced()
	} else if out.Hours == 0 && found.Result == match.NotFound {
		out.Caveat = match.Unrecorded
	}
	if !found.Result.Supports() {
		rules.Slack = zoneSlack
		// A node that lacks the neighbouring day can still answer for the alleged one.
		if other, err := answer(); err == nil && other.Result.Supports() {
			out.Nearby = other.Event.Lead
		}
	}
	classes = slices.DeleteFunc(classes, func(c CoveredClass) bool { return c.Nations == 0 })
	if hours, ok := rules.CoveredHours(&a.Allegation, ReportClasses(classes)); ok {
		out.Covered = &hours
	}
	return out, nil
}

// A FieldError is a mistake in one parameter of an allegation.
type FieldError struct {
	Field string
	error
}

// ParseAllegation parses the query parameters "time", "place", "kind" and "party". Its errors are FieldErrors.
func ParseAllegation(accord *treaty.Accord, places *gazetteer.List, q url.Values) (a *Allegation, err error) {
	a = new(Allegation)
	a.Accused = treaty.Party(q.Get("party"))
	a.From, a.Until, err = parsePeriod(q.Get("time"))
	if err != nil {
		return nil, FieldError{"time", fmt.Errorf("time: %w", err)}
	}
	if a.Until > a.From {
		a.Until = a.Until.Add(-time.Nanosecond)
	}
	if err := CheckFilter(accord, &Filter{Party: a.Accused}); err != nil {
		return nil, FieldError{"party", err}
	}
	if kind := q.Get("kind"); slices.Contains(report.Kinds, kind) {
		a.Kinds = []string{kind}
	} else if kind != "" {
		return nil, FieldError{"kind", fmt.Errorf("kind is %q: use one of %v", kind, report.Kinds)}
	}
	if a.Places, a.Notes, err = ParsePlace(accord, places, q.Get("place"), a.From); err != nil {
		return nil, FieldError{"place", err}
	}
	return a, nil
}

// ParsePlace parses coordinates, or resolves an address as match.Resolve does.
func ParsePlace(
	a *treaty.Accord, places *gazetteer.List, text string, at treaty.Time,
) ([]match.Place, []match.Note, error) {
	if position, ok := parseCoordinates(text); ok {
		return []match.Place{{Position: position}}, nil, nil
	}
	return match.Resolve(a, places, match.Address{Name: text}, at)
}

// parseCoordinates accepts the numbers of the filter "near", and every notation that a list of allegations may use.
func parseCoordinates(text string) (treaty.Position, bool) {
	if n, err := parseNumbers(text, "LATITUDE,LONGITUDE", 90, 180); err == nil {
		return treaty.Position{LatE7: int64(n[0] * 1e7), LonE7: int64(n[1] * 1e7)}, true
	}
	position, err := observer.ParsePlace(text)
	return position, err == nil
}

// LoadPlaceNames loads what ParsePlace needs for a text. That takes about a second, once in a process.
func LoadPlaceNames(places *gazetteer.List, text string) {
	if _, ok := parseCoordinates(text); !ok {
		places.Named(text)
		places.Similar(text)
	}
}
