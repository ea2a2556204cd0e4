// Package lint finds mistakes in a well-formed accord: clauses that can never apply, contradictions, and gaps in time,
// space or calibre. Nodes need not agree on its results, so it may use floating point.
package lint

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/treaty"
)

// Level is how bad a problem is.
type Level string

// The levels: with an error the accord does not do what it says, with a warning it may be meant.
const (
	Error   Level = "error"
	Warning Level = "warning"
)

// Problem is one thing that is wrong.
type Problem struct {
	Level Level  `json:"level"`
	Code  string `json:"code"`
	Where string `json:"where"`
	Text  string `json:"text"`
	Do    string `json:"do"`
}

// linter gathers the problems of one accord.
type linter struct {
	a     *treaty.Accord
	zones map[string]*treaty.Zone
	kinds map[string]*treaty.Weapon
	by    map[treaty.ClauseID]*treaty.Clause
	found []Problem
}

// Rules lists the problems of an accord that passes Check, its members aside: errors first, then in the order of the
// accord.
func Rules(a *treaty.Accord) []Problem {
	l := &linter{
		a: a, zones: map[string]*treaty.Zone{}, kinds: map[string]*treaty.Weapon{},
		by: map[treaty.ClauseID]*treaty.Clause{},
	}
	for i := range a.Zones {
		l.zones[a.Zones[i].ID] = &a.Zones[i]
	}
	for i := range a.Weapons {
		l.kinds[a.Weapons[i].ID] = &a.Weapons[i]
	}
	for i := range a.Clauses {
		l.by[a.Clauses[i].ID] = &a.Clauses[i]
	}
	if err := a.CheckRules(); err != nil {
		l.add(Error, "unknown-rules", "policy",
			"upgrade truceline, or write a set of rules that all members' programs know", "%v", err)
	}
	l.lines()
	l.areas()
	for i := range a.Clauses {
		l.clause(&a.Clauses[i])
	}
	l.calibres()
	l.unused()
	l.triggers()
	l.watchers()
	l.flights()
	l.inquiries()
	slices.SortStableFunc(l.found, func(x, y Problem) int { return cmp.Compare(x.Level, y.Level) })
	return l.found
}

func (l *linter) add(level Level, code, where, do, format string, args ...any) {
	l.found = append(l.found, Problem{level, code, where, fmt.Sprintf(format, args...), do})
}

// span is a stretch of time, [from, until); until 0 is for ever.
type span struct{ from, until treaty.Time }

func (s span) empty() bool { return s.until != 0 && s.until <= s.from }

func (s span) and(o span) span {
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

// less is what of s no other span covers.
func (s span) less(others []span) []span {
	slices.SortFunc(others, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	at, out := s.from, []span(nil)
	for _, o := range others {
		if o = o.and(s); o.empty() {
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

// force is when a clause and all above it are in force, under the accord.
func (l *linter) force(c *treaty.Clause) span {
	s := span{l.a.Founded, 0}
	for id := c.ID; id != ""; id = id.Parent() {
		s = s.and(span{l.by[id].From, l.by[id].Until})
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
