package flight

import (
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// minTargetTrackS is the duration below which a slow radar track may be a false alarm. If a radar gives a false
	// track a class, such as drone, that track is shorter than this. A liar who copies it therefore cannot create a
	// target for air defence. False tracks without a class can last longer, and stray.go handles them.
	minTargetTrackS = 20
	// targetAfterS is the latest time after a shot at which its target may first be plotted.
	targetAfterS = 15
	// targetDriftMps is the speed at which a target is assumed to have approached the shot since it was plotted.
	targetDriftMps = 30
	// maxTargets bounds the tracks of one nation that are compared for one shot.
	maxTargets = 64
)

// Aim describes where and when the target of a shot may have been.
type Aim struct {
	Shot *event.Event
	// Side is the side from which the shot was fired.
	Side ground.Side
	// Reach is the range of the weapon as air defence, in metres.
	Reach float64
	// Within is the period before the shot in which a target must have been plotted.
	Within time.Duration
	// IgnoreFixedClutter excludes tracks at places where their nation reports plots all the time, such as wind
	// turbines.
	IgnoreFixedClutter bool
}

// HasTarget reports whether the shot may have been aimed at a flying object (rule F6 in doc.go). `assumed` lists the
// nations whose plots are incomplete. They count as if they had tracked a target.
func (p *Picture) HasTarget(aim Aim, w treaty.WatcherSet, assumed []treaty.Nation) bool {
	var lasting, brief []*track
	at := surface(aim.Shot.Position)
	for _, tr := range p.tracks {
		switch {
		case !w.Counts(tr.nation()) || !tr.comesNear(&aim, at) || !tr.mayBeTarget(&aim):
		case aim.IgnoreFixedClutter && p.isFixedClutter(tr, aim.Shot.Time, w):
		case tr.mayBeClutter() || p.mayBeStray(tr):
			brief = appendWithinLimit(brief, tr)
		default:
			lasting = appendWithinLimit(lasting, tr)
		}
	}
	// An object with a long track is a target if one honest nation tracked it. A brief radar track may be clutter that
	// liars have copied, so two honest nations must have tracked such an object.
	return confirmed(lasting, assumed, w, 1) || confirmed(slices.Concat(lasting, brief), assumed, w, event.Backing)
}

// appendWithinLimit appends tr to a list that is sorted by nation, unless the list already has maxTargets tracks of
// that nation.
func appendWithinLimit(list []*track, tr *track) []*track {
	if len(list) >= maxTargets && list[len(list)-maxTargets].nation() == tr.nation() {
		return list
	}
	return append(list, tr)
}

// confirmed reports whether at least the given number of honest nations tracked the same object. The nations in
// `assumed` count as having tracked every object.
func confirmed(tracks []*track, assumed []treaty.Nation, w treaty.WatcherSet, nations int) bool {
	for _, seed := range tracks {
		by := slices.Clone(assumed)
		for _, tr := range tracks {
			if !slices.Contains(by, tr.nation()) && (tr == seed || tr.coincides(seed)) {
				by = append(by, tr.nation())
			}
		}
		if w.Honest(by) >= nations {
			return true
		}
	}
	return w.Honest(assumed) >= nations
}

// comesNear reports whether the track has a plot within aim.Reach of `at`, the shot's position. A plot counts only if
// its nation sealed it before it could have been copied from another nation.
func (tr *track) comesNear(aim *Aim, at ground.Vec) bool {
	t := aim.Shot.Time
	recent := tr.between(t.Add(-aim.Within), motion.Later(t, targetAfterS))
	return slices.ContainsFunc(recent, func(p *plot) bool {
		return p.source.Independent &&
			distance(p.at, at) <= aim.Reach+num.Mul(targetDriftMps, max(0, motion.Elapsed(p.t, t)))
	})
}

// mayBeClutter reports whether tr is a radar track that is as brief and slow as a false track.
func (tr *track) mayBeClutter() bool {
	c := fit(tr.plots)
	return isRadar(tr.sensor.modality) && c.Speed() <= fastSpeedMps &&
		motion.Elapsed(tr.first().t, tr.last().t) < minTargetTrackS
}

// mayBeTarget reports whether the track is of a flying object other than a projectile of the firing party itself.
func (tr *track) mayBeTarget(aim *Aim) bool {
	first, last, c := tr.first(), tr.last(), fit(tr.plots)
	fast, class := c.Speed() > fastSpeedMps, commonClass(tr)
	if len(tr.plots) < 3 || !tr.flies() {
		return false
	}
	_, level := freeFall(tr.plots)
	round := class == treaty.ClassProjectile && !level ||
		fast && class != treaty.ClassUAV && class != treaty.ClassAircraft
	if !round {
		return true
	}
	outwards := first.depth - last.depth
	if aim.Side == ground.Right {
		outwards = -outwards
	}
	return first.t < aim.Shot.Time && outwards < distance(first.at, last.at)/4
}

// coincides reports whether two tracks are of one object: they agree in the middle of their overlap.
func (tr *track) coincides(o *track) bool {
	from, until := max(tr.first().t, o.first().t), min(tr.last().t, o.last().t)
	middle := o.plots[min(o.index(motion.Later(from, motion.Elapsed(from, until)/2)), len(o.plots)-1)]
	return tr.passesPlot(middle)
}
