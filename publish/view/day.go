package view

import (
	"cmp"
	"errors"
	"slices"
	"sync"

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/treaty"
)

// A calendar reads days for one request.
type calendar struct {
	reader     *Reader
	successors map[treaty.Hash]events.Judged // see Reader.successors
	changedBy  map[treaty.Time][]treaty.Hash // see Reader.successorsByDay
}

// calendar returns a calendar for the days from a time on.
func (r *Reader) calendar(from treaty.Time) (c *calendar, err error) {
	c = &calendar{reader: r}
	if c.successors, err = r.successors(from); err == nil {
		c.changedBy, err = r.successorsByDay(c.successors)
	}
	return c, err
}

// A day gives the events that began on it. They are always joined from the verdicts of that day and the two adjacent
// ones, so that an event does not depend on the period that was asked for.
type day struct {
	*calendar
	start treaty.Time
	// `stamp` changes with anything that can change the events, and `logs` with the set of logs that can be read.
	stamp, logs treaty.Hash
}

func (d *day) adjacent() [3]treaty.Time {
	return [...]treaty.Time{d.start.Add(-oneDay), d.start, d.start.Add(oneDay)}
}

func (c *calendar) day(start treaty.Time) (*day, error) {
	d := &day{calendar: c, start: start}
	var logs, revisions []any
	err := c.reader.eachLog(start.Add(-oneDay), func(r *Reader) error {
		logs = append(logs, r.Index.Net().Digest, r.Index.Floor())
		for _, at := range d.adjacent() {
			revision, err := r.Index.DayRevision(at)
			if err != nil {
				return err
			}
			revisions = append(revisions, revision)
		}
		return nil
	})
	for _, at := range d.adjacent() {
		revisions = append(revisions, c.changedBy[at])
	}
	d.stamp = index.Stamp(program(), logs, revisions)
	for later := range c.reader.Index.LaterAmendments {
		logs = append(logs, later)
	}
	d.logs = index.Stamp(logs...)
	return d, err
}

// eachLog calls `read` with r, and with the Reader of each earlier accord that may have judged acts from a time on.
func (r *Reader) eachLog(from treaty.Time, read func(*Reader) error) error {
	if err := read(r); err != nil {
		return err
	}
	return r.readPrevious(from, func(previous *Reader) error { return previous.eachLog(from, read) })
}

// A joiner regroups only the events that a new verdict or a new report of harm can change.
type joiner struct {
	mu     sync.Mutex
	events *events.Day
}

