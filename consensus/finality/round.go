package finality

import (
	"slices"
	"time"

	"truceline/treaty"
)

// startHeight begins a height when there is something to agree on: a timer, and a status to the proposer.
func (m *Machine) startHeight() {
	if m.deadline != 0 {
		return
	}
	if m.cfg.View.Frontier().Size <= m.certifiedSize() && m.state.Round == 0 {
		return
	}
	m.enterRound(m.round)
}

// roundTimeout is how long a round may take: it doubles with every round up to 16 times the first, which must exceed
// what a full exchange takes on the slowest link the operators accept ("When it moves on" in doc.go).
func (m *Machine) roundTimeout(round uint64) time.Duration { return m.cfg.Timeout << min(round, 4) }

// enterRound starts a round's timer and, from round 1 on, reports to its proposer.
func (m *Machine) enterRound(round uint64) {
	if round != m.round {
		m.forgetProposal()
	}
	m.round = round
	d := m.roundTimeout(round)
	if p := m.proposer(); m.suspects[p] || p != m.cfg.Self && m.cfg.Connected != nil && !m.cfg.Connected(p) {
		d = m.cfg.Timeout / 8 // it let its last turn pass, or is not there: do not wait as long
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
	m.say(Say{To: to, Status: &s})
}

// giveUp wishes for the next round.
func (m *Machine) giveUp() {
	if p := m.proposer(); p != m.cfg.Self && m.proposal == nil {
		m.suspects[p] = true
	}
	m.wishFor(max(m.state.Round, m.round+1))
	m.deadline = m.now + m.roundTimeout(m.state.Round)
}

// wishFor promises to vote in no round below r and tells everybody, with the highest prepare certificate we know.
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
	m.sayAll(Say{Wish: &treaty.Wish{Height: m.state.Height, Round: m.state.Round, Prepared: m.state.Lock}})
}

// wishAgain says a wish for a round that the others may still have to enter, one that this nation has entered itself or
// has wished beyond. It takes nothing back: a vote in a round below stays as forbidden as it was.
func (m *Machine) wishAgain(to treaty.Nation, r uint64) {
	if lock := m.state.Lock; lock == nil || lock.Round < r {
		m.say(Say{To: to, Wish: &treaty.Wish{Height: m.state.Height, Round: r, Prepared: lock}})
	}
}

// wishBelow answers nations that wish for a round above ours and below the one that we wish for: theirs opens only with
// q wishes for exactly it, ours perhaps among them.
func (m *Machine) wishBelow() {
	for _, n := range m.cfg.Net.Nations() {
		if w, ok := m.wishes[n]; ok && n != m.cfg.Self && w.Round > m.round && w.Round < m.state.Round {
			m.wishAgain(n, w.Round)
		}
	}
}

// repeatLost repeats what may have been lost: streams break, peers restart.
func (m *Machine) repeatLost() {
	m.resendAt = m.now + m.cfg.Timeout/2
	if m.deadline == 0 {
		if m.leftBehind() && m.pending == nil { // the answer to our last question may have been lost
			s := treaty.Status{Height: m.state.Height, Frontier: m.cfg.View.Frontier(), Certified: m.certified()}
			m.sayAll(Say{Status: &s})
		} else {
			m.resendAt = 0
		}
		return
	}
	if m.pending != nil {
		return
	}
	s := treaty.Status{Height: m.state.Height, Frontier: m.cfg.View.Frontier(), Certified: m.certified()}
	m.sayAll(Say{Status: &s}) // perhaps the others have gone on without us: whoever has tells us
	if m.wishing() {
		m.sayAll(Say{Wish: &treaty.Wish{Height: m.state.Height, Round: m.state.Round, Prepared: m.state.Lock}})
		m.wishBelow()
	}
	if m.round > 0 { // somebody may have missed the wishes that opened this round
		m.wishAgain("", m.round)
	}
	if m.wishing() {
		return
	}
	if m.proposed && m.proposal != nil {
		p := m.proposal.Proposal
		m.sayAll(Say{Proposal: &p})
	}
	m.collector = "" // it may be keeping our votes to itself
	if p := m.state.Prepared; p != nil && p.Round == m.round {
		m.sayVote(treaty.StepPrepare, p)
	}
	if c := m.state.Committed; c != nil {
		m.sayVote(treaty.StepCommit, c)
	}
}

// onWish counts a wish: joined at f+1, acted on at q.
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

// wishedBy is the highest round that at least k nations wish for or beyond.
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
