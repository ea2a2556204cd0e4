package judge

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/flight"
	"truceline/attribution/num"
	"truceline/internal/memo"
	"truceline/treaty"
)

// A blast that breaks a clause whichever nations are left out may still be air defence, an intruder's fire, or a
// demolition that all classifiers mistake for a gun. Leaving nations out does not remove an error that they all share.
// The rules in fireRules guard against such errors. A target is a flying object at which the shot may have been aimed.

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
	// land beyond the line. With the usual 180 s, a quarter of all mortar shots would stay undecided.
	recentTarget = 30 * time.Second
)

// A fireRule decides an apparent breach, or returns nil if it does not apply.
type fireRule func(*suspectedFire) *ruling

// fireRules returns the rules in their order. The first that applies decides, and the last always applies.
func fireRules() []fireRule {
	return []fireRule{
		roundWasTracked, intruderWasNear, placeIsShelled, cannotBeDefence, roundWasHeardToLand,
		breaksOtherClause, targetWasHit, mayBeDefence,
	}
}

// suspectedFire is a shot that is a breach with any e nations left out, unless a rule excuses it.
type suspectedFire struct {
	*examination
	base *outcome // with all nations
	shot *event.Event
	// asDefence returns the outcome with all nations if the shot is taken for air defence.
	asDefence func() *outcome
	// isForbidden reports whether a clause forbids every shot, and this one cannot be air defence.
	isForbidden func() bool
}

// A ruling is the result of a fireRule.
type ruling struct {
	// `outcome` has the finding, and is nil for INCONCLUSIVE.
	outcome *outcome
	reason  treaty.Reason // 0 if none
	// isIncoming is set if the blast is taken for an explosion, and not for a shot.
	isIncoming    bool
	awaitsLanding bool
}

func (q *examination) suspect(base *outcome, shot *event.Event) *suspectedFire {
	f := &suspectedFire{examination: q, base: base, shot: shot}
	f.asDefence = memo.Once(func() *outcome {
		return new(q.judgeShot(base.shot, premise{airDefence: true, landing: base.landing}))
	})
	f.isForbidden = memo.Once(func() bool {
		return f.asDefence().finding == treaty.Breach && q.excludesDefence(base, shot)
	})
	return f
}

// judgeFire applies fireRules to an apparent breach, which must already hold with nations left out. If they change the
// finding, judgeFire updates both the assessment and `base`, the outcome with all nations.
func (q *examination) judgeFire(a *treaty.Assessment, base *outcome, shot *event.Event) {
	var r *ruling
	for f, rules := q.suspect(base, shot), fireRules(); r == nil; rules = rules[1:] {
		r = rules[0](f)
	}
	q.awaitsLanding = r.awaitsLanding
	if r.reason != 0 {
		base.reasons[r.reason] = true
	}
	switch c := r.outcome; {
	case r.isIncoming:
		a.Finding, a.Class, q.round = treaty.Inconclusive, treaty.ClassExplosion, nil
	case c == nil:
		a.Finding = treaty.Inconclusive
	case c != base: // the new finding must hold with nations left out too
		base.finding, base.party, base.clause, base.premise = c.finding, c.party, c.clause, c.premise
		a.Likelihood = num.PPM(c.likelihood)
		q.leaveOut(a, base)
	}
}

// roundWasTracked gives a BREACH if two honest nations tracked the projectile over the line, or one tracked it to an
// impact that microphones heard (trackedround.go). An interceptor may cross the line too, so a rocket needs the heard
// impact if there was a target in the last 30 s.
func roundWasTracked(f *suspectedFire) *ruling {
	if !f.trackedOverLine(f.base, f.shot) && f.watch.Honest(f.landingTrackers(f.base)) == 0 {
		return nil
	}
	return &ruling{outcome: f.base}
}

// intruderWasNear gives INCONCLUSIVE if an honest nation saw an intruder from across the line nearby, and the shot
// would be a breach even as air defence. A party's own lorry can pass for an intruder, so the rule applies only where
// the sound of one rifle would otherwise accuse the defender.
func intruderWasNear(f *suspectedFire) *ruling {
	if f.asDefence().finding != treaty.Breach ||
		!f.judge.sawIntruder(f.scene.onGround, f.context, f.shot, f.base.party, f.watch) {
		return nil
	}
	return &ruling{reason: treaty.ReasonContestedGround, awaitsLanding: f.awaitsLanding}
}

