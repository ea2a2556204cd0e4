package judge

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/gunfire"
	"truceline/attribution/num"
	"truceline/attribution/sound"
	"truceline/attribution/weapon"
	"truceline/treaty"
)

// outcome is the result of judging an event once, either with the evidence of all nations or with some nations left
// out.
type outcome struct {
	finding    treaty.Finding
	party      treaty.Party
	clause     *treaty.Clause
	likelihood float64
	control    treaty.PartyOdds
	reasons    map[treaty.Reason]bool
	shot       *sound.Shot // nil if the evidence used does not show the event
	class      treaty.EventClass

	mayHaveLanded bool // the blast may be an impact: nothing proves outgoing fire
	excused       int  // the number of clauses from which an exception may excuse the shot

	premise // under which the event was judged
}

// A premise holds everything by which two outcomes of one examination can differ. The zero value judges the event as
// fire, on the evidence of all nations.
type premise struct {
	subset
	airDefence bool           // the shot is taken for air defence
	landing    treaty.Landing // see [examination.followRound]
	strike     strike         // unless zero, the blast is taken for this strike, and not for fire
}

// A subset is the evidence of a leave-out run. The zero value stands for the base run.
type subset struct {
	someLeftOut bool   // lowers the thresholds
	nations     uint64 // bit i is set if the run uses the i-th nation of the review
	soundOnly   bool   // see sound.Run
}

// examination holds the state of one assessment, which judges an event many times with different nations left out. It
// has the shared inputs and the cached results.
type examination struct {
	judge   *Judge
	scene   *Scene
	event   *event.Event
	review  *sound.Review // set by `locate`
	facts   *treaty.LedgerFacts
	context *Context
	changes ground.Times // times at which a line, zone, clause or notice changes

	// prepareLeaveOut sets these fields.
	// whose evidence counts here, and how many may lie; set even if the accord names no watchers
	watch   treaty.WatcherSet
	located *sound.Shot     // from the evidence of all nations
	nations []treaty.Nation // nations whose evidence may have influenced the finding
	runs    map[premise]*outcome

	awaitsLanding bool // set if the finding depends on whether the projectile is heard to land

	searched []event.Event    // cached result of [examination.blasts]
	round    *gunfire.Finding // set once [examination.heardLanding] has run
	sites    siteFinding
	memo     *sceneMemo
	whole    *examination  // in a second search, the examination of the same event in the scene with all nations
	omitted  neighbourhood // cached result of whole.neighbours

	frame  ground.Frame        // local frame at the event
	maps   map[int]*ground.Map // maps in that frame, keyed by how often a line or zone had changed
	spots  []ground.Spot       // `spots` and `places` are scratch buffers, reused to avoid allocations
	places []treaty.Spot
}

// newExamination starts the assessment of an event that a search found in the scene.
func (j *Judge) newExamination(s *Scene, e *event.Event, facts *treaty.LedgerFacts, c *Context) *examination {
	q := &examination{
		judge: j, scene: s, event: e, facts: facts, context: c,
		changes: j.changeTimes(facts), memo: c.Memo.forScene(s),
		frame: ground.NewFrame(e.Position), maps: map[int]*ground.Map{},
	}
	if s.whole != nil {
		q.whole = j.newExamination(s.whole, e, facts, c.whole)
	}
	return q
}

// locate locates the event from the evidence of all nations. It returns nil if that does not show the event.
func (q *examination) locate() *sound.Shot {
	q.review = q.scene.Sounds.Review(q.event)
	q.review.Events, q.review.Budget = q.context.Events, cmp.Or(q.context.budget, q.review.Budget)
	return q.review.Find(sound.Run{Keep: q.review.Everybody(), WarmStart: q.context.hopeful})
}

// prepareLeaveOut prepares q to judge the event again with nations left out. The argument is the shot as located from
// the evidence of all nations.
func (q *examination) prepareLeaveOut(shot *sound.Shot) {
	contributors, _ := shot.Contributors()
	q.located, q.nations, q.runs = shot, q.review.Influential(shot), map[premise]*outcome{}
	q.watch = q.review.Watch()
	q.watch.Resilience = q.review.Resilience(len(contributors))
}

// runOf returns the leave-out run on a subset of the evidence.
func (q *examination) runOf(of subset) sound.Run {
	keep := make([]bool, len(q.review.Nations()))
	for i := range keep {
		keep[i] = of.nations&(1<<i) != 0
	}
	return sound.Run{Keep: keep, Base: q.located, SoundOnly: of.soundOnly}
}

