package judge

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sound"
	"truceline/attribution/weapon"
	"truceline/treaty"
)

// outcome is what one set of nations' evidence comes to: everything that must stay the same when some are taken away.
type outcome struct {
	finding    treaty.Finding
	party      treaty.Party
	clause     *treaty.Clause
	likelihood float64
	odds       treaty.PartyOdds
	reasons    map[treaty.Reason]bool
	shot       *sound.Shot // nil: they know nothing of the event
	class      treaty.EventClass

	mayHaveLanded bool // nothing proves that the blast was outgoing fire

	someLeftOut bool // some nations are left out, and the question is whether a finding stands
}

// inquiry is one assessment: its evidence, which is the same in every run, and what it is judged by.
type inquiry struct {
	judge   *Judge
	scene   *Scene
	event   *event.Event
	review  *sound.Review
	docket  *treaty.Docket
	context *Context
	changes ground.Times // of what is forbidden

	// These are set by doubt.
	watch   treaty.Watch    // with e, even where the accord names no watchers
	nations []treaty.Nation // that may have swayed the finding
	runs    map[runKey]*outcome

	strike        *strike // set if the blast is judged as a party's strike, and not as fire
	airDefence    bool    // set while the fire is weighed as air defence
	awaitsLanding bool    // set if the finding depends on whether the round is heard to land

	searched []event.Event // see blasts
	landings map[landing]bool

	frame  ground.Frame        // at the event
	maps   map[int]*ground.Map // in that, by how often lines and zones were redrawn before
	spots  []ground.Spot       // room for what every run writes again
	places []treaty.Spot
}

// inquire begins with an event that was found in some evidence.
func (j *Judge) inquire(s *Scene, e *event.Event, docket *treaty.Docket, c *Context) *inquiry {
	return &inquiry{
		judge: j, scene: s, event: e, review: s.Sounds.Review(e), docket: docket, context: c, changes: j.withNotices(docket),
		frame: ground.NewFrame(e.Position), maps: map[int]*ground.Map{}, landings: map[landing]bool{},
	}
}

// doubt prepares the leave-out runs for the shot that all nations together have found.
func (q *inquiry) doubt(shot *sound.Shot) {
	contributors, _ := shot.Contributors()
	q.review.Doubted, q.nations, q.runs = shot, q.review.Influential(shot), map[runKey]*outcome{}
	q.watch = q.review.Watch()
	q.watch.Resilience = q.review.Resilience(len(contributors))
}

// weighAll judges the shot of all nations again, by the thresholds of the first run.
func (q *inquiry) weighAll(shot *sound.Shot) outcome {
	doubted := q.review.Doubted
	q.review.Doubted = nil
	defer func() { q.review.Doubted = doubted }()
	return q.weigh(shot)
}

// hear finds the event again in the evidence of the nations for which keep is true, and judges it.
func (q *inquiry) hear(keep []bool) outcome { return q.weigh(q.review.Find(keep)) }

// weigh judges what was found; nil: nothing.
func (q *inquiry) weigh(shot *sound.Shot) outcome {
	c := outcome{
		finding: treaty.Inconclusive, reasons: map[treaty.Reason]bool{}, shot: shot,
		someLeftOut: q.review.Doubted != nil,
	}
	if c.shot == nil {
		return c
	}
	cls := c.shot.Classes()
	c.class = cls.Name()
	heavy, missile := cls.Heavy() > noBreachBelow, false
	c.mayHaveLanded = cls.Fire() > noBreachBelow && !c.shot.Landed() && c.shot.MayHaveLanded()
	switch {
	case heavy && c.shot.Landed():
		c.class = treaty.ClassImpact
	case heavy:
		switch {
		case c.shot.OnlyFelt(): // and earthquakes are
			c.class = treaty.ClassUndetermined
		case c.mayHaveLanded:
			c.class = treaty.ClassExplosion
		}
		if missile = c.shot.Missile(); missile {
			c.class = treaty.ClassMissile
		}
	case c.class == treaty.ClassSmallArms && (c.mayHaveLanded || c.shot.Landed()): // or a grenade
		c.class = treaty.ClassUndetermined
	}
	what := c
	at := func(t treaty.Time) outcome { return q.judged(what, cls, missile, t) }
	c = at(c.shot.Places[0].Time)
	q.checkTiming(&c, at)
	return c
}

