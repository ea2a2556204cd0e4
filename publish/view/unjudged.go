package view

import (
	"slices"
	"sync"

	"truceline/publish/events"
	"truceline/treaty"
)

// unjudgedCache holds what the node and the log say about unjudged evidence.
type unjudgedCache struct {
	mu sync.Mutex
	// `own` is the result of Reader.Judging when the log's time was `at`.
	own      events.Unjudged
	at       treaty.Time
	reported map[treaty.Time]reportedGaps // by day
}

// reportedGaps holds the gaps in a day's coverage.
type reportedGaps struct {
	revision treaty.Hash // of the index
	reports  []uint64    // the log indexes of the nations' reports
	dense    []events.DenseFire
	// uncovered is true if a quorum has reported, and no place was covered in any hour.
	uncovered bool
}

// judging returns the node's own account of unjudged evidence. It asks again only when the log's time has advanced. A
// public log advances at whole minutes, so its readers cannot time what the sensors hear.
func (r *Reader) judging() events.Unjudged {
	c, now := &r.unjudged, r.Index.Log().FinalLedgerTime()
	c.mu.Lock()
	defer c.mu.Unlock()
	if r.Judging != nil && c.at != now {
		c.own, c.at = r.Judging(), now
	}
	return c.own
}

// Unjudged returns what is known about unjudged evidence and unmonitored time in the period [from, until).
func (r *Reader) Unjudged(from, until treaty.Time) (events.Unjudged, error) {
	u, err := r.unjudgedFire(from, until)
	if err == nil {
		u.Record, err = r.record(from, until)
	}
	return u, err
}

// unjudgedFire is like Unjudged, without the Record. It takes dense fire from this node's own judging, from the
// nations' coverage reports, and from earlier accords.
func (r *Reader) unjudgedFire(from, until treaty.Time) (events.Unjudged, error) {
	u := r.judging()
	u.Dense = slices.DeleteFunc(slices.Clone(u.Dense), func(d events.DenseFire) bool {
		return d.Until <= from || d.From >= until
	})
	end := min(until, r.Index.Log().FinalLedgerTime())
	for day := treaty.DayOf(max(from, r.Accord().Founded)); day < end; day = day.Add(oneDay) {
		gaps, err := r.reported(day)
		if err != nil {
			return u, err
		}
		u.Dense = append(u.Dense, gaps.dense...)
	}
	err := r.readPrevious(from, func(previous *Reader) error {
		earlier, err := previous.unjudgedFire(from, until)
		u.Dense = append(u.Dense, earlier.Dense...)
		return err
	})
	return u, err
}

// reported returns the gaps in a day's coverage. Coverage does not say which hours were too dense, so dense fire lasts
// the whole day.
func (r *Reader) reported(day treaty.Time) (reportedGaps, error) {
	c := &r.unjudged
	c.mu.Lock()
	defer c.mu.Unlock()
	known, revision, size := c.reported[day], r.Index.Revision(), r.Index.Indexed()
	if known.revision == revision {
		return known, nil
	}
	reports, err := r.Index.Coverage(day, size)
	if err != nil {
		return known, err
	}
	if !slices.Equal(known.reports, reports) {
		classes, err := r.CoveredClasses(day, size)
		if err != nil {
			return known, err
		}
		var pieces []int
		for piece, hours := range classes[0].DenseHours { // the same for all classes
			if hours > 0 {
				pieces = append(pieces, piece)
			}
		}
		known.dense = events.DenseOn(r.Accord(), day, oneDay, pieces)
		known.uncovered = slices.ContainsFunc(classes, func(k CoveredClass) bool { return k.Nations >= r.Index.Net().Q }) &&
			!slices.ContainsFunc(classes, CoveredClass.hasCoverage)
	}
	if c.reported == nil {
		c.reported = map[treaty.Time]reportedGaps{}
	}
	known.revision, known.reports = revision, reports
	c.reported[day] = known
	return known, nil
}

func (c CoveredClass) hasCoverage() bool {
	return slices.ContainsFunc(c.Hours, func(hours int) bool { return hours > 0 })
}

// unjudged returns what is known of the unjudged fire that may concern the day's events.
func (d *day) unjudged() (events.Unjudged, error) {
	return d.reader.unjudgedFire(d.start.Add(-eventLead), d.start.Add(2*oneDay)) // an event may last into the next day
}

// markShortfalls notes in the sizes of some events why they may be too low.
func markShortfalls(u *events.Unjudged, list []events.Event) {
	for i := range list {
		list[i].Size.Mark(u.Of(&list[i]))
	}
}
