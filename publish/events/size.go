package events

import (
	"cmp"
	"slices"

	"truceline/treaty"
)

// Size counts the acts of events. It is a lower bound: a round that has no verdict is missing, and a salvo may have one
// verdict. A round and its impact are one act, and so are a crossing and its strike.
type Size struct {
	Rounds  int `json:"rounds"`
	Strikes int `json:"strikes"`
	// Blasts counts explosions that are not shown to be fire (see IsBlast). It is zero for a breach.
	Blasts int `json:"blasts"`
	// Other counts all remaining acts, such as crossings and vehicles.
	Other int `json:"other_acts"`
	// AtLeast is set if there is a reason to think that acts are missing. Join leaves it empty (see [Unjudged]).
	AtLeast Shortfall `json:"at_least,omitempty"`
}

// Acts returns the number of acts of any kind.
func (s Size) Acts() int { return s.Rounds + s.Strikes + s.Blasts + s.Other }

// BesideCount returns what a size adds to the number of its events. Without fire, each event is one act.
func (s Size) BesideCount() Size {
	if s.Acts() == s.Other {
		return Size{}
	}
	return s
}

// Plus returns the sum of two sizes.
func (s Size) Plus(t Size) Size {
	return Size{
		s.Rounds + t.Rounds, s.Strikes + t.Strikes, s.Blasts + t.Blasts, s.Other + t.Other, s.AtLeast.Or(t.AtLeast),
	}
}

// IsBlast reports whether a verdict concerns a mere blast: the sensors classified it as a weapon's fire or as an
// impact, but nothing proves that a weapon was fired. A demolition sounds the same, so texts must not state that
// classification as a fact. Any of these proves that a weapon was fired: a breach, a round tracked by radar, an
// observed interception, an inquiry's finding, or a shot that only contested ground keeps from being a breach.
func IsBlast(v *treaty.Verdict) bool {
	return isBlastInFormat6(v) && !slices.Contains(v.Reasons, treaty.ReasonContestedGround)
}

// isBlastInFormat6 is like IsBlast, but includes fire on contested ground, as the case pages up to format 6 do.
func isBlastInFormat6(v *treaty.Verdict) bool {
	if role := roleOf(v); role != RoleFire && role != RoleImpact {
		return false
	}
	cleared := v.Outcome == treaty.NoBreach &&
		(v.Basis == treaty.BasisInquiry || slices.Contains(v.Reasons, treaty.ReasonAirDefence))
	return v.Outcome != treaty.Breach && !cleared && !slices.Contains(v.Modalities, treaty.ModalityWeaponRadar)
}

// IsBlast reports whether no act of the event is shown to be fire.
func (e *Event) IsBlast() bool {
	v := e.LeadVerdict()
	return IsBlast(v) && e.Class == v.Class && e.Size.Rounds == 0 && e.GroundRole() == ""
}

// sizeOf counts the rounds, strikes and other acts of an event. It counts only the verdicts with the same outcome as
// the main verdict, `lead`, so that a party is charged only with the rounds attributed to it. A shot and its impact
// must count as one round, so sizeOf counts each [Role] (fire, impact and so on) separately, and returns the largest
// count.
func sizeOf(members []*Member, lead *Member) (largest Size) {
	for _, role := range rolesByWeight {
		var size Size
		for _, m := range members {
			if m.Role == role && m.Verdict.Outcome == lead.Verdict.Outcome {
				size = size.Plus(m.size())
			}
		}
		if size.Acts() > largest.Acts() {
			largest = size
		}
	}
	return largest
}

func (m *Member) size() Size {
	v := m.Verdict
	munition := v.Class == treaty.ClassMissile || v.Class == treaty.ClassGlideBomb
	switch role := roleOf(v); {
	case m.Role == RoleCrossing || m.isGround():
		return Size{Other: 1}
	case m.Role == RoleStrike || role == RoleStrike:
		return Size{Strikes: 1}
	case IsBlast(v), m.upToFormat6 && isBlastInFormat6(v),
		v.Class == treaty.ClassExplosion && v.Outcome != treaty.Breach:
		return Size{Blasts: 1}
	case munition && m.Role != RoleFire: // an inquiry has located the munition's impact
		return Size{Strikes: 1}
	case role == RoleFire || role == RoleImpact:
		return Size{Rounds: 1}
	}
	return Size{Other: 1}
}

// ByGravity orders events, the gravest first: grave attacks on the ground, then by confirmed dead and injured, then
// breaches before others, then by destroyed buildings and size. It ignores unconfirmed harm, because otherwise a single
// nation could choose the headline.
func ByGravity(a, b *Event) int {
	x, y := a.gravity(), b.gravity()
	return cmp.Or(ByAttack(a.LeadVerdict(), b.LeadVerdict()), slices.Compare(y[:], x[:]), cmp.Compare(b.Time, a.Time),
		treaty.CompareHash(a.ID, b.ID))
}

func (e *Event) gravity() [6]int {
	var toll Toll
	if e.Harm != nil && e.countsHarm() {
		toll = e.Harm.Confirmed
	}
	if e.Status != Breach {
		return [6]int{toll.Killed, toll.Hurt, 0, toll.Buildings}
	}
	return [6]int{toll.Killed, toll.Hurt, 1, toll.Buildings, e.Size.Rounds + e.Size.Strikes, e.Size.Other}
}

// Gravest returns the gravest of some events, or nil if none is a breach or a grave attack, or did confirmed harm.
func Gravest(list []Event) (gravest *Event) {
	for i := range list {
		e := &list[i]
		grave := e.gravity() != [6]int{} || IsGraveAttack(e.LeadVerdict())
		if grave && (gravest == nil || ByGravity(e, gravest) < 0) {
			gravest = e
		}
	}
	return gravest
}
