package thinning

import (
	"slices"
	"time"

	"truceline/treaty"
)

// track is the plots of one object, as one sensor reports them.
type track[T any] struct {
	filter[report[T]]
	key   key
	heard treaty.Time // when its newest report arrived

	// These fields are used only if the sensor gives its plots no track number.
	first treaty.Time
	last  fix[report[T]]
	plots int
}

const (
	// A plot without a track number continues a track if it comes within repeatWithin of the track's last plot. The
	// distance between the two plots must also be explained by their errors and a speed of repeatSpeed m/s.
	repeatWithin, repeatSpeed = 500 * time.Millisecond, 300
	// If the sensor gives no track numbers, a track is thinned only after it has lasted for the duration provenAfter
	// and has at least provenPlots plots. The reason is that a radar beam that sweeps over a swarm briefly looks like
	// one track.
	provenAfter, provenPlots = time.Second, 4
	// maxUnnumbered bounds how many tracks without a number one sensor can have.
	maxUnnumbered = 256
)

// thin passes a report through the filter of its track. A report that belongs to no track is kept.
func (t *Thinner[T]) thin(now treaty.Time, r report[T]) {
	if r.Trajectory != nil {
		t.thinTrajectory(r)
		return
	}
	k := keyOf(r.Detection)
	if !hasPlace(r.Detection) || !flies(r.Detection) && (k.track == "" || !moves(r.Detection)) {
		t.decide(r, true)
		return
	}
	x := fix[report[T]]{t: r.Time.Value, owner: r.Owner, item: r}
	x.at, x.sigma = placeOf(r.Detection)
	if k.track == "" {
		t.thinUnnumbered(now, k, x)
		return
	}
	tr := t.numbered[k]
	if tr == nil {
		tr = t.newTrack(now, k)
		t.numbered[k] = tr
	}
	tr.heard = now
	tr.add(x)
}

func (t *Thinner[T]) thinUnnumbered(now treaty.Time, k key, x fix[report[T]]) {
	var tr *track[T]
	least := 0.0
	for _, o := range t.unnumbered[k] {
		after, off := x.t.Sub(o.last.t), x.at.distance(o.last.at)
		if after > 0 && after <= repeatWithin && off <= sigmas*(x.sigma+o.last.sigma)+repeatSpeed*after.Seconds() &&
			(tr == nil || off < least) {
			tr, least = o, off
		}
	}
	if tr == nil {
		if len(t.unnumbered[k]) >= maxUnnumbered {
			t.decide(x.item, true)
			return
		}
		tr = t.newTrack(now, k)
		tr.first, t.unnumbered[k] = x.t, append(t.unnumbered[k], tr)
	}
	tr.heard, tr.last = now, x
	if tr.plots++; tr.plots < provenPlots || x.t.Sub(tr.first) < provenAfter {
		t.decide(x.item, true)
		return
	}
	tr.add(x)
}

// thinTrajectory thins the points of the trajectory of a drone, an aircraft or a glide bomb. It keeps any other
// trajectory whole.
func (t *Thinner[T]) thinTrajectory(r report[T]) {
	if c := r.Class; c == treaty.ClassUAV || c == treaty.ClassAircraft || c == treaty.ClassGlideBomb {
		if kept := thinPoints(t.cfg.Lines, r.Trajectory.Points); len(kept) < len(r.Trajectory.Points) {
			d, path := *r.Detection, *r.Trajectory
			path.Points, d.Trajectory = kept, &path
			t.replace(&d, r)
			return
		}
	}
	t.decide(r, true)
}

func (t *Thinner[T]) newTrack(now treaty.Time, k key) *track[T] {
	tr := &track[T]{filter: filter[report[T]]{lines: t.cfg.Lines, decide: t.decide}, key: k}
	t.tracks = append(t.tracks, tr)
	t.wake(now.Add(trackQuiet))
	return tr
}

func (t *Thinner[T]) endTrack(tr *track[T]) {
	tr.end()
	if tr.key.track != "" {
		delete(t.numbered, tr.key)
		return
	}
	others := slices.DeleteFunc(t.unnumbered[tr.key], func(o *track[T]) bool { return o == tr })
	if t.unnumbered[tr.key] = others; len(others) == 0 {
		delete(t.unnumbered, tr.key)
	}
}

func hasPlace(d *treaty.Detection) bool {
	return (d.Location != nil || d.RangeBearing != nil) && d.Modality != treaty.ModalityHuman
}

// flies reports whether a detection is of an airborne object. An unclassified radar plot counts as airborne.
func flies(d *treaty.Detection) bool {
	switch d.MotionClass() {
	case treaty.ClassUAV, treaty.ClassAircraft, treaty.ClassMissile, treaty.ClassGlideBomb, treaty.ClassProjectile:
		return true
	}
	return isUnclassified(d.Class) && d.Modality == treaty.ModalityRadar
}

// moves reports whether a detection may be of a moving object. Launches and blasts do not move, so every report of them
// is kept.
func moves(d *treaty.Detection) bool {
	c := d.MotionClass()
	return c == treaty.ClassVehicle || c == treaty.ClassTank || c == treaty.ClassPerson ||
		isUnclassified(c) && d.Modality == treaty.ModalityWeaponRadar
}

func isUnclassified(c treaty.EventClass) bool {
	return c == treaty.ClassUndetermined || c == treaty.ClassOther
}
