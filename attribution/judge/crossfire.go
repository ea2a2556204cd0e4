package judge

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/flight"
	"truceline/attribution/internal/gunfire"
	"truceline/attribution/num"
	"truceline/treaty"
)

// nearDenseFireM is the distance within which a blast shares most of its microphones with dense fire.
const nearDenseFireM = 5_000

// heardLanding reports whether a party's shot was heard to land on the other party's ground. The model of package
// gunfire decides that, and runs once: each blast, its sound and the landing already hold without any e nations.
func (q *examination) heardLanding(party treaty.Party, isHowitzer bool) bool {
	if q.round != nil {
		return q.round.Named
	}
	enemy, shot := q.judge.enemyOf(party), q.event
	mayBeLanding := func(e *event.Event) bool { return e.Impact && q.isInReach(e, isHowitzer) }
	isLanding := func(e *event.Event) bool { return !q.isOthersBlast(e) && q.isLanding(landing{e, party, false}) }
	// The review of a landing locates it again, and may prove a blast or a side that the search left in doubt.
	near := q.neighbours()
	isPlaced := func(e *event.Event) bool {
		return slices.ContainsFunc(near, func(b neighbour) bool { return b.Event == e && b.holder != "" })
	}
	for _, e := range q.impacts(func(e *event.Event) bool { return mayBeLanding(e) && !isPlaced(e) }) {
		if isLanding(e) {
			near = slices.DeleteFunc(near, func(b neighbour) bool { return b.Event == e })
			near = append(near, neighbour{Event: e, at: onEllipsoid(e.Position), holder: enemy, landed: true})
		}
	}
	near = append(near, neighbour{Event: shot, at: onEllipsoid(shot.Position), holder: party, fired: true})
	slices.SortStableFunc(near, func(a, b neighbour) int { return cmp.Compare(a.Time, b.Time) })
	index := slices.IndexFunc(near, func(b neighbour) bool { return b.Event == shot })
	q.round = new(gunfire.Judge(q.describe(near, party), index, func(target []int) bool {
		return slices.ContainsFunc(q.impacts(func(e *event.Event) bool {
			return slices.ContainsFunc(target, func(i int) bool { return near[i].Event == e }) && mayBeLanding(e)
		}), isLanding)
	}))
	return q.round.Named
}

// isInReach reports whether the shot's round can have flown to the place of a blast by its time.
func (q *examination) isInReach(blast *event.Event, isHowitzer bool) bool {
	shot := q.event
	return gunfire.Reaches(!isHowitzer, groundDistanceM(shot.Position, blast.Position),
		blast.Time.Sub(shot.Time).Seconds())
}

// isOthersBlast reports whether radars show a blast to be the launch or the landing of another round than the shot's.
// The model knows no tracks, and would give that landing to the shot as well.
func (q *examination) isOthersBlast(blast *event.Event) bool {
	return q.startsTrack(blast) || q.watch.Honest(q.trackersAt(blast, trackEnd)) > 0 && !q.startsTrack(q.event)
}

// describe converts blasts to the model's input.
func (q *examination) describe(near neighbourhood, party treaty.Party) []gunfire.Blast {
	dense := q.densePlaces()
	blasts := make([]gunfire.Blast, len(near))
	for i, b := range near {
		c := b.PlaceCovariance()
		out := gunfire.Blast{
			TimeS: b.Time.Sub(q.event.Time).Seconds(), PlaceM: b.at, SigmaM: math.Sqrt(float64(max(c.EE, c.NN))) / 1000,
			Mortar: b.ClassGuess == treaty.ClassMortar,
			NearDenseFire: slices.ContainsFunc(dense, func(at ground.Vec) bool {
				v := at.Sub(b.at)
				return v.Dot(v) <= num.Sq(nearDenseFireM)
			}),
		}
		switch b.holder {
		case party:
			out.Side = gunfire.Home
		case q.judge.enemyOf(party):
			out.Side = gunfire.Across
		}
		switch {
		case b.landed && !b.fired:
			out.Sound = gunfire.Impact
		case b.fired || q.startsTrack(b.Event):
			out.Sound, out.AirDefence = gunfire.Launch, b.holder != "" && q.isAirDefence(b)
		}
		blasts[i] = out
	}
	return blasts
}

// densePlaces returns the places of the blasts in dense fire, including those that liars could have invented.
func (q *examination) densePlaces() (places []ground.Vec) {
	if q.whole != nil {
		places = q.whole.densePlaces()
	}
	events := q.blasts()
	for i := range events {
		if events[i].Dense {
			places = append(places, onEllipsoid(events[i].Position))
		}
	}
	return places
}

// startsTrack reports whether an honest nation tracked a projectile from the place of a blast.
func (q *examination) startsTrack(blast *event.Event) bool {
	return q.watch.Honest(q.trackersAt(blast, trackStart)) > 0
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
