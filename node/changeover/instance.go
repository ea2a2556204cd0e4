package changeover

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"truceline/node"
	"truceline/node/filing"
	"truceline/treaty"
)

// startPollInterval is the time between two checks whether a node has started.
const startPollInterval = 100 * time.Millisecond

// instance is the state of one accord's node in this process. The other accords' nodes read its atomic fields.
type instance struct {
	Accord
	clock  Clock
	log    *slog.Logger
	shared sharedQueue

	node       atomic.Pointer[node.Node]         // nil while the node is not running
	archive    atomic.Pointer[node.Archive]      // nil while no archive is running
	ended      atomic.Bool                       // the node will not run again
	problem    atomic.Pointer[string]            // why the last start or run failed, or nil
	unfinished atomic.Pointer[filing.Unfinished] // consultations and breaches left to the successor

	fromBackup, voteAnyway bool      // cleared by the first start
	readySince             time.Time // when group.watch first saw the accord ready to become active
}

func newInstance(a Accord, cfg Config) *instance {
	return &instance{
		Accord: a, clock: cfg.Clock, log: cfg.Log.With(slog.String("accord", a.Net.Digest.Short())),
		shared:     sharedQueue{added: make(chan struct{}, 1)},
		fromBackup: cfg.FromBackup, voteAnyway: cfg.VoteAnyway,
	}
}

// follows reports whether this instance's accord is a direct successor of the given instance's accord.
func (in *instance) follows(other *instance) bool { return in.Net.Accord.Follows == other.Net.Digest }

// awaitNode returns the node once it is running, or nil if ctx ends first.
func (in *instance) awaitNode(ctx context.Context) *node.Node {
	for ctx.Err() == nil {
		if n := in.node.Load(); n != nil {
			return n
		}
		sleep(ctx, in.clock, startPollInterval)
	}
	return nil
}

// enqueueShared queues detections for the node. It drops them if the accord has ended.
func (in *instance) enqueueShared(ds []treaty.Detection) {
	if in.ended.Load() {
		return
	}
	if dropped := in.shared.add(ds); dropped > 0 {
		in.log.Error("the queue of this accord's node is full: detections were dropped",
			slog.Int("detections", dropped))
	}
}

// deliverShared passes queued detections to the node until ctx ends.
func (in *instance) deliverShared(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-in.shared.added:
		}
		for ds := in.shared.take(); len(ds) > 0; ds = in.shared.take() {
			n := in.awaitNode(ctx)
			if n == nil {
				return
			}
			if err := n.Take(ctx, ds); err != nil && ctx.Err() == nil {
				in.log.Error("this accord's node refused shared detections", slog.Any("error", err))
			}
		}
	}
}
