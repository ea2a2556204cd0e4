package node

import (
	"context"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/sleep"
	"truceline/node/evidence"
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

// sharedDetections keeps a stop during a change of accord from losing or repeating this nation's detections.
type sharedDetections struct {
	cfg   *Config
	log   *slog.Logger
	store *evidence.Store
	tally func(read func(*tally.State))
	take  func(context.Context, []treaty.Detection) error // passes detections to this node's pipeline

	// These describe the nation's seals when the node opened, if it has an adjacent accord.
	sealedAtStart treaty.Time
	lastBatches   atomic.Pointer[[]*treaty.Batch]
	repeats       repeatFilter
}

// load reads what this nation sealed shortly before the node stopped. Another node cannot read the store itself, which
// may close at any moment.
func (s *sharedDetections) load() error {
	if !s.cfg.siblings().HasAdjacent() || s.store.Sealed() == 0 {
		return nil
	}
	s.sealedAtStart = s.store.Sealed().End(s.cfg.Net.Accord.Policy.Window())
	batches := s.ownBatchesSince(s.sealedAtStart.Add(-recoveryPeriod))
	s.lastBatches.Store(&batches)
	s.repeats.start(s.cfg.Net.Accord.Policy, batches)
	return nil
}

// fromIntake passes detections from the sensors to this nation's nodes under other accords, and to this node.
func (s *sharedDetections) fromIntake(ctx context.Context, ds []treaty.Detection) error {
	s.cfg.siblings().Share(ds)
	return s.take(ctx, s.repeats.fromIntake(ds))
}

func (s *sharedDetections) fromSibling(ctx context.Context, ds []treaty.Detection) error {
	return s.take(ctx, s.repeats.fromSibling(ds))
}

// ownBatchesSince returns this nation's sealed and readable batches from a time on.
func (s *sharedDetections) ownBatchesSince(t treaty.Time) []*treaty.Batch {
	from := treaty.WindowOf(max(0, t), s.cfg.Net.Accord.Policy.Window())
	batches, err := s.store.SealedBatches(from, func(w treaty.Window) (ordered bool) {
		s.tally(func(live *tally.State) { _, ordered = live.SealAt(s.cfg.Nation, w) })
		return ordered
	})
	if err != nil {
		s.log.Warn("some batches cannot be compared with the adjacent accord's", slog.Any("error", err))
	}
	return batches
}

// recoverLost queues the detections that a stop has kept from this node. It later frees the node's last batches.
func (s *sharedDetections) recoverLost(ctx context.Context) error {
	if s.sealedAtStart == 0 {
		return nil
	}
	defer s.lastBatches.Store(nil)
	defer s.repeats.stop()
	waiting, cancel := context.WithTimeout(ctx, recoveryWait)
	defer cancel()
	for s.sharer() == nil { // a standby starts after the active node
		if !sleep.For(waiting, 250*time.Millisecond) {
			return nil
		}
	}
	if lost := s.lostInCrash(); len(lost) > 0 {
		if err := s.fromSibling(ctx, lost); err != nil {
			return err
		}
	}
	<-waiting.Done()
	return nil
}

// sharer returns the node that may have passed detections to this one: the active node, or else the predecessor's. It
// returns nil if that node is not running.
func (s *sharedDetections) sharer() (predecessor *Node) {
	for _, a := range s.cfg.siblings().Accords() {
		if a.Front {
			return a.Node
		}
		if a.Accord == s.cfg.Net.Accord.Follows {
			predecessor = a.Node
		}
	}
	return predecessor
}

// lostInCrash returns the detections that this node must recover.
func (s *sharedDetections) lostInCrash() []treaty.Detection {
	if other := s.sharer(); other != nil {
		return s.sealedOnlyBy(&other.shared)
	}
	return nil
}

// sealedOnlyBy returns the detections that another node had sealed when it stopped, and this node had not.
func (s *sharedDetections) sealedOnlyBy(other *sharedDetections) (lost []treaty.Detection) {
	batches := other.lastBatches.Load()
	if batches == nil {
		return nil
	}
	since := s.sealedAtStart.Add(-recoveryOverlap)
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
	for _, b := range s.ownBatchesSince(since.Add(-recoveryOverlap)) {
		for _, d := range b.Detections {
			sealed[id(d)] = true
		}
	}
	return slices.DeleteFunc(lost, func(d treaty.Detection) bool { return sealed[id(d)] })
}
