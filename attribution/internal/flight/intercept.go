package flight

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Tolerances for linking a projectile's track to its launch and to its target.
const (
	// A projectile's track starts at most roundSeenS after the launch, and extrapolates back to within launchNearM of
	// the launch point.
	roundSeenS, launchNearM = 15, 1500
	// A projectile hit a target if its extrapolated course passes within hitNearM of the target, at most hitWithinS
	// after the projectile's last plot.
	hitNearM, hitWithinS = 200, 5
)

// Interceptions returns the nations that tracked a shot's projectile until it ended at another flying object.
func (p *Picture) Interceptions(shot *event.Event, w treaty.WatcherSet) []treaty.Nation {
	return p.hits(p.roundsOf(shot, w))
}

// MissilesFrom returns the nations that tracked a shot's projectile and classified it as a missile.
func (p *Picture) MissilesFrom(shot *event.Event, w treaty.WatcherSet) []treaty.Nation {
	other := func(tr *track) bool { return commonClass(tr) != treaty.ClassMissile }
	return nationsOf(slices.DeleteFunc(p.roundsOf(shot, w), other), (*track).nation)
}

// roundsOf returns the tracks of a shot's projectile: the fast tracks that extrapolate back to the shot's position.
func (p *Picture) roundsOf(shot *event.Event, w treaty.WatcherSet) (rounds []*track) {
	for _, tr := range p.tracks {
		seen := motion.Elapsed(shot.Time, tr.first().t)
		if seen < -diveAfterS || seen > roundSeenS || !w.Counts(tr.nation()) || !tr.last().source.Independent {
			continue
		}
		c := fit(tr.plots[:min(len(tr.plots), fitPlots)])
		if c.Speed() > fastSpeedMps && distance(c.At(shot.Time), surface(shot.Position)) <= launchNearM {
			rounds = append(rounds, tr)
		}
	}
	return rounds
}

// Intercepts returns the nations that saw a passage end at another flying object, as an interceptor does.
func (p *Picture) Intercepts(g *Passage) []treaty.Nation {
	if !g.Kind.IsMunition() && g.Kind != treaty.FlightUnknown {
		return nil
	}
	own := g.tracks()
	by := p.hits(own)
	for i := 0; p.whole != nil && i < len(p.whole.followed); i++ {
		if all := p.whole.followed[i].tracks(); slices.ContainsFunc(all, func(tr *track) bool { return slices.Contains(own, tr) }) {
			by = append(by, p.hits(all)...)
		}
	}
	slices.Sort(by)
	return slices.Compact(by)
}

// hits returns the nations that saw an interception: one of the given projectile tracks ends at another object that the
// same nation tracked. A track without heights appears to hit everything that it flies over. Such a track is therefore
// ignored if its nation also tracked the projectile with heights.
func (p *Picture) hits(rounds []*track) []treaty.Nation {
	hit := func(round *track) bool {
		better := func(tr *track) bool { return tr.nation() == round.nation() && tr.last().hasHeight }
		if !round.last().hasHeight && slices.ContainsFunc(rounds, better) {
			return false
		}
		return slices.ContainsFunc(p.tracks, func(target *track) bool {
			// Another nation's track must not erase the target.
			itself := func(tr *track) bool { return tr.nation() == round.nation() && tr.passesPlot(target.first()) }
			return target.nation() == round.nation() && len(target.plots) >= 3 && round.endsAt(target) &&
				!slices.ContainsFunc(rounds, itself)
		})
	}
	return nationsOf(slices.DeleteFunc(slices.Clone(rounds), func(round *track) bool { return !hit(round) }),
		(*track).nation)
}

// endsAt reports whether the projectile's track tr, extrapolated from its end, meets the target's track. The two
// velocities must differ, because otherwise both tracks show the same object.
func (tr *track) endsAt(target *track) bool {
	t := tr.last().t
	if target == tr || !target.covers(t, overhangS) {
		return false
	}
	ps := target.around(t, 2)
	c, own := fit(ps), &tr.course
	apart, closing := own.At(t).Sub(c.At(t)), own.Velocity.Sub(c.Velocity)
	if length(closing) < max(fastSpeedMps, own.Speed()/2) {
		return false
	}
	nearest := min(max(0, -apart.Dot(closing)/closing.Dot(closing)), hitWithinS)
	sigma := num.Norm3(own.Sigma(motion.Later(t, nearest)), own.Bias, 0)
	return length(motion.Advance(apart, closing, nearest)) <= hitNearM+gate(sigma, ps[0].sigma(), 0)
}

// groundHeightM is how far above a radar the ground at a blast may be, in addition to the radar's height error.
const groundHeightM = 100

// HitsGround reports whether at least two honest nations tracked a passage down to the ground at a blast. An
// interceptor that explodes at a low target looks the same, so the result is false if an honest nation tracked a
// possible target there.
//
// `assumed` lists the nations whose plots are incomplete. If any nation tracked a possible target, these nations count
// as having tracked it too.
func (p *Picture) HitsGround(g *Passage, blast *event.Event, assumed []treaty.Nation) bool {
	own := g.tracks()
	var dives []*track
	for _, tr := range p.witnesses {
		if tr.endsIn(blast) && tr.last().source.Independent && g.Watch.Counts(tr.nation()) && tr.isDownBy(blast.Time) &&
			slices.ContainsFunc(own, tr.continues) {
			dives = append(dives, tr)
		}
	}
	if honest(g.Watch, dives) < event.Backing {
		return false
	}
	at := surface(blast.Position)
	var targets []*track
	for _, tr := range p.tracks {
		if len(tr.plots) < 3 || !g.Watch.Counts(tr.nation()) || !tr.passes(blast.Time, at, hitNearM/3) {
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

// continues reports whether the track shows the object of the track o, when the first of the two ends.
func (tr *track) continues(o *track) bool {
	both := statesAt([]*track{tr, o}, min(tr.last().t, o.last().t), (*track).mayShowAt)
	return len(both) == 2 && both[0].matches(&both[1])
}

// isDownBy reports whether the track's last heights extrapolate to the ground by time t.
func (tr *track) isDownBy(t treaty.Time) bool {
	ps := tr.plots[max(0, len(tr.plots)-fitPlots):]
	if slices.ContainsFunc(ps, func(p *plot) bool { return !p.hasHeight }) {
		return false
	}
	c := motion.Fit(len(ps), func(i int) motion.Fix {
		return motion.Fix{Time: ps[i].t, At: ground.Vec{ps[i].height}, Noise: ps[i].noise}
	})
	return c.At(t)[0] <= groundHeightM+num.Mul(2, min(c.Sigma(t), groundHeightM))
}
