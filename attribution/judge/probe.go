package judge

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/sight"
	"truceline/attribution/sound"
	"truceline/treaty"
)

// Few second searches find a breach, so a probe first predicts the result of each. It searches only around the site's
// leads, and assesses hopefully: from the event's place, without leave-out runs, and without looking for echoes or
// duplicates. A probe only decides whether the full search runs, and so cannot accuse anybody.

// A prediction is the result of a probe.
type prediction int

const (
	noBreach prediction = iota
	newBreach
	exhausted // the budget is spent, so the result is unknown
)

// probe predicts the result of a second search.
func (h *secondSearcher) probe(at *site, a *absence, hasBlasts bool, budget *sound.Budget) prediction {
	search := sound.Completion{Certain: a.scene.withoutAbsent(at.certain), Since: h.From, Budget: budget}
	hasVoter := func(e event.Event) bool {
		return slices.ContainsFunc(slices.Concat(e.Members, e.Tracks), func(r treaty.Ref) bool { return at.voters[r] })
	}
	hints := slices.DeleteFunc(slices.Clone(at.uncertain), func(e event.Event) bool { return !hasVoter(e) })
	var blasts []event.Event
	if hasBlasts {
		blasts = a.judge.shots.Probe(a.scene.Sounds, search, sound.Probe{Hints: hints, Voters: at.voters})
	}
	if budget.IsSpent() {
		return exhausted
	}
	found, pending := h.assessProbe(at, a, blasts, budget)
	if known := blasts; len(pending) > 0 {
		if hasBlasts {
			search.Certain = known
		}
		blasts = a.judge.shots.Probe(a.scene.Sounds, search, a.scene.landingProbe(pending, at.uncertain))
		if !slices.EqualFunc(blasts, known, func(a, b event.Event) bool { return slices.Equal(a.Members, b.Members) }) {
			found, _ = h.assessProbe(at, a, blasts, budget)
		}
	}
	switch {
	case found:
		return newBreach
	case budget.IsSpent():
		return exhausted
	}
	return noBreach
}

// assessProbe reports whether the blasts of a probe give a new breach. If not, it returns the events that may still
// become one once their landings are known.
func (h *secondSearcher) assessProbe(
	at *site, a *absence, blasts []event.Event, budget *sound.Budget,
) (found bool, pending []event.Event) {
	hopeful := a.withBlasts(blasts)
	hopeful.budget, hopeful.hopeful = budget, true
	strict := &absence{of: hopeful.of, judge: a.judge, scene: a.scene, budget: budget}
	for e := range h.suspects(at, hopeful) {
		if budget.IsSpent() {
			return false, nil
		}
		b, awaitsLanding := h.assessIn(hopeful, &e)
		if h.isNewBreach(&e, &b) {
			if b, _ = h.assessIn(strict, &e); h.isNewBreach(&e, &b) && !budget.IsSpent() {
				return true, nil
			}
			awaitsLanding = true
		}
		if awaitsLanding {
			pending = append(pending, e)
		}
	}
	return false, pending
}

// findVoters returns the detections from which a probe looks for a site's blasts: its watchers' leads, and their
// sounds around a sign of fire that names no place, such as the bearing of a flash. Such signs prove nothing without an
// honest nation.
func (at *site) findVoters() map[treaty.Ref]bool {
	voters := map[treaty.Ref]bool{}
	for _, x := range at.near {
		if at.leads[x.Ref] && at.watch.Counts(x.Nation) {
			voters[x.Ref] = true
		}
	}
	signs := slices.DeleteFunc(slices.Clone(at.near), func(x *event.Evidence) bool {
		d := x.Detection
		return !at.tracked[x.Ref] || d.Trajectory != nil || d.Location != nil
	})
	if at.watch.Honest(nationsOf(signs, at.watch)) == 0 {
		return voters
	}
	from, until := signs[0].Detection.Time.Value, signs[len(signs)-1].Detection.Time.Value
	for _, x := range at.near {
		d := x.Detection
		if event.Heard(d) && d.Time.Value >= from.Add(-laterOrigin) && d.Time.Value <= until.Add(soundTravel) &&
			at.watch.Counts(x.Nation) && at.isNear(d.Pose.Position) {
			voters[x.Ref] = true
		}
	}
	return voters
}

// landingProbe returns the probe for the landings of some events, which must be in time order. It looks for them among
// the uncertain blasts, around the reports of impacts, and at the ends of the events' tracks.
func (s *Scene) landingProbe(events, uncertain []event.Event) sound.Probe {
	from, until := events[0].Time, events[len(events)-1].Time.Add(event.LandingWait)
	p := sound.Probe{Voters: map[treaty.Ref]bool{}, Landings: true}
	p.Hints = slices.DeleteFunc(slices.Clone(uncertain), func(e event.Event) bool { return e.Time > until })
	for _, x := range s.between(from, until) {
		if event.Heard(x.Detection) && sight.EndSaid(x.Detection) == sight.Landing {
			p.Voters[x.Ref] = true
		}
	}
	for _, e := range events {
		for _, r := range e.Tracks {
			p.Voters[r] = true
		}
	}
	return p
}
