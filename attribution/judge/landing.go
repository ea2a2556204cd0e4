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

// A blast can be the landing of a shot within these bounds, which enclose the mortar table of attribution/barrage.
const (
	landingRange  = 9000 // metres
	landingSpeed  = 300  // m/s along the ground, at most
	longestFlight = 60 * time.Second
	// Launches more than otherWeapon metres apart are of different weapons.
	otherWeapon = 500
	// maxLandings bounds the blasts that are examined as the landing of one shot.
	maxLandings = 8
)

// heardLanding reports whether a party's shot was heard to land on the other party's ground.
func (q *inquiry) heardLanding(shot *event.Event, party treaty.Party) bool {
	events := q.context.Events
	if events == nil {
		events = q.blastsAround(shot)
	}
	var impacts []*event.Event
	for i := range events {
		if e := &events[i]; e.Impact && mayLandAt(shot, e) {
			impacts = append(impacts, e)
		}
	}
	slices.SortStableFunc(impacts, func(a, b *event.Event) int { return cmp.Compare(b.Score, a.Score) })
	other := q.judge.accord.Parties[1-q.judge.accord.Party(party)].Code
	return slices.ContainsFunc(impacts[:min(len(impacts), maxLandings)], func(impact *event.Event) bool {
		// Amid shelling some impact fits every shot by chance, so one that another weapon explains proves nothing.
		explained := func(e event.Event) bool {
			return e.Act == 0 && !e.Impact && mayLandAt(&e, impact) && apart(e.Position, shot.Position) > otherWeapon &&
				q.isLaunch(&e, party)
		}
		return q.isLanding(impact, other) && !slices.ContainsFunc(events, explained)
	})
}

// blastsAround searches the evidence from near a shot's time and place for events.
func (q *inquiry) blastsAround(shot *event.Event) []event.Event {
	const earshot = 15_000
	near := slices.DeleteFunc(slices.Clone(q.scene.Sounds.Evidence()), func(e *event.Evidence) bool {
		d := e.Detection
		return d.Status == nil && !event.Within(d.Time.Value, shot.Time, event.LandingWait) ||
			apart(d.Pose.Position, shot.Position) > landingRange+landingRange+earshot
	})
	return q.judge.shots.Events(q.judge.shots.Prepare(near))
}

// mayLandAt reports whether a blast follows a shot as its landing would.
func mayLandAt(shot, blast *event.Event) bool {
	flown := blast.Time.Sub(shot.Time)
	if flown <= 0 || flown > longestFlight {
		return false
	}
	return apart(shot.Position, blast.Position) <= min(landingRange, num.Mul(landingSpeed, flown.Seconds()))
}

// isLanding reports whether a blast is an impact on a party's ground without any liars, and is no strike.
func (q *inquiry) isLanding(blast *event.Event, holder treaty.Party) bool {
	r := q.judge.inquire(q.scene, blast, q.docket, q.context)
	base := r.review.Find(r.review.Everybody())
	landed := func(o *sound.Shot) bool {
		return o != nil && o.Landed() && o.Proof() >= proof && base.SamePlace(o) && r.onGround(o, holder)
	}
	if !landed(base) {
		return false
	}
	r.doubt(base)
	sealed, _ := base.Contributors()
	if r.watch.Honest(sealed) == 0 || q.scene.air.StrikeOf(blast, r.watch) != nil {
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
