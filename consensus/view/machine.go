package view

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Leader returns the leader of a view. View 0, in which a node without a stored proof starts, has no leader.
func Leader(nations []treaty.Nation, view uint64) treaty.Nation {
	if view == 0 {
		return ""
	}
	return nations[(view-1)%uint64(len(nations))]
}

// Config configures a Machine. All fields are required.
type Config struct {
	// Nations is the roster in the accord's order, and Self is this nation. F is the fault bound, and Q the quorum.
	Nations []treaty.Nation
	Self    treaty.Nation
	F, Q    int
	// Record is the longest time that a record may wait to be ordered under one leader. Finality is the longest time
	// that a record may wait to become FINAL under one leader.
	Record, Finality time.Duration
	// Silence is how long a leader may stay silent. A disconnected leader gets a quarter of that time.
	Silence time.Duration
	// Tenure is the maximum duration of a view.
	Tenure time.Duration
	// Repeat is the interval at which this nation resends its vote for a view change. It is also the least time between
	// two proofs of the current view that are sent to the same nation.
	Repeat time.Duration
}

// Observation is this node's current observation of the leader and the ledger, and the input of Step.
type Observation struct {
	// Oldest is the id of the record that has waited longest to be ordered, and Waited is its waiting time. Both are
	// zero if no record waits.
	Oldest treaty.Hash
	Waited time.Duration
	// Final is the number of FINAL entries. Unsettled is true if the ledger also has entries that are not FINAL yet.
	// Idle is true if no record waits to be ordered or to become FINAL.
	Final     uint64
	Unsettled bool
	Idle      bool
	// Backlog measures how long records wait to become FINAL. It is the time since the latest moment for which this
	// holds: every record that this node could have ordered at that moment is now FINAL.
	Backlog time.Duration
	// Silent is the time since the leader's last message. Gone is true if there is no connection to the leader.
	Silent time.Duration
	Gone   bool
	// Cut is true if fewer than a quorum of nations are connected. Behind is true if this node lacks entries that
	// others have, so that it cannot judge whether the leader omits records.
	Cut, Behind bool
	// Spent is true if the leader has ordered the maximum number of entries that one view allows.
	Spent bool
	// Forked is true if f+1 nations hold a Raft log for this view that differs from this node's log.
	Forked bool
	// Unfit is true if this nation cannot lead, or would slow the others down as their leader.
	Unfit bool
	// Certified is the view in which the last certified entry was ordered.
	Certified uint64
}

// Reason is the cause for which this nation votes to change the leader.
type Reason string

// The reasons for a view change.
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

// Change is a nation's verified vote for a view, together with its signed bytes.
type Change struct {
	Nation treaty.Nation
	View   uint64
	Raw    []byte
}

// Effect is an action that the caller must perform, in the order returned. Exactly one field is set.
type Effect struct {
	// Sign is a view change to sign and send to all nations.
	Sign *ViewChange
	// Enter is a view whose leader the node must follow, after storing the view's proof.
	Enter *Entry
	// Help is a lagging nation to which the proof of the current view must be sent.
	Help treaty.Nation
}

// ViewChange is a request to sign a change to View, with the reason.
type ViewChange struct {
	View uint64
	Why  Reason
	// Again is true if the change repeats one that was already sent.
	Again bool
}

// Entry is a view that this nation enters.
type Entry struct {
	View   uint64
	Leader treaty.Nation
	// Why is this nation's reason for the change, or Joined if it only followed the others.
	Why Reason
	// Proof holds the signed votes of q nations for this view or a later one.
	Proof []Change
}

// Machine is one nation's state machine for view changes. It is not safe for concurrent use.
type Machine struct {
	cfg       Config
	now       time.Duration
	lastStep  time.Duration // when Step was last called
	view      uint64
	enteredAt time.Duration // when this node entered the current view

	signed      uint64 // the highest view that this nation has signed for
	why         Reason
	lastSentAt  time.Duration
	changes     map[treaty.Nation]Change // each nation's vote for the highest view, including this nation's
	proofSentAt map[treaty.Nation]time.Duration

	oldest      treaty.Hash
	oldestWait  time.Duration // how long the oldest waiting record has waited under this leader
	final       uint64        // Look.Final at the last Step
	stalledFor  time.Duration // how long finality has made no progress under this leader
	backlog     time.Duration // the backlog's age (Look.Backlog), counting only time under this leader
	progressed  bool          // an entry became FINAL in this view, or the ledger was idle
	failedViews int           // number of consecutive views without progress

	nextResignAt time.Duration // the earliest time at which this nation may resign as leader again
}

