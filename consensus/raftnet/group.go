package raftnet

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"truceline/consensus/raftnet/internal/hclogx"
)

var (
	// ErrNotLeader means that the entry was not proposed, because this node is not the leader.
	ErrNotLeader = errors.New("not the leader")
	// ErrLost means that it is unknown whether the entry will commit. The caller should propose it again; a repeated
	// record is harmless.
	ErrLost = errors.New("leadership lost or raft stopped before the entry was applied")
	// ErrBusy means that too many proposals are waiting to commit.
	ErrBusy = errors.New("too many proposals in flight")
	// ErrTooLarge means that an entry is empty, or has more than MaxEntry bytes.
	ErrTooLarge = errors.New("entry is empty or too large")
)

// Group is this node's Raft instance, with its transport and state machine.
type Group struct {
	cfg Config
	t   *Transport

	lifecycle chanMutex // held while starting and stopping
	closed    bool
	raft      atomic.Pointer[raft.Raft]
	fsm       atomic.Pointer[fsm]
	stopFn    func()

	proposals proposals
	watch     watchers
	fatalOnce sync.Once
}

// Open starts Raft. If the log is empty, it first writes the configuration as entry 1, which is the same on every node.
func Open(cfg Config) (*Group, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	if cfg.MaxAppendEntries == 0 {
		cfg.MaxAppendEntries = 512
	}
	g := &Group{cfg: cfg, lifecycle: newChanMutex()}
	g.proposals.init(4 * cfg.MaxAppendEntries)
	g.t = newTransport(&g.cfg)
	_ = g.lifecycle.lock(context.Background())
	defer g.lifecycle.unlock()
	if err := g.start(); err != nil {
		g.t.close()
		return nil, err
	}
	return g, nil
}

// bootstrap writes the configuration as entry 1, unless the node has a log or a snapshot. It replaces
// raft.BootstrapCluster, which refuses to run once a term is stored. A node has a term but no log after its log was
// wiped, or after a power cut between writing the term and entry 1. BootstrapCluster would leave such a node without a
// configuration forever.
func (g *Group) bootstrap() error {
	last, err := g.cfg.Logs.LastIndex()
	if err != nil || last > 0 {
		return err
	}
	if snaps, err := g.cfg.Snapshots.List(); err != nil || len(snaps) > 0 {
		return err
	}
	term := []byte("CurrentTerm")
	if _, err := g.cfg.Stable.GetUint64(term); err != nil {
		if err.Error() != "not found" {
			return err
		}
		if err := g.cfg.Stable.SetUint64(term, 1); err != nil {
			return err
		}
	}
	return g.cfg.Logs.StoreLog(&raft.Log{
		Index: 1, Term: 1, Type: raft.LogConfiguration, Data: raft.EncodeConfiguration(g.cfg.roster()),
	})
}

// lastEntry returns the index and term of the log's last entry, or those of the last certificate if the log is empty.
func (g *Group) lastEntry() (index, term uint64, err error) {
	last, err := g.cfg.Logs.LastIndex()
	if err != nil {
		return 0, 0, err
	}
	if last > 0 {
		var e raft.Log
		if err := g.cfg.Logs.GetLog(last, &e); err != nil {
			return 0, 0, unreadable(last, err)
		}
		return last, e.Term, nil
	}
	snaps, err := g.cfg.Snapshots.List()
	if err != nil || len(snaps) == 0 {
		return 0, 0, err
	}
	return snaps[0].Index, snaps[0].Term, nil
}

// routineMessages lists the Raft log messages that are lowered to debug level. Raft repeats some of them at every
// attempt to reach an absent nation. The others concern elections, whose outcome the view has already fixed. Packages
// node/peer and node/member already log each change of a connection or of the leader.
var routineMessages = []string{
	"added peer, starting replication", "pipelining replication", "aborting pipeline replication",
	"failed to appendEntries to", "failed to heartbeat to", "failed to contact",
	"failed to contact quorum of nodes, stepping down", "heartbeat timeout reached, starting election",
	"Election timeout reached, restarting election", "pre-vote successful, starting election",
	"pre-vote campaign failed, waiting for election timeout", "failed to make requestVote RPC",
	"failed to start pipeline replication to", "failed to pipeline appendEntries", "entering follower state",
	"entering candidate state", "entering leader state", "election won",
}

func (g *Group) raftConfig() *raft.Config {
	c := raft.DefaultConfig()
	c.LocalID = raft.ServerID(g.cfg.Self)
	c.HeartbeatTimeout, c.ElectionTimeout = g.cfg.Timing.Heartbeat, g.cfg.Timing.Election
	c.LeaderLeaseTimeout, c.CommitTimeout = g.cfg.Timing.Lease, g.cfg.Timing.Commit
	c.MaxAppendEntries = g.cfg.MaxAppendEntries
	c.BatchApplyCh = true
	c.ShutdownOnRemove = false
	// Disable Raft's own snapshots and compaction. Certificates serve as snapshots, and raftlog.Store.CompactTo
	// compacts the log.
	c.SnapshotThreshold = math.MaxUint64
	c.SnapshotInterval = 1000 * time.Hour
	c.TrailingLogs = math.MaxUint64
	c.NoLegacyTelemetry = true
	c.Logger = hclogx.New(g.cfg.Log, routineMessages...)
	return c
}

