package inquiryapi

import (
	"fmt"

	"truceline/publish/events"
	"truceline/treaty"
)

// Scope relates a verdict to its event, so that an officer sees what a correction covers before signing it.
type Scope struct {
	Verdict Verdict       `json:"verdict"`
	Event   *events.Event `json:"event"`
	// Findings lists the event's standing verdicts that have the outcome of its main verdict, in the order of their
	// acts. It is empty if that outcome is INCONCLUSIVE.
	Findings []treaty.Hash `json:"findings"`
	// Before is the log index after the last of Findings in this accord's ledger. A withdrawal that names it leaves
	// later findings standing, because the officer has not seen them.
	Before uint64 `json:"before"`
}

// OtherBreaches returns the event's standing breaches, except s.Verdict.
func (s *Scope) OtherBreaches() (ids []treaty.Hash) {
	for _, id := range s.Findings {
		if s.Event.Status == events.Breach && id != s.Verdict.ID {
			ids = append(ids, id)
		}
	}
	return ids
}

// OthersText says how many breaches of an event a correction leaves standing.
func OthersText(n int) string {
	if n == 1 {
		return "The event has 1 other breach, which this does not cover."
	}
	return fmt.Sprintf("The event has %d other breaches, which this does not cover.", n)
}

// Withdrawals is the receipt for the withdrawal of an event.
type Withdrawals struct {
	// Verdicts are the findings that the nation has now withdrawn, each by the record at the same index in Records.
	Verdicts []treaty.Hash `json:"verdicts"`
	Records  []treaty.Hash `json:"records"`
	// Left counts the findings that the nation still supports, and Problem says why.
	Left    int    `json:"left"`
	Problem string `json:"problem,omitempty"`
	// Later counts the findings from Scope.Before on, which the nation still supports too.
	Later int `json:"later,omitempty"`
}
