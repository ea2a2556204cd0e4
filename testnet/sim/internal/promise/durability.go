package promise

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// checkDurability checks that every record that an honest node acknowledged is in a ledger, that the node has
// sealed as many detections as it acknowledged, and that it still has its invitations and dead letters.
func (c *Checker) checkDurability(ctx context.Context, all ledgers) {
	present, sealed := map[treaty.Hash]bool{}, map[treaty.Nation]int{}
	for _, l := range all {
		for _, e := range l.entries {
			if present[e.id] = true; e.record != nil && e.record.Seal != nil {
				sealed[e.record.Nation] += int(e.record.Seal.Count)
			}
		}
	}
	acknowledged := map[treaty.Nation]int{}
	for _, r := range c.receipts {
		switch {
		case c.plot.IsHostile(r.nation) || c.lostUnsent(r, plot.Replacement):
		case r.invitation != "":
			c.expectInvited(ctx, r)
		case !r.record.IsZero():
			c.expect(Durability, present[r.record], r.at, "record %s, which %s acknowledged, is in no ledger",
				r.record.Short(), r.nation)
		case !c.lostUnsent(r, plot.LostRawLog):
			acknowledged[r.nation]++
		}
	}
	for k, n := range acknowledged {
		c.expect(Durability, sealed[k] >= n, now(), "%s acknowledged %d detections, and sealed %d", k, n, sealed[k])
	}
	for _, k := range c.honest() {
		if c.faults.at(k, 0, never, plot.BadMessages) && !c.faults.at(k, 0, never, plot.Replacement, plot.LostRawLog) &&
			len(all) == 1 {
			letters, err := access.JSON[struct{ Total int }](c.tools.GetAsAdministrator(ctx, k, "/v1/letters"))
			c.expect(Durability, letters.Total > 0, now(), "%s has lost the message that it could not read (%v)", k, err)
		}
	}
}

// ExpectReceived checks that every acknowledged detection has reached another honest nation. A count of sealed
// detections misses a seal that is refused or never revealed, and a loss beside a duplicate.
func (c *Checker) ExpectReceived() {
	const revealedWithin = 3 * time.Minute // a status waits for the next seal, and that for the other nations' seals
	received, lost := map[detection]bool{}, map[treaty.Nation][]string{}
	for _, d := range c.received {
		received[d] = true
	}
	for _, r := range c.receipts {
		d := r.detection
		if d.sensor != "" && !received[d] && now().Sub(r.at) > revealedWithin && !c.lostUnsent(r, plot.LostRawLog) &&
			!c.faults.at(r.nation, r.at, c.healedAfter(r.at), plot.Replacement) {
			lost[r.nation] = append(lost[r.nation], fmt.Sprint(d.sensor, " at ", plot.Clock(d.at)))
		}
	}
	if !c.plot.Modelled || c.plot.Prunes() { // nodes delete the batches beyond the horizon
		return
	}
	for _, k := range c.honest() {
		c.expect(Durability, len(lost[k]) == 0, now(), "%d detections of %s have reached no other nation: %.200s",
			len(lost[k]), k, strings.Join(lost[k], ", "))
	}
}

// Fetched records the result of an attempt to fetch the file of a nation's exhibit.
func (c *Checker) Fetched(filer treaty.Nation, err error) {
	if !c.faultsSoFar().at(filer, 0, now(), plot.Replacement) {
		c.expect(Durability, err == nil, now(), "an exhibit of %s is lost: %v", filer, err)
	}
}

// Disclosed records the result of a nation's attempt to disclose its recording behind the verdict at an index of the
// ledger in force. A recording is safe from faults of the raw log once the verdict is FINAL at that nation. If the
// nation keeps a second copy, the recording is then also safe from the loss of the machine.
func (c *Checker) Disclosed(k treaty.Nation, v *treaty.Verdict, index uint64, err error) {
	const keptWithin = 5 * time.Second
	kept := c.finalAt(copyKey{k, c.plot.InForce(now())}, index).Add(keptWithin)
	fs := c.faultsSoFar()
	hasCopy := slices.Contains(c.plot.KeepsCopy, k) && !fs.at(k, v.Time.Add(-time.Minute), kept, plot.FailedCopy)
	if !fs.at(k, v.Time, kept, plot.Replacement, plot.LostRawLog, plot.FullDisk) &&
		(hasCopy || !fs.at(k, v.Time, now(), plot.Replacement)) {
		c.expect(Durability, err == nil, now(), "%s lacks its recording of the act at %s: %v",
			k, plot.Clock(v.Time), err)
	}
}

func (c *Checker) expectInvited(ctx context.Context, r receipt) {
	if c.faults.at(r.nation, r.at, never, plot.Replacement) || !slices.Contains(c.honest(), r.nation) {
		return
	}
	list, err := c.tools.GetAsAdministrator(ctx, r.nation, "/v1/invites")
	c.expect(Durability, bytes.Contains(list, []byte(r.invitation)), r.at, "%s has lost the invitation of %s (%v)",
		r.nation, r.invitation, err)
}

// unsentFor returns how long a node may take to send what it has acknowledged, if no fault hinders it. A sensor's status
// waits for the next seal, which may take a minute.
func (r receipt) unsentFor() time.Duration {
	if r.detection.sensor != "" {
		return 65 * time.Second
	}
	return 5 * time.Second
}

// lostUnsent reports whether a fault of the given kind may have destroyed acknowledged data before its node could send
// it. The excuse reaches back to the beginning of the faults that overlap that fault.
func (c *Checker) lostUnsent(r receipt, kind plot.FaultKind) bool {
	return slices.ContainsFunc(c.faults, func(f plot.Fault) bool {
		if f.Kind != kind || !f.Affects(r.nation) || r.at > f.From {
			return false
		}
		began, _ := c.faults.chainAround(f)
		return r.at >= began.Add(-r.unsentFor())
	})
}
