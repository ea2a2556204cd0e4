package treaty

import (
	"encoding/json"
	"fmt"
	"math/bits"
	"slices"
)

// From rules 3 on, a notice names the event classes that it excuses, and can be limited to a circle.

// ClassSet is a set of classes, with one bit for each. It is not a slice, so that notices can be compared with ==.
type ClassSet uint64

// ClassesOf returns the set of the given classes.
func ClassesOf(classes ...EventClass) (s ClassSet) {
	for _, c := range classes {
		s |= 1 << c
	}
	return s
}

// All returns the classes in ascending order.
func (s ClassSet) All() (classes []EventClass) {
	for ; s != 0; s &= s - 1 {
		classes = append(classes, EventClass(bits.TrailingZeros64(uint64(s))))
	}
	return classes
}

// MarshalJSON writes the set as a list of names.
func (s ClassSet) MarshalJSON() ([]byte, error) { return json.Marshal(s.All()) }

// UnmarshalJSON reads a list of names.
func (s *ClassSet) UnmarshalJSON(b []byte) error {
	var classes []EventClass
	err := json.Unmarshal(b, &classes)
	*s = ClassesOf(classes...)
	return err
}

// Circle is an area around a place. The zero value is no area.
type Circle struct {
	Centre  Position `cbor:"1,keyasint" json:"centre"`
	RadiusM uint32   `cbor:"2,keyasint" json:"radius_m"`
}

// maxNoticeRadiusM bounds the radius of a notice's area. At that distance the flat-Earth approximation (Plane) is
// accurate to about 100 m.
const maxNoticeRadiusM = 50_000

// contains returns matchSure if c contains all of o, matchMaybe if the circles overlap, and otherwise matchNone.
func (c Circle) contains(o Circle) match {
	plane := PlaneAt(c.Centre)
	north, east := plane.Offset(o.Centre)
	north, east = north/100, east/100
	switch apart := squareRoot(north*north + east*east); {
	case apart+int64(o.RadiusM) <= int64(c.RadiusM):
		return matchSure
	case apart-int64(o.RadiusM) <= int64(c.RadiusM):
		return matchMaybe
	}
	return matchNone
}

// munitions are the classes of missiles and glide bombs.
var munitions = []EventClass{ClassProjectile, ClassMissile, ClassGlideBomb}

// Excusable returns the widest set of event classes that a notice of this kind can name. The set omits any class that a
// broader class in the set already includes.
func (k ExceptionKind) Excusable() (widest ClassSet) {
	switch k {
	case ExceptObserverFly:
		return ClassesOf(ClassUAV, ClassAircraft)
	case ExceptConvoy:
		return ClassesOf(ClassVehicle, ClassPerson, ClassTank)
	}
	all := slices.DeleteFunc((^ClassSet(0)).All(), func(c EventClass) bool { return !c.Valid() })
	for _, c := range all {
		if !slices.ContainsFunc(all, func(wider EventClass) bool { return wider != c && wider.Covers(c) }) {
			widest |= ClassesOf(c)
		}
	}
	return widest
}

// checkScope validates the event classes and the area that the notice names. Both may be empty.
func (n *Notice) checkScope() error {
	classes := n.Classes.All()
	switch {
	case slices.ContainsFunc(classes, func(c EventClass) bool { return !c.Valid() }):
		return fmt.Errorf("%w: notice with an unknown class", ErrMalformed)
	case n.Kind == ExceptObserverFly && n.Classes&^n.Kind.Excusable() != 0:
		return fmt.Errorf("%w: a notice of an observers' flight can name only the classes UAV and AIRCRAFT", ErrMalformed)
	case n.Area == Circle{}:
		return nil
	case n.Area.RadiusM == 0 || n.Area.RadiusM > maxNoticeRadiusM:
		return fmt.Errorf("%w: the radius of a notice's area must be 1 m to %d km", ErrMalformed, maxNoticeRadiusM/1000)
	}
	return n.Area.Centre.Check()
}

// CheckRules returns an error unless the notice has the fields that an accord's rules require, and no others.
func (n *Notice) CheckRules(p Policy) error {
	hasCircle := n.Area != Circle{}
	switch {
	case n.End && !p.EndsNotices():
		return fmt.Errorf("%w: ending a notice needs rules 6: under this accord it lasts for its period", ErrMalformed)
	case n.Kind == ExceptConvoy && !p.JudgesGround():
		return fmt.Errorf("%w: the notice of a convoy needs rules 5", ErrMalformed)
	case n.Kind == ExceptConvoy && n.Zone == "" && !hasCircle:
		return fmt.Errorf("%w: the notice of a convoy names where it crosses: add --zone or --near", ErrMalformed)
	case !p.NarrowsNotices() && (n.Classes != 0 || hasCircle):
		return fmt.Errorf("%w: the classes and the circle of a notice need rules 3: leave them out", ErrMalformed)
	case p.RequiresNoticeArea() && n.Zone == "" && !hasCircle:
		return fmt.Errorf("%w: under rules 3 a notice names a zone or a circle: add --zone or --near", ErrMalformed)
	case p.NarrowsNotices() && n.Classes == 0:
		return fmt.Errorf("%w: from rules 3 on a notice names its classes", ErrMalformed)
	}
	return nil
}

// describes returns how certainly the act c is of one of the notice's event classes, and lies in the notice's area.
func (n *Notice) describes(c *Conduct, p Policy) match {
	m := matchSure
	if n.Classes != 0 {
		m = matchOdds(n.Classes.All(), c.Weapons, p)
	}
	switch {
	case n.Area == Circle{}:
		return m
	case c.Region == Circle{}:
		return min(m, matchMaybe)
	}
	return min(m, n.Area.contains(c.Region))
}

// matchOdds returns how certainly an act's weapon belongs to one of the given classes. It compares the probabilities of
// the possible weapons with the policy's thresholds.
func matchOdds(classes []EventClass, weapons []Hypothesis, p Policy) match {
	const perPPM = Whole / PPB(Certain)
	var sure, maybe PPB
	for _, h := range weapons {
		switch m := matchClass(classes, h.Class); {
		case m == matchSure:
			sure += h.Odds
		case m == matchMaybe || h.Class == ClassUndetermined:
			maybe += h.Odds
		}
	}
	switch {
	case sure >= PPB(p.MinFactor)*perPPM:
		return matchSure
	case sure+maybe > Whole-PPB(p.MinLikelihood)*perPPM:
		return matchMaybe
	}
	return matchNone
}

// mayBeObservers returns how certainly the act c could be an observers' flight. A strike, a missile or a glide bomb is
// never such a flight.
func (c *Conduct) mayBeObservers(p Policy) match {
	if c.Act == ActStrike {
		return matchNone
	}
	return matchSure - matchOdds(munitions, c.Weapons, p)
}
