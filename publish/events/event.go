// Package events joins verdicts into the events that people ask about, and counts them. A barrage with its impacts is
// one event, and so is a drone's crossing with its strike.
//
// An event is a reading aid: only its verdicts are signed. An event accuses a party only if one of its verdicts does.
// If only time and place link a verdict to its event, the link is marked as likely.
//
// # Joining
//
// The rounds of a barrage come from within about 700 m, without a pause of over five minutes. Two barrages share a
// weapon, and are joined, if each has a round within 300 m and five minutes of the other's, and their centres are
// within 1.4 km. Impacts join a barrage if their distance and time of flight fit no other.
//
// # Harm
//
// A barrage and its impacts count their victims once. If the barrage forms several events, for example because its
// first rounds were permitted, each keeps the toll reported under it, provided that those add up to the barrage's.
// Otherwise the whole toll stands with the event under which the most nations reported. Impacts that fit several guns
// have a toll of their own, so victims who are reported both there and under a gun can count twice, or stay
// unconfirmed.
//
// A correction changes who is accused, and can split an event. Tolls are therefore counted over the events as they were
// before any correction, and each keeps its place and its day.
//
// An inquiry into an area that finds no breach shares its toll with the next such inquiry within 1 km and a day. The
// events of a dispersed battery share a toll if each gun fires within 700 m and a minute of another.
//
// # Lower bounds
//
// An event is too dense if such fire was within about 30 km, in a quarter-hour that the event or the five minutes
// around it touch. A period is too dense if any fire in it was, and pending if judging lags by over five minutes. A sum
// is a lower bound if one of its events is. A node remembers dense fire for two to three days, and then relies on the
// day's coverage, which marks all of that day's events nearby. Under rules 0 and 1, and in an accord's last two days,
// no coverage reports dense fire, and the mark is lost.
//
// # Stored pages
//
// The pages in stored case folders verify only if their events are computed as at export. Case format 4 depends on
// JoinAsReleased, format 5 on JoinForFormat5, and format 6 on JoinForFormat6. The last two also depend on Measure and
// the order of gravity. A change to their results must therefore keep the old computation for those formats
// (publish/briefing).
package events

import (
	"slices"

	"truceline/publish/standing"
	"truceline/treaty"
)

// Judged is a verdict together with facts about it that come from other entries of the log. ID and Verdict are
// required.
type Judged struct {
	ID      treaty.Hash     `json:"id"`
	Verdict *treaty.Verdict `json:"verdict"`
	// Accord is the fingerprint of the accord whose log holds the verdict. It is set only if that is not the accord
	// being read.
	Accord treaty.Hash `json:"accord,omitzero"`
	// Harm is the harm that nations have reported for the act that the verdict concerns.
	Harm *treaty.HarmCount `json:"harm,omitempty"`
	// UncertaintyM is the radius of the position's 95 % region in metres, or 0 if it is unknown.
	UncertaintyM uint32 `json:"uncertainty_m,omitempty"`
	// Reports holds the nations' statements from which the figures in Harm were computed. An event normally computes
	// its harm from these statements. If no verdict of the event has Reports, the event adds up the verdicts' Harm
	// instead.
	Reports *Reports `json:"-"`
	// YieldsTo is set for an INCONCLUSIVE verdict that does not count because an earlier verdict on the same act
	// remains valid. It is the id of that earlier verdict (see standing.Status).
	YieldsTo treaty.Hash `json:"-"`
	// Unsourced is true for a breach by inquiry that has too few sources left, because exhibits were retracted.
	Unsourced bool `json:"unsourced,omitempty"`
}

// Status is the category in which an event is counted.
type Status string

// The statuses.
const (
	Breach    Status = "breach"
	NoBreach  Status = "no_breach"
	Undecided Status = "undecided"
	// Crossing is a flight over the line that accuses no party. The object may have been returning home.
	Crossing    Status = "crossing"
	Impact      Status = "impact"      // shells landed, and no single firing position fits them
	Unconfirmed Status = "unconfirmed" // an incident that the other nations could not confirm
	Withdrawn   Status = "withdrawn"
	// Incursion is an incursion for which no party is named.
	Incursion Status = "incursion"
)

// Statuses lists all statuses.
var Statuses = []Status{Breach, NoBreach, Undecided, Crossing, Impact, Unconfirmed, Withdrawn, Incursion}

// Role is the part of an event that a verdict concerns.
type Role string

