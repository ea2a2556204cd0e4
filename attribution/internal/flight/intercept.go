package flight

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Times in seconds, distances in metres.
const (
	// A round is first seen at most roundSeen after its launch, and at most launchNear from where its course leads back to.
	roundSeen, launchNear = 15, 1500
	// A round has ended at a target if its course passes within hitNear of it, at most hitWithin after its last plot.
	hitNear, hitWithin = 200, 5
)

// Interceptions returns the nations that followed a shot's round until it ended at something else that flew.
func (p *Picture) Interceptions(shot *event.Event, w treaty.Watch) []treaty.Nation {
	return p.hits(p.roundsOf(shot, w))
}

// MissilesFrom returns the nations that followed a shot's round and take it for a missile.
func (p *Picture) MissilesFrom(shot *event.Event, w treaty.Watch) []treaty.Nation {
	other := func(tr *track) bool { return commonClass(tr) != treaty.ClassMissile }
	return nationsOf(slices.DeleteFunc(p.roundsOf(shot, w), other), (*track).nation)
}

// roundsOf returns the fast tracks that lead back to a shot.
func (p *Picture) roundsOf(shot *event.Event, w treaty.Watch) (rounds []*track) {
	for _, tr := range p.tracks {
		seen := motion.Elapsed(shot.Time, tr.first().t)
		if seen < -diveAfter || seen > roundSeen || !w.Counts(tr.nation()) || !tr.last().source.Independent {
			continue
		}
		c := fit(tr.plots[:min(len(tr.plots), fitPlots)])
		if c.Speed() > fastSpeed && distance(c.At(shot.Time), surface(shot.Position)) <= launchNear {
			rounds = append(rounds, tr)
		}
	}
	return rounds
}

// Intercepts returns the nations that saw a passage end at something else that flew, as an interceptor does.
func (p *Picture) Intercepts(g *Passage) []treaty.Nation {
	if !g.Kind.IsMunition() && g.Kind != treaty.FlightUnknown {
		return nil
	}
	return p.hits(g.tracks())
}

// hits returns the nations that have a track among rounds that ends at something else that they tracked. A track without
// heights counts only if its nation has no better one, since it seems to hit all that it flies over.
func (p *Picture) hits(rounds []*track) []treaty.Nation {
	hit := func(round *track) bool {
		better := func(tr *track) bool { return tr.nation() == round.nation() && tr.last().hasHeight }
		if !round.last().hasHeight && slices.ContainsFunc(rounds, better) {
			return false
		}
		return slices.ContainsFunc(p.tracks, func(target *track) bool {
			itself := func(tr *track) bool { return tr.passesPlot(target.first()) }
			return target.nation() == round.nation() && len(target.plots) >= 3 && round.endsAt(target) &&
				!slices.ContainsFunc(rounds, itself)
		})
	}
	return nationsOf(slices.DeleteFunc(slices.Clone(rounds), func(round *track) bool { return !hit(round) }), (*track).nation)
}

// endsAt reports whether a round's last course meets a target. Their velocities must differ, or both are one thing.
func (tr *track) endsAt(target *track) bool {
	t := tr.last().t
	if target == tr || !target.covers(t, overhang) {
		return false
	}
	ps := target.around(t, 2)
	c, own := fit(ps), &tr.course
	apart, closing := own.At(t).Sub(c.At(t)), own.Velocity.Sub(c.Velocity)
	if length(closing) < max(fastSpeed, own.Speed()/2) {
		return false
	}
	nearest := min(max(0, -apart.Dot(closing)/closing.Dot(closing)), hitWithin)
	sigma := num.Norm3(own.Sigma(motion.Later(t, nearest)), own.Bias, 0)
	return length(motion.Advance(apart, closing, nearest)) <= hitNear+gate(sigma, ps[0].sigma(), 0)
}

// groundHeight is how far above a radar the ground at a blast may be, in metres, besides the errors of its heights.
const groundHeight = 100

// HitsGround reports whether two honest nations followed a passage down to the ground at a blast. An interceptor that
// explodes at a low target looks the same, so nothing else may have flown there. The nations of assumed, whose plots
// are incomplete, count as if they had tracked what another nation has.
func (p *Picture) HitsGround(g *Passage, blast *event.Event, assumed []treaty.Nation) bool {
	own := g.tracks()
	var dives []*track
	for _, tr := range p.tracks {
		if tr.endsIn(blast) && tr.last().source.Independent && g.Watch.Counts(tr.nation()) && tr.isDownBy(blast.Time) &&
			slices.ContainsFunc(own, func(o *track) bool { return o == tr || o.precedes(tr) }) {
			dives = append(dives, tr)
		}
	}
	if honest(g.Watch, dives) < event.Backing {
		return false
	}
	at := surface(blast.Position)
	var targets []*track
	for _, tr := range p.tracks {
		if len(tr.plots) < 3 || !g.Watch.Counts(tr.nation()) || !tr.passes(blast.Time, at, hitNear/3) {
			continue
		}
		c := fit(tr.around(blast.Time, 2))
		itself := func(o *track) bool { return length(o.course.Velocity.Sub(c.Velocity)) < o.course.Speed()/2 }
		if !slices.ContainsFunc(dives, itself) {
			targets = append(targets, tr)
		}
	}
	by := slices.Concat(nationsOf(targets, (*track).nation), assumed)
	return len(targets) == 0 || g.Watch.Honest(slices.Compact(slices.Sorted(slices.Values(by)))) == 0
}

// isDownBy reports whether the track's last heights lead to the ground by a time.
func (tr *track) isDownBy(t treaty.Time) bool {
	ps := tr.plots[max(0, len(tr.plots)-fitPlots):]
	if slices.ContainsFunc(ps, func(p *plot) bool { return !p.hasHeight }) {
		return false
	}
	c := motion.Fit(len(ps), func(i int) motion.Fix {
		return motion.Fix{Time: ps[i].t, At: ground.Vec{ps[i].height}, Noise: ps[i].noise}
	})
	return c.At(t)[0] <= groundHeight+num.Mul(2, min(c.Sigma(t), groundHeight))
}
