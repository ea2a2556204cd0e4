package report

import (
	"cmp"
	"slices"
	"time"

	"truceline/publish/events"
	"truceline/treaty"
)

const oneDay = 24 * time.Hour

// Trend has the totals of some days, and of as many days before them.
type Trend struct {
	Days        int
	Now, Before events.Totals
}

// CountDays counts each party's breaches on each of the given number of days up to `end`, and compares the later half
// of those days with the earlier. f.Since must be set.
func (f *PeriodSummary) CountDays(period *Days, days int, end treaty.Time, u *events.Unjudged) (err error) {
	a := period.accord
	f.Days, f.Presumed = make([][2]int, days), make([][2]int, days)
	f.Sizes, f.PresumedActs, f.Known = make([][2]events.Size, days), make([][2]int, days), make([]events.PeriodCoverage, days)
	first := treaty.DayOf(end - 1).Add(-time.Duration(days-1) * oneDay)
	for i := range days {
		start := first.Add(time.Duration(i) * oneDay)
		t := u.Qualify(a, period.daily[start].all, period.Notable, start, start.Add(oneDay))
		f.Known[i], f.PresumedActs[i] = t.PeriodCoverage, period.daily[start].presumedActs
		for party, p := range t.Parties {
			f.Days[i][party], f.Presumed[i][party], f.Sizes[i][party] = p.Breaches(), p.Presumed, p.Size
		}
	}
	unsourced := slices.DeleteFunc(slices.Clone(period.Notable), func(e events.Event) bool { return e.Time < first })
	f.Unsourced = slices.Compact(slices.Sorted(slices.Values(append(f.Unsourced, unsourcedParties(a, unsourced)...))))

	// compare returns the totals of [start, end), and of the same hours `length` earlier. If the last day is not over,
	// the earlier period thus ends at the same time of day, since every morning would otherwise show a fall.
	compare := func(start treaty.Time, length time.Duration) *Trend {
		now, errNow := period.survey(u, start, end)
		before, errBefore := period.survey(u, start.Add(-length), end.Add(-length))
		err = cmp.Or(err, errNow, errBefore)
		if f.Since > start.Add(-length) || !now.Compares() || !before.Compares() {
			return nil
		}
		return &Trend{int(length / oneDay), now, before}
	}
	half := time.Duration(days/2) * oneDay
	f.Trend = compare(treaty.DayOf(end-1).Add(oneDay-half), half)
	if weeks := compare(end.Add(-7*oneDay), 7*oneDay); weeks != nil {
		for party, now := range weeks.Now.Parties {
			before := weeks.Before.Parties[party]
			f.Weeks = append(f.Weeks, [2]int{now.Breaches(), before.Breaches()})
			f.WeekActs = append(f.WeekActs, [2]int{now.Acts(), before.Acts()})
		}
	}
	return err
}