// maxDoubling bounds how often the timeouts double. maxStep caps how far the timers that measure the leader's delays
// advance between two calls of Step, so that a pause of this node is not blamed on the leader.
const (
	maxDoubling = 5
	maxStep     = time.Second
)

// New returns a machine in the view that a stored proof establishes, or in view 0 if proof is empty.
func New(cfg Config, proof []Change) *Machine {
	m := &Machine{cfg: cfg, changes: map[treaty.Nation]Change{}, proofSentAt: map[treaty.Nation]time.Duration{}}
	for _, c := range proof {
		m.changes[c.Nation] = c
	}
	m.view = m.reachedBy(cfg.Q)
	m.signed = max(m.view, m.changes[cfg.Self].View)
	return m
}

// View returns the current view.
func (m *Machine) View() uint64 { return m.view }

// Leader returns the leader of the current view, or "" in view 0.
func (m *Machine) Leader() treaty.Nation { return Leader(m.cfg.Nations, m.view) }

// Why returns the reason for which this nation has signed a change to a later view, or "" if it has not.
func (m *Machine) Why() Reason {
	if m.signed > m.view {
		return m.why
	}
	return ""
}

// News reports whether the given view is higher than any that nation k is known to have voted for. If not, k's vote
// need not be verified.
func (m *Machine) News(k treaty.Nation, view uint64) bool { return view > m.changes[k].View }

// Led returns the time since this node entered the current view.
func (m *Machine) Led() time.Duration { return m.now - m.enteredAt }

// Backlog returns how long records have waited to become FINAL (the last Look.Backlog), counting only the time under
// the current leader.
func (m *Machine) Backlog() time.Duration { return m.backlog }

// Wanting returns the nations that have signed a change to a view after the current one.
func (m *Machine) Wanting() (ks []treaty.Nation) {
	for _, k := range m.cfg.Nations {
		if m.changes[k].View > m.view {
			ks = append(ks, k)
		}
	}
	return ks
}

// Proof returns the signed votes of q nations that establish the current view.
func (m *Machine) Proof() []Change { return m.proofOf(m.view) }

// Step checks observation l against the timeouts, and returns the effects. Call it several times per Config.Repeat.
func (m *Machine) Step(now time.Duration, l Observation) (es []Effect) {
	passed := min(max(now-m.lastStep, 0), maxStep)
	m.now = max(now, m.now)
	m.lastStep = m.now
	m.chargeLeader(passed, l)
	if why := m.reason(l); why != "" {
		es = m.sign(m.view+1, why)
	}
	if l.Certified > m.view {
		es = append(es, m.sign(l.Certified, LaterView)...)
	}
	if m.signed > m.view && m.now-m.lastSentAt >= m.cfg.Repeat {
		m.lastSentAt = m.now
		es = append(es, Effect{Sign: &ViewChange{m.signed, m.why, true}})
	}
	return es
}

// Hear processes a verified vote for a view change. `from` is the sender, which is either the signer or a nation that
// forwards the vote.
func (m *Machine) Hear(now time.Duration, from treaty.Nation, c Change) (es []Effect) {
	m.now = max(now, m.now)
	old := m.changes[c.Nation]
	if c.View > old.View {
		m.changes[c.Nation] = c
	}
	if from == c.Nation && (c.View < m.view || c.View == m.view && old.View >= c.View) {
		return m.Help(now, from) // the signer is voting for a view already reached, so it is behind
	}
	if c.Nation == m.Leader() && c.View > m.view {
		es = m.sign(m.view+1, TenureOver) // the leader is resigning
	}
	if w := m.reachedBy(m.cfg.F + 1); w > m.signed {
		es = append(es, m.sign(w, Joined)...)
	}
	if v := m.reachedBy(m.cfg.Q); v > m.view {
		es = append(es, m.enter(v))
	}
	return es
}

