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
	// Templates state the default limits, for programs that read them. Only a changed limit shows that the drafter
	// expects an effect.
	changed := func(f treaty.FlightLimit) bool { return f != new(treaty.Accord).FlightLimit(f.Kind) }
	if slices.ContainsFunc(l.a.Flights, changed) {
		l.add(Warning, "no-effect", "flights", "remove `flights:` from the next accord",
			"open_for and open_within have no effect: a drone or an aircraft that only crosses the line names nobody")
	}
	for i := range l.a.Clauses {
		c := &l.a.Clauses[i]
		where := "clause " + string(c.ID)
		switch {
		case c.Act == treaty.ActFire && !l.exceptsAirDefence(c):
			l.add(l.unsound(), "no-air-defence", where, "add `except: [{kind: air_defence}]`",
				"it forbids fire without excepting air defence, so a sound alone names a party: it can accuse one that "+
					"fires at an untracked drone, or that blows up ammunition on its own ground")
		case c.Act == treaty.ActPresence && l.accusesInterceptors(c):
			l.add(l.unsound(), "no-air-defence", where, "add `except: [{kind: air_defence}]`",
				"fire shows that a weapon is present, so air defence breaks this clause although the ban on fire excepts it")
		case c.Act == treaty.ActStrike && !l.a.Forbids(treaty.ActPassage):
			l.add(Error, "never-applies", where, "add a clause with `act: passage`",
				"it never applies to a missile, whose strike takes its party from its passage: no clause forbids passages")
		case c.Act == treaty.ActStrike && l.a.Policy.PresumesStrikes() && !l.a.BlamesOrigin(c.ID) &&
			l.clauseByID[c.ID.Parent()] == nil:
			l.add(l.unsound(), "drones-unnamed", where, "add `by: origin`, unless this is meant",
				"it names a party for missiles and glide bombs only, and nobody for a drone's strike")
		case c.Act == treaty.ActCrossing && l.a.Forbids(treaty.ActPassage) && slices.Contains(c.Classes, treaty.ClassUAV):
			l.add(Warning, "counted-twice", where, "remove UAV from its classes",
				"a drone that flies over the line falls under it and under the clause on passages: that makes two verdicts")
		}
	}
}

// exceptsAirDefence reports whether a clause, or any clause above it, has an exception for air defence. It also returns
// true for every subclause of a ban on fire. If that ban lacks the exception, the warning is then given once for the
// ban, and not again for each subclause.
func (l *linter) exceptsAirDefence(c *treaty.Clause) bool {
	up := l.clauseByID[c.ID.Parent()]
	return c.Excepts(treaty.ExceptAirDefence) || up != nil && (up.Act == treaty.ActFire || l.exceptsAirDefence(up))
}

// accusesInterceptors reports whether air defence could breach c, a clause on the presence of weapons, although another
// clause has an exception for air defence. That happens if c covers mortars or rocket artillery, which sound like air
// defence.
func (l *linter) accusesInterceptors(c *treaty.Clause) bool {
	excepts := func(c treaty.Clause) bool { return c.Excepts(treaty.ExceptAirDefence) }
	if l.clauseByID[c.ID.Parent()] != nil || excepts(*c) || !slices.ContainsFunc(l.a.Clauses, excepts) {
		return false
	}
	classes := slices.Clone(c.Classes)
	for _, id := range c.Weapons {
		// sound does not reveal a calibre, so skip weapons that have one
		if w := l.weaponByID[id]; w.FromMm == 0 && w.BelowMm == 0 {
			classes = append(classes, w.Classes...)
		}
	}
	return slices.ContainsFunc(classes, func(k treaty.EventClass) bool {
		return k.Covers(treaty.ClassMortar) || k.Covers(treaty.ClassRocketArtillery)
	})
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
