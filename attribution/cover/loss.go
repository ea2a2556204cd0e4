package cover

import (
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/num"
	"truceline/treaty"
)

const (
	// maxSightM caps the range of a radar or camera. An air radar states a range at which it sees no vehicle.
	maxSightM = 10_000
	// maxHearingM caps the range of a microphone, and maxAtPoint the working and the lost sensors of one nation at a
	// point. They bound the work that a nation can cause.
	maxHearingM, maxAtPoint = 30_000, 16

	placesOfKm = cellsOfKm * placesOfCell
)

// kmLoss describes the coverage that one kilometre has lost.
type kmLoss struct {
	since          treaty.Time // 0 if nothing is lost
	fire, vehicles bool
	sides          [2]bool
	nations        [treaty.MaxNations]bool // the owners of the lost sensors
}

func (l *kmLoss) add(o kmLoss) {
	if l.since == 0 || o.since != 0 && o.since < l.since {
		l.since = o.since
	}
	l.fire, l.vehicles = l.fire || o.fire, l.vehicles || o.vehicles
	l.sides = [2]bool{l.sides[0] || o.sides[0], l.sides[1] || o.sides[1]}
	for k, lost := range o.nations {
		l.nations[k] = l.nations[k] || lost
	}
}

// inRange is a sensor that reaches a sample point.
type inRange struct {
	*monitored
	nation int
}

// point holds the microphones, or the radars and cameras, that reach a sample point.
type point struct {
	sensors       []inRange
	working, lost [treaty.MaxNations]uint16 // by nation
}

func (p *point) add(s inRange) {
	n := &p.working[s.nation]
	if s.Lost {
		n = &p.lost[s.nation]
	}
	if *n < maxAtPoint {
		*n++
		p.sensors = append(p.sensors, s)
	}
}

// losses returns what each kilometre of the line has lost.
func (h *Hearing) losses(sensors []monitored) []kmLoss {
	heard, seen := make([]point, len(h.places)), make([]point, len(h.places))
	for i := range sensors {
		s := inRange{&sensors[i], h.net.Index(sensors[i].Nation)}
		if !s.Acoustic {
			h.eachSeen(s.monitored, func(place int) { seen[place].add(s) })
		} else if m := (Microphone{Device{s.nation, s.Sensor}, s.At, min(s.RangeM, maxHearingM)}); h.mayStand(m) {
			h.eachNear(m, func(place int) { heard[place].add(s) })
		}
	}
	out := make([]kmLoss, h.Km())
	for place := range h.places {
		for _, p := range []*point{&heard[place], &seen[place]} {
			if p.blind(h.watches[place], place%placesOfCell == placesOfCell-1) {
				l := p.loss()
				l.sides[place/placesOfCell%2] = true
				out[place/placesOfKm].add(l)
			}
		}
	}
	return out
}

// eachSeen calls f with the sample points that a radar or camera reaches. Of each kilometre, it tests the point nearest
// to the line on either side.
func (h *Hearing) eachSeen(s *monitored, f func(place int)) {
	for first := 0; first < len(h.places); first += placesOfKm {
		for _, place := range [...]int{first, first + placesOfCell} {
			north, east := h.places[place].Offset(s.At)
			if s.sees(-north, -east) && h.watches[place].Counts(s.Nation) {
				f(place)
			}
		}
	}
}

// sees reports whether a radar or camera reaches the point at an offset in centimetres.
func (s *monitored) sees(north, east int64) bool {
	within := func(rangeM int64) bool {
		cm := 100 * min(rangeM, maxSightM)
		return north*north+east*east <= cm*cm
	}
	return within(s.RangeM) || slices.ContainsFunc(s.Sectors, func(c treaty.Sector) bool {
		if !within(c.RangeM) {
			return false
		}
		turn, azimuth := num.Round(2e6*math.Pi), num.Round(1e6*num.Atan2(float64(east), float64(north)))
		return (azimuth-c.BeginUrad+2*turn)%turn <= c.WidthUrad
	})
}

// blind reports whether the point has lost coverage. It compares the working sensors with those that worked together
// when a lost one last reported. Adding up all sensors ever known would count a replaced sensor twice, and report the
// loss of a coverage that never existed.
func (p *point) blind(w treaty.WatcherSet, farEdge bool) bool {
	for _, s := range p.sensors {
		if !s.Lost {
			continue
		}
		var then, lost [treaty.MaxNations]uint16
		for _, o := range p.sensors {
			if o.First <= s.Last && (!o.Lost || o.Last >= s.Last) {
				then[o.nation]++
			}
		}
		for k := range lost { // a nation that has replaced a sensor has lost nothing
			lost[k] = then[k] - min(then[k], p.working[k])
		}
		e := w.ResilienceOr(treaty.Resilience(owners(then[:])))
		// Enough microphones for a cell's near edge do not show that the cell had full coverage.
		hadFull := s.Acoustic && farEdge && lacking(then[:], e) == 0
		if owners(lost[:]) > e && (becameUnwatched(&then, &p.working, e) || hadFull && p.staysUncovered(lost, e)) {
			return true
		}
	}
	return false
}

// becameUnwatched reports whether enough nations for a finding had a sensor at a point, and no longer do. Liars can keep
// invented sensors alive, so it suffices if that is true without up to e of the nations that remain.
func becameUnwatched(then, now *[treaty.MaxNations]uint16, e int) bool {
	needed, newcomers := e+event.Backing, 0
	for k := range then {
		if then[k] == 0 && now[k] > 0 {
			newcomers++
		}
	}
	spare := owners(then[:]) - needed
	return spare >= 0 && owners(now[:])-min(e, spare+newcomers) < needed
}

// loss describes the point's lost sensors.
func (p *point) loss() (l kmLoss) {
	for _, s := range p.sensors {
		if s.Lost {
			l.since, l.fire, l.vehicles, l.nations[s.nation] = max(l.since, s.Last), s.Acoustic, !s.Acoustic, true
		}
	}
	return l
}

// staysUncovered reports whether the point lacks microphones even if the e nations that help most get their lost ones
// back. Full coverage often needs every nation, so one nation's outage would otherwise raise the alarm wherever
// another nation has a broken microphone.
func (p *point) staysUncovered(lost [treaty.MaxNations]uint16, e int) bool {
	have := p.working
	for range e {
		best, least := 0, math.MaxInt
		for k, n := range lost {
			if n == 0 {
				continue
			}
			with := have
			with[k] += n
			if need := lacking(with[:], e); need < least || need == least && n > lost[best] {
				best, least = k, need
			}
		}
		have[best], lost[best] = have[best]+lost[best], 0
	}
	return lacking(have[:], e) > 0
}

// owners returns the number of nations that have a sensor.
func owners(counts []uint16) (n int) {
	for _, c := range counts {
		n += min(1, int(c))
	}
	return n
}
