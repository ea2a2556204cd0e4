package view

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/index"
	"truceline/treaty"
)

// Whoever was sent a verdict must be sent the one that supersedes it, although that names no party or another.

// Matched reports whether f selects v, or a verdict that v supersedes. It also does if this machine lacks such a
// verdict, because a needless correction is better than a missing one.
func (r *Reader) Matched(f *Filter, v *treaty.Verdict) (bool, error) {
	for !f.Matches(v) {
		if v.Amends.IsZero() {
			return false, nil
		}
		var err error
		if v, err = r.Predecessor(v); v == nil {
			return err == nil, err
		}
	}
	return true, nil
}

// repeatedFor is how long a feed's first page shows a correction, however old the corrected act is.
const repeatedFor = 7 * 24 * time.Hour

// lateCorrections returns the corrections of the last repeatedFor that can come long after their act, newest first:
// withdrawals, verdicts of inquiries, and the breaches that these set aside or restore. A feed repeats them on its
// first page, which the corrected verdict has left. The sensors correct within minutes, so theirs need no repeating.
func (r *Reader) lateCorrections(ctx context.Context) (list []index.FinalVerdict, _ error) {
	x := r.Index
	first, err := x.FirstDecidedAt(x.Log().FinalLedgerTime().Add(-repeatedFor))
	if err != nil {
		return nil, err
	}
	indexes, errWithdrawn := x.Matching(ctx, &Filter{Withdrawn: true}, first, index.End, MaxPage)
	inquired, _, errInquired := r.ownInquired()
	if err := cmp.Or(errWithdrawn, errInquired); err != nil {
		return nil, err
	}
	for _, j := range inquired {
		if i, _, _ := x.Log().Find(j.ID); i >= first {
			indexes = append(indexes, i)
		}
	}
	slices.Sort(indexes)
	for _, i := range slices.Backward(indexes) {
		caused, err := r.withConsequences(i)
		if err != nil {
			return nil, err
		}
		slices.Reverse(caused)
		if list = append(list, caused...); len(list) >= MaxPage {
			return list[:MaxPage], nil
		}
	}
	return list, nil
}

// withConsequences returns the verdict at an index, followed by the sensors' verdicts that supersede others at the same
// ledger time, at most MaxPage in all.
func (r *Reader) withConsequences(i uint64) (list []index.FinalVerdict, _ error) {
	for len(list) < MaxPage {
		next, err := r.Index.Verdicts(i, index.End, 1)
		if err != nil || len(next) == 0 {
			return list, err
		}
		found, err := r.Index.Verdict(next[0])
		if err != nil {
			return nil, err
		}
		if v := found.Verdict; len(list) > 0 && (v.LedgerTime != list[0].Verdict.LedgerTime || v.Amends.IsZero() ||
			v.Withdrawn || v.Basis == treaty.BasisInquiry) {
			break
		}
		list, i = append(list, found), next[0]+1
	}
	return list, nil
}

// VerdictFeed is like Verdicts, but adds the verdicts that supersede a match. The first page also has those of late
// corrections, with the verdicts that they correct.
func (r *Reader) VerdictFeed(ctx context.Context, f *Filter, p Paging) (VerdictList, error) {
	list, err := r.Verdicts(ctx, f, p)
	var late []index.FinalVerdict
	if err == nil && p.Before == index.End {
		late, err = r.lateCorrections(ctx)
	}
	if err != nil {
		return list, err
	}
	var wanted []treaty.Hash
	for _, v := range late {
		if matched, err := r.Matched(f, v.Verdict); err != nil {
			return list, err
		} else if matched {
			wanted = append(wanted, v.ID, v.Verdict.Amends)
		}
	}
	byIndex := map[uint64]Verdict{}
	for _, v := range list.Verdicts {
		byIndex[v.Index], wanted = v, append(wanted, v.NextVerdict())
	}
	for ; len(wanted) > 0; wanted = wanted[1:] {
		i, final, _ := r.Index.Log().Find(wanted[0])
		if _, known := byIndex[i]; known || !final || i >= list.Size {
			continue
		}
		v, err := r.VerdictAt(i)
		if err != nil {
			return list, err
		}
		byIndex[i], wanted = v, append(wanted, v.NextVerdict())
	}
	list.Verdicts = slices.SortedFunc(maps.Values(byIndex), func(a, b Verdict) int { return cmp.Compare(b.Index, a.Index) })
	return list, nil
}

// EventFeed is like EventList, without totals. It keeps the events that once matched f, and its first page also has
// those of late corrections.
func (r *Reader) EventFeed(ctx context.Context, lang *messages.Catalogue, f *Filter, p Paging) (EventList, error) {
	once := *f
	once.Former = true
	list, err := r.eventPage(ctx, lang, once, p)
	if err != nil || p.Before != index.End || list.Next == "" {
		return list, err
	}
	late, err := r.lateCorrections(ctx)
	days, oldest := map[treaty.Time]bool{}, list.Events[len(list.Events)-1].Time
	restored := map[treaty.Hash]bool{}
	for _, v := range late {
		restored[v.ID] = v.Verdict.Outcome == treaty.Breach && v.Verdict.Basis != treaty.BasisInquiry
		days[treaty.DayOf(v.Verdict.Time)], days[treaty.DayOf(v.Verdict.Time.Add(-eventLead))] = true, true
	}
	since := r.Index.Log().FinalLedgerTime().Add(-repeatedFor)
	isRecent := func(c events.Correction) bool { return c.At >= since }
	for _, day := range slices.Backward(slices.Sorted(maps.Keys(days))) {
		if day >= oldest || r.RequireEvents(day) != nil {
			continue
		}
		once.From, once.Until = max(f.From, day), min(cmp.Or(f.Until, oldest), oldest, day.Add(oneDay))
		older, err := r.Events(ctx, &once)
		if err != nil {
			return list, err
		}
		for _, e := range older {
			if restored[e.Lead] || slices.ContainsFunc(e.Corrections, isRecent) {
				list.Events = append(list.Events, r.Describe(lang, &e))
			}
		}
	}
	return list, err
}
