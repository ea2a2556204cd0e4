package finalize

import (
	"context"
	"crypto"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/pool"
	"truceline/treaty"
)

// Finalizer drives the finality machine. One goroutine (Run) owns the machine and is the only one that moves the
// ledger's final state:
//
//	mesh readers ──inbox (a bounded queue each)───────────────────┐
//	Raft ──applied (signal), also when another leads ──────────────┤
//	Raft's FSM goroutine ──Reach (request, waits)──────────────────┼──► Run ──► disk, then mesh
//	fetcher goroutine ──fetched───────────────────────────────────┤
//	runOrder ──Alone (request, waits)──────────────────────────────┤
//	time ──timer──────────────────────────────────────────────────┘
//
// The one durable order is in commitCertificate and in perform: nothing is sent before what it says was synced.
type Finalizer struct {
	cfg     Config
	machine *finality.Machine // owned by Run
	start   time.Time

	inbox   *inbox
	applied chan struct{}
	reached chan reachRequest
	fetched chan Fetched
	tasks   chan task

	reachWaiters []reachRequest      // owned by Run
	pending      *treaty.Certificate // certificate we cannot settle yet; owned by Run
	pendingSince time.Time
	fetching     bool
	fetchAfter   time.Time // no fetch before: the last one failed; owned by Run
	// what was signed, as the disk had it at the start; at certified heights it matters no more
	voted      finality.State
	uncosigned *treaty.Certificate // the last one, while this nation's key does not answer to cosign it; owned by Run
	askKeyAt   time.Time           // when it is asked again
	unsynced   bool                // a cosigned checkpoint is written and not synced; owned by Run
	ahead      ahead               // owned by Run
	forks      forks               // owned by Run
	public     publicCosignatures  // owned by Run
	toldAll    time.Time           // when a vote last went to all; owned by Run

	leader       atomic.Value // treaty.Nation that leads the order
	height       atomic.Uint64
	round        atomic.Uint64
	lags         atomic.Bool // there is a certificate that this node cannot settle yet
	equivocators atomic.Pointer[[]finality.Equivocation]
}

// Config is what the finalizer needs from the node.
type Config struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Signer *treaty.Signer
	Cosign crypto.Signer
	DB     *pebble.DB
	Ledger *ledger.Ledger
	Pool   *pool.Pool
	// Send sends to one nation, or to all when to is empty.
	Send func(to treaty.Nation, msg []byte)
	// Equivocated is told of two votes of one nation for one height, round and step.
	Equivocated func(finality.Equivocation)
	// Fetch gets the ledger entries from a size on from some peer, up to a verified certificate or, when that is far
	// away, up to one before it, which it returns.
	Fetch func(ctx context.Context, from uint64, to *treaty.Certificate) (*treaty.Certificate, [][]byte, error)
	// FetchSnapshot, if set, returns a confirmed snapshot before a certificate, or nil if all entries are needed.
	FetchSnapshot func(ctx context.Context, before *treaty.Certificate) *ledger.Snapshot
	// Aside reports whether this node has put the entries up to a checkpoint aside, then Fetch gets them at once; and
	// whether the order has left them.
	Aside func(treaty.Checkpoint) (held, left bool)
	// Prepared is told of every checkpoint that this nation prepares, before it says so.
	Prepared func(height uint64, c treaty.Checkpoint)
	// Violation counts a breach of the protocol against a peer.
	Violation func(from treaty.Nation, reason string)
	// CaughtUp is called after entries [from, to) came from a peer instead of from Raft, up to index of the order.
	// beyond says that this node had applied more than that.
	CaughtUp func(from, to, index uint64, beyond bool)
	// Contradicted gets what is certified where this node has applied something else; it is to call TakeCertified, with
	// Raft stopped.
	Contradicted chan<- Fetched
	// Forked is called when f+1 other nations hold another order of a view than this node: its leader has told them
	// different things.
	Forked func(view uint64)
	// Settled is called after every certificate, Cosigned after every cosigned checkpoint.
	Settled  func(c treaty.Checkpoint)
	Cosigned func(size uint64)
	// Published is called after every cosigned checkpoint of the public log.
	Published func(size uint64)
	Fatal     func(error)
	// Heard is shown every verified statement of finality.
	Heard func(*finality.Opened)
	// Connected reports whether there is a connection to a nation.
	Connected func(treaty.Nation) bool
	// BackupMode disables voting, because the stored votes may be unreadable.
	BackupMode bool
	Timeout    time.Duration
	// Inclusion is how long a record may wait before checkpoints without it are objected to.
	Inclusion time.Duration
	// CatchUp is how long a certificate may wait for Raft before its entries are fetched from a peer.
	CatchUp time.Duration
	Log     *slog.Logger
}

