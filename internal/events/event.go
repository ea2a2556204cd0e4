// Package events joins verdicts into the events that people ask about, and counts them. A barrage with its impacts is
// one event, and so is a drone's crossing with its strike.
//
// An event is a reading aid: only its verdicts are signed. It accuses a party only if one of its verdicts does, and it
// marks each link that no verdict states as likely.
//
// Exported case folders verify only with the same events: a change of a result must leave JoinAsReleased as it is.
package events

import (
	"slices"

	"truceline/treaty"
)

// Judged is a verdict with the facts about it that only the log knows. ID and Verdict are required.
type Judged struct {
	ID      treaty.Hash     `json:"id"`
	Verdict *treaty.Verdict `json:"verdict"`
	// Accord is set if the verdict is in the log of another accord than the reader's.
	Accord treaty.Hash `json:"accord,omitzero"`
	// Harm is the harm that nations have reported for the verdict's case.
	Harm *treaty.HarmCount `json:"harm,omitempty"`
	// UncertaintyM is the radius of the position's 95 % region in metres, or 0 if it is unknown.
	UncertaintyM uint32 `json:"uncertainty_m,omitempty"`
	// Reports holds the nations' statements from which Harm was counted. If it is nil, an event adds up the Harm of its
	// verdicts.
	Reports *Reports `json:"-"`
	// YieldsTo is the earlier verdict that stands in place of this INCONCLUSIVE one (see standing.Status).
	YieldsTo treaty.Hash `json:"-"`
}

// Status is the category in which an event is counted.
type Status string

// The statuses.
const (
	Breach      Status = "breach"
	NoBreach    Status = "no_breach"
	Undecided   Status = "undecided"
	Crossing    Status = "crossing"    // a flight over the line that accuses no party, and may be a return
	Impact      Status = "impact"      // shells landed, and no single firing position fits them
	Unconfirmed Status = "unconfirmed" // a proposal that the other nations could not confirm
	Withdrawn   Status = "withdrawn"
)

// Statuses lists all statuses.
var Statuses = []Status{Breach, NoBreach, Undecided, Crossing, Impact, Unconfirmed, Withdrawn}

// Role is the part of an event that a verdict concerns.
type Role string

// The roles.
const (
	RoleFire     Role = "fire"
	RoleImpact   Role = "impact"
	RoleCrossing Role = "crossing"
	RoleStrike   Role = "strike"
	RoleOther    Role = "other" // such as a vehicle, a blast of unknown cause, or an inquiry into an area
)

// Outside is the origin of a flight from the sea or a third state.
const Outside treaty.Party = "outside"

// Member is a standing verdict of an event.
type Member struct {
	Judged
	Role Role `json:"role"`
	// Likely is true if only time and place link the verdict to the event. The event's accusation does not cover it.
	Likely bool `json:"likely,omitempty"`
	// Replaces lists the other verdicts on the same act, which do not stand.
	Replaces []treaty.Hash `json:"replaces,omitempty"`

	first  Judged          // the first verdict on the act
	sensed *treaty.Verdict // the last verdict on the act that rests on sensors, or nil
}

// Event is a group of verdicts about one occurrence.
type Event struct {
	// ID is the id of the event's first verdict, even if that is superseded.
	ID     treaty.Hash `json:"id"`
	Status Status      `json:"status"`
	// Lead is the verdict that gives the event its status, party, basis, class and position.
	Lead     treaty.Hash       `json:"lead"`
	Party    treaty.Party      `json:"party,omitempty"` // set exactly for a breach
	Basis    treaty.Basis      `json:"basis"`
	Class    treaty.EventClass `json:"class"`
	Position treaty.Position   `json:"position"`
	// Origin is the result of OriginOf for the lead verdict. It is not an accusation.
	Origin treaty.Party `json:"origin,omitempty"`
	// Time and Last are the times of the first and last act. An event belongs to the period that contains Time.
	Time treaty.Time `json:"time"`
	Last treaty.Time `json:"last"`
	// From is the firing position or the crossing, and Hit the impact or strike. Each is nil if it is unknown.
	From *End `json:"from,omitempty"`
	Hit  *End `json:"hit,omitempty"`
	// Size counts the acts that share the lead's outcome. It is zero in the answers of version 1.1.
	Size Size `json:"size"`
	// Harm is nil unless a nation has reported harm.
	Harm *Harm `json:"harm,omitempty"`
	// Members are in the order of their acts.
	Members []Member `json:"verdicts"`
}

