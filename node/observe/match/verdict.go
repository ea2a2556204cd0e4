package match

import (
	"slices"

	"truceline/internal/events"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// isImpact reports whether a verdict locates a place that was or may have been hit.
func (m *Matcher) isImpact(v *treaty.Verdict) bool {
	switch {
	case events.GroundRole(v) != "":
		return false
	case v.Basis == treaty.BasisInquiry && v.Outcome != treaty.Breach:
		return true
	// The verdict of an inquiry has the class of the weapon, even if its position is that of the craters. Treat the
	// position as an impact unless it lies on the accused party's ground.
	case v.Basis == treaty.BasisInquiry:
		return m.isAttack(v) && m.holder(v.Position, v.Time) != v.Party
	case v.Flight != nil:
		return v.Flight.Act == treaty.ActStrike
	case v.Class == treaty.ClassExplosion, v.Class == treaty.ClassUndetermined:
		// a BREACH of these classes locates fire from the accused party's own ground, not an impact
		return v.Outcome != treaty.Breach
	}
	return v.Class == treaty.ClassImpact || v.Class == treaty.ClassDroneStrike
}

// kindOf returns a verdict's kind of weapon. A missile's strike has the class IMPACT, so it is recognized by the
// verdict's Flight instead.
func kindOf(v *treaty.Verdict) string {
	if events.IsAttack(v) { // its class may be TANK, but it is not fire
		return report.KindOf(treaty.ClassVehicle)
	}
	if v.Flight != nil && v.Flight.Kind.IsMunition() {
		return report.KindOf(treaty.ClassMissile)
	}
	return report.KindOf(v.Class)
}

// hasUnknownWeapon reports whether an event may be of any weapon.
func hasUnknownWeapon(v *treaty.Verdict) bool {
	return kindOf(v) == "other" && v.Class != treaty.ClassVehicle && v.Class != treaty.ClassPerson &&
		!events.IsAttack(v)
}

// isAttack reports whether a verdict is a breach by fire or by a strike, as opposed to a movement or a flight.
func (m *Matcher) isAttack(v *treaty.Verdict) bool {
	clauses := m.net.Accord.Clauses
	i := slices.IndexFunc(clauses, func(c treaty.Clause) bool { return c.ID == v.Clause })
	if v.Outcome != treaty.Breach || i < 0 {
		return false
	}
	// If the clause forbids a weapon's presence in a zone, the breach is an attack only if microphones detected the
	// weapon, which means that it fired.
	if clauses[i].Act == treaty.ActPresence {
		return slices.Contains(v.Modalities, treaty.ModalityAcoustic)
	}
	return clauses[i].Act == treaty.ActFire || clauses[i].Act == treaty.ActStrike
}

// corroborated reports whether more than one nation confirmed an event. The existence of a verdict does not show this,
// because even an invented incident gets a verdict.
func (m *Matcher) corroborated(v *treaty.Verdict) bool {
	if v.Outcome != treaty.Inconclusive || len(v.Dissents) > m.net.F {
		return true
	}
	// A verdict lists a reason only if f+1 nations gave it. With fewer than 2f+1 attestations, even a reason that most
	// of the attesting nations gave may be missing, so the absence of the two reasons below proves nothing.
	return len(v.Attesters)+len(v.Dissents) > 2*m.net.F &&
		!slices.Contains(v.Reasons, treaty.ReasonNotConfirmed) && !slices.Contains(v.Reasons, treaty.ReasonSingleNation)
}

// actor returns the accused party of a breach. For a gun whose verdict names no party, it returns the side on which the
// gun stood, if that is clear. Otherwise it returns "".
func (m *Matcher) actor(v *treaty.Verdict) treaty.Party {
	isGun := rangeKm[v.Class] > 0 && !m.isImpact(v)
	unclear := v.Incursion != nil || slices.Contains(v.Reasons, treaty.ReasonCloseToLine) ||
		slices.Contains(v.Reasons, treaty.ReasonContestedGround)
	if v.Party == "" && isGun && !unclear {
		return m.holder(v.Position, v.Time)
	}
	return v.Party
}

func (m *Matcher) caveat(v *treaty.Verdict) Caveat {
	switch {
	case v.Outcome != treaty.Breach || m.isImpact(v):
		return ""
	case m.isAttack(v):
		return WeaponOnly
	}
	return NoAttack
}
