package judge

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/flight"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A blast that breaks a clause whichever nations are left out may still be air defence, an intruder's fire, or a
// demolition that all classifiers mistake for a gun. Leaving nations out does not remove an error that they all share.
// The rules below guard against such errors, and the first that applies decides. A target is a flying object at which
// the shot may have been aimed.
//
//	1  Two honest nations tracked the projectile over the line, or one tracked it to an impact that microphones heard
//	   (trackedround.go): BREACH. An interceptor may cross the line too, so a rocket needs the heard impact if there
//	   was a target in the last 30 s.
//	2  An honest nation saw an intruder from across the line nearby, or shells land at the place (neighbours.go):
//	   INCONCLUSIVE.
//	3  The projectile was heard to land beyond the line (crossfire.go): BREACH. Interceptors sound like rockets, and
//	   autocannons like mortars, so for any weapon but a howitzer there must also be no target in the last 30 s.
//	4  The clause excepts air defence: INCONCLUSIVE, or NO_BREACH if two honest nations saw the interception.
//
// A clause that does not except air defence forbids every shot, wherever the projectile goes:
//
//	5  The sound is a howitzer's and cannot be an interceptor's, or there was no target in the last 180 s: BREACH.
//	6  Otherwise: INCONCLUSIVE.

const (
	// gunReachM and missileReachM are the ranges of anti-aircraft guns and of interceptor missiles.
	gunReachM, missileReachM = 3000, 20_000
	// A shot is treated as a possible interceptor missile if its probability of being a rocket reaches
	// rocketMayBeInterceptor. A lower threshold would excuse howitzers, whose sound can get a rocket probability of
	// almost this size. They would also nearly always seem to have a target, because where drones fly daily, some drone
	// is usually within an interceptor's range.
	rocketMayBeInterceptor = 0.2
	// If a shot sounds like a howitzer, but its probability of being a rocket reaches rocketDoubtsHowitzer, further
	// evidence must rule out air defence. A third of the simulated howitzer shots with a full propellant charge exceed
	// this value.
	rocketDoubtsHowitzer = 0.1
	// Below rocketOutweighsWeapon, the other rounds from a shot's position decide whether it may be an interceptor. A
	// tenth of a howitzer's rounds reach rocketMayBeInterceptor, and any distant drone would excuse them.
	rocketOutweighsWeapon = 0.5
	// recentTarget is how long before a shot a flying object still counts as its target, if the projectile was heard to
	// land beyond the line (rule 3 above). With the usual 180 s, a quarter of all mortar shots would stay undecided.
	recentTarget = 30 * time.Second
)

// judgeFire checks whether an apparent breach may be air defence or an intruder's fire, by the rules at the top of this
// file. The breach must already hold with nations left out. If the rules change the finding, judgeFire updates both the
// assessment and `base`, the outcome with all nations.
func (q *examination) judgeFire(a *treaty.Assessment, base *outcome, shot *event.Event) {
	if q.trackedOverLine(base, shot) || q.watch.Honest(q.landingTrackers(base)) > 0 {
		q.awaitsLanding = false
		return
	}
	if q.judge.contested(q.scene.onGround, q.context, shot, base.party, q.watch) {
		a.Finding, base.reasons[treaty.ReasonContestedGround] = treaty.Inconclusive, true
		return
	}
	if isHeavy(base) && q.isShelled(base, shot) {
		a.Finding, a.Class, base.reasons[treaty.ReasonClassAmbiguous] = treaty.Inconclusive, treaty.ClassExplosion, true
		q.awaitsLanding = true // later shots from the place can still outnumber the impacts
		q.round = nil
		return
	}
	q.airDefence = true
	asDefence := q.judgeAsBaseRun(base.shot)
	q.airDefence = false
	accused := asDefence.finding == treaty.Breach && q.excludesDefence(base, shot)
	if accused && asDefence.clause == base.clause {
		return
	}
	cleared := asDefence.finding == treaty.NoBreach &&
		q.watch.Honest(q.scene.air.Interceptions(shot, q.watch)) >= event.Backing
	// Part of a barrage can mislead, so only the final assessment looks for the landing. A cleared shot gets none.
	if q.awaitsRound(base) && (!q.context.Early || cleared) && q.roundLanded(base, shot) {
		return
	}
	base.reasons[treaty.ReasonAirDefence] = !accused
	if !accused && !cleared {
		a.Finding = treaty.Inconclusive
		return
	}
	// Judge the shot as air defence, and test that finding again with nations left out. Only a clause that does not
	// except air defence can still give a BREACH.
	q.airDefence, q.awaitsLanding = true, q.awaitsLanding && (!cleared || len(base.shot.Tracks()) > 0)
	clear(q.runs)
	base.finding, base.party, base.clause = asDefence.finding, asDefence.party, asDefence.clause
	a.Likelihood = num.PPM(asDefence.likelihood)
	q.leaveOut(a, base)
}

