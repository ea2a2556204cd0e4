package view

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Leader is who leads a view; view 0, in which every node starts that knows of no other, has none.
func Leader(nations []treaty.Nation, view uint64) treaty.Nation {
	if view == 0 {
		return ""
	}
	return nations[(view-1)%uint64(len(nations))]
}

// Config is what a machine needs; all of it.
type Config struct {
	// Nations is the roster, in the accord's order; Self is this nation. F and Q are the accord's.
	Nations []treaty.Nation
	Self    treaty.Nation
	F, Q    int
	// Under one leader, a record may wait for Record to be ordered, and for Finality to become FINAL.
	Record, Finality time.Duration
	// Silence is how long a leader may say nothing; one that nobody is connected to, a quarter of it.
	Silence time.Duration
	// Tenure is how long a view lasts at most.
	Tenure time.Duration
	// Repeat is the pace at which a signature is repeated, and a proof sent to the same nation.
	Repeat time.Duration
}

// Look is what this node sees now.
type Look struct {
	// Oldest is the record that has waited longest for its place in the order, and Waited for how long; zero: none
	// waits.
	Oldest treaty.Hash
	Waited time.Duration
	// Final is the ledger's final size, Unsettled says that there is more than that, and Idle that nothing at all
	// waits.
	Final     uint64
	Unsettled bool
	Idle      bool
	// Backlog is the time since the last moment up to which every record that this node could order is FINAL.
	Backlog time.Duration
	// Silent is for how long nothing was heard of the leader, and Gone says that there is no connection to it.
	Silent time.Duration
	Gone   bool
	// Cut says that too few nations are connected to agree on anything. Behind says that this node lacks what others
	// have: then it cannot tell what the leader leaves out.
	Cut, Behind bool
	// Spent says that the leader has ordered as much as one may in a view.
	Spent bool
	// Forked says that f+1 nations hold another order of this view than this node.
	Forked bool
	// Unfit says that this nation cannot lead, or that others would wait for it.
	Unfit bool
	// Certified is the view in which the last certified entry was ordered.
	Certified uint64
}

// Reason is why this nation wants another leader.
type Reason string

// The reasons.
const (
	RecordLeftOut Reason = "record left out"
	NoProgress    Reason = "no progress"
	LeaderSilent  Reason = "no leader"
	TenureOver    Reason = "tenure"
	TwoOrders     Reason = "two orders"
	CannotLead    Reason = "cannot lead"
	Joined        Reason = "others want it"
	LaterView     Reason = "others have a later view"
)

// Change is a nation's verified signature for a view, with the bytes that prove it.
type Change struct {
	Nation treaty.Nation
	View   uint64
	Raw    []byte
}

// Effect is one thing to do, in the order given. Exactly one field is set.
type Effect struct {
	// Sign: sign a change to this view and send it to everybody.
	Sign *ViewChange
	// Enter: follow the leader of this view, after its proof is written down.
	Enter *Entry
	// Help: send the proof of the present view to a nation that is behind.
	Help treaty.Nation
}

// ViewChange is a view to sign for, and why.
type ViewChange struct {
	View uint64
	Why  Reason
	// Again says that it was said before.
	Again bool
}

// Entry is a view that this nation enters.
type Entry struct {
	View   uint64
	Leader treaty.Nation
	// Why is this nation's reason, or that others had one.
	Why Reason
	// Proof is the signatures of q nations for this view or a later one.
	Proof []Change
}

// Machine is the state of one nation. Not safe for concurrent use.
type Machine struct {
	cfg    Config
	now    time.Duration
	looked time.Duration // when Step was called last
	view   uint64
	since  time.Duration // when this view began here

	signed uint64 // the highest view that this nation has signed for
	why    Reason
	said   time.Duration
	heard  map[treaty.Nation]Change // the highest of each nation, this one too
	helped map[treaty.Nation]time.Duration

	oldest treaty.Hash
	waited time.Duration // for how long it has, under this leader
	final  uint64        // the final size when it was looked at last
	stuck  time.Duration // for how long it has stood still, under this leader
	behind time.Duration // the part of Look.Backlog that has passed under this leader
	moved  bool          // something became FINAL in this view, or nothing waited
	barren int           // views in a row in which nothing did

	mayResign time.Duration // from when on this nation may ask to go as a leader
}

