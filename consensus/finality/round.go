package finality

import (
	"slices"
	"time"

	"truceline/treaty"
)

// startHeight starts the round timer for a new height, unless the timer is already running. It waits until there are
// uncertified entries to agree on, or until this nation has moved beyond round 0.
func (m *Machine) startHeight() {
	if m.deadline != 0 {
		return
	}
	if m.cfg.View.Frontier().Size <= m.certifiedSize() && m.state.Round == 0 {
		return
	}
	m.enterRound(m.round)
}

// roundTimeout returns how long a round may take. It doubles with each round under one Raft leader, up to 16 times
// Config.Timeout. That maximum must exceed a full exchange on the slowest supported link (see "Progress" in
// docs/developers/finality.md).
func (m *Machine) roundTimeout(round uint64) time.Duration {
	return m.cfg.Timeout << min(round-m.baseRound, 4)
}

// enterRound starts a round and its timer. From round 1 on it also reports this node's ledger size to the proposer.
func (m *Machine) enterRound(round uint64) {
	if round != m.round {
		m.forgetProposal()
	}
	m.round = round
	d := m.roundTimeout(round)
	if p := m.proposer(); m.suspects[p] || p != m.cfg.Self && m.cfg.Connected != nil && !m.cfg.Connected(p) {
		d = m.cfg.Timeout / 8 // the proposer missed its last turn or is disconnected, so wait less
	}
	m.deadline = m.now + d
	m.resendAt = m.now + m.cfg.Timeout/2
	if round > 0 {
		m.sendStatus(m.proposer())
	}
}

func (m *Machine) forgetProposal() {
	m.proposal, m.proposed, m.collector, m.prepared = nil, false, "", nil
}

func (m *Machine) sendStatus(to treaty.Nation) {
	s := treaty.Status{Height: m.state.Height, Frontier: m.cfg.View.Frontier(), Certified: m.certified()}
	if to == m.cfg.Self {
		m.statuses[to] = s
		return
	}
	m.send(Say{To: to, Status: &s})
}

// abandonRound wishes for the next round after a timeout. It marks the proposer as suspect if no proposal arrived.
func (m *Machine) abandonRound() {
	if p := m.proposer(); p != m.cfg.Self && m.proposal == nil {
		m.suspects[p] = true
	}
	m.wishFor(max(m.state.Round, m.round+1))
	m.deadline = m.now + m.roundTimeout(m.state.Round)
}

// wishFor stores this nation's promise not to vote in any round below r, and broadcasts its wish for r. The wish
// carries the prepare certificate on which the nation last committed, if any (rule R3 in docs/developers/finality.md).
func (m *Machine) wishFor(r uint64) {
	if r > m.state.Round {
		m.state.Round = r
		m.persist()
		m.roundWishes = map[treaty.Nation]SignedWish{}
		for n, w := range m.wishes {
			if w.Round == r {
				m.roundWishes[n] = w
			}
		}
	}
	m.broadcast(Say{Wish: &treaty.Wish{Height: m.state.Height, Round: m.state.Round, Prepared: m.state.Lock}})
}

// resendWish sends a wish for round r, to help other nations collect the q wishes that they need to enter r. This
// nation itself has already entered r, or has wished for a later round. The voting state does not change, so this
// nation still votes in no round below state.Round.
func (m *Machine) resendWish(to treaty.Nation, r uint64) {
	if lock := m.state.Lock; lock == nil || lock.Round < r {
		m.send(Say{To: to, Wish: &treaty.Wish{Height: m.state.Height, Round: r, Prepared: lock}})
	}
}

// answerLowerWishes helps the nations whose wishes lag behind this nation's own. Such a nation wishes for a round r
// after the current one, while this nation already wishes for a round after r. It is sent a wish for r, because a round
// opens only with q wishes for exactly that round.
func (m *Machine) answerLowerWishes() {
	for _, n := range m.cfg.Net.Nations() {
		if w, ok := m.wishes[n]; ok && n != m.cfg.Self && w.Round > m.round && w.Round < m.state.Round {
			m.resendWish(n, w.Round)
		}
	}
}

// retransmit resends the messages that a broken stream or a restarted peer may have lost.
func (m *Machine) retransmit() {
	m.resendAt = m.now + m.cfg.Timeout/2
	if m.deadline == 0 {
		if m.leftBehind() && m.pending == nil { // the reply to the last status may have been lost
			s := treaty.Status{Height: m.state.Height, Frontier: m.cfg.View.Frontier(), Certified: m.certified()}
			m.broadcast(Say{Status: &s})
		} else {
			m.resendAt = 0
		}
		return
	}
	if m.pending != nil {
		return
	}
	s := treaty.Status{Height: m.state.Height, Frontier: m.cfg.View.Frontier(), Certified: m.certified()}
	m.broadcast(Say{Status: &s}) // a nation at a later height replies with its certificate
	if m.wishing() {
		m.broadcast(Say{Wish: &treaty.Wish{Height: m.state.Height, Round: m.state.Round, Prepared: m.state.Lock}})
		m.answerLowerWishes()
	}
	if m.round > 0 { // a peer may have missed the wishes that opened this round
		m.resendWish("", m.round)
	}
	if m.wishing() {
		return
	}
	if m.proposed && m.proposal != nil {
		p := m.proposal.Proposal
		m.broadcast(Say{Proposal: &p})
	}
	m.collector = "" // the nation that gathers the votes may be withholding them, so broadcast them
	if p := m.state.Prepared; p != nil && p.Round == m.round {
		m.sendVote(treaty.StepPrepare, p)
	}
	if c := m.state.Committed; c != nil {
		m.sendVote(treaty.StepCommit, c)
	}
}

// onWish counts a wish. Once f+1 nations wish for a later round, this nation wishes for that round too. Once q nations
// wish for it, this nation enters the round.
func (m *Machine) onWish(w SignedWish) {
	if w.Height != m.state.Height || w.Round <= m.round {
		return
	}
	if old, have := m.wishes[w.From]; !have || old.Round < w.Round {
		m.wishes[w.From] = w
	} else if _, have := m.roundWishes[w.From]; have || w.Round != m.state.Round {
		return
	}
	if w.Round == m.state.Round {
		m.roundWishes[w.From] = w
	}
	if m.pending != nil || m.Muted() {
		return
	}
	if r := m.wishedBy(m.cfg.Net.F + 1); r > m.state.Round {
		if m.deadline == 0 {
			m.resendAt = m.now + m.cfg.Timeout/2
		}
		m.wishFor(r)
		m.deadline = m.now + m.roundTimeout(r)
	}
	if w.Round == m.state.Round && m.quorum(len(m.roundWishes)) {
		m.openingWishes = nil
		for _, n := range m.cfg.Net.Nations() {
			if x, ok := m.roundWishes[n]; ok {
				m.openingWishes = append(m.openingWishes, x)
			}
		}
		m.enterRound(w.Round)
	}
}

// wishedBy returns the highest round r such that at least k nations wish for r or a later round, or 0.
func (m *Machine) wishedBy(k int) uint64 {
	var rs []uint64
	for _, w := range m.wishes {
		rs = append(rs, w.Round)
	}
	if len(rs) < k {
		return 0
	}
	slices.Sort(rs)
	return rs[len(rs)-k]
}
