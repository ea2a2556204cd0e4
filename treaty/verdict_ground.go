package treaty

import (
	"cmp"
	"fmt"
	"slices"
)

// Under rules 5 an accord can forbid incursions, occupation and interference with sensors. Only an inquiry can name a
// party for these acts.

// NeedsInquiry reports whether only an inquiry can find a breach of a clause that forbids the act.
func (a Act) NeedsInquiry() bool {
	return a == ActIncursion || a == ActOccupation || a == ActInterference
}

// Incursion describes a group of vehicles or people that has left a party's ground for the other side. Its numbers are
// approximate. In an incursion that officers have established without sensors, they are zero.
type Incursion struct {
	// CameFrom is the party whose ground the group left. It is not an accusation, because the group may be retreating.
	CameFrom Party `cbor:"1,keyasint" json:"came_from"`
	// Vehicles includes the armoured ones.
	Vehicles uint32 `cbor:"2,keyasint,omitempty" json:"vehicles"`
	Armoured uint32 `cbor:"3,keyasint,omitempty" json:"armoured"`
	People   uint32 `cbor:"4,keyasint,omitempty" json:"people"`
	// DepthM is how far beyond the line the group was counted. It is 0 if the group has only entered a buffer.
	DepthM uint32 `cbor:"5,keyasint,omitempty" json:"depth_m"`
	// Major means that two honest nations counted a column of vehicles. Such an incursion opens an inquiry.
	Major bool `cbor:"6,keyasint,omitempty" json:"major"`
	// Light means that cameras show under a third of a major incursion's vehicles to be armoured.
	Light bool `cbor:"7,keyasint,omitempty" json:"light,omitempty"`
	// CountedAt is when a number or the depth last grew.
	CountedAt Time `cbor:"8,keyasint" json:"counted_at"`
	// ReturnedAt is when as many vehicles and people had gone back, or zero.
	ReturnedAt Time `cbor:"9,keyasint,omitempty" json:"returned_at,omitempty"`
}

// Check validates an incursion. A nil incursion is valid.
func (in *Incursion) Check() error {
	switch {
	case in == nil:
		return nil
	case in.CameFrom == "":
		return fmt.Errorf("%w: incursion without origin", ErrMalformed)
	case in.Armoured > in.Vehicles:
		return fmt.Errorf("%w: incursion with %d armoured vehicles of %d", ErrMalformed, in.Armoured, in.Vehicles)
	case in.CountedAt <= 0 || in.ReturnedAt < 0:
		return fmt.Errorf("%w: incursion with a time before 1970", ErrMalformed)
	}
	return checkText("came_from", string(in.CameFrom), MaxName)
}

// OnFoot reports whether only people were counted.
func (in Incursion) OnFoot() bool { return in.People > 0 && in.Vehicles == 0 }

// Class returns the class by which verdicts name the incursion.
func (in Incursion) Class() EventClass {
	if in.OnFoot() {
		return ClassPerson
	}
	return ClassVehicle
}

// Merge returns the incursion as amended by a later count. No number falls and the reach never shrinks, because a
// lower count may only mean that sensors were lost.
func (in Incursion) Merge(later Incursion) Incursion {
	out := in
	out.Vehicles, out.Armoured = max(in.Vehicles, later.Vehicles), max(in.Armoured, later.Armoured)
	out.People, out.DepthM = max(in.People, later.People), max(in.DepthM, later.DepthM)
	out.Major = in.Major || later.Major
	out.Light = out.Major && (in.Light || !in.Major) && (later.Light || !later.Major)
	if out != in {
		out.CountedAt = max(in.CountedAt, later.CountedAt)
	}
	out.ReturnedAt = cmp.Or(in.ReturnedAt, later.ReturnedAt)
	return out
}

// MaxOccupationVertices bounds the outline of occupied ground, so that its verdict fits into a request for an inquiry.
const MaxOccupationVertices = 256

