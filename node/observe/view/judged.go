package view

import (
	"errors"
	"math"
	"slices"

	"truceline/internal/events"
	"truceline/internal/standing"
	"truceline/node/internal/index"
	"truceline/treaty"
)

// firstVerdictFor returns an index below which no verdict concerns an act at or after t.
func firstVerdictFor(x *index.Index, t treaty.Time) (uint64, error) {
	return x.FirstDecidedAt(t.Add(-x.Net().Accord.Policy.SealAhead()))
}

// Judged returns the verdicts on acts in [from, until) among the log's first `size` entries, in log order. It omits
// superseded verdicts, and appends the verdicts by which later accords have superseded any of this log's verdicts. It
// selects by the time of the act, since a withdrawal or an inquiry can come at any later date.
func (r *Reader) Judged(from, until treaty.Time, size uint64) ([]events.Judged, error) {
	if err := r.Require(from); err != nil {
		return nil, err
	}
	first, err := firstVerdictFor(r.Index, from)
	if err != nil {
		return nil, err
	}
	indexes, err := r.Index.Matching(&Filter{From: from, Until: until}, first, size, math.MaxInt)
	if err != nil {
		return nil, err
	}
	var judged, elsewhere []events.Judged
	for _, i := range slices.Backward(indexes) {
		v, err := r.Index.Verdict(i)
		if err != nil {
			return nil, err
		}
		status, errStatus := r.Index.Status(v)
		harm, errHarm := r.Index.Harm(v.Verdict.Incident)
		if err := errors.Join(errStatus, errHarm); err != nil {
			return nil, err
		}
		j := events.Judged{ID: v.ID, Verdict: v.Verdict, YieldsTo: status.YieldsTo, Harm: harm}
		if !status.Superseded() {
			judged = append(judged, j)
			continue
		}
		switch at, _, inThisLog := r.Index.Log().Find(status.Successor.ID); {
		case !inThisLog:
			current, err := standing.Current(r.Index, status.Successor)
			if err != nil {
				return nil, err
			}
			elsewhere = append(elsewhere, events.Judged{ID: current.ID, Verdict: current.Verdict, Harm: harm})
		case at >= size:
			judged = append(judged, j)
		}
	}
	return append(judged, elsewhere...), nil
}
