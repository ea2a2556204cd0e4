package promise

import (
	"context"
	"slices"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// copyKey names one nation's copy of one ledger.
type copyKey struct {
	nation treaty.Nation
	accord *plot.Accord
}

type sizeSample struct {
	at   treaty.Time
	size uint64
}

const sampleEvery, briefSampleEvery = 10 * time.Second, time.Second

// WatchFinality samples the size of every honest node's ledgers until ctx ends.
func (c *Checker) WatchFinality(ctx context.Context) {
	every := sampleEvery
	if c.plot.Brief != nil {
		every = briefSampleEvery
	}
	for sleep.For(ctx, every) {
		for _, a := range slices.Compact([]*plot.Accord{c.plot.InForce(now().Add(-c.plot.Limit())), c.plot.InForce(now())}) {
			for _, k := range c.plot.Honest(a) {
				c.sampleSize(ctx, copyKey{k, a})
			}
		}
	}
}

func (c *Checker) sampleSize(ctx context.Context, of copyKey) {
	ctx, cancel := context.WithTimeout(ctx, time.Second) // a paused node must not delay the other samples
	defer cancel()
	if size, err := logSize(c.tools.GetLedger(ctx, of.nation, of.accord.Net.Digest, "/checkpoint")); err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.sizes[of] = append(c.sizes[of], sizeSample{now(), size})
	}
}

// finalAt returns the time of the first sample in which a ledger had the entry at an index, or `never`.
func (c *Checker) finalAt(in copyKey, index uint64) treaty.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.sizes[in] {
		if s.size > index {
			return s.at
		}
	}
	return never
}

// lackedAt returns the time of the last sample before a ledger first had the entry at an index, or 0.
func (c *Checker) lackedAt(in copyKey, index uint64) (at treaty.Time) {
	for _, s := range c.sizes[in] {
		if s.size > index {
			break
		}
		at = s.at
	}
	return at
}

// checkPromptness checks that the verdict at a ledger index became FINAL at every honest node within the time that the
// promise Promptness allows. If faults interfere, that time begins at their last repair.
func (c *Checker) checkPromptness(e *scenario.Event, a *plot.Accord, index uint64) {
	var slowest treaty.Nation
	var lacking treaty.Time // the last time at which a node lacked the verdict
	for _, k := range c.plot.Honest(a) {
		if at := c.lackedAt(copyKey{k, a}, index); at > lacking {
			slowest, lacking = k, at
		}
	}
	limit, since := c.plot.Limit(), c.healedAfter(e.Time)
	if s := c.plot.Signals[e.ID]; s != nil && s.Tracked && e.Flyer == "" {
		// A round that is judged early would hide a delay that makes others miss the limit. This shorter limit has no
		// room for the restarts of a handover.
		early := since.Add(limit - plot.LandingWait)
		for _, at := range c.handovers {
			if at > since && at < early {
				early = at.Add(limit - plot.LandingWait)
			}
		}
		limit = min(limit, early.Sub(since))
	}
	c.expect(Promptness, lacking.Sub(since) <= limit, lacking,
		"%s lacks the verdict on the breach at %s, %s after %s; the limit is %s",
		slowest, plot.Clock(e.Time), lacking.Sub(since).Round(time.Second), plot.Clock(since), limit)
}

// recordLimit returns the time within which an honest nation's record must be FINAL if no fault interferes.
func (c *Checker) recordLimit() time.Duration {
	return 10*time.Second + time.Duration(len(c.plot.Hostile))*plot.HostileDelay
}

// checkRecordDelays checks that no leader keeps an honest nation's record from being FINAL for longer than
// docs/governments/trust.md allows. Most verdicts are so early that they would hide such a delay.
func (c *Checker) checkRecordDelays(l *ledger) {
	limit := c.recordLimit()
	for _, e := range l.entries {
		r := e.record
		if r == nil || c.plot.IsHostile(r.Nation) ||
			c.lackedAt(copyKey{r.Nation, l.accord}, e.index).Sub(r.Time) <= limit {
			continue
		}
		due := r.Time.Add(limit)
		disturbed := slices.ContainsFunc(c.faults, func(f plot.Fault) bool {
			return c.hinders(f) && f.From <= due && f.Until.Add(f.Lingers()+reconnectWithin) >= r.Time
		})
		// Each handover restarts a node. Only failures count as checks, because the minimum is meant for breaches.
		if !disturbed && r.Time > l.accord.Judged && c.plot.InForce(due) == l.accord {
			c.expect(Promptness, false, due, "the %s that %s signed at %s is not FINAL after %s",
				r.Type(), r.Nation, plot.Clock(r.Time), limit)
			return
		}
	}
}