// trackedOverLine reports whether radars show that the shot was aimed beyond the line (rule 1 at the top of this file).
func (q *examination) trackedOverLine(base *outcome, shot *event.Event) bool {
	// Extrapolate the track to its landing only for a shell. A rocket may be an interceptor, which explodes in the air,
	// so the radars must have seen the rocket itself beyond the line.
	shell := base.class == treaty.ClassArtillery || base.class == treaty.ClassMortar
	if q.watch.Honest(base.shot.TrackersOverLine(!shell)) < event.Backing {
		return false
	}
	return shell && rocketProbability(base) < rocketDoubtsHowitzer || !q.hasRecentTarget(base, shot, missileReachM)
}

// awaitsRound reports whether the shot is a heavy weapon's, whose projectile may be heard to land. If so, it marks the
// assessment as provisional.
func (q *examination) awaitsRound(base *outcome) bool {
	heavy := q.inEveryRun(base, isHeavy)
	q.awaitsLanding = q.awaitsLanding || heavy
	return heavy
}

// roundLanded reports whether a heavy weapon's projectile was heard to land beyond the line (rule 3 at the top of this
// file).
func (q *examination) roundLanded(base *outcome, shot *event.Event) bool {
	// If radars saw the projectile fall on the firing party's own ground, a blast beyond the line is a coincidence.
	if q.trackedToOwnGround(base) || q.whole != nil && q.whole.ownOutcome(base.party, q.whole.trackedToOwnGround) {
		return false
	}
	if q.inEveryRun(base, isHowitzer) {
		return q.heardLanding(base.party, true)
	}
	reachM := airDefenceReachM(base)
	if rocketProbability(base) < rocketOutweighsWeapon && q.isFromHowitzer(shot) {
		reachM = gunReachM
	}
	return !q.hasRecentTarget(base, shot, reachM) && q.heardLanding(base.party, false)
}

// excludesDefence reports whether air defence can be ruled out for a shot: either there was no flying target, or the
// weapon was a howitzer (rule 5 at the top of this file). An interceptor can sound like a howitzer, because the blast
// of a small rocket motor lasts as long as that of a large gun. A howitzer's sound is therefore not enough if a rocket
// remains plausible, or if radars saw a missile rise.
func (q *examination) excludesDefence(base *outcome, shot *event.Event) bool {
	if !q.hasTarget(base, flight.Aim{Shot: shot, Reach: airDefenceReachM(base), Within: event.Lookback}) {
		return true
	}
	if !q.inEveryRun(base, isHowitzer) {
		return false
	}
	doubt := rocketProbability(base) >= rocketDoubtsHowitzer ||
		q.watch.Honest(q.scene.air.MissilesFrom(shot, q.watch)) > 0
	return !doubt || !q.hasTarget(base, flight.Aim{Shot: shot, Reach: missileReachM, Within: recentTarget})
}

func isHowitzer(c *outcome) bool { return c.class == treaty.ClassArtillery }

func isHeavy(c *outcome) bool { return c.class == treaty.ClassLaunch || c.class.IsHeavyWeapon() }

// hasTarget reports whether a flying object was present at which the accused party may have aimed the shot.
func (q *examination) hasTarget(base *outcome, aim flight.Aim) bool {
	aim.Side = ground.Side(q.judge.accord.Party(base.party))
	return q.scene.air.HasTarget(aim, q.watch, q.context.nationsMissingPlots(aim.Shot, aim.Within))
}

// hasRecentTarget is like hasTarget, but considers only the short period recentTarget before the shot. It also ignores
// tracks that look like a wind turbine or road traffic. That may discard a hovering drone too, so use this function
// only if other evidence shows that the projectile crossed the line.
func (q *examination) hasRecentTarget(base *outcome, shot *event.Event, reachM float64) bool {
	return q.hasTarget(base, flight.Aim{Shot: shot, Reach: reachM, Within: recentTarget, IgnoreFixedClutter: true})
}

// airDefenceReachM returns how far away the shot's target could be if the shot was air defence.
func airDefenceReachM(c *outcome) float64 {
	// A flash does not identify the weapon, so a shot that was only seen may be an interceptor's launch.
	_, modalities := c.shot.Contributors()
	gun := c.class == treaty.ClassArtillery || c.class == treaty.ClassMortar || c.class == treaty.ClassSmallArms
	if !gun && !slices.Contains(modalities, treaty.ModalityAcoustic) || rocketProbability(c) >= rocketMayBeInterceptor {
		return missileReachM
	}
	return gunReachM
}

// rocketProbability returns the probability that a shot was the ignition of a rocket motor.
func rocketProbability(c *outcome) float64 {
	cls := c.shot.Classes()
	for _, w := range cls.Weapons(false) {
		if w.Class == treaty.ClassRocketArtillery {
			return w.Odds.Float()
		}
	}
	return 0
}
