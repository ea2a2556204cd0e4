package treaty

import (
	"math"
	"slices"
)

// Rules is an accord's clauses, made ready for judging what was done. It is pure and immutable: the same conduct and
// docket give every nation the same charges, in whole numbers.
type Rules struct {
	accord *Accord
	chains [][]resolvedClause // of each clause: itself, then all above it
	need   int                // nations whose filing of one notice counts: at least one of them does not lie
	// distances from the line, rising, at which some clause or band begins or ends to hold
	breakpoints []int64
}

// resolvedClause is one clause with its names resolved to places in the accord's lists.
type resolvedClause struct {
	*Clause
	zones, exceptIn []int
	weapons         []*Weapon
	exceptions      [][]int // zones of each exception
}

// PPB is a probability in parts per billion: what is summed over thousands of spots must not be rounded to PPM first.
type PPB uint32

// Whole is the PPB of probability one.
const Whole PPB = 1_000_000_000

// Float is the probability as a number from 0 to 1, for display and for computing outside of signed bytes.
func (p PPB) Float() float64 { return float64(p) / float64(Whole) }

// times is the product of two probabilities, rounded down.
func (p PPB) times(q PPB) PPB { return PPB(uint64(p) * uint64(q) / uint64(Whole)) }

// Conduct is an act as far as it is known: what was done, when, with what, where and by whom, each with its odds.
type Conduct struct {
	Act     Act
	Time    Time
	Weapons []Hypothesis // what it was done with; odds sum to at most Whole
	Places  []Spot       // where; odds sum to at most Whole
	// Owner are the odds that Parties[0] and [1] own what moves, flies or crosses: there the ground does not tell. Fire
	// and presence are laid at the door of whoever holds the place.
	Owner [2]PPB
	// AirDefence has the act weighed as air defence.
	AirDefence bool
	// Region holds the places. Where it is zero, a notice with a circle may or may not cover the act.
	Region Circle
}

// Hypothesis is one thing that the weapon may have been.
type Hypothesis struct {
	Class EventClass
	Odds  PPB
	// FromMm and ToMm bound its calibre, both included; 0 and 0: nobody knows.
	FromMm, ToMm uint32
}

// Spot is one place where it may have been, read off the map at the time of the act.
type Spot struct {
	Odds   PPB
	Holds  [2]PPB  // that each party holds the place; what is missing to Whole: neither does
	LineMm int64   // distance to the nearest line in force; negative: there is none
	Rings  ZoneSet // the zones in force whose ring it lies in
}

// ZoneSet is a set of zones, by their place in the accord.
type ZoneSet [MaxZones / 64]uint64

// Add puts zone i into the set.
func (s *ZoneSet) Add(i int) { s[i/64] |= 1 << (i % 64) }

// Has reports whether zone i is in the set.
func (s *ZoneSet) Has(i int) bool { return s[i/64]&(1<<(i%64)) != 0 }

// Charge is what one clause says about a conduct. Area is the odds that the place is one where the clause binds whoever
// is at fault; it is the sum of Place, Exempt and Claimed.
type Charge struct {
	Clause  *Clause
	Depth   int // 1 at the top of the clause tree
	Silent  Silence
	Class   PPB    // the weapon is surely of a kind that it forbids
	Maybe   PPB    // the weapon is perhaps of such a kind: its calibre or make is not known
	Place   [2]PPB // the place is where it binds that party, and nothing excepts it there
	Area    PPB
	Exempt  PPB // the place is where an exception allows it
	Claimed PPB // the place is where an exception is claimed, or may still be notified
}

// Silence is why a clause says nothing about a conduct.
type Silence uint8

// The silences; 0: it speaks.
const (
	SilentTime Silence = iota + 1 // it, or one above it, is not in force
	SilentAct                     // it, or one above it, forbids another act
)

