package view

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"truceline/publish/events"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Judged returns the verdicts on acts in [from, until) among the log's first `size` entries, in log order. It omits
// superseded verdicts, and appends the verdicts by which later accords have superseded any of this log's verdicts. It
// selects by the time of the act, since a withdrawal or an inquiry can come at any later date.
func (r *Reader) Judged(from, until treaty.Time, size uint64) ([]events.Judged, error) {
	if err := r.Require(from); err != nil {
		return nil, err
	}
	return r.judged(from, until, size)
}

func (r *Reader) judged(from, until treaty.Time, size uint64) (judged []events.Judged, _ error) {
	var all []loggedVerdict
	for day := treaty.DayOf(from); day < until; day = day.Add(oneDay) {
		logged, err := r.verdictsIn(day, from, until)
		if err != nil {
			return nil, err
		}
		all = append(all, logged...)
	}
	slices.SortFunc(all, inLogOrder)
	for _, v := range all {
		next, err := r.Index.Successor(v.ID)
		if err != nil {
			return nil, err
		}
		if v.index < size && (next.ID.IsZero() || r.isBeyond(next.ID, size)) {
			judged = append(judged, events.Judged{ID: v.ID, Verdict: v.Verdict, YieldsTo: v.YieldsTo, Harm: v.Harm})
		}
	}
	later, err := r.judgedLater(from, until)
	for _, v := range later {
		judged = append(judged, v.Judged)
	}
	return judged, err
}

func inLogOrder(a, b loggedVerdict) int { return cmp.Compare(a.index, b.index) }

// isBeyond reports whether this log has an entry, but not among its first `size`.
func (r *Reader) isBeyond(id treaty.Hash, size uint64) bool {
	at, _, inThisLog := r.Index.Log().Find(id)
	return inThisLog && at >= size
}

// judgedLater returns the standing verdicts on acts in [from, until) by which later accords have superseded this log's.
func (r *Reader) judgedLater(from, until treaty.Time) (list []loggedVerdict, _ error) {
	x := r.Index
	for _, successors := range x.LaterAmendments {
		for id, later := range successors {
			i, final, _ := x.Log().Find(id)
			if !final {
				continue
			}
			superseded, errVerdict := x.Verdict(i)
			successor, errSuccessor := x.Successor(id)
			current, errCurrent := standing.Current(x, later)
			if err := errors.Join(errVerdict, errSuccessor, errCurrent); err != nil {
				return nil, err
			}
			if at := current.Verdict.Time; successor.ID == later.ID && from <= at && at < until {
				harm, err := x.Harm(superseded.Verdict.Incident)
				if err != nil {
					return nil, err
				}
				list = append(list, loggedVerdict{events.Judged{ID: current.ID, Verdict: current.Verdict, Harm: harm}, i})
			}
		}
	}
	slices.SortFunc(list, inLogOrder)
	return list, nil
}

// JudgedAround returns what report.Make and report.Covered need for a day. The verdicts of the previous accord,
// `before`, come first, from the first sizeBefore entries of its log. The caller must Require the day.
func (r *Reader) JudgedAround(
	day treaty.Time, size, sizeBefore uint64,
) (all []events.Judged, before *treaty.Accord, _ error) {
	from, until := day.Add(-eventLead), day.Add(oneDay+time.Minute)
	own, err := r.judged(from, until, size)
	if err != nil {
		return nil, nil, err
	}
	err = r.readPrevious(from, func(previous *Reader) error {
		before = previous.Accord()
		judged, err := previous.judged(from, until, sizeBefore)
		for _, j := range judged {
			if _, _, inOwnLog := r.Index.Log().Find(j.ID); !inOwnLog {
				j.Accord = previous.Index.Net().Digest
				all = append(all, j)
			}
		}
		return err
	})
	return append(all, own...), before, err
}