// End is the place at which an event began or ended.
type End struct {
	Position treaty.Position `json:"position"`
	Verdicts int             `json:"verdicts"`
	// Verdict is the member that gives the position.
	Verdict treaty.Hash `json:"verdict,omitzero"`
	// Likely is true if only time and place link this end to the lead.
	Likely bool `json:"likely,omitempty"`
}

// LeadVerdict returns the verdict with the id e.Lead.
func (e *Event) LeadVerdict() *treaty.Verdict { return e.Member(e.Lead).Verdict }

// Member returns the member that has or replaces the verdict with an id, or nil.
func (e *Event) Member(id treaty.Hash) *Member {
	for i := range e.Members {
		if m := &e.Members[i]; m.ID == id || slices.Contains(m.Replaces, id) {
			return m
		}
	}
	return nil
}

// Breaches returns the number of the event's verdicts that are a BREACH. Triggers count these, not events.
func (e *Event) Breaches() (n int) {
	for i := range e.Members {
		if e.Members[i].Verdict.Outcome == treaty.Breach {
			n++
		}
	}
	return n
}

// OriginOf returns the party from whose ground a flight or proven fire came, or Outside, or "" if that is unknown.
// Undecided fire has no origin, since it may be an impact on the victim's ground.
func OriginOf(v *treaty.Verdict) treaty.Party {
	switch f := v.Flight; {
	case v.Withdrawn:
	case f != nil && f.CameFrom == "" && f.Towards != "":
		return Outside
	case f != nil:
		return f.CameFrom
	case v.Basis == treaty.BasisMeasured && roleOf(v) == RoleFire:
		return v.Party
	}
	return ""
}

func roleOf(v *treaty.Verdict) Role {
	switch {
	case v.Flight != nil && v.Flight.Act == treaty.ActPassage:
		return RoleCrossing
	case v.Flight != nil:
		return RoleStrike
	}
	switch v.Class {
	case treaty.ClassDroneStrike:
		return RoleStrike
	case treaty.ClassImpact:
		return RoleImpact
	case treaty.ClassArtillery, treaty.ClassMortar, treaty.ClassRocketArtillery, treaty.ClassTank, treaty.ClassMissile,
		treaty.ClassSmallArms, treaty.ClassLaunch, treaty.ClassShot, treaty.ClassBurst:
		return RoleFire
	}
	return RoleOther
}

// status returns the status of an event whose lead verdict is m.
func (m *Member) status() Status {
	switch v := m.Verdict; {
	case v.Withdrawn:
		return Withdrawn
	case v.Outcome == treaty.Breach:
		return Breach
	case v.Outcome == treaty.NoBreach:
		return NoBreach
	case isUnconfirmed(v):
		return Unconfirmed
	case m.Role == RoleImpact:
		return Impact
	case m.Role == RoleCrossing:
		return Crossing
	}
	return Undecided
}

// isUnconfirmed reports whether no nation attested an incident, or the honest nations found nothing there. If a third
// of the nations reached a finding, at least one of them is honest, and the incident is undecided instead.
func isUnconfirmed(v *treaty.Verdict) bool {
	attested := len(v.Attesters) + len(v.Dissents)
	notFound := slices.Contains(v.Reasons, treaty.ReasonNotConfirmed) && 3*len(v.Dissents) < attested+len(v.Missing)
	return v.Outcome == treaty.Inconclusive && (notFound || attested == 0 && len(v.Missing) > 0)
}
