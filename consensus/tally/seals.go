package tally

import (
	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// takeSeal applies nation i's seal, or returns a rejection reason. It marks the seal as late if other nations may
// already have revealed their batches of its window.
//
// Seal.Prev may name either the nation's last accepted seal or its last ordered seal, even a rejected one. So a node
// that keeps sealing before it learns of a rejection loses only the rejected seal.
func (s *State) takeSeal(i int, r *treaty.Record, before, now treaty.Time) (rejected string) {
	n, b, p := &s.nations[i], r.Seal, &s.net.Accord.Policy
	if waited := min(b.Waited, now); waited > n.waited { // cap the claim: no nation can have waited beyond ledger time
		replaceTime(s.waited, n.waited, waited)
		n.waited = waited
	}
	lastOrdered := n.lastOrderedSeal
	n.lastOrderedSeal = r.ID
	if !n.lastSeal.IsZero() && b.Window <= n.lastWindow {
		return RejectedSealOrder
	}
	if b.Prev != n.lastSeal && b.Prev != lastOrdered {
		return RejectedSealChain
	}
	if b.Window >= treaty.Window(int64(maxTime)/p.WindowNs) || r.Time < b.Window.End(p.Window()) {
		return RejectedSealEarly
	}
	if now > 0 && b.Window.End(p.Window()) > now.Add(p.SealAhead()) {
		return RejectedSealAhead
	}
	n.lastSeal, n.lastWindow = r.ID, b.Window
	if b.Count == 0 {
		return ""
	}
	e := &seal{
		id: r.ID, digest: b.Digest, nation: i, window: b.Window, count: b.Count, at: before,
		late: b.Window < s.closedBefore,
	}
	n.seals = append(n.seals, e)
	s.seals[e.id] = e
	if len(n.seals) > s.maxSeals() {
		// The list overflows only if the oldest seal is older than the horizon, or if ledger time has not begun.
		s.dropSeals(n, 1)
	}
	return ""
}

// closeWindows advances closedBefore. The batches of a closed window may be revealed, and any further seal for it is
// late. A window closes when either:
//
//   - ledger time has passed its end plus Policy.Grace, and every nation that has sealed recently (see isListening) has
//     sealed this window or a later one;
//   - or ledger time has passed its end plus Policy.SealWait.
//
// So a leader cannot make a seal late by delaying it for less than SealWait, and a silent nation delays the others by
// at most SealWait. A closed window stays closed, even if a silent nation returns.
//
// Under rules 4, the second condition and isListening use the result of waitedUntil instead of ledger time.
func (s *State) closeWindows(now treaty.Time) {
	p := &s.net.Accord.Policy
	closed := s.firstWindowOpenAt(now.Add(-p.Grace()))
	waited := s.waitedUntil(now)
	for i := range s.nations {
		if s.isListening(i, waited) {
			closed = min(closed, s.nations[i].lastWindow+1)
		}
	}
	s.closedBefore = max(s.closedBefore, closed, s.firstWindowOpenAt(waited.Add(-p.SealWait())))
}

// waitedUntil returns the time that is compared with a window's deadline to decide whether to stop waiting for missing
// seals. Before rules 4 this is ledger time. But ledger time jumps when a backlog of records is ordered, so the wait
// can expire while seals are still in that backlog. Rules 4 therefore use the median of the nations' Seal.Waited. The
// wait then expires only once a majority report that they have really waited, and that all records they held by then
// are FINAL.
func (s *State) waitedUntil(now treaty.Time) treaty.Time {
	if !s.net.Accord.Policy.SealsReportWait() {
		return now
	}
	return verdicts.LowerMedian(s.waited)
}

// isListening reports whether nation i has sealed recently: its last sealed window ended at most Policy.Heartbeat plus
// Policy.SealWait before now. The reveal of a window does not wait for a nation that has been silent for longer.
func (s *State) isListening(i int, now treaty.Time) bool {
	n, p := &s.nations[i], &s.net.Accord.Policy
	return !n.lastSeal.IsZero() && n.lastWindow.End(p.Window()).Add(p.Heartbeat()+p.SealWait()) >= now
}

// firstWindowOpenAt returns the first window that ends at time t or later.
func (s *State) firstWindowOpenAt(t treaty.Time) treaty.Window {
	return treaty.WindowOf(t-1, s.net.Accord.Policy.Window())
}

// dropSeals drops a nation's oldest k seals.
func (s *State) dropSeals(n *nation, k int) {
	for j, e := range n.seals[:k] {
		delete(s.seals, e.id)
		n.seals[j] = nil
	}
	n.seals = n.seals[k:]
}

// startLedgerTime runs once, when ledger time first becomes nonzero. It starts the deadlines of the incidents ordered
// so far, and sets the filing time of the notices ordered so far. It also drops the seals that are dated too far in the
// future. So a nation whose clock was wrong at the founding loses those seals, but can soon seal again.
func (s *State) startLedgerTime(now treaty.Time) {
	p := &s.net.Accord.Policy
	for _, c := range s.open {
		c.Deadline = now.Add(p.Deadline())
	}
	// `last` is the latest window for which a seal is acceptable. It is never before the current window, because
	// Policy.SealAhead is at least one window long.
	last := s.firstWindowOpenAt(now.Add(p.SealAhead()+1)) - 1
	for i := range s.nations {
		n := &s.nations[i]
		for k := range n.notices {
			f := &n.notices[k]
			if f.At = now; f.Ended != 0 {
				f.Ended = max(f.Ended, now)
			}
		}
		n.lastWindow = min(n.lastWindow, last)
		for k := len(n.seals); k > 0 && n.seals[k-1].window > last; k-- {
			delete(s.seals, n.seals[k-1].id)
			n.seals[k-1] = nil
			n.seals = n.seals[:k-1]
		}
	}
}
