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

// stallWatch measures how long the search takes to reach a time that the ledger has closed. The pipeline's goroutine
// takes no part in it, so it also notices if that goroutine is blocked.
type stallWatch struct {
	mu    sync.Mutex
	goal  treaty.Time // a closed time
	setAt time.Time   // the real time at which it was closed
}

// stalledAfter is the real time, beyond one heartbeat, within which a closed window must be searched. It exceeds the
// longest wait for another nation's batch, so that no nation can raise the alarm at another's node.
const stalledAfter = 2 * maxAdjacentLag

// Stalled returns how long a closed window has been waiting for the search, or 0 unless that is too long. It is safe
// for concurrent use.
func (p *Pipeline) Stalled() time.Duration {
	w := &p.stall
	w.mu.Lock()
	defer w.mu.Unlock()
	searched, closed := p.Progress().Searched, p.ClosedUntil()
	if w.goal <= searched && searched <= closed {
		w.goal, w.setAt = closed, time.Now()
	}
	if waited := time.Since(w.setAt); searched != closed && waited > stalledAfter+p.cfg.Net.Accord.Policy.Heartbeat() {
		return waited
	}
	return 0
}
