package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/internal/gunfire"
	"truceline/attribution/num"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// No microphone hears a gun far behind the line, and few nations have weapon radars. With the possible liars left out,
// only one nation's track may remain, and that track could be a sensor error. Such an error is ruled out if microphones
// heard an impact at the place and time that the track predicts.

const (
	// A radar sees only the first seconds of a flight, so a heard impact may differ from the predicted one. The allowed
	// distance is landingSigmas times the extrapolation error, plus landingRangeFraction of the range, and at most
	// maxLandingMissM. The time of flight may be off by flightTimeFraction.
	landingSigmas, landingRangeFraction, maxLandingMissM = 3, 0.05, 3000
	flightTimeFraction                                   = 0.1
)

// landingTrackers returns the nations whose radars tracked the shot's projectile to an impact that microphones heard.
func (q *examination) landingTrackers(c *outcome) (nations []treaty.Nation) {
	for _, r := range c.shot.Tracks() {
		if !slices.Contains(nations, r.Nation) && q.trackEndsInBlast(c, r) {
			nations = append(nations, r.Nation)
		}
	}
	return nations
}

// trackedToOwnGround reports whether the projectile fell on the firing party's own ground, as on a training range. At
// least one honest nation must have tracked the projectile to that ground. A nation does not count if it also has a
// track of the projectile that ends elsewhere.
func (q *examination) trackedToOwnGround(c *outcome) bool {
	shot := &c.shot.Places[0]
	var short, other []treaty.Nation
	for _, t := range c.shot.Tracks() {
		variance := num.Sq(t.Sigma + num.Mul(landingRangeFraction, groundDistanceM(shot.Position, t.Landing)))
		end := sound.Place{
			Weight: 1, Time: shot.Time, Position: t.Landing, Cov: [3][3]float64{{variance}, {0, variance}},
		}
		if t.Landing.Check() == nil && q.holds(c.party, []sound.Place{end}) {
			short = append(short, t.Nation)
		} else {
			other = append(other, t.Nation)
		}
	}
	short = slices.DeleteFunc(union(short, nil), func(k treaty.Nation) bool { return slices.Contains(other, k) })
	return q.watch.Honest(short) > 0
}

// proveByLanding resolves the doubt whether a blast was outgoing fire or an impact. If a radar tracked a projectile
// from the blast to a landing that microphones heard, it judges the blast again as outgoing fire. Otherwise it returns
// c unchanged.
func (q *examination) proveByLanding(c outcome) outcome {
	suspect := c
	suspect.party = q.judge.accord.Holder(c.control)
	if !c.mayHaveLanded || suspect.party == "" || len(q.landingTrackers(&suspect)) == 0 {
		return c
	}
	c.shot.Trace()
	return q.judgeShot(c.shot, c.premise)
}

// judgeByTracks judges the shot from the radar tracks of a leave-out run. It uses only the tracks that end in
// an impact that microphones heard.
func (q *examination) judgeByTracks(base *outcome, p premise) outcome {
	landed := func(t sound.Track) bool { return q.trackEndsInBlast(base, t) }
	return q.judgeShot(q.review.Traced(q.runOf(p.subset), landed), p)
}

// trackEndsInBlast reports whether microphones heard a blast at the track's predicted impact, on the ground of the
// party opposing the accused.
func (q *examination) trackEndsInBlast(base *outcome, t sound.Track) bool {
	q.awaitsLanding = true
	impacts := q.impacts(fitsTrack(base.shot, t))
	return slices.ContainsFunc(impacts, func(e *event.Event) bool { return q.isLanding(landing{e, base.party, true}) })
}

// landingErrorM returns how far from its predicted impact the round of a shot's track may have landed.
func landingErrorM(shot *sound.Shot, t sound.Track) float64 {
	rangeM := groundDistanceM(shot.Places[0].Position, t.Landing)
	return num.Mul(landingSigmas, t.Sigma) + num.Mul(landingRangeFraction, rangeM)
}

// fitsTrack returns a test whether a blast has the place and time of the impact that a shot's track predicts.
func fitsTrack(shot *sound.Shot, t sound.Track) func(*event.Event) bool {
	fired, gateM := &shot.Places[0], min(maxLandingMissM, landingErrorM(shot, t))
	from, until := groundDistanceM(fired.Position, t.Landing)/gunfire.ShellSpeedMps, event.LandingWait.Seconds()
	if t.LandsAt != 0 {
		flight := t.LandsAt.Sub(fired.Time).Seconds()
		from, until = num.Mul(1-flightTimeFraction, flight)-2, num.Mul(1+flightTimeFraction, flight)+2
	}
	return func(e *event.Event) bool {
		flown := e.Time.Sub(fired.Time).Seconds()
		return flown >= from && flown <= until && groundDistanceM(e.Position, t.Landing) <= gateM
	}
}
