package member

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"truceline/consensus/ledger"
	"truceline/consensus/raftnet"
	"truceline/consensus/view"
	"truceline/node/finalize"
	"truceline/node/pool"
	"truceline/treaty"
)

// The pacemaker says who leads the order. One goroutine (run) owns the view machine:
//
//	mesh readers ──inbox (a slot for each nation and kind)────┐
//	raftnet ──behind (members that work in an earlier view)────┤
//	time ──ticker──────────────────────────────────────────────┴──► run ──► disk, then mesh, then the order in its new view
type pacemaker struct {
	cfg     pacemakerConfig
	machine *view.Machine // owned by run
	start   time.Time
	wake    chan struct{}
	began   uint64                      // the last certified entry when this view began; owned by run
	up      map[treaty.Nation]time.Time // when each nation was connected last; owned by run

	unfit  atomic.Uint64 // the view in which this node, its leader, has lost its order
	forked atomic.Uint64 // the view in which f+1 nations hold another order than this node

	mu     sync.Mutex
	inbox  map[slot][]byte // the latest of each, not read yet
	heard  map[slot]time.Time
	behind map[treaty.Nation]bool
	shown  LeadStatus
}

// slot is a nation, and the kind of what it sends: wireViewChange or wireViewProof.
type slot struct {
	from treaty.Nation
	kind byte
}

type pacemakerConfig struct {
	Net    *treaty.Network
	Nation treaty.Nation
	Signer *treaty.Signer
	Stable stableStore
	Pool   *pool.Pool
	Ledger *ledger.Ledger
	// Order is opened after the pacemaker, which tells it the view to begin in.
	Order func() *raftnet.Group
	// Lags says that this node lacks what others have certified.
	Lags      func() bool
	Connected func() []treaty.Nation
	// Send sends to one nation, or to all when to is empty.
	Send      func(to treaty.Nation, msg []byte)
	Violation func(from treaty.Nation, reason string)
	// DiskSlowsLeader says that all would wait less if another led: this node's disk is slow, and others' are not.
	DiskSlowsLeader func() bool
	// Barred says that this node must not lead: it is in backup mode.
	Barred bool
	// Entered has the order taken again, in the view that was entered.
	Entered func()

	Record, Finality, Silence, Tenure time.Duration
	// Entries is Config.TenureEntries.
	Entries uint64

	Metrics *metrics
	Log     *slog.Logger
}

type stableStore interface {
	Get(key []byte) ([]byte, error)
	Set(key, val []byte) error
}

// LeadStatus is how the leader of the order stands with this node.
type LeadStatus struct {
	// Tenure is for how long it has led, in seconds; Complaining are those who want another.
	Tenure      float64         `json:"tenure_seconds"`
	Complaining []treaty.Nation `json:"complaining,omitempty"`
	// Deposed is who led before, About why its view ended, as far as this node knows, and At when.
	Deposed treaty.Nation `json:"deposed,omitempty"`
	About   string        `json:"deposed_about,omitempty"`
	At      time.Time     `json:"deposed_at,omitzero"`
}

const (
	// handOver is how old a record must be before a leader may be blamed for it: the relay passes it on to
	// the leader then.
	handOver = time.Second
	// changePause is the least time between two messages of a kind by one nation that are looked at; honest ones are
	// rarer.
	changePause = 20 * time.Millisecond
	// maxUnapplied is how many entries this node may have to apply yet and still blame the leader.
	maxUnapplied = 256
)

// viewKey is where the proof of the present view is kept, beside Raft's own term.
var viewKey = []byte("truceline/view")

