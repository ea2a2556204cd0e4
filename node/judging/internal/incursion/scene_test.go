package incursion

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"truceline/attribution/ground"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var (
	start = treatytest.Founded.Add(48 * time.Hour)
	// road lies on the line, which runs from west to east with party A to its north.
	road = treaty.Position{LatE7: 48e7, LonE7: 38e7}
)

// group is a file of objects that moves north or south. Distances are in metres from `road`.
type group struct {
	class          treaty.EventClass
	n              int
	east, from, to float64
	// Each object is `stagger` further east than the one before.
	stagger float64
	// heightM is the objects' height above the sensors.
	heightM int64
	// scan is the time between two scans in seconds; 0 means 2.
	scan float64
	// A sensor reports each object `sweep` later than the one before, and with a track number if `numbered` is true.
	sweep    time.Duration
	numbered bool
	// These default to a vehicle's or a walker's pace, five nations, and cameras.
	speed, spacing float64
	nations        int
	sensor         treaty.Modality
	// hidden, unless nil, reports whether no sensor sees the place.
	hidden func(north float64) bool
}

func tanks(n int, from, to float64) group {
	return group{class: treaty.ClassTank, n: n, from: from, to: to}
}

func cars(n int, from, to float64) group {
	return group{class: treaty.ClassVehicle, n: n, from: from, to: to}
}

func people(n int, from, to float64) group {
	return group{class: treaty.ClassPerson, n: n, from: from, to: to}
}

func (g group) with(change func(*group)) group { change(&g); return g }

// scene feeds a counter as a node does. Each nation has one sensor, which errs by 6 m, and misses a
// tenth of the objects.
type scene struct {
	net     *treaty.Network
	counter *Counter
	queue   Queue
	facts   treaty.LedgerFacts
	now     treaty.Time
	rng     *rand.Rand
	counts  []Count
	// backlog postpones all updates, as an outage does.
	backlog bool
}

func newScene(change func(*treaty.Accord)) *scene {
	net := treatytest.NewWith(5, func(a *treaty.Accord) {
		a.Policy.Rules = 5
		a.Clauses = []treaty.Clause{{ID: "1", Text: "No incursion.", Act: treaty.ActIncursion, From: a.Founded}}
		if change != nil {
			change(a)
		}
	}).Net
	return &scene{net: net, counter: New(net, nil), now: start, rng: rand.New(rand.NewPCG(1, 2))}
}

func (s *scene) wait(d time.Duration) { s.now = s.now.Add(d) }

// move plays the groups one after another, a minute apart.
func (s *scene) move(groups ...group) {
	frame := ground.NewFrame(road)
	for _, g := range groups {
		g.setDefaults()
		length := math.Abs(g.to - g.from)
		for head := 0.0; head < length+float64(g.n)*g.spacing; head += g.scan * g.speed {
			s.wait(time.Duration(g.scan * float64(time.Second)))
			for _, nation := range s.net.Nations()[:g.nations] {
				b := &treaty.Batch{Nation: nation, Window: treaty.WindowOf(s.now, 2*time.Second)}
				for i := range g.n {
					way := head - (float64(i)+math.Sin(float64(i*i))/5)*g.spacing
					north := g.from + math.Copysign(way, g.to-g.from)
					if way >= 0 && way <= length && !g.hidden(north) && s.rng.IntN(10) > 0 {
						east := g.east + float64(i)*g.stagger
						at := frame.Position(ground.Vec{east + 6*s.rng.NormFloat64(), north + 6*s.rng.NormFloat64()})
						b.Detections = append(b.Detections, g.detection(i, s.now, at))
					}
				}
				s.queue.Add(s.net.Accord, treaty.HashOf(fmt.Append(nil, nation, b.Window)), b)
			}
			if !s.backlog {
				s.update()
			}
		}
		s.wait(time.Minute)
	}
}

func (g *group) setDefaults() {
	speed, spacing := 10.0, 80.0
	if g.class == treaty.ClassPerson {
		speed, spacing = 1.5, 50
	}
	g.speed, g.spacing, g.scan = cmp.Or(g.speed, speed), cmp.Or(g.spacing, spacing), cmp.Or(g.scan, 2)
	g.nations, g.sensor = cmp.Or(g.nations, 5), cmp.Or(g.sensor, treaty.ModalityCamera)
	if g.hidden == nil {
		g.hidden = func(float64) bool { return false }
	}
}

func (g *group) detection(object int, t treaty.Time, at treaty.Position) treaty.Detection {
	t = t.Add(time.Duration(object) * g.sweep)
	d := treaty.Detection{
		Sensor: "mast", Modality: g.sensor, Mode: treaty.ModeReal, Class: g.class, Time: treaty.TimeQuantity{Value: t},
		Location: &treaty.Location{Position: at, Covariance: treaty.Covariance{EE: 36e6, NN: 36e6}},
	}
	d.Pose.Position = treaty.Position{LatE7: road.LatE7, LonE7: road.LonE7, HAEmm: 150_000}
	d.Location.Position.HAEmm = d.Pose.Position.HAEmm + 1000*g.heightM
	if g.numbered {
		d.SetTrack(strconv.Itoa(object))
	}
	return d
}

func (s *scene) update() {
	s.facts.Through = s.now
	plots := s.queue.Take(treaty.WindowOf(s.now, 2*time.Second))
	s.counts = s.counter.Update(Input{Plots: plots, Now: s.now, Facts: &s.facts}, nil)
}

// String lists the counts as "origin vehicles/armoured/people depth reach".
func (s *scene) String() string {
	var all []string
	for _, k := range s.counts {
		in := k.Incursion
		text := fmt.Sprintf("%s %d/%d/%d %dm %dkm", in.CameFrom, in.Vehicles, in.Armoured, in.People, in.DepthM,
			in.ReachM()/1000)
		if in.Major {
			text += " major"
		}
		if in.ReturnedAt != 0 {
			text += " returned"
		}
		if !k.InForce(s.now.Add(time.Hour)) {
			text += " ended"
		}
		all = append(all, text)
	}
	return strings.Join(all, "; ")
}
