package tally

import (
	"errors"
	"fmt"
	"time"

	"truceline/treaty"
)

// A rejected record enters the ledger, because its author's later records could not follow otherwise. Every node then
// keeps it for ever. So under rules 6 each nation has an allowance of bytes.
//
// A seal, incident, attestation or proof of misbehaviour that takes effect is bounded by a quota, and restores as many
// bytes of the allowance as it has. Every other record uses the allowance. A nation that exceeds it is paused: the tally
// refuses its records until ledger time has advanced in proportion to the excess.

// MaxAllowance is the size of the allowance in bytes. It holds the withdrawal of a long barrage many times, or twice
// the longest backlog of records that can wait to be ordered. Only ShrinkLimits changes it.
var MaxAllowance = 32 << 20

// pausePerByte limits a nation without an allowance to 1 kB a second.
const pausePerByte = time.Millisecond

// Allowance describes how much a nation may add to the ledger.
type Allowance struct {
	// Left is the number of bytes that the nation can add without being paused, whatever the records' effect.
	Left int
	// PausedUntil is the ledger time at which the nation's latest pause ends, or zero.
	PausedUntil treaty.Time
	// Paused is true if the tally now refuses the nation's records.
	Paused bool
}

// Low reports whether the allowance is nearly spent. An honest node saves the rest for findings and officers' acts.
func (a Allowance) Low() bool { return a.Left < MaxAllowance/16 }

// ErrAllowance means that a node has not signed a record, because its rejection could get the nation paused.
var ErrAllowance = errors.New("this nation's allowance of records without effect is too low")

// Allowance returns a member's allowance. Before rules 6 it is always whole.
func (s *State) Allowance(k treaty.Nation) Allowance {
	n := &s.nations[s.net.Index(k)]
	return Allowance{MaxAllowance - int(n.spent), n.pausedUntil, n.isPaused(s.LedgerTime())}
}

// PausedSince returns the nations that have been paused at any ledger time from t on.
func (s *State) PausedSince(t treaty.Time) (nations []treaty.Nation) {
	for i, m := range s.net.Members() {
		if s.nations[i].isPaused(max(t, 0)) {
			nations = append(nations, m.Nation)
		}
	}
	return nations
}

func (n *nation) isPaused(now treaty.Time) bool { return now < n.pausedUntil }

// spendAllowance accounts for nation i's record r, which has entered the ledger.
func (s *State) spendAllowance(i int, r *treaty.Record, rejected bool, now treaty.Time) {
	if !s.net.Accord.Policy.LimitsRejectedRecords() {
		return
	}
	n, size := &s.nations[i], uint32(len(r.Raw()))
	if !rejected && (r.Seal != nil || r.Incident != nil || r.Attestation != nil || r.Misbehaviour != nil) {
		n.spent -= min(n.spent, size)
		return
	}
	if n.spent += size; int(n.spent) <= MaxAllowance {
		return
	}
	// If too many nations were paused, ledger time could stop, and no pause would ever end.
	if len(s.PausedSince(now)) < s.net.F {
		n.pausedUntil = min(now.Add(time.Duration(int(n.spent)-MaxAllowance)*pausePerByte), maxTime)
	}
	n.spent = uint32(MaxAllowance)
}

// checkAllowance validates the allowance of a decoded nation.
func (m *storedNation) checkAllowance(p *treaty.Policy) error {
	switch {
	case m.Spent > uint32(MaxAllowance):
		return fmt.Errorf("%d bytes exceed the allowance of %d", m.Spent, MaxAllowance)
	case !validTime(m.PausedUntil):
		return fmt.Errorf("end of pause %d is out of range", m.PausedUntil)
	case (m.Spent > 0 || m.PausedUntil > 0) && !p.LimitsRejectedRecords():
		return errors.New("it has used an allowance, but the accord's rules have none")
	}
	return nil
}