func newPacemaker(cfg pacemakerConfig) (*pacemaker, error) {
	p := &pacemaker{
		cfg: cfg, start: time.Now(), wake: make(chan struct{}, 1), inbox: map[slot][]byte{},
		heard: map[slot]time.Time{},
		up:    map[treaty.Nation]time.Time{}, behind: map[treaty.Nation]bool{},
	}
	var proof []view.Change
	raw, err := cfg.Stable.Get(viewKey)
	switch {
	case err == nil:
		if proof, err = p.open(raw, func(treaty.Nation, uint64) bool { return true }); err != nil {
			cfg.Log.Error("the proof of the view that this node was in cannot be read: the others will send it",
				slog.Any("error", err))
			proof = nil
		}
	case err.Error() != "not found": // the text that Raft prescribes to stores
		return nil, fmt.Errorf("the proof of the present view: %w", err)
	}
	p.machine = view.New(view.Config{
		Nations: cfg.Net.Nations(), Self: cfg.Nation, F: cfg.Net.F, Q: cfg.Net.Q, Record: cfg.Record,
		Finality: cfg.Finality,
		Silence:  cfg.Silence, Tenure: cfg.Tenure, Repeat: cfg.Silence / 4,
	}, proof)
	return p, nil
}

// view is the present one as the order is to follow it.
func (p *pacemaker) view() raftnet.View {
	v := raftnet.View{Number: p.machine.View(), Leader: string(p.machine.Leader())}
	if v.Leader == string(p.cfg.Nation) && p.cfg.Barred {
		v.Leader = ""
	}
	return v
}

// receive takes view changes from a peer, with the byte that says of which kind. It never blocks: the latest of each is
// kept.
func (p *pacemaker) receive(from treaty.Nation, msg []byte) {
	now, s := time.Now(), slot{from, msg[0]}
	p.mu.Lock()
	if now.Sub(p.heard[s]) >= changePause && p.cfg.Net.Index(from) >= 0 {
		p.heard[s], p.inbox[s] = now, msg[1:]
	}
	p.mu.Unlock()
	p.poke()
}

// helpLater notes a member that works in an earlier view. It never blocks.
func (p *pacemaker) helpLater(member string) {
	p.mu.Lock()
	p.behind[treaty.Nation(member)] = true
	p.mu.Unlock()
	p.poke()
}

func (p *pacemaker) poke() {
	select {
	case p.wake <- struct{}{}:
	default:
	}
}

func (p *pacemaker) state() LeadStatus {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.shown
}

func (p *pacemaker) run(ctx context.Context) error {
	tick := time.NewTicker(max(p.cfg.Silence/40, 10*time.Millisecond))
	defer tick.Stop()
	for {
		var es []view.Effect
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
			es = p.machine.Step(p.now(), p.look())
		case <-p.wake:
			es = p.hear()
		}
		if err := p.perform(es); err != nil {
			return err
		}
		p.show()
	}
}

func (p *pacemaker) now() time.Duration { return time.Since(p.start) }

// hear takes in what has come.
func (p *pacemaker) hear() (es []view.Effect) {
	p.mu.Lock()
	came, behind := p.inbox, p.behind
	p.inbox, p.behind = map[slot][]byte{}, map[treaty.Nation]bool{}
	p.mu.Unlock()
	for _, k := range p.cfg.Net.Nations() {
		if behind[k] {
			es = append(es, p.machine.Help(p.now(), k)...)
		}
		for _, kind := range []byte{finalize.WireViewProof, finalize.WireViewChange} {
			raw, ok := came[slot{k, kind}]
			if !ok {
				continue
			}
			changes, err := p.open(raw, func(of treaty.Nation, view uint64) bool {
				return of == k || p.machine.News(of, view)
			})
			if err != nil {
				p.cfg.Log.Debug("a view change is refused", slog.String("from", string(k)), slog.Any("error", err))
				p.cfg.Violation(k, "bad view change")
				continue
			}
			for _, c := range changes {
				es = append(es, p.machine.Hear(p.now(), k, c)...)
			}
		}
	}
	return es
}

