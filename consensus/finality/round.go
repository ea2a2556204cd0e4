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

// abandonRound asks for the next round after a timeout. It marks the proposer as suspect if no proposal arrived.
func (m *Machine) abandonRound() {
	if p := m.proposer(); p != m.cfg.Self && m.proposal == nil {
		m.suspects[p] = true
	}
	m.roundChangeFor(max(m.state.Round, m.round+1))
	m.deadline = m.now + m.roundTimeout(m.state.Round)
}

// roundChangeFor stores this nation's promise not to vote in any round below r, and broadcasts its round change for r.
// The round change carries the prepare certificate on which the nation last committed, if any (rule R3 in
// docs/developers/finality.md).
func (m *Machine) roundChangeFor(r uint64) {
	if r > m.state.Round {
		m.state.Round = r
		m.persist()
		m.roundRoundChanges = map[treaty.Nation]SignedRoundChange{}
		for n, w := range m.roundChanges {
			if w.Round == r {
				m.roundRoundChanges[n] = w
			}
		}
	}
	m.broadcast(Say{RoundChange: &treaty.RoundChange{Height: m.state.Height, Round: m.state.Round, Prepared: m.state.Lock}})
}

// resendRoundChange sends a round change for round r, to help other nations collect the q round changes that they need
// to enter r. This nation itself has already entered r, or has asked for a later round. The voting state does not
// change, so this nation still votes in no round below state.Round.
func (m *Machine) resendRoundChange(to treaty.Nation, r uint64) {
	if lock := m.state.Lock; lock == nil || lock.Round < r {
		m.send(Say{To: to, RoundChange: &treaty.RoundChange{Height: m.state.Height, Round: r, Prepared: lock}})
	}
}

// answerLowerRoundChanges helps the nations whose round changes lag behind this nation's own. Such a nation asks for a
// round r after the current one, while this nation already asks for a round after r. It is sent a round change for r,
// because a round opens only with q round changes for exactly that round.
func (m *Machine) answerLowerRoundChanges() {
	for _, n := range m.cfg.Net.Nations() {
		if w, ok := m.roundChanges[n]; ok && n != m.cfg.Self && w.Round > m.round && w.Round < m.state.Round {
			m.resendRoundChange(n, w.Round)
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
	if m.changingRound() {
		m.broadcast(Say{RoundChange: &treaty.RoundChange{Height: m.state.Height, Round: m.state.Round, Prepared: m.state.Lock}})
		m.answerLowerRoundChanges()
	}
	if m.round > 0 { // a peer may have missed the round changes that opened this round
		m.resendRoundChange("", m.round)
	}
	if m.changingRound() {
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

// onRoundChange counts a round change. Once f+1 nations ask for a later round, this nation asks for that round too.
// Once q nations round change for it, this nation enters the round.
func (m *Machine) onRoundChange(w SignedRoundChange) {
	if w.Height != m.state.Height || w.Round <= m.round {
		return
	}
	if old, have := m.roundChanges[w.From]; !have || old.Round < w.Round {
		m.roundChanges[w.From] = w
	} else if _, have := m.roundRoundChanges[w.From]; have || w.Round != m.state.Round {
		return
	}
	if w.Round == m.state.Round {
		m.roundRoundChanges[w.From] = w
	}
	if m.pending != nil || m.Muted() {
		return
	}
	if r := m.requestedBy(m.cfg.Net.F + 1); r > m.state.Round {
		if m.deadline == 0 {
			m.resendAt = m.now + m.cfg.Timeout/2
		}
		m.roundChangeFor(r)
		m.deadline = m.now + m.roundTimeout(r)
	}
	if w.Round == m.state.Round && m.quorum(len(m.roundRoundChanges)) {
		m.openingRoundChanges = nil
		for _, n := range m.cfg.Net.Nations() {
			if x, ok := m.roundRoundChanges[n]; ok {
				m.openingRoundChanges = append(m.openingRoundChanges, x)
			}
		}
		m.enterRound(w.Round)
	}
}

// requestedBy returns the highest round r such that at least k nations ask for r or a later round, or 0.
func (m *Machine) requestedBy(k int) uint64 {
	var rs []uint64
	for _, w := range m.roundChanges {
		rs = append(rs, w.Round)
	}
	if len(rs) < k {
		return 0
	}
	slices.Sort(rs)
	return rs[len(rs)-k]
}
