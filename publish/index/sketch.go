package index

import (
	"slices"

	"truceline/publish/events"
	"truceline/treaty"
)

// A Sketch holds what a Filter and the totals need of an event, so that neither has to decode its verdicts.
type Sketch struct {
	_       struct{} `cbor:",toarray"`
	Outline events.Outline
	Lead    finding
	Members []spot
	// See events.Background.
	Former, Fallen []formerFinding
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
	if at := e.HarmAt; at != nil {
		s.Members = append(s.Members, spot{LatE7: int32(at.LatE7), LonE7: int32(at.LonE7)})
	}
	s.Former, s.Fallen = formerFindings(e.Background.Former), formerFindings(e.Background.Fallen)
	return s
}

func formerFindings(verdicts []*treaty.Verdict) (list []formerFinding) {
	for _, v := range verdicts {
		list = append(list, formerFinding{Finding: findingOf(v, events.StatusOf(v)), Spot: spotOf(v)})
	}
	return list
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
// A withdrawal accuses nobody, so a filter for withdrawals applies its other fields to the withdrawn breaches too.
func (f *Filter) MatchesSketch(s *Sketch) bool {
	if !f.inPeriod(s.Outline.Time) || s.Outline.Last < f.Reaches || f.OnlyCorrected && len(s.Fallen) == 0 {
		return false
	}
	inPlace := func(p spot) bool { return f.inPlace(p.LatE7, p.LonE7) }
	hasClause := func(p spot) bool { return f.hasClause(p.Clause) }
	if f.matchesFinding(&s.Lead) && slices.ContainsFunc(s.Members, hasClause) && slices.ContainsFunc(s.Members, inPlace) {
		return true
	}
	accusation := *f
	matched := func(v formerFinding) bool {
		return accusation.matchesFinding(&v.Finding) && hasClause(v.Spot) &&
			(inPlace(v.Spot) || slices.ContainsFunc(s.Members, inPlace))
	}
	withdrawals := s.Lead.Withdrawn && (f.Withdrawn && f.Status == "" || f.Status == events.Withdrawn) && f.Outcome == 0
	if withdrawals {
		accusation.Withdrawn, accusation.Status = false, ""
	}
	return f.Former && slices.ContainsFunc(s.Former, matched) ||
		(f.Former || f.Corrected || withdrawals) && slices.ContainsFunc(s.Fallen, matched)
}

// Places holds the latitude and longitude of each verdict of a day's events, so that a search can skip the day.
type Places []int32

// PlacesOf returns the places of some events.
func PlacesOf(list []events.Event) (places Places) {
	for i := range list {
		s := SketchOf(&list[i])
		for _, v := range slices.Concat(s.Former, s.Fallen) {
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