// Keys of the node's store: what this nation has voted, and what it cosigned last.
var (
	KeyVoted  = []byte("v/state")
	KeyCosign = []byte("v/cosigned")
)

// What a finality frame on the wire carries, by its first byte.
const (
	wireSigned      = 1 // COSE_Sign1 of a status, proposal, vote or wish
	WireCertificate = 2
	wireCosignature = 3
	WireViewChange  = 4 // treaty.ViewProof with the sender's own view change; it goes to the pacemaker
	WireViewProof   = 5 // treaty.ViewProof of the sender's view; the same
	wireCosigned    = 6 // an array of q cosignatures of one checkpoint
	wirePublic      = 7 // the sender's cosignature of the public log
)

// New reads what this nation has voted, and says nothing before Run.
func New(cfg Config) (*Finalizer, error) {
	f := &Finalizer{
		cfg: cfg, start: time.Now(), inbox: newInbox(cfg.Net.Nations()), applied: make(chan struct{}, 1),
		reached: make(chan reachRequest), fetched: make(chan Fetched, 1), tasks: make(chan task),
	}
	voted, err := kv.Get(cfg.DB, KeyVoted)
	if err != nil {
		return nil, err
	}
	var state *finality.State
	if voted != nil {
		if state, err = finality.DecodeState(voted); err != nil && !cfg.BackupMode {
			return nil, err
		}
	}
	f.machine, err = finality.New(finality.Config{
		Net: cfg.Net, Self: cfg.Nation, View: ledgerView{cfg.Ledger, cfg.Pool, cfg.Inclusion}, Timeout: cfg.Timeout,
		Connected: cfg.Connected,
		State:     state, Last: cfg.Ledger.Certified(),
	}, 0)
	if err != nil {
		return nil, err
	}
	f.machine.Mute(true) // until Member.allowSigning
	f.voted = finality.State{Height: f.machine.Height()}
	if state != nil && state.Height >= f.voted.Height {
		f.voted = *state
	}
	if voted == nil && !cfg.BackupMode { // so that a store without it has lost it (Member.openBackup)
		if err := cfg.DB.Set(KeyVoted, f.voted.Encode(), pebble.Sync); err != nil {
			return nil, fmt.Errorf("record that this node has not voted: %w", err)
		}
	}
	mine, err := kv.Get(cfg.DB, KeyCosign)
	if err != nil {
		return nil, err
	}
	var cosig *treaty.Cosignature
	if mine != nil {
		cosig = new(treaty.Cosignature)
		switch err := treaty.Decode(mine, treaty.MaxCertificate, cosig); {
		case err != nil && cfg.BackupMode:
			cosig = nil
		case err != nil:
			return nil, fmt.Errorf("this node's last cosignature cannot be read, so it must not cosign: %w", err)
		}
	}
	f.machine.RestoreCosigned(cfg.Ledger.CosignedSize(), cosig)
	f.height.Store(f.machine.Height())
	return f, nil
}

// ledgerView is the ledger and pool as the machine asks about them.
type ledgerView struct {
	*ledger.Ledger
	pool      *pool.Pool
	inclusion time.Duration
}

// Boundaries are those within reach of one certificate.
func (v ledgerView) Boundaries() []treaty.Checkpoint {
	bs, reach := v.Ledger.Boundaries(), v.Reach()
	for len(bs) > 0 && bs[len(bs)-1].Size > reach {
		bs = bs[:len(bs)-1]
	}
	return bs
}

// Objection refuses checkpoints out of reach, which nobody could catch up with, and all while a record that could have
// been ordered has waited too long: so a leader that leaves a nation out finalises nothing. While the ledger is crowded
// nothing can be ordered: it waits for a certificate.
func (v ledgerView) Objection(c treaty.Checkpoint) string {
	switch {
	case c.Size > v.Reach():
		return "it covers more than one certificate should"
	case v.Crowded():
		return ""
	}
	if r := v.pool.Overdue(time.Now(), v.inclusion); r != nil {
		return fmt.Sprintf("record %d of %s was left out for more than %s", r.Seq, r.Nation, v.inclusion)
	}
	return ""
}

// Advance tells the finalizer that the ledger has applied more. It never blocks.
func (f *Finalizer) Advance() {
	select {
	case f.applied <- struct{}{}:
	default:
	}
}

