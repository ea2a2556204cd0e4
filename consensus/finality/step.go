package finality

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Advance tells the machine that the ledger has applied more: there may be something to agree on.
func (m *Machine) Advance(now time.Duration) []Effect {
	m.now = now
	m.applyRules()
	return m.takeEffects()
}

// Tick tells the machine that time has passed.
func (m *Machine) Tick(now time.Duration) []Effect {
	m.now = now
	if m.deadline != 0 && now >= m.deadline && m.pending == nil && !m.Muted() {
		m.giveUp()
	}
	m.repeatCosignature()
	if m.resendAt != 0 && now >= m.resendAt {
		m.repeatLost()
	}
	m.applyRules()
	return m.takeEffects()
}

// Step takes one verified message in.
func (m *Machine) Step(now time.Duration, msg Message) []Effect {
	m.now = now
	if msg.From != m.cfg.Self {
		delete(m.suspects, msg.From)
	}
	m.dispatch(msg)
	m.applyRules()
	return m.takeEffects()
}

// Enquire tells the machine that records have waited long. If no round runs, the leader may be keeping this node out of
// the order, so it sends its status to all: a nation at a later height answers with its certificate.
func (m *Machine) Enquire(now time.Duration) []Effect {
	m.now = now
	if m.deadline == 0 && m.pending == nil && !m.Muted() {
		m.sendStatus("")
	}
	return m.takeEffects()
}

// heightOf is the height a message is about, 0 for one that matters at any.
func heightOf(msg Message) uint64 {
	switch {
	case msg.Status != nil:
		return msg.Status.Height
	case msg.Proposal != nil:
		return msg.Proposal.Height
	case msg.Vote != nil:
		return msg.Vote.Height
	case msg.Wish != nil:
		return msg.Wish.Height
	case msg.Certificate != nil && msg.Certificate.Step == treaty.StepPrepare:
		return msg.Certificate.Height
	}
	return 0
}

func (m *Machine) dispatch(msg Message) {
	switch h := heightOf(msg); {
	case h == m.state.Height+1: // its sender settled this height a moment before us
		if kept := m.nextHeight[msg.From]; len(kept) < maxNextHeight && !slices.ContainsFunc(kept, msg.repeats) {
			m.nextHeight[msg.From] = append(kept, msg)
		}
		return
	case h > m.state.Height:
		m.onLater(msg.From, h)
		return
	case h != 0 && h < m.state.Height:
		if msg.Status != nil || msg.Wish != nil {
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
	case msg.Wish != nil:
		m.onWish(*msg.Wish)
	}
}

// Settled tells the machine that a certificate handed out by Certified is durable, together with this nation's
// cosignature of it (nil when it was already superseded). The next height begins.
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
	var to treaty.Nation // who collects the cosignatures
	if next && c.Round == 0 {
		if to = m.collector; m.proposed {
			m.collects = c.Checkpoint.Size
		}
	}
	m.beginHeight(c.Height + 1)
	m.forgetOld()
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
			m.say(Say{To: to, Cosignature: mine})
		}
		m.onCosignature(mine)
	}
	m.applyRules()
	return m.takeEffects()
}

// CosignedLate takes this nation's cosignature of the last certified checkpoint where its key did not answer when that
// was settled.
func (m *Machine) CosignedLate(now time.Duration, mine *treaty.Cosignature) []Effect {
	m.now = now
	if m.last == nil || mine.Size != m.last.Checkpoint.Size {
		return nil
	}
	m.noteOwnCosignature(mine)
	m.sayAll(Say{Cosignature: mine})
	m.onCosignature(mine)
	return m.takeEffects()
}

// applyRules does everything that has become possible. It is called after every input and ends, because each step
// happens at most once a round.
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

func (m *Machine) sayVote(step treaty.Step, c *Cast) {
	m.say(Say{To: m.collector, Vote: &treaty.Vote{
		Height: m.state.Height, Round: c.Round, Step: step, Checkpoint: c.Checkpoint, Prepared: c.Prepared,
	}})
}

// onStatus remembers how far a nation is.
func (m *Machine) onStatus(from treaty.Nation, s treaty.Status) {
	if s.Height == m.state.Height {
		m.statuses[from] = s
	}
}

// mayHelp limits the rate of answers to a nation that is behind. It counts an answer if it returns true.
func (m *Machine) mayHelp(to treaty.Nation) bool {
	if at, ok := m.lastHelped[to]; ok && m.now-at < m.cfg.Timeout/4 {
		return false
	}
	m.lastHelped[to] = m.now
	return true
}

// sendCertificate sends our certificate to a nation that still works on a height we have settled.
func (m *Machine) sendCertificate(from treaty.Nation) {
	if !m.mayHelp(from) || m.last == nil {
		return
	}
	m.say(Say{To: from, Certificate: m.last})
	switch {
	case len(m.latestCosigned) > 0 && m.cosigned == m.last.Checkpoint.Size:
		m.say(Say{To: from, Cosigned: m.latestCosigned})
	case m.ownCosignature != nil:
		m.say(Say{To: from, Cosignature: m.ownCosignature})
	}
}

// onLater notes that a nation is at least two heights beyond ours. At f+1 one honest nation is, so we ask for the
// certificate we lack.
func (m *Machine) onLater(from treaty.Nation, height uint64) {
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

// leftBehind reports whether f+1 nations, so an honest one, are at least two heights beyond ours.
func (m *Machine) leftBehind() bool {
	ahead := 0
	for _, h := range m.heightSeen {
		if h > m.state.Height+1 {
			ahead++
		}
	}
	return ahead > m.cfg.Net.F
}

// onProposal keeps this round's proposal if it comes from the proposer and carries its justification.
func (m *Machine) onProposal(from treaty.Nation, p *Proposal) {
	if p.Height != m.state.Height {
		return
	}
	for i := range p.Opened { // the wishes inside count as heard
		m.onWish(p.Opened[i])
	}
	if p.Round != m.round || m.wishing() || m.proposal != nil || from != m.proposer() || !m.justified(p) {
		return
	}
	m.proposal = p
	if p.Round == 0 {
		m.collector = from
	}
}

// justified checks that a proposal may name what it names (see the package comment).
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
	high := highest(p.Opened)
	return high == nil || high.Checkpoint == p.Checkpoint
}

// highest is the prepare certificate of the highest round among wishes, nil when there is none.
func highest(ws []SignedWish) (high *treaty.Certificate) {
	for _, w := range ws {
		if w.Prepared != nil && (high == nil || w.Prepared.Round > high.Round) {
			high = w.Prepared
		}
	}
	return high
}

// onVote counts a vote, once a nation, round and step; a second, different one is evidence.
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

// onPrepared takes q prepares that a proposer has collected: as votes, and as a whole, because one of their signers may
// have told us something else.
func (m *Machine) onPrepared(c *treaty.Certificate) {
	if c.Round == m.round {
		m.prepared = c
	}
	for _, s := range c.Sigs {
		v := treaty.Vote{Height: c.Height, Round: c.Round, Step: c.Step, Checkpoint: c.Checkpoint, Prepared: s.Prepared}
		m.onVote(s.Nation, Vote{Vote: v, Sig: s})
	}
}

// onCertificate takes a verified certificate from anyone: it overrides whatever this node holds tentatively.
func (m *Machine) onCertificate(c *treaty.Certificate) {
	if c.Step != treaty.StepCommit || c.Height < m.state.Height || m.pending != nil && m.pending.Height >= c.Height {
		return
	}
	m.pending = c
	m.deadline = 0
	m.out = append(m.out, Effect{Certified: c})
}
