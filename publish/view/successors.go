package view

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"sync"

	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/treaty"
)

// An inquiry can date an act to any other day, and a later accord can supersede a verdict in a log that this Reader
// does not read. Such verdicts change a day without being among its entries, so they need a lookup of their own.

// inquiredVerdicts holds the verdicts of this log's inquiries.
type inquiredVerdicts struct {
	mu          sync.Mutex
	next, floor uint64 // the next index of the log to read, and Index.Floor at the last update
	// `bySuperseded` is keyed by the verdict that each supersedes. It is replaced, and never modified.
	bySuperseded map[treaty.Hash]events.Judged
	attacks      []standing.Entry // on incursions and occupations; append-only

	times sync.Map // the time of each superseded verdict's act, by its id
}

// ownInquired returns the verdicts of this log's inquiries. The caller must not modify the results.
func (r *Reader) ownInquired() (bySuperseded map[treaty.Hash]events.Judged, attacks []standing.Entry, err error) {
	c, x := &r.inquired, r.Index
	if r.Accord().Inquiries == nil {
		return nil, nil, nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	floor, size := x.Floor(), x.Indexed()
	if floor != c.floor || size < c.next {
		c.next, c.floor, c.bySuperseded, c.attacks = 0, floor, nil, nil
	}
	entries, err := x.InquiryEntries(c.next, size)
	if err != nil || len(entries) == 0 {
		return c.bySuperseded, c.attacks, err
	}
	bySuperseded, attacks = map[treaty.Hash]events.Judged{}, slices.Clip(c.attacks)
	maps.Copy(bySuperseded, c.bySuperseded)
	for _, i := range entries {
		entry, err := x.Log().Entry(i)
		if err != nil {
			return nil, nil, err
		}
		q, _, _, err := treaty.PeekInquiry(entry)
		if err != nil {
			return nil, nil, err
		} else if q.Unsourced {
			continue // a repetition
		}
		if at, _, decided := x.Log().Find(q.Verdict); decided {
			v, err := x.Verdict(at)
			if err != nil {
				return nil, nil, err
			}
			if !v.Verdict.Amends.IsZero() {
				bySuperseded[v.Verdict.Amends] = events.Judged{ID: v.ID, Verdict: v.Verdict}
			}
			if events.IsAttack(v.Verdict) {
				attacks = append(attacks, v.Entry())
			}
		}
	}
	c.next, c.bySuperseded, c.attacks = size, bySuperseded, attacks
	return bySuperseded, attacks, nil
}

// successors returns the verdicts of all inquiries and the superseding verdicts of later accords, keyed by the verdict
// that each supersedes. Verdicts on acts earlier than `from` may be omitted.
func (r *Reader) successors(from treaty.Time) (map[treaty.Hash]events.Judged, error) {
	all, err := r.allInquired(treaty.DayOf(from).Add(-oneDay))
	for accord, successors := range r.Index.LaterAmendments {
		for superseded, later := range successors {
			all[superseded] = events.Judged{ID: later.ID, Verdict: later.Verdict, Accord: accord}
		}
	}
	return all, err
}

func (r *Reader) allInquired(from treaty.Time) (map[treaty.Hash]events.Judged, error) {
	all := map[treaty.Hash]events.Judged{}
	err := r.readPrevious(from, func(previous *Reader) error {
		earlier, err := previous.allInquired(from)
		for superseded, j := range earlier {
			j.Accord = cmp.Or(j.Accord, r.Accord().Follows)
			all[superseded] = j
		}
		return err
	})
	own, _, errOwn := r.ownInquired()
	maps.Copy(all, own)
	return all, errors.Join(err, errOwn)
}

// successorsByDay lists, for each day, the successors that can change it: those on its acts, and all that descend from
// a verdict on its acts. Each list is sorted.
func (r *Reader) successorsByDay(successors map[treaty.Hash]events.Judged) (map[treaty.Time][]treaty.Hash, error) {
	byDay := map[treaty.Time][]treaty.Hash{}
	for superseded, first := range successors {
		own := treaty.DayOf(first.Verdict.Time)
		byDay[own] = append(byDay[own], first.ID)
		at, known := r.inquired.times.Load(superseded)
		if !known {
			v, err := r.verdictOfAnyAccord(superseded)
			if err != nil {
				return nil, err
			} else if v == nil {
				continue // no day that this Reader reads has it
			}
			at = v.Time
			r.inquired.times.Store(superseded, at)
		}
		day := treaty.DayOf(at.(treaty.Time))
		for next, ok := first, true; ok; next, ok = successors[next.ID] {
			byDay[day] = append(byDay[day], next.ID)
		}
	}
	for _, ids := range byDay {
		slices.SortFunc(ids, treaty.CompareHash)
	}
	return byDay, nil
}
