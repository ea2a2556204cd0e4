// Package backlog measures how long records wait to become FINAL at this node. From periodic samples it finds the
// latest moment such that all records that the node could have ordered then are now FINAL. It ignores the tentative
// order, so neither a rollback nor a leader that certifies only old records can advance that moment. The package is
// pure.
package backlog

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Interval is the time between two samples.
const Interval = time.Second

// maxSamples bounds the samples whose records are not all FINAL yet. At the limit, a new sample replaces the latest
// one, which can only make the wait look longer.
const maxSamples = 1024

// lostAfter is the number of samples after which the tracker stops waiting for a record that the node no longer holds.
// Such a record may never come back: a rollback drops the records that do not fit into the pool, and a hostile author
// need not send them again.
const lostAfter = 10

// minOutage is how long ledger time must stand still, while records wait, to count as an outage. It exceeds the stall
// that a hostile leader can cause, which must not prolong the wait for seals.
const minOutage = time.Minute

// Sample is the state of the pool and the ledger at one moment. Its slices are in the order of the roster.
type Sample struct {
	// At is a monotonic time since the node's start.
	At time.Duration
	// Held is, for each author, the sequence number up to which the node has the author's records without a gap, and so
	// could order them.
	Held []uint64
	// Certified is the sequence number of each author's last certified record.
	Certified []uint64
	// CertifiedSize and CosignedSize are the ledger's sizes at the last certificate and at the last cosigned
	// checkpoint. CertifiedSize covers the records in Certified.
	CertifiedSize, CosignedSize uint64
	// LedgerTime is the ledger time at the last certificate.
	LedgerTime treaty.Time
}

// Tracker computes from samples how long records wait to become FINAL. It is not safe for concurrent use.
type Tracker struct {
	sealWait time.Duration

	last    time.Duration // the time of the last sample
	running time.Duration // the time since the start, without outages and periods in which the node was suspended
	recent  [][]uint64    // Sample.Held of the last lostAfter samples
	pending []pending     // samples with records that are not FINAL, the oldest first
	cleared []reading     // samples of the last sealWait whose records are all FINAL, the oldest first

	clearedAt time.Duration
	waited    treaty.Time
}

// reading pairs the node's running time (Tracker.running) with the certified ledger time at that moment.
type reading struct {
	running    time.Duration
	ledgerTime treaty.Time
}

type pending struct {
	reading
	at   time.Duration
	held []uint64 // Sample.Held, or nil once all those records are certified
	size uint64   // once `held` is nil, a ledger size that covers those records
}

// New returns a Tracker for a node that has just started. sealWait is how long the accord's nodes wait for a nation's
// seal (treaty.Policy.SealWait).
func New(sealWait time.Duration) *Tracker { return &Tracker{sealWait: sealWait} }

// ClearedAt returns the time of the latest sample whose records are now all FINAL.
func (t *Tracker) ClearedAt() time.Duration { return t.clearedAt }

// Waited returns the ledger time until which this node has waited for other nations' seals (treaty.Seal.Waited). It
// returns 0 until the node has run for sealWait.
func (t *Tracker) Waited() treaty.Time { return t.waited }

// Add processes the next sample. It retains s.Held, which the caller must not modify.
func (t *Tracker) Add(s Sample) {
	// Time in which the node was suspended does not count as waiting for seals, because it could not have received
	// them.
	t.running += min(s.At-t.last, 2*Interval)
	t.last = s.At
	t.pending = append(t.pending[:min(len(t.pending), maxSamples-1)],
		pending{reading: reading{t.running, s.LedgerTime}, at: s.At, held: s.Held})
	t.recent = append(t.recent[max(0, len(t.recent)+1-lostAfter):], s.Held)
	for i := range t.pending {
		p := &t.pending[i]
		if p.held == nil {
			continue
		}
		if !t.covers(s.Certified, p.held) {
			break
		}
		p.held, p.size = nil, s.CertifiedSize
	}
	done := 0
	for _, p := range t.pending {
		if p.held != nil || p.size > s.CosignedSize {
			break
		}
		t.clearedAt, t.cleared = p.at, append(t.cleared, p.reading)
		done++
	}
	t.pending = slices.Delete(t.pending, 0, done)
	t.cleared = slices.Compact(t.cleared) // the readings of an outage are equal
	t.discountOutage(s)
	t.updateWaited(s.LedgerTime)
}

// discountOutage removes a current outage from the running time, because no missing seal can be ordered during it.
func (t *Tracker) discountOutage(s Sample) {
	first := slices.IndexFunc(t.pending, func(p pending) bool { return p.ledgerTime == s.LedgerTime })
	if first < 0 || s.At-t.pending[first].at <= minOutage {
		return
	}
	t.running = t.pending[first].running
	for i := first; i < len(t.pending); i++ {
		t.pending[i].running = t.running
	}
}

// updateWaited computes the result of [Tracker.Waited]. It starts from the latest sample whose records are all FINAL,
// and goes back by sealWait of running time. The result is the certified ledger time at that earlier moment plus
// sealWait. It is capped at `now`, the current ledger time.
func (t *Tracker) updateWaited(now treaty.Time) {
	if len(t.cleared) == 0 {
		return
	}
	before := t.cleared[len(t.cleared)-1].running - t.sealWait
	for len(t.cleared) > 1 && t.cleared[1].running <= before {
		t.cleared = t.cleared[1:]
	}
	if then := t.cleared[0]; then.running <= before && then.ledgerTime > 0 {
		t.waited = min(now, then.ledgerTime.Add(t.sealWait))
	}
}

// covers reports whether all records that the node held at an earlier sample are now either certified or lost (see
// lostAfter). For each author, `held` gives the last sequence number held then, and `certified` the last one certified
// now.
func (t *Tracker) covers(certified, held []uint64) bool {
	for i, seq := range held {
		if seq > certified[i] && slices.ContainsFunc(t.recent, func(h []uint64) bool { return h[i] > certified[i] }) {
			return false
		}
	}
	return true
}
