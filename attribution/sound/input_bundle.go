package sound

import (
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/treaty"
)

// bundle is the evidence for one search for events, or for locating one known event again (a review), grouped by
// microphone. It also holds all intermediate results that do not depend on which nations are left out. A review builds
// one bundle, and derives from it a scene (the input of the fits) for each set of nations.
type bundle struct {
	*PreparedEvidence
	watch          treaty.WatcherSet // the watchers at the event's place; zero in a search
	outsider       []bool            // by nation: true if its evidence does not count at the event's place
	medians        []nationMedian    // indexed by nation
	earshot        int               // number of nations with a microphone in hearing range of the event
	stations       []station         // in the order of their first messages
	sites          placeIndex        // the stations' positions, each with its nation's index
	neighbourIndex *neighbourhoods   // the stations' nearest neighbours; built on first use
	sweeper        sweeper           // shared by all grid searches
	sounds         []sound           // the acoustic arrivals, in the order of ev
	sightEvidence  []int             // the part of allSightEvidence that may concern the event
	land           *ground.Map       // the contact line and zones around the event; built on first use
	landFrame      ground.Frame
	// Events holds the events that a search has found in the evidence. If it is nil and a review needs other events,
	// it searches again.
	Events []event.Event
	// Budget is charged with all work on the bundle. Once it is spent, searches and reviews end as if they were
	// cancelled. By default it is unlimited.
	Budget *Budget

	dense     bool      // the event that is being located again lies in dense fire
	explained []bool    // by sound: true if it belongs to another event in dense fire
	clutter   []clutter // by sound: cached results of clutterOf
	byStation [][]int   // cached results of soundsAt
}

// nationMedian is the median position and weather of one nation's sensors.
type nationMedian struct {
	lat, lon float64 // in units of 1e-7 degree
	weather
}

// station is one microphone at one position. A device that moves becomes a new station at each position.
type station struct {
	nation         int
	id             treaty.SensorID
	at             treaty.Position
	ecef           ground.Vec
	statedRangeM   float64 // detection range from its latest status; 0 if none
	clockSigmaS    float64 // prior standard deviation of its clock offset
	arrivalCount   int
	echoCount      int         // number of its arrivals that are likely echoes
	lastOnset      treaty.Time // time of its latest arrival, not counting repeats within sameOnsetS of an onset
	lastIsEcho     bool        // the arrival at lastOnset is a likely echo
	faintest       level       // the lowest level of its arrivals
	maxSlackS      float64     // six times the largest timing sigma of its arrivals
	positionVaries bool        // some arrivals report a position that differs slightly from `at`
	gaps           []treaty.Gap

	from, until treaty.Time // times of the first and last messages from this position
	previous    int         // index of the device's previous station; -1 if none
	movedAway   bool        // the device has since moved to another station

	// sectors lists the directions that the microphone covers according to its latest status, or is nil for all
	// directions. If there are sectors, statedRangeM is the longest of their ranges.
	sectors   []treaty.Sector
	distanceM float64 // distance to the event that is being located again, if any
}

// sameOnsetS is the interval in seconds within which two arrivals at one sensor count as the start of the same sound.
const sameOnsetS = 0.03

// sound is an acoustic time of arrival at a station.
type sound struct {
	ev, station int
	at          treaty.Time
	message     int32 // index into PreparedEvidence.messages; a pointer would make the garbage collector scan all sounds
	likelyEcho  bool  // arrived less than minIntervalS after the start of the station's previous sound
}

// relevantRanges is the radius around a known event within which sensors are used to locate it again, as a multiple of
// HearingRange. It exceeds 1 because the event may have an alternative location. A sensor too far away to hear the
// event may be near enough to confirm or rule out that location.
const relevantRanges = 2

// bundle groups the evidence by station (a microphone at one position). If an event is given, bundle keeps only the
// detections and weather reports near that event, and omits those of the absent nations.
func (m *PreparedEvidence) bundle(about *event.Event, absent ...treaty.Nation) *bundle {
	b := &bundle{PreparedEvidence: m, Budget: &Budget{Steps: math.MaxInt64}}
	var f ground.Frame
	var middle ground.Vec
	if about != nil {
		f, middle = ground.NewFrame(about.Position), ground.ECEF(about.Position)
		b.watch, b.dense = m.finder.atlas.Watches.At(about.Position, about.Time), about.Dense
	}
	for _, k := range m.nations {
		b.outsider = append(b.outsider, !b.watch.Counts(k) || slices.Contains(absent, k))
	}
	for _, i := range m.allSightEvidence {
		if about == nil || !b.outsider[m.nation[i]] && mayConcern(m.ev[i].Detection, about, &f) {
			b.sightEvidence = append(b.sightEvidence, i)
		}
	}
	distancesM := make([]float64, len(m.places))  // -1 for a place that is left out
	lastStation := make([]int, len(m.deviceGaps)) // by device: 1 + index of its latest station; <= 0 if none
	devices := 0
	for i := range m.places {
		p := &m.places[i]
		if about != nil {
			v := p.ecef.Sub(middle)
			distancesM[i] = math.Sqrt(v.Dot(v))
		}
		if distancesM[i] > float64(relevantRanges*m.p.HearingRange) || b.outsider[p.nation] {
			distancesM[i] = -1
		} else if lastStation[p.device] == 0 {
			lastStation[p.device] = -1
			devices++
		}
	}
	messages := 0
	for _, p := range m.placeOf {
		messages += oneIf(distancesM[p] >= 0)
	}
	b.stations, b.sounds = make([]station, 0, devices), make([]sound, 0, messages)
	for i, p := range m.placeOf {
		if distancesM[p] >= 0 {
			b.addMessage(i, distancesM[p], lastStation)
		}
	}
	for k, x := range lastStation {
		if x > 0 {
			b.linkStations(x-1, m.deviceGaps[k])
		}
	}
	sites := make([]indexedPlace, len(b.stations))
	for i := range sites {
		sites[i] = indexedPlace{b.stations[i].nation, b.stations[i].ecef}
	}
	b.sites = newPlaceIndex(sites)
	b.medians = b.readWeather(b.weatherArea(about))
	b.setMedianPositions()
	var heard nationSet
	for i := range b.stations {
		if st := &b.stations[i]; st.distanceM <= m.p.HearingRange {
			heard.add(st.nation)
		}
	}
	b.earshot = heard.len()
	return b
}

