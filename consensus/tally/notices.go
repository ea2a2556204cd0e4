package tally

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// filing is a notice that one nation has filed.
type filing struct {
	Record treaty.Hash   `cbor:"1,keyasint"`
	At     treaty.Time   `cbor:"2,keyasint"` // ledger time when the notice entered the ledger
	Notice treaty.Notice `cbor:"3,keyasint"`
	// Ended, under rules 6, is when the nation signed the end. The filing is still kept, because it determines
	// since when the notice has counted.
	Ended treaty.Time `cbor:"4,keyasint,omitempty"`
}

// takeNotice stores nation i's notice. The notice has an effect only once f+1 nations have filed it, which
// treaty.LedgerFacts checks later.
func (s *State) takeNotice(i int, r *treaty.Record, now treaty.Time) (rejected string, about treaty.Hash) {
	n, b := &s.nations[i], r.Notice
	if b.Until < s.oldestNoticeEnd(now) {
		return RejectedNoticeOver, treaty.Hash{}
	}
	switch k := slices.IndexFunc(n.notices, func(f filing) bool { return f.Notice == b.Filed() }); {
	case k >= 0 && b.End && n.notices[k].Ended == 0:
		// On a quiet line ledger time lags by up to a minute, and the end must not reach back.
		n.notices[k].Ended = max(now, min(r.Time, maxTime), 1)
		return "", treaty.Hash{}
	case k >= 0:
		return RejectedRepeated, n.notices[k].Record // the time of the first filing counts
	case b.End:
		return RejectedNotFiled, treaty.Hash{}
	case len(n.notices) >= treaty.MaxFilings: // the quota is per nation, so no nation can crowd out another's notices
		return RejectedQuota, treaty.Hash{}
	}
	at, _ := slices.BinarySearchFunc(n.notices, b.Until, func(f filing, t treaty.Time) int {
		return cmp.Or(cmp.Compare(f.Notice.Until, t), -1) // insert after the notices with the same end
	})
	n.notices = slices.Insert(n.notices, at, filing{Record: r.ID, At: now, Notice: *b})
	return "", treaty.Hash{}
}

// maxActToSeal is an upper bound on the time from an act to the last seal in which nodes search for evidence of that
// act (see node/judging/search).
const maxActToSeal = 10 * time.Minute

// oldestNoticeEnd returns the cut-off for stored notices: a notice that ended before it is dropped. No act before the
// cut-off can still be judged, because its seals are older than the horizon and can no longer be cited.
func (s *State) oldestNoticeEnd(now treaty.Time) treaty.Time {
	return s.Horizon(now).Add(-maxActToSeal)
}

// dropNotices drops the nation's notices that ended before the given time.
func (n *nation) dropNotices(from treaty.Time) {
	k := 0
	for k < len(n.notices) && n.notices[k].Notice.Until < from {
		k++
	}
	n.notices = n.notices[k:]
}

// Facts returns the stored notices that were filed at or before the given ledger time. Once the ledger has passed that
// time, later calls return no additional notices.
func (s *State) Facts(through treaty.Time) *treaty.LedgerFacts {
	d := &treaty.LedgerFacts{Through: through, Lag: s.net.Accord.Policy.SealAhead()}
	for i := range s.nations {
		for _, f := range s.nations[i].notices {
			if f.Ended > through {
				f.Ended = 0
			}
			if f.At <= through {
				d.Filings = append(d.Filings, treaty.Filing{
					Nation: s.net.Members()[i].Nation, Record: f.Record,
					At: f.At, Notice: f.Notice, Ended: f.Ended,
				})
			}
		}
	}
	return d
}

// Filings returns the notices as of now. It includes the ends that are ahead of ledger time only because that lags, but
// not those that are dated to the future.
func (s *State) Filings() *treaty.LedgerFacts {
	return s.Facts(s.LedgerTime().Add(s.net.Accord.Policy.SealAhead()))
}

// checkNotices validates one nation's notices in a decoded state.
func checkNotices(list []filing) error {
	if len(list) > treaty.MaxFilings {
		return fmt.Errorf("%d notices exceed the quota of %d", len(list), treaty.MaxFilings)
	}
	seen := map[treaty.Notice]bool{}
	for i := range list {
		f := &list[i]
		switch {
		case f.Record.IsZero():
			return fmt.Errorf("notice %d has no record", i)
		case !validTime(f.At):
			return fmt.Errorf("notice %d: ledger time %d is out of range", i, f.At)
		case !validTime(f.Ended) || f.Notice.End:
			return fmt.Errorf("notice %d has an invalid end", i)
		case seen[f.Notice]:
			return fmt.Errorf("notice %d is repeated", i)
		case i > 0 && list[i-1].Notice.Until > f.Notice.Until:
			return fmt.Errorf("notice %d is out of order", i)
		}
		if err := f.Notice.Check(); err != nil {
			return fmt.Errorf("notice %d: %w", i, err)
		}
		seen[f.Notice] = true
	}
	return nil
}
