package member

import (
	"context"
	"log/slog"
	"slices"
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
	// unpacedNations is the largest number of nations at which the leader proposes each seal at once. With more nations
	// it collects seals first (see nextSealSlot).
	unpacedNations = 10
	// maxSealDelay bounds how long the leader holds a seal back in a network of more than unpacedNations nations.
	maxSealDelay = 2 * time.Second
)

// nextSealSlot returns the next time at which the leader of a large network proposes the waiting seals. Each Raft entry
// costs a round of finality among all nations, so the leader proposes seals only once per window. Nations seal at the
// end of a window, and the returned time is a little later, when their seals have arrived.
func nextSealSlot(now treaty.Time, window time.Duration) treaty.Time {
	period := min(window, maxSealDelay)
	return treaty.WindowOf(now.Add(-period/4), period).End(period).Add(period / 4)
}

// reconnectWait is how long the leader waits after an outage, once a quorum has reconnected, for the remaining nations.
// It is half the default of Config.Complain, after which the nations would request another leader.
const reconnectWait = 5 * time.Second

// awaitsReconnection reports whether the leader should wait for more nations to reconnect before it orders a backlog.
// cutAt is when the leader last lacked a quorum of connections. Under rules older than version 4, ordering the backlog
// would move ledger time past the seals that the missing nations have yet to deliver.
func (pr *proposer) awaitsReconnection(cutAt time.Time) bool {
	policy := &pr.net.Accord.Policy
	if policy.SealsReportWait() || time.Since(cutAt) >= min(reconnectWait, pr.complain/2) {
		return false
	}
	old, now := policy.SealWait()/2, pr.clock.Now()
	// A node that has restarted did not see the backlog grow, but ledger time shows when finality stopped. A nation may
	// then have a backlog, unless its next record is here and is recent.
	recent := slices.DeleteFunc(pr.pool.NextRecords(), func(next pool.NextRecord) bool {
		return now.Sub(next.Record.Time) >= old
	})
	final := pr.ledger.FinalLedgerTime()
	return pr.backlogAge() >= old || final > 0 && now.Sub(final) >= old && len(recent) < pr.net.N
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
	// backOff is set after Raft refuses a proposal. The loop then waits for the next tick, or for the outcome of an
	// earlier proposal.
	backOff := false
	cutAt := time.Now()                             // when this node last lacked a quorum of connections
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
