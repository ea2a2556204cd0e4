package node

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"truceline/treaty"
)

// The active node passes its detections to a standby in memory, and its raw log replays only those that it has not
// sealed itself. So after a crash a standby recovers what it lacks from the active node's last batches.
const (
	// recoveryPeriod bounds the windows that a standby recovers.
	recoveryPeriod = 10 * time.Minute
	// recoveryWait is how long the active node keeps them in memory. It covers a standby's second attempt to start.
	recoveryWait = 90 * time.Second
	// recoveryOverlap allows for a detection that the standby would have sealed in a later window than the active node.
	recoveryOverlap = 10 * time.Second
)

// loadLastBatches reads what this nation sealed shortly before the node stopped. A standby cannot read the store
// itself, which may close at any moment.
func (n *Node) loadLastBatches() error {
	store := n.member.Evidence()
	if !n.cfg.siblings().HasAdjacent() || store.Sealed() == 0 {
		return nil
	}
	n.sealedAtStart = store.Sealed().End(n.cfg.Net.Accord.Policy.Window())
	n.lastBatches.Store(new(n.ownBatchesSince(n.sealedAtStart.Add(-recoveryPeriod))))
	return nil
}

// ownBatchesSince returns this nation's readable batches from a time on.
func (n *Node) ownBatchesSince(t treaty.Time) []*treaty.Batch {
	batches, err := n.member.Evidence().OwnBatches(treaty.WindowOf(max(0, t), n.cfg.Net.Accord.Policy.Window()))
	if err != nil {
		n.log.Warn("some batches cannot be compared with the adjacent accord's", slog.Any("error", err))
	}
	return batches
}

// recoverShared queues the detections that a crash has kept from a standby. It later frees the node's last batches.
func (n *Node) recoverShared(ctx context.Context) error {
	if n.sealedAtStart == 0 {
		return nil
	}
	if lost := n.lostInCrash(); len(lost) > 0 {
		if err := n.Take(ctx, lost); err != nil {
			return err
		}
	}
	select {
	case <-ctx.Done():
	case <-time.After(recoveryWait):
	}
	n.lastBatches.Store(nil)
	return nil
}

// lostInCrash returns the detections that this node must recover. An active node has none.
func (n *Node) lostInCrash() []treaty.Detection {
	for _, a := range n.cfg.siblings().Accords() {
		if a.Front && a.Node != nil {
			return n.sealedOnlyBy(a.Node)
		}
	}
	return nil
}

// sealedOnlyBy returns the detections that the active node had sealed when it stopped, and this node had not.
func (n *Node) sealedOnlyBy(active *Node) (lost []treaty.Detection) {
	batches := active.lastBatches.Load()
	if batches == nil {
		return nil
	}
	since := n.sealedAtStart.Add(-recoveryOverlap)
	for _, b := range *batches {
		if b.Window.End(active.cfg.Net.Accord.Policy.Window()) > since {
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
