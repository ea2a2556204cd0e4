package sound

import (
	"cmp"
	"math"
	"slices"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/treaty"
)

// pick is one time of arrival at a sensor, in seconds since the scene's base time.
type pick struct {
	ev         int // index into scene.ev
	sound      int // index into bundle.sounds
	sensor     int
	timeS      float64
	sigmaS     float64
	likelyEcho bool    // arrived just after another arrival at the same sensor
	otherRound bool    // belongs to another shot from the same place; timeS has that shot's delay subtracted
	segment    int     // index of its time segment; see cutSilences
	logPeriod  float64 // log10 of its dominant period in microseconds; 0 if unknown
	level      level
	dense      bool // arrived in dense fire; see input_density.go
	discordant bool // has no vote in dense fire; see search_discordant.go
	stale      bool // the previous search had it, and gave it to no event that is still unsettled
}

// sensor is a microphone in a scene's local coordinates, with its arrivals (picks).
type sensor struct {
	nation         int
	id             treaty.SensorID
	ecef           ground.Vec
	at             ground.Vec
	picks          []int     // indices into scene.picks, in time order
	times          []float64 // the times of those arrivals, for binary search
	maxSigmaS      float64   // the largest standard deviation of its arrivals' times
	reachM         float64   // the detection range that fits and scores assume
	statedRangeM   float64   // detection range from its status; 0 if none
	falseAlarmRate float64   // false arrivals per second
	echoRate       float64   // false arrivals per second just after another arrival
	clockSigmaS    float64   // prior standard deviation of its clock offset
	arrivalCount   int       // number of the sensor's arrivals, including those not selected for fitting
	echoCount      int       // number of its arrivals that are likely echoes
	gaps           []treaty.Gap
	movedAway      bool // the device has since moved to another station

	station int // index into bundle.stations
	liars   int // cached result of scene.liarsAround

	sectors []treaty.Sector // the directions that it covers; nil for all
}

// scene is the evidence of one set of nations in a local east-north-up frame: the input of all fits. The order of its
// lists does not depend on the order in which the evidence was received.
type scene struct {
	p      *Params
	bundle *bundle
	query  query
	dense  bool // arrivals are scored as in dense fire, each against its own clutter

	// These fields hold the evidence of the nations that are not left out.
	ev             []*event.Evidence
	frame          ground.Frame
	base           treaty.Time // the time from which the scene's seconds count
	nations        []treaty.Nation
	sensors        []sensor
	sensorOf       []int // by index in bundle.stations: the index in `sensors`, or -1
	picks          []pick
	segments       int     // number of time segments; see cutSilences
	spanS          float64 // total duration of the segments, at least 10 s
	overlaidRounds int     // number of other shots from the same place whose arrivals are in `picks`
	sights         []sight.Line
	sightHeightM   float64 // mean height of the positions in `sights` above the frame's origin
	air            air
	clusterCache   []cluster // cached result of scene.clusters

	// These fields are used only if query.goal is findEvents.
	lastArrivalS []float64    // by nation: the time of its latest arrival
	settled      []found      // events of the previous search that cannot change
	completing   bool         // the search is one of Finder.Complete
	probe        *probe       // nil unless the search is one of Finder.Probe
	unsettled    []fit        // the origins of the previous search's other events, except those in dense fire
	earlier      []ground.Vec // the places of the previous search's events
	newSinceS    float64      // the time at which the new evidence begins; -Inf unless the search is incremental
	spent        []bool       // by arrival: true if no new event may use it; nil unless the search is incremental
	leftovers    *leftovers   // a pointer, so that all copies of the scene share it

	scratch scratch
}

// scratch holds the buffers that a scene's inner loops reuse. No result is kept in them between calls.
type scratch struct {
	relevant     []int // the sensors that count in one call of scene.score
	sensorCounts []int // one counter per sensor, all zero between uses
	sweeper      *sweeper
}

// air is the prior distribution of the atmosphere: the speed of sound and the wind.
type air struct {
	speedMps     float64    // mean speed of sound
	referenceMps float64    // the speed that state[iSpeed] is relative to; the same throughout a scene
	speedSigma   float64    // standard deviation of the speed of sound, as a fraction of it
	windMps      [2]float64 // mean wind towards east and north
	windSigmaMps float64
}

