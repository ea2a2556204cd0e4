package treaty

import (
	"cmp"
	"slices"
	"time"
)

// NoticeCount counts the filings and the ends of one notice. It takes f+1 nations to make a notice count, and f+1 to
// end one that counts. An ended notice never counts again, because a nation must file a notice before it can sign the
// end, and such a filing must not revive it.
//
// Set the first three fields, and then call File and End in the order of the records.
type NoticeCount struct {
	Notice Notice
	Needed int           // f+1
	Lag    time.Duration // see LedgerFacts.Lag

	// Nations lists the nations that have made the notice count, and the other filers that have signed no end.
	Nations []Nation
	// Since is the time of the filing that made the notice count.
	Since Time
	// Ending lists the nations that have signed an end since the notice counts.
	Ending []Nation
	// Ended is the time at which the end takes effect, or zero while too few nations have signed it.
	Ended Time

	ends []Time // of the nations in Ending, sorted
}

// Counts reports whether enough nations have filed the notice. It remains true after the end.
func (c *NoticeCount) Counts() bool { return len(c.Nations) >= c.Needed }

// File counts a nation's filing.
func (c *NoticeCount) File(k Nation, at Time) {
	if slices.Contains(c.Nations, k) {
		return
	}
	if c.Nations = append(c.Nations, k); len(c.Nations) == c.Needed {
		c.Since = at
	}
}

// End counts a nation's end. Before the notice counts, an end only retracts the nation's own filing. It is not saved
// for later, since f nations could then end the notice.
func (c *NoticeCount) End(k Nation, at Time) {
	i := slices.Index(c.Nations, k)
	if i < 0 || slices.Contains(c.Ending, k) {
		return
	}
	if c.Counts() {
		c.Ending, c.ends = append(c.Ending, k), append(c.ends, at)
		// One of the earliest f+1 ends is honest, so the last of them is no earlier than an honest signature. The last
		// nation may have dated its own end back as far as ledger time lags.
		if slices.Sort(c.ends); len(c.ends) >= c.Needed {
			c.Ended = c.ends[c.Needed-1].Add(c.Lag)
		}
	}
	if !c.Counts() || i >= c.Needed {
		c.Nations = slices.Delete(c.Nations, i, i+1)
	}
}

// Until returns the time up to which the notice covers acts, if it counts.
func (c *NoticeCount) Until() Time { return min(c.Notice.Until, cmp.Or(c.Ended, c.Notice.Until)) }

// Count returns the count of each notice in d.Filings. The notices that count come first, in the order in which they
// began to count. Only a nation's first MaxFilings filings are counted, so that its flood displaces nothing.
func (d *LedgerFacts) Count(need int) (counts []*NoticeCount) {
	var steps, ends []Filing
	for _, f := range d.Filings {
		steps = append(steps, f)
		if f.Ended != 0 {
			f.At, f.Notice.End = f.Ended, true
			ends = append(ends, f)
		}
	}
	slices.SortFunc(steps, func(a, b Filing) int {
		return cmp.Or(cmp.Compare(a.Nation, b.Nation), a.Notice.compare(b.Notice))
	})
	// At equal times the ends come last. Ledger time may stand still for a minute, and an end in that minute must not
	// pass for a retraction from before the notice counted.
	steps = slices.DeleteFunc(append(steps, ends...), func(f Filing) bool { return f.At > d.Through })
	slices.SortStableFunc(steps, func(a, b Filing) int { return cmp.Compare(a.At, b.At) })

	filed, byNotice := map[Nation]int{}, map[Notice]*NoticeCount{}
	var all []*NoticeCount
	for _, f := range steps {
		c := byNotice[f.Notice.Filed()]
		if c == nil {
			c = &NoticeCount{Notice: f.Notice.Filed(), Needed: need, Lag: d.Lag}
			byNotice[c.Notice], all = c, append(all, c)
		}
		switch counted := c.Counts(); {
		case f.Notice.End:
			c.End(f.Nation, f.At)
		case filed[f.Nation] < MaxFilings:
			filed[f.Nation]++
			if c.File(f.Nation, f.At); c.Counts() && !counted {
				counts = append(counts, c)
			}
		}
	}
	return append(counts, slices.DeleteFunc(all, (*NoticeCount).Counts)...)
}

// CountedNotice is a notice that enough nations have filed, with the ledger time since which it counts. If enough
// nations have ended it, its period ends then.
type CountedNotice struct {
	Notice Notice `cbor:"1,keyasint" json:"notice"`
	Since  Time   `cbor:"2,keyasint" json:"since"`
	// Accord is the digest of the accord in whose ledger the notice counts, or zero for this accord.
	Accord Hash `cbor:"3,keyasint,omitzero" json:"accord,omitzero"`
}

// Counted returns, in a fixed order, the notices that at least `need` distinct nations have filed. After them come the
// notices taken over from another accord (d.Carried).
func (d *LedgerFacts) Counted(need int) (counted []CountedNotice) {
	for _, c := range d.Count(need) {
		n := c.Notice
		if n.Until = c.Until(); c.Counts() && n.From < n.Until {
			counted = append(counted, CountedNotice{Notice: n, Since: c.Since})
		}
	}
	return append(counted, d.Carried...)
}

// countNotices is like LedgerFacts.Counted, but returns only the notices whose period contains t.
func (d *LedgerFacts) countNotices(t Time, need int) []CountedNotice {
	if len(d.Filings) == 0 && len(d.Carried) == 0 {
		return nil
	}
	near := *d
	near.Filings = nil
	for _, f := range d.Filings {
		if inSpan(f.Notice.From, f.Notice.Until, t) {
			near.Filings = append(near.Filings, f)
		}
	}
	return slices.DeleteFunc(near.Counted(need), func(n CountedNotice) bool {
		return !inSpan(n.Notice.From, n.Notice.Until, t)
	})
}
