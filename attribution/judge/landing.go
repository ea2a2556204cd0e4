package judge

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/flight"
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
	// maxLandings bounds the blasts that are examined as the landing of one shot.
	maxLandings = 8
	// Each enemy launch without a landing casts doubt on shotsPerUnlanded supposed shots at one place. The margin
	// covers a target beside a real weapon, and enemy launches that were misheard too.
	shotsPerUnlanded = 4
	// barrageMargin is the number of further blasts at a place that make no barrage: an echo, or the round of an
	// unheard shot.
	barrageMargin = 1
	// flightStep is the spacing of the times of flight that hasSpareLanding tries.
	flightStep = 4 * time.Second
)

// heardLanding reports whether a party's shot was heard to land on the other party's ground.
//
// A barrage by the other party supplies the same evidence in reverse, once the classifiers mishear one of its impacts
// and one of its later shots. So the shot must not be the enemy's landing, and the landing not the enemy's weapon.
func (q *examination) heardLanding(shot *event.Event, party treaty.Party, bounds flightBounds) bool {
	near, enemy := q.neighbours(), q.judge.enemyOf(party)
	launches, impacts := near.split()
	incoming := near.where(func(b neighbour) bool { return b.holder != enemy && (b.landed || impacts.has(b.Event)) })
	hostile := near.where(func(b neighbour) bool {
		fired, landed := near.count(b.Event) // the enemy's weapons may be under fire themselves
		return b.fired && b.holder == enemy && int(2*fired) >= landed && !q.isAirDefence(b)
	})
	battery := near.batteryOf(shot)
	others, _ := battery.count(shot)
	if mayBeLandingOf(shot, others, hostile, incoming) {
		return false
	}
	isWeapon := func(blast *event.Event) bool {
		fired, landed := near.count(blast)
		return fired > landed || q.watch.Honest(q.trackersAt(blast, trackStart)) > 0
	}
	isRival := func(b neighbour) bool { return b.holder != enemy && !battery.has(b.Event) }
	rivals := launches.where(isRival)
	// A blast among the impacts that sounded like a launch may be the shot of a weapon that is being shelled.
	landings := impacts.where(func(b neighbour) bool { return b.holder == enemy && !b.fired })
	mayClaim := func(*event.Event) bool { return true }
	if others == 0 {
		// A possible launch proves nothing, but explains an impact. So does a round of the enemy that was not heard to
		// land across the line, because it may have landed on the enemy's own ground.
		unlanded := near.withoutLanding(hostile, incoming)
		claimants := q.allNeighbours().where(func(b neighbour) bool {
			return b.unproven && isRival(b) || rivals.has(b.Event) || unlanded.has(b.Event)
		})
		mayClaim = near.singleShotTest(shot, bounds, claimants, landings)
	}
	// In dense fire the search misses many impacts, and a shortage of them must not clear a battery of howitzers.
	inBarrage := q.event.Dense && bounds == shellFlight && others > 0
	candidates := q.impacts(func(e *event.Event) bool {
		return e.Impact && bounds.fit(shot, e) && !incoming.has(e) && !isWeapon(e) && mayClaim(e) &&
			(others > 0 || !q.isNearDenseFire(e))
	})
	return slices.ContainsFunc(candidates, func(blast *event.Event) bool {
		return (inBarrage || hasSpareLanding(shot, bounds, rivals, landings.with(blast))) &&
			q.isLanding(landing{blast, party, false})
	})
}

// withoutLanding returns the launches that none of the impacts fits. The impacts of a barrage prove nothing about a
// weapon's only shot, because one of them fits almost any launch.
func (near neighbourhood) withoutLanding(launches, impacts neighbourhood) neighbourhood {
	isolated := near.isolated(impacts)
	return launches.where(func(b neighbour) bool {
		others, _ := near.batteryOf(b.Event).count(b.Event)
		return !b.reachesAny(impacts) || others == 0 && !b.reachesAny(isolated)
	})
}

// isolated returns the impacts whose place has too few blasts for a barrage.
func (near neighbourhood) isolated(impacts neighbourhood) neighbourhood {
	return impacts.where(func(b neighbour) bool { return len(near.beside(b.Event)) <= barrageMargin })
}

// singleShotTest returns a further test for the landing of a weapon's only shot. One unheard launch of a barrage
// leaves an impact that fits any demolition, so a landing must also remain with all barrages left out. A blast that a
// weapon in sustained fire can reach is left out too, because it may be the first impact on a new target.
func (near neighbourhood) singleShotTest(
	shot *event.Event, bounds flightBounds, rivals, landings neighbourhood,
) func(blast *event.Event) bool {
	singles := rivals.where(func(b neighbour) bool {
		others, _ := near.batteryOf(b.Event).count(b.Event)
		return others == 0
	})
	// The target of a barrage has more blasts than a salvo of single shots explains, however they sounded. A shot that
	// may have caused an isolated impact is no part of that salvo.
	isolated := near.isolated(landings)
	inBarrage := func(blast *event.Event) bool {
		free, salvo := slices.Clone(isolated), 0
		for _, b := range singles {
			reaches := func(impact *event.Event) bool { return b.fired && b.bounds().fit(b.Event, impact) }
			if reaches(blast) && !free.take(func(impact neighbour) bool { return reaches(impact.Event) }) {
				salvo++
			}
		}
		return len(near.beside(blast)) > barrageMargin+salvo
	}
	sustained := rivals.where(func(b neighbour) bool { return !singles.has(b.Event) })
	barrages := landings.where(func(b neighbour) bool { return inBarrage(b.Event) })
	landings = landings.where(func(b neighbour) bool { return !barrages.has(b.Event) })
	rivals = rivals.where(func(b neighbour) bool { return singles.has(b.Event) || !b.reachesAny(barrages) })
	return func(blast *event.Event) bool {
		reaches := func(b neighbour) bool { return mortarFlight.fit(b.Event, blast) }
		return !inBarrage(blast) && !slices.ContainsFunc(sustained, reaches) &&
			hasSpareLanding(shot, bounds, rivals, landings.with(blast))
	}
}

