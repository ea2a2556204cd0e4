package treaty

// Covers reports whether the class c, as named in a clause, includes a detected class. A generic class such as LAUNCH
// includes several specific ones.
func (c EventClass) Covers(class EventClass) bool {
	if c == class {
		return true
	}
	switch c {
	case ClassShot, ClassBurst:
		return class == ClassSmallArms
	case ClassLaunch:
		return class == ClassMortar || class == ClassRocketArtillery || class == ClassArtillery || class == ClassMissile
	}
	return false
}

// mayBe reports whether a weapon that was detected as the given class could really be of class c, because sensors
// cannot tell the two apart. A tank's gun sounds like any gun, and a missile's launch sounds like a rocket's.
func (c EventClass) mayBe(class EventClass) bool {
	return c == ClassTank && class == ClassArtillery || c == ClassMissile && class == ClassRocketArtillery
}

// match is the certainty of a match: none, possible or certain.
type match uint8

const (
	matchNone match = iota
	matchMaybe
	matchSure
)

func matchClass(names []EventClass, class EventClass) match {
	best := matchNone
	for _, n := range names {
		switch {
		case n.Covers(class):
			return matchSure
		case n.mayBe(class):
			best = matchMaybe
		}
	}
	return best
}

// matches returns how certainly the possible weapon h is of the kind w, judging by its class and its range of calibres.
func (w *Weapon) matches(h *Hypothesis) match {
	f := matchClass(w.Classes, h.Class)
	if f == matchNone || w.FromMm == 0 && w.BelowMm == 0 {
		return f
	}
	if h.ToMm == 0 {
		return matchMaybe
	}
	below := w.BelowMm
	if below == 0 {
		below = maxCalibreMm + 1
	}
	switch {
	case h.ToMm < w.FromMm || h.FromMm >= below:
		return matchNone
	case h.FromMm >= w.FromMm && h.ToMm < below:
		return f
	}
	return matchMaybe
}

// namesNoWeapon reports whether a clause lists no classes or weapons. Such a clause covers every class.
func (c *Clause) namesNoWeapon() bool { return len(c.Classes) == 0 && len(c.Weapons) == 0 }

// matches returns how certainly the clause forbids the possible weapon h.
func (p *resolvedClause) matches(h *Hypothesis) match {
	if p.namesNoWeapon() {
		return matchSure
	}
	f := matchClass(p.Classes, h.Class)
	for _, w := range p.weapons {
		f = max(f, w.matches(h))
	}
	return f
}

// weaponOdds returns the probability that a clause certainly forbids an act's weapon, and the probability that it only
// possibly does. Both are sums over the possible weapons hs. The argument `chain` lists the clause and its ancestors,
// all of which must forbid the weapon.
func weaponOdds(chain []resolvedClause, hs []Hypothesis) (sure, maybe PPB) {
	for i := range hs {
		f := matchSure
		for k := range chain {
			f = min(f, chain[k].matches(&hs[i]))
		}
		switch f {
		case matchSure:
			sure += hs[i].Odds
		case matchMaybe:
			maybe += hs[i].Odds
		}
	}
	return sure, maybe
}
