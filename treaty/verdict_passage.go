package treaty

import (
	"slices"
	"time"
)

// Passage summarizes an earlier flight over the line, for use in later assessments.
type Passage struct {
	Time     Time       `cbor:"1,keyasint"`
	Position Position   `cbor:"2,keyasint"`
	Kind     FlightKind `cbor:"3,keyasint"`
	CameFrom Party      `cbor:"4,keyasint,omitempty"`
	Towards  Party      `cbor:"5,keyasint,omitempty"`
	// Verdict is the id of the verdict on the passage, or zero if a search found the passage and it has no verdict.
	Verdict Hash `cbor:"6,keyasint,omitzero"`
	// Breach is true if the verdict is a BREACH by the party in CameFrom, and has not been superseded.
	Breach bool `cbor:"7,keyasint,omitempty"`
	// Strike is the id of the verdict on the blast in which the flight ended, or zero.
	Strike Hash `cbor:"8,keyasint,omitzero"`
	// StruckAt is the time of the blast in which the flight ended.
	StruckAt Time `cbor:"9,keyasint,omitempty"`
}

// Passages is a list of passages, in the order of their verdicts.
type Passages []Passage

// With returns the list of passages, updated with the new verdict v, which has the given id. It may modify ps.
func (ps Passages) With(id Hash, v *Verdict) Passages {
	f, amended := v.Flight, ps.Index(v.Amends)
	switch {
	case f != nil && f.Act == ActPassage:
		p := Passage{
			Time: v.Time, Position: v.Position, Kind: f.Kind, CameFrom: f.CameFrom, Towards: f.Towards, Verdict: id,
			Breach: v.Outcome == Breach && v.Party == f.CameFrom,
		}
		if amended < 0 {
			return append(ps, p)
		}
		p.Strike, p.StruckAt = ps[amended].Strike, ps[amended].StruckAt
		ps[amended] = p
	case amended >= 0: // v withdraws the verdict on a passage
		ps[amended].Verdict, ps[amended].Breach = id, false
	case f != nil:
		if i := ps.Index(f.Passage); i >= 0 && (ps[i].Strike.IsZero() || ps[i].Strike == v.Amends) {
			ps[i].Strike, ps[i].StruckAt = id, v.Time
		}
	}
	return ps
}

// Index returns the index of the passage whose verdict has the given id, or -1.
func (ps Passages) Index(verdict Hash) int {
	if verdict.IsZero() {
		return -1
	}
	return slices.IndexFunc(ps, func(p Passage) bool { return p.Verdict == verdict })
}

// LongestFlight is how long after its passage a missile or a glide bomb may still strike.
const LongestFlight = 2 * time.Hour

// Endurance returns how long after its passage an object of kind k may still be flying.
func (a *Accord) Endurance(k FlightKind) (d time.Duration) {
	if k.MayBe(FlightMissile) || k.MayBe(FlightGlideBomb) {
		d = LongestFlight
	}
	for _, l := range a.ReturnLimits(k) {
		d = max(d, l.OpenFor())
	}
	return d
}
