package flight

import (
	"cmp"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/internal/motion"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Thresholds that classify a flight. Heights are above the sensor.
const (
	birdSpeedMps = 40 // birds are slower over the ground; ducks with a tailwind reach 34 m/s
	// A small drone stays below smallSpeedMps and smallHeightM. A winged drone reaches wingedSpeedMps or wingedHeightM.
	// A drone in between may be either.
	smallSpeedMps, wingedSpeedMps = 35, 45
	smallHeightM, wingedHeightM   = 500, 800
	jetSpeedMps                   = 700  // aircraft and glide bombs are slower
	shellSpeedMps                 = 1100 // shells and artillery rockets are slower
	// An unclassified object is airborne if it exceeds roadSpeedMps or treeHeightM.
	roadSpeedMps, treeHeightM = 50, 30
	// freeFallMps2 is the downward acceleration above which a flight is ballistic: half of gravity.
	freeFallMps2 = 5
	// Speed and height at a given time are measured from the plots around that time. Both before and after it, the
	// measurement uses measuredPlots plots or measuredForS seconds of track, whichever is longer.
	measuredPlots, measuredForS = 6, 15
)

// classes lists the classes that a sensor can report for a flying object, and from which the kind of flight is derived.
var classes = [...]treaty.EventClass{
	treaty.ClassUAV, treaty.ClassAircraft, treaty.ClassMissile, treaty.ClassGlideBomb, treaty.ClassProjectile,
}

// commonClass returns the most frequent class among the tracks' plots. All plots without the class of a flying object,
// such as unclassified ones, count as one group. If that group is the largest, the result is 0.
func commonClass(tracks ...*track) treaty.EventClass {
	var votes [len(classes) + 1]int
	for _, tr := range tracks {
		for _, p := range tr.plots {
			votes[1+slices.Index(classes[:], p.source.Detection.Class)]++
		}
	}
	if i := slices.Index(votes[:], slices.Max(votes[:])); i > 0 {
		return classes[i-1]
	}
	return 0
}

// hasShellClass reports whether most of the track's plots have a shell's class. That class alone shows nothing about
// the object, because a weapon radar's feed may give it to every target.
func (tr *track) hasShellClass() bool { return commonClass(tr) == treaty.ClassProjectile }

// flies reports whether the track is of an airborne object, and not of road traffic that a radar left unclassified.
func (tr *track) flies() bool {
	if c := commonClass(tr); c != 0 && c != treaty.ClassProjectile {
		return true
	}
	height, known := medianHeight(tr.plots)
	c := fit(tr.plots)
	return len(tr.plots) >= 3 && (c.Speed() > roadSpeedMps || known && height > treeHeightM)
}

func medianHeight(ps []*plot) (height float64, known bool) {
	var heights []float64
	for _, p := range ps {
		if p.hasHeight {
			heights = append(heights, p.height)
		}
	}
	return num.Median(heights), len(heights) > 0
}

// verticalAcceleration returns the acceleration in m/s², from the rates of climb in the two halves of ps.
func verticalAcceleration(ps []*plot) (a float64, known bool) {
	first, mid, last := ps[0], ps[len(ps)/2], ps[len(ps)-1]
	if len(ps) < 3 || !first.hasHeight || !mid.hasHeight || !last.hasHeight {
		return 0, false
	}
	before := (mid.height - first.height) / motion.Elapsed(first.t, mid.t)
	after := (last.height - mid.height) / motion.Elapsed(mid.t, last.t)
	return float64(2*(after-before)) / motion.Elapsed(first.t, last.t), true
}

// excludesFreeFall reports whether the vertical acceleration `a` differs from that of a free fall by more than the
// noise of the given plots explains. The noise matters because a few seconds of a falling rocket's track often seem to
// have no acceleration.
func excludesFreeFall(a float64, ps []*plot, noise float64) bool {
	const gravity, sigmas = 9.81, 2.5
	// The error of verticalAcceleration is 4·√6 times the plots' noise, divided by the square of their time span.
	const gain = 9.8
	sigma := num.Mul(gain, noise) / num.Sq(motion.Elapsed(ps[0].t, ps[len(ps)-1].t))
	return a+gravity > num.Mul(sigmas, sigma)
}

// freeFall reports whether the plots show a free fall, and whether they rule one out. Both are false if the plots have
// no heights, or are too noisy.
func freeFall(ps []*plot) (shown, ruledOut bool) {
	a, known := verticalAcceleration(ps)
	shown = known && a < -freeFallMps2
	return shown, known && !shown && excludesFreeFall(a, ps, fit(ps).Noise)
}

// measured returns the plots from which the track's speed and height at time t are measured.
func (tr *track) measured(t treaty.Time) []*plot {
	ps := tr.around(t, measuredPlots)
	from, until := min(ps[0].t, motion.Later(t, -measuredForS)), max(ps[len(ps)-1].t, motion.Later(t, measuredForS))
	return tr.plots[tr.index(from):tr.index(until+1)]
}

// measurement combines several nations' tracks of one flight. Liars cannot inflate the speed or the height, because at
// least one honest nation measured each value or a higher one.
type measurement struct {
	watch         treaty.WatcherSet
	speed, height float64
	byClass       map[treaty.EventClass][]treaty.Nation
	falls         []treaty.Nation // nations whose tracks show a free fall
}

// reading is one nation's value of a quantity.
type reading struct {
	nation treaty.Nation
	value  float64
}

// measure combines the tracks of one object at time t. Each nation counts once, with its longest track.
func measure(tracks []*track, t treaty.Time, w treaty.WatcherSet) measurement {
	m := measurement{watch: w, byClass: map[treaty.EventClass][]treaty.Nation{}}
	var speeds, heights []reading
	var level []treaty.Nation // nations whose tracks rule out a free fall
	nations := nationsOf(tracks, (*track).nation)
	of := func(k treaty.Nation) []*track {
		return slices.DeleteFunc(slices.Clone(tracks), func(tr *track) bool { return tr.nation() != k })
	}
	for _, k := range nations {
		ps := slices.MaxFunc(of(k), func(a, b *track) int {
			return cmp.Compare(a.durationS(), b.durationS())
		}).measured(t)
		c := fit(ps)
		height, _ := medianHeight(ps)
		speeds, heights = append(speeds, reading{k, c.Speed()}), append(heights, reading{k, height})
		switch shown, ruledOut := freeFall(ps); {
		case shown:
			m.falls = append(m.falls, k)
		case ruledOut:
			level = append(level, k)
		}
	}
	for _, k := range nations {
		own := of(k)
		// A shell's class that the flight contradicts must not outvote the classes from the nation's other sensors.
		if w.Honest(level) >= event.Backing {
			own = slices.DeleteFunc(own, (*track).hasShellClass)
		}
		class := commonClass(own...)
		m.byClass[class] = append(m.byClass[class], k)
	}
	m.speed, m.height = honestMaximum(speeds, w), honestMaximum(heights, w)
	return m
}

// honestMaximum returns the highest reading that liars cannot have inflated. It goes through the readings from the
// highest down, and stops when the nations so far must include an honest one. It returns 0 if that never happens. It
// sorts the readings in place.
func honestMaximum(readings []reading, w treaty.WatcherSet) float64 {
	slices.SortStableFunc(readings, func(a, b reading) int { return cmp.Compare(b.value, a.value) })
	var by []treaty.Nation
	for _, r := range readings {
		by = append(by, r.nation)
		if w.Honest(by) > 0 {
			return r.value
		}
	}
	return 0
}

// kind returns the kind of flight, or 0 for a shell (rule F4 in doc.go).
func (m *measurement) kind() treaty.FlightKind {
	drone, aircraft := m.byClass[treaty.ClassUAV], m.byClass[treaty.ClassAircraft]
	missile, bomb, shell := m.byClass[treaty.ClassMissile], m.byClass[treaty.ClassGlideBomb],
		m.byClass[treaty.ClassProjectile]
	some := func(by ...[]treaty.Nation) bool { return m.watch.Honest(slices.Concat(by...)) > 0 }
	sure := func(by ...[]treaty.Nation) bool { return m.watch.Honest(slices.Concat(by...)) >= event.Backing }
	oneWay := sure(missile, bomb) && !some(drone, aircraft)
	switch {
	case m.speed >= shellSpeedMps:
		return treaty.FlightMissile
	case m.speed < fastSpeedMps && !some(shell):
		return m.slowKind()
	case sure(missile) && oneWay && m.speed >= fastSpeedMps:
		return treaty.FlightMissile
	case some(m.falls) || some(shell):
		return 0
	case m.speed >= jetSpeedMps:
		return treaty.FlightMissile
	case sure(bomb) && oneWay:
		return treaty.FlightGlideBomb
	case oneWay:
		return treaty.FlightMunition
	case some(aircraft) && len(aircraft) > len(drone)+len(missile)+len(bomb):
		return treaty.FlightAircraft
	case some(drone) && len(drone) > len(aircraft)+len(missile)+len(bomb):
		return treaty.FlightWingedDrone
	}
	return treaty.FlightUnknown
}

func (m *measurement) slowKind() treaty.FlightKind {
	drone, aircraft := m.byClass[treaty.ClassUAV], m.byClass[treaty.ClassAircraft]
	switch {
	case m.watch.Honest(aircraft) > 0 && len(aircraft) > len(drone):
		return treaty.FlightAircraft
	case m.speed >= wingedSpeedMps && m.watch.Honest(drone) == 0: // the object may be a helicopter
		return treaty.FlightUnknown
	case m.speed >= wingedSpeedMps || m.height >= wingedHeightM:
		return treaty.FlightWingedDrone
	case m.speed < smallSpeedMps && m.height < smallHeightM:
		return treaty.FlightSmallDrone
	}
	return treaty.FlightDrone
}
