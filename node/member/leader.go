package member

import (
	"context"
	"log/slog"
	"time"

	"truceline/treaty"
)

// maxProposals bounds the entries of the order under way at once: enough to keep the disk and the wire busy, few enough
// that records gather into large entries under load.
const maxProposals = 4

const (
	// unpacedNations is the largest roster whose leader proposes each seal at once.
	unpacedNations = 10
	// maxSealDelay bounds the time for which a larger roster's leader holds a seal back.
	maxSealDelay = 2 * time.Second
)

// nextSealSlot returns the first time after now at which the leader of a large roster proposes the waiting seals. Each
// entry costs it a round of finality with every nation, so there is one slot a window. Nations seal at the end of a
// window, and the slot follows when their seals have had time to arrive.
func nextSealSlot(now treaty.Time, window time.Duration) treaty.Time {
	period := min(window, maxSealDelay)
	return treaty.WindowOf(now.Add(-period/4), period).End(period).Add(period / 4)
}

// lead packs the pool into entries of the order while this node leads it, and the ledger is not crowded.
func (n *Member) lead(ctx context.Context) error {
	type outcome struct{ err error }
	g, p := n.group, n.pool
	paced, sealsDue := n.cfg.Net.N > unpacedNations, false
	var slot <-chan time.Time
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
		if leader && paced && slot == nil {
			slot = time.After(n.cfg.Clock.Until(nextSealSlot(n.cfg.Clock.Now(), n.cfg.Net.Accord.Policy.Window())))
		}
		for leader && !hold && under < maxProposals && !n.ledger.Crowded() {
			if paced && !sealsDue && p.OnlySeals() {
				break
			}
			sealsDue = false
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
		}
		select {
		case <-ctx.Done():
			return nil
		case <-p.Added():
		case <-slot:
			slot, sealsDue = nil, true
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
