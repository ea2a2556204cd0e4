package lint

import (
	"math"
	"slices"
	"strconv"

	"truceline/internal/plain"
	"truceline/treaty"
)

// unsound is the level of terms that work as written, but let a breach pass, accuse wrongly or give sensors away.
func (l *linter) unsound() Level {
	if l.a.Exercise {
		return Warning
	}
	return Error
}

// soundness reports what a real accord omits. An exercise may try out any part of the terms alone.
func (l *linter) soundness() {
	if l.a.Exercise {
		return
	}
	const copyFrom = " from the template of truceline accord init"
	if free := l.unforbidden(treaty.ActFire, treaty.ClassArtillery, treaty.ClassMortar,
		treaty.ClassRocketArtillery); len(free) > 0 {
		l.add(Error, "fire-allowed", "clauses", "remove `within`, `zones`, `except_in` and `until` from the ban on fire, "+
			"or copy clause 1"+copyFrom,
			"%s can shell the other side without a breach: no clause forbids that fire from every place",
			plain.List(free))
	}
	munitions := []treaty.EventClass{treaty.ClassProjectile, treaty.ClassMissile, treaty.ClassGlideBomb}
	if free := slices.Concat(l.unforbidden(treaty.ActPassage, munitions...),
		l.unforbidden(treaty.ActStrike, append(munitions, treaty.ClassUAV)...)); len(free) > 0 {
		slices.Sort(free)
		l.add(Error, "strike-allowed", "clauses", "copy the clauses 6 to 7"+copyFrom,
			"%s can strike without a breach: its passage and its strike are not both forbidden everywhere",
			plain.List(slices.Compact(free)))
	}
	if !l.forbidsEverywhere(treaty.ActIncursion, nil) || !l.forbidsEverywhere(treaty.ActOccupation, nil) {
		l.add(Error, "invasion-allowed", "clauses", "copy the clauses G1 and G2 and the trigger `invasion`"+copyFrom,
			"an invasion is no breach: incursion and occupation are not both forbidden everywhere")
	}
	if l.a.Answers == nil {
		l.add(Error, "no-consultations", "answers", "keep `answers` and `triggers` in the template, and make every "+
			"card with --government", "no breach can be put to the governments")
	}
	if !l.a.Policy.HasPublicLog() {
		l.add(Error, "public-ledger", "policy", "write `publish: findings`",
			"the ledger is public, and its seals place the sensors to about 200 m")
	}
}

// unforbidden returns those of the classes whose act some place, time or calibre allows.
func (l *linter) unforbidden(act treaty.Act, classes ...treaty.EventClass) (free []string) {
	for _, class := range classes {
		isIt := func(w weapon) bool { return w.class.Covers(class) && w.from == 0 && w.below == 0 }
		if !l.forbidsEverywhere(act, func(c *treaty.Clause) bool { return slices.ContainsFunc(l.weapons(c), isIt) }) {
			free = append(free, class.String())
		}
	}
	return free
}

// forbidsEverywhere reports whether clauses without a limit of place forbid an act as long as any clause is in force.
// If `counts` is not nil, it selects among them. A subclause adds no place to its parent's.
func (l *linter) forbidsEverywhere(act treaty.Act, counts func(*treaty.Clause) bool) bool {
	var bans, all []span
	for i := range l.a.Clauses {
		c := &l.a.Clauses[i]
		all = append(all, l.inForce(c))
		// A crossing point is excepted from the ban on incursions by such a zone.
		excepted := len(c.ExceptIn) > 0 && !act.NeedsInquiry()
		if c.Act == act && c.ID.Parent() == "" && c.WithinMm == 0 && len(c.Zones) == 0 && !excepted &&
			(counts == nil || counts(c)) {
			bans = append(bans, l.inForce(c))
		}
	}
	return !slices.ContainsFunc(all, func(s span) bool { return !s.empty() && len(s.subtract(bans)) > 0 })
}

// Sides reports each line of a successor that gives the parties each other's land, as its predecessor divides it.
func Sides(before, a *treaty.Accord) []Problem {
	l := &linter{a: a}
	for i := range a.Lines {
		line, kept := &a.Lines[i], 0
		for k := range before.Lines {
			old := &before.Lines[k]
			if old.BorderOf == line.BorderOf && !(span{old.From, old.Until}).intersect(span{a.Founded - 1, a.Founded}).empty() {
				kept += agreement(old, line)
			}
		}
		if before.Parties[0].Code == a.Parties[1].Code {
			kept = -kept
		}
		if kept < 0 {
			l.add(Error, "line-reversed", "line "+strconv.Itoa(i+1), "give each party `holds: [LAT, LON]` in the "+
				"template, a place that it holds", "it gives each party the side that the other has held")
		}
	}
	return l.found
}

// agreement is positive if two lines near each other run the same way, and negative if they run in opposite ways.
func agreement(old, line *treaty.Line) (sum int) {
	const asideM = 100_000 // further than a line is likely to move
	for k := 1; k < len(line.Vertices); k += 1 + len(line.Vertices)/64 {
		from, to := line.Vertices[k-1], line.Vertices[k]
		middle := treaty.Position{LatE7: (from.LatE7 + to.LatE7) / 2, LonE7: (from.LonE7 + to.LonE7) / 2}
		scale := asideM / max(1, distanceM(from, to))
		cos := math.Cos(float64(middle.LatE7) / 1e7 * math.Pi / 180)
		north, east := int64(float64(to.LonE7-from.LonE7)*cos*scale), -int64(float64(to.LatE7-from.LatE7)/cos*scale)
		if math.Abs(signedDistanceM(old.Vertices, middle)) > asideM {
			continue
		}
		for _, sign := range []int64{1, -1} {
			p := treaty.Position{LatE7: middle.LatE7 + sign*north, LonE7: middle.LonE7 + sign*east}
			sum += old.Side(p) * line.Side(p)
		}
	}
	return sum
}