// Led tells the finalizer who leads the order. It never blocks.
func (f *Finalizer) Led(leader treaty.Nation) {
	f.leader.Store(leader)
	f.Advance()
}

// task is something that must not run while the finalizer moves the ledger.
type task struct {
	fn   func() error
	done chan error
}

// Alone runs fn on the finalizer's goroutine, between two steps: no certificate is staged then, and what the ledger
// holds does not change under it.
func (f *Finalizer) Alone(ctx context.Context, fn func() error) error {
	t := task{fn, make(chan error, 1)}
	select {
	case f.tasks <- t:
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case err := <-t.done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Machine is what the finalizer drives. Only what runs before Run, in Alone or in a function of the configuration may
// touch it.
func (f *Finalizer) Machine() *finality.Machine { return f.machine }

// Voted is what was signed, as the disk had it at the start.
func (f *Finalizer) Voted() finality.State { return f.voted }

// Height and Round are what is being agreed on.
func (f *Finalizer) Height() uint64 { return f.height.Load() }

// Round is the round of Height.
func (f *Finalizer) Round() uint64 { return f.round.Load() }

// Lags reports whether there is a certificate that this node cannot settle yet.
func (f *Finalizer) Lags() bool { return f.lags.Load() }

// Equivocators are the votes of those who have voted twice in one step.
func (f *Finalizer) Equivocators() []finality.Equivocation {
	if es := f.equivocators.Load(); es != nil {
		return *es
	}
	return nil
}

// now is the machine's clock.
func (f *Finalizer) now() time.Duration { return time.Since(f.start) }

// Run drives the machine until ctx ends.
func (f *Finalizer) Run(ctx context.Context) error {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	effects := f.machine.Advance(f.now())
	for {
		if err := f.perform(ctx, effects); err != nil {
			return err
		}
		effects = nil
		if ripe := f.ahead.ripe(f.machine.Height(), f.cfg.Net.Nations()); len(ripe) > 0 {
			effects = f.step(ripe)
			continue
		}
		if f.pending != nil {
			if err := f.tryPending(ctx, &effects); err != nil {
				return err
			}
			if effects != nil {
				continue
			}
		}
		keyIsAsked := f.uncosigned != nil && !f.machine.Muted()
		if keyIsAsked && !time.Now().Before(f.askKeyAt) {
			var err error
			if effects, err = f.cosignLate(); err != nil {
				return err
			}
			continue
		}
		wait := time.Hour
		if at, ok := f.machine.Deadline(); ok {
			wait = max(0, at-f.now())
		}
		if f.pending != nil {
			wait = min(wait, f.cfg.CatchUp/4+time.Millisecond)
		}
		if f.unsynced {
			wait = min(wait, idleBeforeSync)
		}
		if keyIsAsked {
			wait = min(wait, time.Until(f.askKeyAt))
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
			return nil
		case <-timer.C:
			if err := f.syncWhenIdle(); err != nil {
				return err
			}
			effects = f.machine.Tick(f.now())
		case <-f.applied:
			leader, _ := f.leader.Load().(treaty.Nation)
			effects = f.machine.Lead(f.now(), leader)
		case <-f.inbox.ready:
			effects = f.step(f.inbox.take(maxDrain))
		case req := <-f.reached:
			f.reachWaiters = append(f.reachWaiters, req)
			effects = f.machine.Step(f.now(), finality.Message{From: f.cfg.Nation, Certificate: req.cert})
			f.releaseReached()
		case t := <-f.tasks:
			t.done <- t.fn()
			effects = f.machine.Advance(f.now())
		case got := <-f.fetched:
			var err error
			if effects, err = f.takeFetched(got); err != nil {
				return err
			}
		}
		f.height.Store(f.machine.Height())
		f.round.Store(f.machine.Round())
		f.lags.Store(f.pending != nil)
	}
}

// askKeyEvery is how often a key that does not answer is asked again.
const askKeyEvery = time.Second

// idleBeforeSync is how long nothing may come in before syncWhenIdle: longer than a vote takes, whose synced write does
// the same.
const idleBeforeSync = 20 * time.Millisecond

// syncWhenIdle syncs cosigned checkpoints, which are written unsynced, when nothing else does: observers who saw one
// see it again after a power cut.
func (f *Finalizer) syncWhenIdle() error {
	if !f.unsynced {
		return nil
	}
	f.unsynced = false
	if err := f.cfg.DB.LogData(nil, pebble.Sync); err != nil {
		return fmt.Errorf("sync the cosigned checkpoint: %w", err)
	}
	return nil
}
