package treaty

import (
	"math"
	"slices"
)

// Rules holds an accord's clauses, prepared for judging acts. It is unrelated to the protocol version Policy.Rules. It
// is immutable and uses only integers, so the same act (Conduct) and notices (LedgerFacts) give every nation the same
// results.
type Rules struct {
	accord    *Accord
	chains    [][]resolvedClause // for each clause: the clause itself, then its ancestors
	minFilers int                // f+1: the number of nations that must file a notice for it to count
	// breakpoints are the sorted distances from the line, in millimetres, at which a clause or a strip-shaped zone
	// (Band) starts or stops applying.
	breakpoints []int64
	sites       ZoneSet
}

// resolvedClause is a clause whose zone and weapon ids are resolved to indexes and pointers into the accord.
type resolvedClause struct {
	*Clause
	zones, exceptIn []int
	sites           []int // the zones that count where the round lands; `zones` omits them
	weapons         []*Weapon
	exceptions      [][]int // zone indexes for each of the clause's exceptions
}

// PPB is a probability in parts per billion. PPM is too coarse for terms that are summed over thousands of places.
type PPB uint32

// Whole is the PPB of probability one.
const Whole PPB = 1_000_000_000

// Float returns the probability from 0 to 1, for display and for computations that are not signed.
func (p PPB) Float() float64 { return float64(p) / float64(Whole) }

// times returns the product of two probabilities, rounded down.
func (p PPB) times(q PPB) PPB { return PPB(uint64(p) * uint64(q) / uint64(Whole)) }

// Conduct describes an act to be judged: its kind and time, and probability distributions of weapon, place and owner.
type Conduct struct {
	Act     Act
	Time    Time
	Weapons []Hypothesis // the possible weapons; their probabilities sum to at most 1 (Whole)
	Places  []Spot       // the possible places; their probabilities sum to at most 1 (Whole)
	// Owner holds the probability that each of the two parties owns an object that moves, flies or crosses. It is not
	// used for fire and presence, which are attributed to the party that holds the place.
	Owner [2]PPB
	// AirDefence is true if the act is to be judged as air defence.
	AirDefence bool
	// Region is a circle around all of the act's possible places. If it is zero, the act cannot be shown to lie inside
	// a notice's circular area, so such a notice is only a possible match, never a certain one.
	Region Circle
	// Landing is used only for fire.
	Landing Landing
}

// Hypothesis is one possible weapon, with its probability.
type Hypothesis struct {
	Class EventClass
	Odds  PPB
	// FromMm and ToMm are inclusive bounds of the calibre. Both are 0 if it is unknown.
	FromMm, ToMm uint32
}

// Spot is one possible place of an act, with its probability and its relation to the line and zones at that time.
type Spot struct {
	Odds   PPB
	Holds  [2]PPB  // probability that each party holds the place; the remainder is that neither does
	LineMm int64   // distance to the nearest line in force; negative if there is none
	Rings  ZoneSet // the polygon zones in force that contain the place
}

// Charge is the result of applying one clause to an act (a Conduct). Its field `Area` is the probability that the
// clause applies to the acting party at the act's place. That probability is split five ways: no exception applies
// (`Place`), an exception allows the act (`Exempt`), an exception may apply (`Claimed`), the place does not show
// which party acted (`Unheld`), or the round is not proven to have hit the clause's site (`Unproven`).
type Charge struct {
	Clause       *Clause
	Depth        int             // 1 for a top-level clause, 2 for its subclauses, and so on
	Inapplicable Inapplicability `json:"Silent"`
	Class        PPB             // probability that the weapon is of a forbidden kind
	Maybe        PPB             // probability that the weapon may be forbidden, but its calibre or make is unknown
	Place        [2]PPB          // for each party: probability that it acted where the clause applies to it, with no exception
	Area         PPB
	Exempt       PPB // probability that an exception allows the act at its place
	Claimed      PPB // probability that an exception is claimed but unproven, or that a notice may still arrive
	Unheld       PPB // probability that neither party holds the place, and that the act is forbidden there to one of them
	// Unproven is the probability that the clause applies only if the round landed in a site, which is in doubt.
	Unproven PPB
}

// Inapplicability is the reason why a clause does not apply to an act.
type Inapplicability uint8

// The values of Inapplicability. Zero means that the clause applies.
const (
	ClauseNotInForce  Inapplicability = iota + 1 // the clause, or one of its ancestors, is not in force
	ClauseForOtherAct                            // the clause, or one of its ancestors, forbids another kind of act
)