// maxDoubling bounds how often patience doubles, and maxStep the time that counts between two looks: who was held still
// for a minute has not seen its leader lie for a minute.
const (
	maxDoubling = 5
	maxStep     = time.Second
)

// New makes a machine that begins in the view that a proof on disk shows, or in view 0 without one.
func New(cfg Config, proof []Change) *Machine {
	m := &Machine{cfg: cfg, heard: map[treaty.Nation]Change{}, helped: map[treaty.Nation]time.Duration{}}
	for _, c := range proof {
		m.heard[c.Nation] = c
	}
	m.view = m.reachedBy(cfg.Q)
	m.signed = max(m.view, m.heard[cfg.Self].View)
	return m
}

// View is the present view, and Leader who leads it.
func (m *Machine) View() uint64 { return m.view }

// Leader is who leads the present view, "" for nobody.
func (m *Machine) Leader() treaty.Nation { return Leader(m.cfg.Nations, m.view) }

// Why is why this nation has signed for a later view, "" if it has not.
func (m *Machine) Why() Reason {
	if m.signed > m.view {
		return m.why
	}
	return ""
}

// News reports whether a change says more than its nation has said: if not its signature need not be checked.
func (m *Machine) News(k treaty.Nation, view uint64) bool { return view > m.heard[k].View }

// Led is for how long this view has lasted here.
func (m *Machine) Led() time.Duration { return m.now - m.since }

// Backlog returns the part of the last Look.Backlog that is charged to the present leader.
func (m *Machine) Backlog() time.Duration { return m.behind }

// Wanting are the nations that want a later view than the present one.
func (m *Machine) Wanting() (ks []treaty.Nation) {
	for _, k := range m.cfg.Nations {
		if m.heard[k].View > m.view {
			ks = append(ks, k)
		}
	}
	return ks
}

// Proof is the signatures that prove the present view: of q nations.
func (m *Machine) Proof() []Change { return m.proofOf(m.view) }

// Step looks again. Call it several times in a Repeat.
func (m *Machine) Step(now time.Duration, l Look) (es []Effect) {
	passed := min(max(now-m.looked, 0), maxStep)
	m.now = max(now, m.now)
	m.looked = m.now
	m.count(passed, l)
	if why := m.reason(l); why != "" {
		es = m.sign(m.view+1, why)
	}
	if l.Certified > m.view {
		es = append(es, m.sign(l.Certified, LaterView)...)
	}
	if m.signed > m.view && m.now-m.said >= m.cfg.Repeat {
		m.said = m.now
		es = append(es, Effect{Sign: &ViewChange{m.signed, m.why, true}})
	}
	return es
}

// Hear takes a verified change, from is who sent it: its signer, or one who passes it on.
func (m *Machine) Hear(now time.Duration, from treaty.Nation, c Change) (es []Effect) {
	m.now = max(now, m.now)
	old := m.heard[c.Nation]
	if c.View > old.View {
		m.heard[c.Nation] = c
	}
	if from == c.Nation && (c.View < m.view || c.View == m.view && old.View >= c.View) {
		return m.Help(now, from) // it says so still: it has not entered
	}
	if c.Nation == m.Leader() && c.View > m.view {
		es = m.sign(m.view+1, TenureOver) // it wants to go
	}
	if w := m.reachedBy(m.cfg.F + 1); w > m.signed {
		es = append(es, m.sign(w, Joined)...)
	}
	if v := m.reachedBy(m.cfg.Q); v > m.view {
		es = append(es, m.enter(v))
	}
	return es
}

