package incursiontext

import (
	"cmp"
	"slices"

	"truceline/publish/events"
	"truceline/treaty"
)

// During selects the incursions and occupations that a page on the period [from, until) shows, the gravest first. Those
// are all that began in the period, and the grave ones that last into it. The candidates are the main verdicts of
// `list`, and further standing verdicts.
func During(a *treaty.Accord, from, until treaty.Time, list []events.Event, further []events.Judged) []events.Judged {
	var shown []events.Judged
	add := func(j events.Judged) {
		if v := j.Verdict; events.IsAttack(v) && v.Time < until && (v.Time >= from || lastsUntil(a, j, from)) {
			shown = append(shown, j)
		}
	}
	for i := range list {
		add(list[i].Member(list[i].Lead).Judged)
	}
	for _, j := range further {
		add(j)
	}
	slices.SortFunc(shown, func(x, y events.Judged) int {
		return cmp.Or(events.ByAttack(x.Verdict, y.Verdict), cmp.Compare(y.Verdict.Time, x.Verdict.Time),
			treaty.CompareHash(x.ID, y.ID))
	})
	return slices.CompactFunc(shown, func(x, y events.Judged) bool { return x.ID == y.ID })
}

func lastsUntil(a *treaty.Accord, j events.Judged, t treaty.Time) bool {
	inForce := func(c treaty.Contest) bool { return c.InForce(t) }
	return events.IsGraveAttack(j.Verdict) && slices.ContainsFunc(treaty.Contests{}.With(a, j.ID, j.Verdict), inForce)
}
