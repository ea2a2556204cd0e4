package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/sight"
	"truceline/attribution/sound"
	"truceline/internal/sameshot"
	"truceline/treaty"
)

// A second search proves a breach without some watchers, but excuses keep the evidence of all. Otherwise the search
// that omits the nations who saw a target, an intruder or the enemy's gun would accuse the victim. Each excuse needs the
// evidence of an honest nation, so the omitted watchers cannot supply one by themselves.

// absence is the scene of a second search, with its judge.
type absence struct {
	of    *event.Absence
	judge *Judge
	scene *Scene
	memo  Memo
	// In a probe, these fields are set as in Context.
	budget  *sound.Budget
	hopeful bool
}

func (s *Scene) isPresent(k treaty.Nation) bool { return !slices.Contains(s.absent, k) }

// without returns the scene of a second search. `near` must hold the evidence of `whole` that lies within a.Around.
func (j *Judge) without(whole *Scene, near []*event.Evidence, a *event.Absence) *absence {
	// Where the accord names no watchers, e would otherwise shrink with the number of nations.
	accord, part := *j.accord, *j
	accord.Policy.Resilience = max(accord.Policy.Resilience, uint32(a.Resilience))
	part.accord, part.shots = &accord, j.shots.Under(&accord)

	s := *whole
	s.whole, s.absent, s.absentSeals = whole, a.Nations, map[treaty.Hash]bool{}
	present := make([]*event.Evidence, 0, len(near))
	for _, x := range near {
		if s.isPresent(x.Nation) {
			present = append(present, x)
		} else {
			s.absentSeals[x.Ref.Seal] = true
		}
	}
	s.Sounds = part.shots.PrepareAfter(whole.Sounds, present)
	inside := Within(a.Around)
	s.air = whole.air.Only(func(x *event.Evidence) bool { return s.isPresent(x.Nation) && inside(x) })
	return &absence{of: a, judge: &part, scene: &s}
}

// withBlasts returns a copy of `a` whose events are the given blasts, and the acts and passages of its scene.
func (a *absence) withBlasts(blasts []event.Event) *absence {
	of := *a.of
	of.Events = append([]event.Event{}, a.judge.EventsOf(a.scene, slices.Clone(blasts))...)
	return &absence{of: &of, judge: a.judge, scene: a.scene}
}

// Within returns a test whether a detection's sensor stands in a circle. Seismic and infrasound stations always pass,
// because they sense a blast from afar.
func Within(c treaty.Circle) func(*event.Evidence) bool {
	metresTo := roughDistanceFrom(c.Centre)
	return func(x *event.Evidence) bool {
		d := x.Detection
		return metresTo(d.Pose.Position) <= float64(c.RadiusM) || d.Modality == treaty.ModalitySeismic ||
			d.Modality == treaty.ModalityInfrasound
	}
}

// evidenceWithin returns the evidence that passes [Within].
func (s *Scene) evidenceWithin(c treaty.Circle) (near []*event.Evidence) {
	inside := Within(c)
	for _, x := range s.Sounds.Evidence() {
		if inside(x) {
			near = append(near, x)
		}
	}
	return near
}

// withoutAbsent returns the blasts with only the arrivals that the scene of a second search holds. It omits those that
// have too few left.
func (s *Scene) withoutAbsent(blasts []event.Event) (left []event.Event) {
	for _, e := range blasts {
		present := s.Sounds.Lookup(e.Members)
		e.Members = make([]treaty.Ref, 0, len(present))
		for _, x := range present {
			if event.Heard(x.Detection) {
				e.Members = append(e.Members, x.Ref)
			}
		}
		slices.SortFunc(e.Members, treaty.Ref.Compare)
		e.Members = slices.Compact(e.Members)
		e.Nations = slices.DeleteFunc(slices.Clone(e.Nations), func(k treaty.Nation) bool { return !s.isPresent(k) })
		if len(e.Members) >= sound.MinArrivals {
			left = append(left, e)
		}
	}
	return left
}

// examineWithout judges an event that a second search of the scene `whole` has found.
func (j *Judge) examineWithout(whole *Scene, e *event.Event, facts *treaty.LedgerFacts, c *Context) Result {
	a := c.Memo.forScene(whole).absences.Get(e.Absence, func(*absence) *absence {
		return j.without(whole, whole.evidenceWithin(e.Absence.Around), e.Absence)
	})
	return a.examine(e, facts, c)
}

