package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/libp2p/go-libp2p/core/host"

	"truceline/consensus/ledger"
	"truceline/consensus/raftlog"
	"truceline/consensus/raftnet"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/finalize"
	"truceline/node/judging"
	"truceline/node/member/internal/author"
	"truceline/node/member/internal/database"
	"truceline/node/member/internal/misbehaviour"
	"truceline/node/member/internal/order"
	"truceline/node/member/internal/pacemaker"
	"truceline/node/member/internal/peermemory"
	"truceline/node/member/internal/snapshot"
	"truceline/node/member/internal/tallyledger"
	"truceline/node/peer"
	"truceline/node/pool"
	"truceline/treaty"
)

// Member is one nation as member of one network: it seals what its sensors bring, judges, orders and votes. It has a
// disk, a place among its peers and keys of its own, so that one machine can be member of two networks.
//
//	detections ─► pipeline ─► author ─► pool ─► leader ─► Raft ─► order ─► ledger ─► finalizer
//	peers ──► mesh ──┘ (batches)   └─► relay ─► mesh ─► pool (records)           └──► mesh (votes)
type Member struct {
	cfg     Config
	log     *slog.Logger
	metrics *metrics

	db           *pebble.DB
	store        *evidence.Store
	ledger       *ledger.Ledger
	abandoned    *order.Abandoned
	pool         *pool.Pool
	signer       *treaty.Signer
	relay        *author.Relay
	author       *author.Author
	final        *finalize.Finalizer
	leafQueue    *order.LeafQueue
	misbehaviour *misbehaviour.Reporter
	pacemaker    *pacemaker.Pacemaker
	host         host.Host
	mesh         *peer.Mesh
	logs         *raftlog.Store
	order        *order.Applier
	group        *raftnet.Group
	pipeline     *judging.Pipeline
	closers      []closer

	memory            *peermemory.Memory        // what the others signed last, and which instances of their nodes speak
	instance          Instance                  // of this start
	signingAllowed    chan struct{}             // closed once this node may sign
	startHeight       atomic.Uint64             // of the highest certificate that peers showed before that
	backup            *database.BackupMark      // not nil: backup mode
	newerInstanceRuns atomic.Bool               // a newer instance of this nation's node is heard
	elsewhereAt       atomic.Pointer[time.Time] // when that was so last

	fatal            chan error
	storeFailure     *database.Failure
	disk             diskLatency
	keys             keyWatch
	progress         progress
	restarts         chan string           // reasons for a rollback
	contradicted     chan finalize.Fetched // what the nations have certified instead of what this node has applied
	discardLog       atomic.Bool           // the next rollback also wipes the Raft log
	started          time.Time
	running          context.Context // ends when the node stops; set before anything runs
	stop             context.CancelCauseFunc
	fetch            *fetcher // used by the finalizer alone
	stallRestartSize uint64   // final size when the order was last taken again for a stalled ledger; owned by maintain

	snapshots   *snapshot.Client      // used by the finalizer alone
	backfillErr atomic.Pointer[error] // the result of the last step

	arrivals chan arrival // records of peers, to be verified

	finalMu sync.Mutex
	awaited map[treaty.Hash]*awaitedRecord // records somebody waits for to become FINAL
}

// closer is one thing that was opened, closed in reverse order.
type closer struct {
	name  string
	close func() error
}

