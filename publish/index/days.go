package index

import (
	"cmp"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
)

// A DayEntry is a verdict on an act of a day, or a report of harm about such an act.
type DayEntry struct {
	Index uint64
	Case  treaty.Hash // see CaseOf
	// Time is that of a verdict's act. It is not set for a report of harm.
	Time   treaty.Time
	IsHarm bool
}

func dayKey(day treaty.Time) []byte { return kv.Uint64(uint64(day)) }

// addToDay lists a verdict under the day of its act. The verdict must be listed under its incident already.
func (w *writer) addToDay(i uint64, v *treaty.Verdict) error {
	caseID, err := w.caseOf(w.batch, v.Incident)
	if errors.Is(err, ledger.ErrIncomplete) { // the incident precedes a partial index
		caseID, err = v.Incident, nil
	}
	day := dayKey(treaty.DayOf(v.Time))
	return errors.Join(err, w.set(w.key(kindCaseDay, caseID[:], day), nil),
		w.reviseDay(day, i, slices.Concat(caseID[:], kv.Uint64(uint64(v.Time)))))
}

// addHarmToDays lists a report of harm under each day on which its case has a verdict.
func (w *writer) addHarmToDays(i uint64, caseID treaty.Hash) error {
	days, err := scanAscending(w.batch, w.key(kindCaseDay, caseID[:]), 0, math.MaxUint64, math.MaxInt)
	for _, day := range days {
		err = errors.Join(err, w.reviseDay(kv.Uint64(day), i, caseID[:]))
	}
	return err
}

func (w *writer) reviseDay(day []byte, i uint64, entry []byte) error {
	first, end, err := entriesOfDay(kv.Get(w.batch, w.key(kindDay, day)))
	if end == 0 {
		first = i
	}
	return errors.Join(err, w.set(w.key(kindDayEntry, day, kv.Uint64(i)), entry),
		w.set(w.key(kindDay, day), slices.Concat(kv.Uint64(i), kv.Uint64(first))))
}

// entriesOfDay decodes a value of kindDay as the range [first, end) of the log, which is empty for a missing value.
func entriesOfDay(value []byte, err error) (first, end uint64, _ error) {
	if err != nil || value == nil {
		return 0, 0, err
	}
	if len(value) != 16 {
		return 0, 0, errCorrupt("a day", value)
	}
	return binary.BigEndian.Uint64(value[8:]), binary.BigEndian.Uint64(value) + 1, nil
}

// entriesOfPeriod returns a range [first, end) of the log that has all verdicts on the acts in [from, until). A zero
// `until` means no end.
func (x *Index) entriesOfPeriod(from, until treaty.Time) (first, end uint64, err error) {
	first, from = End, treaty.DayOf(max(0, from))
	lower, upper := numberRange(x.key(kindDay), uint64(from), uint64(max(from, cmp.Or(until, Never))))
	err = kv.Each(x.db, lower, upper, func(_, value []byte) error {
		dayFirst, dayEnd, err := entriesOfDay(value, nil)
		first, end = min(first, dayFirst), max(end, dayEnd)
		return err
	})
	return first, end, err
}

// Days returns the days in [from, until) whose acts have verdicts, in ascending order.
func (x *Index) Days(from, until treaty.Time) ([]treaty.Time, error) {
	from = max(0, from)
	days, err := scanAscending(x.db, x.key(kindDay), uint64(from), uint64(max(from, until)), math.MaxInt)
	if err != nil {
		return nil, err
	}
	return Load(days, func(day uint64) (treaty.Time, error) { return treaty.Time(day), nil })
}

// DayRevision returns a number that grows with each of a day's entries, and with no other. It is 0 if there are none.
func (x *Index) DayRevision(day treaty.Time) (uint64, error) {
	_, end, err := entriesOfDay(kv.Get(x.db, x.key(kindDay, dayKey(day))))
	return end, err
}

// DayEntries returns a day's entries from a log index on, oldest first.
func (x *Index) DayEntries(day treaty.Time, from uint64) (entries []DayEntry, err error) {
	lower, upper := numberRange(x.key(kindDayEntry, dayKey(day)), from, End)
	err = kv.Each(x.db, lower, upper, func(key, value []byte) error {
		if !isDayEntry(value) {
			return errCorrupt("a day's entry", value)
		}
		e := DayEntry{Index: binary.BigEndian.Uint64(key[len(key)-8:]), Case: treaty.Hash(value)}
		if e.IsHarm = len(value) == len(e.Case); !e.IsHarm {
			e.Time = treaty.Time(binary.BigEndian.Uint64(value[len(e.Case):]))
		}
		entries = append(entries, e)
		return nil
	})
	return entries, err
}

func isDayEntry(value []byte) bool { return len(value) == 32 || len(value) == 32+8 }