// examine judges an event of a second search. c is the context of the scene with all nations.
func (a *absence) examine(e *event.Event, facts *treaty.LedgerFacts, c *Context) Result {
	part := *c
	part.Events, part.Memo, part.whole = a.of.Events, &a.memo, c
	part.budget, part.hopeful = a.budget, a.hopeful
	return a.judge.Examine(a.scene, e, facts, &part)
}

// withOmitted completes the neighbours that a second search has found. It adds the blasts that only all nations
// together have heard, and takes their word on a blast that the remaining nations leave in doubt.
func (q *examination) withOmitted(near neighbourhood) neighbourhood {
	if q.whole == nil {
		return near
	}
	if q.omitted == nil {
		q.omitted = q.whole.neighbours()
	}
	found := map[treaty.Ref]*event.Event{}
	for i, blasts := 0, q.blasts(); i < len(blasts); i++ {
		for _, r := range blasts[i].Members {
			found[r] = &blasts[i]
		}
	}
	for _, b := range q.omitted {
		// The omitted nations' detections must not make a blast seem new.
		present := slices.DeleteFunc(slices.Clone(b.Members), func(r treaty.Ref) bool { return q.scene.absentSeals[r.Seal] })
		var same *event.Event
		shared := map[*event.Event]int{}
		for _, r := range present {
			if e := found[r]; e != nil {
				if shared[e]++; sameshot.Overlaps(shared[e], len(present), len(e.Members)) {
					same = e
				}
			}
		}
		switch i := slices.IndexFunc(near, func(o neighbour) bool { return o.Event == same }); {
		case event.Match(present, treaty.NewCites(q.event.Members)) >= sameshot.MinOverlap:
		case i < 0:
			near = append(near, b)
		case (b.fired || b.landed) && !near[i].fired && !near[i].landed:
			near[i].fired, near[i].landed = b.fired, b.landed
		}
	}
	return near
}

// ownOutcome locates the event with all nations of q's scene, and applies a test to it as a shot by the given party.
func (q *examination) ownOutcome(party treaty.Party, test func(*outcome) bool) bool {
	if q.located == nil {
		shot := q.locate()
		if shot == nil {
			return false
		}
		q.prepareLeaveOut(shot)
	}
	return test(&outcome{party: party, shot: q.located})
}

// isExcusedByAll reports whether the evidence of all nations shows that a breach which a second search has found may be
// an echo, an impact, or a copy of another breach by spoofed clocks.
func (q *examination) isExcusedByAll(a *treaty.Assessment) bool {
	w := q.whole
	return w != nil && a.Flight == nil && w.ownOutcome(a.Party, func(c *outcome) bool {
		own := &outcome{party: a.Party, shot: q.located}
		if !own.shot.SamePlace(c.shot) {
			return false
		}
		return w.anyIsBreach(w.review.Twins(c.shot)) ||
			(w.mayBeEcho(c, w.watch.Resilience) || w.mayBeImpact(own, c)) && q.watch.Honest(q.landingTrackers(own)) == 0
	})
}

// mayBeImpact reports whether the omitted microphones leave a shot's class in doubt, and an honest nation supports that
// doubt: it has heard an impact too, or a round of the other party that can have landed there. Classifiers err, and one
// of the searches omits just those that were right. `without` and `with` are the shot without and with those nations.
func (q *examination) mayBeImpact(without, with *outcome) bool {
	blast := without.shot.Event()
	blast.Members = slices.Collect(treaty.NewCites(slices.Concat(blast.Members, with.shot.Event().Members)).All())
	if _, fired, _ := q.scene.Sounds.Testimony(&blast, q.watch.Resilience); fired || len(without.shot.Tracks()) > 0 {
		return false
	}
	impacts := slices.DeleteFunc(q.scene.Sounds.Lookup(blast.Members), func(x *event.Evidence) bool {
		return sight.EndSaid(x.Detection) != sight.Landing
	})
	return q.watch.Honest(nationsOf(impacts, q.watch)) > 0 || slices.ContainsFunc(q.neighbours(), func(b neighbour) bool {
		return b.fired && b.holder != with.party && b.Time < blast.Time && blast.Time.Sub(b.Time) <= longestRoundFlight &&
			groundDistanceM(b.Position, blast.Position) <= longestRoundRangeM
	})
}
