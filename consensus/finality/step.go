package finality

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Advance notifies the machine that the ledger has applied more entries.
func (m *Machine) Advance(now time.Duration) []Effect {
	m.now = now
	m.applyRules()
	return m.takeEffects()
}

// Tick runs the timers that have expired by now.
func (m *Machine) Tick(now time.Duration) []Effect {
	m.now = now
	if m.deadline != 0 && now >= m.deadline && m.pending == nil && !m.Muted() {
		m.abandonRound()
	}
	m.repeatCosignature()
	if m.resendAt != 0 && now >= m.resendAt {
		m.retransmit()
	}
	m.applyRules()
	return m.takeEffects()
}

// Step processes one verified message.
func (m *Machine) Step(now time.Duration, msg Message) []Effect {
	m.now = now
	if msg.From != m.cfg.Self {
		delete(m.suspects, msg.From)
	}
	m.dispatch(msg)
	m.applyRules()
	return m.takeEffects()
}

// Enquire notifies the machine that records have waited too long. If no round is in progress, the Raft leader may be
// withholding entries from this node. The machine then broadcasts how far it has got, and any nation that is further
// ahead replies with its latest certificate.
func (m *Machine) Enquire(now time.Duration) []Effect {
	m.now = now
	if m.deadline == 0 && m.pending == nil && !m.Muted() {
		m.sendStatus("")
	}
	return m.takeEffects()
}

// heightOf returns the height of a message, or 0 for commit certificates and cosignatures, which apply at any height.
func heightOf(msg Message) uint64 {
	switch {
	case msg.Status != nil:
		return msg.Status.Height
	case msg.Proposal != nil:
		return msg.Proposal.Height
	case msg.Vote != nil:
		return msg.Vote.Height
	case msg.RoundChange != nil:
		return msg.RoundChange.Height
	case msg.Certificate != nil && msg.Certificate.Step == treaty.StepPrepare:
		return msg.Certificate.Height
	}
	return 0
}

func (m *Machine) dispatch(msg Message) {
	switch h := heightOf(msg); {
	case h == m.state.Height+1: // the sender is one checkpoint ahead, so keep its message for later
		if kept := m.nextHeight[msg.From]; len(kept) < maxNextHeight && !slices.ContainsFunc(kept, msg.repeats) {
			m.nextHeight[msg.From] = append(kept, msg)
		}
		return
	case h > m.state.Height:
		m.onLaterHeight(msg.From, h)
		return
	case h != 0 && h < m.state.Height:
		if msg.Status != nil || msg.RoundChange != nil {
			m.sendCertificate(msg.From)
		}
		return
	}
	switch {
	case msg.Certificate != nil && msg.Certificate.Step == treaty.StepPrepare:
		m.onPrepared(msg.Certificate)
	case msg.Certificate != nil:
		m.onCertificate(msg.Certificate)
	case msg.Cosignature != nil:
		m.onCosignature(msg.Cosignature)
	case msg.Cosigned != nil:
		for _, c := range msg.Cosigned {
			m.onCosignature(c)
		}
	case msg.Status != nil:
		m.onStatus(msg.From, *msg.Status)
	case msg.Proposal != nil:
		m.onProposal(msg.From, msg.Proposal)
	case msg.Vote != nil:
		m.onVote(msg.From, *msg.Vote)
	case msg.RoundChange != nil:
		m.onRoundChange(*msg.RoundChange)
	}
}

