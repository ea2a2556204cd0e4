package finality

import (
	"time"

	"truceline/treaty"
)

// unansweredCosignature tracks this nation's cosignatures of checkpoints that are not FINAL yet, so that they can be
// broadcast after a timeout. The timer does not restart with a new checkpoint. If it did, the nation that gathers the
// cosignatures could withhold them for ever, by getting a new checkpoint certified before each timeout.
type unansweredCosignature struct {
	oldest   *treaty.Cosignature // the oldest own cosignature that lacks a quorum, or nil
	repeatAt time.Duration
	// overdue is true once the oldest cosignature has waited for half of Config.Timeout. New cosignatures are then
	// broadcast too, instead of being sent to the nation that gathers them. If each nation broadcast only when its own
	// timer expired, the nations might broadcast cosignatures of different checkpoints, and no checkpoint would get a
	// quorum.
	overdue bool
	// latestAt is when the latest cosignature was made.
	latestAt time.Duration
}

// noteOwnCosignature records this nation's latest cosignature, which may be nil.
func (m *Machine) noteOwnCosignature(mine *treaty.Cosignature) {
	m.ownCosignature, m.unanswered.latestAt = mine, m.now
	m.updateUnanswered()
}

// updateUnanswered starts the retransmission timer for this nation's latest cosignature, unless the timer is still
// running for an earlier cosignature.
func (m *Machine) updateUnanswered() {
	u := &m.unanswered
	if u.oldest != nil && u.oldest.Size > m.cosigned {
		return
	}
	u.oldest, u.overdue = nil, false
	if mine := m.ownCosignature; mine != nil && mine.Size > m.cosigned {
		u.oldest, u.repeatAt = mine, u.latestAt+m.cfg.Timeout/2
	}
}

// repeatCosignature broadcasts this nation's oldest and latest cosignatures that still lack a quorum. It does so at
// intervals of half of Config.Timeout.
func (m *Machine) repeatCosignature() {
	u := &m.unanswered
	if u.oldest == nil || m.now < u.repeatAt {
		return
	}
	u.overdue, u.repeatAt = true, m.now+m.cfg.Timeout/2
	m.broadcast(Say{Cosignature: u.oldest})
	if m.ownCosignature != u.oldest {
		m.broadcast(Say{Cosignature: m.ownCosignature})
	}
}
