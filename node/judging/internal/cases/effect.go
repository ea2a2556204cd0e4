package cases

import (
	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Effect is one of the types in this file.
type Effect interface{ effect() }

// Assess asks for the assessment of an event. The driver answers with EventAssessed, at any later time.
type Assess struct {
	Event   *attribution.Event
	Grounds search.Grounds
	Phase   search.Phase
}

// Propose asks to sign and submit an incident or an amendment. The driver answers with ProposalSigned before it
// carries out the next effect.
type Propose struct{ Incident *treaty.Incident }

// Attest asks to sign and submit an answer, or to queue it for the duty officer.
type Attest struct {
	Attestation *treaty.Attestation
	// Replaces are the incidents of other cases from which this BREACH takes the nation's vote (rule A5). Their answers
	// must leave the duty officer's queue, or a later approval would move the vote back.
	Replaces []treaty.Hash
}

// Search asks to search for events around a time again, in the turn of a nation.
type Search struct {
	Time treaty.Time
	For  treaty.Nation
	// Seq limits the request to the parts that View.Covers finds lacking at this mark. Zero requests the whole minute.
	Seq uint64
}

// Dismiss reports an event that is not proposed because there is nothing to judge.
type Dismiss struct {
	Event *attribution.Event
	Class treaty.EventClass // as assessed
}

// Fault reports an error that the machine has worked around, for the log.
type Fault struct{ Err error }

func (Assess) effect()  {}
func (Propose) effect() {}
func (Attest) effect()  {}
func (Search) effect()  {}
func (Dismiss) effect() {}
func (Fault) effect()   {}
