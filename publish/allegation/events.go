package allegation

import (
	"context"
	"maps"
	"time"

	"truceline/publish/events"
	"truceline/publish/view"
	"truceline/treaty"
)

const oneDay = 24 * time.Hour

// ledgerEvents reads a verified ledger's events one day at a time.
type ledgerEvents struct {
	views *view.Reader
	days  map[treaty.Time][]events.Event
}

// around returns the events of each day that can reach into the period from `first` to `last`. It forgets earlier days.
func (l *ledgerEvents) around(ctx context.Context, first, last treaty.Time) (lists [][]events.Event, _ error) {
	if err := l.views.RequireEvents(first); err != nil {
		return nil, err
	}
	begin := treaty.DayOf(first).Add(-oneDay)
	maps.DeleteFunc(l.days, func(day treaty.Time, _ []events.Event) bool { return day < begin })
	for day := begin; day <= last; day = day.Add(oneDay) {
		list, known := l.days[day]
		// The first day of the record may begin late, or be missing. RequireEvents has accepted that.
		if from := max(day, l.views.KnownSince().Add(time.Hour)); !known && from < day.Add(oneDay) {
			var err error
			if list, err = l.views.Events(ctx, &view.Filter{From: from, Until: day.Add(oneDay)}); err != nil {
				return nil, err
			}
		}
		l.days[day], lists = list, append(lists, list)
	}
	return lists, nil
}
