package incursion

import (
	"math"
	"math/bits"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/sensorio/groundradar"
	"truceline/treaty"
)

// The tracker of package sight ends a track rather than confuse two objects, and starts afresh in every search. A count
// needs the opposite: it does not matter which vehicle of a column is which, but each must have exactly one track.

const (
	// Plots that are closer in time than this belong to one frame, or to one pass of a radar's beam, and so to
	// different objects.
	frameRevisit, beamRevisit = 15 * time.Millisecond, 90 * time.Millisecond
	// A track ends after this long without a plot, or after missedScans scans if they take longer.
	vehicleLost, walkerLost, missedScans = 20 * time.Second, 45 * time.Second, 3
	// maxTracks bounds a sensor's open tracks. Further objects are not counted.
	maxTracks = 256
	// confirmPlots is the number of plots from which a track counts.
	confirmPlots = 3
	// A new track takes its first velocity from a confirmed track within companionM. In a dense column the plot nearest
	// to a vehicle's last position is often the next vehicle's.
	companionM = 300
	// topSpeedMps is the speed above which a supposed vehicle is taken to be a drone.
	topSpeedMps = 28
	// usualMps is the usual speed of a vehicle.
	usualMps = 10
	// walkingMps is the speed up to which an unclassified object may be a person or an animal.
	walkingMps = 2
	// twinM is the distance within which two tracks can be of one object.
	twinM = 20
	// minVarianceM2 allows for the size of an object.
	minVarianceM2 = 4
)

// track is a Kalman filter of one object's position and velocity. All axes share one covariance.
type track struct {
	at, velocity ground.Vec
	pp, pv, vv   float64 // the covariance of position and velocity
	first, last  Plot
	across       ground.Vec // the unit vector from the first plot to the line, or zero
	// These count the track's plots.
	plots, people, armoured, airborne, unclassified int
	// hits has a bit for each of the latest scans, which is set if the track got a plot.
	hits uint16

	// side holds the gates of which the object has clearly been on one side.
	side strips
}

func (t *track) walks() bool { return 2*t.people > t.plots }

func (t *track) speed() float64 { return math.Sqrt(t.velocity.Dot(t.velocity)) }

// drives reports whether the object has clearly been faster than a walker since its first plot.
func (t *track) drives() bool {
	way := num.Mul(walkingMps, t.last.time.Sub(t.first.time).Seconds()) + math.Sqrt(t.pp+t.first.varianceM2)
	return !within(t.at, t.first.at, way)
}

// class returns PERSON, TANK or VEHICLE, or zero if the object does not count. Only cameras can tell people from
// animals, and armour from lorries.
func (t *track) class() treaty.EventClass {
	switch camera := t.last.sensor.modality == treaty.ModalityCamera; {
	case 2*t.airborne > t.plots, t.speed() > topSpeedMps, t.walks() && !camera,
		2*t.unclassified > t.plots && !t.drives():
		return 0
	case t.walks():
		return treaty.ClassPerson
	case camera && 2*t.armoured > t.plots:
		return treaty.ClassTank
	}
	return treaty.ClassVehicle
}

func (t *track) lost(now treaty.Time, period time.Duration) bool {
	limit := vehicleLost
	if t.walks() {
		limit = walkerLost
	}
	idle := now.Sub(t.last.time)
	return idle > max(limit, missedScans*period+period/2) || idle < -walkerLost
}

// predict returns the position and the covariance at a later time.
func (t *track) predict(now treaty.Time) (at ground.Vec, pp, pv, vv float64) {
	dt, agility := now.Sub(t.last.time).Seconds(), 0.6 // m²/s³
	if t.walks() {
		agility = 0.05
	}
	noise := num.Mul(agility, dt)
	pp = t.pp + num.Mul(dt, num.Mul(2, t.pv)+num.Mul(dt, t.vv+noise/3))
	return advance(t.at, t.velocity, dt), pp, t.pv + num.Mul(dt, t.vv+float64(noise/2)), t.vv + noise
}

// update adds a plot to the track. The more the track's candidate plots disagree, the less its covariance shrinks.
func (t *track) update(p *Plot, in *innovation) {
	at, pp, pv, vv := t.predict(p.time)
	residual, spreadM2 := in.moments()
	total := pp + p.varianceM2 + minVarianceM2
	t.at, t.velocity = advance(at, residual, pp/total), advance(t.velocity, residual, pv/total)
	shrink := (1 - spreadM2/total) / total
	t.pp, t.vv = pp-num.Mul(shrink, num.Sq(pp)), vv-num.Mul(shrink, num.Sq(pv))
	t.pv = pv - num.Mul(shrink, num.Mul(pp, pv))
	t.note(p)
}

func (t *track) note(p *Plot) {
	t.last = *p
	t.plots++
	t.hits |= 1
	switch {
	case p.airborne:
		t.airborne++
	case p.class == treaty.ClassPerson:
		t.people++
	case p.class == treaty.ClassTank:
		t.armoured++
	case p.class == treaty.ClassUndetermined:
		t.unclassified++
	}
}

