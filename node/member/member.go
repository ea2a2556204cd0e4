package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"

	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/consensus/raftnet"
	"truceline/internal/kv"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/judging"
	"truceline/node/member/internal/author"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/doublesign"
	"truceline/node/member/internal/misbehaviour"
	"truceline/node/member/internal/order"
	"truceline/node/member/internal/pacemaker"
	"truceline/node/peer"
	"truceline/node/pool"
	"truceline/treaty"
)

// Member is one nation's participant in one network. It seals its sensors' detections, judges events, orders records
// and votes. Each Member has its own store, connections and keys, so one machine can take part in two networks.
//
// A Member only opens, connects, runs and closes its components. Each component receives just the values and functions
// that it needs.
//
//	detections ─► pipeline ─► author ─► pool ─► proposer ─► Raft ─► order ─► ledger ─► finalizer
//	peers ──► mesh ──┘ (batches)   └─► relay ─► mesh ─► pool (records)             └──► mesh (votes)
type Member struct {
	cfg      Config
	log      *slog.Logger
	metrics  *metrics
	started  time.Time
	instance Instance             // identifies this start to the peers
	backup   *database.BackupMark // nil except in backup mode

	// These fields control the shutdown.
	running      context.Context // ends when the member stops
	stop         context.CancelCauseFunc
	fatal        fatalErrors
	storeFailure *database.Failure
	closers      closers

	// These components hold the durable state.
	db        kv.DB
	store     *evidence.Store
	ledger    *ledger.Ledger
	abandoned *order.Abandoned
	logs      *raftlog.Store

	// These components create this nation's records, and collect those of all nations.
	pipeline     *judging.Pipeline
	leafQueue    *order.LeafQueue
	signer       *treaty.Signer
	signing      *signingGuard
	author       *author.Author
	relay        *author.Relay
	verifier     *recordVerifier
	pool         *pool.Pool
	misbehaviour *misbehaviour.Reporter

	// These components order records, and make them FINAL.
	group        *raftnet.Group
	pacemaker    *pacemaker.Pacemaker
	proposer     *proposer
	applier      *order.Applier
	final        *finalize.Finalizer
	waiters      *finalWaiters
	rollbacker   *rollbacker
	rollbacks    rollbackRequests
	contradicted chan finalize.Fetched // carries certified entries from the finalizer to the rollbacker

	// These components communicate with the peers.
	host       host.Host
	mesh       *peer.Mesh
	sender     *sender
	dispatcher *dispatcher
	peers      *Peers
	memory     *doublesign.Memory
	catchUp    *catchUpSource
	backfill   *backfillWorker

	// These components monitor the node's health.
	disk       *diskMonitor
	keys       *keyMonitor
	progress   *progress
	backlog    *backlogMonitor
	maintainer *maintainer
	reporter   *statusReporter
}

// New opens a member's components in the following order. Close closes them in reverse.
//
//  1. store       the Pebble database, which holds all durable state except raw/
//  2. evidence    backup mode, then this nation's sequence numbers and batches
//  3. ledger      the certified state, verified against its root, without tentative entries
//  4. pool, author
//  5. finalizer   this node's stored votes
//  6. host, mesh  the connections to the peers
//  7. order       the current view, and Raft's log, snapshots and group
//  8. pipeline    sealing and judging
//
// The components stay idle until Run is called.
func New(cfg Config) (_ *Member, err error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	n := &Member{
		cfg: cfg, log: cfg.Log.With(slog.String("nation", string(cfg.Nation))), metrics: newMetrics(cfg.Registry),
		fatal: make(fatalErrors, 4), rollbacks: make(rollbackRequests, 1), contradicted: make(chan finalize.Fetched, 1),
		started: time.Now(), sender: &sender{net: cfg.Net, nation: cfg.Nation, tamper: cfg.Tamper},
	}
	n.metrics.initAlarmCounters(cfg.Net.Nations())
	n.keys = &keyMonitor{log: n.log}
	n.running, n.stop = context.WithCancelCause(context.Background())
	n.storeFailure = database.NewFailure(func(err *database.Error) {
		n.log.Error("this node stops", slog.Any("error", err))
		n.stop(err)
	})
	n.leafQueue = order.NewLeafQueue(n.running.Done())
	defer func() {
		if err != nil {
			n.stop(err)
			if closing := n.storeFailure.Guard(n.closers.closeAll); !errors.Is(err, closing) {
				err = errors.Join(err, closing)
			}
		}
	}()
	for _, step := range []struct {
		name string
		open func() error
	}{
		{"store", n.openStore},
		{"backup", n.openBackup},
		{"evidence", n.openEvidence},
		{"ledger", n.openLedger},
		{"author", n.openAuthor},
		{"finalizer", n.openFinalizer},
		{"peers", n.openPeers},
		{"order", n.openOrder},
		{"pipeline", n.openPipeline},
	} {
		if err := n.storeFailure.Guard(step.open); err != nil {
			return nil, fmt.Errorf("%s: open %s: %w", cfg.Nation, step.name, err)
		}
	}
	n.connect()
	return n, nil
}

