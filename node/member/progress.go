package member

import (
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/ledger"
	"truceline/node/pool"
)

// progress distinguishes stalled finality from an idle network, in which no record is pending.
type progress struct {
	ledger         *ledger.Ledger
	pool           *pool.Pool
	stalledSeconds prometheus.Gauge

	mu           sync.Mutex
	final        time.Time // when the last checkpoint was cosigned
	pendingSince time.Time // since when records have been pending; zero if none is
}

// advanced records that a checkpoint has been cosigned.
func (p *progress) advanced(now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.final = now
}

// setPending records whether any record waits to become FINAL.
func (p *progress) setPending(pending bool, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case !pending:
		p.pendingSince = time.Time{}
	case p.pendingSince.IsZero():
		p.pendingSince = now
	}
}

// read returns the time of the last cosigned checkpoint, and the time since which records have been pending without a
// new checkpoint. Each is zero if there is no such time.
func (p *progress) read() (final, pending time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	pending = p.pendingSince
	if !pending.IsZero() && p.final.After(pending) {
		pending = p.final
	}
	return p.final, pending
}

// update samples whether records are pending, and exports how long finality has stalled.
func (p *progress) update(now time.Time) {
	pending := p.ledger.Frontier().Size > p.ledger.CosignedSize()
	for _, r := range p.pool.NextRecords() {
		pending = pending || !r.Flooded
	}
	p.setPending(pending, now)
	stalled := time.Duration(0)
	if _, since := p.read(); !since.IsZero() {
		stalled = now.Sub(since)
	}
	p.stalledSeconds.Set(stalled.Seconds())
}
