package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/weapon"
	"truceline/treaty"
)

// How far from its target air defence may stand, metres.
const gunReach, missileReach = 3000, 20_000

// mayBeMissile is the probability of a rocket motor from which a launch may be that of an interceptor.
const mayBeMissile = 0.01

// defence reports whether fire that would be a breach may be the accused party's defence, or an intruder's fire, and
// returns the reason. It takes e+1 nations, so that liars alone excuse nobody. The rules in force have no reasons of
// their own for this, so it returns the nearest.
func (j *Judge) defence(ev []*event.Evidence, c *outcome, shot *event.Event, e int) (treaty.Reason, bool) {
	party := slices.IndexFunc(j.accord.Parties, func(p treaty.PartyInfo) bool { return p.Code == c.party })
	var reason treaty.Reason
	switch {
	case j.movers.Intruders(ev, shot, party) > e:
		reason = treaty.ReasonOwnerUnknown
	case j.movers.AirTargets(ev, shot, party, reachOf(c.shot.Classes())) > e:
		reason = treaty.ReasonException
	default:
		return 0, false
	}
	// A round that lands beyond the line was aimed at no intruder. Only a shell's landing can be extrapolated: a rocket
	// may be an interceptor, which explodes on its way.
	shell := c.class == treaty.ClassArtillery || c.class == treaty.ClassMortar
	return reason, c.shot.TrackedOverLine(!shell) < e+event.Backing
}

// reachOf returns how far away the target of a weapon may be, if it is one of air defence.
func reachOf(cls weapon.Classes) float64 {
	for _, w := range cls.Weapons(false) {
		if w.Class == treaty.ClassRocketArtillery && w.Odds.Float() >= mayBeMissile {
			return missileReach
		}
	}
	return gunReach
}