// start starts a Raft instance. The caller holds g.lifecycle.
func (g *Group) start() error {
	if err := g.bootstrap(); err != nil {
		return fmt.Errorf("raft group: write the founding entry: %w", err)
	}
	ses := g.t.newSession()
	if err := g.initTerm(ses.view); err != nil {
		return errors.Join(fmt.Errorf("raft group: set the current term: %w", err), ses.Close())
	}
	m := &fsm{applier: g.cfg.Applier}
	ses.fsm.Store(m)
	m.beforeApply = func(last *raft.Log) {
		if r := ses.raft.Load(); r != nil && r.State() == raft.Leader {
			g.t.announceCommit(r.CurrentTerm(), last.Index)
		}
	}
	m.afterApply = g.proposals.resolve

	// NewRaft runs on its own goroutine, because guardedStable calls runtime.Goexit if the term cannot be stored.
	var r *raft.Raft
	err := errors.New("the store failed while raft was starting")
	finished := make(chan struct{})
	go func() {
		defer close(finished)
		defer func() {
			if p := recover(); p != nil {
				err = fmt.Errorf("raft cannot start on this log: %v", p)
			}
		}()
		r, err = raft.NewRaft(g.raftConfig(), m, &guardedLogs{g.cfg.Logs, ses, m, g.fatal},
			&guardedStable{g.cfg.Stable, g.fatal}, indexedSnapshots{g.cfg.Snapshots}, ses)
	}()
	<-finished
	if err != nil {
		_ = ses.Close()
		return fmt.Errorf("raft group: start: %w", err)
	}
	if m.applied.Load() == 0 {
		m.applied.Store(r.AppliedIndex())
	}
	ses.raft.Store(r)
	g.fsm.Store(m)
	g.raft.Store(r)
	if ses.view.Leader == g.cfg.Self {
		g.t.spawn(ses.campaign)
	}

	events := make(chan raft.Observation, 1)
	obs := raft.NewObserver(events, false, func(o *raft.Observation) bool {
		switch o.Data.(type) {
		case raft.LeaderObservation, raft.RaftState:
			return true
		}
		return false
	})
	r.RegisterObserver(obs)
	quit, gone := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(gone)
		for {
			g.proposals.failStale(r.State() == raft.Leader, r.CurrentTerm())
			g.watch.notify(leaderOf(r, g.cfg.Self))
			select {
			case <-events:
			case <-quit:
				return
			}
		}
	}()
	g.stopFn = func() {
		_ = ses.Close() // close the session first, so that Shutdown does not wait for calls to time out
		_ = r.Shutdown().Error()
		r.DeregisterObserver(obs)
		close(quit)
		<-gone
		g.raft.Store(nil)
		g.proposals.failStale(false, math.MaxUint64)
		g.watch.notify("", false)
	}
	return nil
}

func (g *Group) fatal(err error) {
	g.fatalOnce.Do(func() { g.cfg.OnFatal(err) })
}

// stop stops the Raft instance, if one is running. The caller holds g.lifecycle.
func (g *Group) stop() {
	if g.stopFn != nil {
		g.stopFn()
		g.stopFn = nil
	}
}

// Reopen stops Raft, calls `prepare`, and starts Raft again in the view that was last entered. `prepare` may empty the
// Raft log, and discard the ledger's uncertified entries. Raft then restores from the latest certificate, and applies
// the later entries. If `prepare` fails, the group stays stopped, and Reopen may be called again. Reopen must not be
// called from the Applier or from a store's callback.
func (g *Group) Reopen(ctx context.Context, prepare func() error) error {
	if err := g.lifecycle.lock(ctx); err != nil {
		return err
	}
	defer g.lifecycle.unlock()
	if g.closed {
		return errClosed
	}
	g.stop()
	if err := prepare(); err != nil {
		return fmt.Errorf("raft group: prepare to re-open: %w", err)
	}
	return g.start()
}

// Close stops Raft and resets all streams. It does not close the stores, which belong to the caller.
func (g *Group) Close() error {
	_ = g.lifecycle.lock(context.Background())
	defer g.lifecycle.unlock()
	if g.closed {
		return nil
	}
	g.closed = true
	g.stop()
	g.t.close()
	return nil
}

func leaderOf(r *raft.Raft, self string) (string, bool) {
	_, id := r.LeaderWithID()
	return string(id), string(id) == self && r.State() == raft.Leader
}

// Leader returns the ID of the current leader, or "" if there is none, and reports whether this node is the leader.
func (g *Group) Leader() (id string, self bool) {
	if r, ses := g.raft.Load(), g.t.session.Load(); r != nil && ses != nil && ses.view == *g.t.view.Load() {
		return leaderOf(r, g.cfg.Self)
	}
	return "", false
}

// Heard returns the time of the last request from a view's leader.
func (g *Group) Heard() time.Time { return time.Unix(0, g.t.leaderHeardNs.Load()) }

// WatchLeader calls fn with the current leader, and again after every change. Calls never overlap, and rapid changes
// may be merged into one. fn must not block.
func (g *Group) WatchLeader(fn func(id string, self bool)) { g.watch.add(fn) }

// Term returns Raft's current term, or 0 while Raft is stopped.
func (g *Group) Term() uint64 {
	if r := g.raft.Load(); r != nil {
		return r.CurrentTerm()
	}
	return 0
}

// LastIndex returns the highest index in the log or the last snapshot, or 0 while Raft is stopped.
func (g *Group) LastIndex() uint64 {
	if r := g.raft.Load(); r != nil {
		return r.LastIndex()
	}
	return 0
}

// CommitIndex returns the highest index that the leader has reported as committed, or 0 while Raft is stopped.
func (g *Group) CommitIndex() uint64 {
	if r := g.raft.Load(); r != nil {
		return r.CommitIndex()
	}
	return 0
}

// AppliedIndex returns the highest index that the Applier has applied or was restored to.
func (g *Group) AppliedIndex() uint64 {
	if m := g.fsm.Load(); m != nil {
		return m.applied.Load()
	}
	return 0
}

// Refused returns the number of refused messages, by member (or peer identity) and reason.
func (g *Group) Refused() map[string]map[string]uint64 { return g.t.Refused() }
