package cases

import (
	"time"

	"truceline/attribution"
	"truceline/treaty"
)

// Input is one of the types in this file. Only Tick, NextAnswer and Reconsider lead to records.
type Input interface{ input() }

// IncidentOrdered reports an incident in the ledger, whether or not the tally accepted it. It repeats after a rollback.
type IncidentOrdered struct {
	Record *treaty.Record
	Index  uint64
}

// VerdictOrdered reports a verdict in the ledger.
type VerdictOrdered struct{ Verdict *treaty.Verdict }

// AnswerRestored reports an answer of this nation that is in the ledger or waits for the duty officer. After a restart
// the machine learns its earlier answers this way.
type AnswerRestored struct{ Attestation *treaty.Attestation }

// EventsFound replaces the known events, sorted by time. It must not arrive between Assess and EventAssessed.
type EventsFound struct{ Events []attribution.Event }

// EventAssessed is the result of an Assess effect.
type EventAssessed struct {
	Event  *attribution.Event
	Result Assessment
}

// ProposalSigned is the result of a Propose effect. ID is the record's id, or zero if no record could be made.
type ProposalSigned struct {
	Incident *treaty.Incident
	ID       treaty.Hash
}

// ReviewQueueFull reports that the duty officer's queue had no room for an Attest effect.
type ReviewQueueFull struct{ Incident treaty.Hash }

// PredecessorKnown reports that the notices of the preceding accord have arrived. It must not arrive between Assess
// and EventAssessed.
type PredecessorKnown struct{}

// HorizonMoved reports that the tally has forgotten the incidents that were ordered before Horizon.
type HorizonMoved struct{ Horizon treaty.Time }

// Tick proposes the events that are due, and answers the first incident that is ready.
type Tick struct {
	// CanAssess allows one Assess effect.
	CanAssess bool
	// Grace is the real time for which rule A3 waits; see [Grace].
	Grace time.Duration
}

// NextAnswer answers the next incident that is ready. Each answer is a synced write and one nation may propose
// thousands of incidents, so the driver asks for one at a time and stops when a window must be sealed.
type NextAnswer struct{}

// Reconsider proposes the amendments that are due. It visits every event, so the driver sends it less often than Tick.
type Reconsider struct{ CanAssess bool }

func (IncidentOrdered) input()  {}
func (VerdictOrdered) input()   {}
func (AnswerRestored) input()   {}
func (EventsFound) input()      {}
func (EventAssessed) input()    {}
func (ProposalSigned) input()   {}
func (ReviewQueueFull) input()  {}
func (PredecessorKnown) input() {}
func (HorizonMoved) input()     {}
func (Tick) input()             {}
func (NextAnswer) input()       {}
func (Reconsider) input()       {}