// tracker holds one sensor's open tracks.
type tracker struct {
	tracks []*track
	usedAt treaty.Time // the time of the last update that had plots of the sensor
	gates  *gates
	rhythm groundradar.Scan
	// pending holds the plots of a scan that may not be complete yet.
	pending []Plot
}

// follow adds plots, which are sorted by time, to the tracks. It calls `moved` whenever a confirmed track gains one.
// `now` is the time up to which the plots are complete.
func (k *tracker) follow(plots []Plot, now treaty.Time, moved func(*track)) {
	for i := range plots {
		p := &plots[i]
		if !k.gates.isNear(p) {
			continue
		}
		k.rhythm.Note(p.spot, p.time)
		k.finishScan(p.time, moved)
		k.pending = append(k.pending, *p)
	}
	k.finishScan(now, moved)
}

// finishScan tracks the pending plots if a plot at time t would begin another scan. Within one scan a sensor's plots
// are different objects, or repetitions. A slow beam needs seconds to sweep over a column.
func (k *tracker) finishScan(t treaty.Time, moved func(*track)) {
	length := max(groundradar.Continuous, k.rhythm.Sweep())
	if n := len(k.pending); n == maxTracks || n > 0 && t.Sub(k.pending[0].time).Abs() >= length {
		k.scan(distinct(k.pending, length), moved)
		k.pending = k.pending[:0]
	}
}

// scan continues the tracks with the plots of one scan, and starts a track from each plot that is left.
func (k *tracker) scan(plots []Plot, moved func(*track)) {
	k.tracks = slices.DeleteFunc(k.tracks, func(t *track) bool { return t.lost(plots[0].time, k.rhythm.Period) })
	k.dropTwins()
	for _, t := range k.tracks {
		t.hits <<= 1
	}
	pairs, innovations := associate(k.tracks, plots, k.rhythm.Period)
	continued, used := make([]bool, len(k.tracks)), make([]bool, len(plots))
	for _, p := range pairs {
		if continued[p.track] || used[p.plot] {
			continue
		}
		continued[p.track], used[p.plot] = true, true
		t := k.tracks[p.track]
		t.update(&plots[p.plot], &innovations[p.track])
		if t.plots >= confirmPlots {
			moved(t)
		}
	}
	for j := range plots {
		if !used[j] && len(k.tracks) < maxTracks {
			k.start(&plots[j])
		}
	}
}

// dropTwins ends each track that has long taken turns with an older one. A stray plot starts such a second track of
// an object, which would then count twice.
func (k *tracker) dropTwins() {
	const leastHits = 4
	kept := k.tracks[:0]
	for _, t := range k.tracks {
		isTwin := func(o *track) bool {
			return t.hits&o.hits == 0 && min(bits.OnesCount16(t.hits), bits.OnesCount16(o.hits)) >= leastHits &&
				within(t.at, o.at, twinM)
		}
		if !slices.ContainsFunc(kept, isTwin) {
			kept = append(kept, t)
		}
	}
	k.tracks = kept
}

// distinct returns the first plot of each object in a scan. A further one would start and feed a second track.
func distinct(plots []Plot, length time.Duration) (first []Plot) {
	for i := range plots {
		earlier := 0
		for earlier < i && !plots[i].repeats(&plots[earlier], length) {
			earlier++
		}
		if earlier == i {
			first = append(first, plots[i])
		}
	}
	return first
}

// repeats reports whether p shows the object of an earlier plot of its scan again, as video does. `length` is
// the duration of the scan.
func (p *Plot) repeats(earlier *Plot, length time.Duration) bool {
	dt, revisit, chi2 := p.time.Sub(earlier.time), frameRevisit, float64(gateChi2)
	if p.track != "" {
		chi2 = numberedChi2
	} else if p.sensor.modality == treaty.ModalityRadar {
		revisit = beamRevisit
	}
	if p.track == "" && length > groundradar.Continuous {
		revisit = length
	}
	if p.track != earlier.track || dt < revisit && p.at != earlier.at {
		return false
	}
	errorM := math.Sqrt(num.Mul(chi2, p.varianceM2+earlier.varianceM2+minVarianceM2))
	return within(p.at, earlier.at, errorM+num.Mul(topSpeedMps, dt.Seconds()))
}

func (k *tracker) start(p *Plot) {
	t := &track{
		at: p.at, pp: p.varianceM2 + minVarianceM2, vv: usualMps * usualMps, first: *p, across: k.gates.towardsLine(p),
	}
	t.note(p)
	if t.walks() {
		t.vv = 2 * 2
	}
	nearest := float64(companionM * companionM)
	for _, o := range k.tracks {
		if d := squaredDistance(o.at, p.at); d < nearest && o.plots >= confirmPlots && o.walks() == t.walks() {
			nearest, t.velocity = d, o.velocity
		}
	}
	k.tracks = append(k.tracks, t)
}
