package events

import (
	"slices"

	"truceline/publish/barrage"
	"truceline/treaty"
)

// An incursion, an occupation or interference with sensors is an event of its own. It is one act, whatever weapon its
// verdict names.

// GroundRole returns RoleOccupation, RoleInterference or RoleIncursion for a verdict on such an act, or else "".
func GroundRole(v *treaty.Verdict) Role {
	switch {
	case v.Occupation != nil:
		return RoleOccupation
	case v.Interference:
		return RoleInterference
	case v.Incursion != nil:
		return RoleIncursion
	}
	return ""
}

// GroundRoles lists the results of GroundRole, the gravest first.
var GroundRoles = []Role{RoleOccupation, RoleIncursion, RoleInterference}

// GroundRole is like the function GroundRole, but keeps the role of an act that was withdrawn or cleared.
func (e *Event) GroundRole() Role {
	if m := e.Member(e.Lead); m != nil && m.isGround() {
		return m.Role
	}
	return ""
}

func (m *Member) isGround() bool { return slices.Contains(GroundRoles, m.Role) }

// IsAttack reports whether a verdict states an incursion or an occupation, and does not clear it.
func IsAttack(v *treaty.Verdict) bool {
	return (v.Incursion != nil || v.Occupation != nil) && v.Outcome != treaty.NoBreach
}

// IsGraveAttack reports whether a verdict states an occupation, or an incursion that is major, armoured or a breach.
// Other incursions may be a stray patrol or a herd.
func IsGraveAttack(v *treaty.Verdict) bool { return attackGravity(v)[0] > 0 }

// ByAttack orders verdicts by the gravity of their attacks, the gravest first. All that are not grave are equal.
func ByAttack(a, b *treaty.Verdict) int {
	x, y := attackGravity(a), attackGravity(b)
	return slices.Compare(y[:], x[:])
}

func attackGravity(v *treaty.Verdict) (rankAndSize [2]uint64) {
	switch {
	case !IsAttack(v):
	case v.Occupation != nil:
		return [2]uint64{2, v.Occupation.AreaM2}
	case v.Incursion.Major || isArmoured(v.Incursion) || v.Outcome == treaty.Breach:
		return [2]uint64{1, uint64(v.Incursion.Vehicles)}
	}
	return rankAndSize
}

// isArmoured reports whether an incursion has enough armour to contest more ground than a patrol does.
func isArmoured(in *treaty.Incursion) bool {
	return treaty.Incursion{Armoured: in.Armoured}.ReachM() > treaty.Incursion{}.ReachM()
}

// mergeIncursions keeps one verdict on a column that crossed during a change of accord, and that both accords counted.
// The officers' decision prevails over a count, and otherwise the later verdict.
func mergeIncursions(members []*Member) []*Member {
	var counted []*Member
	absorbed := map[*Member]bool{}
	for _, m := range members {
		if m.sensed == nil || m.sensed.Incursion == nil {
			continue
		}
		i := slices.IndexFunc(counted, m.isSameColumn)
		if i < 0 {
			counted = append(counted, m)
			continue
		}
		prevails := byDecision(m.Judged, counted[i].Judged) > 0
		if m.isDecidedByOfficers() != counted[i].isDecidedByOfficers() {
			prevails = m.isDecidedByOfficers()
		}
		if prevails {
			m, counted[i] = counted[i], m
		}
		counted[i].absorb(m)
		absorbed[m] = true
	}
	return slices.DeleteFunc(members, func(m *Member) bool { return absorbed[m] })
}

func (m *Member) isDecidedByOfficers() bool { return m.Verdict != m.sensed }

// isSameColumn reports whether two accords have counted one incursion. Its limits lie within those of a cluster, so
// that a Day agrees with Join.
func (m *Member) isSameColumn(o *Member) bool {
	const sameCrossingM = 1500
	a, b := m.sensed, o.sensed
	return m.first.Accord != o.first.Accord && a.Incursion.CameFrom == b.Incursion.CameFrom && !contradict(m, o) &&
		a.Time.Sub(b.Time).Abs() <= barrage.Pause && within(a.Position, b.Position, sameCrossingM)
}
