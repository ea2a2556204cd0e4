package cases

import (
	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Effect is an action that the machine asks its driver to perform. The types in this file implement it.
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
	// Replaces lists the incidents of other cases from which this BREACH moves the nation's vote (rule A5). The driver
	// must remove their attestations from the review queue, or a later approval would move the vote back.
	Replaces []treaty.Hash
}

// Search asks the driver to search the evidence around Time again. The search uses up a turn of the nation For.
type Search struct {
	Time treaty.Time
	For  treaty.Nation
	// Seq is a result of View.SearchSeq. Only the periods that were not searched in all evidence up to Seq are
	// requested. Zero requests the whole minute.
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
