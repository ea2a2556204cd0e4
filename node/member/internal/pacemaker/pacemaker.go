// Package pacemaker chooses the Raft leader, by driving the state machine for view changes in consensus/view.
package pacemaker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"truceline/consensus/ledger"
	"truceline/consensus/raftnet"
	"truceline/consensus/view"
	"truceline/node/finalize"
	"truceline/node/pool"
	"truceline/treaty"
)

// Pacemaker feeds this node's observations and the peers' view changes to the state machine of consensus/view. Only Run
// uses that machine.
type Pacemaker struct {
	cfg         Config
	machine     *view.Machine
	start       time.Time
	wake        chan struct{}
	startIndex  uint64                      // the certified Raft index when this view began; owned by Run
	connectedAt map[treaty.Nation]time.Time // when each peer was last connected; owned by Run

	unfit  atomic.Uint64 // the view in which this node discarded its log while it was the leader
	forked atomic.Uint64 // the view in which f+1 nations hold a different log

	mu         sync.Mutex
	inbox      map[slot][]byte // the latest unread message of each sender and kind
	receivedAt map[slot]time.Time
	lagging    map[treaty.Nation]bool
	status     Status
	ledAt      time.Time // when Raft last had a leader
}

// slot identifies a sender and a message kind: finalize.WireViewChange or finalize.WireViewProof.
type slot struct {
	from treaty.Nation
	kind byte
}

// Config holds a Pacemaker's dependencies and timeouts.
type Config struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Signer *treaty.Signer
	Stable stableStore
	Pool   *pool.Pool
	Ledger *ledger.Ledger
	// Raft returns the Raft group, which is opened later because it needs the initial view.
	Raft func() *raftnet.Group
	// Lags reports whether this node lacks certified entries.
	Lags      func() bool
	Connected func() []treaty.Nation
	// Backlog returns how long records have waited to become FINAL at this node.
	Backlog func() time.Duration
	// Send sends to one nation, or to all when `to` is empty.
	Send      func(to treaty.Nation, msg []byte)
	Violation func(from treaty.Nation, reason string)
	// DiskSlowsLeader reports whether this node's disk is slow while a quorum of other disks is not.
	DiskSlowsLeader func() bool
	// BackupMode prevents this node from leading.
	BackupMode bool
	// Entered is called after a view change. It must restart Raft from the last certificate.
	Entered func()

	// Record, Finality, Silence and Tenure are the timeouts of the same names in view.Config.
	Record, Finality, Silence, Tenure time.Duration
	// ForwardAfter is the delay after which a node forwards a waiting record to the leader. The leader is not blamed
	// for omitting a younger record, which it may not have received.
	ForwardAfter time.Duration
	// Entries is the number of Raft entries after which the leader is replaced, even before Tenure has passed.
	Entries uint64

	Complaints    *prometheus.CounterVec // by reason
	Deposed       *prometheus.CounterVec // by leader and reason
	TenureSeconds prometheus.Gauge
	Log           *slog.Logger
}

type stableStore interface {
	Get(key []byte) ([]byte, error)
	Set(key, val []byte) error
}

// Status describes the current and the previous leadership.
type Status struct {
	// Tenure is the age of the view in seconds. Complaining lists the nations that want a view change.
	Tenure      float64         `json:"tenure_seconds"`
	Complaining []treaty.Nation `json:"complaining,omitempty"`
	// Deposed is the previous leader.
	Deposed treaty.Nation `json:"deposed,omitempty"`
	// About is the reason why the previous leader was replaced, as this node saw it.
	About string `json:"deposed_about,omitempty"`
	// At is when this node saw the previous leader replaced.
	At time.Time `json:"deposed_at,omitzero"`
	// Slow is the last leader under which records waited to become FINAL for more than half of Config.Finality.
	// SlowSince is when that wait began. Both are zero while the current wait is shorter than that.
	Slow      treaty.Nation `json:"slow,omitempty"`
	SlowSince time.Time     `json:"slow_since,omitzero"`
}

