package finality

import (
	"time"

	"truceline/treaty"
)

// unansweredCosignature tracks this nation's cosignatures that no FINAL checkpoint covers yet. Its timer runs across
// heights. Otherwise a collector could withhold the cosignatures for ever by starting a new height every half round.
type unansweredCosignature struct {
	oldest   *treaty.Cosignature // nil if there is none
	repeatAt time.Duration
	// overdue is true once oldest has waited half a round. New cosignatures then go to all nations instead of the
	// collector, because a quorum must cosign the same size and the nations' timers expire at different heights.
	overdue bool
	// latestAt is when the latest cosignature was made.
	latestAt time.Duration
}

// noteOwnCosignature records this nation's latest cosignature, which may be nil.
func (m *Machine) noteOwnCosignature(mine *treaty.Cosignature) {
	m.ownCosignature, m.unanswered.latestAt = mine, m.now
	m.updateUnanswered()
}

// updateUnanswered starts the timer for the latest cosignature, unless it still runs for an earlier one.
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

// repeatCosignature sends overdue cosignatures to all nations, every half round.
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
