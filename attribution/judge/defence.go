package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// How far from its target air defence may stand, metres.
const gunReach, missileReach = 3000, 20_000

// mayBeMissile is the probability of a rocket motor from which a launch may be that of an interceptor. The sound of a
// howitzer gives up to this much, and where drones fly daily one is nearly always within missileReach.
const mayBeMissile = 0.2

// defence reports whether fire that would be a breach may be the accused party's defence, or an intruder's fire, and
// returns the reason. It takes e+1 nations, so that liars alone excuse nobody.
func (q *inquiry) defence(ev []*event.Evidence, c *outcome, shot *event.Event, e int) (treaty.Reason, bool) {
	j := q.judge
	party := slices.IndexFunc(j.accord.Parties, func(p treaty.PartyInfo) bool { return p.Code == c.party })
	var reason treaty.Reason
	switch {
	case j.movers.Intruders(ev, shot, party) > e:
		reason = treaty.ReasonContestedGround
	case j.movers.AirTargets(q.stillFlying(ev, shot, e), shot, party, reachOf(c)) > e:
		reason = treaty.ReasonAirDefence
	default:
		return 0, false
	}
	// A round that lands beyond the line was aimed at no intruder. Only a shell's landing can be extrapolated: a rocket
	// may be an interceptor, which explodes on its way.
	shell := c.class == treaty.ClassArtillery || c.class == treaty.ClassMortar
	return reason, c.shot.TrackedOverLine(!shell) < e+event.Backing
}

// stillFlying returns ev without false tracks, and without those of what had struck before a shot.
func (q *inquiry) stillFlying(ev []*event.Evidence, shot *event.Event, e int) []*event.Evidence {
	air := q.scene.air
	return air.WithoutStruck(air.WithoutClutter(ev, shot, e), shot.Time, q.docket.Passages)
}

// excuse takes back a breach that defence has doubted. It becomes NO_BREACH if e+2 nations saw the round end at the
// intruder, and every clause that it would break excepts air defence.
func (q *inquiry) excuse(a *treaty.Assessment, c *outcome, shot *event.Event, reason treaty.Reason, e int) {
	c.finding, c.reasons[reason] = treaty.Inconclusive, true
	if reason != treaty.ReasonAirDefence || q.scene.air.Interceptions(shot, q.review.Watch()) < e+event.Backing {
		return
	}
	q.intercepted = true
	if again := q.weigh(c.shot); again.finding == treaty.NoBreach {
		c.finding, c.party, c.clause, a.Likelihood = treaty.NoBreach, "", nil, num.PPM(again.likelihood)
	}
}

// reachOf returns how far away the target of a weapon may be, if it is one of air defence.
func reachOf(c *outcome) float64 {
	// A flash does not show the weapon, so without a sound it may be an interceptor's.
	_, modalities := c.shot.Contributors()
	gun := c.class == treaty.ClassArtillery || c.class == treaty.ClassMortar || c.class == treaty.ClassSmallArms
	if !gun && !slices.Contains(modalities, treaty.ModalityAcoustic) {
		return missileReach
	}
	cls := c.shot.Classes()
	for _, w := range cls.Weapons(false) {
		if w.Class == treaty.ClassRocketArtillery && w.Odds.Float() >= mayBeMissile {
			return missileReach
		}
	}
	return gunReach
}