// sceneOf returns the scene (the input of the fits) of the nations for which keep[i] is true. If `gate` is nil, the
// scene is for a search for unknown events, and has all arrivals. Otherwise it is for locating one known event again,
// and `gate` lists the only arrivals that may be fitted. The other arrivals then count only towards false-alarm rates,
// and a device that moved is used only at its first position.
func (b *bundle) sceneOf(keep []bool, gate []gated) *scene {
	s := &scene{p: b.p, bundle: b, ev: b.ev, air: b.airOf(keep), scratch: scratch{sweeper: &b.sweeper}}
	s.newSinceS = math.Inf(-1)
	if gate != nil {
		s.query, s.dense = b.p.reviewQuery(), b.dense
	} else {
		s.query, s.leftovers = b.p.searchQuery(), new(leftovers)
	}
	radiusM := b.relevantRadiusM(keep, gate)
	// included reports whether a station becomes a sensor of the scene.
	included := func(st *station) bool {
		return keep[st.nation] && (gate == nil || st.previous < 0 && st.distanceM <= radiusM)
	}
	nation := make([]int, len(b.nations)) // by index in b.nations: 1 + the index in s.nations, or 0
	sensorOf := make([]int, len(b.stations))
	s.sensorOf = sensorOf
	// The frame's origin is the median of the nations' median positions, so that an invented, distant sensor cannot
	// move it.
	var lat, lon []float64
	count := 0
	for i := range b.stations {
		if included(&b.stations[i]) {
			count++
		}
	}
	s.sensors = make([]sensor, 0, count)
	for i := range b.stations {
		st := &b.stations[i]
		if sensorOf[i] = -1; !included(st) {
			continue
		}
		if nation[st.nation] == 0 {
			s.nations = append(s.nations, b.nations[st.nation])
			nation[st.nation] = len(s.nations)
			lat, lon = append(lat, b.medians[st.nation].lat), append(lon, b.medians[st.nation].lon)
		}
		sensorOf[i] = len(s.sensors)
		s.sensors = append(s.sensors, sensor{
			nation: nation[st.nation] - 1, id: st.id, statedRangeM: st.statedRangeM, clockSigmaS: st.clockSigmaS,
			arrivalCount: st.arrivalCount, echoCount: st.echoCount, ecef: st.ecef, gaps: st.gaps,
			movedAway: st.movedAway, sectors: st.sectors, station: i,
		})
	}
	first := slices.IndexFunc(b.times, func(m arrivalTime) bool { return keep[m.nation] })
	cuts := s.cutSilences(b.times, keep, first)
	sightEvidence := slices.DeleteFunc(slices.Clone(b.sightEvidence), func(i int) bool { return !keep[b.nation[i]] })
	anchor := treaty.Position{LatE7: int64(num.Median(lat)), LonE7: int64(num.Median(lon))}
	if first < 0 && len(sightEvidence) > 0 { // there are no acoustic arrivals
		s.base, anchor = b.ev[sightEvidence[0]].Detection.Time.Value, b.medianPosition(sightEvidence)
	}
	s.frame = ground.NewFrame(anchor)
	add := func(k gated) {
		v := &b.sounds[k.sound]
		if !included(&b.stations[v.station]) {
			return
		}
		d := b.ev[v.ev].Detection
		p := pick{
			ev: v.ev, sound: k.sound, sensor: sensorOf[v.station], likelyEcho: v.likelyEcho, level: b.messages[v.message].level,
			logPeriod: b.messages[v.message].logPeriod,
		}
		p.timeS = s.seconds(d.Time.Value - k.roundDelay)
		p.segment, _ = slices.BinarySearch(cuts, d.Time.Value-k.roundDelay+1)
		pose := float64(d.Pose.SigmaMm) / 1000 / s.air.speedMps
		p.sigmaS = math.Sqrt(num.Sq(float64(d.Time.SigmaNs)/1e9) + num.Sq(b.p.PathSigma) + num.Sq(pose))
		// The time of an arrival from another shot had a measured delay subtracted. That delay has a timing error as
		// large as the arrival's, which doubles the variance.
		if k.roundDelay != 0 {
			p.sigmaS, p.otherRound = float64(math.Sqrt2*p.sigmaS), true
		}
		sn := &s.sensors[p.sensor]
		sn.picks = append(sn.picks, len(s.picks))
		s.picks = append(s.picks, p)
	}
	if gate == nil {
		for k := range b.sounds {
			add(gated{sound: k})
		}
	}
	for _, k := range gate {
		add(k)
	}
	s.lastArrivalS = make([]float64, len(s.nations))
	for i := range s.sensors {
		sn := &s.sensors[i]
		sn.at = s.frame.FromECEF(sn.ecef)
		slices.SortFunc(sn.picks, func(a, b int) int {
			return cmp.Or(cmp.Compare(s.picks[a].timeS, s.picks[b].timeS), cmp.Compare(a, b))
		})
		sn.times = make([]float64, len(sn.picks))
		for k, p := range sn.picks {
			sn.times[k], sn.maxSigmaS = s.picks[p].timeS, max(sn.maxSigmaS, s.picks[p].sigmaS)
			s.lastArrivalS[sn.nation] = max(s.lastArrivalS[sn.nation], sn.times[k])
		}
	}
	s.readSights(sightEvidence, b.flights, sight.RockOf(b.accord))
	return s
}