func (d *day) join() ([]events.Event, error) {
	r, key, verdicts := d.reader, dayKey{d.start, dayJoiner}, 0
	j, ok := recall[*joiner](r, key, d.logs)
	if !ok {
		j = &joiner{events: events.NewDay(d.start)}
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, at := range d.adjacent() {
		err := r.eachLog(at, func(log *Reader) error {
			logged, err := log.verdictsOn(at)
			for _, v := range logged {
				if log != r {
					v.Accord = log.Index.Net().Digest
				}
				j.events.Add(v.Judged)
			}
			verdicts += len(logged)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	for added := true; added; {
		added = false
		for superseded, v := range d.successors {
			if j.events.Has(superseded) && !j.events.Has(v.ID) {
				j.events.Add(v)
				added = true
			}
		}
	}
	r.remember(key, d.logs, j, verdicts*verdictBytes)
	return j.events.Events(), nil
}

// events returns the day's events, newest first, without the marks of shortfalls and lost sources. If `wanted` is not
// nil, it may omit the events that began at other times. The caller must not modify the result.
func (d *day) events(wanted map[treaty.Time]bool) (list []events.Event, err error) {
	r, key := d.reader, dayKey{d.start, index.DayEvents}
	list, ok := recall[[]events.Event](r, key, d.stamp)
	if ok {
		return list, nil
	}
	var stored []index.StoredEvent
	if ok, err = r.Index.LoadPart(d.start, key.part, d.stamp, &stored); ok {
		const fewOf = 8 // above that share, it pays to decode the whole day once
		if wanted != nil && len(wanted)*fewOf < len(stored) {
			return decodeEvents(slices.DeleteFunc(stored, func(e index.StoredEvent) bool { return !wanted[e.Time] }))
		}
		list, err = decodeEvents(stored)
	} else if err == nil {
		if list, err = d.join(); err == nil {
			ok, err = d.keep(key.part, d.stamp, func() (any, error) { return index.Load(list, encodeEvent) })
		}
	}
	if ok && err == nil {
		r.remember(key, d.stamp, list, bytesOfEvents(list))
	}
	return list, err
}

func encodeEvent(e events.Event) (index.StoredEvent, error) {
	encoded, err := index.EncodePart(&e)
	return index.StoredEvent{Time: e.Time, Event: encoded}, err
}

func decodeEvents(stored []index.StoredEvent) ([]events.Event, error) {
	return index.Load(stored, func(s index.StoredEvent) (e events.Event, err error) {
		err = index.DecodePart(s.Event, &e)
		return e, err
	})
}

func bytesOfEvents(list []events.Event) (bytes int) {
	for i := range list {
		bytes += (1 + len(list[i].Members)) * verdictBytes
	}
	return bytes
}

// matching returns the day's events that match f, newest first. It decodes only what the day's places, kinds
// and sketches cannot rule out.
func (d *day) matching(f *Filter) (list []events.Event, err error) {
	var wanted map[treaty.Time]bool
	_, decoded := recall[[]events.Event](d.reader, dayKey{d.start, index.DayEvents}, d.stamp)
	if !decoded && !d.liesIn(f) {
		wanted = map[treaty.Time]bool{}
		err := d.eachMatch(f, func(o *events.Outline) { wanted[o.Time] = true })
		if err != nil || len(wanted) == 0 {
			return nil, err
		}
	}
	all, err := d.events(wanted)
	for i := range all {
		if f.MatchesEvent(&all[i]) {
			list = append(list, all[i])
		}
	}
	u, errUnjudged := d.unjudged()
	markShortfalls(&u, list)
	return list, cmp.Or(errors.Join(err, errUnjudged), d.reader.markUnsourced(list))
}

// liesIn reports whether f selects all the day's events.
func (d *day) liesIn(f *Filter) bool {
	return f.IsPeriodOnly() && max(f.From, f.Reaches) <= d.start && (f.Until == 0 || d.start.Add(oneDay) <= f.Until)
}

// eachMatch calls `do` with the outline of each of the day's events that matches f.
func (d *day) eachMatch(f *Filter, do func(*events.Outline)) error {
	if f.Box != nil || f.Near != nil {
		if places, err := d.places(); err != nil || !f.MatchesAnyPlace(places) {
			return err
		}
	}
	if !f.IsPeriodOnly() {
		if kinds, err := d.kinds(); err != nil || !f.MatchesAnyKind(kinds) {
			return err
		}
	}
	sketches, err := d.sketches()
	for i := range sketches {
		if f.MatchesSketch(&sketches[i]) {
			do(&sketches[i].Outline)
		}
	}
	return err
}

func (d *day) places() (index.Places, error) {
	bytes := func(p index.Places) int { return 4 * len(p) }
	return partOf(d, index.DayPlaces, d.stamp, bytes, func() (index.Places, error) {
		list, err := d.events(nil)
		return index.PlacesOf(list), err
	})
}

func (d *day) kinds() (index.Kinds, error) {
	bytes := func(kinds index.Kinds) int { return len(kinds) * 2 * rowBytes }
	return partOf(d, index.DayKinds, d.stamp, bytes, func() (index.Kinds, error) {
		sketches, err := d.sketches()
		return index.KindsOf(sketches), err
	})
}

func (d *day) sketches() ([]index.Sketch, error) {
	bytes := func(sketches []index.Sketch) int { return len(sketches) * 2 * rowBytes }
	return countedPart(d, index.DaySketches, nil, bytes, func(list []events.Event) []index.Sketch {
		sketches := make([]index.Sketch, len(list))
		for i := range list {
			sketches[i] = index.SketchOf(&list[i])
		}
		return sketches
	})
}
