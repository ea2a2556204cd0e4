package sound

import (
	"cmp"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/sight"
	"truceline/internal/memo"
	"truceline/treaty"
)

// PreparedEvidence is sorted evidence with its indexes. It serves both to search for events and to locate each event
// again (see [Review]). It is safe for concurrent use, and changes only in its caches.
type PreparedEvidence struct {
	accord     *treaty.Accord
	p          *Params
	ev         []*event.Evidence // owned by the caller, and never modified
	nation     []int             // for each element of ev, the index of its nation in `nations`
	nations    []treaty.Nation
	weather    []weatherReport // from the statuses of sensors of every modality
	reports    placeIndex      // positions of the weather reports, with indices into `weather`
	times      []arrivalTime   // times of the acoustic arrivals, ascending; see thinTimes
	messages   []message       // acoustic arrivals and statuses of working microphones, in the order of ev
	places     []devicePlace   // the places from which the messages came
	placeOf    []int32         // by message: its index in `places`. It is a list of its own, because every review scans it
	shockWaves []shockWave     // acoustic arrivals marked as a shock wave, in the order of ev
	deviceGaps [][]treaty.Gap  // by device: the intervals in which its input was lost
	finder     *Finder
	index      func() event.RefIndex                           // maps a reference to its index in ev; built on first use
	claims     memo.Recent[memo.SliceID[event.Event], []claim] // caches claimsOf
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

// message is an acoustic arrival or a status of a microphone. It repeats what every review needs of the detection,
// because following 30,000 pointers would take longer than the review's fits.
type message struct {
	ev          int
	at          treaty.Time
	isArrival   bool
	clockSigmaS float64
	slackS      float64 // six times the timing sigma
	logPeriod   float64 // for an arrival, as in pick
	level       level
}

// devicePlace is the exact position that a device states in consecutive messages.
type devicePlace struct {
	nation, device int // `device` is an index into deviceGaps
	at             treaty.Position
	ecef           ground.Vec
}

// shockWave is the arrival of a projectile's shock wave.
type shockWave struct {
	ev int
	at ground.Vec
}

// Prepare indexes evidence, so that events can be found and located in it. ev must be in the order of event.Sort.
func (j *Finder) Prepare(ev []*event.Evidence) *PreparedEvidence { return j.PrepareAfter(nil, ev) }

// PrepareAfter is like Prepare, but reuses the trajectories that a previous call has fitted to radar tracks. `earlier`
// is the result of that call, or nil.
func (j *Finder) PrepareAfter(earlier *PreparedEvidence, ev []*event.Evidence) *PreparedEvidence {
	m := &PreparedEvidence{accord: j.accord, p: &j.p, ev: ev, nation: make([]int, len(ev)), finder: j}
	m.watchers, m.index = map[int]event.Watcher{}, memo.Once(m.newIndex)
	m.times, m.messages, m.placeOf = make([]arrivalTime, 0, len(ev)), make([]message, 0, len(ev)), make([]int32, 0, len(ev))
	var lastPlace []int // by device: the index of its latest place, or -1
	var reports []indexedPlace
	devices := map[device]int{}
	number := func(k device) int {
		n, ok := devices[k]
		if !ok {
			n = len(devices)
			devices[k], m.deviceGaps, lastPlace = n, append(m.deviceGaps, nil), append(lastPlace, -1)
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
			m.shockWaves = append(m.shockWaves, shockWave{i, ground.ECEF(d.Pose.Position)})
			continue
		}
		if d.Status != nil {
			reports = append(reports, indexedPlace{len(m.weather), ground.ECEF(d.Pose.Position)})
			m.weather = append(m.weather, weatherOf(n, d.Status))
		}
		if sight.HasLine(d) && !(followsFlights && sight.OfFlight(d)) {
			m.allSightEvidence = append(m.allSightEvidence, i)
			m.watchers[i] = event.WatcherOf(j.atlas.Watches, e.Nation, d)
		}
		w := message{
			ev: i, at: d.Time.Value, isArrival: event.Heard(d), clockSigmaS: clockSigmaOf(d.TimeSource),
			slackS: float64(6 * float64(d.Time.SigmaNs) / 1e9),
		}
		if w.isArrival {
			m.times = append(m.times, arrivalTime{w.at, n})
			w.logPeriod, w.level = logPeriodOf(event.Signature(d).PeriodUs), levelOf(d)
		} else if d.Status == nil || !listens(d) {
			continue
		}
		k := number(device{n, d.Sensor})
		if at := d.Pose.Position; lastPlace[k] < 0 || m.places[lastPlace[k]].at != at {
			lastPlace[k], m.places = len(m.places), append(m.places, devicePlace{n, k, at, ground.ECEF(at)})
		}
		m.messages, m.placeOf = append(m.messages, w), append(m.placeOf, int32(lastPlace[k]))
	}
	m.reports, m.times = newPlaceIndex(reports), m.thinTimes()
	m.sortSightEvidence()
	m.computeFlights(earlier)
	return m
}

// thinTimes returns m.times without each arrival that lies between two others of its nation, if those are too close
// for a silence (see scene.cutSilences). Any set of nations then has the same silences as before, and a review scans a
// few arrivals a minute instead of the whole line's.
func (m *PreparedEvidence) thinTimes() (thinned []arrivalTime) {
	const fasterThanSoundMps = 2000
	noSilence := treaty.Time(float64(m.p.HearingRange / fasterThanSoundMps * 1e9))
	needed := make([]bool, len(m.times))
	kept, last := make([]treaty.Time, len(m.nations)), slices.Repeat([]int{-1}, len(m.nations))
	for i, a := range m.times {
		switch before := last[a.nation]; {
		case before < 0:
			kept[a.nation] = a.t
		case a.t-kept[a.nation] > noSilence:
			kept[a.nation] = m.times[before].t
		case m.times[before].t != kept[a.nation]:
			needed[before] = false
		}
		needed[i], last[a.nation] = true, i
	}
	for i, a := range m.times {
		if needed[i] {
			thinned = append(thinned, a)
		}
	}
	return thinned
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

func (m *PreparedEvidence) newIndex() event.RefIndex {
	return event.NewRefIndex(func(yield func(treaty.Ref, int) bool) {
		for i := 0; i < len(m.ev) && yield(m.ev[i].Ref, i); i++ {
		}
	})
}

// indexesOf returns the indices in m.ev of those references that m holds, ascending.
func (m *PreparedEvidence) indexesOf(refs []treaty.Ref) []int {
	index, out := m.index(), make([]int, 0, len(refs))
	for _, r := range refs {
		out = index.Append(out, r)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// Lookup returns the evidence with the given references, in the order of Evidence. It skips those that m lacks.
func (m *PreparedEvidence) Lookup(refs []treaty.Ref) (found []*event.Evidence) {
	for _, i := range m.indexesOf(refs) {
		found = append(found, m.ev[i])
	}
	return found
}

// listens reports whether the status in d shows a working microphone.
func listens(d *treaty.Detection) bool {
	return d.Modality == treaty.ModalityAcoustic && d.Status.System != "ERROR" && d.Status.System != "GOODBYE" &&
		!onClockAlone(d.Status)
}
