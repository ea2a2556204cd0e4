package index

import (
	"slices"

	"truceline/internal/events"
	"truceline/treaty"
)

// A Sketch holds what a Filter and the totals need of an event, so that neither has to decode its verdicts.
type Sketch struct {
	_       struct{} `cbor:",toarray"`
	Outline events.Outline
	Lead    finding
	Members []spot
	Former  []formerFinding // see events.Background
}

// finding holds what a Filter tests of a verdict, apart from its time, place and clause.
type finding struct {
	_             struct{} `cbor:",toarray"`
	Status        events.Status
	Outcome       treaty.Finding
	Withdrawn     bool
	Party, Origin treaty.Party
	Basis         treaty.Basis
}

type spot struct {
	_            struct{} `cbor:",toarray"`
	LatE7, LonE7 int32
	Clause       treaty.ClauseID
}

type formerFinding struct {
	_       struct{} `cbor:",toarray"`
	Finding finding
	Spot    spot
}

func findingOf(v *treaty.Verdict, status events.Status) finding {
	return finding{
		Status: status, Outcome: v.Outcome, Withdrawn: v.Withdrawn, Party: v.Party, Origin: events.OriginOf(v),
		Basis: v.Basis,
	}
}

func spotOf(v *treaty.Verdict) spot {
	return spot{LatE7: int32(v.Position.LatE7), LonE7: int32(v.Position.LonE7), Clause: v.Clause}
}

// SketchOf returns the sketch of an event.
func SketchOf(e *events.Event) Sketch {
	s := Sketch{Outline: e.Outline(), Lead: findingOf(e.LeadVerdict(), e.Status), Members: make([]spot, len(e.Members))}
	for i := range e.Members {
		s.Members[i] = spotOf(e.Members[i].Verdict)
	}
	for _, v := range slices.Concat(e.Background.Former, e.Background.Fallen) {
		s.Former = append(s.Former, formerFinding{Finding: findingOf(v, events.StatusOf(v)), Spot: spotOf(v)})
	}
	return s
}

// MatchesEvent reports whether f selects e.
func (f *Filter) MatchesEvent(e *events.Event) bool {
	if !f.inPeriod(e.Time) || e.Last < f.Reaches {
		return false
	}
	return f.IsPeriodOnly() || f.MatchesSketch(new(SketchOf(e)))
}

// MatchesSketch reports whether f selects an event. The period must contain the event's start. The place and the clause
// must each match one of its verdicts. The other fields must match its lead verdict, the one that represents the event.
func (f *Filter) MatchesSketch(s *Sketch) bool {
	if !f.inPeriod(s.Outline.Time) || s.Outline.Last < f.Reaches {
		return false
	}
	inPlace := func(p spot) bool { return f.inPlace(p.LatE7, p.LonE7) }
	hasClause := func(p spot) bool { return f.hasClause(p.Clause) }
	if f.matchesFinding(&s.Lead) && slices.ContainsFunc(s.Members, hasClause) && slices.ContainsFunc(s.Members, inPlace) {
		return true
	}
	return f.Former && slices.ContainsFunc(s.Former, func(v formerFinding) bool {
		return f.matchesFinding(&v.Finding) && hasClause(v.Spot) &&
			(inPlace(v.Spot) || slices.ContainsFunc(s.Members, inPlace))
	})
}

// Places holds the latitude and longitude of each verdict of a day's events, so that a search can skip the day.
type Places []int32

// PlacesOf returns the places of some events.
func PlacesOf(list []events.Event) (places Places) {
	for i := range list {
		s := SketchOf(&list[i])
		for _, v := range s.Former {
			s.Members = append(s.Members, v.Spot)
		}
		for _, p := range slices.Compact(s.Members) {
			places = append(places, p.LatE7, p.LonE7)
		}
	}
	return places
}

// MatchesAnyPlace reports whether one of the places lies in f's area.
func (f *Filter) MatchesAnyPlace(places Places) bool {
	for i := 0; i+1 < len(places); i += 2 {
		if f.inPlace(places[i], places[i+1]) {
			return true
		}
	}
	return false
}
