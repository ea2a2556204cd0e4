package member

import (
	"context"
	"log/slog"
	"time"

	"truceline/treaty"
)

// maxProposals bounds the Raft entries in flight. It is high enough to keep the disk and the network busy, and low
// enough that records are batched into large entries under load.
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

// reconnectWait is how long after an outage the leader waits for the nations that connect after the first quorum. It
// is half the default of Config.Complain.
const reconnectWait = 5 * time.Second

// awaitsReconnection reports whether the leader should postpone a backlog. cutAt is when it last had no quorum. Before
// rules 4 a backlog moves ledger time past the seals of every nation that has not delivered its own yet.
func (n *Member) awaitsReconnection(cutAt time.Time) bool {
	policy := &n.cfg.Net.Accord.Policy
	return !policy.SealsReportWait() && time.Since(cutAt) < min(reconnectWait, n.cfg.Complain/2) &&
		n.backlogAge() >= policy.SealWait()/2
}

// lead batches the pool's records into Raft entries while this node is the leader. It pauses while too many ledger
// entries wait for a certificate.
func (n *Member) lead(ctx context.Context) error {
	type outcome struct{ err error }
	g, p := n.group, n.pool
	paced, sealsDue := n.cfg.Net.N > unpacedNations, false
	var slot <-chan time.Time
	var postpone func(*treaty.Record) bool
	if t, ok := n.cfg.Tamper.(PackTamper); ok {
		postpone = t.Postpone
	}
	done := make(chan outcome, maxProposals)
	inFlight, wasLeader := 0, false
	// After Raft refuses a proposal, wait for the next tick or outcome.
	backOff := false
	var cutAt time.Time
	check := time.NewTicker(250 * time.Millisecond) // leadership may change while no record arrives
	defer check.Stop()
	for {
		_, leader := g.Leader()
		leader = leader && !n.awaitsReconnection(cutAt)
		if leader && !wasLeader {
			p.Repropose()
		}
		wasLeader = leader
		if leader && paced && slot == nil {
			slot = time.After(n.cfg.Clock.Until(nextSealSlot(n.cfg.Clock.Now(), n.cfg.Net.Accord.Policy.Window())))
		}
		for leader && !backOff && inFlight < maxProposals && !n.ledger.Crowded() {
			if paced && !sealsDue && p.OnlySeals() {
				break
			}
			sealsDue = false
			entry := p.PackWithout(postpone)
			if entry == nil {
				break
			}
			proposal, err := g.Propose(entry)
			if err != nil {
				p.Repropose()
				backOff = true
				break
			}
			inFlight++
			go func() { done <- outcome{proposal.Wait(ctx)} }()
		}
		select {
		case <-ctx.Done():
			return nil
		case <-p.Added():
		case <-slot:
			slot, sealsDue = nil, true
		case now := <-check.C:
			backOff = false
			if len(n.mesh.Connected())+1 < n.cfg.Net.Q {
				cutAt = now
			}
		case o := <-done:
			inFlight--
			backOff = false
			if o.err != nil {
				// The entry may still commit. Repeating it is safe: the tally accepts each sequence number once.
				n.log.Debug("an entry was not ordered", slog.Any("error", o.err))
				if inFlight == 0 {
					p.Repropose()
				}
			}
		}
	}
}