// Settled notifies the machine that the certificate from an Effect.Certified is durable, and starts the agreement on
// the next checkpoint. `mine` is this nation's durable cosignature of the checkpoint, or nil if there is none.
func (m *Machine) Settled(now time.Duration, c *treaty.Certificate, mine *treaty.Cosignature) []Effect {
	m.now = now
	if m.last != nil && c.Height <= m.last.Height {
		return nil
	}
	m.last = c
	if m.pending != nil && m.pending.Height <= c.Height {
		m.pending = nil
	}
	m.roots[c.Checkpoint.Size] = c.Checkpoint.Root
	early := m.nextHeight
	next := c.Height == m.state.Height
	var to treaty.Nation // the nation that gathers the cosignatures; if empty, they are broadcast
	if next && c.Round == 0 {
		if to = m.collector; m.proposed {
			m.collectingSize = c.Checkpoint.Size
		}
	}
	m.beginHeight(c.Height + 1)
	m.pruneCosignatures()
	if next {
		for _, n := range m.cfg.Net.Nations() {
			for _, msg := range early[n] {
				m.dispatch(msg)
			}
		}
	}
	if mine != nil {
		m.noteOwnCosignature(mine)
		if m.unanswered.overdue {
			to = ""
		}
		if to != m.cfg.Self {
			m.send(Say{To: to, Cosignature: mine})
		}
		m.onCosignature(mine)
	}
	m.applyRules()
	return m.takeEffects()
}

// CosignedLate supplies this nation's cosignature of the last certified checkpoint. The caller uses it if the signing
// key was unavailable when it called [Machine.Settled].
func (m *Machine) CosignedLate(now time.Duration, mine *treaty.Cosignature) []Effect {
	m.now = now
	if m.last == nil || mine.Size != m.last.Checkpoint.Size {
		return nil
	}
	m.noteOwnCosignature(mine)
	m.broadcast(Say{Cosignature: mine})
	m.onCosignature(mine)
	return m.takeEffects()
}

// applyRules takes every protocol step that has become possible. It runs after each input. Each step happens at most
// once per round.
func (m *Machine) applyRules() {
	if m.pending != nil {
		return
	}
	if m.Muted() {
		m.certify()
		return
	}
	m.startHeight()
	m.propose()
	m.prepare()
	m.commit()
	m.certify()
}

func (m *Machine) sendVote(step treaty.Step, c *Cast) {
	m.send(Say{To: m.collector, Vote: &treaty.Vote{
		Height: m.state.Height, Round: c.Round, Step: step, Checkpoint: c.Checkpoint, Prepared: c.Prepared,
	}})
}

// onStatus stores a nation's report of its ledger size, if the report is for the current height (the checkpoint that is
// now being agreed).
func (m *Machine) onStatus(from treaty.Nation, s treaty.Status) {
	if s.Height == m.state.Height {
		m.statuses[from] = s
	}
}

// allowCatchUpReply limits the rate of replies to a nation that is behind. It reports whether a reply may be sent now,
// and if so records the time.
func (m *Machine) allowCatchUpReply(to treaty.Nation) bool {
	if at, ok := m.lastCatchUpReply[to]; ok && m.now-at < m.cfg.Timeout/4 {
		return false
	}
	m.lastCatchUpReply[to] = m.now
	return true
}

// sendCertificate sends the last certificate and its cosignatures to a nation that is still voting on an already
// certified checkpoint.
func (m *Machine) sendCertificate(from treaty.Nation) {
	if !m.allowCatchUpReply(from) || m.last == nil {
		return
	}
	m.send(Say{To: from, Certificate: m.last})
	switch {
	case len(m.latestCosigned) > 0 && m.cosigned == m.last.Checkpoint.Size:
		m.send(Say{To: from, Cosigned: m.latestCosigned})
	case m.ownCosignature != nil:
		m.send(Say{To: from, Cosignature: m.ownCosignature})
	}
}

// onLaterHeight records that a nation is at least two heights (certified checkpoints) ahead of this one. Once f+1
// nations are that far ahead, at least one of them is honest. This nation then reports its own height, so that the peer
// replies with the missing certificate.
func (m *Machine) onLaterHeight(from treaty.Nation, height uint64) {
	if height <= m.heightSeen[from] {
		return
	}
	m.heightSeen[from] = height
	if m.leftBehind() {
		m.sendStatus(from)
		if m.resendAt == 0 {
			m.resendAt = m.now + m.cfg.Timeout/2
		}
	}
}

