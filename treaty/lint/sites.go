package lint

import (
	"fmt"
	"slices"
	"strings"

	"truceline/treaty"
)

// protectsSite reports whether a clause forbids fire into a protected zone.
func (l *linter) protectsSite(id treaty.ClauseID) bool { return !l.a.SitesOf(id).IsEmpty() }

// checkSiteClause reports a ban on shelling a site that competes with a general ban on the same fire. A verdict names
// one clause, so either the site's clause is never named, or the triggers of the general ban miss the gravest shells.
func (l *linter) checkSiteClause(c *treaty.Clause, where string) {
	depth := func(id treaty.ClauseID) int { return strings.Count(string(id), ".") }
	var rival *treaty.Clause
	for i := range l.a.Clauses {
		ban := &l.a.Clauses[i]
		if ban.Act != treaty.ActFire || len(ban.Zones) > 0 || l.protectsSite(ban.ID) || c.ID.IsWithin(ban.ID) ||
			!overlap(l.weapons(c), l.weapons(ban)) || l.inForce(c).intersect(l.inForce(ban)).empty() {
			continue
		}
		misses := func(t treaty.Trigger) bool { return t.Covers(ban.ID) && !t.Covers(c.ID) }
		if depth(ban.ID) > depth(c.ID) || slices.ContainsFunc(l.a.Triggers, misses) {
			rival = ban // the clauses are sorted, so the last is the most specific
		}
	}
	if rival != nil {
		l.add(l.unsound(), "site-beside-ban", where, fmt.Sprintf("make it refine that clause, as %q", rival.ID+".1"),
			"it stands beside clause %s, which forbids the same fire: a shell on the site counts for only one of them",
			rival.ID)
	}
}
