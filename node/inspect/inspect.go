// Package inspect explains incidents to the duty officer: the pending reviews, the evidence behind a finding, and the
// reason why an event has no verdict. It only reads.
package inspect

import (
	"truceline/attribution"
	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/node/evidence"
	"truceline/node/internal/pseudonym"
	"truceline/publish/events"
	"truceline/publish/view"
	"truceline/treaty"
)

// An Inspector reads the incidents of one running accord. All fields are required. It is safe for concurrent use.
type Inspector struct {
	Net        *treaty.Network
	Nation     treaty.Nation
	Ledger     *ledger.Ledger
	Evidence   *evidence.Store
	Pseudonyms *pseudonym.Book
	// Tally calls `read` with the tentative state of the tally.
	Tally func(read func(*tally.State))
	// CarriedNotices returns the previous accord's notices that still apply.
	CarriedNotices func() []treaty.CountedNotice
	// Sightings returns the detections of people and vehicles that were made near an event and before it. They are the
	// same detections that the node's own search uses as context.
	Sightings func(*attribution.Event) attribution.Context
	// Contested, unless nil, returns the ground on which an invaded party is not accused.
	Contested func() treaty.Contests
	// FinalEvents returns the events of FINAL verdicts, including those of earlier accords.
	FinalEvents func(*view.Filter) ([]events.Event, error)
	// FinalEvent returns the event of an incident that has a FINAL verdict.
	FinalEvent func(incident treaty.Hash) (events.Event, error)
	// Now reads the clock by which sensor data is dated. It differs from the wall clock only in exercises.
	Now func() treaty.Time
}
