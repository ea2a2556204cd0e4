package member

import (
	"context"
	"sync/atomic"
	"time"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/node/member/internal/backlog"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/pool"
	"truceline/treaty"
)

// backlogMonitor measures how long records wait to become FINAL. It feeds a backlog.Tracker, and publishes the results
// to other goroutines.
type backlogMonitor struct {
	net     *treaty.Network
	ledger  *ledger.Ledger
	pool    *pool.Pool
	started time.Time // the member's start
	enquire func()    // asks the peers for certificates that this node has missed

	clearedAt  atomic.Int64 // Tracker.ClearedAt, a time.Duration since started
	sealWaited atomic.Int64 // Tracker.Waited, a treaty.Time
}

// enquireAfter is how long records may wait to become FINAL before this node asks its peers for certificates that it
// may have missed. It is also the interval at which the node asks again. It exceeds maxSealDelay, the time for which a
// leader may hold seals back.
const enquireAfter = 4 * time.Second

// run samples the pool and the ledger until ctx ends.
func (b *backlogMonitor) run(ctx context.Context) error {
	tracker, nations := backlog.New(b.net.Accord.Policy.SealWait()), b.net.Nations()
	var enquiredAt time.Duration
	for sleep.For(ctx, backlog.Interval) {
		s := backlog.Sample{At: time.Since(b.started), LedgerTime: b.ledger.FinalLedgerTime(), Held: b.pool.Orderable()}
		s.Certified, s.CertifiedSize = tallyledger.CertifiedSeqs(b.ledger, nations)
		s.CosignedSize = b.ledger.CosignedSize()
		tracker.Add(s)
		b.clearedAt.Store(int64(tracker.ClearedAt()))
		b.sealWaited.Store(int64(tracker.Waited()))
		if s.At-max(tracker.ClearedAt(), enquiredAt) >= enquireAfter {
			enquiredAt = s.At
			b.enquire()
		}
	}
	return nil
}

// age returns how long records have been waiting to become FINAL. Every record that this node could have ordered before
// that period is FINAL.
func (b *backlogMonitor) age() time.Duration {
	return time.Since(b.started) - time.Duration(b.clearedAt.Load())
}

// waited returns the ledger time until which this node has waited for other nations' seals, for treaty.Seal.Waited.
func (b *backlogMonitor) waited() treaty.Time { return treaty.Time(b.sealWaited.Load()) }
