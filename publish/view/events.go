package view

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/publish/standing"
	"truceline/treaty"
)

const oneDay = 24 * time.Hour

// Events returns the events that match f, newest first, including those of earlier accords. The events' Members slices
// are shared, and must not be modified.
func (r *Reader) Events(ctx context.Context, f *Filter) ([]events.Event, error) {
	list := []events.Event{}
	for day, err := range r.EventsByDay(ctx, f) {
		if err != nil {
			return nil, err
		}
		list = append(list, day...)
	}
	return list, nil
}

// Reaching returns a filter like f that also selects the events of the day before f's period that last into it.
func (r *Reader) Reaching(f *Filter) (*Filter, error) {
	wider := *f
	if wider.From, wider.Reaches = max(0, f.From.Add(-oneDay)), f.From; r.KnownSince() != 0 {
		wider.From = max(wider.From, r.KnownSince().Add(eventLead))
	}
	return &wider, r.RequireEvents(f.From)
}

// EventsByDay is like Events, but reads and yields one day at a time. It fails at the first day whose verdicts the node
// has not fetched yet.
func (r *Reader) EventsByDay(ctx context.Context, f *Filter) iter.Seq2[[]events.Event, error] {
	return func(yield func([]events.Event, error) bool) {
		for d, err := range r.eachDay(ctx, f) {
			var list []events.Event
			if err == nil {
				list, err = d.matching(f)
			}
			if !yield(list, err) || err != nil {
				return
			}
		}
	}
}

// eachDay yields the days of f's period that have verdicts, newest first. It ends with an error if ctx does.
func (r *Reader) eachDay(ctx context.Context, f *Filter) iter.Seq2[*day, error] {
	return func(yield func(*day, error) bool) {
		since := r.KnownSince()
		days, errDays := r.daysWithVerdicts(f.From, cmp.Or(f.Until, index.Never))
		c, err := r.calendar(f.From)
		if err := cmp.Or(errDays, err); err != nil {
			yield(nil, err)
			return
		}
		for _, start := range slices.Backward(days) {
			if requireFrom(max(start, f.From).Add(-eventLead), since) != nil {
				break
			}
			d, err := c.day(start)
			if err = cmp.Or(ctx.Err(), err); !yield(d, err) || err != nil {
				return
			}
		}
		if err := requireFrom(f.From.Add(-eventLead), since); err != nil {
			yield(nil, err)
		}
	}
}

// eventLead is a margin before the start of a period. To list the period's events, the node must also have all verdicts
// within this margin, because an event that overlaps the period may begin earlier.
const eventLead = time.Hour

// RequireEvents is like Require, for the events at or after the given time.
func (r *Reader) RequireEvents(from treaty.Time) error { return r.Require(from.Add(-eventLead)) }

// EventOf returns the event of a verdict or of an incident. The verdict may be superseded, or an earlier accord's.
func (r *Reader) EventOf(id treaty.Hash) (events.Event, error) {
	verdict, v, err := r.locate(id)
	if err != nil {
		return events.Event{}, err
	}
	// The event may have begun the day before. Its place finds it, unless the verdict yields to one at another place.
	lat, lon := v.Position.Degrees()
	for _, near := range []*Near{{Lat: lat, Lon: lon, Km: 0.01}, nil} {
		f := &Filter{From: v.Time.Add(-2 * oneDay), Until: v.Time.Add(oneDay), Near: near}
		for day, err := range r.EventsByDay(context.Background(), f) {
			if err != nil {
				return events.Event{}, err
			}
			if i := slices.IndexFunc(day, func(e events.Event) bool { return e.Member(verdict) != nil }); i >= 0 {
				return day[i], nil
			}
		}
	}
	return events.Event{}, notFound("verdict %s is in no event yet", verdict.Short())
}

// locate takes the id of a verdict or an incident, and follows the chain of superseding verdicts to its end. It returns
// that last verdict with its id.
func (r *Reader) locate(id treaty.Hash) (verdict treaty.Hash, v *treaty.Verdict, err error) {
	indexes, err := r.Index.VerdictsOn(id, 1)
	if err != nil {
		return verdict, nil, err
	}
	entry, missing := FindVerdict(r.Index, id)
	if missing == nil {
		indexes = []uint64{entry.Index}
	}
	if len(indexes) > 0 {
		v, err := r.Index.Verdict(indexes[0])
		if err != nil {
			return verdict, nil, err
		}
		current, err := standing.Current(r.Index, standing.Entry{ID: v.ID, Verdict: v.Verdict})
		return current.ID, current.Verdict, err
	}
	err = r.readPrevious(0, func(previous *Reader) (err error) {
		verdict, v, err = previous.locate(id)
		return err
	})
	if verdict.IsZero() {
		err = cmp.Or(err, missing)
	}
	return verdict, v, err
}

// readPrevious calls `read` with the previous accord's Reader. It does nothing if the given time is too late for that
// accord to have judged any act.
func (r *Reader) readPrevious(from treaty.Time, read func(*Reader) error) error {
	if r.Previous == nil || from > r.Accord().Founded.Add(time.Minute) {
		return nil
	}
	return r.Previous(read)
}

// AddsToPrevious reports whether the events of [from, until) rest on other verdicts than in the previous accord's
// Reader. An inquiry can find or decide an act on a day before this accord began. The result is false if a log cannot
// be read.
func (r *Reader) AddsToPrevious(ctx context.Context, from, until treaty.Time) (adds bool) {
	period := &Filter{From: from, Until: until}
	err := r.readPrevious(from, func(previous *Reader) error {
		all, errAll := r.Events(ctx, period)
		earlier, errEarlier := previous.Events(ctx, period)
		adds = !slices.EqualFunc(all, earlier, haveSameVerdicts)
		return cmp.Or(errAll, errEarlier)
	})
	return adds && err == nil
}

func haveSameVerdicts(a, b events.Event) bool {
	return slices.EqualFunc(a.Members, b.Members, func(x, y events.Member) bool { return x.ID == y.ID })
}

// daysWithVerdicts returns the days that overlap [from, until) and whose acts have verdicts, in ascending order.
func (r *Reader) daysWithVerdicts(from, until treaty.Time) (days []treaty.Time, err error) {
	err = r.eachLog(from, func(log *Reader) error {
		own, err := log.Index.Days(treaty.DayOf(from), until)
		days = append(days, own...)
		return err
	})
	slices.Sort(days)
	return slices.Compact(days), err
}
