package promise

import (
	"context"
	"slices"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/feed"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// The promise Promptness limits the time from a breach to its FINAL verdict. The limit is the sum of these times, as
// docs/governments/trust.md states.
const (
	// verdictWithin is the limit without hostile nations. It covers the waits for a fired round to land (130 s), for
	// the next search for events (20 s), for a nation that does not seal (30 s), and for the votes.
	verdictWithin = 210 * time.Second
	// hostileDelay is added to the limit once for each hostile nation.
	hostileDelay = 34 * time.Second
)

func (c *Checker) limit() time.Duration {
	return verdictWithin + time.Duration(len(c.plot.Hostile))*hostileDelay
}

// copyKey names one nation's copy of one ledger.
type copyKey struct {
	nation treaty.Nation
	accord *plot.Accord
}

type sizeSample struct {
	at   treaty.Time
	size uint64
}

const sampleEvery = 10 * time.Second

// WatchFinality samples the size of every honest node's ledgers until ctx ends.
func (c *Checker) WatchFinality(ctx context.Context) {
	for sleep.For(ctx, sampleEvery) {
		for _, a := range slices.Compact([]*plot.Accord{c.plot.InForce(now().Add(-c.limit())), c.plot.InForce(now())}) {
			for _, k := range c.plot.Honest(a) {
				if size, err := logSize(c.tools.GetLedger(ctx, k, a.Net.Digest, "/checkpoint")); err == nil {
					c.mu.Lock()
					c.sizes[copyKey{k, a}] = append(c.sizes[copyKey{k, a}], sizeSample{now(), size})
					c.mu.Unlock()
				}
			}
		}
	}
}

// checkPromptness checks that the verdict at a ledger index became FINAL at every honest node within the time that the
// promise Promptness allows. It skips an event whose verdict a fault may have delayed.
func (c *Checker) checkPromptness(e *feed.Event, a *plot.Accord, index uint64) {
	var slowest treaty.Nation
	var lacking treaty.Time // the last time at which a node lacked the verdict
	for _, k := range c.plot.Honest(a) {
		for _, s := range c.sizes[copyKey{k, a}] {
			if s.size > index {
				break
			}
			if s.at > lacking {
				slowest, lacking = k, s.at
			}
		}
	}
	took := lacking.Sub(e.Time).Round(time.Second)
	if len(c.networkFaults(e, min(took, c.limit()))) > 0 {
		return
	}
	c.expect(Promptness, took <= c.limit(), lacking,
		"%s lacks the verdict on the breach at %s after %s; the limit is %s",
		slowest, plot.Clock(e.Time), took, c.limit())
}

// networkFaults returns the faults that can delay the verdict on e. It considers the period that begins sealWait before
// e, and ends the given duration after e.
func (c *Checker) networkFaults(e *feed.Event, within time.Duration) []plot.Fault {
	return slices.DeleteFunc(c.faultsDuring(e.Time.Add(-sealWait), e.Time.Add(within)), func(f plot.Fault) bool {
		return f.Kind == plot.LostArchive || f.Kind == plot.SlowLink
	})
}