// relevantRadiusM returns the distance from a known event beyond which microphones are ignored. It considers the
// arrivals listed in `gate`, from the nations for which keep[i] is true. The result is three times the distance at
// which the fourth farthest of them was heard. The three farthest do not count, because three arrivals cannot form an
// event.
func (b *bundle) relevantRadiusM(keep []bool, gate []gated) float64 {
	distancesM := make([]float64, 0, len(gate))
	for _, k := range gate {
		if st := &b.stations[b.sounds[k.sound].station]; keep[st.nation] {
			distancesM = append(distancesM, st.distanceM)
		}
	}
	slices.Sort(distancesM)
	if len(distancesM) < MinArrivals {
		return math.Inf(1)
	}
	return float64(3 * distancesM[len(distancesM)-MinArrivals])
}

// sensorCounts returns a scratch slice with one zero for each sensor. The caller must zero it again after use.
func (s *scene) sensorCounts() []int {
	if s.scratch.sensorCounts == nil {
		s.scratch.sensorCounts = make([]int, len(s.sensors))
	}
	return s.scratch.sensorCounts
}

// seconds converts an absolute time to seconds since the scene's base time.
func (s *scene) seconds(t treaty.Time) float64 { return float64(t-s.base) / 1e9 }

// cutSilences splits the arrivals into time segments, at each silence longer than the longest travel time of a sound.
// No event can span two segments. It returns the start of every segment but the first, and sets s.base, s.segments and
// s.spanS. The silences do not count in the total duration s.spanS, so one wrong timestamp cannot distort the
// false-alarm rates and the search grids.
//
// Only the arrivals of the nations for which keep[i] is true count. `times` must be in ascending order, and `first` is
// the index of the first arrival that counts, or -1.
func (s *scene) cutSilences(times []arrivalTime, keep []bool, first int) (cuts []treaty.Time) {
	gap := treaty.Time(num.Round(float64((s.p.HearingRange/s.air.speedMps + 2) * 1e9)))
	s.segments = 1
	span := treaty.Time(0)
	if first >= 0 {
		s.base = times[first].t
		last := s.base
		for i := first; i < len(times); i++ {
			m := &times[i]
			if !keep[m.nation] {
				continue
			}
			if d := m.t - last; d > gap {
				cuts = append(cuts, m.t)
				s.segments++
			} else {
				span += d
			}
			last = m.t
		}
	}
	s.spanS = max(10, float64(span)/1e9)
	return cuts
}

// clockSigmaOf returns the standard deviation of a clock's offset, in seconds, for a time source.
func clockSigmaOf(t treaty.TimeSource) float64 {
	switch t {
	case treaty.TimeGNSS, treaty.TimePTP:
		return 0.001
	case treaty.TimeNTP, treaty.TimeHoldover:
		return 0.02
	case treaty.TimeManual:
		return 0.5
	}
	return 0.05
}
