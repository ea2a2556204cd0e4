package verify

import (
	"strings"

	"truceline/publish/offline"
)

// StepStatus describes how the accord at index i of a history is proven.
func StepStatus(i int, s offline.Step) string {
	switch {
	case i == 0:
		return "trusted"
	case s.Earlier:
		return "its predecessor"
	case s.Confirmed:
		return "confirmed"
	}
	return "UNCONFIRMED by the predecessor's ledger; only its governments name it"
}

// HistoryRows returns the table row that leads from the trusted accord to that of a result, or nothing without steps.
func HistoryRows(steps []offline.Step) [][]string {
	if len(steps) == 0 {
		return nil
	}
	var words []string
	for i, s := range steps {
		words = append(words, s.Accord.Short()+" ("+StepStatus(i, s)+")")
	}
	if steps[len(steps)-1].Earlier {
		return [][]string{{"precedes", strings.Join(words, ", back to ")}}
	}
	return [][]string{{"follows", strings.Join(words, ", then ")}}
}
