package cases

import (
	"time"

	"truceline/attribution"
	"truceline/node/judging/internal/incursion"
	"truceline/treaty"
)

// Input is an argument of Machine.Step. The types in this file implement it. Only Tick, NextAnswer and Reconsider can
// lead to signed records.
type Input interface{ input() }

// IncidentOrdered reports an incident in the ledger, whether or not the tally accepted it. After a rollback the same
// incident is reported again.
type IncidentOrdered struct {
	Record *treaty.Record
	Index  uint64
}

// VerdictOrdered reports a verdict in the ledger.
type VerdictOrdered struct{ Verdict *treaty.Verdict }

// AnswerRestored reports one of this nation's attestations, from the ledger or from the duty officer's review queue. It
// lets the machine recover its earlier votes after a restart.
type AnswerRestored struct{ Attestation *treaty.Attestation }

// EventsFound replaces the known events with the result of a search, sorted by time. The results of outstanding Assess
// effects are then ignored.
type EventsFound struct {
	Events []attribution.Event
	// LiveFrom is the start of the period that the live search covers. Older events are found only on request (Search).
	LiveFrom treaty.Time
	// Counts holds this node's counts of recent incursions.
	Counts []incursion.Count
}

// WorkersFree permits the machine to emit up to the given number of Assess effects, for the events whose assessment an
// earlier input has lacked.
type WorkersFree struct{ Assessments int }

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

// ProposalPostponed reports that the nation's allowance had no room for a Propose effect.
type ProposalPostponed struct{ Incident *treaty.Incident }

// AnswerPostponed reports that the duty officer's queue, or the nation's allowance, had no room for an Attest effect.
type AnswerPostponed struct{ Incident treaty.Hash }

// PredecessorKnown reports that the notices of the preceding accord have arrived.
type PredecessorKnown struct{}

// HorizonMoved reports that the tally has forgotten the incidents that were ordered before Horizon.
type HorizonMoved struct{ Horizon treaty.Time }

// Tick makes the machine propose the events that are ready, and attest to the first incident whose assessment is ready.
type Tick struct {
	// Grace is the result of the function [Grace], converted to real time.
	Grace time.Duration
}

// NextAnswer makes the machine attest to one more incident. Each attestation costs a synced disk write, and one nation
// may propose thousands of incidents. So the caller requests attestations one at a time, and pauses when it must seal a
// window.
type NextAnswer struct{}

// Reconsider makes the machine propose the amendments that are due. The machine visits every event for this input, so
// the caller sends Reconsider less often than Tick.
type Reconsider struct{}

func (IncidentOrdered) input()   {}
func (VerdictOrdered) input()    {}
func (AnswerRestored) input()    {}
func (EventsFound) input()       {}
func (WorkersFree) input()       {}
func (EventAssessed) input()     {}
func (ProposalPostponed) input() {}
func (ProposalSigned) input()    {}
func (AnswerPostponed) input()   {}
func (PredecessorKnown) input()  {}
func (HorizonMoved) input()      {}
func (Tick) input()              {}
func (NextAnswer) input()        {}
func (Reconsider) input()        {}
