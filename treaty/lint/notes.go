package lint

import (
	"fmt"

	"truceline/treaty"
)

// Note is a weakness of an accord's set of rules. It is not a mistake in the accord, and so is not a Problem.
type Note struct {
	Code string `json:"code"`
	Text string `json:"text"`
}

// Notes lists the weaknesses of an accord's set of rules that later sets have removed.
func Notes(a *treaty.Accord) []Note {
	notes := []Note{}
	if p := a.Policy; !p.SealsReportWait() {
		notes = append(notes, Note{"late-seals", fmt.Sprintf("under rules %d a seal is late once ledger time is %s "+
			"past its window, so an outage or a hostile Raft leader can make a breach INCONCLUSIVE; "+
			"rules 4 prevent that (docs/governments/trust.md#outages-and-hostile-leaders)", p.Rules, p.SealWait())})
	}
	return notes
}