// New opens a member in this order; Close closes in reverse:
//
//  1. store        one Pebble database; everything durable is in it or in raw/
//  2. evidence     own record numbers, batches; before it, whether this is a backup (backup.go)
//  3. ledger       final state, checked against its root; tentative layer empty
//  4. pool, author
//  5. finalizer    what this node has voted
//  6. host, mesh   peers may now speak to us
//  7. order        who leads it; Raft's log, snapshots, group
//  8. pipeline     sealing, judging
//
// Run starts the goroutines; nothing runs before.
func New(cfg Config) (_ *Member, err error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	n := &Member{
		cfg: cfg, log: cfg.Log.With(slog.String("nation", string(cfg.Nation))), metrics: newMetrics(cfg.Registry),
		fatal: make(chan error, 4), restarts: make(chan string, 1), contradicted: make(chan finalize.Fetched, 1),
		started: time.Now(),
		awaited: map[treaty.Hash]*awaitedRecord{},
	}
	n.metrics.begin(cfg.Net.Nations())
	n.keys.log = n.log
	n.running, n.stop = context.WithCancelCause(context.Background())
	n.storeFailure = database.NewFailure(func(err *database.Error) {
		n.log.Error("this node stops", slog.Any("error", err))
		n.stop(err)
	})
	n.leafQueue = order.NewLeafQueue(n.running.Done())
	n.arrivals = make(chan arrival, 1024)
	defer func() {
		if err != nil {
			n.stop(err)
			err = errors.Join(err, n.storeFailure.Guard(n.close))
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
	return n, nil
}

func (n *Member) onClose(name string, f func() error) { n.closers = append(n.closers, closer{name, f}) }

func (n *Member) close() (err error) {
	for i := len(n.closers) - 1; i >= 0; i-- {
		if e := n.closers[i].close(); e != nil {
			err = errors.Join(err, fmt.Errorf("close %s: %w", n.closers[i].name, e))
		}
	}
	n.closers = nil
	return err
}

// fail stops the node: what it knows of its disk is no longer certain, and start-up repairs.
func (n *Member) fail(err error) {
	select {
	case n.fatal <- err:
	default:
	}
}

// Run starts everything and waits until ctx ends or something fatal happens. Judging stops first, then the order, then
// the peers. At the end it calls stopped, which ends whatever else uses this member (nil: nothing does), and closes the
// disk.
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
		return errors.Join(err, stopped(), n.close())
	}
	var wg sync.WaitGroup
	start := func(name string, run func(context.Context) error) {
		wg.Go(func() {
			if err := run(ctx); err != nil && ctx.Err() == nil {
				cancel(fmt.Errorf("%s: %w", name, err))
			}
		})
	}
	start("identity", n.checkInstances)
	start("disk", n.measure)
	start("slow disk", n.tellSlow)
	if n.backup == nil { // else nothing is made before the node is opened again
		start("replay", n.replayEvents)
		start("author", n.onceSigningAllowed(n.author.Run))
		start("pipeline", n.onceSigningAllowed(n.pipeline.Run))
	}
	start("reports of misbehaviour", n.misbehaviour.Run)
	start("verifier", n.verify)
	start("finality", n.final.Run)
	start("leader", n.lead)
	start("pacemaker", n.pacemaker.Run)
	start("relay", func(ctx context.Context) error { return n.relay.Run(ctx, n.leader) })
	start("backfill", n.backfill)
	start("maintenance", n.maintain)
	start("order", n.runOrder)
	select {
	case <-ctx.Done():
	case err := <-n.fatal:
		cancel(err)
	}
	err := n.Guard(func() error {
		n.mesh.Close()
		wg.Wait()
		return errors.Join(stopped(), n.close())
	})
	cause := context.Cause(ctx)
	var broken *database.Error
	switch {
	case errors.As(errors.Join(cause, err), &broken): // whatever came first: this store is not opened again
		return fmt.Errorf("%s stopped: %w", n.cfg.Nation, broken)
	case errors.Is(cause, errStopped):
		return err
	}
	return errors.Join(fmt.Errorf("%s stopped: %w", n.cfg.Nation, cause), err)
}

// Close closes a member that never ran.
func (n *Member) Close() error {
	n.stop(errStopped)
	return n.Guard(n.close)
}

// Guard does what needs the store, or says why the store cannot go on: a call into a store that failed does not return.
func (n *Member) Guard(do func() error) error { return n.storeFailure.Guard(do) }

// errStopped is why a node stops that was asked to.
var errStopped = errors.New("asked to stop")

// leader returns the nation that leads the order, or "" while none is known.
func (n *Member) leader() treaty.Nation {
	id, _ := n.group.Leader()
	return treaty.Nation(id)
}