const (
	// minMessageInterval is the minimum time between two accepted messages of one sender and kind. Honest nodes send
	// less often.
	minMessageInterval = 20 * time.Millisecond
	// maxUnapplied is the number of committed but unapplied Raft entries beyond which this node is itself behind, and
	// so does not blame the leader for delays.
	maxUnapplied = 256
)

// viewKey is the key of the current view's proof in Raft's stable store.
var viewKey = []byte("truceline/view")

// New returns a Pacemaker in the stored view.
func New(cfg Config) (*Pacemaker, error) {
	p := &Pacemaker{
		cfg: cfg, start: time.Now(), wake: make(chan struct{}, 1), inbox: map[slot][]byte{},
		receivedAt:  map[slot]time.Time{},
		connectedAt: map[treaty.Nation]time.Time{}, lagging: map[treaty.Nation]bool{},
	}
	var proof []view.Change
	raw, err := cfg.Stable.Get(viewKey)
	switch {
	case err == nil:
		if proof, err = p.verifyChanges(raw, func(treaty.Nation, uint64) bool { return true }); err != nil {
			cfg.Log.Error("the stored view proof is unreadable; peers will send it again",
				slog.Any("error", err))
			proof = nil
		}
	case err.Error() != "not found": // hashicorp/raft requires this text for a missing key
		return nil, fmt.Errorf("read view proof: %w", err)
	}
	p.machine = view.New(view.Config{
		Nations: cfg.Net.Nations(), Self: cfg.Nation, F: cfg.Net.F, Q: cfg.Net.Q, Record: cfg.Record,
		Finality: cfg.Finality,
		Silence:  cfg.Silence, Tenure: cfg.Tenure, Repeat: cfg.Silence / 4,
	}, proof)
	return p, nil
}

// View returns the view that Raft must follow. Other packages may call this method only before Run.
func (p *Pacemaker) View() raftnet.View {
	v := raftnet.View{Number: p.machine.View(), Leader: string(p.machine.Leader())}
	if v.Leader == string(p.cfg.Nation) && p.cfg.BackupMode {
		v.Leader = ""
	}
	return v
}

// Receive queues a peer's message, whose first byte is its kind. It never blocks. The message replaces an unread one of
// the same sender and kind.
func (p *Pacemaker) Receive(from treaty.Nation, msg []byte) {
	now, s := time.Now(), slot{from, msg[0]}
	p.mu.Lock()
	if now.Sub(p.receivedAt[s]) >= minMessageInterval && p.cfg.Net.Index(from) >= 0 {
		p.receivedAt[s], p.inbox[s] = now, msg[1:]
	}
	p.mu.Unlock()
	p.signal()
}

// NoteLagging arranges for the proof of the current view to be sent to a nation that is still in an earlier view. It
// never blocks.
func (p *Pacemaker) NoteLagging(member string) {
	p.mu.Lock()
	p.lagging[treaty.Nation(member)] = true
	p.mu.Unlock()
	p.signal()
}

// NoteFork records that f+1 nations hold a different Raft log in the given view.
func (p *Pacemaker) NoteFork(view uint64) { p.forked.Store(view) }

// Resign records that this node can no longer lead in the given view.
func (p *Pacemaker) Resign(view uint64) { p.unfit.Store(view) }

func (p *Pacemaker) signal() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

// Status returns the status after the last step.
func (p *Pacemaker) Status() Status {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.status
}

// HadLeader reports whether Raft has had a leader within the given time.
func (p *Pacemaker) HadLeader(within time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return time.Since(p.ledAt) < within
}

// Run drives the view machine until ctx ends.
func (p *Pacemaker) Run(ctx context.Context) error {
	tick := time.NewTicker(max(p.cfg.Silence/40, 10*time.Millisecond))
	defer tick.Stop()
	for {
		var effects []view.Effect
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			effects = p.machine.Step(p.now(), p.observe())
		case <-p.wake:
			effects = p.processInbox()
		}
		if err := p.perform(effects); err != nil {
			return err
		}
		p.updateStatus()
	}
}