// Help returns the effect that sends the current view's proof to a lagging nation, at most once per Config.Repeat.
func (m *Machine) Help(now time.Duration, to treaty.Nation) []Effect {
	m.now = max(now, m.now)
	if at, ok := m.proofSentAt[to]; m.view == 0 || to == m.cfg.Self || ok && m.now-at < m.cfg.Repeat {
		return nil
	}
	m.proofSentAt[to] = m.now
	return []Effect{{Help: to}}
}

// sign returns the effect that signs a vote for the given view, unless this nation has already voted for that view or a
// later one. The caller passes the signed vote back to [Machine.Hear].
func (m *Machine) sign(view uint64, why Reason) []Effect {
	if view <= m.signed || view > treaty.MaxView {
		return nil
	}
	m.signed, m.why, m.lastSentAt = view, why, m.now
	if why == CannotLead { // limit resignations, or views would change continuously when no nation can lead
		m.nextResignAt = m.now + time.Duration(len(m.cfg.Nations))*m.cfg.Silence
	}
	return []Effect{{Sign: &ViewChange{View: view, Why: why}}}
}

// enter moves to a view, and resets the timers that measure the leader's delays.
func (m *Machine) enter(view uint64) Effect {
	if m.failedViews++; m.progressed || m.view == 0 {
		m.failedViews = 0
	}
	why := m.Why()
	if why == "" {
		why = Joined
	}
	m.view, m.enteredAt, m.progressed = view, m.now, false
	m.oldest, m.oldestWait, m.stalledFor, m.backlog = treaty.Hash{}, 0, 0, 0
	m.signed = max(m.signed, view)
	return Effect{Enter: &Entry{view, m.Leader(), why, m.proofOf(view)}}
}

// reachedBy returns the highest view v such that at least k nations have signed for v or a later view, or 0.
func (m *Machine) reachedBy(k int) uint64 {
	var views []uint64
	for _, c := range m.changes {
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
		if c, ok := m.changes[k]; ok && c.View >= view && len(proof) < m.cfg.Q {
			proof = append(proof, c)
		}
	}
	return proof
}

// chargeLeader adds the elapsed time to the timers that measure the leader's delays. It adds nothing while this node
// lacks a quorum of connections or lags behind its peers.
func (m *Machine) chargeLeader(passed time.Duration, l Observation) {
	if l.Cut || l.Behind {
		passed = 0
	}
	m.backlog = min(m.backlog+passed, l.Backlog)
	m.progressed = m.progressed || l.Idle || l.Final > m.final
	if m.stalledFor += passed; l.Final != m.final || !l.Unsettled {
		m.final, m.stalledFor = l.Final, 0
	}
	// When another record becomes the oldest, the timer does not restart: it keeps the time that this record has
	// already waited under the current leader.
	if m.oldestWait += passed; l.Oldest != m.oldest {
		m.oldest, m.oldestWait = l.Oldest, min(m.oldestWait, l.Waited)
	}
}

// reason returns the reason for which this nation wants the next view, or "".
func (m *Machine) reason(l Observation) Reason {
	silence := m.cfg.Silence
	if l.Gone {
		silence /= 4
	}
	led := m.now - m.enteredAt
	switch {
	case m.view == 0:
		return LeaderSilent
	case m.Leader() == m.cfg.Self && l.Unfit && m.now >= m.nextResignAt:
		return CannotLead
	case l.Cut:
		return ""
	case m.Leader() != m.cfg.Self && min(l.Silent, led) >= m.withBackoff(silence):
		return LeaderSilent
	case l.Forked:
		return TwoOrders
	case !l.Oldest.IsZero() && m.oldestWait >= m.withBackoff(m.cfg.Record):
		return RecordLeftOut
	case max(m.stalledFor, m.backlog) >= m.withBackoff(m.cfg.Finality):
		return NoProgress
	case led >= m.cfg.Tenure || l.Spent:
		return TenureOver
	}
	return ""
}

// withBackoff returns timeout d, doubled for every f+1 consecutive views without progress. At least one of any f+1
// leaders is honest, so if all of them failed, the network must be too slow for the timeout.
func (m *Machine) withBackoff(d time.Duration) time.Duration {
	return d << min(m.failedViews/(m.cfg.F+1), maxDoubling)
}
