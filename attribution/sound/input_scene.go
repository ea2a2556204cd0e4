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

// pick is one arrival, in seconds since the scene's base time.
type pick struct {
	ev      int // index into scene.ev
	sensor  int
	t       float64
	sigma   float64
	follows bool    // on the heels of another
	again   bool    // of another round from the same place
	part    int     // stretch of time, between silences longer than any sound's way
	pitch   float64 // its period, as the decimal logarithm of microseconds; 0: unknown
}

// sensor is a device that the evidence shows to exist, with what it heard.
type sensor struct {
	nation int
	id     treaty.SensorID
	ecef   ground.Vec
	at     ground.Vec
	picks  []int // into scene.picks, by time
	times  []float64
	sigma  float64 // the largest of its picks
	reach  float64
	stated float64 // range it stated itself, 0 if none
	lambda float64 // false arrivals a second
	echoes float64 // and those on the heels of another
	bias   float64 // prior sigma of its nation's clock
	count  int     // arrivals in all, in or out of the gate
	heels  int     // those of them on the heels of another
	gaps   []treaty.Gap
	gone   bool // it was here, and is elsewhere since

	station int // into the bundle's

	sectors []treaty.Sector // what it covers; nil: all round
}

// scene is a set of evidence in one local frame, in an order that does not depend on the order it came in.
type scene struct {
	p       *Params
	from    *bundle
	ev      []*event.Evidence
	frame   ground.Frame
	base    treaty.Time
	picks   []pick
	sensors []sensor
	nations []treaty.Nation
	grouped []cluster // of the sensors, once they are asked for
	air     air
	parts   int
	accept  float64 // score from which on a trial is an event
	weak    float64 // the same for one that others stand by
	span    float64 // seconds that all arrivals span, in or out of the gate
	rounds  int     // other rounds that are laid over the event
	// the question is whether there was an event then, of which other rounds say nothing
	proving     bool
	sights      []sight.Line // what tells of shots besides arrivals
	level       float64      // how high they stand on the mean, metres over the anchor
	someLeftOut bool         // the question is whether a finding stands without some nations
	soundOnly   bool         // and the place is computed from arrivals alone
	moment      *originTimes // when the events were that are looked for; nil: at any time
	settled     []found      // by an earlier search
	spent       []bool       // picks that no event can have that is looked for; nil: none are
	sensorOf    []int        // by station; -1: it is not here
	tells       []int        // room for score
	// for whoever counts by sensor: all zero between two uses, as there may be 10,000
	tallied []int
	votes   *ballot    // room for every sweep
	left    *leftovers // nil in an assessment
}

// originTimes are a stretch of time, in seconds since a scene's base time.
type originTimes struct{ from, to float64 }

// air is the prior of the atmosphere.
type air struct {
	c          float64 // speed of sound, m/s
	unit       float64 // the speed that a fit's nEps is relative to: one for a whole scene, whatever its local weather
	speedSigma float64
	wind       [2]float64
	windSigma  float64
}

