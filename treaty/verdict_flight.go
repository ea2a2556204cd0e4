package treaty

import (
	"fmt"
	"slices"
	"time"
)

// Under rules 2 an accord can forbid passages and strikes. A passage is one flying object crossing a line. A strike is
// the blast in which a passage ends.

// FlightKind is the type of a flying object, as inferred from its speed, its height and the classes that sensors report
// for it.
type FlightKind uint8

// The kinds of flying object. The first five are exact kinds. FlightDrone, FlightMunition and FlightUnknown each stand
// for several exact kinds that the evidence cannot tell apart.
const (
	FlightSmallDrone FlightKind = iota + 1
	FlightWingedDrone
	FlightMissile
	FlightGlideBomb
	FlightAircraft
	FlightDrone    // small or winged
	FlightMunition // a missile or a glide bomb
	FlightUnknown
)

var flightNames = names{
	"", "small_drone", "winged_drone", "missile", "glide_bomb", "aircraft", "drone", "munition", "unknown",
}

func (k FlightKind) String() string               { return flightNames.text(uint8(k)) }
func (k FlightKind) Valid() bool                  { return flightNames.valid(uint8(k)) }
func (k FlightKind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }
func (k *FlightKind) UnmarshalText(b []byte) error {
	v, err := flightNames.parse("kind of flight", b)
	*k = FlightKind(v)
	return err
}

// MayBe reports whether an object of kind k, which may be a broad kind such as FlightDrone, could be of the given
// specific kind.
func (k FlightKind) MayBe(exact FlightKind) bool {
	switch k {
	case FlightDrone:
		return exact == FlightSmallDrone || exact == FlightWingedDrone
	case FlightMunition:
		return exact == FlightMissile || exact == FlightGlideBomb
	}
	return k == exact || k == FlightUnknown
}

// IsMunition reports whether k is certainly a missile or a glide bomb. Such weapons never fly back across the line, so
// the side from which they come identifies their owner.
func (k FlightKind) IsMunition() bool {
	return k == FlightMissile || k == FlightGlideBomb || k == FlightMunition
}

// Class returns the EventClass by which clauses and verdicts name this kind of flying object.
func (k FlightKind) Class() EventClass {
	switch k {
	case FlightSmallDrone, FlightWingedDrone, FlightDrone:
		return ClassUAV
	case FlightMissile:
		return ClassMissile
	case FlightGlideBomb:
		return ClassGlideBomb
	case FlightAircraft:
		return ClassAircraft
	case FlightMunition:
		return ClassProjectile
	}
	return ClassUndetermined
}

// FlightLimit states, for one specific kind of flying object, how long after a passage and how far from it the object
// may fly back across the line. It affects no finding, but under rules 2 it determines how long the tally keeps a
// passage.
type FlightLimit struct {
	Kind         FlightKind `cbor:"1,keyasint" json:"kind"`
	OpenForNs    int64      `cbor:"2,keyasint" json:"open_for_ns"`
	OpenWithinMm int64      `cbor:"3,keyasint,omitempty" json:"open_within_mm,omitempty"` // 0: anywhere
}

// OpenFor returns how long after a passage an object of this kind may fly back, or 0 if it cannot.
func (l FlightLimit) OpenFor() time.Duration { return time.Duration(l.OpenForNs) }

// maxOpenFor bounds FlightLimit.OpenFor, and so bounds how long the tally keeps a passage.
const maxOpenFor = 48 * time.Hour

// FlightLimit returns the accord's limit on return flights for one specific kind of flying object, or the default. By
// default missiles and glide bombs cannot fly back.
func (a *Accord) FlightLimit(k FlightKind) FlightLimit {
	if i := slices.IndexFunc(a.Flights, func(l FlightLimit) bool { return l.Kind == k }); i >= 0 {
		return a.Flights[i]
	}
	switch k {
	case FlightSmallDrone:
		return FlightLimit{k, int64(30 * time.Minute), 10_000_000}
	case FlightWingedDrone, FlightAircraft:
		return FlightLimit{k, int64(12 * time.Hour), 0}
	}
	return FlightLimit{Kind: k}
}

// ReturnLimits returns the limits in time and distance within which an object of kind k may fly back across the line.
// There is one limit for each specific kind that k can stand for, except the kinds that cannot fly back.
func (a *Accord) ReturnLimits(k FlightKind) (limits []FlightLimit) {
	for exact := FlightSmallDrone; exact <= FlightAircraft; exact++ {
		if l := a.FlightLimit(exact); k.MayBe(exact) && l.OpenForNs > 0 {
			limits = append(limits, l)
		}
	}
	return limits
}

// Forbids reports whether any clause forbids an act.
func (a *Accord) Forbids(act Act) bool {
	return slices.ContainsFunc(a.Clauses, func(c Clause) bool { return c.Act == act })
}

// FollowsFlights reports whether nodes look for passages under the accord.
func (a *Accord) FollowsFlights() bool { return a.Forbids(ActPassage) || a.Forbids(ActStrike) }

// The bounds of a Flight.
const (
	PathPoints       = 5
	MaxCitedPassages = 8
)

