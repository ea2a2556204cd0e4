package tally

import (
	"errors"
	"time"

	"truceline/consensus/tally/internal/verdicts"
	"truceline/treaty"
)

// The horizon is the ledger time before which the tally forgets seals. It normally trails ledger time by a fixed span.
// After an outage of the network, ledger time advances quickly through the backlog, so the tally would forget the
// backlog's seals before any node has judged them. The tally detects an outage from the nations' reports of how long
// they have waited: these advance only while records become FINAL, and so fall behind ledger time. Under rules 6 the
// horizon then stays where it is, until that fixed span has passed since the outage's end.

// longestHold bounds how far the horizon falls behind its usual place, and so the seals that the tally stores.
const longestHold = 7 * 24 * time.Hour

// hold is a horizon that stands still at `At` until ledger time has passed `Until`.
type hold struct {
	At    treaty.Time `cbor:"1,keyasint"`
	Until treaty.Time `cbor:"2,keyasint"`
}

// StalledSince returns the ledger time up to which a majority has seen its records become FINAL, if an outage lies
// between that and the present ledger time. Otherwise, and before rules 4, it returns 0.
func (s *State) StalledSince() treaty.Time {
	p := &s.net.Accord.Policy
	// A report is up to one heartbeat old, and so is the ledger time that it states.
	usualLag := 3*p.Heartbeat() + p.SealWait() + p.Deadline()
	if waited := verdicts.LowerMedian(s.waited); waited > 0 && s.LedgerTime().Sub(waited) > usualLag {
		return waited
	}
	return 0
}

// holdHorizon begins, prolongs or ends the hold, after ledger time has advanced.
func (s *State) holdHorizon(before, now treaty.Time) {
	switch p := &s.net.Accord.Policy; {
	case !p.HoldsHorizon():
	case s.StalledSince() != 0:
		s.hold = hold{max(1, s.Horizon(before)), now.Add(p.Horizon())}
	case now > s.hold.Until:
		s.hold = hold{}
	}
}

// Horizon returns the time before which evidence has expired, at a ledger time no later than the present one.
func (s *State) Horizon(now treaty.Time) treaty.Time {
	usual := now.Add(-s.net.Accord.Policy.Horizon())
	if s.hold == (hold{}) {
		return usual
	}
	return min(usual, max(s.hold.At, usual.Add(-longestHold)))
}

func (s *State) checkHold() error {
	if h := s.hold; h != (hold{}) &&
		(!s.net.Accord.Policy.HoldsHorizon() || h.At <= 0 || h.At >= h.Until || !validTime(h.At)) {
		return errors.New("the horizon is held at an invalid time, or under rules that do not hold it")
	}
	return nil
}
