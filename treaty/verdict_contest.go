package treaty

import (
	"cmp"
	"slices"
	"time"
)

// Sensors attribute an act to the party that holds its place. Near an incursion or an occupation the holder is unknown,
// and the invaded party may be defending itself. That ground is contested: no verdict of the sensors accuses the
// invaded party there.

const (
	// contestReachM and majorReachM are the radii of contested ground. The latter includes the defender's artillery.
	contestReachM, majorReachM = 5_000, 30_000
	// heavyArmour is the number of armoured vehicles that gives any incursion the wider reach.
	heavyArmour = 6
	// unsettledFor is how long after its last growth any incursion of vehicles has the wider reach. The defender's guns
	// answer before the count is complete.
	unsettledFor = time.Hour
	// ContestLife is how long an incursion contests ground without an inquiry.
	ContestLife = 7 * 24 * time.Hour
	// contestLead allows for the first vehicles of a group, which the sensors may have missed. contestLag allows for
	// the last ones to return.
	contestLead, contestLag = 2 * time.Minute, 30 * time.Minute
	// sameIncursionM is how far apart two nations may place one incursion.
	sameIncursionM = 2_000
	// Fire from up to longestFireM away, and up to longestFlight earlier, can land on contested ground.
	longestFireM, longestFlight = 70_000, 5 * time.Minute
)

// ReachM returns the distance from an incursion's crossing point within which ground stays contested.
func (in Incursion) ReachM() uint32 {
	if in.Major && !in.Light || in.Armoured >= heavyArmour {
		return majorReachM
	}
	return contestReachM
}

// FewVehicles reports whether an incursion has vehicles, but is neither major nor heavily armoured. A party can stage
// that with one tractor.
func (in Incursion) FewVehicles() bool {
	return in.Vehicles > 0 && !in.Major && in.Armoured < heavyArmour
}

// Contest is the contested ground around one incursion or occupation.
type Contest struct {
	// Invaded is the party that sensors must not accuse.
	Invaded Party `cbor:"1,keyasint" json:"invaded"`
	// Time and Position are those of the crossing or the occupation.
	Time     Time     `cbor:"2,keyasint" json:"time"`
	Position Position `cbor:"3,keyasint" json:"position"`
	// Until is the end of the contest. It is zero if only an inquiry can end it.
	Until Time `cbor:"4,keyasint,omitempty" json:"until,omitempty"`
	// Incursion is zero if there is only an occupation. Ring is the outline of the occupied ground, or empty.
	Incursion Incursion  `cbor:"5,keyasint,omitzero" json:"incursion,omitzero"`
	Ring      []Position `cbor:"6,keyasint,omitempty" json:"ring,omitempty"`
	// Verdict and Incident identify the standing verdict. They are zero in a node's own count.
	Verdict  Hash `cbor:"7,keyasint,omitzero" json:"verdict,omitzero"`
	Incident Hash `cbor:"8,keyasint,omitzero" json:"incident,omitzero"`
	// ClosedAt is when an inquiry or a withdrawal made the verdict final, or zero. Later movement is a new incursion.
	ClosedAt Time `cbor:"9,keyasint,omitempty" json:"closed_at,omitempty"`
	// Inert, under rules 6, means that the tally ignores the incursion: it is not major, or was withdrawn or cleared.
	Inert bool `cbor:"10,keyasint,omitempty" json:"inert,omitempty"`
	// Reversible means that the tally can restore the breaches that it sets aside on this ground. A node therefore
	// attests them, with the reason CONTESTED_GROUND.
	Reversible bool `cbor:"-" json:"-"`
}

// ContestOf returns the ground that an incursion contests, unless an inquiry decides otherwise.
//
// A major or armoured incursion does not end when as many vehicles go back, since those may be a counter-attack.
func (a *Accord) ContestOf(in Incursion, t Time, p Position) Contest {
	c := Contest{Invaded: a.opponent(in.CameFrom), Time: t, Position: p, Incursion: in}
	c.Until, c.Inert = in.CountedAt.Add(ContestLife), a.Policy.RestoresBreaches() && !in.Major
	if in.ReturnedAt != 0 && !in.Major && in.Armoured < heavyArmour {
		c.Until = min(c.Until, in.ReturnedAt.Add(contestLag))
	}
	return c
}

func (a *Accord) opponent(p Party) Party {
	if a.Parties[0].Code == p {
		return a.Parties[1].Code
	}
	return a.Parties[0].Code
}

// InForce reports whether the ground is contested at time t.
func (c *Contest) InForce(t Time) bool { return inSpan(c.Time.Add(-contestLead), c.Until, t) }

// onFoot reports whether a contest protects only against what a group on foot can do. That includes a node's own count
// of a few vehicles.
func (c *Contest) onFoot() bool {
	return len(c.Ring) == 0 && (c.Incursion.OnFoot() || c.Verdict.IsZero() && c.Incursion.FewVehicles())
}

// Contains reports whether a place is contested at time t.
func (c *Contest) Contains(t Time, p Position) bool {
	reach := c.Incursion.ReachM()
	if c.Incursion.Vehicles > 0 && !c.onFoot() && t.Sub(c.Incursion.CountedAt) <= unsettledFor {
		reach = majorReachM
	}
	return c.InForce(t) && c.isWithin(p, int64(reach), contestReachM)
}

