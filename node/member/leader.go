package member

import (
	"context"
	"log/slog"
	"time"
)

// maxProposals bounds the entries of the order under way at once: enough to keep the disk and the wire busy, few enough
// that records gather into large entries under load.
const maxProposals = 4

const (
	// unpacedNations is the largest roster whose leader proposes each record at once.
	unpacedNations = 10
	// largeEntry is the size in bytes from which an entry suggests a backlog. The next one follows without a pause.
	largeEntry = 32 << 10
)

// entryPause returns the real time for which the leader gathers records between two entries. Each entry costs it a
// message to every nation and then a round of finality, so a large roster gets at most two entries in a window.
func (n *Member) entryPause() time.Duration {
	if n.cfg.Net.N <= unpacedNations {
		return 0
	}
	return n.cfg.Clock.Until(n.cfg.Clock.Now().Add(min(n.cfg.Net.Accord.Policy.Window()/2, time.Second)))
}

// lead packs the pool into entries of the order while this node leads it, and the ledger is not crowded.
func (n *Member) lead(ctx context.Context) error {
	type outcome struct{ err error }
	g, p := n.group, n.pool
	var pause <-chan time.Time // nil unless records are being gathered
	done := make(chan outcome, maxProposals)
	under, wasLeader := 0, false
	// the order took nothing just now: wait for the next tick or outcome
	hold := false
	check := time.NewTicker(250 * time.Millisecond) // leadership may change without a record coming
	defer check.Stop()
	for {
		_, leader := g.Leader()
		if leader && !wasLeader {
			p.Repropose()
		}
		wasLeader = leader
		for leader && !hold && pause == nil && under < maxProposals && !n.ledger.Crowded() {
			entry := p.Pack()
			if entry == nil {
				break
			}
			proposal, err := g.Propose(entry)
			if err != nil {
				p.Repropose()
				hold = true
				break
			}
			under++
			go func() { done <- outcome{proposal.Wait(ctx)} }()
			if d := n.entryPause(); d > 0 && len(entry) < largeEntry {
				pause = time.After(d)
			}
		}
		select {
		case <-ctx.Done():
			return nil
		case <-p.Added():
		case <-pause:
			pause = nil
		case <-check.C:
			hold = false
		case o := <-done:
			under--
			hold = false
			if o.err != nil {
				// Ambiguous: it may still be ordered. Proposing it again is harmless, the tally counts a number once.
				n.log.Debug("an entry was not ordered", slog.Any("error", o.err))
				if under == 0 {
					p.Repropose()
				}
			}
		}
	}
}