// leftBehind reports whether f+1 nations, and so at least one honest nation, are two or more certified checkpoints
// ahead of this node.
func (m *Machine) leftBehind() bool {
	ahead := 0
	for _, h := range m.heightSeen {
		if h > m.state.Height+1 {
			ahead++
		}
	}
	return ahead > m.cfg.Net.F
}

// onProposal stores the current round's proposal if it comes from the round's proposer and passes Machine.justified.
func (m *Machine) onProposal(from treaty.Nation, p *Proposal) {
	if p.Height != m.state.Height {
		return
	}
	for i := range p.Opened { // the enclosed round changes count as if received directly
		m.onRoundChange(p.Opened[i])
	}
	if p.Round != m.round || m.changingRound() || m.proposal != nil || from != m.proposer() || !m.justified(p) {
		return
	}
	m.proposal = p
	if p.Round == 0 {
		m.collector = from
	}
}

// justified reports whether a proposal extends the certified ledger and satisfies rule R4 in
// docs/developers/finality.md. After round 0, that rule requires the proposal to enclose q round changes for its round.
// If any of those round changes carry prepare certificates, the proposal must name the checkpoint of the certificate
// with the highest round.
func (m *Machine) justified(p *Proposal) bool {
	if p.Checkpoint.Size <= m.certifiedSize() {
		return false
	}
	if p.Round == 0 {
		return len(p.Opened) == 0
	}
	var from []treaty.Nation
	for _, w := range p.Opened {
		if w.Height != p.Height || w.Round != p.Round || slices.Contains(from, w.From) {
			return false
		}
		from = append(from, w.From)
	}
	if !m.quorum(len(from)) {
		return false
	}
	high := highestLock(p.Opened)
	return high == nil || high.Checkpoint == p.Checkpoint
}

// highestLock returns the prepare certificate with the highest round among the round changes, or nil.
func highestLock(ws []SignedRoundChange) (high *treaty.Certificate) {
	for _, w := range ws {
		if w.Prepared != nil && (high == nil || w.Prepared.Round > high.Round) {
			high = w.Prepared
		}
	}
	return high
}

// onVote counts one vote per nation, round and step. It reports a second, different vote as an equivocation.
func (m *Machine) onVote(from treaty.Nation, v Vote) {
	if v.Height != m.state.Height || v.Round > m.round+maxRoundsAhead {
		return
	}
	k := voteKey{v.Round, v.Step}
	byNation := m.votes[k]
	if byNation == nil {
		byNation = map[treaty.Nation]Vote{}
		m.votes[k] = byNation
	}
	if old, have := byNation[from]; have {
		if old.Checkpoint != v.Checkpoint {
			m.out = append(m.out, Effect{Equivocation: &Equivocation{Nation: from, A: old, B: v}})
		}
		return
	}
	byNation[from] = v
}

// onPrepared processes a forwarded prepare certificate. It counts the individual votes, and also stores the whole
// certificate, because one of its signers may have sent this node a different vote.
func (m *Machine) onPrepared(c *treaty.Certificate) {
	if c.Round == m.round {
		m.prepared = c
	}
	for _, s := range c.Sigs {
		v := treaty.Vote{Height: c.Height, Round: c.Round, Step: c.Step, Checkpoint: c.Checkpoint, Prepared: s.Prepared}
		m.onVote(s.Nation, Vote{Vote: v, Sig: s})
	}
}

// onCertificate accepts a verified commit certificate from any sender. The certified checkpoint overrides this node's
// tentative order.
func (m *Machine) onCertificate(c *treaty.Certificate) {
	if c.Step != treaty.StepCommit || c.Height < m.state.Height || m.pending != nil && m.pending.Height >= c.Height {
		return
	}
	m.pending = c
	m.deadline = 0
	m.out = append(m.out, Effect{Certified: c})
}
