package lint

import (
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// shortUrgentHearing is the minimum time in which a party can reply to the accusation of a major incursion.
const shortUrgentHearing = 15 * time.Minute

// ground reports if a single incursion or occupation can open no consultation. An accord that has no
// consultations at all is reported elsewhere.
func (l *linter) ground() {
	if !l.a.Policy.JudgesGround() {
		return
	}
	warn := func(where, do, cause string) {
		l.add(l.unsound(), "invasion-unanswered", where, do, "an invasion can open no consultation: %s", cause)
	}
	needsInquiry := slices.ContainsFunc(l.a.Clauses, func(c treaty.Clause) bool { return c.Act.NeedsInquiry() })
	if needsInquiry && l.a.Inquiries == nil {
		warn("inquiries", "add `inquiries: {hearing: 24h, within: 30d, sources: 2}`",
			"only an inquiry can name an invader, and the accord has none")
	}
	if l.a.Answers == nil {
		return
	}
	var bans []treaty.ClauseID
	for i := range l.a.Clauses {
		c := &l.a.Clauses[i]
		if (c.Act == treaty.ActIncursion || c.Act == treaty.ActOccupation) && !l.inForce(c).empty() {
			bans = append(bans, c.ID)
		}
	}
	metByOne := func(t treaty.Trigger) bool {
		return t.Quarters == 1 && t.Stretches <= 1 && slices.ContainsFunc(bans, t.Covers)
	}
	switch {
	case len(bans) == 0 && !l.a.Exercise: // the check of soundness reports it
	case len(bans) == 0:
		warn("clauses", "copy the clauses G1 and G2 and the trigger `invasion` from truceline accord init",
			"no clause forbids incursion or occupation")
	case !slices.ContainsFunc(l.a.Triggers, metByOne):
		warn("triggers", fmt.Sprintf("add `{id: invasion, clauses: [%q], quarters: 1, within: 24h}`", bans[0]),
			"it is a single breach, and one incursion or occupation meets no trigger")
	}
}

// onlyByInquiry reports whether only an inquiry can find the breaches that a trigger counts.
func (l *linter) onlyByInquiry(t *treaty.Trigger) bool {
	return !slices.ContainsFunc(l.a.Clauses, func(c treaty.Clause) bool {
		return t.Covers(c.ID) && !c.Act.NeedsInquiry()
	})
}
