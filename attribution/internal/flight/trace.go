package flight

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// A flight is traced backwards from its blast, second by second. A track shows the object in a given second if it
// matches an honest nation's track that showed the object a second later. So a liar's track can neither bridge a gap
// nor lead to another object, and whatever a liar adds takes no track from the trace.

const (
	// maxLegs bounds the tracks of one nation in one trace.
	maxLegs = 256
	// sliceS is the period for which a trace selects the tracks nearby.
	sliceS = 10
)

// trace is the result of following one object backwards from a blast.
type trace struct {
	// `legs` holds the tracks that showed the object, and `until` the last time at which each did. The latest come first.
	legs  []*track
	until map[*track]treaty.Time
	// `since` is the time from which an honest nation followed the object until its dive. From `steadySince` on,
	// the legs also exclude a landing.
	since, steadySince treaty.Time
	// firstOn has the earliest time at which an honest nation followed the object on each side.
	firstOn map[ground.Side]treaty.Time

	taken map[treaty.Nation]int // the number of each nation's legs
}

// traceBack follows the object of the tracks `dives` through the given tracks, from a blast back to the time at which
// no honest nation shows it, but for at most event.StrikeLookback. `shows` reports whether a track counts at a time.
func traceBack(dives, tracks []*track, blast treaty.Time, w treaty.WatcherSet, shows func(*track, treaty.Time) bool) *trace {
	f := &trace{
		until: map[*track]treaty.Time{}, firstOn: map[ground.Side]treaty.Time{}, taken: map[treaty.Nation]int{},
	}
	dives = slices.DeleteFunc(slices.Clone(dives), func(tr *track) bool { return !f.join(tr, blast) })
	isDive := func(tr *track) bool { return slices.Contains(dives, tr) }
	var following, near []*track
	for s := range int(event.StrikeLookback.Seconds()) + 1 {
		t, diving := motion.Later(blast, float64(-s)), s <= diveBeforeS
		if diving {
			following = append(slices.DeleteFunc(following, isDive), dives...)
		}
		if s%sliceS == 0 {
			near = tracksNear(tracks, following, t)
		}
		known := statesAt(following, t, shows)
		following = following[:0]
		for _, x := range statesAt(near, t, shows) {
			if x.isConfirmed(known, w) && f.join(x.track, t) {
				following = append(following, x.track)
			}
		}
		if !diving && honest(w, following) == 0 {
			break
		}
		if diving || f.steadySince == f.since && excludesLanding(following, t, w) {
			f.steadySince = t
		}
		f.since = t
		f.noteSides(following, t, w)
	}
	return f
}

// excludesLanding reports whether the tracks rule out that one drone landed at time t and another took off, for which
// one missed scan is time enough. Two tracks must miss no scan. Both can be a liar's, so an honest nation must also
// either miss none, or see the object aloft before and after the scan that it missed.
func excludesLanding(tracks []*track, t treaty.Time, w treaty.WatcherSet) bool {
	const aloftM = float64(2 * treeHeightM)
	missed := func(tr *track) bool { return !tr.hasPlotsWithin(t, 1.5) }
	mayBeLow := func(p *plot) bool { return !p.hasHeight || p.height <= aloftM }
	mayHaveLanded := func(tr *track) bool { return missed(tr) && slices.ContainsFunc(tr.around(t, 1), mayBeLow) }
	return len(slices.DeleteFunc(slices.Clone(tracks), missed)) > 1 &&
		honest(w, slices.DeleteFunc(slices.Clone(tracks), mayHaveLanded)) > 0
}

// join notes that a track shows the object at time t. It returns false if the track's nation has too many legs.
func (f *trace) join(tr *track, t treaty.Time) bool {
	_, known := f.until[tr]
	if !known && f.taken[tr.nation()] < maxLegs {
		f.legs, f.until[tr], known = append(f.legs, tr), t, true
		f.taken[tr.nation()]++
	}
	return known
}