// allEvents returns the events in the bundle's evidence. It searches for them unless they are known.
func (b *bundle) allEvents() []event.Event {
	if b.Events == nil {
		search := *b
		search.dense, search.explained, search.clutter = false, nil, nil
		b.Events = b.finder.eventsOf(search.sceneOf(b.Everybody(), nil))
	}
	return b.Events
}

// addMessage adds the i-th message to the station (a microphone at one position) of the device that sent it. It
// creates a station if the device is new or has moved. lastStation holds, by device, 1 + the index of its latest
// station.
func (b *bundle) addMessage(i int, distanceM float64, lastStation []int) {
	w, p := &b.messages[i], &b.places[b.placeOf[i]]
	x := lastStation[p.device] - 1
	if x < 0 || p.at != b.stations[x].at && b.stations[x].hasLeft(&b.ev[w.ev].Detection.Pose) {
		if d := b.ev[w.ev].Detection; x < 0 {
			b.stations = append(b.stations,
				station{nation: p.nation, id: d.Sensor, at: p.at, ecef: p.ecef, from: w.at, previous: -1, distanceM: distanceM})
		} else {
			b.stations = append(b.stations, b.stations[x].movedTo(d, x, distanceM))
		}
		x, lastStation[p.device] = len(b.stations)-1, len(b.stations)
	}
	st := &b.stations[x]
	st.until, st.clockSigmaS = w.at, max(st.clockSigmaS, w.clockSigmaS)
	if !w.isArrival {
		// Messages are in time order, so the latest stated range wins.
		if d := b.ev[w.ev].Detection; d.Status.RangeM > 0 || len(d.Status.Sectors) > 0 {
			st.statedRangeM, st.sectors = float64(d.Status.RangeM), d.Status.Sectors
			for _, c := range st.sectors {
				st.statedRangeM = max(st.statedRangeM, float64(c.RangeM))
			}
		}
		return
	}
	if after := w.at.Sub(st.lastOnset).Seconds(); st.arrivalCount == 0 || after >= sameOnsetS {
		st.lastIsEcho, st.lastOnset = st.arrivalCount > 0 && after < minIntervalS, w.at
	}
	if st.arrivalCount == 0 || w.level.db < st.faintest.db {
		st.faintest = w.level
	}
	st.arrivalCount++
	if st.lastIsEcho {
		st.echoCount++
	}
	st.maxSlackS = max(st.maxSlackS, w.slackS)
	st.positionVaries = st.positionVaries || p.at != st.at
	b.sounds = append(b.sounds, sound{w.ev, x, w.at, int32(i), st.lastIsEcho})
}

// maxGaps is the most input gaps that are kept for one sensor.
const maxGaps = 64

// medianPosition returns the median of the nations' median sensor positions, for the given indices into b.ev.
func (b *bundle) medianPosition(evidence []int) treaty.Position {
	lat, lon := map[treaty.Nation][]float64{}, map[treaty.Nation][]float64{}
	for _, i := range evidence {
		n, p := b.ev[i].Nation, &b.ev[i].Detection.Pose.Position
		lat[n], lon[n] = append(lat[n], float64(p.LatE7)), append(lon[n], float64(p.LonE7))
	}
	north, _ := num.MedianOfMedians(lat)
	east, _ := num.MedianOfMedians(lon)
	return treaty.Position{LatE7: int64(north), LonE7: int64(east)}
}

// Everybody returns a mask, indexed by nation, that is true for every nation whose evidence counts at the event's
// place.
func (b *bundle) Everybody() []bool {
	keep := make([]bool, len(b.nations))
	for i := range keep {
		keep[i] = !b.outsider[i]
	}
	return keep
}

// mayConcern reports whether d is close enough to e, in place and time, to be an observation of e. This is only a
// coarse filter; the fit decides.
func mayConcern(d *treaty.Detection, e *event.Event, f *ground.Frame) bool {
	early, reach := 10*time.Minute, 50_000.0
	at := d.Pose.Position
	switch {
	case d.Thermal != nil:
		early, reach, at = 4*time.Hour, 20_000, d.Thermal.Position
	case sight.Infrasound(d):
		early, reach = time.Hour, 1_000_000
	case d.Modality == treaty.ModalitySeismic:
		reach = sight.TremorReach
	case d.Location != nil:
		at = d.Location.Position
	case d.Trajectory != nil:
		reach = 200_000
	}
	after, slack := d.Time.Value.Sub(e.Time), 10*time.Minute+time.Duration(int64(4*d.Time.SigmaNs))
	// Tracks and seismic arrivals follow a shot closely, and are expensive to fit, so their time window is narrow.
	if d.Trajectory != nil || d.Modality == treaty.ModalitySeismic {
		early, slack = time.Minute, 3*time.Minute
	}
	v := f.Local(at)
	return after > -slack && after < early+slack && num.Norm3(v[0], v[1], v[2]) < reach
}
