package casefile

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// GroupFilings groups the nations' filings in d by the notice that was filed, and returns the notices in the order of
// their start times.
func GroupFilings(net *treaty.Network, d *treaty.LedgerFacts) []Notice {
	filed := map[treaty.Notice][]treaty.Filing{}
	slices.SortStableFunc(d.Filings, func(a, b treaty.Filing) int { return cmp.Compare(a.At, b.At) })
	for _, f := range d.Filings {
		filed[f.Notice] = append(filed[f.Notice], f)
	}
	items := []Notice{}
	for _, c := range d.Count(net.F + 1) {
		it := Notice{
			ID: treaty.HashOf(treaty.Encode(&c.Notice)), Notice: c.Notice, Filed: filed[c.Notice], Nations: c.Nations,
			Needed: c.Needed, Since: c.Since, Ending: c.Ending, Ended: c.Ended,
		}
		if c.Notice.Until = c.Until(); c.Counts() {
			it.Covers, _ = net.Accord.NoticeCovers(&c.Notice, c.Since)
		}
		items = append(items, it)
	}
	slices.SortFunc(items, func(a, b Notice) int {
		return cmp.Or(cmp.Compare(a.Notice.From, b.Notice.From), treaty.CompareHash(a.ID, b.ID))
	})
	return items
}

// CarriedNotices returns the matching notices among those carried over from the previous accord.
func CarriedNotices(carried []treaty.CountedNotice, match func(*treaty.Notice) bool) (items []Notice) {
	for _, x := range carried {
		if match(&x.Notice) {
			id := treaty.HashOf(treaty.Encode(&x.Notice))
			items = append(items, Notice{
				ID: id, Notice: x.Notice, Filed: []treaty.Filing{}, Since: x.Since,
				Covers: x.Notice.From, Accord: x.Accord,
			})
		}
	}
	return items
}