// NewRules returns the Rules of an accord that passes Check.
func NewRules(a *Accord) *Rules {
	r := &Rules{accord: a, minFilers: Faulty(len(a.Members)) + 1}
	zones := map[string]int{}
	for i, z := range a.Zones {
		zones[z.ID] = i
	}
	weapons := map[string]*Weapon{}
	for i := range a.Weapons {
		weapons[a.Weapons[i].ID] = &a.Weapons[i]
	}
	indexesOf := func(ids []string) (out []int) {
		for _, id := range ids {
			out = append(out, zones[id])
		}
		return out
	}
	r.breakpoints = []int64{0} // a negative distance means that no line is in force
	for _, z := range a.Zones {
		if z.Band != nil {
			r.breakpoints = append(r.breakpoints, z.Band.FromMm, z.Band.ToMm)
		}
	}
	parts := map[ClauseID]resolvedClause{}
	for i := range a.Clauses {
		c := &a.Clauses[i]
		r.breakpoints = append(r.breakpoints, c.WithinMm+1)
		p := resolvedClause{Clause: c, exceptIn: indexesOf(c.ExceptIn)}
		for _, k := range indexesOf(c.Zones) {
			if a.Zones[k].isSiteOf(c) {
				p.sites = append(p.sites, k)
				r.sites.Add(k)
			} else {
				p.zones = append(p.zones, k)
			}
		}
		for _, id := range c.Weapons {
			p.weapons = append(p.weapons, weapons[id])
		}
		for _, e := range c.Exceptions {
			p.exceptions = append(p.exceptions, indexesOf(e.Zones))
		}
		parts[c.ID] = p
		var chain []resolvedClause
		for id := c.ID; id != ""; id = id.Parent() {
			chain = append(chain, parts[id])
		}
		r.chains = append(r.chains, chain)
	}
	slices.Sort(r.breakpoints)
	r.breakpoints = slices.Compact(r.breakpoints)
	return r
}

// Weigh applies every clause to the act c, given the notices in d. It returns one Charge per clause, in the accord's
// order. A subclause applies only where all its ancestors do, and it inherits their exceptions.
func (r *Rules) Weigh(c *Conduct, d *LedgerFacts) []Charge {
	notices := d.countNotices(c.Time, r.minFilers)
	merged := *c
	merged.Places = r.mergeSpots(c.Places)
	c = &merged
	out := make([]Charge, 0, len(r.chains))
	for _, chain := range r.chains {
		ch := Charge{Clause: chain[0].Clause, Depth: len(chain)}
		for i := range chain {
			switch {
			case !inSpan(chain[i].From, chain[i].Until, c.Time):
				ch.Inapplicable = ClauseNotInForce
			case !chain[i].Act.impliedBy(c.Act) && ch.Inapplicable == 0:
				ch.Inapplicable = ClauseForOtherAct
			}
		}
		if ch.Inapplicable == 0 {
			ch.Class, ch.Maybe = weaponOdds(chain, c.Weapons)
			r.sumSpots(&ch, chain, c, d, notices)
		}
		out = append(out, ch)
	}
	return out
}

// mergeSpots shortens the list of an act's possible places. It merges consecutive places that every clause treats
// alike, by adding their probabilities. This saves time: a position estimate has hundreds of possible places, which
// usually all lie in the same zones, far from the line.
func (r *Rules) mergeSpots(places []Spot) []Spot {
	out := make([]Spot, 0, min(16, len(places)))
	// All distances from the line in [low, high) are alike to every clause. The interval contains the last place kept.
	low, high := int64(0), int64(0)
	for i := range places {
		s := &places[i]
		if n := len(out) - 1; n >= 0 && s.LineMm >= low && s.LineMm < high && s.Holds == out[n].Holds && s.Rings == out[n].Rings {
			out[n].Odds += s.Odds
			continue
		}
		low, high = math.MinInt64, math.MaxInt64
		for _, m := range r.breakpoints {
			if m > s.LineMm {
				high = m
				break
			}
			low = m
		}
		out = append(out, *s)
	}
	return out
}

// impliedBy reports whether the act that was committed (`did`) also counts as the act in the receiver. Firing or moving
// implies presence, and crossing the line implies movement.
func (a Act) impliedBy(did Act) bool {
	switch did {
	case ActFire, ActMovement:
		return a == did || a == ActPresence
	case ActCrossing:
		return a == did || a == ActMovement || a == ActPresence
	}
	return a == did
}