func (p *Pacemaker) now() time.Duration { return time.Since(p.start) }

// processInbox passes the queued messages to the view machine.
func (p *Pacemaker) processInbox() (effects []view.Effect) {
	p.mu.Lock()
	inbox, lagging := p.inbox, p.lagging
	p.inbox, p.lagging = map[slot][]byte{}, map[treaty.Nation]bool{}
	p.mu.Unlock()
	for _, k := range p.cfg.Net.Nations() {
		if lagging[k] {
			effects = append(effects, p.machine.Help(p.now(), k)...)
		}
		for _, kind := range []byte{finalize.WireViewProof, finalize.WireViewChange} {
			raw, ok := inbox[slot{k, kind}]
			if !ok {
				continue
			}
			changes, err := p.verifyChanges(raw, func(of treaty.Nation, view uint64) bool {
				return of == k || p.machine.News(of, view)
			})
			if err != nil {
				p.cfg.Log.Debug("a view change is refused", slog.String("from", string(k)), slog.Any("error", err))
				p.cfg.Violation(k, "bad view change")
				continue
			}
			for _, c := range changes {
				effects = append(effects, p.machine.Hear(p.now(), k, c)...)
			}
		}
	}
	return effects
}

// verifyChanges decodes signed view changes. It verifies and returns those for which `want` returns true.
func (p *Pacemaker) verifyChanges(raw []byte, want func(treaty.Nation, uint64) bool) (cs []view.Change, err error) {
	proof, err := treaty.DecodeViewProof(raw)
	if err != nil {
		return nil, err
	}
	var signed []*treaty.Signed
	for _, b := range proof.Changes {
		s, c, err := treaty.ParseViewChange(b)
		if err != nil {
			return nil, err
		}
		if k := s.Header.Claims.Issuer; want(k, c.View) {
			signed, cs = append(signed, s), append(cs, view.Change{Nation: k, View: c.View, Raw: b})
		}
	}
	return cs, errors.Join(p.cfg.Net.VerifyAll(signed)...)
}

func encodeChanges(cs []view.Change) []byte {
	var proof treaty.ViewProof
	for _, c := range cs {
		proof.Changes = append(proof.Changes, c.Raw)
	}
	return treaty.Encode(&proof)
}

// observe collects the inputs of the view machine.
func (p *Pacemaker) observe() (l view.Observation) {
	group, now, leader := p.cfg.Raft(), time.Now(), p.machine.Leader()
	up := p.cfg.Connected()
	for _, k := range up {
		p.connectedAt[k] = now
	}
	l.Silent = now.Sub(group.Heard())
	l.Gone = now.Sub(p.connectedAt[leader]) > p.cfg.Silence/8
	l.Cut = len(up)+1 < p.cfg.Net.Q
	l.Behind = p.cfg.Lags() || group.CommitIndex() > group.AppliedIndex()+maxUnapplied
	l.Backlog = p.cfg.Backlog()
	l.Final = p.cfg.Ledger.FinalSize()
	l.Unsettled = p.cfg.Ledger.Frontier().Size > l.Final
	heads := p.cfg.Pool.NextRecords()
	l.Idle = len(heads) == 0 && !l.Unsettled
	for _, h := range heads {
		held := now.Sub(h.Since)
		if held >= max(p.cfg.ForwardAfter, l.Waited+1) && !h.Flooded && !p.cfg.Ledger.Crowded() {
			l.Oldest, l.Waited = h.Record.ID, held
		}
	}
	if c := p.cfg.Ledger.Certified(); c != nil {
		l.Certified = raftnet.ViewOf(c.Checkpoint.Term)
	}
	current := p.machine.View()
	l.Spent = group.AppliedIndex() >= p.startIndex+p.cfg.Entries
	l.Forked = p.forked.Load() == current
	l.Unfit = p.cfg.BackupMode || p.unfit.Load() == current || !group.CanLead() || p.cfg.DiskSlowsLeader()
	return l
}

