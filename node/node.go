package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"truceline/node/archiver"
	"truceline/node/backup"
	"truceline/node/citedevidence"
	"truceline/node/diskreserve"
	"truceline/node/filing"
	"truceline/node/inquiry"
	"truceline/node/inquiry/exhibitstore"
	"truceline/node/inspect"
	"truceline/node/internal/pseudonym"
	"truceline/node/invite"
	"truceline/node/member"
	"truceline/node/operator"
	"truceline/node/status"
	"truceline/sensorio"
	"truceline/sensorio/rawlog"
)

// Node is one nation's running machine: its sensors, its listeners, and its member.Member, which takes part in the
// network.
//
//	sensors ─► Intake ─► member ─► observers
//	operator ─────────────┘
type Node struct {
	cfg    Config
	log    *slog.Logger
	member *member.Member
	rawLog *rawlog.Log
	intake *sensorio.Intake
	keeper *citedevidence.Keeper
	observers
	closers []func() error
	started time.Time
	recent  *status.Recent
	silence map[string]time.Duration // each source's longest permitted silence
	alarms  *alarmMonitor
	disk    *diskMonitor
	reserve *diskreserve.Reserve // nil if the node holds none
	faults  sensorFaults
	others  otherAccords
	shared  sharedDetections
	notes   postQuantumNotes

	archiver   *archiver.Archiver
	backups    *backup.Source
	exhibits   *exhibitstore.Store
	filer      *filing.Filer
	inquiries  *inquiry.Service
	inspector  *inspect.Inspector
	recordings *inspect.Recordings

	pseudonyms      *pseudonym.Book
	invites         *invite.Book
	invitesDisabled error // the reason why observers cannot be invited, or nil

	listeners         listeners
	operatorParts     *operator.Config
	operator, sensors http.Handler
	proxiedRequests   proxiedRequests
}

// New opens a node: first its member.Member, then the sensors' raw log, then the listeners. They stay idle until Run is
// called.
func New(cfg Config) (_ *Node, err error) {
	if cfg.Clock == nil {
		cfg.Clock = sensorio.RealClock()
	}
	m := cfg.member()
	var reserve *diskreserve.Reserve
	if cfg.ReserveBytes > 0 {
		reserve = diskreserve.New(m.FS, m.Dir, cfg.ReserveBytes)
		m.FS = reserve
	}
	cfg.FS, cfg.Registry = m.FS, m.Registry
	n := &Node{cfg: cfg, started: time.Now(), reserve: reserve}
	m.Sealed, m.Signed = n.sealed, n.auditSignature
	m.Cosigned = func(uint64) { n.observer.Index.Wake(); n.keeper.Wake() }
	m.Published = func(uint64) { n.public.Index.Wake() }
	if n.member, err = member.New(m); err != nil {
		return nil, err
	}
	n.proxiedRequests.storeErr = func() error { return n.member.Guard(func() error { return nil }) }
	n.log = cfg.Log.With(slog.String("nation", string(cfg.Nation)))
	n.others = otherAccords{cfg: &n.cfg, tally: n.member.Tally, ledgerTime: n.member.Ledger().FinalLedgerTime}
	n.shared = sharedDetections{
		cfg: &n.cfg, log: n.log, store: n.member.Evidence(), tally: n.member.Tally, take: n.member.Take,
	}
	n.openArchiver()
	for _, step := range []struct {
		name string
		open func() error
	}{
		{"backups", n.openBackups},
		{"sensors", n.openIntake},
		{"last batches", n.shared.load},
		{"cited evidence", n.openKeeper},
		{"observers", n.openObservers},
		{"post-quantum cosigner", n.openCosigner},
		{"exhibits", n.openExhibits},
		{"inquiries", n.openInquiries},
		{"alerts", n.openAlarmMonitor},
		{"operator's API", n.openOperator},
		{"listeners", n.openListeners},
	} {
		if err := n.member.Guard(step.open); err != nil {
			return nil, errors.Join(fmt.Errorf("%s: open %s: %w", cfg.Nation, step.name, err), n.close(),
				n.member.Close())
		}
	}
	return n, nil
}

func (n *Node) close() (err error) {
	for _, c := range n.closers {
		err = errors.Join(err, c())
	}
	n.closers = nil
	return err
}

// Run starts all parts of the node, waits until ctx ends or a fatal error occurs, and closes them. It returns
// member.ErrAgain if the node must be reopened (see Supervise), and member.ErrElsewhere if another node has its keys.
func (n *Node) Run(ctx context.Context) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var wg sync.WaitGroup
	start := func(name string, run func(context.Context) error) {
		wg.Go(func() {
			if err := run(ctx); err != nil && ctx.Err() == nil {
				stop(fmt.Errorf("%s: %w", name, err))
			}
		})
	}
	start("sensors", n.intake.Run)
	start("shared detections", n.shared.recoverLost)
	start("cited evidence", n.keeper.Run)
	start("observers", func(ctx context.Context) error { return n.listeners.serve(ctx, n.observers.index) })
	wg.Go(func() { n.exhibits.Run(ctx, n.member.Mesh()) })
	wg.Go(func() { n.archiver.Run(ctx) })
	for _, t := range n.tasks() {
		wg.Go(func() { t.poll(ctx, n.log) })
	}
	if n.alarms.alerter != nil {
		start("alerts", n.alarms.alerter.Run)
	}
	if t := n.cfg.Tamper; t != nil {
		start("tamper", func(ctx context.Context) error { return t.Run(ctx, n.adversaryAPI()) })
	}
	return n.member.Run(ctx, func() error {
		stop(nil)
		wg.Wait()
		return n.close()
	})
}

// Member returns the node's member of the network. Simulations and tests use it instead of the listeners.
func (n *Node) Member() *member.Member { return n.member }

// Inspector returns the part that explains incidents, for the same purpose.
func (n *Node) Inspector() *inspect.Inspector { return n.inspector }

// Filer returns the part that signs the nation's statements, for the same purpose.
func (n *Node) Filer() *filing.Filer { return n.filer }

// Operator returns the handler of the operator's API, for use without sockets.
func (n *Node) Operator() http.Handler { return n.operator }