// The roles.
const (
	RoleFire     Role = "fire"
	RoleImpact   Role = "impact"
	RoleCrossing Role = "crossing"
	RoleStrike   Role = "strike"
	RoleOther    Role = "other" // such as a vehicle, a blast of unknown cause, or an inquiry into an area

	RoleIncursion    Role = "incursion"
	RoleOccupation   Role = "occupation"
	RoleInterference Role = "interference"
)

// Outside is the origin of a flight from the sea or a third state.
const Outside treaty.Party = "outside"

// Member is one of an event's verdicts. A superseded verdict is not a Member of its own: its id appears in the Replaces
// list of the verdict that took its place.
type Member struct {
	Judged
	Role Role `json:"role"`
	// Likely is true if only time and place link the verdict to the event. The event's accusation then does not cover
	// this verdict.
	Likely bool `json:"likely,omitempty"`
	// Replaces lists the other verdicts on the same act, which no longer count.
	Replaces []treaty.Hash `json:"replaces,omitempty"`

	first  Judged          // the first verdict on the act
	sensed *treaty.Verdict // the last verdict on the act that rests on sensors, or nil
	// earlier holds the verdicts that this one supersedes, oldest first.
	earlier []standing.Entry
	// original is the act as it was judged before its accusation changed, or nil if that is this verdict.
	original *Member
	// doubtedShot is true if the sensors found a shot, and an inquiry has not confirmed its party.
	doubtedShot bool
	// repeatsHarm is true if another verdict of the occurrence may have reports of the same victims (see linkAreas).
	repeatsHarm bool
	// released is true if the verdict is counted as in the case pages of formats 4 and 5.
	released bool
	// upToFormat6 is true if the verdict is counted for a case page of format 6 or earlier.
	upToFormat6 bool
}

// Event is a group of verdicts about one barrage, flight or other act.
type Event struct {
	// ID is the id of the event's first verdict, even if that verdict is superseded.
	ID     treaty.Hash `json:"id"`
	Status Status      `json:"status"`
	// Lead is the verdict that gives the event its status, party, basis, class and position.
	Lead     treaty.Hash       `json:"lead"`
	Party    treaty.Party      `json:"party,omitempty"` // set if and only if the event is a breach
	Basis    treaty.Basis      `json:"basis"`
	Class    treaty.EventClass `json:"class"`
	Position treaty.Position   `json:"position"`
	// Origin is the party from whose ground the fire or flight came, according to the event's main verdict (see
	// [OriginOf]). It is not an accusation.
	Origin treaty.Party `json:"origin,omitempty"`
	// Time and Last are the times of the first and last act. An event belongs to the period that contains Time.
	Time treaty.Time `json:"time"`
	Last treaty.Time `json:"last"`
	// From is the firing position or the crossing, and Hit the impact or strike. Each is nil if it is unknown.
	From *End `json:"from,omitempty"`
	Hit  *End `json:"hit,omitempty"`
	// Size counts the event's rounds, strikes and other acts. It includes only the verdicts with the same outcome as
	// the main verdict (Lead). Nodes of version 1.1 leave it zero.
	Size Size `json:"size"`
	// Harm is nil unless a nation has reported harm. One of a barrage's events may have all its harm.
	Harm *Harm `json:"harm,omitempty"`
	// HarmAt is the place of Harm. A correction does not move it, so it may be the Hit of one of OtherParts.
	HarmAt *treaty.Position `json:"harm_position,omitempty"`
	// Corrections are those of the event's whole occurrence. A correction can split an event, and a reader of the
	// accusation may return to any of the parts.
	Corrections []Correction `json:"corrections,omitempty"`
	// OtherParts holds the main verdicts of the other events of a corrected occurrence.
	OtherParts []treaty.Hash `json:"other_parts,omitempty"`
	// Members holds the event's verdicts, ordered by the time of their acts.
	Members []Member `json:"verdicts"`

	// Background holds what readers need beyond the API's keys. A stored event has only exported fields.
	Background Background `json:"-" cbor:"background"`

	released bool      // see Member
	reported []*Member // the verdicts whose reports count in Harm
}

// Background holds what Join has found about an event in verdicts that need not be its members.
type Background struct {
	// Former holds the predecessors of the main verdict, and Fallen the breaches behind Event.Corrections. Readers may
	// know the event by either.
	Former []*treaty.Verdict `cbor:"1,keyasint,omitempty"`
	Fallen []*treaty.Verdict `cbor:"4,keyasint,omitempty"`
	// Harm is the event's harm with its range, nations and sources, or nil if no harm reports count in this event.
	// Reported is the first verdict whose reports do.
	Harm     *treaty.HarmCount `cbor:"2,keyasint,omitempty"`
	Reported standing.Entry    `cbor:"3,keyasint,omitzero"`
	// HarmAtOrigin is true if no impact is known, so that Event.HarmAt is only the place where the act began.
	HarmAtOrigin bool `cbor:"5,keyasint,omitempty"`
}

