package lint

import (
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// detectableClasses returns the classes that the sensors can identify for an act: by sound for fire, and otherwise by
// sight. The act of presence also includes the classes of fire, because a gun that fired was present.
func detectableClasses(act treaty.Act) []treaty.EventClass {
	heard := []treaty.EventClass{
		treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery, treaty.ClassSmallArms,
		treaty.ClassQuarryBlast,
		treaty.ClassThunder, treaty.ClassOther, treaty.ClassMissile,
	}
	switch act {
	case treaty.ActFire:
		return heard
	case treaty.ActPresence:
		return append(heard, treaty.ClassTank)
	case treaty.ActPassage, treaty.ActStrike:
		return flying
	case treaty.ActFlight:
		return []treaty.EventClass{treaty.ClassUAV}
	}
	return []treaty.EventClass{treaty.ClassVehicle, treaty.ClassPerson, treaty.ClassTank}
}

// ClassesFor returns the classes that an act can have. Fire includes a tank's, which only officers tell from a gun's.
func ClassesFor(act treaty.Act) []treaty.EventClass {
	if act == treaty.ActFire {
		act = treaty.ActPresence
	}
	return detectableClasses(act)
}

// flying lists the classes of passages and strikes. A strike has the class of the object that flew.
var flying = []treaty.EventClass{
	treaty.ClassUndetermined, treaty.ClassProjectile, treaty.ClassUAV, treaty.ClassMissile, treaty.ClassAircraft,
	treaty.ClassGlideBomb,
}

func (l *linter) clause(c *treaty.Clause) {
	where := "clause " + string(c.ID)
	never := func(do, format string, args ...any) {
		l.add(Error, "never-applies", where, do, "it can never apply: "+format, args...)
	}
	s := l.inForce(c)
	if s.empty() {
		never("change the dates", "it is never in force together with the clauses above it and the accord, which is founded %s", l.a.Founded)
		return
	}
	up := l.clauseByID[c.ID.Parent()]
	if up != nil && up.Act != c.Act &&
		!(up.Act == treaty.ActPresence && (c.Act == treaty.ActFire || c.Act == treaty.ActMovement)) &&
		!(up.Act == treaty.ActMovement && c.Act == treaty.ActCrossing) {
		never("give both the same act, or make it a clause of its own at the top",
			"it forbids %s and clause %s above it %s; no act is both", c.Act, up.ID, up.Act)
	}
	if up != nil && !overlap(l.weapons(c), l.weapons(up)) {
		never("name weapons of the clause above, or narrower ones", "clause %s above it forbids none of its weapons",
			up.ID)
	}
	l.checkClauseZones(c, up, s, where, never)
	if l.protectsSite(c.ID) {
		l.checkSiteClause(c, where)
	} else {
		l.checkExceptions(c, where)
	}
	if len(c.Exceptions) > 0 {
		for _, e := range c.Exceptions {
			if wait := min(treaty.NoticeWait, l.a.Policy.Deadline()); time.Duration(e.AfterNs) > wait {
				l.add(l.unsound(), "notice-after-deadline", where, "ask for the notice within that time",
					"%s may be notified %s after the act, and nations wait %s for it: where it may apply, nobody is ever found in breach",
					e.Kind, time.Duration(e.AfterNs), wait)
			}
		}
	}
	switch {
	case c.Severity == 0:
		l.add(Warning, "severity-none", where, "give it a severity from 1 to 5",
			"its severity is 0: a breach of it weighs nothing")
	case up != nil && c.Severity < up.Severity:
		l.add(Warning, "severity-falls", where, "make it at least as severe as the clause it refines",
			"its severity %d is below %d of clause %s, which it refines", c.Severity, up.Severity, up.ID)
	}
	if !c.Act.NeedsInquiry() && !slices.ContainsFunc(l.weapons(c), func(w weapon) bool {
		return slices.ContainsFunc(detectableClasses(c.Act), w.class.Covers)
	}) {
		l.add(Warning, "not-concluded", where, "also name a class that sensors can recognize",
			"no sensor fusion of this version can identify any of its classes")
	}
}

// checkClauseZones checks that a clause's zones are in force whenever the clause is, and that they agree with the zones
// of its parent clause, `up`.
func (l *linter) checkClauseZones(
	c, up *treaty.Clause, s span, where string, never func(do, format string, args ...any),
) {
	if len(c.Zones) == 0 {
		return
	}
	var spans []span
	bound := map[treaty.Party]bool{}
	for _, id := range c.Zones {
		z := l.zones[id]
		spans = append(spans, span{z.From, z.Until})
		bound[z.Party] = true
		if z.Kind == treaty.ZoneExercise {
			l.add(Warning, "opposite-rules", where, "name it in except_in, or give it another kind",
				"it forbids something in exercise zone %s, which is for training", id)
		}
	}
	switch gaps := s.subtract(spans); {
	case len(gaps) == 1 && gaps[0] == s:
		never("change the dates of the clause or of its zones", "none of its zones is in force while it is")
	case len(gaps) > 0:
		l.add(Warning, "zone-gap", where, "close the gap, or end the clause with its zones",
			"no zone of it is in force %s: it forbids nothing then", gaps[0])
	}
	if up == nil || len(up.Zones) == 0 || bound[""] {
		return
	}
	if !slices.ContainsFunc(up.Zones, func(id string) bool { p := l.zones[id].Party; return p == "" || bound[p] }) {
		never("name zones of one party in both", "its zones and those of clause %s above it bind different parties",
			up.ID)
	}
}

// checkExceptions reports a clause whose exceptions cover every place where it applies.
func (l *linter) checkExceptions(c *treaty.Clause, where string) {
	allowed := slices.Clone(c.ExceptIn)
	for _, e := range c.Exceptions {
		if e.Kind.Allows() && len(e.Zones) > 0 {
			allowed = append(allowed, e.Zones...)
		}
	}
	if len(allowed) == 0 {
		return
	}
	covered := func(band *treaty.Band, z *treaty.Zone) bool {
		return slices.ContainsFunc(allowed, func(id string) bool {
			x := l.zones[id]
			if z != nil && (x.Party != "" && x.Party != z.Party || !covers(x, z)) {
				return false
			}
			switch {
			case z != nil && x.ID == z.ID:
				return true
			case band != nil:
				return x.Band != nil && x.Party == "" && x.Band.FromMm <= band.FromMm && x.Band.ToMm >= band.ToMm
			}
			return z != nil && len(z.Ring) > 0 && ringInside(z.Ring, x.Ring)
		})
	}
	all := len(c.Zones) > 0
	for _, id := range c.Zones {
		z := l.zones[id]
		all = all && covered(z.Band, z)
	}
	if len(c.Zones) == 0 && c.WithinMm > 0 {
		all = covered(&treaty.Band{ToMm: c.WithinMm}, nil)
	}
	if all {
		l.add(Error, "swallowed", where, "make the zones of the exceptions smaller than where the clause holds",
			"its exceptions cover every place where it holds: it forbids nothing")
	}
}

// covers reports whether zone x is in force whenever zone z is.
func covers(x, z *treaty.Zone) bool {
	return len(span{z.From, z.Until}.subtract([]span{{x.From, x.Until}})) == 0
}

// weapon is one class of weapon with calibres in the range [from, below). If `below` is 0, there is no upper bound.
type weapon struct {
	class       treaty.EventClass
	from, below uint32
}

func (l *linter) weapons(c *treaty.Clause) []weapon {
	var out []weapon
	classes := c.Classes
	if len(classes) == 0 && len(c.Weapons) == 0 {
		classes = detectableClasses(c.Act)
	}
	for _, k := range classes {
		out = append(out, weapon{class: k})
	}
	for _, id := range c.Weapons {
		for _, k := range l.weaponByID[id].Classes {
			out = append(out, weapon{k, l.weaponByID[id].FromMm, l.weaponByID[id].BelowMm})
		}
	}
	return out
}

func overlap(as, bs []weapon) bool {
	for _, a := range as {
		for _, b := range bs {
			same := a.class.Covers(b.class) || b.class.Covers(a.class)
			if same && (a.below == 0 || b.from < a.below) && (b.below == 0 || a.from < b.below) {
				return true
			}
		}
	}
	return false
}

// checkCalibres warns of gaps in calibre: the clauses on an act cover some calibres of a weapon class, but not others.
func (l *linter) checkCalibres() {
	for act := treaty.Act(1); act.Valid(); act++ {
		by := map[treaty.EventClass][]weapon{}
		for i := range l.a.Clauses {
			if c := &l.a.Clauses[i]; c.Act == act {
				for _, w := range l.weapons(c) {
					by[w.class] = append(by[w.class], w)
				}
			}
		}
		for class := treaty.EventClass(1); class.Valid(); class++ {
			ws := by[class]
			slices.SortFunc(ws, func(a, b weapon) int { return int(a.from) - int(b.from) })
			at, open := uint32(0), len(ws) == 0
			for _, w := range ws {
				if w.from > at {
					l.gap(act, class, fmt.Sprintf("from %d mm to below %d mm", at, w.from))
				}
				if at = max(at, w.below); w.below == 0 {
					open = true
					break
				}
			}
			if !open {
				l.gap(act, class, fmt.Sprintf("of %d mm and more", at))
			}
		}
	}
}

func (l *linter) gap(act treaty.Act, class treaty.EventClass, which string) {
	l.add(Warning, "calibre-gap", fmt.Sprintf("act %s", act),
		"add a weapon for them, or move the bounds together, if the gap is not meant",
		"%s %s is covered by no clause", class, which)
}
