package finalize

import (
	"context"
	"crypto"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"truceline/consensus/finality"
	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/node/pool"
	"truceline/treaty"
)

// Finalizer drives the finality machine. Run's goroutine owns the machine, and alone advances the ledger's final state:
//
//	mesh readers ──inbox (a bounded queue each)───────────────────┐
//	Raft ──applied (signal), also when another leads ──────────────┤
//	Raft's FSM goroutine ──Reach (request, waits)──────────────────┼──► Run ──► disk, then mesh
//	fetcher goroutine ──fetched───────────────────────────────────┤
//	rollbacker ──Alone (request, waits)────────────────────────────┤
//	time ──timer──────────────────────────────────────────────────┘
//
// commitCertificate and perform ensure that no statement is sent before the state behind it is synced.
type Finalizer struct {
	cfg     Config
	machine *finality.Machine // owned by Run
	start   time.Time

	inbox   *inbox
	applied chan struct{}
	enquire chan struct{}
	reached chan reachRequest
	fetched chan Fetched
	tasks   chan task

	reachWaiters []reachRequest      // owned by Run
	pending      *treaty.Certificate // a certificate whose entries the ledger lacks; owned by Run
	pendingSince time.Time
	fetching     bool
	fetchAfter   time.Time // the end of the backoff after a failed fetch; owned by Run
	// voted is the vote state at startup. It omits stored votes for a checkpoint that is already certified, because
	// such votes no longer matter.
	voted         finality.State
	uncosigned    *treaty.Certificate // the last certificate, if the key failed to cosign it; owned by Run
	cosignRetryAt time.Time           // when to retry that cosignature
	unsynced      bool                // a cosigned checkpoint is written and not synced; owned by Run
	future        futureBuffer        // owned by Run
	forks         forkDetector        // owned by Run
	public        publicCosignatures  // owned by Run
	broadcastAt   time.Time           // when a vote was last broadcast; owned by Run

	leader       atomic.Value // the Raft leader, a treaty.Nation
	height       atomic.Uint64
	round        atomic.Uint64
	lags         atomic.Bool // set while the ledger lacks the entries of a known certificate
	equivocators atomic.Pointer[[]finality.Equivocation]
}

// Config holds a Finalizer's dependencies and timeouts.
type Config struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Signer *treaty.Signer
	Cosign crypto.Signer
	DB     kv.DB
	Ledger *ledger.Ledger
	Pool   *pool.Pool
	// Send sends to one nation, or to all when `to` is empty.
	Send func(to treaty.Nation, msg []byte)
	// Equivocated is called with a nation's two conflicting votes for one height, round and step.
	Equivocated func(finality.Equivocation)
	// Fetch downloads the ledger entries from index `from` up to the given verified certificate. If that certificate is
	// far ahead, Fetch may stop at an earlier one. It returns the certificate that covers the entries.
	Fetch func(ctx context.Context, from uint64, to *treaty.Certificate) (*treaty.Certificate, [][]byte, error)
	// FetchSnapshot, if set, returns a snapshot of the ledger that precedes the given certificate and that f+1 nations
	// confirm. It returns nil if all entries must be fetched instead.
	FetchSnapshot func(ctx context.Context, before *treaty.Certificate) *ledger.Snapshot
	// Aside looks up a checkpoint among the entries that this node saved when it rolled its ledger back. `held` reports
	// whether the checkpoint's entries were saved, in which case Fetch needs no peer. `diverged` reports whether the
	// Raft log now differs from those entries.
	Aside func(treaty.Checkpoint) (held, diverged bool)
	// Prepared is called for each checkpoint for which this nation casts a prepare vote (the first of the two votes),
	// before the vote is sent.
	Prepared func(height uint64, c treaty.Checkpoint)
	// Violation counts a protocol violation against a peer.
	Violation func(from treaty.Nation, reason string)
	// CaughtUp is called after the entries [from, to), which end at the given Raft index, were fetched from a peer.
	// `beyond` reports whether this node had already applied later entries.
	CaughtUp func(from, to, index uint64, beyond bool)
	// Contradicted receives certified entries that contradict the entries that this node has applied from its Raft log.
	// The receiver must stop Raft and call TakeCertified.
	Contradicted chan<- Fetched
	// Forked is called when f+1 other nations hold a different Raft log in the given view, which shows that the view's
	// leader has sent conflicting logs.
	Forked func(view uint64)
	// Settled is called after every certificate, Cosigned after every cosigned checkpoint.
	Settled  func(c treaty.Checkpoint)
	Cosigned func(size uint64)
	// Published is called after every cosigned checkpoint of the public log.
	Published func(size uint64)
	Fatal     func(error)
	// Heard is called with every verified finality message: a status, a proposal, a vote or a round change.
	Heard func(*finality.Opened)
	// Connected reports whether there is a connection to a nation.
	Connected func(treaty.Nation) bool
	// BackupMode disables voting, because the stored votes may be unreadable.
	BackupMode bool
	Timeout    time.Duration
	// Inclusion is how long a record may wait before this node objects to checkpoints that omit it.
	Inclusion time.Duration
	// CatchUp is how long the node waits for Raft to deliver the entries of a certificate, before it fetches them from
	// a peer.
	CatchUp time.Duration
	Log     *slog.Logger
}

// The store's keys for this nation's vote state and its last cosignature.
var (
	KeyVoted  = []byte("v/state")
	KeyCosign = []byte("v/cosigned")
)

