package sound

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/attribution/sight"
	"truceline/treaty"
)

// bundle is evidence made ready, as a court's bundle is: in its order, with everything worked out that does not depend
// on whose evidence is left out. An assessment makes one, and a scene of it for every set of nations.
type bundle struct {
	*PreparedEvidence
	watch    treaty.Watch    // at the event; zero for a search
	outsider []bool          // by nation: it does not count under watch
	medians  []nationMedian  // by nation
	earshot  int             // how many nations have a microphone within hearing range of the event
	stations []station       // by their first word
	sites    placeIndex      // of the stations, into nations
	around   *neighbourhoods // of the stations, once they are asked for
	votes    ballot          // room for every sweep
	sounds   []sound         // the arrivals that can be fitted, in the order of ev
	// witnesses are what tells more than a lone microphone does, into ev, by content: where only so many of a nation's
	// count, it is the same ones whatever else there is, and early ones do not crowd out the rest.
	witnesses []int
	flights   map[int]*sight.Flight // of radars' tracks, by evidence, where they were computed
	land      *ground.Map           // around the event, once it is asked for
	landFrame ground.Frame
	events    []event.Event // in the bundle, once they are asked for
}

// nationMedian is what the median of one nation's sensors says.
type nationMedian struct {
	lat, lon float64 // of its stations, 1e-7 degree
	weather
}

// station is a device that the evidence shows to exist, in one place: elsewhere it is another (movedsensors.go).
type station struct {
	nation  int
	id      treaty.SensorID
	at      treaty.Position
	ecef    ground.Vec
	stated  float64     // range it stated itself last, 0 if none
	bias    float64     // prior sigma of its nation's clock
	count   int         // its sounds
	echoes  int         // those of them that follow another
	last    treaty.Time // of its sounds: when it came, and whether it follows another
	follows bool
	vague   float64 // six sigmas of the vaguest of them, seconds
	moved   bool    // not all of them were heard where it was first, but near
	gaps    []treaty.Gap

	from, until treaty.Time // its first and last word here
	before      int         // where the device was before, into bundle.stations; -1: nowhere
	gone        bool        // it is elsewhere since

	// what it covers, where it said last that this is not all round; stated is then the widest range
	sectors []treaty.Sector
	way     float64 // to the event that the bundle is about, metres
}

// oneOnset is how far apart two arrivals are that a picker makes of one onset, seconds.
const oneOnset = 0.03

// sound is an arrival that can be fitted.
type sound struct {
	ev, station int
	at          treaty.Time
	follows     bool // another by less than soonest: most likely its echo
}

// farOff is how many times as far as a sensor hears one may stand from an event, and still tell something of it by what
// it heard and did not hear: in between may be other places where that could have been.
const farOff = 2

// nearWord is a word, and how far from the event in question it was said.
type nearWord struct {
	*word
	way float64
}

// bundle makes evidence ready. Of the witnesses and the weather only those near about count, unless that is nil.
func (m *PreparedEvidence) bundle(about *event.Event) *bundle {
	b := &bundle{PreparedEvidence: m}
	var f ground.Frame
	var middle ground.Vec
	if about != nil {
		f, middle = ground.NewFrame(about.Position), ground.ECEF(about.Position)
		b.watch = m.finder.atlas.Watches.At(about.Position, about.Time)
	}
	for _, k := range m.nations {
		b.outsider = append(b.outsider, !b.watch.Counts(k))
	}
	for _, i := range m.lines {
		if about == nil || !b.outsider[m.nation[i]] && mayTellOf(m.ev[i].Detection, about, &f) {
			b.witnesses = append(b.witnesses, i)
		}
	}
	index := make([]int, len(m.deaf)) // one more than the last station of each device; below 1: none
	near, devices := make([]nearWord, 0, 1024), 0
	for i := range m.words {
		w := nearWord{&m.words[i], 0}
		if about != nil {
			v := w.at.Sub(middle)
			w.way = math.Sqrt(v.Dot(v))
			if w.way > float64(farOff*m.p.HearingRange) || b.outsider[m.nation[w.ev]] {
				continue
			}
		}
		if near = append(near, w); index[w.device] == 0 {
			index[w.device] = -1
			devices++
		}
	}
	b.stations = make([]station, 0, devices)
	for _, w := range near {
		b.addWord(w.word, w.way, index)
	}
	for k, x := range index {
		if x > 0 {
			b.linkStations(x-1, m.deaf[k])
		}
	}
	sites := make([]indexedPlace, len(b.stations))
	for i := range sites {
		sites[i] = indexedPlace{b.stations[i].nation, b.stations[i].ecef}
	}
	b.sites = newPlaceIndex(sites)
	b.medians = b.readWeather(b.weatherArea(about))
	b.setMedians()
	var heard nationSet
	for i := range b.stations {
		if st := &b.stations[i]; st.way <= m.p.HearingRange {
			heard.add(st.nation)
		}
	}
	b.earshot = heard.len()
	b.prepareWitnesses(about)
	return b
}

