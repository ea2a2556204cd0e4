package filing

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// endNotice signs the end of a notice that counts, or retracts this nation's filing of one that does not.
//
// The tally takes an end only from a nation that has filed the notice, so any other nation signs two records. Its
// filing is harmless even without the second record, because it is signed only for a notice that counts already.
func (f *Filer) endNotice(ctx context.Context, end *treaty.Notice) (*FiledNotice, error) {
	if err := end.CheckRules(f.Net.Accord.Policy); err != nil {
		return nil, err
	}
	var d *treaty.LedgerFacts
	f.Tally(func(s *tally.State) { d = s.Filings() })
	n, next := end.Filed(), f.succession().Successor.From
	c := countOf(d, n, f.Net)
	own := slices.IndexFunc(d.Filings, func(x treaty.Filing) bool { return x.Nation == f.Nation && x.Notice == n })
	switch {
	case slices.ContainsFunc(f.CarriedNotices(), func(x treaty.CountedNotice) bool { return x.Notice == n }),
		c.Counts() && next != 0 && f.Now() >= next:
		return nil, errors.New("a notice that counts at a change of accord cannot be ended after the change")
	case own >= 0 && d.Filings[own].Ended != 0:
		return nil, errors.New("this nation has signed the end already: truceline node notice list")
	case own >= 0:
	case c.Ended != 0:
		return nil, fmt.Errorf("the nations have ended the notice already, from %s on", c.Ended)
	case !c.Counts():
		return nil, errors.New("there is nothing to end, because the notice does not count and " +
			"this nation has not filed it: truceline node notice list")
	case !f.countsFinally(d, n):
		return nil, errors.New("the filings of the notice are not FINAL yet: try again in a few seconds")
	default:
		if _, err := f.submitNotices(ctx, &n, []treaty.Notice{n}); err != nil {
			return nil, fmt.Errorf("a nation must file a notice to sign its end: %w", err)
		}
	}
	filed := &FiledNotice{ID: treaty.HashOf(treaty.Encode(&n))}
	if missing := c.Needed - len(c.Ending) - 1; c.Counts() && missing > 0 {
		filed.Warning = fmt.Sprintf("the notice counts until %d nations have signed its end, so ask %d more",
			c.Needed, missing)
	} else if !c.Counts() {
		filed.Warning = "this retracts the nation's filing for good; if others complete the notice within two minutes, " +
			"it may count nevertheless, so check truceline node notice list then"
	}
	var err error
	if filed.Record, err = f.Submit(ctx, end); err != nil {
		return nil, fmt.Errorf("the end is not signed, so try again: %w", err)
	}
	return filed, nil
}

// countsFinally reports whether the FINAL filings alone make a notice count. A new leader may discard the others.
func (f *Filer) countsFinally(d *treaty.LedgerFacts, n treaty.Notice) bool {
	final := *d
	final.Filings = slices.DeleteFunc(slices.Clone(d.Filings), func(x treaty.Filing) bool {
		if x.Notice != n {
			return true
		}
		_, isFinal, _ := f.Ledger.Find(x.Record)
		return !isFinal
	})
	return countOf(&final, n, f.Net).Counts()
}

// countOf returns the count of one notice, which is empty if no nation has filed it.
func countOf(d *treaty.LedgerFacts, n treaty.Notice, net *treaty.Network) *treaty.NoticeCount {
	for _, c := range d.Count(net.F + 1) {
		if c.Notice == n {
			return c
		}
	}
	return &treaty.NoticeCount{Notice: n, Needed: net.F + 1}
}
