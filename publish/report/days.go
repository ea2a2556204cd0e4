package report

import (
	"slices"

	"truceline/publish/events"
	"truceline/treaty"
)

// Days adds up the summaries of a period's days. Of the days before the period, it keeps only what a chart needs.
type Days struct {
	// Notable joins the summaries' notable events, those before the period too.
	Notable []events.Event
	// Stretches counts the period's breaches, as in Summary.
	Stretches map[int]events.Totals

	accord *treaty.Accord
	from   treaty.Time
	part   func(from, until treaty.Time) (events.Totals, error)
	daily  map[treaty.Time]dayCounts

	totals      events.Totals
	kinds       map[string]KindCount
	basisSizes  [2][3]events.Size
	villages    [villageLists]villageSums
	corrections []events.Correction
	cleared     map[treaty.Party]bool // before the period
}

type dayCounts struct {
	all, breaches events.Totals
	presumedActs  [2]int
}

// NewDays returns an empty period that begins with the day `from`. The function `part` returns the totals of the events
// that began in some hours of one day.
func NewDays(a *treaty.Accord, from treaty.Time, part func(from, until treaty.Time) (events.Totals, error)) *Days {
	return &Days{
		accord: a, from: from, part: part, totals: events.Measure(a, nil), cleared: map[treaty.Party]bool{},
		Stretches: map[int]events.Totals{}, daily: map[treaty.Time]dayCounts{}, kinds: map[string]KindCount{},
	}
}

// Add adds a day that is earlier than all days so far. It does not modify s.
func (d *Days) Add(day treaty.Time, s *Summary) {
	counts := dayCounts{all: s.Totals, presumedActs: s.PresumedActs}
	for _, t := range s.Stretches {
		counts.breaches = t.Plus(counts.breaches)
	}
	d.daily[day], d.Notable = counts, append(d.Notable, s.Notable...)
	if day < d.from {
		for _, c := range s.Corrections {
			d.cleared[c.Party] = true
		}
		for _, e := range s.Notable {
			if e.Last >= d.from {
				d.corrections = append(d.corrections, e.Corrections...)
			}
		}
		return
	}
	d.totals, d.corrections = d.totals.Plus(s.Totals), append(d.corrections, s.Corrections...)
	for stretch, t := range s.Stretches {
		d.Stretches[stretch] = t.Plus(d.Stretches[stretch])
	}
	for kind, k := range s.Kinds {
		d.kinds[kind] = k.plus(d.kinds[kind])
	}
	for party, sizes := range s.BasisSizes {
		for basis, size := range sizes {
			d.basisSizes[party][basis] = d.basisSizes[party][basis].Plus(size)
		}
	}
	for i, list := range s.Villages {
		for _, v := range list {
			d.villages[i].add(v)
		}
	}
}

// Own returns the notable events that began in the period.
func (d *Days) Own() []events.Event {
	return slices.DeleteFunc(slices.Clone(d.Notable), func(e events.Event) bool { return e.Time < d.from })
}

// Breaches returns the totals of a day's breaches.
func (d *Days) Breaches(day treaty.Time) events.Totals { return d.daily[day].breaches }

// survey is like events.Unjudged.Survey.
func (d *Days) survey(u *events.Unjudged, from, until treaty.Time) (events.Totals, error) {
	var t events.Totals
	for day := treaty.DayOf(from); day < until; day = day.Add(oneDay) {
		counts, known := d.daily[day]
		if end := day.Add(oneDay); known && (day < from || end > until) {
			var err error
			if counts.all, err = d.part(max(from, day), min(until, end)); err != nil {
				return t, err
			}
		}
		t = t.Plus(counts.all)
	}
	return u.Qualify(d.accord, t, d.Notable, from, until), nil
}