// maintain checks the clock, the progress of finality and the order's log every second.
func (n *Member) maintain(ctx context.Context) error {
	t := time.NewTicker(time.Second)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case now := <-t.C:
			// The host's certificate is valid from an hour before it was made, by the clock of then: peers refuse one
			// of the future.
			if back := now.Sub(n.started) - now.Round(0).Sub(n.started.Round(0)); back > 30*time.Minute {
				return fmt.Errorf("%w: its clock was set back by %s", ErrAgain, back.Round(time.Second))
			}
			_, leader := n.group.Leader()
			n.metrics.leader.Set(0)
			if leader {
				n.metrics.leader.Set(1)
			}
			n.lookAtProgress(now)
			n.compact()
			n.checkOrder()
		}
	}
}

// checkOrder asks for the order to be taken again when it or the ledger can only go on from the certified point.
func (n *Member) checkOrder() {
	if c := n.ledger.Certified(); c != nil && n.logs.Contradicts(c.Checkpoint.Index, c.Checkpoint.Term) {
		n.requestRollback("this node's Raft log is not the one that the nations have certified")
	}
	// A stalled ledger has room again once finality has moved on.
	if err, size := n.ledger.Stalled(), n.ledger.FinalSize(); err != nil && size > n.stallRestartSize {
		n.stallRestartSize = size
		n.requestRollback(err.Error())
	}
}

func (n *Member) compact() {
	floor := min(n.floor(), n.group.AppliedIndex())
	if floor <= n.cfg.KeepEntries {
		return
	}
	to := floor - n.cfg.KeepEntries
	if last, err := n.logs.LastIndex(); err == nil && last > 0 && last < to {
		n.requestRollback("this node's Raft log ends before the certified point")
		return
	}
	if err := n.logs.CompactTo(to); err != nil {
		n.fail(fmt.Errorf("compact the Raft log: %w", err))
	}
}

// Submit makes a record of this nation; see author.Submit.
func (n *Member) Submit(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	return n.author.Submit(ctx, body)
}

// submit signs a record of the judging pipeline.
func (n *Member) submit(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	if n.cfg.Tamper != nil {
		body = n.cfg.Tamper.Author(body)
	}
	return n.author.Submit(ctx, body)
}

// replayEvents passes the recent entries to the pipeline after a start.
func (n *Member) replayEvents(context.Context) error {
	leaves, err := n.pipeline.Past()
	n.leafQueue.PushBacklog(leaves)
	return err
}

// Take hands detections of this nation's own sensors over. They are durable already; after a crash they come again.
func (n *Member) Take(ctx context.Context, ds []treaty.Detection) error {
	return n.pipeline.Take(ctx, ds)
}

// Decide carries out the duty officer's decision; see judging.Pipeline.Decide.
func (n *Member) Decide(ctx context.Context, incident treaty.Hash, d judging.Decision) (*treaty.Record, error) {
	return n.pipeline.Decide(ctx, incident, d)
}

// Tally reads the live tally.
func (n *Member) Tally(read func(*tally.State)) {
	tallyledger.Read(n.ledger, read)
}

// Ledger is this member's. Only the member changes it.
func (n *Member) Ledger() *ledger.Ledger { return n.ledger }

// Evidence is what this member keeps of its own and others' evidence, and the duty officer's queue.
func (n *Member) Evidence() *evidence.Store { return n.store }

// DB is the store that all of it is in.
func (n *Member) DB() *pebble.DB { return n.db }

// settled is called by the finalizer after every certificate.
func (n *Member) settled(c treaty.Checkpoint) {
	n.metrics.height.Set(float64(n.final.Machine().Height()))
	n.metrics.final.Set(float64(c.Size))
	if err := n.abandoned.Prune(n.ledger.Certified().Height); err != nil {
		n.fail(fmt.Errorf("prune abandoned entries: %w", err))
	}
	n.pipeline.Wake()
}
