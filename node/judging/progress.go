package judging

import (
	"sync"
	"time"

	"truceline/node/judging/search"
	"truceline/treaty"
)

// SearchProgress reports how far a node's search for events has advanced.
type SearchProgress struct {
	Searched treaty.Time // all evidence sealed up to this time has been searched
	Complete treaty.Time // all nations' evidence up to this time has arrived or been given up
	// Backfilling means that a search of an earlier period is running or waiting, for example after an outage.
	Backfilling bool
}

// TooSlow reports whether this machine cannot keep up with the evidence. The regular search covers only the last few
// minutes, so if it lags too far, it may miss the oldest evidence that has not been searched yet.
func (p *SearchProgress) TooSlow() bool {
	return p.Complete.Sub(p.Searched) > search.LiveDepth/2
}

func (f *eventFinder) noteProgress() {
	length := f.cfg.Net.Accord.Policy.Window()
	_, _, due := f.searches.nextBackfill(f.searchedTime())
	f.progress.Store(&SearchProgress{
		Backfilling: due,
		Searched:    max(f.searchedThrough, f.firstCompleted).End(length),
		Complete:    f.batches.completeThrough().End(length),
	})
}

// Progress returns how far the search for events has advanced, or the zero value before it begins.
func (p *Pipeline) Progress() SearchProgress {
	if at := p.finder.progress.Load(); at != nil {
		return *at
	}
	return SearchProgress{}
}

// ClosedUntil returns the time up to which the final ledger has closed every nation's windows, or 0.
func (p *Pipeline) ClosedUntil() treaty.Time {
	return (p.cfg.Ledger.FinalClosed() - 1).End(p.cfg.Net.Accord.Policy.Window())
}

// stallWatch measures how long the search takes to advance, and to reach a time that the ledger has closed. No window
// closes unless most nations' pipelines seal, so it is not enough that the search has kept up with the ledger.
type stallWatch struct {
	mu    sync.Mutex
	goal  treaty.Time // the time that the search must reach next
	setAt time.Time
}

// StallLimit returns the real time within which a search must reach its goal. It exceeds the longest wait for another
// nation's seal and batch, so that no nation can raise the alarm at another's node.
func StallLimit(p *treaty.Policy) time.Duration { return 2*p.Heartbeat() + 2*maxAdjacentLag }

// Waiting returns how long the search has been short of its goal. It is safe for concurrent use, and does not
// need the pipeline's goroutine, which may be blocked.
func (p *Pipeline) Waiting() time.Duration {
	w := &p.stall
	w.mu.Lock()
	defer w.mu.Unlock()
	searched, closed := p.Progress().Searched, p.ClosedUntil()
	if closed == 0 || w.setAt.IsZero() || w.goal <= searched && searched <= closed {
		w.goal, w.setAt = max(closed, searched+1), time.Now()
	}
	return time.Since(w.setAt)
}