// Occupation is ground that a party has taken, according to a polygon in an exhibit.
type Occupation struct {
	// Exhibit is the id of the exhibit that holds the polygon.
	Exhibit Hash `cbor:"1,keyasint" json:"exhibit"`
	// Ring is the polygon's outline. It ends where it begins.
	Ring []Position `cbor:"2,keyasint" json:"ring"`
	// AreaM2 is the area within Ring.
	AreaM2 uint64 `cbor:"3,keyasint" json:"area_m2"`
}

// NewOccupation returns the occupation of the ground within a ring, or an error if the ring is invalid.
func NewOccupation(exhibit Hash, ring []Position) (*Occupation, error) {
	o := &Occupation{exhibit, ring, ringAreaM2(ring)}
	return o, o.Check()
}

// Check validates an occupation. A nil occupation is valid.
func (o *Occupation) Check() error {
	if o == nil {
		return nil
	}
	if n := len(o.Ring); n < 4 || n > MaxOccupationVertices || o.Ring[0] != o.Ring[n-1] {
		return fmt.Errorf("%w: the outline of occupied ground has 4 to %d positions, and ends where it begins",
			ErrMalformed, MaxOccupationVertices)
	}
	for _, p := range o.Ring {
		if err := p.Check(); err != nil {
			return fmt.Errorf("occupied ground: %w", err)
		}
		if p.HAEmm != 0 || !withinM(o.Ring[0], p, maxSigmaMm/1000) {
			return fmt.Errorf("%w: the outline of occupied ground has no heights, and spans at most 1,000 km",
				ErrMalformed)
		}
	}
	if area := ringAreaM2(o.Ring); area == 0 || area != o.AreaM2 {
		return fmt.Errorf("%w: occupied ground of %d m², whose outline encloses %d m²", ErrMalformed, o.AreaM2, area)
	}
	return nil
}

// ringAreaM2 returns the area within a closed ring. It scales each longitude at its own latitude, to preserve areas.
func ringAreaM2(ring []Position) uint64 {
	var twice, lastNorth, lastEast int64 // in dm² and dm
	for _, p := range ring {
		plane := PlaneAt(p)
		north, east := plane.Offset(ring[0])
		north, east = north/10, east/10
		twice += lastEast*north - east*lastNorth
		lastNorth, lastEast = north, east
	}
	return uint64(max(twice, -twice)) / 200
}

// checkGround validates the terms that need rules 5.
func (a *Accord) checkGround(p *problems) {
	needsRules := func(uses bool, what string) {
		p.addIf(uses && !a.Policy.JudgesGround(), "%s needs `rules: 5` in the policy", what)
	}
	for _, c := range a.Clauses {
		needsRules(c.Act.NeedsInquiry(), fmt.Sprintf("clause %q: act %s", c.ID, c.Act))
		p.addIf(c.Excepts(ExceptConvoy) && c.Act != ActIncursion,
			"clause %q: the exception convoy needs `act: incursion`", c.ID)
		p.addIf(c.Act == ActIncursion && slices.ContainsFunc(c.Exceptions, func(e Exception) bool {
			return e.AheadNs == 0
		}), "clause %q: an exception for incursions needs notice_ahead", c.ID)
	}
	if t := a.Inquiries; t != nil {
		needsRules(t.UrgentHearingNs != 0, "inquiries: urgent_hearing")
		p.addIf(t.UrgentHearingNs < 0, "inquiries: urgent_hearing must be positive")
	}
}

func (v *Verdict) needsRules5() bool {
	return v.Incursion != nil || v.Occupation != nil || v.EndedAt != 0 || v.Interference
}

// needsRules5 reports whether the record has a field or value that only rules 5 define.
func (r *Record) needsRules5() bool {
	switch {
	case r.Incident != nil:
		return r.Incident.IncursionFrom != ""
	case r.Attestation != nil:
		return r.Attestation.Assessment.Incursion != nil
	case r.Determination != nil:
		return r.Determination.Occupation != nil || r.Determination.EndedAt != 0
	case r.Remark != nil:
		return r.Remark.Withdraws != nil && r.Remark.Withdraws.needsRules5()
	case r.InquiryRequest != nil:
		subject, _ := r.InquiryRequest.Subject()
		return subject != nil && subject.needsRules5()
	}
	return false
}
