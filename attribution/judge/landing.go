package judge

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// flightBounds holds the greatest range, speed and time of flight of a kind of projectile.
type flightBounds struct {
	rangeM   float64
	speedMps float64 // mean speed over the ground
	longest  time.Duration
}

var (
	// mortarFlight holds bounds that admit every flight in the mortar range table of package attribution/barrage.
	mortarFlight = flightBounds{9000, 300, 60 * time.Second}
	shellFlight  = flightBounds{25_000, fastestRoundMps, event.LandingWait}
)

const (
	// Launches more than otherWeaponM apart come from different weapons.
	otherWeaponM = 500
	// maxLandings bounds the blasts that are examined as the landing of one shot.
	maxLandings = 8
)

// heardLanding reports whether a party's shot was heard to land on the other party's ground.
func (q *examination) heardLanding(shot *event.Event, party treaty.Party, bounds flightBounds) bool {
	impacts := q.impacts(func(e *event.Event) bool { return e.Impact && bounds.fit(shot, e) })
	return slices.ContainsFunc(impacts, func(impact *event.Event) bool {
		// During shelling, some impact fits every shot by chance. An impact therefore proves nothing if a shot from
		// another weapon explains it too.
		explained := func(e event.Event) bool {
			return e.Act == 0 && !e.Impact && mortarFlight.fit(&e, impact) &&
				groundDistanceM(e.Position, shot.Position) > otherWeaponM && q.isLaunch(&e, party)
		}
		return q.isLanding(landing{impact, party, false}) && !slices.ContainsFunc(q.blasts(), explained)
	})
}

// impacts returns the blasts that satisfy the given predicate, highest score first. It returns at most maxLandings.
func (q *examination) impacts(fit func(*event.Event) bool) (impacts []*event.Event) {
	events := q.blasts()
	for i := range events {
		if e := &events[i]; e.Act == 0 && fit(e) {
			impacts = append(impacts, e)
		}
	}
	slices.SortStableFunc(impacts, func(a, b *event.Event) int { return cmp.Compare(b.Score, a.Score) })
	return impacts[:min(len(impacts), maxLandings)]
}

// blasts returns the events around the examined event. If q.context.Events is nil, it searches the nearby evidence and
// caches the result.
func (q *examination) blasts() []event.Event {
	const reachM = 50_000 // a gun's range, plus the distance at which its impact is audible
	if q.context.Events != nil {
		return q.context.Events
	}
	if q.searched == nil {
		near := slices.DeleteFunc(slices.Clone(q.scene.Sounds.Evidence()), func(e *event.Evidence) bool {
			d := e.Detection
			return d.Status == nil && !event.Within(d.Time.Value, q.event.Time, event.LandingWait) ||
				groundDistanceM(d.Pose.Position, q.event.Position) > reachM
		})
		q.searched = q.judge.shots.Events(q.judge.shots.Prepare(near))
	}
	return q.searched
}

// fit reports whether the distance and delay from shot to blast are within the bounds.
func (b flightBounds) fit(shot, blast *event.Event) bool {
	flown := blast.Time.Sub(shot.Time)
	if flown <= 0 || flown > b.longest {
		return false
	}
	return groundDistanceM(shot.Position, blast.Position) <= min(b.rangeM, num.Mul(b.speedMps, flown.Seconds()))
}

// landing is a blast that may be the impact of a projectile that the given party fired.
type landing struct {
	blast *event.Event
	party treaty.Party
	// predicted is set if a radar track leads to the blast. The blast then counts even if it was not classified as an
	// impact, because all nations' classifiers can make the same mistake.
	predicted bool
}

// isLanding reports whether the blast is an impact on the ground of the firing party's opponent. The answer must also
// hold with the possible liars left out. The strike of a drone or missile does not count. Results are cached.
func (q *examination) isLanding(l landing) bool {
	is, known := q.landings[l]
	if !known {
		is = q.testLanding(l)
		q.landings[l] = is
	}
	return is
}

func (q *examination) testLanding(l landing) bool {
	r := q.judge.newExamination(q.scene, l.blast, q.docket, q.context)
	base, enemy := r.review.Find(r.review.Everybody()), q.judge.accord.Parties[1-q.judge.accord.Party(l.party)].Code
	landed := func(o *sound.Shot) bool {
		return o != nil && (o.Landed() || l.predicted && o.Heard()) && o.Proof() >= minProofNats && base.SamePlace(o) &&
			r.holds(enemy, o.Places)
	}
	if !landed(base) {
		return false
	}
	// not a heavy weapon, but perhaps a quarry, thunder or a grenade
	if classes := base.Classes(); classes.Heavy() <= noBreachBelow {
		return false
	}
	r.prepareLeaveOut(base)
	sealed, _ := base.Contributors()
	if r.watch.Honest(sealed) == 0 || q.scene.air.StrikeOf(l.blast, r.watch) != nil {
		return false
	}
	_, held := passesLeaveOut(r, func(keep []bool) (struct{}, bool) { return struct{}{}, landed(r.review.Find(keep)) })
	return held
}

// isLaunch reports whether a blast is proven fire of a heavy weapon from a party's ground.
func (q *examination) isLaunch(blast *event.Event, party treaty.Party) bool {
	r := q.judge.newExamination(q.scene, blast, q.docket, q.context)
	c := r.findAndJudge(r.review.Everybody())
	if c.shot == nil || !isHeavy(&c) || q.judge.accord.Holder(c.control) != party {
		return false
	}
	r.prepareLeaveOut(c.shot)
	return r.watch.Honest(blast.Nations) > 0
}
