package incursion

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/treaty"
)

// The tracker of package sight ends a track rather than confuse two objects, and starts afresh in every search. A count
// needs the opposite: it does not matter which vehicle of a column is which, but every plot must be used exactly once.

const (
	// scanLength is the period within which a sensor's plots are different objects, or repetitions.
	scanLength = 900 * time.Millisecond
	// A track ends after this long without a plot.
	vehicleLost, walkerLost = 20 * time.Second, 45 * time.Second
	// maxTracks bounds a sensor's open tracks. Further objects are not counted.
	maxTracks = 256
	// confirmPlots is the number of plots from which a track counts.
	confirmPlots = 3
	// A plot can continue a track if its squared distance from the prediction is below gateChi2 variances.
	gateChi2 = 12
	// A new track takes its first velocity from a confirmed track within companionM. In a dense column the plot nearest
	// to a vehicle's last position is often the next vehicle's.
	companionM = 300
	// Among evenly spaced vehicles, a new track fits a neighbour's next plot as well as its own. It would then slide
	// along the formation, and half of the vehicles would cross uncounted. So a new track's step along the line has
	// this additional weight. Neither direction of crossing is preferred, nor movement to rest.
	sidewaysWeight = 3
	// topSpeedMps is the speed above which a supposed vehicle is taken to be a drone.
	topSpeedMps = 28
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
	plots, people, armoured, airborne int

	// strip is the last strip between two gates in which the object clearly was, if `placed` is true.
	strip  int
	placed bool
}

func (t *track) walks() bool { return 2*t.people > t.plots }

func (t *track) speed() float64 { return math.Sqrt(t.velocity.Dot(t.velocity)) }

// class returns PERSON, TANK or VEHICLE, or zero if the object does not count. Only cameras can tell people from
// animals, and armour from lorries.
func (t *track) class() treaty.EventClass {
	switch camera := t.last.sensor.modality == treaty.ModalityCamera; {
	case 2*t.airborne > t.plots, t.speed() > topSpeedMps, t.walks() && !camera:
		return 0
	case t.walks():
		return treaty.ClassPerson
	case camera && 2*t.armoured > t.plots:
		return treaty.ClassTank
	}
	return treaty.ClassVehicle
}

func (t *track) lost(now treaty.Time) bool {
	idle := now.Sub(t.last.time)
	return idle > walkerLost || idle > vehicleLost && !t.walks() || idle < -walkerLost
}

// predict returns the position and the covariance at a later time.
func (t *track) predict(now treaty.Time) (at ground.Vec, pp, pv, vv float64) {
	dt, agility := now.Sub(t.last.time).Seconds(), 1.0 // m²/s³
	if t.walks() {
		agility = 0.05
	}
	noise := num.Mul(agility, dt)
	pp = t.pp + num.Mul(dt, num.Mul(2, t.pv)+num.Mul(dt, t.vv+noise/3))
	return advance(t.at, t.velocity, dt), pp, t.pv + num.Mul(dt, t.vv+float64(noise/2)), t.vv + noise
}

func (t *track) update(p *Plot) {
	at, pp, pv, vv := t.predict(p.time)
	total, miss := pp+p.varianceM2+minVarianceM2, p.at.Sub(at)
	t.at, t.velocity = advance(at, miss, pp/total), advance(t.velocity, miss, pv/total)
	t.pp, t.pv, t.vv = pp-num.Sq(pp)/total, pv-num.Mul(pp, pv)/total, vv-num.Sq(pv)/total
	t.note(p)
}

func (t *track) note(p *Plot) {
	t.last = *p
	t.plots++
	switch {
	case p.airborne:
		t.airborne++
	case p.class == treaty.ClassPerson:
		t.people++
	case p.class == treaty.ClassTank:
		t.armoured++
	}
}

// tracker holds one sensor's open tracks.
type tracker struct {
	tracks []*track
	usedAt treaty.Time // the time of the last update that had plots of the sensor
	gates  *gates
}

// follow adds plots, which are sorted by time, to the tracks. It calls `moved` whenever a confirmed track gains one.
func (k *tracker) follow(plots []Plot, moved func(*track)) {
	for len(plots) > 0 {
		n := 1
		for n < min(len(plots), maxTracks) && plots[n].time.Sub(plots[0].time) < scanLength {
			n++
		}
		k.scan(plots[:n], moved)
		plots = plots[n:]
	}
}

// scan assigns the plots of one scan to the tracks, the likeliest pairs first.
func (k *tracker) scan(plots []Plot, moved func(*track)) {
	k.tracks = slices.DeleteFunc(k.tracks, func(t *track) bool { return t.lost(plots[0].time) })
	type pair struct {
		track, plot int
		cost        float64
	}
	var pairs []pair
	for i, t := range k.tracks {
		for j := range plots {
			if cost, ok := t.cost(&plots[j]); ok {
				pairs = append(pairs, pair{i, j, cost})
			}
		}
	}
	slices.SortStableFunc(pairs, func(a, b pair) int { return cmp.Compare(a.cost, b.cost) })
	continued, used := make([]bool, len(k.tracks)), make([]bool, len(plots))
	for _, p := range pairs {
		if continued[p.track] || used[p.plot] {
			continue
		}
		continued[p.track], used[p.plot] = true, true
		t := k.tracks[p.track]
		t.update(&plots[p.plot])
		if t.plots >= confirmPlots {
			moved(t)
		}
	}
	for j := range plots {
		if !used[j] && len(k.tracks) < maxTracks && !slices.ContainsFunc(k.tracks, plots[j].repeats) {
			k.start(&plots[j])
		}
	}
}

// cost returns twice the negative log likelihood that a plot continues the track. ok is false if it cannot.
func (t *track) cost(p *Plot) (cost float64, ok bool) {
	if p.time <= t.last.time {
		return 0, false
	}
	at, pp, _, _ := t.predict(p.time)
	total := pp + p.varianceM2 + minVarianceM2
	chi2 := squaredDistance(at, p.at) / total
	switch {
	case p.track != "" && p.track == t.last.track: // the sensor's own tracker has seen more plots
		return chi2 - 4*gateChi2, chi2 <= 4*gateChi2
	case chi2 > gateChi2:
		return 0, false
	}
	if step := p.at.Sub(t.at); t.plots < confirmPlots && t.across != (ground.Vec{}) {
		chi2 += num.Mul(sidewaysWeight, step.Dot(step)-num.Sq(step.Dot(t.across))) / total
	}
	return chi2 + num.Mul(2, num.Log(total)), true
}

// repeats reports whether p shows a track's object again within one scan, as video does.
func (p *Plot) repeats(t *track) bool {
	dt := p.time.Sub(t.last.time)
	if p.track != t.last.track || dt.Abs() >= scanLength {
		return false
	}
	_, fits := t.cost(p)
	return p.at == t.last.at || dt > 0 && fits
}

func (k *tracker) start(p *Plot) {
	t := &track{at: p.at, pp: p.varianceM2 + minVarianceM2, vv: 10 * 10, first: *p, across: k.gates.towardsLine(p)}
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
