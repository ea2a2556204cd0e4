package sound

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/sight"
	"truceline/treaty"
)

// PreparedEvidence is sorted evidence with its indexes. It serves both to search for events and to locate each event
// again (see [Review]). It is immutable.
type PreparedEvidence struct {
	accord     *treaty.Accord
	p          *Params
	ev         []*event.Evidence // owned by the caller, and never modified
	nation     []int             // for each element of ev, the index of its nation in `nations`
	nations    []treaty.Nation
	weather    []weatherReport // from the statuses of sensors of every modality
	reports    placeIndex      // positions of the weather reports, with indices into `weather`
	times      []arrivalTime   // times of all acoustic arrivals, ascending
	messages   []message       // acoustic arrivals and statuses of working microphones, in the order of ev
	shockWaves []message       // acoustic arrivals marked as a shock wave, in the order of ev
	deviceGaps [][]treaty.Gap  // by device: the intervals in which its input was lost
	finder     *Finder
	// allSightEvidence lists the detections that yield sight lines (bearings, radar tracks and the like), as indices
	// into ev. Only a limited number of them per watcher are used. They are sorted by content hash, so that this limit
	// does not favour early detections, and selects the same ones whatever other evidence is present.
	allSightEvidence []int
	flights          map[int]*sight.Flight // ballistic fits of radar tracks, by index into ev
	watchers         map[int]event.Watcher // whose limits apply to each element of allSightEvidence, by index into ev
}

// device identifies a sensor by its nation's index and its ID.
type device struct {
	nation int
	id     treaty.SensorID
}

// arrivalTime is the time of an acoustic arrival, with the index of the nation that reported it.
type arrivalTime struct {
	t      treaty.Time
	nation int
}

// message is an acoustic arrival or a status of a microphone.
type message struct {
	ev        int
	isArrival bool
	device    int // index into deviceGaps
	at        ground.Vec
	logPeriod float64 // for an arrival, as in pick
	level     level
}

// Prepare indexes evidence, so that events can be found and located in it. ev must be in the order of event.Sort.
func (j *Finder) Prepare(ev []*event.Evidence) *PreparedEvidence { return j.PrepareAfter(nil, ev) }

// PrepareAfter is like Prepare, but reuses the trajectories that a previous call has fitted to radar tracks. `earlier`
// is the result of that call, or nil.
func (j *Finder) PrepareAfter(earlier *PreparedEvidence, ev []*event.Evidence) *PreparedEvidence {
	m := &PreparedEvidence{accord: j.accord, p: &j.p, ev: ev, nation: make([]int, len(ev)), finder: j}
	m.watchers = map[int]event.Watcher{}
	var reports []indexedPlace
	devices := map[device]int{}
	number := func(k device) int {
		n, ok := devices[k]
		if !ok {
			n = len(devices)
			devices[k], m.deviceGaps = n, append(m.deviceGaps, nil)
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
			if k := number(device{n, d.Sensor}); len(m.deviceGaps[k]) < maxGaps {
				m.deviceGaps[k] = append(m.deviceGaps[k], *d.Gap)
			}
		}
		// A shock wave comes from a round's flight, so neither its time nor its bearing locates the gun.
		if d.Modality == treaty.ModalityAcoustic && d.Arrival != nil && d.Arrival.Phase == treaty.PhaseShockWave {
			m.shockWaves = append(m.shockWaves, message{ev: i, at: ground.ECEF(d.Pose.Position)})
			continue
		}
		var at ground.Vec
		if d.Status != nil {
			at = ground.ECEF(d.Pose.Position)
			reports = append(reports, indexedPlace{len(m.weather), at})
			m.weather = append(m.weather, weatherOf(n, d.Status))
		}
		if sight.HasLine(d) && !(followsFlights && sight.OfFlight(d)) {
			m.allSightEvidence = append(m.allSightEvidence, i)
			m.watchers[i] = event.WatcherOf(j.atlas.Watches, e.Nation, d)
		}
		switch heard := event.Heard(d); {
		case heard:
			m.times = append(m.times, arrivalTime{d.Time.Value, n})
			m.messages = append(m.messages, message{
				i, true, number(device{n, d.Sensor}), ground.ECEF(d.Pose.Position),
				logPeriodOf(event.Signature(d).PeriodUs), levelOf(d),
			})
		case d.Status != nil && listens(d):
			m.messages = append(m.messages, message{ev: i, device: number(device{n, d.Sensor}), at: at})
		}
	}
	m.reports = newPlaceIndex(reports)
	m.sortSightEvidence()
	m.computeFlights(earlier)
	return m
}

// sortSightEvidence sorts m.allSightEvidence by content hash.
func (m *PreparedEvidence) sortSightEvidence() {
	ids := make(map[int]treaty.Hash, len(m.allSightEvidence))
	for _, i := range m.allSightEvidence {
		ids[i] = m.ev[i].Detection.ID()
	}
	slices.SortFunc(m.allSightEvidence, func(x, y int) int {
		return cmp.Or(treaty.CompareHash(ids[x], ids[y]), cmp.Compare(x, y))
	})
}

// flightSlot is the period in which sight.MaxFlights tracks of each nation in each area are fitted.
const flightSlot = 4 * time.Second

// computeFlights fills m.flights. Each fit takes milliseconds, so it reuses those of the previously prepared evidence,
// which may be nil.
func (m *PreparedEvidence) computeFlights(earlier *PreparedEvidence) {
	known := map[*treaty.Detection]*sight.Flight{}
	if earlier != nil {
		for i, f := range earlier.flights {
			known[earlier.ev[i].Detection] = f
		}
	}
	type slot struct {
		by     event.Watcher
		number treaty.Time
	}
	fitted := map[slot]int{}
	m.flights = map[int]*sight.Flight{}
	for _, i := range m.allSightEvidence {
		d := m.ev[i].Detection
		in := slot{m.watchers[i], d.Time.Value / treaty.Time(flightSlot)}
		f, ok := known[d]
		if !ok && !sight.MayBeBallistic(d) || fitted[in] == sight.MaxFlights || m.finder.Cancelled() {
			continue
		}
		if fitted[in]++; !ok {
			f = sight.FlightOf(d)
		}
		m.flights[i] = f
	}
}

// Evidence returns the evidence from which m was prepared.
func (m *PreparedEvidence) Evidence() []*event.Evidence { return m.ev }

// listens reports whether the status in d shows a working microphone.
func listens(d *treaty.Detection) bool {
	return d.Modality == treaty.ModalityAcoustic && d.Status.System != "ERROR" && d.Status.System != "GOODBYE" &&
		!onClockAlone(d.Status)
}
