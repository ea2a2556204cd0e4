package search

import (
	"slices"
	"sort"
	"time"

	"truceline/attribution"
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

// FindAgain runs the second search of a period. `all` must be the Result.All that Find returned for the same snapshot.
// `breaches` lists those around the period that have their verdicts. Each event of the result is a new BREACH, which
// [Searcher.Assess] must still confirm on the grounds of its own time.
func (s *Searcher) FindAgain(
	in *Snapshot, all []attribution.Event, p Period, docket *treaty.Docket, breaches []*treaty.Assessment,
) []attribution.Event {
	if s.Model != nil || !p.HasMeasurements(in) {
		return nil
	}
	inputs := &assessmentInputs{&attribution.Event{Time: p.Begins()}, docket, LastLook, in.Omitted}
	for _, b := range breaches {
		inputs.event.Members = slices.AppendSeq(inputs.event.Members, b.Cites.All())
	}
	slices.SortFunc(inputs.event.Members, treaty.Ref.Compare)
	return cached(s, in, history{all, p.Due()}, inputs, func() []attribution.Event {
		shared := s.prepare(in)
		prepared := shared.Analysis.(*attribution.Prepared)
		return prepared.SearchAgain(attribution.SecondSearch{
			From: p.Begins(), Until: (p + 1).Begins(), Events: all, Breaches: breaches, Docket: docket, Memo: &shared.memo,
			Assess: func(e *attribution.Event, d *treaty.Docket) (treaty.Assessment, bool) {
				return prepared.Examine(*e, d, attribution.Context{Events: all, Omitted: in.Omitted, Memo: &shared.memo})
			},
		})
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