// Flight describes a passage or a strike in an assessment or a verdict.
type Flight struct {
	Act  Act        `cbor:"1,keyasint" json:"act"` // ActPassage or ActStrike
	Kind FlightKind `cbor:"2,keyasint" json:"kind"`
	// CameFrom is the party from whose ground the object crossed the line. It is empty for the sea, a third state, or a
	// strike without a known passage. Naming a party here does not accuse it; only a BREACH does.
	CameFrom Party `cbor:"3,keyasint,omitempty" json:"came_from,omitempty"`
	// Towards is the party onto whose ground the object flew. It is empty for the sea or a third state.
	Towards Party `cbor:"4,keyasint,omitempty" json:"towards,omitempty"`
	// Path is the object's route: PathPoints positions in the order of flight, or none.
	Path []Position `cbor:"5,keyasint,omitempty" json:"path,omitempty"`
	// Passage is set only for a strike. It is the id of the verdict on the passage of the same object, if a chain of
	// tracks links that passage to the strike.
	Passage Hash `cbor:"6,keyasint,omitzero" json:"passage,omitzero"`
	// Candidates are the sorted ids of verdicts on passages that may be related. For a passage, they are earlier
	// flights from which the object may be returning. For a strike, they are flights that could have caused it,
	// although no track links them to it. Only nodes of program version 1.0 list any.
	Candidates []Hash `cbor:"7,keyasint,omitempty" json:"candidates,omitempty"`
}

// Check validates a flight.
func (f *Flight) Check() error {
	switch {
	case f.Act != ActPassage && f.Act != ActStrike:
		return fmt.Errorf("%w: flight: act is %q, must be passage or strike", ErrMalformed, f.Act)
	case !f.Kind.Valid():
		return fmt.Errorf("%w: flight: kind %d is missing or unknown", ErrMalformed, f.Kind)
	case f.CameFrom == f.Towards && (f.CameFrom != "" || f.Act == ActPassage):
		return fmt.Errorf("%w: flight that ends on the side where it began", ErrMalformed)
	case f.Act == ActPassage && !f.Passage.IsZero():
		return fmt.Errorf("%w: only a strike is joined to a passage", ErrMalformed)
	case len(f.Path) != 0 && len(f.Path) != PathPoints:
		return fmt.Errorf("%w: flight with a path of %d points, must be 0 or %d", ErrMalformed, len(f.Path), PathPoints)
	case len(f.Candidates) > MaxCitedPassages:
		return fmt.Errorf("%w: flight with %d candidates, at most %d", ErrTooLarge, len(f.Candidates), MaxCitedPassages)
	}
	for i := 1; i < len(f.Candidates); i++ {
		if compareHash(f.Candidates[i-1], f.Candidates[i]) >= 0 {
			return fmt.Errorf("%w: a flight's candidates are not in ascending order", ErrMalformed)
		}
	}
	for _, p := range f.Path {
		if err := p.Check(); err != nil {
			return fmt.Errorf("path: %w", err)
		}
	}
	if err := checkText("came_from", string(f.CameFrom), MaxName); err != nil {
		return err
	}
	return checkText("towards", string(f.Towards), MaxName)
}

// checkFlights validates the terms that need rules 2: flight limits, borders, and clauses on flying objects.
func (a *Accord) checkFlights(p *problems) {
	needsRules := func(uses bool, what string) {
		p.addIf(uses && !a.Policy.JudgesFlights(), "%s needs `rules: 2` in the policy", what)
	}
	needsRules(len(a.Flights) > 0, "flights")
	for i, l := range a.Flights {
		p.addIf(!l.Kind.Valid() || l.Kind > FlightAircraft,
			"flights: kind is one of small_drone, winged_drone, missile, glide_bomb, aircraft")
		p.addIf(i > 0 && a.Flights[i-1].Kind >= l.Kind, "flights: name each kind once, in ascending order")
		p.addIf(l.OpenFor() < time.Minute || l.OpenFor() > maxOpenFor, "flights: %s: open_for must be 1m to 48h", l.Kind)
		p.addIf(l.OpenWithinMm < 0 || l.OpenWithinMm > maxSigmaMm,
			"flights: %s: open_within must be at most 1000km", l.Kind)
	}
	for i, l := range a.Lines {
		needsRules(l.BorderOf != "", fmt.Sprintf("line %d: border_of", i+1))
		p.addIf(l.BorderOf != "" && !a.hasParty(l.BorderOf),
			"line %d is the border of unknown party %q", i+1, l.BorderOf)
	}
	for _, z := range a.Zones {
		needsRules(z.Kind == ZoneProtected, fmt.Sprintf("zone %q: kind protected", z.ID))
	}
	classes := func(where string, cs []EventClass) {
		for _, c := range cs {
			needsRules(c != c.BeforeFlights(), fmt.Sprintf("%s: class %s", where, c))
		}
	}
	for _, w := range a.Weapons {
		classes(fmt.Sprintf("weapon %q", w.ID), w.Classes)
	}
	for _, c := range a.Clauses {
		where := fmt.Sprintf("clause %q", c.ID)
		classes(where, c.Classes)
		needsRules(c.Act.IsFlight(), fmt.Sprintf("%s: act %s", where, c.Act))
		needsRules(c.Excepts(ExceptAirDefence), where+": the exception air_defence")
	}
}

// BeforeFlights returns c, or its nearest equivalent if rules 0 and 1 do not define c.
func (c EventClass) BeforeFlights() EventClass {
	switch c {
	case ClassAircraft:
		return ClassOther
	case ClassGlideBomb:
		return ClassProjectile
	}
	return c
}

// IsFlight reports whether an act is a passage or a strike.
func (a Act) IsFlight() bool { return a == ActPassage || a == ActStrike }

// Excepts reports whether the clause has an exception of the given kind. It ignores inherited exceptions.
func (c *Clause) Excepts(kind ExceptionKind) bool {
	return slices.ContainsFunc(c.Exceptions, func(e Exception) bool { return e.Kind == kind })
}