// sceneOf prepares the evidence of some nations: keep says, by their place in the bundle, which count. gate, unless
// nil, lists the sounds that may be fitted; the others still tell how much a sensor reports. Then devices that moved of
// late do not count (movedsensors.go).
func (b *bundle) sceneOf(keep []bool, gate []gated) *scene {
	s := &scene{
		p: b.p, from: b, ev: b.ev, accept: b.p.AcceptScore, weak: b.p.LookScore,
		air: b.airOf(keep), votes: &b.votes,
	}
	if gate != nil {
		s.accept = b.p.LookScore
	} else {
		s.left = new(leftovers)
	}
	far := b.farthest(keep, gate)
	// here reports whether a station is one of the scene's.
	here := func(st *station) bool { return keep[st.nation] && (gate == nil || st.before < 0 && st.way <= far) }
	nation := make([]int, len(b.nations)) // its place in s.nations, and one more
	sensorOf := make([]int, len(b.stations))
	s.sensorOf = sensorOf
	// The anchor is a median of the nations' medians: a made-up sensor on the other side of the Earth moves nothing.
	var lat, lon []float64
	some := 0
	for i := range b.stations {
		if here(&b.stations[i]) {
			some++
		}
	}
	s.sensors = make([]sensor, 0, some)
	for i := range b.stations {
		st := &b.stations[i]
		if sensorOf[i] = -1; !here(st) {
			continue
		}
		if nation[st.nation] == 0 {
			s.nations = append(s.nations, b.nations[st.nation])
			nation[st.nation] = len(s.nations)
			lat, lon = append(lat, b.medians[st.nation].lat), append(lon, b.medians[st.nation].lon)
		}
		sensorOf[i] = len(s.sensors)
		s.sensors = append(s.sensors, sensor{
			nation: nation[st.nation] - 1, id: st.id, stated: st.stated, bias: st.bias, count: st.count,
			heels: st.echoes, ecef: st.ecef, gaps: st.gaps,
			gone: st.gone, sectors: st.sectors, station: i,
		})
	}
	first := slices.IndexFunc(b.times, func(m moment) bool { return keep[m.nation] })
	cuts := s.cutSilences(b.times, keep, first)
	others := slices.DeleteFunc(slices.Clone(b.witnesses), func(i int) bool { return !keep[b.nation[i]] })
	anchor := treaty.Position{LatE7: int64(num.Median(lat)), LonE7: int64(num.Median(lon))}
	if first < 0 && len(others) > 0 { // no microphone heard anything
		s.base, anchor = b.ev[others[0]].Detection.Time.Value, b.among(others)
	}
	s.frame = ground.NewFrame(anchor)
	add := func(k gated) {
		v := &b.sounds[k.sound]
		if !here(&b.stations[v.station]) {
			return
		}
		d := b.ev[v.ev].Detection
		p := pick{ev: v.ev, sensor: sensorOf[v.station], follows: v.follows}
		p.t = s.seconds(d.Time.Value - k.later)
		p.part, _ = slices.BinarySearch(cuts, d.Time.Value-k.later+1)
		pose := float64(d.Pose.SigmaMm) / 1000 / s.air.c
		p.sigma = math.Sqrt(num.Sq(float64(d.Time.SigmaNs)/1e9) + num.Sq(b.p.PathSigma) + num.Sq(pose))
		if k.later != 0 { // how much later is known from sounds as vague as this one
			p.sigma, p.again = float64(math.Sqrt2*p.sigma), true
		}
		p.pitch = pitchOf(event.Signature(d).PeriodUs)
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
	for i := range s.sensors {
		sn := &s.sensors[i]
		sn.at = s.frame.FromECEF(sn.ecef)
		slices.SortFunc(sn.picks, func(a, b int) int {
			return cmp.Or(cmp.Compare(s.picks[a].t, s.picks[b].t), cmp.Compare(a, b))
		})
		sn.times = make([]float64, len(sn.picks))
		for k, p := range sn.picks {
			sn.times[k], sn.sigma = s.picks[p].t, max(sn.sigma, s.picks[p].sigma)
		}
	}
	s.readSights(others, b.flights, sight.RockOf(b.accord))
	return s
}

// assessing reports whether the scene is made to judge one event that was found already, not to find all that there are.
func (s *scene) assessing() bool { return s.weak >= s.accept }

// farthest is how far from the event a station may be, and still say something of it to those who are kept: three times
// as far as the sounds behind the gate came, but for a few, for they could be of no event by themselves.
func (b *bundle) farthest(keep []bool, gate []gated) float64 {
	ways := make([]float64, 0, len(gate))
	for _, k := range gate {
		if st := &b.stations[b.sounds[k.sound].station]; keep[st.nation] {
			ways = append(ways, st.way)
		}
	}
	slices.Sort(ways)
	if len(ways) < MinArrivals {
		return math.Inf(1)
	}
	return float64(3 * ways[len(ways)-MinArrivals])
}

// bySensor is a count for each sensor, all zero; who uses it leaves it so.
func (s *scene) bySensor() []int {
	if s.tallied == nil {
		s.tallied = make([]int, len(s.sensors))
	}
	return s.tallied
}

// seconds are a time's since the scene's base.
func (s *scene) seconds(t treaty.Time) float64 { return float64(t-s.base) / 1e9 }

// cutSilences divides the times of some nations' arrivals where nothing arrived for longer than a sound can be on its
// way. An event never spans a cut, and one wrong date cannot stretch the span that rates and grids are made for. times
// rise; the scene's begin at first.
func (s *scene) cutSilences(times []moment, keep []bool, first int) (cuts []treaty.Time) {
	gap := treaty.Time(num.Round(float64((s.p.HearingRange/s.air.c + 2) * 1e9)))
	s.parts = 1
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
				s.parts++
			} else {
				span += d
			}
			last = m.t
		}
	}
	s.span = max(10, float64(span)/1e9)
	return cuts
}

// clockBias is the 1-sigma offset of a nation's clocks by where their time comes from, seconds.
func clockBias(t treaty.TimeSource) float64 {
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