// End is the place at which an event began or ended.
type End struct {
	Position treaty.Position `json:"position"`
	Verdicts int             `json:"verdicts"`
	// Verdict is the id of the verdict that gives the position.
	Verdict treaty.Hash `json:"verdict,omitzero"`
	// Likely is true if this place is linked to the event's main verdict only by closeness in time and space, and not
	// by any signed verdict.
	Likely bool `json:"likely,omitempty"`
}

// LeadVerdict returns the verdict with the id e.Lead.
func (e *Event) LeadVerdict() *treaty.Verdict { return e.Member(e.Lead).Verdict }

// Member returns the event's verdict with the given id or, if that verdict is superseded, the verdict that replaces it.
// It returns nil if the event has neither.
func (e *Event) Member(id treaty.Hash) *Member {
	for i := range e.Members {
		if m := &e.Members[i]; m.ID == id || slices.Contains(m.Replaces, id) {
			return m
		}
	}
	return nil
}

// Breaches returns the number of the event's verdicts that are a BREACH. Triggers count such verdicts, not events.
func (e *Event) Breaches() (n int) {
	for i := range e.Members {
		if e.Members[i].Verdict.Outcome == treaty.Breach {
			n++
		}
	}
	return n
}

// OriginOf returns the party from whose ground a flight, an incursion or proven fire came. It returns [Outside] for the
// sea or a third state, and "" if the origin is unknown. Fire that is judged INCONCLUSIVE has no origin, because the
// sound may have been an impact on the victim's ground and not a shot.
func OriginOf(v *treaty.Verdict) treaty.Party {
	switch f := v.Flight; {
	case v.Withdrawn:
	case v.Incursion != nil:
		return v.Incursion.CameFrom
	case f != nil && f.CameFrom == "" && f.Towards != "":
		return Outside
	case f != nil:
		return f.CameFrom
	case v.Basis == treaty.BasisMeasured && roleOf(v) == RoleFire:
		return v.Party
	}
	return ""
}

// ClassOf returns the class by which readers know a verdict's act. The strike of a tracked munition is signed as an
// IMPACT, but is named after the munition.
func ClassOf(v *treaty.Verdict) treaty.EventClass {
	if v.Class == treaty.ClassImpact && v.Flight != nil && v.Flight.Kind.IsMunition() {
		return v.Flight.Kind.Class()
	}
	return v.Class
}

func (m *Member) class() treaty.EventClass {
	if m.released || m.sensed == nil || m.sensed.Class != m.Verdict.Class {
		return m.Verdict.Class
	}
	return ClassOf(m.sensed)
}

func roleOf(v *treaty.Verdict) Role {
	switch {
	case GroundRole(v) != "":
		return GroundRole(v)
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

// StatusOf returns the status of an event that consists of one verdict.
func StatusOf(v *treaty.Verdict) Status {
	return (&Member{Judged: Judged{Verdict: v}, Role: roleOf(v)}).status()
}

// status returns the status of an event whose main verdict (Event.Lead) is m.
func (m *Member) status() Status {
	switch v := m.Verdict; {
	case v.Withdrawn:
		return Withdrawn
	case v.Outcome == treaty.Breach:
		return Breach
	case v.Outcome == treaty.NoBreach:
		return NoBreach
	case v.Incursion != nil:
		return Incursion
	case isUnconfirmed(v):
		return Unconfirmed
	case m.Role == RoleImpact:
		return Impact
	case m.Role == RoleCrossing:
		return Crossing
	}
	return Undecided
}

// isUnconfirmed reports whether v is INCONCLUSIVE because no nation attested the incident, or because the nations could
// not confirm that anything happened. The second case requires that fewer than a third of the nations dissented with a
// finding. Otherwise at least one honest nation saw something, and the event counts as [Undecided] instead.
func isUnconfirmed(v *treaty.Verdict) bool {
	attested := len(v.Attesters) + len(v.Dissents)
	notFound := slices.Contains(v.Reasons, treaty.ReasonNotConfirmed) && 3*len(v.Dissents) < attested+len(v.Missing)
	return v.Outcome == treaty.Inconclusive && (notFound || attested == 0 && len(v.Missing) > 0)
}
