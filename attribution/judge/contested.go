package judge

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/treaty"
)

// An impact may be a shot's if it follows within longestRoundFlight, and within longestRoundRangeM.
const longestRoundFlight, longestRoundRangeM = time.Minute, 30_000

// intrudersStay is how long after its last growth any counted incursion may account for a breach.
const intrudersStay = 24 * time.Hour

// IsContested reports whether the breach `a` accuses an invaded party of an act on contested ground.
//
// The rules let only a grave incursion protect guns. But any group may have brought a mortar, and fire it at its own
// side to frame the defender. So every count protects against that, until the group returns or officers decide. A party
// cannot produce a count on its own ground alone.
func IsContested(contests treaty.Contests, a *treaty.Assessment) bool {
	isNear := func(c treaty.Contest) bool {
		age := a.Time.Sub(c.Incursion.CountedAt)
		c.Incursion = treaty.Incursion{CameFrom: c.Incursion.CameFrom} // without numbers, the reach is the narrow one
		return c.Invaded == a.Party && c.ClosedAt == 0 && age <= intrudersStay && c.Contains(a.Time, a.Position)
	}
	return contests.Protect(a.Party, a.Class, a.Time, a.Position) ||
		mayBeIntruders(a) && slices.ContainsFunc(contests, isNear)
}

// mayBeIntruders reports whether a small group may have committed a breach: the fire of a weapon that may be a mortar
// or lighter, or the presence of a gun that patrols report. Patrols cannot report markings.
func mayBeIntruders(a *treaty.Assessment) bool {
	switch a.Class {
	case treaty.ClassSmallArms, treaty.ClassMortar, treaty.ClassLaunch, treaty.ClassUndetermined:
		return a.Flight == nil
	case treaty.ClassArtillery, treaty.ClassRocketArtillery, treaty.ClassMissile:
		return a.Flight == nil && !slices.ContainsFunc(a.Modalities, sensesFire)
	}
	return false
}

// sensesFire reports whether a kind of sensor detects a gun only when it fires.
func sensesFire(m treaty.Modality) bool {
	return m == treaty.ModalityAcoustic || m == treaty.ModalityWeaponRadar || m == treaty.ModalityRadar
}

// spareDefender makes a BREACH INCONCLUSIVE if it accuses an invaded party of an act on contested ground, or of fire
// into it. If the tally can restore the BREACH later, spareDefender only adds the reason for which it is set aside.
func (j *Judge) spareDefender(r Result, e *event.Event, facts *treaty.LedgerFacts, c *Context) Result {
	a := &r.Assessment
	if a.Finding != treaty.Breach || len(facts.Contested) == 0 {
		return r
	}
	protect := func(contests treaty.Contests) bool {
		return IsContested(contests, a) || j.firesInto(contests, a, e, c)
	}
	if !protect(facts.Contested) {
		return r
	}
	a.Reasons = append(a.Reasons, j.accord.Policy.NearestReason(treaty.ReasonContestedGround))
	slices.Sort(a.Reasons)
	a.Reasons = slices.Compact(a.Reasons)
	if protect(facts.Contested.Irreversible()) {
		a.Finding, a.Party, a.Clause, a.Confidence = treaty.Inconclusive, "", "", treaty.ConfidenceLow
		a.Likelihood, r.AwaitsLanding = 0, false
	}
	return r
}

// firesInto reports whether the accused party's shot e may have landed on its own contested ground.
func (j *Judge) firesInto(contests treaty.Contests, a *treaty.Assessment, e *event.Event, c *Context) bool {
	hits := func(t treaty.Time, p treaty.Position) bool {
		if !contests.Protect(a.Party, treaty.ClassExplosion, t, p) {
			return false
		}
		frame := ground.NewFrame(p)
		return j.atlas.At(&frame, t).Here().Odds[1-j.accord.Party(a.Party)] < j.accord.Policy.MinFactor.Float()
	}
	switch {
	case e.Act != 0 || a.Flight != nil:
		return false
	case e.Landing != nil:
		return hits(e.Landing.Time, e.Landing.Position)
	}
	events := c.Events
	if c.whole != nil {
		events = slices.Concat(events, c.whole.Events)
	}
	return slices.ContainsFunc(events, func(o event.Event) bool {
		return o.Impact && o.Time > a.Time && o.Time.Sub(a.Time) <= longestRoundFlight &&
			groundDistanceM(a.Position, o.Position) <= longestRoundRangeM && hits(o.Time, o.Position)
	})
}