// allEvents returns the events in the bundle's evidence. It searches on its first call.
func (b *bundle) allEvents() []event.Event {
	if b.events == nil {
		b.events = b.finder.eventsOf(b.sceneOf(b.Everybody(), nil))
	}
	return b.events
}

// addWord adds what a sensor said to its station. index is that of bundle.
func (b *bundle) addWord(w *word, way float64, index []int) {
	d := b.ev[w.ev].Detection
	x := index[w.device] - 1
	ok := x >= 0
	if !ok {
		b.stations = append(b.stations,
			station{
				nation: b.nation[w.ev], id: d.Sensor, at: d.Pose.Position, ecef: w.at, from: d.Time.Value,
				before: -1, way: way,
			})
	} else if b.stations[x].left(&d.Pose) {
		b.stations = append(b.stations, b.stations[x].movedTo(d, x, way))
		ok = false
	}
	if !ok {
		x = len(b.stations) - 1
		index[w.device] = x + 1
	}
	st := &b.stations[x]
	st.until = d.Time.Value
	st.bias = max(st.bias, clockBias(d.TimeSource))
	if !w.heard {
		if d.Status.RangeM > 0 || len(d.Status.Sectors) > 0 { // the last word counts, and ev is in the order of time
			st.stated, st.sectors = float64(d.Status.RangeM), d.Status.Sectors
			for _, c := range st.sectors {
				st.stated = max(st.stated, float64(c.RangeM))
			}
		}
		return
	}
	if after := d.Time.Value.Sub(st.last).Seconds(); st.count == 0 || after >= oneOnset {
		st.follows, st.last = st.count > 0 && after < soonest, d.Time.Value
	}
	st.count++
	if st.follows {
		st.echoes++
	}
	st.vague = max(st.vague, float64(6*float64(d.Time.SigmaNs)/1e9))
	st.moved = st.moved || d.Pose.Position != st.at
	b.sounds = append(b.sounds, sound{w.ev, x, d.Time.Value, st.follows})
}

// maxGaps bounds the gaps of one sensor that are heeded.
const maxGaps = 64

// prepareWitnesses puts the witnesses in their order, and computes the flights that radars tell of, of each nation so
// many. The tracks that begin soon after the event in question go first.
func (b *bundle) prepareWitnesses(about *event.Event) {
	ids := make(map[int]treaty.Hash, len(b.witnesses))
	for _, i := range b.witnesses {
		ids[i] = b.ev[i].Detection.ID()
	}
	slices.SortFunc(b.witnesses, func(x, y int) int {
		return cmp.Or(treaty.CompareHash(ids[x], ids[y]), cmp.Compare(x, y))
	})
	b.flights = map[int]*sight.Flight{}
	flights := make([]int, len(b.nations))
	for _, soon := range [...]bool{true, false} {
		for _, i := range b.witnesses {
			d := b.ev[i].Detection
			if sight.MayBeBallistic(d) && beginsSoonAfter(d, about) == soon && flights[b.nation[i]] < sight.MaxFlights {
				flights[b.nation[i]]++
				b.flights[i] = b.flightOf(d)
			}
		}
	}
}

// beginsSoonAfter reports whether a track begins when a round of an event may rise into a radar's beam.
func beginsSoonAfter(d *treaty.Detection, e *event.Event) bool {
	const middle, half = 15 * time.Second, 20 * time.Second
	return e != nil && event.Within(d.Trajectory.Points[0].Time, e.Time.Add(middle), half)
}

// among is a place amid some witnesses: the median of their nations' medians.
func (b *bundle) among(witnesses []int) treaty.Position {
	lat, lon := map[treaty.Nation][]float64{}, map[treaty.Nation][]float64{}
	for _, i := range witnesses {
		n, p := b.ev[i].Nation, &b.ev[i].Detection.Pose.Position
		lat[n], lon[n] = append(lat[n], float64(p.LatE7)), append(lon[n], float64(p.LonE7))
	}
	north, _ := num.MedianOfMedians(lat)
	east, _ := num.MedianOfMedians(lon)
	return treaty.Position{LatE7: int64(north), LonE7: int64(east)}
}

// Everybody keeps all nations that count.
func (b *bundle) Everybody() []bool {
	keep := make([]bool, len(b.nations))
	for i := range keep {
		keep[i] = !b.outsider[i]
	}
	return keep
}

// mayTellOf reports whether what is not a lone arrival could tell of an event; only roughly, for the fit decides.
func mayTellOf(d *treaty.Detection, e *event.Event, f *ground.Frame) bool {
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
	// a radar sees the shell on its way, and each costs a calculation
	if d.Trajectory != nil || d.Modality == treaty.ModalitySeismic {
		early, slack = time.Minute, 3*time.Minute
	}
	v := f.Local(at)
	return after > -slack && after < early+slack && num.Norm3(v[0], v[1], v[2]) < reach
}
