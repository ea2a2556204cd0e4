package match

import (
	"cmp"
	"slices"

	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/treaty"
)

// compare returns what one act of an event, at the alleged time and near the alleged place, means for an allegation.
func (m *Matcher) compare(a *Allegation, place treaty.Position, e *events.Event, act *events.Member) (Result, Caveat) {
	v, kind := act.Verdict, report.EventKind(e)
	if e.GroundRole() != "" {
		kind = "other"
	}
	sameKind := len(a.Kinds) == 0 || slices.Contains(a.Kinds, kind) || hasUnknownWeapon(e, kind)
	hit, accused := m.isHit(e, act), cmp.Or(a.Accused, e.Party)
	switch {
	case !sameKind && !hit:
		return NotFound, ""
	case !m.corroborated(v):
		return NotFound, Unconfirmed
	case e.Status != events.Breach:
		if !sameKind {
			return Undecided, OtherWeapon
		}
		return Undecided, ""
	case !hit && accused != e.Party, hit && m.isAcrossTheLine(place, v):
		return NotFound, OtherFire
	case !m.isAttack(e.LeadVerdict()) && (!hit || v.Party != ""):
		return Undecided, NoAttack
	case !hit && act.Role == events.RoleOther && v.Basis == treaty.BasisInquiry:
		return Undecided, ""
	case !hit:
		return FiredFrom, WeaponOnly
	case !sameKind && accused == e.Party:
		return Undecided, OtherWeapon
	}
	switch proven := v.Party != "" && v.Basis != treaty.BasisPresumed; {
	case accused != e.Party && proven:
		return OtherParty, ""
	case accused != e.Party:
		return ProbablyOther, ""
	case proven:
		return Confirmed, ""
	case v.Party != "":
		return Presumed, ""
	}
	return Probable, ""
}

// isHit reports whether an act of an event locates a place that was hit.
func (m *Matcher) isHit(e *events.Event, act *events.Member) bool {
	if v := act.Verdict; act.Role == events.RoleOther && e.Status == events.Breach {
		// On the accused party's own ground, an inquiry into rounds may have located the craters or the weapon.
		return m.isAttack(v) && (e.Size.Strikes > 0 || m.holder(v.Position, v.Time) != v.Party)
	}
	return act.Role == events.RoleImpact || act.Role == events.RoleStrike
}

// isAcrossTheLine reports whether the line runs between a place and a verdict's act. A party that shells the other side
// has not hit its own village beside the line.
func (m *Matcher) isAcrossTheLine(place treaty.Position, v *treaty.Verdict) bool {
	here, there := m.holder(place, v.Time), m.holder(v.Position, v.Time)
	return here != "" && there != "" && here != there
}

// hasUnknownWeapon reports whether an event of the given kind may be of any weapon.
func hasUnknownWeapon(e *events.Event, kind string) bool {
	moves := e.Class == treaty.ClassVehicle || e.Class == treaty.ClassPerson || e.GroundRole() != ""
	return kind == "other" && !moves || e.IsBlast() && kind != "small_arms"
}

// isAttack reports whether a verdict is a breach by fire or by a strike, as opposed to a movement or a flight.
func (m *Matcher) isAttack(v *treaty.Verdict) bool {
	clauses := m.net.Accord.Clauses
	i := slices.IndexFunc(clauses, func(c treaty.Clause) bool { return c.ID == v.Clause })
	switch {
	case v.Outcome != treaty.Breach || i < 0:
		return false
	case clauses[i].Act == treaty.ActPresence: // microphones detect a forbidden weapon only if it fires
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
