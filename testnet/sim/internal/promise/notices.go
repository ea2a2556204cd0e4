package promise

import (
	"maps"
	"slices"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// notice is an exercise that f+1 nations have announced. It excuses the party's fire from `covers` to Until, which the
// nations' end may have brought forward, unless a change of accord ends it at `lapses`.
type notice struct {
	treaty.Notice
	covers, lapses treaty.Time
}

// noticesIn recounts the notices of all ledgers. A notice also counts under the successor if it was complete before
// the change, and its zone has not moved.
func noticesIn(all ledgers) (counted []notice) {
	for i, l := range all {
		filers := map[treaty.Notice][]treaty.Nation{}
		for k, e := range l.entries {
			if e.record == nil || e.record.Notice == nil {
				continue
			}
			filed, nation := e.record.Notice.Filed(), e.record.Nation
			switch {
			case len(filers[filed]) > l.f:
				continue
			case e.record.Notice.End: // the nation retracts its filing
				filers[filed] = slices.DeleteFunc(filers[filed], func(n treaty.Nation) bool { return n == nation })
			case !slices.Contains(filers[filed], nation):
				filers[filed] = append(filers[filed], nation)
			}
			if len(filers[filed]) <= l.f {
				continue
			}
			n := notice{filed, max(filed.From, e.time.Add(plot.NoticeAhead)), never}
			n.Until = min(n.Until, l.endOf(filed, l.entries[k:]))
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

// endOf returns the time at which the given entries end a notice that counts: a heartbeat and a minute after f+1
// nations have signed its end.
func (l *ledger) endOf(n treaty.Notice, entries []entry) treaty.Time {
	n.End = true
	signed := map[treaty.Nation]treaty.Time{}
	for _, e := range entries {
		if r := e.record; r != nil && r.Notice != nil && *r.Notice == n && signed[r.Nation] == 0 {
			signed[r.Nation] = max(e.time, r.Time)
		}
	}
	if len(signed) <= l.f {
		return never
	}
	return slices.Sorted(maps.Values(signed))[l.f].Add(l.accord.Net.Accord.Policy.Heartbeat() + time.Minute)
}

// timeError returns the greatest difference between a measured time and the true time.
func (c *Checker) timeError() time.Duration {
	if c.plot.Modelled {
		return 100 * time.Millisecond
	}
	return 3 * time.Second
}

// excused reports whether a notice covers a round, with a margin at both ends of its period. A negative margin widens
// the period. Only the model judge lets a notice excuse the plot's rounds, which all cross the line.
func (c *Checker) excused(e *scenario.Event, margin time.Duration) bool {
	return c.plot.Modelled && e.Flyer == "" && slices.ContainsFunc(c.notices, func(n notice) bool {
		if margin < 0 { // just after a change, the predecessor must confirm a breach
			n.lapses = n.lapses.Add(bothJudge)
		}
		return n.Party == e.Party && e.Time > n.covers.Add(margin) && e.Time < min(n.Until, n.lapses).Add(-margin)
	})
}
