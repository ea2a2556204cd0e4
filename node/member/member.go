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

// Member is one nation's participant in one network. It seals its sensors' detections, judges events, orders records
// and votes. Each Member has its own store, connections and keys, so one machine can take part in two networks.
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

	memory            *peermemory.Memory        // the peers' latest signed statements and running instances
	instance          Instance                  // identifies this start
	signingAllowed    chan struct{}             // closed once this node may sign
	startHeight       atomic.Uint64             // the highest certified height that peers proved at startup
	backup            *database.BackupMark      // nil except in backup mode
	newerInstanceRuns atomic.Bool               // peers report a newer instance with this nation's keys
	elsewhereAt       atomic.Pointer[time.Time] // when peers last reported one

	shortage atomic.Pointer[witnessShortage] // nil unless this node waits for replies before it may sign

	fatal            chan error
	storeFailure     *database.Failure
	disk             diskLatency
	keys             keyMonitor
	progress         progress
	backlog          backlogMeasure
	rollbacks        chan string           // reasons for a rollback
	contradicted     chan finalize.Fetched // certified entries that contradict the applied ones
	discardLog       atomic.Bool           // the next rollback also wipes the Raft log
	started          time.Time
	running          context.Context // ends when the node stops; set before anything runs
	stop             context.CancelCauseFunc
	fetch            *fetcher // owned by the finalizer
	stallRestartSize uint64   // the final size at the last rollback of a stalled ledger; owned by maintain

	snapshots   *snapshot.Client      // owned by the finalizer
	backfillErr atomic.Pointer[error] // the result of the last step

	arrivals chan arrival // unverified records from peers

	finalMu sync.Mutex
	awaited map[treaty.Hash]*awaitedRecord // guarded by finalMu
}

// closer releases one resource. Closers run in the reverse order of their registration.
type closer struct {
	name  string
	close func() error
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
//  8. pipeline     sealing, judging
//
// The components stay idle until Run is called.
func New(cfg Config) (_ *Member, err error) {
	cfg = cfg.WithDefaults()
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	n := &Member{
		cfg: cfg, log: cfg.Log.With(slog.String("nation", string(cfg.Nation))), metrics: newMetrics(cfg.Registry),
		fatal: make(chan error, 4), rollbacks: make(chan string, 1), contradicted: make(chan finalize.Fetched, 1),
		started: time.Now(),
		awaited: map[treaty.Hash]*awaitedRecord{},
	}
	n.metrics.initAlarmCounters(cfg.Net.Nations())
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

// fail stops the node after an error that leaves the state of its disk unknown. The next start repairs it.
func (n *Member) fail(err error) {
	select {
	case n.fatal <- err:
	default:
	}
}

// Run runs the member until ctx ends or a fatal error occurs. It then disconnects the peers, waits for its goroutines,
// calls stopped, and closes Raft and the store. stopped must end every other use of the member, and may be nil.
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
	start("disk", n.probeDisk)
	start("slow disk", n.reportSlowDisk)
	if n.backup == nil { // in backup mode the node creates no records until it is reopened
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
	start("backlog", n.measureBacklog)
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
	case errors.As(errors.Join(cause, err), &broken): // overrides other causes: the store must not be reopened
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

// Guard returns the result of do, or the store's fatal error, since a call into a failed store never returns.
func (n *Member) Guard(do func() error) error { return n.storeFailure.Guard(do) }

// errStopped is the cancellation cause of a requested shutdown.
var errStopped = errors.New("asked to stop")

// leader returns the Raft leader, or "" while none is known.
func (n *Member) leader() treaty.Nation {
	id, _ := n.group.Leader()
	return treaty.Nation(id)
}

// maintain checks the clock, the progress of finality and the Raft log every second.
func (n *Member) maintain(ctx context.Context) error {
	t := time.NewTicker(time.Second)
	defer t.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case now := <-t.C:
			// The host's TLS certificate is valid from an hour before its creation. If the clock was fast then, peers
			// reject it as not yet valid, so the node must reopen with a new one.
			if back := now.Sub(n.started) - now.Round(0).Sub(n.started.Round(0)); back > 30*time.Minute {
				return fmt.Errorf("%w: its clock was set back by %s", ErrAgain, back.Round(time.Second))
			}
			_, leader := n.group.Leader()
			n.metrics.leader.Set(0)
			if leader {
				n.metrics.leader.Set(1)
			}
			n.updateProgress(now)
			n.compact()
			n.checkOrder()
		}
	}
}

// checkOrder requests a rollback if Raft or the ledger can continue only from the last certificate.
func (n *Member) checkOrder() {
	if c := n.ledger.Certified(); c != nil && n.logs.Contradicts(c.Checkpoint.Index, c.Checkpoint.Term) {
		n.requestRollback("this node's Raft log is not the one that the nations have certified")
	}
	// A ledger that is full of tentative entries has room again once finality has advanced.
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

// Submit signs body as this nation's next record, and returns once the record is durable and queued for all peers.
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

// Take queues this nation's detections for sealing. The caller has stored them, and replays them after a crash.
func (n *Member) Take(ctx context.Context, ds []treaty.Detection) error {
	return n.pipeline.Take(ctx, ds)
}

// Decide applies the duty officer's decision on an incident that waits for review.
func (n *Member) Decide(ctx context.Context, incident treaty.Hash, d judging.Decision) (*treaty.Record, error) {
	return n.pipeline.Decide(ctx, incident, d)
}

// EventDesk returns the desk for the duty officer's decisions on whole events.
func (n *Member) EventDesk() *judging.EventDesk { return n.pipeline.EventDesk() }

// Tally calls read with the tally after the last applied record, which may not be final yet.
func (n *Member) Tally(read func(*tally.State)) {
	tallyledger.Read(n.ledger, read)
}

// Ledger returns the member's ledger. Callers must not modify it.
func (n *Member) Ledger() *ledger.Ledger { return n.ledger }

// Evidence returns the store of all nations' evidence and of the duty officer's review queue.
func (n *Member) Evidence() *evidence.Store { return n.store }

// DB returns the member's Pebble database.
func (n *Member) DB() *pebble.DB { return n.db }

// onCertified is called by the finalizer after every certificate.
func (n *Member) onCertified(c treaty.Checkpoint) {
	n.metrics.height.Set(float64(n.final.Machine().Height()))
	n.metrics.final.Set(float64(c.Size))
	if err := n.abandoned.Prune(n.ledger.Certified().Height); err != nil {
		n.fail(fmt.Errorf("prune abandoned entries: %w", err))
	}
	n.pipeline.Wake()
}
