package verdict

import (
	"time"

	"truceline/internal/events"
	"truceline/node/observe/view"
	"truceline/treaty"
)

const oneDay = 24 * time.Hour

// ledgerEvents joins a verified ledger's verdicts into events as a node does, one day at a time.
type ledgerEvents struct {
	byID   map[treaty.Hash]*view.Verdict
	byDay  map[treaty.Time][]*view.Verdict
	joined map[treaty.Time][]events.Event
}

func newLedgerEvents(all []view.Verdict) *ledgerEvents {
	l := &ledgerEvents{map[treaty.Hash]*view.Verdict{}, map[treaty.Time][]*view.Verdict{}, map[treaty.Time][]events.Event{}}
	for i := range all {
		v := &all[i]
		day := treaty.DayOf(v.Verdict.Time)
		l.byID[v.ID], l.byDay[day] = v, append(l.byDay[day], v)
	}
	return l
}

// around returns the events of each day that can reach into the period from `first` to `last`.
func (l *ledgerEvents) around(first, last treaty.Time) (lists [][]events.Event) {
	for day := treaty.DayOf(first).Add(-oneDay); day <= last; day = day.Add(oneDay) {
		if l.joined[day] == nil && l.byDay[day] != nil {
			l.joined[day] = l.join(day)
		}
		lists = append(lists, l.joined[day])
	}
	return lists
}

func (l *ledgerEvents) join(day treaty.Time) []events.Event {
	joined := events.NewDay(day)
	for _, d := range []treaty.Time{day.Add(-oneDay), day, day.Add(oneDay)} {
		for _, v := range l.byDay[d] {
			for ; v != nil; v = l.byID[v.SupersededBy] { // an inquiry can date the act to another day
				joined.Add(events.Judged{ID: v.ID, Verdict: v.Verdict, YieldsTo: v.Standing, Unsourced: v.Unsourced})
			}
		}
	}
	return joined.Events()
}
