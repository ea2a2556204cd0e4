package search

import (
	"slices"
	"sort"
	"time"

	"truceline/attribution"
	"truceline/internal/memo"
	"truceline/treaty"
)

// A Period is the unit of time of the second search, which looks for the breaches that lying watchers have hidden from
// the first. Periods are numbered from 1970, so that all nodes use the same.
type Period int64

// PeriodLength lets a whole period reach its last look well before its start leaves the live search.
const PeriodLength = 30 * time.Second

// PeriodOf returns the period that contains t.
func PeriodOf(t treaty.Time) Period { return Period(t / treaty.Time(PeriodLength)) }

// Begins returns the start of the period.
func (p Period) Begins() treaty.Time { return treaty.Time(p) * treaty.Time(PeriodLength) }

// Due returns the time up to which the evidence must have been searched before the period's second search.
func (p Period) Due() treaty.Time { return (p + 1).Begins().Add(LastLookAge) }

// Reaches reports whether the period's second search may find an event at time t.
func (p Period) Reaches(t treaty.Time) bool {
	return t >= p.Begins().Add(-SoundTravel) && t < (p+2).Begins()
}

// HasMeasurements reports whether a snapshot holds any measurement that the period's second search could use as a lead.
func (p Period) HasMeasurements(in *Snapshot) bool {
	first := sort.Search(len(in.Evidence), func(i int) bool { return in.Evidence[i].Detection.Time.Value >= p.Begins() })
	i := slices.IndexFunc(in.Evidence[first:], func(e attribution.Evidence) bool { return e.Detection.Status == nil })
	return i >= 0 && in.Evidence[first+i].Detection.Time.Value < (p+1).Begins().Add(SoundTravel)
}

// SecondSearch is the second search of one period. Its areas are searched separately, so that none waits for another.
// It is safe for concurrent use.
type SecondSearch struct {
	Period   Period
	searcher *Searcher
	in       *Snapshot
	all      []attribution.Event
	prepared func() *prepared // outlasts the searcher's own cache
}

// SecondGrounds holds the inputs of a second search that come from the ledger.
type SecondGrounds struct {
	Facts *treaty.LedgerFacts
	// Breaches lists those around the period that have their verdicts.
	Breaches []*treaty.Assessment
}

// Second returns the second search of a period. `all` must be the Result.All that Find returned for the same snapshot.
func (s *Searcher) Second(in Snapshot, all []attribution.Event, p Period) *SecondSearch {
	return &SecondSearch{p, s, &in, all, memo.Once(func() *prepared { return s.prepare(&in) })}
}

// Areas returns the areas that need a search.
func (s *SecondSearch) Areas(g SecondGrounds) []treaty.Area {
	if s.searcher.Model != nil || !s.Period.HasMeasurements(s.in) {
		return nil
	}
	return runSecond(s, g, nil, (*attribution.Prepared).SuspectedAreas)
}

// Find searches one of the Areas. Each event of the result is a new BREACH, which [Searcher.Assess] must still confirm
// on the grounds of its own time.
func (s *SecondSearch) Find(area treaty.Area, g SecondGrounds) []attribution.Event {
	return runSecond(s, g, &area, (*attribution.Prepared).SearchAgain)
}

// runSecond runs one step of a second search, unless its result is cached.
func runSecond[T any](
	s *SecondSearch, g SecondGrounds, area *treaty.Area,
	step func(*attribution.Prepared, attribution.SecondSearch, attribution.Context) T,
) T {
	p := s.Period
	inputs := &assessmentInputs{&attribution.Event{Time: p.Begins()}, g.Facts, LastLook, s.in.Omitted, area}
	for _, b := range g.Breaches {
		inputs.event.Members = slices.AppendSeq(inputs.event.Members, b.Cites.All())
	}
	slices.SortFunc(inputs.event.Members, treaty.Ref.Compare)
	return cached(s.searcher, s.in, history{s.all, p.Due()}, inputs, func() T {
		shared := s.prepared()
		return step(shared.Analysis.(*attribution.Prepared), attribution.SecondSearch{
			From: p.Begins(), Until: (p + 1).Begins(), Area: area, Breaches: g.Breaches, Facts: g.Facts,
		}, attribution.Context{Events: s.all, Omitted: s.in.Omitted, Memo: &shared.memo})
	})
}

// Merge returns the events of first and of second searches, in time order. An event of a second search replaces those
// of the first that have its detections, so that every incident is about one event.
func Merge(first, second []attribution.Event) []attribution.Event {
	merged := slices.Clone(first)
	for _, e := range second {
		cites := treaty.NewCites(e.Members)
		merged = append(slices.DeleteFunc(merged, func(o attribution.Event) bool {
			return o.Act == e.Act && Overlaps(&o, cites)
		}), e)
	}
	slices.SortStableFunc(merged, func(a, b attribution.Event) int { return int(a.Time.Sub(b.Time)) })
	return merged
}
