package scenario

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/treaty"
)

// sensor is one simulated device, with its true position and its individual errors.
type sensor struct {
	id       treaty.SensorID
	modality treaty.Modality
	nation   int
	along    float64 // distance along the line in metres
	side     int
	pos      treaty.Position // true position
	plane    vec             // true position in the scenario's plane
	pose     treaty.Pose     // surveyed position, which the sensor reports
	array    bool
	recorder bool // a microphone without a classifier
	observer bool
	holdover bool
	drift    float64 // drift of a clock without satellite reception, in seconds per hour
	skew     float64 // clock offset at the start of the night, in seconds
	dog      bool
}

// stream returns a random generator seeded by s.Seed and the given labels. Each purpose has its own generator, so that
// a change to one part of a scenario leaves the other parts' random numbers unchanged.
func (s *Scenario) stream(what ...any) *rand.Rand {
	h := fnv.New64a()
	fmt.Fprint(h, what...)
	return rand.New(rand.NewPCG(s.Seed, h.Sum64()))
}

// placeMicrophones places the microphones in clusters on both sides of the line, then the arrays and observation posts.
// It assigns them in turn to each sector's owners, or to all nations if there are no sectors.
func (s *Scenario) placeMicrophones(nations int) []*sensor {
	length := lineLength(s.Terms.LineKm) * 1000
	count := max(s.Sensors.Acoustic, s.Sensors.LeastPerNation*len(s.owners(nations)))
	rng := s.stream("sensors", count) // the layout depends on the number of microphones, not of nations
	var all []*sensor
	add := func(along float64, side int, depthKm [2]float64) *sensor {
		x := s.site(rng, along, side, depthKm)
		all = append(all, x)
		return x
	}
	const cluster = 4
	for i := range count {
		c := i / cluster
		centre := (float64(c) + 0.5) * length / math.Ceil(float64(count)/cluster)
		add(centre+rng.NormFloat64()*900, c%2, s.Sensors.DepthKm)
	}
	for i := range s.Sensors.Arrays {
		add((float64(i)+0.5)*length/float64(s.Sensors.Arrays), (i+1)%2, s.Sensors.DepthKm).array = true
	}
	for i, rear := 0, s.Sensors.Rear; i < rear.Acoustic; i++ {
		add((float64(i)+rng.Float64())*length/float64(rear.Acoustic), i%2, rear.DepthKm)
	}
	slices.SortStableFunc(all, func(a, b *sensor) int { return cmp.Compare(a.along, b.along) })
	for range s.Sensors.Observers {
		add(length*(0.3+0.4*rng.Float64()), rng.IntN(2), [2]float64{0.8, 1.5}).observer = true
	}
	deal := s.ownerAssigner(nations)
	for i, x := range all {
		x.nation = deal(x.along)
		switch {
		case x.observer:
			x.id = treaty.SensorID(fmt.Sprintf("post:%02d", i))
		case x.array:
			x.id = treaty.SensorID(fmt.Sprintf("array:%02d", i))
		default:
			x.id = treaty.SensorID(fmt.Sprintf("acoustic:%02d", i))
			x.recorder = s.stream("recorder", i).Float64() < s.Sensors.Recorders
		}
	}
	for range s.Sensors.Holdover {
		all[rng.IntN(len(all))].loseSatellites(rng)
	}
	for _, f := range s.Faults {
		if x := s.faulty(all, nations, f); f.Kind == FaultDog && x != nil {
			x.dog = true
		}
	}
	return all
}

// site returns a sensor on the given side of the line, `along` metres from the line's start. The sensor's distance from
// the line is random, within the range depthKm. The position that the sensor reports has a random error.
func (s *Scenario) site(rng *rand.Rand, along float64, side int, depthKm [2]float64) *sensor {
	off := 1000 * (depthKm[0] + rng.Float64()*(depthKm[1]-depthKm[0]))
	along = min(max(along, 0), lineLength(s.Terms.LineKm)*1000)
	plane := s.Terms.toPlane(along/1000, s.Terms.onSide(s.Terms.Parties[side].Code, off))
	plane.z = rng.NormFloat64() * 6
	x := &sensor{modality: treaty.ModalityAcoustic, along: along, side: side, pos: s.Terms.at(plane), plane: plane}
	sd := s.Sensors.SurveySigmaM
	plane.x += rng.NormFloat64() * sd
	plane.y += rng.NormFloat64() * sd
	x.pose = treaty.Pose{Position: s.Terms.at(plane), SigmaMm: int64(sd * 1000)}
	return x
}

// faulty returns the microphone that fault f affects, or nil if the nation has none.
func (s *Scenario) faulty(all []*sensor, nations int, f Fault) *sensor {
	var own []*sensor
	for _, x := range all {
		if x.nation == f.Nation%nations && !x.observer {
			own = append(own, x)
		}
	}
	if len(own) == 0 {
		return nil
	}
	return own[f.Sensor%len(own)]
}

// loseSatellites makes a sensor's clock run without satellite reception (holdover), so that it drifts.
func (x *sensor) loseSatellites(rng *rand.Rand) {
	x.holdover, x.drift, x.skew = true, rng.NormFloat64()*0.010, rng.NormFloat64()*0.004
}

// clock returns the true offset of the sensor's clock and the uncertainty that the sensor states, both in seconds.
func (x *sensor) clock(at time.Duration) (off, sigma float64, src treaty.TimeSource) {
	if !x.holdover {
		return 1e-6, 2e-6, treaty.TimeGNSS
	}
	return x.skew + x.drift*at.Hours(), 0.004 + 0.010*at.Hours(), treaty.TimeHoldover
}
