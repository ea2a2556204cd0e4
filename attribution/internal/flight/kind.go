package flight

import (
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

// Speeds in m/s, heights in metres above the sensor.
const (
	birdSpeed = 30 // birds fly slower
	// A small drone is slower than smallSpeed and lower than smallHeight. A winged one reaches wingedSpeed or
	// wingedHeight. In between it may be either.
	smallSpeed, wingedSpeed   = 35, 45
	smallHeight, wingedHeight = 500, 800
	jetSpeed                  = 700  // aircraft and glide bombs are slower
	shellSpeed                = 1100 // shells and artillery rockets are slower
	// Something without a class flies if it is faster than roadSpeed or higher than treeHeight.
	roadSpeed, treeHeight = 50, 30
	// freeFall is the downward acceleration, in m/s², from which a flight is ballistic: half of gravity.
	freeFall = 5
	// measuredPlots is how many plots on each side of a time give speed and height.
	measuredPlots = 6
)

// classes are the sensors' classes that tell a kind.
var classes = [...]treaty.EventClass{
	treaty.ClassUAV, treaty.ClassAircraft, treaty.ClassMissile, treaty.ClassGlideBomb, treaty.ClassProjectile,
}

// commonClass returns the class that most plots of some tracks have; 0 if that is not one of classes.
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

// flies reports whether a track is of something in the air, and not of traffic that a radar has not classified.
func (tr *track) flies() bool {
	if commonClass(tr) != 0 {
		return true
	}
	height, known := medianHeight(tr.plots)
	c := fit(tr.plots)
	return len(tr.plots) >= 3 && (c.speed() > roadSpeed || known && height > treeHeight)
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

// verticalAcceleration compares the rates of climb in the two halves of some plots.
func verticalAcceleration(ps []*plot) (a float64, known bool) {
	first, mid, last := ps[0], ps[len(ps)/2], ps[len(ps)-1]
	if len(ps) < 3 || !first.hasHeight || !mid.hasHeight || !last.hasHeight {
		return 0, false
	}
	before, after := (mid.height-first.height)/elapsed(first.t, mid.t), (last.height-mid.height)/elapsed(mid.t, last.t)
	return float64(2*(after-before)) / elapsed(first.t, last.t), true
}

// measurement is what several nations' tracks say of one thing. Speed and height are the (e+1)-th largest of the nations'
// values, so that an honest nation has measured at least as much.
type measurement struct {
	e             int
	speed, height float64
	said          map[treaty.EventClass]int // by how many nations
	level, falls  int                       // nations that measured a steady rate of climb, or a free fall
}

// measure combines tracks of one thing at a time. Each nation counts once, with its longest track.
func measure(tracks []*track, t treaty.Time, e int) measurement {
	m := measurement{e: e, said: map[treaty.EventClass]int{}}
	var speeds, heights []float64
	for _, k := range nationsOf(tracks, (*track).nation) {
		own := slices.DeleteFunc(slices.Clone(tracks), func(tr *track) bool { return tr.nation() != k })
		m.said[commonClass(own...)]++
		ps := slices.MaxFunc(own, func(a, b *track) int { return len(a.plots) - len(b.plots) }).around(t, measuredPlots)
		c := fit(ps)
		height, _ := medianHeight(ps)
		speeds, heights = append(speeds, c.speed()), append(heights, height)
		switch a, known := verticalAcceleration(ps); {
		case known && a < -freeFall:
			m.falls++
		case known:
			m.level++
		}
	}
	slices.Sort(speeds)
	slices.Sort(heights)
	if i := len(speeds) - 1 - e; i >= 0 {
		m.speed, m.height = speeds[i], heights[i]
	}
	return m
}

// kind returns the kind of flight, or 0 for a shell (rule F4).
func (m *measurement) kind() treaty.FlightKind {
	drone, aircraft := m.said[treaty.ClassUAV], m.said[treaty.ClassAircraft]
	missile, bomb, shell := m.said[treaty.ClassMissile], m.said[treaty.ClassGlideBomb], m.said[treaty.ClassProjectile]
	sure := m.e + event.Backing
	oneWay := missile+bomb+shell >= sure && drone+aircraft <= m.e
	switch {
	case m.speed >= shellSpeed:
		return treaty.FlightMissile
	case m.speed < fastSpeed && shell <= m.e:
		return m.slowKind()
	case missile >= sure && oneWay:
		return treaty.FlightMissile
	case m.falls > m.e || shell > m.e && m.level < sure:
		return 0
	case m.speed >= jetSpeed:
		return treaty.FlightMissile
	case bomb >= sure && oneWay:
		return treaty.FlightGlideBomb
	case oneWay:
		return treaty.FlightMunition
	case aircraft > m.e && aircraft > drone+missile+bomb:
		return treaty.FlightAircraft
	case drone > m.e && drone > aircraft+missile+bomb:
		return treaty.FlightWingedDrone
	}
	return treaty.FlightUnknown
}

func (m *measurement) slowKind() treaty.FlightKind {
	drone, aircraft := m.said[treaty.ClassUAV], m.said[treaty.ClassAircraft]
	switch {
	case aircraft > m.e && aircraft > drone:
		return treaty.FlightAircraft
	case m.speed >= wingedSpeed && drone <= m.e: // it may be a helicopter
		return treaty.FlightUnknown
	case m.speed >= wingedSpeed || m.height >= wingedHeight:
		return treaty.FlightWingedDrone
	case m.speed < smallSpeed && m.height < smallHeight:
		return treaty.FlightSmallDrone
	}
	return treaty.FlightDrone
}
