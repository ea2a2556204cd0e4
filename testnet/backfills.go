package testnet

import (
	"context"
	"slices"
	"time"
)

// backfillWatch delays the end of a scenario's playback while nodes backfill, that is, search periods that they skipped
// under overload. During a backfill no incident is open and the ledger is up to date. Without the delay, the playback
// would end early, and would count the breaches in the skipped periods as missed.
type backfillWatch struct {
	first, last time.Time // when a backfill was first and last seen
}

const (
	// proposeWithin is the real time that nodes may need to propose incidents after a backfill, that is, after
	// searching a period that they had skipped under overload.
	proposeWithin = 3 * time.Second
	// maxBackfillWait bounds the wait for backfills (searches of periods that were skipped under overload), because a
	// hostile nation can request them for ever.
	maxBackfillWait = 2 * time.Minute
)

// waiting reports whether a backfill (a search of a period that was skipped under overload) may still produce
// incidents.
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
