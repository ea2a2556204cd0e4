package testnet

import (
	"context"
	"slices"
	"time"
)

// backfillWatch delays the end of a play while nodes search earlier periods. After an overload they do so with no
// incident open and the ledger up to date, and their breaches would count as missed.
type backfillWatch struct {
	first, last time.Time // when a backfill was seen
}

const (
	// proposeWithin is the real time from the last backfill to its incidents.
	proposeWithin = 3 * time.Second
	// maxBackfillWait bounds the delay, because a hostile nation can request backfills for ever.
	maxBackfillWait = 2 * time.Minute
)

// waiting reports whether more incidents may come of backfills.
func (b *backfillWatch) waiting(ctx context.Context, clients []*Client) bool {
	if slices.ContainsFunc(clients, func(c *Client) bool {
		s, err := c.Status(ctx)
		return err == nil && s.Backfilling
	}) {
		if b.last = time.Now(); b.first.IsZero() {
			b.first = b.last
		}
	}
	return time.Since(b.last) < proposeWithin && time.Since(b.first) < maxBackfillWait
}
