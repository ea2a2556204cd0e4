package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"time"

	"truceline/node/alert"
	"truceline/node/internal/pseudonym"
	"truceline/node/invite"
	"truceline/node/kept"
	"truceline/node/member"
	"truceline/sensorio"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// Node is one nation's running machine: its sensors, its listeners, and its member of the network.
//
//	sensors ─► Intake ─► member ─► observers
//	operator ─────────────┘
type Node struct {
	cfg    Config
	log    *slog.Logger
	member *member.Member
	rawLog *rawlog.Log
	intake *sensorio.Intake
	keeper *kept.Keeper
	observers
	closers []func() error
	servers []server
	started time.Time
	recent  *recent
	silence map[string]time.Duration // how long each source may say nothing
	alerter *alert.Alerter           // nil: nobody is to be told
	duty    *duty
	backups sync.Mutex // held while one is taken

	pseudonyms *pseudonym.Book
	invites    *invite.Book
	noInvites  error // why nobody can be invited; nil: they can

	observeAt, operatorAt, sensorsAt net.Listener
	operator                         http.Handler // of the operator's listener
	guests                           guests
}

// Why a node stops that must be opened again (Keep), and one whose nation already has one running.
var (
	ErrAgain     = member.ErrAgain
	ErrElsewhere = member.ErrElsewhere
)

// New opens a node: its member, then the sensors' raw log, then the listeners. Nothing runs before Run.
func New(cfg Config) (_ *Node, err error) {
	if cfg.Clock == nil {
		cfg.Clock = sensorio.RealClock()
	}
	m := cfg.member()
	cfg.FS, cfg.Registry = m.FS, m.Registry
	n := &Node{cfg: cfg, started: time.Now()}
	m.Sealed = n.sealed
	m.Cosigned = func(size uint64) { n.observer.Cosigned(size); n.keeper.Wake() }
	m.Published = func(size uint64) { n.public.Cosigned(size) }
	if n.member, err = member.New(m); err != nil {
		return nil, err
	}
	n.log = cfg.Log.With(slog.String("nation", string(cfg.Nation)))
	for _, step := range []struct {
		name string
		open func() error
	}{
		{"backups", n.openBackups},
		{"sensors", n.openIntake},
		{"cited evidence", n.openKeeper},
		{"observers", n.openObservers},
		{"alerts", n.openDuty},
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

// Run starts everything, waits until ctx ends or something fatal happens, and closes everything.
func (n *Node) Run(ctx context.Context) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var beside sync.WaitGroup
	start := func(name string, run func(context.Context) error) {
		beside.Go(func() {
			if err := run(ctx); err != nil && ctx.Err() == nil {
				stop(fmt.Errorf("%s: %w", name, err))
			}
		})
	}
	start("sensors", n.intake.Run)
	start("cited evidence", n.keeper.Run)
	start("observers", n.serve)
	start("conditions", n.watch)
	if n.alerter != nil {
		start("alerts", n.alerter.Run)
	}
	if n.cfg.siblings().HasAdjacent() {
		start("unfinished", n.tellUnfinished)
		start("consultations", n.takeUnfinished)
	}
	if a := n.cfg.Net.Accord; a.Policy.AnchorsEarlierLogs() && !a.Follows.IsZero() {
		start("anchors", n.fileAnchors)
	}
	if n.cfg.Net.Accord.Policy.JudgesFlights() {
		start("strikes", n.withdrawStrikes)
	}
	if t := n.cfg.Tamper; t != nil {
		start("tamper", func(ctx context.Context) error { return t.Run(ctx, n.adversaryAPI()) })
	}
	return n.member.Run(ctx, func() error {
		stop(nil)
		beside.Wait()
		return n.close()
	})
}

// Submit makes a record of this nation: it is kept, synced, before it leaves, and becomes FINAL even if this node
// crashes.
func (n *Node) Submit(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	return n.member.Submit(ctx, body)
}

// SubmitFinal makes a record and returns when it is FINAL: under a cosigned checkpoint.
func (n *Node) SubmitFinal(ctx context.Context, body treaty.Body) (*treaty.Record, error) {
	return n.member.SubmitFinal(ctx, body)
}

// WaitFinal returns when the ledger entry with this id is FINAL.
func (n *Node) WaitFinal(ctx context.Context, id treaty.Hash) error {
	return n.member.WaitFinal(ctx, id)
}

// IsFinal reports whether the ledger entry with this id is FINAL here.
func (n *Node) IsFinal(id treaty.Hash) bool { return n.member.IsFinal(id) }