// NewRules prepares an accord that Check accepts.
func NewRules(a *Accord) *Rules {
	r := &Rules{accord: a, need: Faulty(len(a.Members)) + 1}
	zones := map[string]int{}
	for i, z := range a.Zones {
		zones[z.ID] = i
	}
	weapons := map[string]*Weapon{}
	for i := range a.Weapons {
		weapons[a.Weapons[i].ID] = &a.Weapons[i]
	}
	places := func(ids []string) (out []int) {
		for _, id := range ids {
			out = append(out, zones[id])
		}
		return out
	}
	r.breakpoints = []int64{0} // below it there is no line
	for _, z := range a.Zones {
		if z.Band != nil {
			r.breakpoints = append(r.breakpoints, z.Band.FromMm, z.Band.ToMm)
		}
	}
	parts := map[ClauseID]resolvedClause{}
	for i := range a.Clauses {
		c := &a.Clauses[i]
		r.breakpoints = append(r.breakpoints, c.WithinMm+1)
		p := resolvedClause{Clause: c, zones: places(c.Zones), exceptIn: places(c.ExceptIn)}
		for _, id := range c.Weapons {
			p.weapons = append(p.weapons, weapons[id])
		}
		for _, e := range c.Exceptions {
			p.exceptions = append(p.exceptions, places(e.Zones))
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

// Weigh says of every clause, in the accord's order, what it says about a conduct. A clause speaks only where all above
// it do, and an exception of one above it is one of its own.
func (r *Rules) Weigh(c *Conduct, d *Docket) []Charge {
	notices := d.countNotices(c.Time, r.need)
	lumped := *c
	lumped.Places = r.mergeSpots(c.Places)
	c = &lumped
	out := make([]Charge, 0, len(r.chains))
	for _, chain := range r.chains {
		ch := Charge{Clause: chain[0].Clause, Depth: len(chain)}
		for i := range chain {
			switch {
			case !inSpan(chain[i].From, chain[i].Until, c.Time):
				ch.Silent = SilentTime
			case !chain[i].Act.shownBy(c.Act) && ch.Silent == 0:
				ch.Silent = SilentAct
			}
		}
		if ch.Silent == 0 {
			ch.Class, ch.Maybe = weaponOdds(chain, c.Weapons)
			r.sumSpots(&ch, chain, c, d, notices)
		}
		out = append(out, ch)
	}
	return out
}

// mergeSpots makes one of neighbouring spots that no clause can tell apart: a posterior has hundreds, and mostly all
// lie in the same zones, far from the line. Their odds add up exactly.
func (r *Rules) mergeSpots(places []Spot) []Spot {
	out := make([]Spot, 0, min(16, len(places)))
	low, high := int64(0), int64(0) // the breakpoints around the last spot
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

// shownBy reports whether somebody who does one act thereby does what a clause forbids: who fires a weapon shows that it
// is there, and who crosses the line moves.
func (a Act) shownBy(did Act) bool {
	switch did {
	case ActFire, ActMovement:
		return a == did || a == ActPresence
	case ActCrossing:
		return a == did || a == ActMovement || a == ActPresence
	}
	return a == did
}

// sumSpots sums the spots. Products of two odds are below 2^60 and their sum over all spots is at most Whole squared.
func (r *Rules) sumSpots(ch *Charge, chain []resolvedClause, c *Conduct, d *Docket, notices []CountedNotice) {
	var free [2]uint64
	var area, exempt, claimed uint64
	for i := range c.Places {
		s := &c.Places[i]
		for x := range free {
			v := uint64(s.Odds) * uint64(c.faultOdds(s, x))
			if v == 0 || !r.binds(chain, s, x, c.Time) {
				continue
			}
			area += v
			allowed, asked := r.exceptionAt(chain, s, x, c, d, notices)
			switch {
			case allowed:
				exempt += v
			case asked:
				claimed += v
			default:
				free[x] += v
			}
		}
	}
	whole := uint64(Whole)
	ch.Place = [2]PPB{PPB(free[0] / whole), PPB(free[1] / whole)}
	ch.Area, ch.Exempt, ch.Claimed = PPB(area/whole), PPB(exempt/whole), PPB(claimed/whole)
}

// faultOdds is the odds that party x is the one at fault at a spot.
func (c *Conduct) faultOdds(s *Spot, x int) PPB {
	switch c.Act {
	case ActFire, ActPresence:
		return s.Holds[x]
	case ActCrossing, ActStrike:
		return c.Owner[x].times(s.Holds[1-x])
	}
	return c.Owner[x]
}

// binds reports whether a clause, and all above it, bind a party at a spot.
func (r *Rules) binds(chain []resolvedClause, s *Spot, x int, t Time) bool {
	for i := range chain {
		p := &chain[i]
		switch {
		case len(p.zones) > 0:
			if !r.anyIn(p.zones, s, x, t) {
				return false
			}
		case p.WithinMm > 0 && (s.LineMm < 0 || s.LineMm > p.WithinMm):
			return false
		}
	}
	return true
}

// anyIn reports whether a spot lies in one of some zones that binds a party.
func (r *Rules) anyIn(zones []int, s *Spot, x int, t Time) bool {
	for _, i := range zones {
		z := &r.accord.Zones[i]
		if (z.Party == "" || z.Party == r.accord.Parties[x].Code) && z.holds(i, s, t) {
			return true
		}
	}
	return false
}

// holds reports whether a spot lies in a zone at a time.
func (z *Zone) holds(i int, s *Spot, t Time) bool {
	if z.Band == nil {
		return s.Rings.Has(i)
	}
	return inSpan(z.From, z.Until, t) && s.LineMm >= z.Band.FromMm && s.LineMm < z.Band.ToMm
}

// exceptionAt reports whether an exception allows what a party did at a spot, or is claimed for it.
func (r *Rules) exceptionAt(
	chain []resolvedClause, s *Spot, x int, c *Conduct, d *Docket, notices []CountedNotice,
) (allowed, claimed bool) {
	t := c.Time
	for i := range chain {
		p := &chain[i]
		allowed = allowed || r.anyIn(p.exceptIn, s, x, t)
		for k := range p.Exceptions {
			e := &p.Exceptions[k]
			if len(e.Zones) > 0 && !r.anyIn(p.exceptions[k], s, x, t) {
				continue
			}
			fits := matchSure
			if e.Kind == ExceptObserverFly {
				fits = c.mayBeObservers(r.accord.Policy)
			}
			switch notice := r.matchNotices(e, s, x, c, notices); {
			case e.Kind == ExceptAirDefence:
				allowed = allowed || c.AirDefence
			case fits == matchNone:
			case notice == matchNone:
				claimed = claimed || d.Through < e.due(t) // it may still come
			case e.Kind.Allows() && min(fits, notice) == matchSure:
				allowed = true
			default:
				claimed = true
			}
		}
	}
	return allowed, claimed
}

// due is the ledger time until which a notice of an act at t must be there.
func (e *Exception) due(t Time) Time {
	if e.AheadNs > 0 {
		return t - Time(e.AheadNs)
	}
	return t + Time(e.AfterNs)
}

// matchNotices reports how surely a notice that counts covers what a party did at a spot.
func (r *Rules) matchNotices(e *Exception, s *Spot, x int, c *Conduct, notices []CountedNotice) (best match) {
	for i := range notices {
		n := &notices[i].Notice
		ofParty := n.Party == "" || n.Party == r.accord.Parties[x].Code
		if n.Kind == e.Kind && notices[i].Since <= e.due(c.Time) && ofParty && (n.Zone == "" || r.inZone(n.Zone, s, c.Time)) {
			best = max(best, n.describes(c, r.accord.Policy))
		}
	}
	return best
}

func (r *Rules) inZone(id string, s *Spot, t Time) bool {
	for i := range r.accord.Zones {
		if z := &r.accord.Zones[i]; z.ID == id {
			return z.holds(i, s, t)
		}
	}
	return false // a nation may write what it likes into a notice
}