// placeIsShelled gives INCONCLUSIVE if shells land at the place (neighbours.go). Later shots from there can still
// outnumber the impacts.
func placeIsShelled(f *suspectedFire) *ruling {
	if !isHeavy(f.base) || !f.isShelled(f.base, f.shot) {
		return nil
	}
	return &ruling{reason: treaty.ReasonClassAmbiguous, isIncoming: true, awaitsLanding: true}
}

// cannotBeDefence gives a BREACH if the clause forbids every shot, wherever the projectile goes, and either the sound
// is a howitzer's and cannot be an interceptor's, or there was no target in the last 180 s.
func cannotBeDefence(f *suspectedFire) *ruling {
	if !f.isForbidden() || f.asDefence().clause != f.base.clause {
		return nil
	}
	return &ruling{outcome: f.base, awaitsLanding: f.awaitsLanding}
}

// roundWasHeardToLand gives a BREACH if the projectile was heard to land beyond the line (crossfire.go). Part of a
// barrage can mislead, so only the final assessment looks for the landing. An intercepting shot gets no later one.
func roundWasHeardToLand(f *suspectedFire) *ruling {
	if !f.mayLand() || f.context.Early && !f.intercepts() || !f.roundLanded(f.base, f.shot) {
		return nil
	}
	return &ruling{outcome: f.base, awaitsLanding: true}
}

// breaksOtherClause is like cannotBeDefence, for a clause other than that of the apparent breach.
func breaksOtherClause(f *suspectedFire) *ruling {
	if !f.isForbidden() {
		return nil
	}
	return &ruling{outcome: f.asDefence(), awaitsLanding: f.mayLand() || f.awaitsLanding}
}

// targetWasHit gives NO_BREACH if the clause excepts air defence, and two honest nations saw the interception.
func targetWasHit(f *suspectedFire) *ruling {
	if !f.intercepts() {
		return nil
	}
	awaits := (f.mayLand() || f.awaitsLanding) && len(f.base.shot.Tracks()) > 0
	return &ruling{outcome: f.asDefence(), reason: treaty.ReasonAirDefence, awaitsLanding: awaits}
}

// mayBeDefence gives INCONCLUSIVE for every other shot.
func mayBeDefence(f *suspectedFire) *ruling {
	return &ruling{reason: treaty.ReasonAirDefence, awaitsLanding: f.mayLand() || f.awaitsLanding}
}

// mayLand reports whether the shot is a heavy weapon's, whose projectile may be heard to land.
func (f *suspectedFire) mayLand() bool { return f.inEveryRun(f.base, isHeavy) }

// intercepts reports whether air defence is allowed, and two honest nations saw the projectile end at a flying object.
func (f *suspectedFire) intercepts() bool {
	return f.asDefence().finding == treaty.NoBreach &&
		f.watch.Honest(f.scene.air.Interceptions(f.shot, f.watch)) >= event.Backing
}

// trackedOverLine reports whether radars show that the shot was aimed beyond the line.
func (q *examination) trackedOverLine(base *outcome, shot *event.Event) bool {
	// Extrapolate the track to its landing only for a shell. A rocket may be an interceptor, which explodes in the air,
	// so the radars must have seen the rocket itself beyond the line.
	shell := base.class == treaty.ClassArtillery || base.class == treaty.ClassMortar
	if q.watch.Honest(base.shot.TrackersOverLine(!shell)) < event.Backing {
		return false
	}
	return shell && rocketProbability(base) < rocketDoubtsHowitzer || !q.hasRecentTarget(base, shot, missileReachM)
}

// roundLanded reports whether a heavy weapon's projectile was heard to land beyond the line. Interceptors sound like
// rockets, and autocannons like mortars, so for any weapon but a howitzer there must also be no recent target.
func (q *examination) roundLanded(base *outcome, shot *event.Event) bool {
	// If radars saw the projectile fall on the firing party's own ground, a blast beyond the line is a coincidence.
	if q.trackedToOwnGround(base) || q.whole != nil && !q.context.hopeful &&
		q.whole.ownOutcome(base.party, q.whole.trackedToOwnGround) {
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
// weapon was a howitzer. An interceptor can sound like a howitzer, because the blast of a small rocket motor lasts as
// long as that of a large gun. A howitzer's sound is therefore not enough if a rocket remains plausible, or if radars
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
