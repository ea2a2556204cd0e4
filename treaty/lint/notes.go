package lint

import (
	"fmt"

	"truceline/treaty"
	"truceline/treaty/accordfile"
)

// Note is a weakness of an accord that is not a mistake, and so is not a Problem.
type Note struct {
	Code string `json:"code"`
	Text string `json:"text"`
}

// Notes lists the weaknesses of the accord's version of the rules that later versions have removed. It also notes if
// the accord lacks consultations or the wording of the guarantee, and if an exercise publishes its inquiries.
func Notes(a *treaty.Accord) []Note {
	notes := []Note{}
	if p := a.Policy; !p.SealsReportWait() {
		notes = append(notes, Note{"late-seals", fmt.Sprintf("under rules %d a seal is late once ledger time is %s "+
			"past its window, so an outage or a hostile Raft leader can make a breach INCONCLUSIVE; "+
			"rules 4 prevent that (docs/governments/older-rules.md#outages)", p.Rules, p.SealWait())})
	}
	if a.Answers != nil && a.Policy.QuotesGuarantee() && a.GuaranteeLines() == nil {
		notes = append(notes, Note{"guarantee-missing", "the accord has no `guarantee`, so a consultation's page " +
			"cannot tell a minister what an affirmation commits the government to"})
	}
	if a.Inquiries != nil && !a.Policy.HasPublicLog() && mayShowInquiries(a) {
		notes = append(notes, Note{"inquiry-public", publicInquiries + "; `publish: findings` prevents that"})
	}
	if a.Exercise && a.Answers == nil && a.Forbids(treaty.ActIncursion) {
		notes = append(notes, Note{"invasion-unanswered", "an invasion can open no consultation, because the " +
			"accord has no `answers`; they need every government's keys"})
	}
	if len(a.Members) == 0 && a.Follows.IsZero() && a.Policy.NamesWatchers() && !a.HasWatchers() {
		notes = append(notes, Note{"watchers-unnamed", fmt.Sprintf("with at most %d members, the draft makes all of "+
			"them watchers; with more, name the `watchers`", accordfile.AllWatchUpTo)})
	}
	return notes
}
