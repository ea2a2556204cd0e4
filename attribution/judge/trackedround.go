package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// A gun far behind the line is heard by nobody, and few nations have weapon radars. Without e of them one may be left,
// and one nation's sensor may err. But if microphones heard a round land where and when its track leads, it has not.

const (
	// A radar sees the first seconds of a flight. Its landing may be off by landingSigmas of the extrapolation, by
	// landingPart of the range, and by landingMiss metres at most; its time by flightPart of the flight.
	landingSigmas, landingPart, landingMiss = 3, 0.05, 3000
	flightPart                              = 0.1
	// fastestRound bounds the mean speed along the ground, in m/s, where the time of the landing is unknown.
	fastestRound = 600
)

// tracers returns the nations whose radars followed a shot's round to a landing that was heard.
func (q *inquiry) tracers(c *outcome) (nations []treaty.Nation) {
	for _, r := range c.shot.Tracks() {
		if !slices.Contains(nations, r.Nation) && q.landed(c, r) {
			nations = append(nations, r.Nation)
		}
	}
	return nations
}

// trackedToOwnGround reports whether all of an honest nation's tracks of a round end on the ground of the party that
// fired it, as on a training range.
func (q *inquiry) trackedToOwnGround(c *outcome) bool {
	shot := &c.shot.Places[0]
	var short, other []treaty.Nation
	for _, t := range c.shot.Tracks() {
		variance := num.Sq(t.Sigma + num.Mul(landingPart, apart(shot.Position, t.Landing)))
		end := sound.Place{Weight: 1, Time: shot.Time, Position: t.Landing, Cov: [3][3]float64{{variance}, {0, variance}}}
		if t.Landing.Check() == nil && q.holds(c.party, []sound.Place{end}) {
			short = append(short, t.Nation)
		} else {
			other = append(other, t.Nation)
		}
	}
	short = slices.DeleteFunc(union(short, nil), func(k treaty.Nation) bool { return slices.Contains(other, k) })
	return q.watch.Honest(short) > 0
}

// proveByLanding weighs a blast again that may have been incoming, if a round was followed from it to a landing.
func (q *inquiry) proveByLanding(c outcome) outcome {
	suspect := c
	suspect.party = q.judge.accord.Holder(c.odds)
	if !c.mayHaveLanded || suspect.party == "" || len(q.tracers(&suspect)) == 0 {
		return c
	}
	c.shot.Trace()
	return q.weigh(c.shot)
}

// traced returns what the radars of some nations alone make of a breach, with the landings that were heard.
func (q *inquiry) traced(base *outcome, keep []bool) outcome {
	return q.weigh(q.review.Traced(keep, func(t sound.Track) bool { return q.landed(base, t) }))
}

// landed reports whether the track of a breach's round ends in a blast that was heard on the other party's ground.
func (q *inquiry) landed(base *outcome, t sound.Track) bool {
	q.awaitsLanding = true
	shot := &base.shot.Places[0]
	way := apart(shot.Position, t.Landing)
	miss := min(landingMiss, num.Mul(landingSigmas, t.Sigma)+num.Mul(landingPart, way))
	from, until := way/fastestRound, event.LandingWait.Seconds()
	if t.LandsAt != 0 {
		flight := t.LandsAt.Sub(shot.Time).Seconds()
		from, until = num.Mul(1-flightPart, flight)-2, num.Mul(1+flightPart, flight)+2
	}
	impacts := q.impacts(func(e *event.Event) bool {
		flown := e.Time.Sub(shot.Time).Seconds()
		return flown >= from && flown <= until && apart(e.Position, t.Landing) <= miss
	})
	return slices.ContainsFunc(impacts, func(e *event.Event) bool { return q.isLanding(landing{e, base.party, true}) })
}