// perform executes effects in order.
func (p *Pacemaker) perform(effects []view.Effect) error {
	for len(effects) > 0 {
		e := effects[0]
		effects = effects[1:]
		switch {
		case e.Sign != nil:
			raw, err := p.cfg.Signer.SignViewChange(e.Sign.View)
			if errors.Is(err, treaty.ErrNotSigned) {
				continue // the machine repeats the request until the view changes
			}
			if err != nil {
				return err
			}
			c := view.Change{Nation: p.cfg.Nation, View: e.Sign.View, Raw: raw}
			if !e.Sign.Again {
				p.cfg.Complaints.WithLabelValues(string(e.Sign.Why)).Inc()
				p.cfg.Log.Info("this nation wants another Raft leader",
					slog.String("leader", string(p.machine.Leader())),
					slog.Uint64("view", e.Sign.View), slog.String("about", string(e.Sign.Why)))
			}
			p.cfg.Send("", append([]byte{finalize.WireViewChange}, encodeChanges([]view.Change{c})...))
			effects = append(effects, p.machine.Hear(p.now(), p.cfg.Nation, c)...)
		case e.Enter != nil:
			if err := p.enter(e.Enter); err != nil {
				return err
			}
		case e.Help != "":
			p.cfg.Send(e.Help, append([]byte{finalize.WireViewProof}, encodeChanges(p.machine.Proof())...))
		}
	}
	return nil
}

// enter begins a view. It syncs the view's proof (the signed view changes) before Raft accepts an entry of that view,
// so that the node can still justify its Raft term after a power cut.
func (p *Pacemaker) enter(e *view.Entry) error {
	if err := p.cfg.Stable.Set(viewKey, encodeChanges(e.Proof)); err != nil {
		return fmt.Errorf("store the proof of view %d: %w", e.View, err)
	}
	v := p.View()
	p.cfg.Raft().Enter(v)
	if c := p.cfg.Ledger.Certified(); c != nil {
		p.startIndex = c.Checkpoint.Index
		if e.Leader != p.cfg.Nation { // send the last certificate: the new leader must start from it, but may lack it
			p.cfg.Send(e.Leader, append([]byte{finalize.WireCertificate}, treaty.Encode(c)...))
		}
	}
	p.cfg.Entered()
	p.mu.Lock()
	defer p.mu.Unlock()
	if before := view.Leader(p.cfg.Net.Nations(), e.View-1); before != "" {
		p.status.Deposed, p.status.About, p.status.At = before, string(e.Why), time.Now()
		p.cfg.Deposed.WithLabelValues(string(before), string(e.Why)).Inc()
	}
	p.cfg.Log.Info("a nation is the Raft leader", slog.String("leader", string(e.Leader)), slog.Uint64("view", e.View),
		slog.String("about", string(e.Why)))
	return nil
}

func (p *Pacemaker) updateStatus() {
	led := p.machine.Led().Seconds()
	p.cfg.TenureSeconds.Set(led)
	leader, _ := p.cfg.Raft().Leader()
	p.mu.Lock()
	defer p.mu.Unlock()
	if leader != "" {
		p.ledAt = time.Now()
	}
	p.status.Tenure, p.status.Complaining = led, p.machine.Wanting()
	// Report a slow leader after half of the finality timeout, so that the alarm precedes the view change.
	switch age, old := p.cfg.Backlog(), p.cfg.Finality/2; {
	case age < old:
		p.status.Slow, p.status.SlowSince = "", time.Time{}
	case p.machine.Backlog() >= old:
		p.status.Slow, p.status.SlowSince = p.machine.Leader(), time.Now().Add(-age)
	}
}
