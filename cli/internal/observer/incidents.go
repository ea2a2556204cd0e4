package observer

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"

	"truceline/cli/offline"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// incident serves an incident that has a verdict, with its records. The parties' replies are left out.
func (p *Page) incident(w http.ResponseWriter, r *http.Request, usual *reading) error {
	from, errFrom := number(r.URL.Query(), "from", 0, 0, math.MaxInt)
	limit, errLimit := number(r.URL.Query(), "limit", 100, 1, view.MaxPage)
	if err := errors.Join(errFrom, errLimit); err != nil {
		return err
	}
	of, verdicts, err := p.search(w, r, usual, func(id treaty.Hash, v offline.Listed) bool { return v.Verdict.Incident == id })
	if err != nil {
		return err
	}
	slices.Reverse(verdicts)
	out := view.Incident{ID: verdicts[0].Verdict.Incident, Exercise: of.Net.Accord.Exercise, Verdicts: verdicts}
	proposal, indexes := of.recordsAbout(verdicts)
	indexes = slices.DeleteFunc(indexes, func(i uint64) bool { return i < uint64(from) })
	if len(indexes) > limit {
		out.Next = fmt.Sprintf("/v1/incidents/%s?from=%d&limit=%d", out.ID, indexes[limit], limit)
		indexes = indexes[:limit]
	}
	if out.Records, err = of.records(r.Context(), append(proposal, indexes...)); err != nil {
		return p.refuse("incident "+out.ID.Short(), err)
	}
	return answer(w, http.StatusOK, out)
}

// recordsAbout returns the indexes of the records about some verdicts on one incident, in ascending order. `proposal`
// holds that of the incident itself, unless the log lacks it.
func (r *reading) recordsAbout(verdicts []view.Verdict) (proposal, others []uint64) {
	subjects := []treaty.Hash{verdicts[0].Verdict.Incident}
	for _, v := range verdicts {
		subjects = append(subjects, v.Subjects()...)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if i, ok := r.proposals[subjects[0]]; ok {
		proposal = []uint64{i}
	}
	for _, subject := range subjects {
		for _, m := range r.about[subject] {
			others = append(others, m.index)
		}
	}
	slices.Sort(others)
	return proposal, slices.Compact(others)
}

// records fetches the records at some indexes again, since a whole ledger's would not fit in memory.
func (r *reading) records(ctx context.Context, indexes []uint64) ([]view.Record, error) {
	records := []view.Record{}
	for _, i := range indexes {
		entry, err := r.ledger.entry(ctx, i)
		if err != nil {
			return nil, err
		}
		record, err := r.Net.ReadRecord(entry)
		if err != nil {
			return nil, err
		}
		records = append(records, view.RecordOf(r.Net, record, i))
	}
	return records, nil
}
