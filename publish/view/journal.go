package view

import (
	"errors"
	"slices"
	"sync"

	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/treaty"
)

// A journal holds one log's verdicts on the acts of a day, with their harm. It decodes each verdict once.
type journal struct {
	mu       sync.Mutex
	next     uint64          // the next index of the log to read
	verdicts []loggedVerdict // readers share the elements, so a change copies the slice
	cases    map[treaty.Hash][]int
}

type loggedVerdict struct {
	events.Judged
	index uint64
}

// verdictsOn returns this log's verdicts on the acts of a day, in log order. The caller must not modify them.
func (r *Reader) verdictsOn(day treaty.Time) ([]loggedVerdict, error) {
	key, stamp := dayKey{day, dayJournal}, index.Stamp(r.Index.Floor())
	j, ok := recall[*journal](r, key, stamp)
	if !ok {
		j = new(journal)
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	err := j.update(r.Index, day, func(treaty.Time) bool { return true })
	r.remember(key, stamp, j, len(j.verdicts)*verdictBytes)
	return j.verdicts, err
}

// verdictsIn is like verdictsOn, for the acts of the day that lie in [from, until).
func (r *Reader) verdictsIn(day, from, until treaty.Time) ([]loggedVerdict, error) {
	if from <= day && day.Add(oneDay) <= until {
		return r.verdictsOn(day)
	}
	var j journal
	err := j.update(r.Index, day, func(at treaty.Time) bool { return from <= at && at < until })
	return j.verdicts, err
}

// update reads the day's new entries. It skips the verdicts whose time is not wanted.
func (j *journal) update(x *index.Index, day treaty.Time, wanted func(treaty.Time) bool) error {
	entries, err := x.DayEntries(day, j.next)
	if err != nil || len(entries) == 0 {
		return err
	}
	if j.verdicts = slices.Clone(j.verdicts); j.cases == nil {
		j.cases = map[treaty.Hash][]int{}
	}
	for _, e := range entries {
		if e.IsHarm {
			err = j.updateHarm(x, e.Case)
		} else if wanted(e.Time) {
			err = j.load(x, e)
		}
		if err != nil {
			return err
		}
		j.next = e.Index + 1
	}
	return nil
}

func (j *journal) load(x *index.Index, e index.DayEntry) error {
	final, errVerdict := x.Verdict(e.Index)
	uncertainty, errUncertainty := x.UncertaintyM(e.Index)
	said, errHarm := x.HarmOfCase(e.Case)
	if err := errors.Join(errVerdict, errUncertainty, errHarm); err != nil {
		return err
	}
	v := events.Judged{ID: final.ID, Verdict: final.Verdict, UncertaintyM: uncertainty}
	if e.Case != final.Verdict.Incident {
		status, err := x.Status(final)
		if err != nil {
			return err
		}
		v.YieldsTo = status.YieldsTo
	}
	if len(said) > 0 {
		v.SetHarm(x.Net(), said)
	}
	j.cases[e.Case], j.verdicts = append(j.cases[e.Case], len(j.verdicts)), append(j.verdicts, loggedVerdict{v, e.Index})
	return nil
}

func (j *journal) updateHarm(x *index.Index, caseID treaty.Hash) error {
	said, err := x.HarmOfCase(caseID)
	if err != nil {
		return err
	}
	for _, i := range j.cases[caseID] {
		j.verdicts[i].SetHarm(x.Net(), said)
	}
	return nil
}
