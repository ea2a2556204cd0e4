package view

import (
	"cmp"
	"errors"
	"iter"
	"slices"
	"time"

	"truceline/internal/events"
	"truceline/internal/standing"
	"truceline/treaty"
)

const oneDay = 24 * time.Hour

// Events returns the events that match f, newest first, including those of earlier accords. The events' Members slices
// are shared, and must not be modified.
func (r *Reader) Events(f *Filter) ([]events.Event, error) {
	list := []events.Event{}
	for day, err := range r.EventsByDay(f) {
		if err != nil {
			return nil, err
		}
		list = append(list, day...)
	}
	return list, nil
}

// EventsReaching is like Events, but adds the events of the day before f's period that last into it.
func (r *Reader) EventsReaching(f *Filter) ([]events.Event, error) {
	if err := r.RequireEvents(f.From); err != nil {
		return nil, err
	}
	wider := *f
	if wider.From = max(0, f.From.Add(-oneDay)); r.KnownSince() != 0 {
		wider.From = max(wider.From, r.KnownSince().Add(eventLead))
	}
	list, err := r.Events(&wider)
	return slices.DeleteFunc(list, func(e events.Event) bool { return e.Last < f.From }), err
}

// EventsByDay is like Events, but reads and yields one day at a time. It fails at the first day whose verdicts the node
// has not fetched yet.
func (r *Reader) EventsByDay(f *Filter) iter.Seq2[[]events.Event, error] {
	return func(yield func([]events.Event, error) bool) {
		since := r.KnownSince()
		days, err := r.daysWithVerdicts(f.From)
		if err != nil {
			yield(nil, err)
			return
		}
		successors, err := r.successors(f.From)
		if err != nil {
			yield(nil, err)
			return
		}
		for _, day := range slices.Backward(days) {
			if day.Add(oneDay) <= f.From || f.Until != 0 && day >= f.Until {
				continue
			}
			if requireFrom(max(day, f.From).Add(-eventLead), since) != nil {
				break
			}
			all, err := r.eventsOn(day, successors)
			differs := func(e events.Event) bool { return !f.MatchesEvent(&e) }
			if !yield(slices.DeleteFunc(all, differs), err) || err != nil {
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
	verdict, at, err := r.locate(id)
	if err != nil {
		return events.Event{}, err
	}
	// The event may have begun the day before.
	for day, err := range r.EventsByDay(&Filter{From: at.Add(-2 * oneDay), Until: at.Add(oneDay)}) {
		if err != nil {
			return events.Event{}, err
		}
		if i := slices.IndexFunc(day, func(e events.Event) bool { return e.Member(verdict) != nil }); i >= 0 {
			return day[i], nil
		}
	}
	return events.Event{}, notFound("verdict %s is in no event yet", verdict.Short())
}

// locate takes the id of a verdict or an incident, and follows the chain of superseding verdicts to its end. It returns
// that last verdict's id and the time of its act.
func (r *Reader) locate(id treaty.Hash) (verdict treaty.Hash, at treaty.Time, err error) {
	indexes, err := r.Index.VerdictsOn(id, 1)
	if err != nil {
		return verdict, 0, err
	}
	entry, missing := FindVerdict(r.Index, id)
	if missing == nil {
		indexes = []uint64{entry.Index}
	}
	if len(indexes) > 0 {
		v, err := r.Index.Verdict(indexes[0])
		if err != nil {
			return verdict, 0, err
		}
		current, err := standing.Current(r.Index, standing.Entry{ID: v.ID, Verdict: v.Verdict})
		return current.ID, current.Verdict.Time, err
	}
	err = r.readPrevious(0, func(previous *Reader) (err error) {
		verdict, at, err = previous.locate(id)
		return err
	})
	if verdict.IsZero() {
		err = cmp.Or(err, missing)
	}
	return verdict, at, err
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
func (r *Reader) AddsToPrevious(from, until treaty.Time) (adds bool) {
	period := &Filter{From: from, Until: until}
	err := r.readPrevious(from, func(previous *Reader) error {
		all, errAll := r.Events(period)
		earlier, errEarlier := previous.Events(period)
		adds = !slices.EqualFunc(all, earlier, haveSameVerdicts)
		return cmp.Or(errAll, errEarlier)
	})
	return adds && err == nil
}

func haveSameVerdicts(a, b events.Event) bool {
	return slices.EqualFunc(a.Members, b.Members, func(x, y events.Member) bool { return x.ID == y.ID })
}

// daysWithVerdicts returns the days whose acts have verdicts, in ascending order. It may omit days earlier than `from`.
func (r *Reader) daysWithVerdicts(from treaty.Time) ([]treaty.Time, error) {
	days, err := r.events.listDays(r.Index)
	if err != nil {
		return nil, err
	}
	err = r.readPrevious(from, func(previous *Reader) error {
		earlier, err := previous.daysWithVerdicts(from)
		days = append(days, earlier...)
		return err
	})
	slices.Sort(days)
	return slices.Compact(days), err
}

// eventsOn returns the events that began on a day. It always groups the verdicts of that day and the two adjacent ones,
// so that an event does not depend on the period that was asked for.
func (r *Reader) eventsOn(day treaty.Time, successors map[treaty.Hash]events.Judged) ([]events.Event, error) {
	var all []source
	for _, d := range [...]treaty.Time{day.Add(-oneDay), day, day.Add(oneDay)} {
		sources, err := r.sourcesOn(d)
		if err != nil {
			return nil, err
		}
		all = append(all, sources...)
	}
	list := r.events.join(day, all, successors)
	return list, cmp.Or(r.markShortfalls(day, list), r.markUnsourced(list))
}

// sourcesOn returns the verdicts of this and earlier accords on the acts of a day.
func (r *Reader) sourcesOn(day treaty.Time) (sources []source, err error) {
	own, err := r.events.source(r.Index, day)
	if err != nil {
		return nil, err
	}
	if own.journal != nil {
		sources = append(sources, own)
	}
	err = r.readPrevious(day, func(previous *Reader) error {
		earlier, err := previous.sourcesOn(day)
		for _, s := range earlier {
			s.accord = cmp.Or(s.accord, r.Accord().Follows)
			sources = append(sources, s)
		}
		return err
	})
	return sources, err
}

// successors returns the verdicts of all inquiries and the superseding verdicts of later accords, keyed by the verdict
// that each supersedes. They need this separate lookup because they may date the act to another day, or be in a log
// that r does not read. Verdicts on acts earlier than `from` may be omitted.
func (r *Reader) successors(from treaty.Time) (map[treaty.Hash]events.Judged, error) {
	all, err := r.inquired(treaty.DayOf(from).Add(-oneDay))
	for accord, successors := range r.Index.LaterAmendments {
		for superseded, later := range successors {
			all[superseded] = events.Judged{ID: later.ID, Verdict: later.Verdict, Accord: accord}
		}
	}
	return all, err
}

func (r *Reader) inquired(from treaty.Time) (map[treaty.Hash]events.Judged, error) {
	all := map[treaty.Hash]events.Judged{}
	err := r.readPrevious(from, func(previous *Reader) error {
		earlier, err := previous.inquired(from)
		for superseded, j := range earlier {
			j.Accord = cmp.Or(j.Accord, r.Accord().Follows)
			all[superseded] = j
		}
		return err
	})
	return all, errors.Join(err, r.events.copyInquired(r.Index, all))
}
