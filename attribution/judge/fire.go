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

// A blast that breaks a clause in every leave-out run may still be air defence, an intruder's fire, or a demolition
// that all classifiers mistake for a gun. Leaving nations out does not remove an error that they share. The first of
// these rules that applies decides:
//
//	1  Two honest nations tracked the round over the line, or one to a landing that was heard (trackedround.go):
//	   BREACH. An interceptor may cross the line too, so a rocket with a target in the last 30 s needs the landing.
//	2  An honest nation saw an intruder nearby: INCONCLUSIVE.
//	3  The round was heard to land beyond the line (landing.go): BREACH. Interceptors sound like rockets, and
//	   autocannons like mortars, so any weapon but a howitzer also needs 30 s without a target.
//	4  The clause excepts air defence: INCONCLUSIVE, or NO_BREACH if two honest nations saw the interception.
//
// A clause without the exception forbids every shot, wherever its round goes:
//
//	5  The sound is a howitzer's and cannot be an interceptor's, or there was no target in the last 180 s: BREACH.
//	6  INCONCLUSIVE.

const (
	// gunReachM and missileReachM are the ranges of anti-aircraft guns and of interceptor missiles.
	gunReachM, missileReachM = 3000, 20_000
	// rocketMayBeInterceptor is the probability of a rocket motor from which a launch is treated as a possible
	// interceptor. It cannot be lower: a howitzer's sound scores up to this value, and where drones fly daily one is
	// nearly always within missileReachM.
	rocketMayBeInterceptor = 0.2
	// rocketDoubtsHowitzer is the probability of a rocket motor from which a howitzer's sound needs further evidence. A
	// third of the simulated rounds with a full charge exceed it.
	rocketDoubtsHowitzer = 0.1
	// recentTarget is how long before a shot a target counts under rule 3. With the 180 s of rule 5, a quarter of all
	// mortar shots would stay undecided.
	recentTarget = 30 * time.Second
)

// judgeFire applies rules 1 to 6 above to a breach that has passed the leave-out runs. It updates a and base if the
// rules change the finding.
func (q *examination) judgeFire(a *treaty.Assessment, base *outcome, shot *event.Event) {
	if q.trackedOverLine(base, shot) || q.watch.Honest(q.landingTrackers(base)) > 0 {
		return
	}
	if q.judge.contested(q.scene.onGround, q.context, shot, base.party, q.watch) {
		a.Finding, base.reasons[treaty.ReasonContestedGround] = treaty.Inconclusive, true
		return
	}
	q.airDefence = true
	asDefence := q.judgeAsBaseRun(base.shot)
	q.airDefence = false
	accused := asDefence.finding == treaty.Breach && q.excludesDefence(base, shot)
	if accused && asDefence.clause == base.clause || q.roundLanded(base, shot) {
		return
	}
	cleared := asDefence.finding == treaty.NoBreach &&
		q.watch.Honest(q.scene.air.Interceptions(shot, q.watch)) >= event.Backing
	base.reasons[treaty.ReasonAirDefence] = !accused
	if !accused && !cleared {
		a.Finding = treaty.Inconclusive
		return
	}
	// Repeat the leave-out runs with the shot treated as air defence. Only a clause without that exception can still
	// accuse.
	q.airDefence, q.awaitsLanding = true, q.awaitsLanding && (!cleared || len(base.shot.Tracks()) > 0)
	clear(q.runs)
	base.finding, base.party, base.clause = asDefence.finding, asDefence.party, asDefence.clause
	a.Likelihood = num.PPM(asDefence.likelihood)
	q.leaveOut(a, base)
}

// trackedOverLine reports whether radars show that a round was aimed beyond the line (rule 1).
func (q *examination) trackedOverLine(base *outcome, shot *event.Event) bool {
	// Only a shell's landing can be extrapolated: a rocket may be an interceptor, which explodes on its way.
	shell := base.class == treaty.ClassArtillery || base.class == treaty.ClassMortar
	if q.watch.Honest(base.shot.TrackersOverLine(!shell)) < event.Backing {
		return false
	}
	return shell && rocketProbability(base) < rocketDoubtsHowitzer || !q.hasRecentTarget(base, shot, missileReachM)
}

// roundLanded reports whether a heavy weapon's round was heard to land beyond the line (rule 3).
func (q *examination) roundLanded(base *outcome, shot *event.Event) bool {
	if !q.inEveryRun(base, isHeavy) {
		return false
	}
	q.awaitsLanding = true
	if q.trackedToOwnGround(base) { // A blast beyond the line is then a coincidence.
		return false
	}
	if q.inEveryRun(base, isHowitzer) {
		return q.heardLanding(shot, base.party, shellFlight)
	}
	return !q.hasRecentTarget(base, shot, airDefenceReachM(base)) && q.heardLanding(shot, base.party, mortarFlight)
}

// excludesDefence reports whether air defence can be ruled out for a shot (rule 5). The blast of a small rocket motor
// lasts as long as that of a large gun, so a howitzer's sound is not enough if a rocket remains plausible, or if radars
// saw a missile rise.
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

// hasRecentTarget is like hasTarget, for a shot whose round is shown to cross the line. Only such evidence outweighs a
// track that looks like a wind turbine or road traffic, because a hovering drone looks the same.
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
