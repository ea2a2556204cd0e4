package judging

import (
	"maps"
	"slices"
	"sync"
	"time"

	"truceline/attribution/cover"
	"truceline/publish/events"
	"truceline/treaty"
)

const (
	// usualDelay is the age at which every act normally has a published verdict. It covers the last look, the
	// attestations, and the public log's next step.
	usualDelay = 5 * time.Minute
	// denseKeptFor is how long a node remembers dense fire. The nations' reports of it are in the ledger a day earlier.
	denseKeptFor = 2*treaty.CoverageDay + treaty.CoverageDelay
)

// unjudged holds what readers must know about missing verdicts. It is safe for concurrent use.
type unjudged struct {
	mu    sync.Mutex
	since treaty.Time                        // later acts may still get a verdict; zero at the start
	dense map[treaty.Time][]events.DenseFire // by quarter-hour
}

// Unjudged reports where and when counts of rounds may be too low. It may be called from any goroutine.
func (p *Pipeline) Unjudged() events.Unjudged {
	a, final := p.cfg.Net.Accord, p.cfg.Ledger.FinalLedgerTime()
	u, horizon := &p.cover.unjudged, p.cfg.expiredBefore(final)
	u.mu.Lock()
	defer u.mu.Unlock()
	since := max(u.since, horizon, a.Founded)
	// Round the time down, because it can be that of a sound which the public is not told about.
	out := events.Unjudged{Since: since - since%treaty.Time(time.Minute), Lagging: final.Sub(since) > usualDelay}
	out.Blind = p.blind.latest.Load().Days
	for _, quarter := range slices.Sorted(maps.Keys(u.dense)) {
		out.Dense = append(out.Dense, u.dense[quarter]...)
	}
	return out
}

// noteUnfinished publishes the time of the earliest act that awaits a search, an assessment or a verdict.
func (p *Pipeline) noteUnfinished() {
	since, searches := min(p.cases.machine.UnfinishedSince(), p.finder.second.unfinishedSince()), p.finder.searches
	for s, by := range searches.requested {
		// Another nation's request does not count alone, since a nation can request any minute.
		_, own := by[p.cfg.Nation]
		if (own || len(by) > 1) && s.begins() < since && searches.awaitsBackfill(s) {
			since = s.begins()
		}
	}
	u := &p.cover.unjudged
	u.mu.Lock()
	defer u.mu.Unlock()
	u.since = since
}

// noteDense publishes the pieces of the line on which a quarter-hour's fire was too dense to judge.
func (c *coverage) noteDense(quarter treaty.Time, marks quarterMarks) {
	var pieces []int
	for km, dense := range marks.dense(c.cfg.Net, quarter) {
		if dense {
			pieces = append(pieces, km/int(treaty.CoveragePieceMm/treaty.CoverageKmMm))
		}
	}
	if len(pieces) == 0 {
		return
	}
	dense := events.DenseOn(c.cfg.Net.Accord, quarter, cover.Quarter, slices.Compact(pieces))
	u, oldest := &c.unjudged, c.cfg.Ledger.FinalLedgerTime().Add(-denseKeptFor)
	u.mu.Lock()
	defer u.mu.Unlock()
	maps.DeleteFunc(u.dense, func(q treaty.Time, _ []events.DenseFire) bool { return q < oldest })
	u.dense[quarter] = dense
}

// loadDense publishes the dense fire that was stored before the last start.
func (c *coverage) loadDense() error {
	final := c.cfg.Ledger.FinalLedgerTime()
	for q := quarterOf(max(0, final.Add(-denseKeptFor))); q <= final.Add(cover.Quarter); q = q.Add(cover.Quarter) {
		marks, err := c.marks(q)
		if err != nil {
			return err
		}
		c.noteDense(q, marks)
	}
	return nil
}
