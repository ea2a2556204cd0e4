package member

import (
	"context"
	"log/slog"
	"time"

	"truceline/consensus/ledger"
	"truceline/consensus/raftnet"
	"truceline/node/pool"
	"truceline/treaty"
)

// proposer does the Raft leader's work: it packs the pool's records into Raft entries. It idles on a follower.
type proposer struct {
	net        *treaty.Network
	clock      Clock
	complain   time.Duration // Config.Complain
	tamper     Tamper        // nil on an honest node
	group      *raftnet.Group
	pool       *pool.Pool
	ledger     *ledger.Ledger
	connected  func() []treaty.Nation
	backlogAge func() time.Duration
	log        *slog.Logger
}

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
// entry costs a round of finality with every nation, so there is one slot per window. Nations seal at the end of a
// window, and the slot follows when their seals have had time to arrive.
func nextSealSlot(now treaty.Time, window time.Duration) treaty.Time {
	period := min(window, maxSealDelay)
	return treaty.WindowOf(now.Add(-period/4), period).End(period).Add(period / 4)
}

// reconnectWait is how long after an outage the leader waits for the nations that connect after the first quorum. It
// is half the default of Config.Complain.
const reconnectWait = 5 * time.Second

// awaitsReconnection reports whether the leader should wait for more nations to reconnect before it orders a backlog.
// cutAt is when it last lacked a quorum. Under rules older than version 4, ordering the backlog would move ledger time
// past the seals that those nations have yet to deliver.
func (pr *proposer) awaitsReconnection(cutAt time.Time) bool {
	policy := &pr.net.Accord.Policy
	return !policy.SealsReportWait() && time.Since(cutAt) < min(reconnectWait, pr.complain/2) &&
		pr.backlogAge() >= policy.SealWait()/2
}

// run batches the pool's records into Raft entries while this node is the leader. It pauses while too many ledger
// entries wait for a certificate.
func (pr *proposer) run(ctx context.Context) error {
	type outcome struct{ err error }
	g, p := pr.group, pr.pool
	paced, sealsDue := pr.net.N > unpacedNations, false
	var slot <-chan time.Time
	var postpone func(*treaty.Record) bool
	if t, ok := pr.tamper.(PackTamper); ok {
		postpone = t.Postpone
	}
	done := make(chan outcome, maxProposals)
	inFlight, wasLeader := 0, false
	// After Raft refuses a proposal, wait for the next tick or outcome.
	backOff := false
	var cutAt time.Time                             // when this node last lacked a quorum of connections
	check := time.NewTicker(250 * time.Millisecond) // leadership may change while no record arrives
	defer check.Stop()
	for {
		_, leader := g.Leader()
		leader = leader && !pr.awaitsReconnection(cutAt)
		if leader && !wasLeader {
			p.Repropose()
		}
		wasLeader = leader
		if leader && paced && slot == nil {
			slot = time.After(pr.clock.Until(nextSealSlot(pr.clock.Now(), pr.net.Accord.Policy.Window())))
		}
		for leader && !backOff && inFlight < maxProposals && !pr.ledger.Crowded() {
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
			if len(pr.connected())+1 < pr.net.Q {
				cutAt = now
			}
		case o := <-done:
			inFlight--
			backOff = false
			if o.err != nil {
				// The entry may still commit. Repeating it is safe: the tally accepts each sequence number once.
				pr.log.Debug("an entry was not ordered", slog.Any("error", o.err))
				if inFlight == 0 {
					p.Repropose()
				}
			}
		}
	}
}
