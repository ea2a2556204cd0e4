package lint

import (
	"fmt"
	"slices"

	"truceline/treaty"
)

// flights checks the clauses on passages, strikes and air defence, under rules that have them.
func (l *linter) flights() {
	if !l.a.Policy.JudgesFlights() {
		return
	}
	for i := range l.a.Clauses {
		c := &l.a.Clauses[i]
		where := "clause " + string(c.ID)
		switch {
		case c.Act == treaty.ActFire && !l.exceptsAirDefence(c):
			l.add(Warning, "no-air-defence", where, "add `except: [{kind: air_defence}]`",
				"it forbids fire without excepting air defence: shooting down an intruder can never be NO_BREACH")
		case c.Act == treaty.ActStrike && !l.a.Forbids(treaty.ActPassage):
			l.add(Error, "never-applies", where, "add a clause with `act: passage`",
				"it can never apply: a strike takes its party from a passage that is a breach, and no clause forbids one")
		case c.Act == treaty.ActCrossing && l.a.Forbids(treaty.ActPassage) && slices.Contains(c.Classes, treaty.ClassUAV):
			l.add(Warning, "counted-twice", where, "remove UAV from its classes",
				"a drone that flies over the line breaks it and the clause on passages: that makes two verdicts")
		}
	}
}

// exceptsAirDefence reports whether a clause or one above it excepts air defence. A clause that refines a ban on fire
// counts as excepted, since that ban is reported.
func (l *linter) exceptsAirDefence(c *treaty.Clause) bool {
	up := l.by[c.ID.Parent()]
	return c.Excepts(treaty.ExceptAirDefence) || up != nil && (up.Act == treaty.ActFire || l.exceptsAirDefence(up))
}

// borders describes the borders and coasts that are in force at a time or later.
func borders(a *treaty.Accord, t treaty.Time) (out []string) {
	for i, c := range Courses(a) {
		if l := &a.Lines[i]; l.BorderOf != "" && (l.Until == 0 || l.Until > t) {
			out = append(out, fmt.Sprintf("one of %s %s", l.BorderOf, c.Words))
		}
	}
	return out
}
