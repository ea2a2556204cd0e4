package cases

import (
	"truceline/attribution"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Effect is an action that the machine asks the caller of Machine.Step to perform. The types in this file implement it.
type Effect interface{ effect() }

// Assess asks the caller of Machine.Step to assess an event. The caller delivers the result as an EventAssessed input,
// at any later time. Several may be outstanding, and their results may arrive in any order.
type Assess struct {
	Event   *attribution.Event
	Grounds search.Grounds
	Phase   search.Phase
}

// Propose asks the caller of Machine.Step to sign and submit an incident or an amendment. The caller must deliver the
// input ProposalSigned or ProposalPostponed before it performs the next effect.
type Propose struct {
	Incident *treaty.Incident
	// Proven is true for a finding or a count of an incursion, which hostile nations' detections alone cannot cause.
	Proven bool
}

// Attest asks the caller of Machine.Step to sign and submit an attestation, or to queue it for the duty officer's
// review.
type Attest struct {
	Attestation *treaty.Attestation
	// Replaces lists the other incidents about the same event to which this nation has attested before. This BREACH
	// moves the nation's vote away from them (rule A5 in doc.go). The caller must remove the attestations to those
	// incidents from the duty officer's review queue. Otherwise a later approval would move the vote back.
	Replaces []treaty.Hash
}

// Search asks the caller to search the evidence around the given time again. The caller shares such searches among the
// nations that cause them, in turn. The field `For` names the nation to which this search is charged.
type Search struct {
	Time treaty.Time
	For  treaty.Nation
	// Seq is a result of View.SearchSeq, and stands for the evidence that had arrived when it was read. The search
	// skips periods that have already been searched with all of that evidence. If Seq is zero, the whole minute around
	// Time is searched.
	Seq uint64
}

// Dismiss reports an event that is not proposed because it needs no verdict, such as thunder.
type Dismiss struct {
	Event *attribution.Event
	Class treaty.EventClass // the class according to the assessment
}

// Fault reports an error from which the machine has recovered. The caller only logs it.
type Fault struct{ Err error }

func (Assess) effect()  {}
func (Propose) effect() {}
func (Attest) effect()  {}
func (Search) effect()  {}
func (Dismiss) effect() {}
func (Fault) effect()   {}
