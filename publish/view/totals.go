package view

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"truceline/publish/barrage"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/treaty"
)

// counted is a part of a day that holds sizes, and so depends on what is known of unjudged evidence.
type counted[T any] struct {
	Last  treaty.Time // the time of the events' last act
	Value T
}

// countedPart is like partOf, for a function of the day's events with their shortfalls. `inputs` is what else it reads.
func countedPart[T any](
	d *day, part index.DayPart, inputs any, bytes func(T) int, count func([]events.Event) T,
) (value T, _ error) {
	u, err := d.unjudged()
	if err != nil {
		return value, err
	}
	// The time that judging has reached changes every minute, so it is an input only if it can concern an event.
	get := func(last treaty.Time) (counted[T], error) {
		u := u
		if u.Since > last.Add(barrage.Pause) {
			u.Since = 0
		}
		stamp := index.Stamp(d.stamp, u.Since, fmt.Sprint(u.Dense), inputs)
		return partOf(d, part, stamp, func(c counted[T]) int { return bytes(c.Value) }, func() (c counted[T], err error) {
			list, err := d.events(nil)
			list = slices.Clone(list)
			markShortfalls(&u, list)
			for i := range list {
				c.Last = max(c.Last, list[i].Last)
			}
			c.Value = count(list)
			return c, err
		})
	}
	usualEnd := d.start.Add(oneDay + eventLead)
	c, err := get(usualEnd)
	if err == nil && c.Last > usualEnd {
		c, err = get(c.Last)
	}
	return c.Value, err
}

func (d *day) summary() (*report.Summary, error) {
	r := d.reader
	bytes := func(s *report.Summary) int { return s.Rows()*rowBytes/2 + bytesOfEvents(s.Notable) }
	return countedPart(d, index.DaySummary, r.Places.Digest(), bytes, func(list []events.Event) *report.Summary {
		return report.Summarize(r.Accord(), r.Places, list)
	})
}

// Days adds up the days in [from, until). It also counts each earlier day back to the time `earliest`.
func (r *Reader) Days(ctx context.Context, earliest, from, until treaty.Time) (*report.Days, error) {
	f, err := r.Reaching(&Filter{From: earliest, Until: until})
	if err != nil {
		return nil, err
	}
	days := report.NewDays(r.Accord(), from, func(from, until treaty.Time) (events.Totals, error) {
		return r.measure(ctx, &Filter{From: from, Until: until})
	})
	for d, err := range r.eachDay(ctx, f) {
		var s *report.Summary
		if err == nil {
			s, err = d.summary()
		}
		if err != nil {
			return nil, err
		}
		days.Add(d.start, s)
	}
	days.Notable = slices.DeleteFunc(days.Notable, func(e events.Event) bool { return !f.MatchesEvent(&e) })
	return days, r.markUnsourced(days.Notable)
}

// measure is like events.Measure, for the events that match f.
func (r *Reader) measure(ctx context.Context, f *Filter) (events.Totals, error) {
	t := events.Measure(r.Accord(), nil)
	for d, err := range r.eachDay(ctx, f) {
		if err == nil {
			err = d.eachMatch(f, func(o *events.Outline) { t.Add(r.Accord(), o) })
		}
		if err != nil {
			return t, err
		}
	}
	return t, nil
}

// Survey returns the totals of the events that match f, and what else is known of f's period.
func (r *Reader) Survey(ctx context.Context, f *Filter) (events.Totals, error) {
	earlier, err := r.Reaching(f)
	if err != nil {
		return events.Totals{}, err
	}
	earlier.Until = f.From
	until := cmp.Or(f.Until, math.MaxInt64)
	t, errTotals := r.measure(ctx, f)
	reaching, errReaching := r.Events(ctx, earlier)
	unjudged, errUnjudged := r.Unjudged(f.From, until)
	return unjudged.Qualify(r.Accord(), t, reaching, f.From, until), cmp.Or(errTotals, errReaching, errUnjudged)
}

// quarters returns the rows of the day's report, without those of earlier days.
func (d *day) quarters() ([]report.Row, error) {
	bytes := func(rows []report.Row) int { return len(rows) * 2 * rowBytes }
	return partOf(d, index.DayQuarters, d.stamp, bytes, func() ([]report.Row, error) {
		judged, before, err := d.reader.JudgedAround(d.start, index.End, index.End)
		var r report.Report
		r.Make(d.reader.Accord(), before, d.start.Std(), judged)
		return r.Breaches, err
	})
}

// EarlierQuarters returns the rows of the reports on the six days before a day, the latest first.
func (r *Reader) EarlierQuarters(ctx context.Context, day treaty.Time) (earlier [][]report.Row, _ error) {
	first := treaty.TimeOf(report.Since(day.Std()))
	c, err := r.calendar(first)
	if err := cmp.Or(r.Require(first), err); err != nil {
		return nil, err
	}
	for at := day.Add(-oneDay); at >= first; at = at.Add(-oneDay) {
		d, err := c.day(at)
		if err := cmp.Or(ctx.Err(), err); err != nil {
			return nil, err
		}
		rows, err := d.quarters()
		if err != nil {
			return nil, err
		}
		earlier = append(earlier, rows)
	}
	return earlier, nil
}

// PastDays returns the days from a time on whose parts can be stored, newest first.
func (r *Reader) PastDays(from treaty.Time) ([]treaty.Time, error) {
	days, err := r.daysWithVerdicts(from, index.Never)
	slices.Reverse(days)
	return slices.DeleteFunc(days, func(day treaty.Time) bool { return !r.isPast(day) }), err
}

// StoreDay computes and stores the parts of a day that the index lacks, so that no reader waits for them.
func (r *Reader) StoreDay(start treaty.Time) error {
	c, err := r.calendar(start)
	if err != nil {
		return err
	}
	d, err := c.day(start)
	if err != nil {
		return err
	}
	_, errSummary := d.summary()
	_, errSketches := d.sketches()
	_, errKinds := d.kinds()
	_, errPlaces := d.places()
	_, errQuarters := d.quarters()
	return cmp.Or(errSummary, errSketches, errKinds, errPlaces, errQuarters)
}