// Help sends a nation that works in an earlier view the proof of the present one, but not without end.
func (m *Machine) Help(now time.Duration, to treaty.Nation) []Effect {
	m.now = max(now, m.now)
	if at, ok := m.helped[to]; m.view == 0 || to == m.cfg.Self || ok && m.now-at < m.cfg.Repeat {
		return nil
	}
	m.helped[to] = m.now
	return []Effect{{Help: to}}
}

// sign has this nation sign for a view, if it has not gone as far yet. Its signature comes back by Hear.
func (m *Machine) sign(view uint64, why Reason) []Effect {
	if view <= m.signed || view > treaty.MaxView {
		return nil
	}
	m.signed, m.why, m.said = view, why, m.now
	if why == CannotLead { // where nobody can lead, views would else change as fast as messages travel
		m.mayResign = m.now + time.Duration(len(m.cfg.Nations))*m.cfg.Silence
	}
	return []Effect{{Sign: &ViewChange{View: view, Why: why}}}
}

// enter begins a view.
func (m *Machine) enter(view uint64) Effect {
	if m.barren++; m.moved || m.view == 0 {
		m.barren = 0
	}
	why := m.Why()
	if why == "" {
		why = Joined
	}
	m.view, m.since, m.moved = view, m.now, false
	m.oldest, m.waited, m.stuck, m.behind = treaty.Hash{}, 0, 0, 0
	m.signed = max(m.signed, view)
	return Effect{Enter: &Entry{view, m.Leader(), why, m.proofOf(view)}}
}

// reachedBy is the highest view that at least k nations have signed for, or beyond.
func (m *Machine) reachedBy(k int) uint64 {
	var views []uint64
	for _, c := range m.heard {
		views = append(views, c.View)
	}
	if len(views) < k {
		return 0
	}
	slices.Sort(views)
	return views[len(views)-k]
}

func (m *Machine) proofOf(view uint64) (proof []Change) {
	for _, k := range m.cfg.Nations {
		if c, ok := m.heard[k]; ok && c.View >= view && len(proof) < m.cfg.Q {
			proof = append(proof, c)
		}
	}
	return proof
}

// count charges the time that passed to the leader, as far as this node could see what it does.
func (m *Machine) count(passed time.Duration, l Look) {
	if l.Cut || l.Behind {
		passed = 0
	}
	m.behind = min(m.behind+passed, l.Backlog)
	m.moved = m.moved || l.Idle || l.Final > m.final
	if m.stuck += passed; l.Final != m.final || !l.Unsettled {
		m.final, m.stuck = l.Final, 0
	}
	if m.waited += passed; l.Oldest != m.oldest { // it was held, and handed on, while another one waited
		m.oldest, m.waited = l.Oldest, min(m.waited, l.Waited)
	}
}

// reason is why this nation wants the next view, "" if it does not.
func (m *Machine) reason(l Look) Reason {
	silence := m.cfg.Silence
	if l.Gone {
		silence /= 4
	}
	led := m.now - m.since
	switch {
	case m.view == 0:
		return LeaderSilent
	case m.Leader() == m.cfg.Self && l.Unfit && m.now >= m.mayResign:
		return CannotLead
	case l.Cut:
		return ""
	case m.Leader() != m.cfg.Self && min(l.Silent, led) >= m.patience(silence):
		return LeaderSilent
	case l.Forked:
		return TwoOrders
	case !l.Oldest.IsZero() && m.waited >= m.patience(m.cfg.Record):
		return RecordLeftOut
	case max(m.stuck, m.behind) >= m.patience(m.cfg.Finality):
		return NoProgress
	case led >= m.cfg.Tenure || l.Spent:
		return TenureOver
	}
	return ""
}

// patience is what a leader is given now: more than f in a row under whom nothing became FINAL cannot all lie, so it is
// the network that is slow, and their time doubles.
func (m *Machine) patience(d time.Duration) time.Duration {
	return d << min(m.barren/(m.cfg.F+1), maxDoubling)
}
