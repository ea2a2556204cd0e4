// Package lint finds mistakes in a well-formed accord: clauses that can never apply, contradictions, and gaps in time,
// space or calibre. Nodes need not agree on its results, so it may use floating point.
package lint

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/treaty"
)

// Level is the severity of a problem.
type Level string

// The levels. An error means that the accord cannot work as written, or that a real one is unsound. A warning
// may be intentional.
const (
	Error   Level = "error"
	Warning Level = "warning"
)

// Problem is one mistake in an accord, with its location and a remedy.
type Problem struct {
	Level Level  `json:"level"`
	Code  string `json:"code"`
	Where string `json:"where"`
	Text  string `json:"text"`
	Do    string `json:"do"`
}

// linter gathers the problems of one accord.
type linter struct {
	a          *treaty.Accord
	zones      map[string]*treaty.Zone
	weaponByID map[string]*treaty.Weapon
	clauseByID map[treaty.ClauseID]*treaty.Clause
	found      []Problem
}

// Rules returns the problems of an accord. The accord must pass Accord.Check, except that it may lack members. Errors
// come before warnings.
func Rules(a *treaty.Accord) []Problem {
	l := &linter{
		a: a, zones: map[string]*treaty.Zone{}, weaponByID: map[string]*treaty.Weapon{},
		clauseByID: map[treaty.ClauseID]*treaty.Clause{},
	}
	for i := range a.Zones {
		l.zones[a.Zones[i].ID] = &a.Zones[i]
	}
	for i := range a.Weapons {
		l.weaponByID[a.Weapons[i].ID] = &a.Weapons[i]
	}
	for i := range a.Clauses {
		l.clauseByID[a.Clauses[i].ID] = &a.Clauses[i]
	}
	if err := a.CheckRules(); err != nil {
		l.add(Error, "unknown-rules", "policy",
			"upgrade truceline, or write a set of rules that all members' programs know", "%v", err)
	}
	l.checkLines()
	l.checkZones()
	for i := range a.Clauses {
		l.clause(&a.Clauses[i])
	}
	l.checkCalibres()
	l.unused()
	l.triggers()
	l.watchers()
	l.flights()
	l.inquiries()
	l.ground()
	l.soundness()
	slices.SortStableFunc(l.found, func(x, y Problem) int { return cmp.Compare(x.Level, y.Level) })
	return l.found
}

func (l *linter) add(level Level, code, where, do, format string, args ...any) {
	l.found = append(l.found, Problem{level, code, where, fmt.Sprintf(format, args...), do})
}

// span is the period [from, until). If `until` is 0, the period has no end.
type span struct{ from, until treaty.Time }

func (s span) empty() bool { return s.until != 0 && s.until <= s.from }

func (s span) intersect(o span) span {
	out := span{max(s.from, o.from), s.until}
	if s.until == 0 || o.until != 0 && o.until < s.until {
		out.until = o.until
	}
	return out
}

func (s span) String() string {
	if s.until == 0 {
		return "from " + s.from.String()
	}
	return "from " + s.from.String() + " until " + s.until.String()
}

// subtract returns the parts of s that none of the given spans covers. It sorts the given slice.
func (s span) subtract(others []span) []span {
	slices.SortFunc(others, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	at, out := s.from, []span(nil)
	for _, o := range others {
		if o = o.intersect(s); o.empty() {
			continue
		}
		if o.from > at {
			out = append(out, span{at, o.from})
		}
		if o.until == 0 {
			return out
		}
		at = max(at, o.until)
	}
	if rest := (span{at, s.until}); !rest.empty() {
		out = append(out, rest)
	}
	return out
}

// inForce returns the period in which the accord, the clause and all its ancestors are in force.
func (l *linter) inForce(c *treaty.Clause) span {
	s := span{l.a.Founded, 0}
	for id := c.ID; id != ""; id = id.Parent() {
		s = s.intersect(span{l.clauseByID[id].From, l.clauseByID[id].Until})
	}
	return s
}

func (l *linter) unused() {
	zones, kinds := map[string]bool{}, map[string]bool{}
	for _, c := range l.a.Clauses {
		for _, z := range slices.Concat(c.Zones, c.ExceptIn) {
			zones[z] = true
		}
		for _, e := range c.Exceptions {
			for _, z := range e.Zones {
				zones[z] = true
			}
		}
		for _, w := range c.Weapons {
			kinds[w] = true
		}
	}
	for _, z := range l.a.Zones {
		if !zones[z.ID] && z.Kind != treaty.ZoneBuffer && len(z.Watchers) == 0 {
			l.add(Warning, "zone-unused", "zone "+z.ID, "name it in a clause, or remove it",
				"no clause names this zone: it forbids and allows nothing")
		}
	}
	for _, w := range l.a.Weapons {
		if !kinds[w.ID] {
			l.add(Warning, "weapon-unused", "weapon "+w.ID, "name it in a clause, or remove it",
				"no clause names this weapon: it is not forbidden")
		}
	}
}
