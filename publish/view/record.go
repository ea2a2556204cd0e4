package view

import (
	"slices"
	"time"

	"truceline/publish/events"
	"truceline/treaty"
)

const oneHour = treaty.Time(time.Hour)

// LogStart is like Index.StartTime, but assumes the accord's start while the first entries are missing.
func (r *Reader) LogStart() (treaty.Time, error) {
	if r.Index.LacksHistory() {
		return r.Accord().Founded, nil
	}
	return r.Index.StartTime()
}

// RecordStart returns the start of the period that the site covers: the time at which the oldest readable accord's log
// begins. `founded` is when that accord took effect.
func (r *Reader) RecordStart() (start, founded treaty.Time, err error) {
	start, err = r.LogStart()
	start, founded = max(start, r.Accord().Founded), r.Accord().Founded
	if err == nil && r.Previous != nil {
		err = r.Previous(func(previous *Reader) (err error) {
			if previous.Index.Indexed() > 0 {
				start, founded, err = previous.RecordStart()
			}
			return err
		})
	}
	return start, founded, err
}

// record returns when the line was monitored in [from, until). The tally writes an hourly count in every hour in which
// the ledger advances, and every public log has these counts.
func (r *Reader) record(from, until treaty.Time) (record events.Record, err error) {
	now := r.Index.Log().FinalLedgerTime()
	if r.Index.Indexed() == 0 {
		return record, nil
	}
	start, founded, errStart := r.RecordStart()
	record.Begin, record.End = max(from, founded, treaty.DayOf(start), r.KnownSince()), min(until, now+1)
	first, watched := record.Begin-record.Begin%oneHour, map[treaty.Time]bool{}
	if errStart != nil || record.Begin >= record.End {
		return events.Record{}, errStart
	}
	if err := r.markWatched(watched, first, record.End); err != nil {
		return record, err
	}
	// The count of the present hour may not be indexed yet.
	for hour := first; hour < record.End && hour+oneHour <= now; hour += oneHour {
		if !watched[hour] {
			record.Unwatched = append(record.Unwatched, hour)
		}
	}
	judged, err := r.daysWithVerdicts(first, record.End)
	for day := treaty.DayOf(first); day < record.End && err == nil; day = day.Add(oneDay) {
		var uncovered bool
		if _, found := slices.BinarySearch(judged, day); !found {
			uncovered, err = r.isUncovered(day)
		}
		if uncovered {
			record.Uncovered = append(record.Uncovered, day)
		}
	}
	return record, err
}

// markWatched marks the hours from `first` to `end` in which the ledger of this or an earlier accord advanced.
func (r *Reader) markWatched(watched map[treaty.Time]bool, first, end treaty.Time) error {
	times, err := r.Index.HourlyCountTimes(first, end-end%oneHour+oneHour)
	if err != nil {
		return err
	}
	for _, t := range times {
		watched[treaty.Time(t)-treaty.Time(t)%oneHour] = true
	}
	// A ledger without hourly counts, or with a slow heartbeat, cannot show an outage.
	if a := r.Accord(); !a.Policy.CountsHourly() || a.Policy.Heartbeat() > time.Hour/2 {
		last := min(end, r.Index.Log().FinalLedgerTime())
		for hour := max(first, a.Founded-a.Founded%oneHour); hour < last; hour += oneHour {
			watched[hour] = true
		}
	}
	return r.readPrevious(first, func(previous *Reader) error { return previous.markWatched(watched, first, end) })
}

// isUncovered reports whether the nations have reported a day's coverage, and claim none.
func (r *Reader) isUncovered(day treaty.Time) (uncovered bool, err error) {
	if day >= treaty.DayOf(r.Accord().Founded) {
		reported, err := r.reported(day)
		return reported.uncovered, err
	}
	err = r.readPrevious(day, func(previous *Reader) (err error) {
		uncovered, err = previous.isUncovered(day)
		return err
	})
	return uncovered, err
}
