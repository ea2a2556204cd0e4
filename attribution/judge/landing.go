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

// flightBounds are those within which a blast can be the landing of a shot.
type flightBounds struct {
	metres  float64
	speed   float64 // m/s along the ground
	longest time.Duration
}

var (
	// mortarFlight encloses the mortar table of attribution/barrage.
	mortarFlight = flightBounds{9000, 300, 60 * time.Second}
	shellFlight  = flightBounds{25_000, fastestRound, event.LandingWait}
)

const (
	// Launches more than otherWeapon metres apart are of different weapons.
	otherWeapon = 500
	// maxLandings bounds the blasts that are examined as the landing of one shot.
	maxLandings = 8
)

// heardLanding reports whether a party's shot was heard to land on the other party's ground.
func (q *inquiry) heardLanding(shot *event.Event, party treaty.Party, bounds flightBounds) bool {
	impacts := q.impacts(func(e *event.Event) bool { return e.Impact && bounds.fit(shot, e) })
	return slices.ContainsFunc(impacts, func(impact *event.Event) bool {
		// Amid shelling some impact fits every shot by chance, so one that another weapon explains proves nothing.
		explained := func(e event.Event) bool {
			return e.Act == 0 && !e.Impact && mortarFlight.fit(&e, impact) &&
				apart(e.Position, shot.Position) > otherWeapon && q.isLaunch(&e, party)
		}
		return q.isLanding(landing{impact, party, false}) && !slices.ContainsFunc(q.blasts(), explained)
	})
}

// impacts returns the surest maxLandings blasts that fit.
func (q *inquiry) impacts(fit func(*event.Event) bool) (impacts []*event.Event) {
	events := q.blasts()
	for i := range events {
		if e := &events[i]; e.Act == 0 && fit(e) {
			impacts = append(impacts, e)
		}
	}
	slices.SortStableFunc(impacts, func(a, b *event.Event) int { return cmp.Compare(b.Score, a.Score) })
	return impacts[:min(len(impacts), maxLandings)]
}

// blasts returns the events around the inquiry's. If the context has none, it searches the evidence from nearby.
func (q *inquiry) blasts() []event.Event {
	const reach = 50_000 // metres: the range of a gun, and of the sound of its round
	if q.context.Events != nil {
		return q.context.Events
	}
	if q.searched == nil {
		near := slices.DeleteFunc(slices.Clone(q.scene.Sounds.Evidence()), func(e *event.Evidence) bool {
			d := e.Detection
			return d.Status == nil && !event.Within(d.Time.Value, q.event.Time, event.LandingWait) ||
				apart(d.Pose.Position, q.event.Position) > reach
		})
		q.searched = q.judge.shots.Events(q.judge.shots.Prepare(near))
	}
	return q.searched
}

// fit reports whether a blast follows a shot as its landing would.
func (b flightBounds) fit(shot, blast *event.Event) bool {
	flown := blast.Time.Sub(shot.Time)
	if flown <= 0 || flown > b.longest {
		return false
	}
	return apart(shot.Position, blast.Position) <= min(b.metres, num.Mul(b.speed, flown.Seconds()))
}

// landing is a blast that may be the landing of a party's round.
type landing struct {
	blast *event.Event
	party treaty.Party
	// predicted is set if a radar's track leads to the blast. Its class then does not matter: classifiers can mishear
	// an impact together.
	predicted bool
}

// isLanding reports whether a blast is an impact on the ground of the party's enemy, without any liars. A strike does
// not count.
func (q *inquiry) isLanding(l landing) bool {
	is, known := q.landings[l]
	if !known {
		is = q.testLanding(l)
		q.landings[l] = is
	}
	return is
}

func (q *inquiry) testLanding(l landing) bool {
	r := q.judge.inquire(q.scene, l.blast, q.docket, q.context)
	base, enemy := r.review.Find(r.review.Everybody()), q.judge.accord.Parties[1-q.judge.accord.Party(l.party)].Code
	landed := func(o *sound.Shot) bool {
		return o != nil && (o.Landed() || l.predicted && o.Heard()) && o.Proof() >= proof && base.SamePlace(o) &&
			r.holds(enemy, o.Places)
	}
	if !landed(base) {
		return false
	}
	if classes := base.Classes(); classes.Heavy() <= noBreachBelow { // a quarry, thunder or a grenade
		return false
	}
	r.doubt(base)
	sealed, _ := base.Contributors()
	if r.watch.Honest(sealed) == 0 || q.scene.air.StrikeOf(l.blast, r.watch) != nil {
		return false
	}
	_, held := withstand(r, func(keep []bool) (struct{}, bool) { return struct{}{}, landed(r.review.Find(keep)) })
	return held
}

// isLaunch reports whether a blast is proven fire of a heavy weapon from a party's ground.
func (q *inquiry) isLaunch(blast *event.Event, party treaty.Party) bool {
	r := q.judge.inquire(q.scene, blast, q.docket, q.context)
	c := r.hear(r.review.Everybody())
	if c.shot == nil || !isHeavy(&c) || q.judge.accord.Holder(c.odds) != party {
		return false
	}
	r.doubt(c.shot)
	return r.watch.Honest(blast.Nations) > 0
}