// noteSides updates f.firstOn from the tracks that show the object at time t. One plot may be an outlier, so those
// before and after t must agree.
func (f *trace) noteSides(following []*track, t treaty.Time, w treaty.WatcherSet) {
	for _, side := range [...]ground.Side{ground.Left, ground.Right} {
		if honest(w, slices.DeleteFunc(slices.Clone(following), func(tr *track) bool {
			ps := tr.around(t, 1)
			return !tr.covers(t, 0) || ps[0].side != side || ps[1].side != side
		})) > 0 {
			f.firstOn[side] = t
		}
	}
}

// tracksNear returns the tracks that may come near one of the tracks `of` in the sliceS seconds before t.
func tracksNear(tracks, of []*track, t treaty.Time) (near []*track) {
	anchors := statesAt(of, t, func(*track, treaty.Time) bool { return true })
	for _, tr := range tracks {
		if !tr.covers(t, sliceS+overhangS) {
			continue
		}
		p := tr.around(t, 1)[0]
		gateM, flownS := gate(p.sigma(), p.sigma(), 0), math.Abs(motion.Elapsed(p.t, t))+sliceS+overhangS
		if slices.ContainsFunc(anchors, func(a state) bool {
			return distance(p.at, a.at) <= gateM+num.Mul(tr.topSpeedMps+length(a.velocity), flownS)
		}) {
			near = append(near, tr)
		}
	}
	return near
}

// state is a track's estimate of its object at one time.
type state struct {
	*track
	at, velocity ground.Vec
	sigma        float64
	plot         *plot // a plot from about that time
}

// statesAt returns the states of those tracks that count at time t.
func statesAt(tracks []*track, t treaty.Time, shows func(*track, treaty.Time) bool) (states []state) {
	for _, tr := range tracks {
		if shows(tr, t) {
			ps := tr.around(t, 2)
			c := fit(ps)
			states = append(states, state{tr, c.At(t), c.Velocity, num.Norm3(c.Sigma(t), c.Bias, 0), ps[len(ps)/2]})
		}
	}
	return states
}

// isConfirmed reports whether x matches one of the given states of an honest nation.
func (x *state) isConfirmed(states []state, w treaty.WatcherSet) bool {
	var by []treaty.Nation
	for i := range states {
		if o := &states[i]; !slices.Contains(by, o.nation()) && x.matches(o) {
			if by = append(by, o.nation()); w.Honest(by) > 0 {
				return true
			}
		}
	}
	return false
}

// matches reports whether two states may be of one object. A drone can turn about, but cannot pass for a missile.
// The smaller error sets the gate, or a vague track would match every object around.
func (x *state) matches(o *state) bool {
	speed, sigma := min(length(x.velocity), length(o.velocity)), min(x.sigma, o.sigma)
	return distance(x.at, o.at) <= gate(sigma, sigma, speed) &&
		distance(x.velocity, o.velocity) <= max(fastSpeedMps, speed) &&
		(!x.plot.hasHeight || !o.plot.hasHeight ||
			math.Abs(x.plot.height-o.plot.height) <= heightGateM+num.Mul(speed, overhangS))
}

// isUnbrokenAt reports whether the track has plots before and after t, between which its sensor has missed at most one
// scan.
func (tr *track) isUnbrokenAt(t treaty.Time) bool { return tr.hasPlotsWithin(t, 2) }

// hasPlotsWithin reports whether the track has plots before and after t, at most the given number of scans apart.
func (tr *track) hasPlotsWithin(t treaty.Time, scans float64) bool {
	// Thinning leaves a plot every three seconds, and more beside the line.
	const thinnedS = 4
	ps := tr.around(t, 1)
	return tr.covers(t, 0) && motion.Elapsed(ps[0].t, ps[1].t) <= max(thinnedS, num.Mul(scans, tr.scanS()))
}

// mayShowAt reports whether the track's object is known at time t, if its course is extrapolated across short gaps.
func (tr *track) mayShowAt(t treaty.Time) bool { return tr.covers(t, overhangS) }

// scanS returns the mean time between the track's plots.
func (tr *track) scanS() float64 { return tr.durationS() / float64(len(tr.plots)-1) }
