package tally

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// filing is a kept notice. It never changes once ledger time has begun.
type filing struct {
	Record treaty.Hash   `cbor:"1,keyasint"`
	At     treaty.Time   `cbor:"2,keyasint"` // ledger time when it was taken
	Notice treaty.Notice `cbor:"3,keyasint"`
}

// takeNotice keeps a notice. What it is worth is for the accord's rules to say (treaty.Docket), which ask for the same
// one from f+1 nations.
func (s *State) takeNotice(i int, r *treaty.Record, now treaty.Time) (rejected string, about treaty.Hash) {
	n, b := &s.nations[i], r.Notice
	if b.Until < s.oldestNoticeEnd(now) {
		return RejectedNoticeOver, treaty.Hash{}
	}
	if k := slices.IndexFunc(n.notices, func(f filing) bool { return f.Notice == *b }); k >= 0 {
		return RejectedRepeated, n.notices[k].Record // it counts since the first
	}
	if len(n.notices) >= treaty.MaxFilings { // more are leaves without effect, and crowd out nobody else's
		return RejectedQuota, treaty.Hash{}
	}
	at, _ := slices.BinarySearchFunc(n.notices, b.Until, func(f filing, t treaty.Time) int {
		return cmp.Or(cmp.Compare(f.Notice.Until, t), -1) // behind those that end with it
	})
	n.notices = slices.Insert(n.notices, at, filing{Record: r.ID, At: now, Notice: *b})
	return "", treaty.Hash{}
}

// soundToSeal is more than lies between an act and the last seal of evidence for it that nodes search for it
// (node/judging/search).
const soundToSeal = 10 * time.Minute

// oldestNoticeEnd is when a notice must end, or later, to be kept: what was sealed can be judged for a horizon.
func (s *State) oldestNoticeEnd(now treaty.Time) treaty.Time {
	return now.Add(-s.net.Accord.Policy.Horizon() - soundToSeal)
}

// dropNotices forgets what covers no act that can still be judged.
func (n *nation) dropNotices(from treaty.Time) {
	k := 0
	for k < len(n.notices) && n.notices[k].Notice.Until < from {
		k++
	}
	n.notices = n.notices[k:]
}

// Docket is what the nations have filed through a ledger time. It changes no more once ledger time is beyond that.
func (s *State) Docket(through treaty.Time) *treaty.Docket {
	d := &treaty.Docket{Through: through}
	for i := range s.nations {
		for _, f := range s.nations[i].notices {
			if f.At <= through {
				d.Filings = append(d.Filings, treaty.Filing{
					Nation: s.net.Members()[i].Nation, Record: f.Record,
					At: f.At, Notice: f.Notice,
				})
			}
		}
	}
	return d
}

// checkNotices checks a stored list.
func checkNotices(list []filing) error {
	seen := map[treaty.Notice]bool{}
	for i := range list {
		f := &list[i]
		if f.Record.IsZero() || f.At < 0 || f.At > maxTime || f.Notice.Check() != nil || seen[f.Notice] ||
			i >= treaty.MaxFilings ||
			i > 0 && list[i-1].Notice.Until > f.Notice.Until {
			return fmt.Errorf("%w: tally state: a notice", treaty.ErrMalformed)
		}
		seen[f.Notice] = true
	}
	return nil
}
