package sound

import (
	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/sight"
	"truceline/treaty"
)

// PreparedEvidence is sorted evidence with all that any question about it needs: one search for the events in it, and
// an assessment of each. It is immutable.
type PreparedEvidence struct {
	accord  *treaty.Accord
	p       *Params
	ev      []*event.Evidence // the caller's own: they are only read
	nation  []int             // of each of ev, into nations
	nations []treaty.Nation
	weather []weatherReport // from the statuses of all kinds of sensors
	reports placeIndex      // into weather
	times   []moment        // of all sounds that can be fitted, rising
	words   []word          // those sounds, and what living microphones say of themselves, in the order of ev
	lines   []int           // what tells more than a lone microphone does, into ev
	deaf    [][]treaty.Gap  // of each device
	finder  *Finder
	// computed holds the flights of the first tracks of each nation, which a search and its assessments share.
	computed map[*treaty.Detection]*sight.Flight
}

// device is a sensor of a nation.
type device struct {
	nation int
	id     treaty.SensorID
}

// moment is when a nation heard something.
type moment struct {
	t      treaty.Time
	nation int
}

// word is a sound, or a status.
type word struct {
	ev     int
	heard  bool
	device int // its number here
	at     ground.Vec
}

// Prepare needs sorted evidence.
func (j *Finder) Prepare(ev []*event.Evidence) *PreparedEvidence { return j.PrepareAfter(nil, ev) }

// PrepareAfter is like Prepare, and reuses the flights that were computed for earlier evidence, which may be nil.
func (j *Finder) PrepareAfter(earlier *PreparedEvidence, ev []*event.Evidence) *PreparedEvidence {
	m := &PreparedEvidence{accord: j.accord, p: &j.p, ev: ev, nation: make([]int, len(ev)), finder: j}
	var reports []indexedPlace
	devices := map[device]int{}
	number := func(k device) int {
		n, ok := devices[k]
		if !ok {
			n = len(devices)
			devices[k], m.deaf = n, append(m.deaf, nil)
		}
		return n
	}
	member, followsFlights := map[treaty.Nation]int{}, j.accord.FollowsFlights()
	for i, e := range ev {
		n, ok := member[e.Nation]
		if !ok {
			n = len(m.nations)
			member[e.Nation] = n
			m.nations = append(m.nations, e.Nation)
		}
		m.nation[i] = n
		d := e.Detection
		if !event.IsWitness(j.accord, d) {
			continue
		}
		if d.Gap != nil {
			if k := number(device{n, d.Sensor}); len(m.deaf[k]) < maxGaps {
				m.deaf[k] = append(m.deaf[k], *d.Gap)
			}
		}
		var at ground.Vec
		if d.Status != nil {
			at = ground.ECEF(d.Pose.Position)
			reports = append(reports, indexedPlace{len(m.weather), at})
			m.weather = append(m.weather, weatherOf(n, d.Status))
		}
		if sight.HasLine(d) && !(followsFlights && sight.OfFlight(d)) {
			m.lines = append(m.lines, i)
		}
		switch heard := event.Heard(d); {
		case heard:
			m.times = append(m.times, moment{d.Time.Value, n})
			m.words = append(m.words, word{i, true, number(device{n, d.Sensor}), ground.ECEF(d.Pose.Position)})
		case d.Status != nil && listens(d):
			m.words = append(m.words, word{i, false, number(device{n, d.Sensor}), at})
		}
	}
	m.reports = newPlaceIndex(reports)
	m.computeFlights(earlier)
	return m
}

// computeFlights computes up to sight.MaxFlights new flights of each nation. Each takes milliseconds.
func (m *PreparedEvidence) computeFlights(earlier *PreparedEvidence) {
	m.computed = map[*treaty.Detection]*sight.Flight{}
	var known map[*treaty.Detection]*sight.Flight
	if earlier != nil {
		known = earlier.computed
	}
	added := make([]int, len(m.nations))
	for _, i := range m.lines {
		d := m.ev[i].Detection
		if f, ok := known[d]; ok {
			m.computed[d] = f
		} else if sight.MayBeBallistic(d) && added[m.nation[i]] < sight.MaxFlights {
			added[m.nation[i]]++
			m.computed[d] = sight.FlightOf(d)
		}
	}
}

// flightOf returns the flight of a radar's track, or nil.
func (m *PreparedEvidence) flightOf(d *treaty.Detection) *sight.Flight {
	if f, ok := m.computed[d]; ok {
		return f
	}
	return sight.FlightOf(d)
}

// Evidence is what it was made of.
func (m *PreparedEvidence) Evidence() []*event.Evidence { return m.ev }

// listens reports whether a status is that of a microphone at work.
func listens(d *treaty.Detection) bool {
	return d.Modality == treaty.ModalityAcoustic && d.Status.System != "ERROR" && d.Status.System != "GOODBYE" &&
		!onClockAlone(d.Status)
}