// sumSpots computes the probabilities that a clause applies at the act's place, with and without exceptions. It sums
// over the act's possible places, and sets ch.Area and its five parts. The sums cannot overflow: each term is a product
// of two probabilities in parts per billion, and the total is at most 10^18, which is below 2^60.
func (r *Rules) sumSpots(ch *Charge, chain []resolvedClause, c *Conduct, d *LedgerFacts, notices []CountedNotice) {
	var free [2]uint64
	var area, exempt, claimed, unheld, unproven uint64
	for i := range c.Places {
		s := &c.Places[i]
		for x := range free {
			v := uint64(s.Odds) * uint64(c.faultOdds(s, x))
			if v == 0 {
				continue
			}
			binds := r.binds(chain, s, x, c)
			if binds == matchNone {
				continue
			}
			area += v
			allowed, asked := r.exceptionAt(chain, s, x, c, d, notices)
			switch {
			case allowed:
				exempt += v
			case asked:
				claimed += v
			case binds == matchMaybe:
				unproven += v
			default:
				free[x] += v
			}
		}
		// Either party may have acted at a place that neither holds, so the act must be allowed to both.
		if v := uint64(s.Odds) * uint64(c.unheldOdds(s)); v > 0 {
			switch bound, forbidden := r.bindsEither(chain, s, c, d, notices); {
			case forbidden:
				area, unheld = area+v, unheld+v
			case bound:
				area, exempt = area+v, exempt+v
			}
		}
	}
	whole := uint64(Whole)
	ch.Place = [2]PPB{PPB(free[0] / whole), PPB(free[1] / whole)}
	ch.Area, ch.Exempt, ch.Claimed = PPB(area/whole), PPB(exempt/whole), PPB(claimed/whole)
	ch.Unheld, ch.Unproven = PPB(unheld/whole), PPB(unproven/whole)
}

// unheldOdds returns the probability that the act is of a kind that is attributed to the holder of its place, and that
// neither party holds s.
func (c *Conduct) unheldOdds(s *Spot) PPB {
	if c.Act != ActFire && c.Act != ActPresence {
		return 0
	}
	return Whole - min(Whole, s.Holds[0]+s.Holds[1])
}

// bindsEither reports whether a clause applies to at least one party at the place s, and whether it applies to one
// whom no exception certainly allows the act.
func (r *Rules) bindsEither(
	chain []resolvedClause, s *Spot, c *Conduct, d *LedgerFacts, notices []CountedNotice,
) (bound, forbidden bool) {
	for x := range s.Holds {
		if r.binds(chain, s, x, c) != matchNone {
			allowed, _ := r.exceptionAt(chain, s, x, c, d, notices)
			bound, forbidden = true, forbidden || !allowed
		}
	}
	return bound, forbidden
}

// faultOdds returns the probability that the party with index x is responsible for the act, if it happened at s.
func (c *Conduct) faultOdds(s *Spot, x int) PPB {
	switch c.Act {
	case ActFire, ActPresence:
		return s.Holds[x]
	case ActCrossing, ActStrike:
		return c.Owner[x].times(s.Holds[1-x])
	case ActOccupation:
		return c.Owner[x].times(Whole - min(Whole, s.Holds[x]))
	}
	return c.Owner[x]
}

// binds returns how certainly a clause and all its ancestors, which `chain` lists, apply to the party with index x at
// the place s. Only the landing of a round can be in doubt.
func (r *Rules) binds(chain []resolvedClause, s *Spot, x int, c *Conduct) match {
	m := matchSure
	for i := range chain {
		p := &chain[i]
		switch {
		case len(p.Zones) > 0:
			if !r.inBindingZone(p.zones, s, x, c.Time) {
				m = min(m, r.landsIn(p, x, c))
			}
		case p.WithinMm > 0 && (s.LineMm < 0 || s.LineMm > p.WithinMm):
			return matchNone
		}
	}
	return m
}

// inBindingZone reports whether the place s lies in one of the given zones, counting only zones that apply to the party
// with index x.
func (r *Rules) inBindingZone(zones []int, s *Spot, x int, t Time) bool {
	for _, i := range zones {
		z := &r.accord.Zones[i]
		if z.binds(r.accord.Parties[x].Code) && z.contains(i, s, t) {
			return true
		}
	}
	return false
}

func (z *Zone) binds(p Party) bool { return z.Party == "" || z.Party == p }

// contains reports whether the zone, whose index in the accord is i, contains the place s at time t.
func (z *Zone) contains(i int, s *Spot, t Time) bool {
	if z.Band == nil {
		return s.Rings.Has(i)
	}
	return inSpan(z.From, z.Until, t) && s.LineMm >= z.Band.FromMm && s.LineMm < z.Band.ToMm
}