// judgeShot classifies a shot and applies the accord to it. A nil shot is INCONCLUSIVE.
func (q *examination) judgeShot(shot *sound.Shot, p premise) outcome {
	c := outcome{finding: treaty.Inconclusive, reasons: map[treaty.Reason]bool{}, shot: shot, premise: p}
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
		case c.shot.OnlyFelt(): // Seismic evidence alone may be an earthquake.
			c.class = treaty.ClassUndetermined
		case c.mayHaveLanded:
			c.class = treaty.ClassExplosion
		}
		if missile = c.shot.Missile(); missile {
			c.class = treaty.ClassMissile
		}
	// Without proof of outgoing fire, a sound like small arms may be a grenade.
	case c.class == treaty.ClassSmallArms && (c.mayHaveLanded || c.shot.Landed()):
		c.class = treaty.ClassUndetermined
	}
	what := c
	at := func(t treaty.Time) outcome { return q.judgeAt(what, cls, missile, t) }
	c = at(c.shot.Places[0].Time)
	q.checkTiming(&c, at)
	return c
}

// judgeAt returns a copy of c with the finding filled in, using the map and clauses in force at time t.
func (q *examination) judgeAt(c outcome, cls weapon.Classes, missile bool, t treaty.Time) outcome {
	c.reasons = map[treaty.Reason]bool{}
	if c.shot.Points() {
		q.spots = q.readPoints(q.spots[:0], c.shot.Places, t)
	} else {
		q.spots = q.readMap(q.spots[:0], c.shot.Places, t)
	}
	c.control = ground.Control(q.spots)
	if c.isStrike() {
		q.decideStrike(&c, t)
	} else {
		did := conduct(q.places[:0], q.spots, cls, t, missile)
		q.places, did.AirDefence, did.Region = did.Places, c.airDefence, regionOf(c.shot.Places)
		did.Landing = c.landing
		q.judge.decide(&c, cls, q.judge.rules.Weigh(did, q.facts))
	}
	if len(c.shot.Places) > 1 && !c.shot.Points() && spansBothSides(q.spots, c.shot.Places) {
		c.reasons[treaty.ReasonMirrorSolution] = true
	}
	if c.shot.Disagree() {
		c.reasons[treaty.ReasonPoorFit] = true
	}
	return c
}

// readMap samples the map in force at time t around each candidate position, according to that position's error. It
// appends the samples to `out`.
func (q *examination) readMap(out []ground.Spot, places []sound.Place, t treaty.Time) []ground.Spot {
	m := q.mapAt(t)
	out = slices.Grow(out, int(len(places)*ground.SpotsEach))
	for i := range places {
		p := &places[i]
		out = m.Spread(out, q.frame.Local(p.Position), &p.Cov, p.Weight)
	}
	return out
}

// readPoints samples the map in force at time t, once at each of the given points. It appends the samples to `out`.
func (q *examination) readPoints(out []ground.Spot, points []sound.Place, t treaty.Time) []ground.Spot {
	at, weights := make([]ground.Vec, len(points)), make([]float64, len(points))
	for i := range points {
		at[i], weights[i] = q.frame.Local(points[i].Position), points[i].Weight
	}
	return q.mapAt(t).Points(out, at, weights)
}

// mapAt returns the map around the event that is in force at t.
func (q *examination) mapAt(t treaty.Time) *ground.Map {
	redrawn := len(q.judge.atlas.Redrawn.Between(math.MinInt64, t))
	m := q.maps[redrawn]
	if m == nil {
		m = q.judge.atlas.At(&q.frame, t)
		q.maps[redrawn] = m
	}
	return m
}

// spansBothSides reports whether the event has candidate places on both parties' ground.
func spansBothSides(spots []ground.Spot, places []sound.Place) bool {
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

// conduct describes a shot as input for the accord's rules: fire by the party that holds the place. `spots` holds
// samples of the map around the shot. They are converted and appended to the buffer `places`, whose memory the result
// shares.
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

// regionOf returns a circle that contains all of a shot's candidate places, with a margin of three sigmas. Its centre
// is the likeliest place.
func regionOf(places []sound.Place) treaty.Circle {
	radius := 0.0
	for i := range places {
		p := &places[i]
		spread := num.Mul(3, math.Sqrt(max(p.Cov[0][0], p.Cov[1][1])))
		radius = max(radius, groundDistanceM(places[0].Position, p.Position)+spread)
	}
	return circleAround(places[0].Position, radius)
}

// circleAround returns a circle around p with radiusM rounded up, and capped at 10,000 km.
func circleAround(p treaty.Position, radiusM float64) treaty.Circle {
	return treaty.Circle{Centre: p, RadiusM: uint32(min(radiusM, 1e7)) + 1}
}

// regionAround returns the circle of three sigmas around an assessment's place.
func regionAround(a *treaty.Assessment) treaty.Circle {
	return circleAround(a.Position, num.Mul(3, math.Sqrt(float64(max(a.Covariance.EE, a.Covariance.NN))))/1000)
}