// mayBeLandingOf reports whether a supposed shot may be the landing of one of the enemy's launches. One of them must
// fit it, and enough must lack a landing among the impacts. Terrain can make the classifiers mishear a target in every
// round, so the other supposed launches at the shot's place do not prove it. They only raise the number needed.
func mayBeLandingOf(shot *event.Event, othersThere int, launches, impacts neighbourhood) bool {
	free, unlanded, fits := slices.Clone(impacts), 0, false
	for _, launch := range launches {
		bounds := launch.bounds()
		landed := free.take(func(b neighbour) bool { return bounds.fit(launch.Event, b.Event) })
		// The landing of a later launch may lie beyond the end of the evidence.
		due := launch.Time.Sub(shot.Time) < event.LandingWait-mortarFlight.longest
		if due && !landed && groundDistanceM(launch.Position, shot.Position) <= bounds.rangeM {
			unlanded++
		}
		fits = fits || bounds.fit(launch.Event, shot)
	}
	return fits && int(shotsPerUnlanded*unlanded) > othersThere
}

// isAirDefence reports whether a launch had a flying target, which explains why it has no landing. Otherwise a party's
// air defence would excuse the other party's fire.
func (q *examination) isAirDefence(b neighbour) bool {
	aim := flight.Aim{
		Shot: b.Event, Side: ground.Side(q.judge.accord.Party(b.holder)), Reach: gunReachM, Within: recentTarget,
		IgnoreFixedClutter: true,
	}
	if b.ClassGuess == treaty.ClassRocketArtillery {
		aim.Reach = missileReachM
	}
	return q.watch.Honest(q.scene.air.Interceptions(b.Event, q.watch)) > 0 ||
		b.ClassGuess != treaty.ClassArtillery && q.scene.air.HasTarget(aim, q.watch, nil)
}

// bounds returns the limits on the flight of a round that was launched at b.
func (b neighbour) bounds() flightBounds {
	if b.ClassGuess == treaty.ClassMortar {
		return mortarFlight
	}
	return shellFlight
}

// reachesAny reports whether a round that was launched at b may have landed as one of the impacts.
func (b neighbour) reachesAny(impacts neighbourhood) bool {
	return slices.ContainsFunc(impacts, func(impact neighbour) bool { return b.bounds().fit(b.Event, impact.Event) })
}

// hasSpareLanding reports whether a landing remains for the shot after each launch of the party's other weapons, the
// rivals, has taken one. During shelling some impact fits every shot by chance, also that of an autocannon.
//
// The rivals take the earliest landings that they can reach. If their rounds really fly longer, they would take those
// of rounds that were fired before the neighbourhood begins, and leave their own. So a landing must remain with every
// longer time of flight that explains as many landings.
func hasSpareLanding(shot *event.Event, bounds flightBounds, rivals, landings neighbourhood) bool {
	bounds.speedMps = math.Inf(1) // a rival may have taken the shot's own landing, and left a slightly earlier one
	fewest := len(landings)
	for least := time.Duration(0); least < mortarFlight.longest; least += flightStep {
		free := slices.Clone(landings)
		for _, rival := range rivals {
			free.take(func(b neighbour) bool {
				return b.Time.Sub(rival.Time) >= least && mortarFlight.fit(rival.Event, b.Event)
			})
		}
		if len(free) > fewest {
			break
		}
		if fewest = len(free); !free.take(func(b neighbour) bool { return bounds.fit(shot, b.Event) }) {
			return false
		}
	}
	return true
}

// enemyOf returns the other party.
func (j *Judge) enemyOf(party treaty.Party) treaty.Party {
	return j.accord.Parties[1-j.accord.Party(party)].Code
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
	cache := &q.memo.landedOn
	if l.predicted {
		cache = &q.memo.trackedOn
	}
	holder := cache.get(l.blast, func(e *event.Event) treaty.Party { return q.landedOn(e, l.predicted) })
	return holder == q.judge.enemyOf(l.party)
}

// landedOn returns the party on whose ground the blast is proven to be an impact, or "".
func (q *examination) landedOn(blast *event.Event, predicted bool) treaty.Party {
	r := q.judge.newExamination(q.scene, blast, q.docket, q.context)
	base := r.review.Find(r.review.Everybody())
	if base == nil {
		return ""
	}
	holder := q.judge.accord.Holder(ground.Control(r.readMap(nil, base.Places, base.Places[0].Time)))
	landed := func(o *sound.Shot) bool {
		return o != nil && (o.Landed() || predicted && o.Heard()) && o.Proof() >= minProofNats && base.SamePlace(o) &&
			r.holds(holder, o.Places)
	}
	// A blast that is no heavy weapon's may be a quarry, thunder or a grenade.
	if classes := base.Classes(); holder == "" || classes.Heavy() <= noBreachBelow || !landed(base) {
		return ""
	}
	r.prepareLeaveOut(base)
	sealed, _ := base.Contributors()
	if r.watch.Honest(sealed) == 0 || q.scene.air.MayBeStrike(blast, r.watch) {
		return ""
	}
	_, held := passesLeaveOut(r, func(keep []bool) (struct{}, bool) { return struct{}{}, landed(r.review.Find(keep)) })
	if !held {
		return ""
	}
	return holder
}
