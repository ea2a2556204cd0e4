package cases

import (
	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Effect is an action that the machine asks its driver (the caller of Machine.Step) to perform. The types in this file
// implement it.
type Effect interface{ effect() }

// Assess asks the driver to assess an event. The driver delivers the result as EventAssessed, at any later time.
type Assess struct {
	Event   *attribution.Event
	Grounds search.Grounds
	Phase   search.Phase
}

// Propose asks the driver to sign and submit an incident or an amendment. The driver must deliver ProposalSigned before
// it performs the next effect.
type Propose struct{ Incident *treaty.Incident }

// Attest asks the driver to sign and submit an attestation, or to queue it for the duty officer's review.
type Attest struct {
	Attestation *treaty.Attestation
	// Replaces lists other incidents about the same event, from which this BREACH takes away the nation's vote (rule A5
	// in doc.go). The caller must remove the attestations to those incidents from the duty officer's review queue.
	// Otherwise a later approval would move the vote back.
	Replaces []treaty.Hash
}

// Search asks the caller to search the evidence around the given time again. Nations take turns with such searches, and
// the field For names the nation whose turn this search uses.
type Search struct {
	Time treaty.Time
	For  treaty.Nation
	// Seq is a result of View.SearchSeq, and stands for the evidence that had arrived by then. Periods that have
	// already been searched with all of that evidence are skipped. If Seq is zero, the whole minute is searched.
	Seq uint64
}

// Dismiss reports an event that is not proposed because it needs no verdict, such as thunder.
type Dismiss struct {
	Event *attribution.Event
	Class treaty.EventClass // the class according to the assessment
}

// Fault reports an error from which the machine has recovered. The driver only logs it.
type Fault struct{ Err error }

func (Assess) effect()  {}
func (Propose) effect() {}
func (Attest) effect()  {}
func (Search) effect()  {}
func (Dismiss) effect() {}
func (Fault) effect()   {}