// isInRange reports whether fire from a place can land on the contested ground at its widest.
func (c *Contest) isInRange(p Position) bool {
	return c.isWithin(p, majorReachM+longestFireM, contestReachM+longestFireM)
}

// MayProtect reports whether a party's act may have been on the contested ground, or fire into it.
func (c *Contest) MayProtect(party Party, t Time, p Position) bool {
	return c.Invaded == party && !c.Inert && (c.InForce(t) || c.InForce(t.Add(longestFlight))) && c.isInRange(p)
}

// isWithin reports whether a place is within crossingM metres of the crossing, or ringM metres of the occupied ground.
func (c *Contest) isWithin(p Position, crossingM, ringM int64) bool {
	switch {
	case c.Incursion.CameFrom != "" && withinM(c.Position, p, crossingM):
		return true
	case len(c.Ring) == 0 || !withinM(c.Ring[0], p, 2*maxSigmaMm/1000):
		return false
	}
	_, distSq, _ := (&Line{Vertices: c.Ring}).project(p)
	return inRing(c.Ring, p) || squareRoot(distSq) <= 100*ringM
}

// withinM reports whether two places are at most the given number of metres apart.
func withinM(a, b Position, metres int64) bool {
	plane := PlaneAt(a)
	north, east := plane.Offset(b)
	north, east = north/100, east/100
	return north*north+east*east <= metres*metres
}

// notPortable lists the classes that a group on foot cannot bring. Otherwise three walkers would shield a party's guns.
var notPortable = []EventClass{
	ClassArtillery, ClassRocketArtillery, ClassTank, ClassVehicle, ClassMissile, ClassGlideBomb, ClassAircraft,
	ClassProjectile, ClassImpact,
}

// Contests is a list of contests, in the order of their first verdicts.
type Contests []Contest

// Protect reports whether contested ground bars the sensors from accusing a party of an act.
func (cs Contests) Protect(party Party, class EventClass, t Time, p Position) bool {
	return slices.ContainsFunc(cs, func(c Contest) bool {
		return c.Invaded == party && !c.Inert && c.Contains(t, p) && !(c.onFoot() && slices.Contains(notPortable, class))
	})
}

// Irreversible returns the contests that are not Reversible.
func (cs Contests) Irreversible() Contests {
	return slices.DeleteFunc(slices.Clone(cs), func(c Contest) bool { return c.Reversible })
}

// Release reports whether officers have since decided on an incursion in range of a party's act, and no contest may
// still protect that act.
func (cs Contests) Release(party Party, t Time, p Position) bool {
	decided := func(c Contest) bool {
		return c.ClosedAt >= t && t >= c.Time.Add(-contestLead-longestFlight) && c.isInRange(p)
	}
	return slices.ContainsFunc(cs, decided) &&
		!slices.ContainsFunc(cs, func(c Contest) bool { return c.MayProtect(party, t, p) })
}

// Same returns the latest contest that describes the same incursion as o, or nil. That is an incursion from the same
// side, at about the same place, and in an overlapping period.
func (cs Contests) Same(o *Contest) *Contest {
	for i := len(cs) - 1; i >= 0; i-- {
		c := &cs[i]
		if c.Incursion.CameFrom == o.Incursion.CameFrom && withinM(c.Position, o.Position, sameIncursionM) &&
			c.Time <= o.Incursion.CountedAt && o.Time <= c.Incursion.CountedAt {
			return c
		}
	}
	return nil
}

// Index returns the index of the contest whose standing verdict has the given id, or -1.
func (cs Contests) Index(verdict Hash) int {
	if verdict.IsZero() {
		return -1
	}
	return slices.IndexFunc(cs, func(c Contest) bool { return c.Verdict == verdict })
}

// With returns the list, updated with the new standing verdict v, which has the given id. It may modify cs.
func (cs Contests) With(a *Accord, id Hash, v *Verdict) Contests {
	i := cs.Index(v.Amends)
	if v.Incursion == nil && v.Occupation == nil || v.Withdrawn || v.Outcome == NoBreach {
		if i >= 0 {
			c := &cs[i]
			c.Verdict, c.ClosedAt = id, cmp.Or(c.ClosedAt, v.LedgerTime)
			c.Until, c.Inert = min(cmp.Or(c.Until, v.LedgerTime), v.LedgerTime), a.Policy.RestoresBreaches()
		}
		return cs
	}
	c := Contest{Time: v.Time, Position: v.Position}
	if v.Incursion != nil {
		c = a.ContestOf(*v.Incursion, v.Time, v.Position)
	}
	if v.Occupation != nil {
		c.Ring = v.Occupation.Ring
	}
	if v.Outcome == Breach {
		c.Invaded, c.Until, c.Inert = a.opponent(v.Party), v.EndedAt, false
	}
	if v.Basis == BasisInquiry {
		c.ClosedAt = v.LedgerTime
	}
	c.Verdict, c.Incident = id, v.Incident
	if i < 0 {
		return append(cs, c)
	}
	if v.Basis == BasisInquiry && v.Incursion != nil { // nodes recognize the incursion by its measured place
		c.Position = cs[i].Position
	}
	c.Time, c.ClosedAt = min(c.Time, cs[i].Time), cmp.Or(cs[i].ClosedAt, c.ClosedAt)
	cs[i] = c
	return cs
}