// open reads signed view changes and verifies those that are wanted, which it returns.
func (p *pacemaker) open(raw []byte, want func(treaty.Nation, uint64) bool) (cs []view.Change, err error) {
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

// look is what this node sees now.
func (p *pacemaker) look() (l view.Look) {
	order, now, leader := p.cfg.Order(), time.Now(), p.machine.Leader()
	up := p.cfg.Connected()
	for _, k := range up {
		p.up[k] = now
	}
	l.Silent = now.Sub(order.Heard())
	l.Gone = now.Sub(p.up[leader]) > p.cfg.Silence/8
	l.Cut = len(up)+1 < p.cfg.Net.Q
	l.Behind = p.cfg.Lags() || order.CommitIndex() > order.AppliedIndex()+maxUnapplied
	l.Final = p.cfg.Ledger.FinalSize()
	l.Unsettled = p.cfg.Ledger.Frontier().Size > l.Final
	heads := p.cfg.Pool.NextRecords()
	l.Idle = len(heads) == 0 && !l.Unsettled
	for _, h := range heads {
		if held := now.Sub(h.Since); held >= max(handOver, l.Waited+1) && !h.Flooded && !p.cfg.Ledger.Crowded() {
			l.Oldest, l.Waited = h.Record.ID, held
		}
	}
	if c := p.cfg.Ledger.Certified(); c != nil {
		l.Certified = raftnet.ViewOf(c.Checkpoint.Term)
	}
	present := p.machine.View()
	l.Spent = order.AppliedIndex() >= p.began+p.cfg.Entries
	l.Forked = p.forked.Load() == present
	l.Unfit = p.cfg.Barred || p.unfit.Load() == present || !order.CanLead() || p.cfg.DiskSlowsLeader()
	return l
}

// perform carries effects out, in order.
func (p *pacemaker) perform(es []view.Effect) error {
	for len(es) > 0 {
		e := es[0]
		es = es[1:]
		switch {
		case e.Sign != nil:
			raw, err := p.cfg.Signer.SignViewChange(e.Sign.View)
			if errors.Is(err, treaty.ErrNotSigned) {
				continue // it is signed again until another view begins
			}
			if err != nil {
				return err
			}
			c := view.Change{Nation: p.cfg.Nation, View: e.Sign.View, Raw: raw}
			if !e.Sign.Again {
				p.cfg.Metrics.complaints.WithLabelValues(string(e.Sign.Why)).Inc()
				p.cfg.Log.Info("this nation wants another Raft leader",
					slog.String("leader", string(p.machine.Leader())),
					slog.Uint64("view", e.Sign.View), slog.String("about", string(e.Sign.Why)))
			}
			p.cfg.Send("", append([]byte{finalize.WireViewChange}, encodeChanges([]view.Change{c})...))
			es = append(es, p.machine.Hear(p.now(), p.cfg.Nation, c)...)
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

// enter begins a view. The proof is written down, synced, before this node takes an entry under it: its term could not
// be explained to anybody after a power cut.
func (p *pacemaker) enter(e *view.Entry) error {
	if err := p.cfg.Stable.Set(viewKey, encodeChanges(e.Proof)); err != nil {
		return fmt.Errorf("store the proof of view %d: %w", e.View, err)
	}
	v := p.view()
	p.cfg.Order().Enter(v)
	if c := p.cfg.Ledger.Certified(); c != nil {
		p.began = c.Checkpoint.Index
		if e.Leader != p.cfg.Nation { // it begins behind the last certificate, and may not have it
			p.cfg.Send(e.Leader, append([]byte{finalize.WireCertificate}, treaty.Encode(c)...))
		}
	}
	p.cfg.Entered()
	p.mu.Lock()
	defer p.mu.Unlock()
	if before := view.Leader(p.cfg.Net.Nations(), e.View-1); before != "" {
		p.shown.Deposed, p.shown.About, p.shown.At = before, string(e.Why), time.Now()
		p.cfg.Metrics.deposed.WithLabelValues(string(before), string(e.Why)).Inc()
	}
	p.cfg.Log.Info("a nation is the Raft leader", slog.String("leader", string(e.Leader)), slog.Uint64("view", e.View),
		slog.String("about", string(e.Why)))
	return nil
}

func (p *pacemaker) show() {
	led := p.machine.Led().Seconds()
	p.cfg.Metrics.tenure.Set(led)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.shown.Tenure, p.shown.Complaining = led, p.machine.Wanting()
}
