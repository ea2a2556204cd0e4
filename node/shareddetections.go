package node

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/sleep"
	"truceline/treaty"
)

// The active node passes its detections to a standby in memory, and its raw log replays only those that it has not
// sealed itself. So after a crash a standby recovers what it lacks from the active node's last batches. A handover
// also stops both nodes, after which the new active node recovers from its predecessor.
const (
	// recoveryPeriod bounds the windows that a node recovers.
	recoveryPeriod = 10 * time.Minute
	// recoveryWait is how long a node keeps them in memory. It covers a standby's second attempt to start.
	recoveryWait = 90 * time.Second
	// recoveryOverlap allows for a detection that the standby would have sealed in a later window than the active node.
	recoveryOverlap = 10 * time.Second
)

// loadLastBatches reads what this nation sealed shortly before the node stopped. Another node cannot read the store
// itself, which may close at any moment.
func (n *Node) loadLastBatches() error {
	store := n.member.Evidence()
	if !n.cfg.siblings().HasAdjacent() || store.Sealed() == 0 {
		return nil
	}
	n.sealedAtStart = store.Sealed().End(n.cfg.Net.Accord.Policy.Window())
	batches := n.ownBatchesSince(n.sealedAtStart.Add(-recoveryPeriod))
	n.lastBatches.Store(&batches)
	n.repeats.start(n.cfg.Net.Accord.Policy, batches)
	return nil
}

// ownBatchesSince returns this nation's sealed and readable batches from a time on.
func (n *Node) ownBatchesSince(t treaty.Time) []*treaty.Batch {
	from := treaty.WindowOf(max(0, t), n.cfg.Net.Accord.Policy.Window())
	batches, err := n.member.Evidence().SealedBatches(from, func(w treaty.Window) (ordered bool) {
		n.member.Tally(func(live *tally.State) { _, ordered = live.SealAt(n.cfg.Nation, w) })
		return ordered
	})
	if err != nil {
		n.log.Warn("some batches cannot be compared with the adjacent accord's", slog.Any("error", err))
	}
	return batches
}

// recoverShared queues the detections that a stop has kept from this node. It later frees the node's last batches.
func (n *Node) recoverShared(ctx context.Context) error {
	if n.sealedAtStart == 0 {
		return nil
	}
	defer n.lastBatches.Store(nil)
	defer n.repeats.stop()
	waiting, cancel := context.WithTimeout(ctx, recoveryWait)
	defer cancel()
	for n.sharer() == nil { // a standby starts after the active node
		if !sleep.For(waiting, 250*time.Millisecond) {
			return nil
		}
	}
	if lost := n.lostInCrash(); len(lost) > 0 {
		if err := n.Take(ctx, lost); err != nil {
			return err
		}
	}
	<-waiting.Done()
	return nil
}

// sharer returns the node that may have passed detections to this one: the active node, or else the predecessor's. It
// returns nil if that node is not running.
func (n *Node) sharer() (predecessor *Node) {
	for _, a := range n.cfg.siblings().Accords() {
		if a.Front {
			return a.Node
		}
		if a.Accord == n.cfg.Net.Accord.Follows {
			predecessor = a.Node
		}
	}
	return predecessor
}

// lostInCrash returns the detections that this node must recover.
func (n *Node) lostInCrash() []treaty.Detection {
	if other := n.sharer(); other != nil {
		return n.sealedOnlyBy(other)
	}
	return nil
}

// sealedOnlyBy returns the detections that another node had sealed when it stopped, and this node had not.
func (n *Node) sealedOnlyBy(other *Node) (lost []treaty.Detection) {
	batches := other.lastBatches.Load()
	if batches == nil {
		return nil
	}
	since := n.sealedAtStart.Add(-recoveryOverlap)
	for _, b := range *batches {
		if b.Window.End(other.cfg.Net.Accord.Policy.Window()) > since {
			lost = append(lost, b.Detections...)
		}
	}
	for i := range lost { // a backlog may be sealed in the windows of its measurement
		since = min(since, lost[i].Time.Value)
	}
	// Each accord seals a detection in the form that its rules allow, so compare the form of the oldest rules.
	id := func(d treaty.Detection) treaty.Hash { return new(treaty.Policy{}.NearestDetection(d)).ID() }
	sealed := map[treaty.Hash]bool{}
	for _, b := range n.ownBatchesSince(since.Add(-recoveryOverlap)) {
		for _, d := range b.Detections {
			sealed[id(d)] = true
		}
	}
	return slices.DeleteFunc(lost, func(d treaty.Detection) bool { return sealed[id(d)] })
}