// The kinds of finality frame. The kind is a frame's first byte.
const (
	wireSigned      = 1 // COSE_Sign1 of a status, proposal, vote or round change
	WireCertificate = 2
	wireCosignature = 3
	WireViewChange  = 4 // treaty.ViewProof with the sender's own view change, for the pacemaker
	WireViewProof   = 5 // treaty.ViewProof of the sender's view, for the pacemaker
	wireCosigned    = 6 // an array of q cosignatures of one checkpoint
	wirePublic      = 7 // the sender's cosignature of the public log
)

// New returns a Finalizer with this nation's stored votes. It sends nothing until Run is called.
func New(cfg Config) (*Finalizer, error) {
	f := &Finalizer{
		cfg: cfg, start: time.Now(), inbox: newInbox(cfg.Net.Nations()), applied: make(chan struct{}, 1),
		reached: make(chan reachRequest), fetched: make(chan Fetched, 1), tasks: make(chan task),
		enquire: make(chan struct{}, 1),
	}
	voted, err := kv.Get(cfg.DB, KeyVoted)
	if err != nil {
		return nil, err
	}
	var state *finality.State
	if voted != nil {
		state, err = finality.DecodeState(voted)
		if err != nil && !cfg.BackupMode {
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
	f.machine.Mute(true) // sign nothing until the peers have confirmed that this node's disk is not stale
	f.voted = finality.State{Height: f.machine.Height()}
	if state != nil && state.Height >= f.voted.Height {
		f.voted = *state
	}
	if voted == nil && !cfg.BackupMode { // store an empty state, so that a missing one always means data loss
		if err := cfg.DB.Set(KeyVoted, f.voted.Encode(), kv.Sync); err != nil {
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
		switch err := treaty.DecodeStored(mine, cosig); {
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

// ledgerView presents the ledger and the pool to the finality machine.
type ledgerView struct {
	*ledger.Ledger
	pool      *pool.Pool
	inclusion time.Duration
}

// Boundaries returns the candidate checkpoints, up to the largest size that one certificate may cover.
func (v ledgerView) Boundaries() []treaty.Checkpoint {
	bs, reach := v.Ledger.Boundaries(), v.Reach()
	for len(bs) > 0 && bs[len(bs)-1].Size > reach {
		bs = bs[:len(bs)-1]
	}
	return bs
}

// Objection returns a reason not to vote for c, or "". It rejects a checkpoint that is too far ahead, because a lagging
// node could not fetch it in one step. It rejects every checkpoint while a record has waited too long to be ordered, so
// that a leader that censors a nation finalizes nothing. The second rule is waived while the ledger has no room for
// more tentative entries, since no leader can then order the record.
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

// Advance signals that the ledger has applied more entries. It never blocks.
func (f *Finalizer) Advance() {
	select {
	case f.applied <- struct{}{}:
	default:
	}
}

// Enquire asks the peers for certificates that this node has missed, unless a round of voting is in progress. It never
// blocks.
func (f *Finalizer) Enquire() {
	select {
	case f.enquire <- struct{}{}:
	default:
	}
}

// Led records the current Raft leader. It never blocks.
func (f *Finalizer) Led(leader treaty.Nation) {
	f.leader.Store(leader)
	f.Advance()
}

// task is a function that must not run while the finalizer changes the ledger.
type task struct {
	fn   func() error
	done chan error
}

// Alone runs fn on the finalizer's goroutine, between two of its steps. While fn runs, no certificate is being written
// and the ledger's final state cannot change.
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

// Machine returns the finality state machine. Use it only before Run, in a function passed to [Finalizer.Alone], or in
// a callback of Config.
func (f *Finalizer) Machine() *finality.Machine { return f.machine }

// Voted returns the vote state that was stored at startup.
func (f *Finalizer) Voted() finality.State { return f.voted }

// Height returns the height (the sequence number) of the certificate on which the nations are voting.
func (f *Finalizer) Height() uint64 { return f.height.Load() }

// Round returns the current round of voting on the next certificate.
func (f *Finalizer) Round() uint64 { return f.round.Load() }

// Lags reports whether this node knows a certificate whose entries it lacks.
func (f *Finalizer) Lags() bool { return f.lags.Load() }

// Equivocators returns the pairs of conflicting votes that this node has seen.
func (f *Finalizer) Equivocators() []finality.Equivocation {
	if es := f.equivocators.Load(); es != nil {
		return *es
	}
	return nil
}

// now returns the time on the finality machine's monotonic clock.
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
		if due := f.future.takeDue(f.machine.Height(), f.cfg.Net.Nations()); len(due) > 0 {
			effects = f.step(due)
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
		retryCosign := f.uncosigned != nil && !f.machine.Muted()
		if retryCosign && !time.Now().Before(f.cosignRetryAt) {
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
		if retryCosign {
			wait = min(wait, time.Until(f.cosignRetryAt))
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
		case <-f.enquire:
			effects = f.machine.Enquire(f.now())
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

// cosignRetryInterval is the pause after the key has failed to cosign.
const cosignRetryInterval = time.Second

// idleBeforeSync is the idle time after which syncWhenIdle runs. It is longer than a vote takes, so that a busy node
// relies on the vote's sync instead.
const idleBeforeSync = 20 * time.Millisecond

// syncWhenIdle syncs the last cosigned checkpoint, unless another write has already synced it. Observers who have seen
// the checkpoint must find it again after a power cut.
func (f *Finalizer) syncWhenIdle() error {
	if !f.unsynced {
		return nil
	}
	f.unsynced = false
	if err := f.cfg.DB.LogData(nil, kv.Sync); err != nil {
		return fmt.Errorf("sync the cosigned checkpoint: %w", err)
	}
	return nil
}