// judged is what the map and the clauses of a moment say of what was found.
func (q *inquiry) judged(c outcome, cls weapon.Classes, missile bool, t treaty.Time) outcome {
	c.reasons = map[treaty.Reason]bool{}
	if c.shot.Points() {
		q.spots = q.readPoints(q.spots[:0], c.shot.Places, t)
	} else {
		q.spots = q.readMap(q.spots[:0], c.shot.Places, t)
	}
	c.odds = ground.Control(q.spots)
	if q.strike != nil {
		q.decideStrike(&c, t)
	} else {
		did := conduct(q.places[:0], q.spots, cls, t, missile)
		q.places, did.AirDefence, did.Region = did.Places, q.airDefence, regionOf(c.shot.Places)
		q.judge.decide(&c, cls, q.judge.rules.Weigh(did, q.docket))
	}
	if len(c.shot.Places) > 1 && !c.shot.Points() && disagree(q.spots, c.shot.Places) {
		c.reasons[treaty.ReasonMirrorSolution] = true
	}
	if c.shot.Disagree() {
		c.reasons[treaty.ReasonPoorFit] = true
	}
	return c
}

// readMap reads the map of a moment all over the places that an event may have been at. It appends to out.
func (q *inquiry) readMap(out []ground.Spot, places []sound.Place, t treaty.Time) []ground.Spot {
	m := q.mapAt(t)
	out = slices.Grow(out, int(len(places)*ground.SpotsEach))
	for i := range places {
		p := &places[i]
		out = m.Spread(out, q.frame.Local(p.Position), &p.Cov, p.Weight)
	}
	return out
}

// readPoints reads the map of a moment at points. It appends to out.
func (q *inquiry) readPoints(out []ground.Spot, points []sound.Place, t treaty.Time) []ground.Spot {
	at, weights := make([]ground.Vec, len(points)), make([]float64, len(points))
	for i := range points {
		at[i], weights[i] = q.frame.Local(points[i].Position), points[i].Weight
	}
	return q.mapAt(t).Points(out, at, weights)
}

// mapAt is the map of a moment around the event.
func (q *inquiry) mapAt(t treaty.Time) *ground.Map {
	redrawn := len(q.judge.atlas.Redrawn.Between(math.MinInt64, t))
	m := q.maps[redrawn]
	if m == nil {
		m = q.judge.atlas.At(&q.frame, t)
		q.maps[redrawn] = m
	}
	return m
}

// disagree reports whether the places that an event may have been at lie on different sides.
func disagree(spots []ground.Spot, places []sound.Place) bool {
	sides := [2]bool{}
	for i := range places {
		var sum [3]float64
		for _, sp := range spots[int(i*ground.SpotsEach):int((i+1)*ground.SpotsEach)] {
			for k := range sum {
				sum[k] += sp.Odds[k]
			}
		}
		for x := range sides {
			sides[x] = sides[x] || sum[x] > float64(ground.SpotsEach)/2 && places[i].Weight > 0.01
		}
	}
	return sides[0] && sides[1]
}

// conduct is an event as the accord's rules take it: fire, of whoever holds the place. It appends the spots to places.
func conduct(
	places []treaty.Spot, spots []ground.Spot, cls weapon.Classes, t treaty.Time, missile bool,
) *treaty.Conduct {
	c := &treaty.Conduct{Act: treaty.ActFire, Time: t, Places: slices.Grow(places, len(spots))}
	c.Weapons = cls.Weapons(missile)
	for i := range spots {
		c.Places = append(c.Places, spots[i].Treaty())
	}
	return c
}

// regionOf returns a circle around the likeliest of some places that holds them all, with three sigmas of each.
func regionOf(places []sound.Place) treaty.Circle {
	radius := 0.0
	for i := range places {
		p := &places[i]
		spread := num.Mul(3, math.Sqrt(max(p.Cov[0][0], p.Cov[1][1])))
		radius = max(radius, apart(places[0].Position, p.Position)+spread)
	}
	return circleAround(places[0].Position, radius)
}

// circleAround returns a circle with a radius of at least some metres.
func circleAround(p treaty.Position, metres float64) treaty.Circle {
	return treaty.Circle{Centre: p, RadiusM: uint32(min(metres, 1e7)) + 1}
}

// regionAround returns the circle of three sigmas around an assessment's place.
func regionAround(a *treaty.Assessment) treaty.Circle {
	return circleAround(a.Position, num.Mul(3, math.Sqrt(float64(max(a.Covariance.EE, a.Covariance.NN))))/1000)
}