// Run runs the member until ctx ends or a fatal error occurs. It then disconnects the peers, waits for its goroutines,
// calls `stopped`, and closes Raft and the store. `stopped` must end every other use of the Member, and may be nil.
func (n *Member) Run(ctx context.Context, stopped func() error) error {
	if stopped == nil {
		stopped = func() error { return nil }
	}
	cancel := n.stop
	defer cancel(nil)
	outer := ctx
	ctx = n.running
	defer context.AfterFunc(outer, func() {
		if why := context.Cause(outer); errors.Is(why, context.Canceled) || errors.Is(why, context.DeadlineExceeded) {
			cancel(errStopped)
		} else {
			cancel(why)
		}
	})()
	if err := n.mesh.Start(); err != nil {
		return errors.Join(err, stopped(), n.closers.closeAll())
	}
	var wg sync.WaitGroup
	start := func(name string, run func(context.Context) error) {
		wg.Go(func() {
			if err := run(ctx); err != nil && ctx.Err() == nil {
				cancel(fmt.Errorf("%s: %w", name, err))
			}
		})
	}
	start("identity", n.signing.run)
	start("disk", n.disk.probe)
	start("slow disk", n.disk.report)
	if n.backup == nil { // in backup mode the node creates no records until it is reopened
		start("author", n.signing.onceAllowed(n.author.Run))
		start("pipeline", func(ctx context.Context) error {
			// Read the past now: the leaf queue collects all later entries while this node waits until it may sign.
			past, err := n.pipeline.Past()
			if err != nil {
				return err
			}
			return n.signing.onceAllowed(func(ctx context.Context) error { return n.pipeline.Run(ctx, past) })(ctx)
		})
	}
	start("reports of misbehaviour", n.misbehaviour.Run)
	start("verifier", n.verifier.run)
	start("finality", n.final.Run)
	start("leader", n.proposer.run)
	start("pacemaker", n.pacemaker.Run)
	start("relay", func(ctx context.Context) error {
		return n.relay.Run(ctx, func() treaty.Nation {
			leader, _ := n.group.Leader()
			return treaty.Nation(leader)
		})
	})
	start("backfill", n.backfill.run)
	start("maintenance", n.maintainer.run)
	start("backlog", n.backlog.run)
	start("order", n.rollbacker.run)
	select {
	case <-ctx.Done():
	case err := <-n.fatal:
		cancel(err)
	}
	err := n.Guard(func() error {
		n.mesh.Close()
		wg.Wait()
		return errors.Join(stopped(), n.closers.closeAll())
	})
	cause := context.Cause(ctx)
	var broken *database.Error
	switch {
	// a failed store overrides other causes, as it must not be reopened
	case errors.As(errors.Join(cause, err), &broken):
		return fmt.Errorf("%s stopped: %w", n.cfg.Nation, broken)
	case errors.Is(cause, errStopped):
		return err
	}
	return errors.Join(fmt.Errorf("%s stopped: %w", n.cfg.Nation, cause), err)
}

// Close closes a member that never ran.
func (n *Member) Close() error {
	n.stop(errStopped)
	return n.Guard(n.closers.closeAll)
}

// Guard calls `do` and returns its result. If the store has failed, Guard returns the store's fatal error instead, and
// does not wait for a write that will never return.
func (n *Member) Guard(do func() error) error { return n.storeFailure.Guard(do) }

// errStopped is the cancellation cause of a requested shutdown.
var errStopped = errors.New("asked to stop")

// fatalErrors carries fatal errors to Run, which then stops the member.
type fatalErrors chan error

// raise stops the member after an error that leaves the state of its disk unknown. The next start repairs the disk.
// raise never blocks.
func (f fatalErrors) raise(err error) {
	select {
	case f <- err:
	default:
	}
}

// closers lists the resources that a member has opened, in the order of their opening.
type closers []closer

// closer releases one resource.
type closer struct {
	name  string
	close func() error
}

func (cs *closers) add(name string, f func() error) { *cs = append(*cs, closer{name, f}) }

// closeAll releases the resources in reverse order, and empties the list.
func (cs *closers) closeAll() (err error) {
	for _, c := range slices.Backward(*cs) {
		if e := c.close(); e != nil {
			err = errors.Join(err, fmt.Errorf("close %s: %w", c.name, e))
		}
	}
	*cs = nil
	return err
}
