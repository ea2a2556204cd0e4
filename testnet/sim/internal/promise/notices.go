package promise

import (
	"slices"
	"time"

	"truceline/testnet/feed"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// notice is an exercise that f+1 nations have announced. It excuses the party's fire from `covers` to Until, unless a
// change of accord ends it at `lapses`.
type notice struct {
	treaty.Notice
	covers, lapses treaty.Time
}

// noticesIn recounts the notices of all ledgers. A notice also counts under the successor if it was complete before
// the change, and its zone has not moved.
func noticesIn(all ledgers) (counted []notice) {
	for i, l := range all {
		filers := map[treaty.Notice][]treaty.Nation{}
		for _, e := range l.entries {
			if e.record == nil || e.record.Notice == nil || slices.Contains(filers[*e.record.Notice], e.record.Nation) {
				continue
			}
			filed := *e.record.Notice
			if filers[filed] = append(filers[filed], e.record.Nation); len(filers[filed]) != l.f+1 {
				continue
			}
			n := notice{filed, max(filed.From, e.time.Add(plot.NoticeAhead)), never}
			if i+1 < len(all) {
				if next := all[i+1].accord; e.time > next.From || n.Zone != "" && next.NorthKm != l.accord.NorthKm {
					n.lapses = next.From
				}
			}
			counted = append(counted, n)
		}
	}
	return counted
}

// timeError returns the greatest difference between a measured time and the true time.
func (c *Checker) timeError() time.Duration {
	if c.plot.Modelled {
		return 100 * time.Millisecond
	}
	return 3 * time.Second
}

// excused reports whether a notice covers a round, with a margin at both ends of its period. A negative margin widens
// the period.
func (c *Checker) excused(e *feed.Event, margin time.Duration) bool {
	return e.Flyer == "" && slices.ContainsFunc(c.notices, func(n notice) bool {
		if margin < 0 { // just after a change, the predecessor must confirm a breach
			n.lapses = n.lapses.Add(bothJudge)
		}
		return n.Party == e.Party && e.Time > n.covers.Add(margin) && e.Time < min(n.Until, n.lapses).Add(-margin)
	})
}
