package member

import (
	"context"
	"sync/atomic"
	"time"

	"truceline/internal/sleep"
	"truceline/node/member/internal/backlog"
	"truceline/node/member/internal/tallyledger"
	"truceline/treaty"
)

// backlogMeasure publishes the results of a backlog.Tracker to other goroutines.
type backlogMeasure struct {
	clearedAt atomic.Int64 // a time.Duration since the member's start
	waited    atomic.Int64 // a treaty.Time
}

// enquireAfter is the age of the backlog at which this node asks whether the others have gone on without it, and the
// interval at which it asks again. It exceeds maxSealDelay.
const enquireAfter = 4 * time.Second

// measureBacklog samples the pool and the ledger until ctx ends.
func (n *Member) measureBacklog(ctx context.Context) error {
	tracker, nations := backlog.New(n.cfg.Net.Accord.Policy.SealWait()), n.cfg.Net.Nations()
	var enquiredAt time.Duration
	for sleep.For(ctx, backlog.Interval) {
		s := backlog.Sample{At: time.Since(n.started), LedgerTime: n.ledger.FinalLedgerTime(), Held: n.pool.Orderable()}
		s.Certified, s.CertifiedSize = tallyledger.CertifiedSeqs(n.ledger, nations)
		s.CosignedSize = n.ledger.CosignedSize()
		tracker.Add(s)
		n.backlog.clearedAt.Store(int64(tracker.ClearedAt()))
		n.backlog.waited.Store(int64(tracker.Waited()))
		if s.At-max(tracker.ClearedAt(), enquiredAt) >= enquireAfter {
			enquiredAt = s.At
			n.final.Enquire()
		}
	}
	return nil
}

// backlogAge returns the time since the last moment up to which every record that this node could order is FINAL.
func (n *Member) backlogAge() time.Duration {
	return time.Since(n.started) - time.Duration(n.backlog.clearedAt.Load())
}

// waited returns the value for treaty.Seal.Waited.
func (n *Member) waited() treaty.Time { return treaty.Time(n.backlog.waited.Load()) }
