package casefile

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// GroupFilings groups the nations' filings in d by the notice that was filed, and returns the notices in the order of
// their start times.
func GroupFilings(net *treaty.Network, d *treaty.Docket) []Notice {
	items := []Notice{}
	at := map[treaty.Notice]int{}
	slices.SortStableFunc(d.Filings, func(a, b treaty.Filing) int { return cmp.Compare(a.At, b.At) })
	for _, f := range d.Filings {
		i, known := at[f.Notice]
		if !known {
			i = len(items)
			at[f.Notice] = i
			items = append(items, Notice{
				ID: treaty.HashOf(treaty.Encode(&f.Notice)), Notice: f.Notice,
				Needed: net.F + 1,
			})
		}
		items[i].Filed = append(items[i].Filed, f)
	}
	for i := range items {
		it := &items[i]
		for _, n := range (&treaty.Docket{Through: d.Through, Filings: it.Filed}).Counted(it.Needed) {
			it.Since, it.Ended = n.Since, 0
			it.Covers, _ = net.Accord.NoticeCovers(&n.Notice, n.Since)
			if n.Notice.Until < it.Notice.Until {
				it.Ended = n.Notice.Until
			}
		}
	}
	slices.SortFunc(items, func(a, b Notice) int {
		return cmp.Or(cmp.Compare(a.Notice.From, b.Notice.From), treaty.CompareHash(a.ID, b.ID))
	})
	return items
}

// Nations returns the nations that have filed the notice, and those that have since ended their part in it.
func (n *Notice) Nations() (taking, ended []treaty.Nation) {
	for _, f := range n.Filed {
		if f.Ended == 0 {
			taking = append(taking, f.Nation)
		} else {
			ended = append(ended, f.Nation)
		}
	}
	return taking, ended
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
