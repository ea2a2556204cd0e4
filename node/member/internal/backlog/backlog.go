// Package backlog measures how long records wait to become FINAL at this node. The measure is the latest moment up to
// which every record that the node could order is cosigned. It ignores the tentative order, so neither a rollback nor
// a leader that certifies only old records can advance it. The package is pure.
package backlog

import (
	"slices"
	"time"

	"truceline/treaty"
)

// Interval is the time between two samples.
const Interval = time.Second

// maxSamples bounds the samples that wait for finality. Beyond it a new sample replaces the latest, which can only make
// the backlog look older.
const maxSamples = 1024

// lostAfter is the number of samples after which the tracker stops waiting for a record that the node no longer holds.
// A rollback drops records that do not fit into the pool, and a hostile author need not send them again.
const lostAfter = 10

// Sample is the state of the pool and the ledger at one moment. Its slices are in the order of the roster.
type Sample struct {
	// At is a monotonic time since the node's start.
	At time.Duration
	// Held is the sequence number up to which the node could order each author's records.
	Held []uint64
	// Certified is the sequence number of each author's last certified record.
	Certified []uint64
	// CertifiedSize and CosignedSize are sizes of the ledger. CertifiedSize covers the records in Certified.
	CertifiedSize, CosignedSize uint64
	// LedgerTime is the ledger time at the last certificate.
	LedgerTime treaty.Time
}

// Tracker derives the measure from samples. It is not safe for concurrent use.
type Tracker struct {
	sealWait time.Duration

	last    time.Duration // the time of the last sample
	running time.Duration // like last, but without the periods in which the node was suspended
	recent  [][]uint64    // Held of the last lostAfter samples
	pending []pending     // samples with records that are not FINAL, the oldest first
	cleared []reading     // samples of the last sealWait whose records are all FINAL, the oldest first

	clearedAt time.Duration
	waited    treaty.Time
}

// reading is the certified ledger time at a value of Tracker.running.
type reading struct {
	running    time.Duration
	ledgerTime treaty.Time
}

type pending struct {
	reading
	at   time.Duration
	held []uint64 // nil once all of these records are certified
	size uint64   // once held is nil, a ledger size that covers those records
}

// New returns a Tracker for a node that has just started. sealWait is that of the accord's policy.
func New(sealWait time.Duration) *Tracker { return &Tracker{sealWait: sealWait} }

// ClearedAt returns the latest time up to which every record that the node could order is FINAL.
func (t *Tracker) ClearedAt() time.Duration { return t.clearedAt }

// Waited returns the ledger time until which this node has waited for seals (treaty.Seal.Waited), or 0 until it has run
// for sealWait.
func (t *Tracker) Waited() treaty.Time { return t.waited }

// Add processes the next sample. It retains s.Held, which the caller must not modify.
func (t *Tracker) Add(s Sample) {
	// A node that was suspended has not waited for seals: it could not have received them.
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
	t.updateWaited(s.LedgerTime)
}

// updateWaited finds the ledger time that was certified sealWait before the last cleared sample.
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

// covers reports whether all records in held are certified or lost.
func (t *Tracker) covers(certified, held []uint64) bool {
	for i, seq := range held {
		if seq > certified[i] && slices.ContainsFunc(t.recent, func(h []uint64) bool { return h[i] > certified[i] }) {
			return false
		}
	}
	return true
}
