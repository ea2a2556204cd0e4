package scenario

import (
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// KindPassage is a flight over the line. It is derived from a flight's path, and cannot be written in a scenario file.
const KindPassage Kind = "passage"

// FlyerKind is a kind of target that air sensors detect.
type FlyerKind string

// The kinds of flyer.
const (
	FlyerSmallDrone  FlyerKind = "small-drone"
	FlyerWingedDrone FlyerKind = "winged-drone"
	FlyerMissile     FlyerKind = "missile"
	FlyerGlideBomb   FlyerKind = "glide-bomb"
	FlyerAircraft    FlyerKind = "aircraft"
	FlyerBalloon     FlyerKind = "balloon"
	FlyerBirds       FlyerKind = "birds"
	// A wind turbine and a car do not fly, but air radars track them. A turbine's path stays at its hub.
	FlyerTurbine FlyerKind = "turbine"
	FlyerCar     FlyerKind = "car"
)

// FlightSpec describes a flight, which lasts from At to the end of its path. Air radars and drone receivers detect it.
type FlightSpec struct {
	ID   string    `yaml:"id"`
	Kind FlyerKind `yaml:"kind"`
	// Side is the party that owns the flying object. Birds have no owner: for birds, Side only says on which side of
	// the line the distances in Path are positive.
	Side    string        `yaml:"side"`
	At      time.Duration `yaml:"at"`
	SpeedMS float64       `yaml:"speed_ms"`
	Path    []FlightPoint `yaml:"path"`
	Strikes bool          `yaml:"strikes"` // the flyer explodes at its last point
	Silent  bool          `yaml:"silent"`  // the drone emits no radio signal
	// Harmless marks a flight that belongs to no party, such as an airliner. Side then only says on which side Path's
	// distances are positive.
	Harmless bool `yaml:"harmless"`
}

// FlightPoint is a waypoint of a flight. OffM is its distance from the line: positive on the flyer's own side, negative
// beyond the line.
type FlightPoint struct {
	AlongKm float64 `yaml:"along_km"`
	OffM    float64 `yaml:"off_m"`
	HeightM float64 `yaml:"height_m"`
	// After is the flight time from the previous point. If it is 0, the time follows from the flight's speed.
	After time.Duration `yaml:"after"`
	// Drops makes the flyer drop a grenade here, and fly on.
	Drops bool `yaml:"drops"`
}

// airframe describes how radars perceive a kind of flying object.
type airframe struct {
	class    treaty.EventClass
	mistaken []treaty.EventClass // the wrong classes that radars may report
	wrong    float64             // probability that a radar misclassifies the whole flight
	reachM   float64
	fastest  float64 // highest permitted speed in m/s
}

var airframes = map[FlyerKind]airframe{
	FlyerSmallDrone: {
		treaty.ClassUAV, []treaty.EventClass{treaty.ClassUndetermined, treaty.ClassVehicle}, 0.1, AirRangeM, 60,
	},
	FlyerWingedDrone: {
		treaty.ClassUAV,
		[]treaty.EventClass{treaty.ClassAircraft, treaty.ClassMissile, treaty.ClassUndetermined},
		0.1, 6000, 180,
	},
	FlyerMissile: {
		treaty.ClassMissile, []treaty.EventClass{treaty.ClassAircraft, treaty.ClassProjectile}, 0.1, 12_000, 2500,
	},
	FlyerGlideBomb: {
		treaty.ClassGlideBomb,
		[]treaty.EventClass{treaty.ClassMissile, treaty.ClassProjectile, treaty.ClassAircraft},
		0.2,
		10_000, 400,
	},
	FlyerAircraft: {treaty.ClassAircraft, []treaty.EventClass{treaty.ClassMissile, treaty.ClassUndetermined}, 0.1, 40_000, 700},
	FlyerBalloon:  {treaty.ClassUndetermined, []treaty.EventClass{treaty.ClassUAV, treaty.ClassAircraft}, 0.5, 15_000, 90},
	FlyerBirds:    {treaty.ClassOther, []treaty.EventClass{treaty.ClassUAV}, 0.6, 3000, 40},
	FlyerTurbine:  {treaty.ClassUndetermined, []treaty.EventClass{treaty.ClassUAV, treaty.ClassAircraft}, 0.5, 6000, 1},
	FlyerCar:      {treaty.ClassVehicle, []treaty.EventClass{treaty.ClassUAV, treaty.ClassUndetermined}, 0.4, 3500, 45},
}

// flyer is a flight being simulated, with the straight segments of its path and the sensors' detections of it.
type flyer struct {
	FlightSpec
	airframe
	legs []leg
	seen []observation
}

func (t *Terms) flyer(f FlightSpec) *flyer {
	out, at := &flyer{FlightSpec: f, airframe: airframes[f.Kind]}, f.At
	var from vec
	for i, w := range f.Path {
		to := t.toPlane(w.AlongKm, t.onSide(f.Side, w.OffM))
		to.z = w.HeightM
		if i > 0 {
			takes := w.After
			if takes == 0 {
				takes = seconds(math.Hypot(to.x-from.x, to.y-from.y)/f.SpeedMS) + time.Millisecond
			}
			out.legs = append(out.legs, leg{from, to, at, at + takes})
			at += takes
		}
		from = to
	}
	return out
}

func (f *flyer) ends() time.Duration { return f.legs[len(f.legs)-1].ends }

// where returns the flyer's position, in the scenario's local coordinates, at a time during its flight.
func (f *flyer) where(at time.Duration) vec {
	i, _ := slices.BinarySearchFunc(f.legs, at, func(l leg, at time.Duration) int { return int(l.ends - at) })
	l := f.legs[min(i, len(f.legs)-1)]
	part := float64(at-l.begins) / float64(l.ends-l.begins)
	place := vec{l.from.x + part*(l.to.x-l.from.x), l.from.y + part*(l.to.y-l.from.y), l.from.z + part*(l.to.z-l.from.z)}
	if f.Kind == FlyerTurbine { // the echo moves with the tip of a blade
		const bladeM, turn = 55, 4.3 // blade length in metres; rotation period in seconds
		across, up := math.Sincos(2 * math.Pi * at.Seconds() / turn)
		place.x, place.z = place.x+bladeM*across, max(0, place.z+bladeM*up)
	}
	return place
}

// comesWithin reports whether the flyer's ground track passes within the given distance of p.
func (f *flyer) comesWithin(p vec, metres float64) bool {
	return slices.ContainsFunc(f.legs, func(l leg) bool {
		dx, dy := l.to.x-l.from.x, l.to.y-l.from.y
		part := min(1, max(0, ((p.x-l.from.x)*dx+(p.y-l.from.y)*dy)/max(1, dx*dx+dy*dy)))
		return math.Hypot(l.from.x+part*dx-p.x, l.from.y+part*dy-p.y) <= metres
	})
}

// playFlights generates the air sensors' reports, and the true passages and strikes of all flyers.
func (p *player) playFlights() {
	for _, f := range p.s.Flights {
		p.flyers = append(p.flyers, p.s.Terms.flyer(f))
	}
	p.airSensors = p.s.airSensors(p.nations)
	for _, x := range p.airSensors {
		p.playAirSensor(x)
	}
	for _, f := range p.flyers {
		if f.Kind == FlyerBirds || f.Kind == FlyerTurbine || f.Kind == FlyerCar {
			continue
		}
		p.passages(f)
		if f.Strikes {
			p.strike(f)
		}
		p.drops(f)
	}
}

// passages adds a true event each time that f crosses the line. Only the passage of a missile or glide bomb is expected
// to accuse a party. For other flying objects, the expected verdict states only the side that they came from.
func (p *player) passages(f *flyer) {
	t := &p.s.Terms
	const step = 250 * time.Millisecond
	was := 0.0
	for at := f.At; at <= min(f.ends(), p.s.Duration); at += step {
		place := f.where(at)
		along, off := t.fromPlane(place)
		off = t.onSide(f.Side, off)
		crosses := was*off < 0 && along > 0 && along < lineLength(t.LineKm)
		if off != 0 {
			was = off
		}
		if !crosses {
			continue
		}
		e := Event{
			ID: f.ID, Kind: KindPassage, Class: f.class, Flyer: f.Kind, Party: treaty.Party(f.Side),
			CameFrom: treaty.Party(f.Side), Time: p.time(at), Position: t.at(place), Expect: ExpectBreach, LastArrival: p.time(at),
		}
		if off > 0 {
			e.ID, e.CameFrom = f.ID+"-home", treaty.Party(t.Parties[1-t.side(f.Side)].Code)
		}
		switch {
		case f.Harmless:
			e.Party, e.Expect = "", ExpectNoBreach
		case !t.NoPassage:
			e.Expect = ExpectNoBreach
		case off > 0 || f.Kind != FlyerMissile && f.Kind != FlyerGlideBomb:
			e.Expect = ExpectOpen
		}
		by, nations := map[*sensor]bool{}, map[int]bool{}
		for _, g := range f.seen {
			if (g.at - at).Abs() <= noticeWithin {
				by[g.by], nations[g.by.nation] = true, true
			}
		}
		e.Heard, e.Nations = len(by), len(nations)
		p.truth = append(p.truth, e)
	}
}

// strike generates the blast at the end of f's flight. It is a breach if it is on the other party's ground and the
// accord forbids strikes. Before rules 3, only the strike of a missile or glide bomb names a party.
func (p *player) strike(f *flyer) {
	end := f.where(f.ends())
	end.z = 0
	p.sound(p.s.stream("strike", f.ID), blast{id: f.ID + "-strike", kind: KindStrike, side: f.Side}, f.ends(), end)
	e := &p.truth[len(p.truth)-1]
	e.Flyer = f.Kind
	if f.class != treaty.ClassUAV {
		e.Class = treaty.ClassImpact
	}
	switch {
	case f.Harmless:
		e.Party, e.Expect = "", ExpectNoBreach
	case f.Kind != FlyerMissile && f.Kind != FlyerGlideBomb && !p.s.Terms.policy().PresumesStrikes():
	case p.s.Terms.NoPassage && f.Path[len(f.Path)-1].OffM < -2*clearMarginM:
		e.Expect = ExpectBreach
	}
}

// drops generates the blasts of the grenades that f drops. Anybody can set off a charge below a drone, so no verdict
// needs to name their party.
func (p *player) drops(f *flyer) {
	const gravity, charge = 9.81, 0.1
	for i, l := range f.legs {
		if f.Path[i+1].Drops {
			b := blast{id: fmt.Sprintf("%s-drop%d", f.ID, i+1), kind: KindStrike, side: f.Side, charge: charge}
			p.sound(p.s.stream("drop", b.id), b, l.ends+seconds(math.Sqrt(2*l.to.z/gravity)), vec{l.to.x, l.to.y, 0})
			p.truth[len(p.truth)-1].Flyer = f.Kind
		}
	}
}

// The bounds of a scenario's flights.
const maxFlights, maxFlightPoints, farthestKm = 25_000, 2000, 500

func (s *Scenario) checkFlights(p *problems, seen map[string]bool) {
	p.bad(len(s.Flights) > maxFlights, "%d flights, at most %d", len(s.Flights), maxFlights)
	length := lineLength(s.Terms.LineKm)
	for i, f := range s.Flights {
		frame, known := airframes[f.Kind]
		p.bad(f.ID == "" || len(f.ID) > 16 || seen[f.ID], "flight %d: id %q is missing, too long or used twice", i, f.ID)
		seen[f.ID] = true
		p.bad(!known,
			"flight %s: kind %q: use one of small-drone, winged-drone, missile, glide-bomb, aircraft, balloon, birds, "+
				"turbine, car", f.ID, f.Kind)
		p.bad(s.Terms.side(f.Side) < 0, "flight %s: side %q is not a party", f.ID, f.Side)
		p.bad(f.At < 0 || f.At > s.Duration, "flight %s: at %s is outside the night", f.ID, f.At)
		p.bad(len(f.Path) < 2 || len(f.Path) > maxFlightPoints, "flight %s: path has %d points, must be 2 to %d", f.ID,
			len(f.Path), maxFlightPoints)
		p.bad(known && !within(f.SpeedMS, 1, frame.fastest), "flight %s: speed_ms %g, must be 1 to %g", f.ID, f.SpeedMS,
			frame.fastest)
		for k, w := range f.Path {
			p.bad(!within(w.AlongKm, -farthestKm, length+farthestKm) || !within(w.OffM/1000, -farthestKm, farthestKm),
				"flight %s, point %d is more than %d km from the line", f.ID, k, farthestKm)
			p.bad(!within(w.HeightM, 0, 50_000), "flight %s, point %d: height_m %g, must be 0 to 50000", f.ID, k, w.HeightM)
			p.bad(w.Drops && k == 0, "flight %s: nothing drops at the first point: add a point before it", f.ID)
			p.bad(w.After < 0 || w.After > 24*time.Hour,
				"flight %s, point %d: after is %s, must be up to 24h", f.ID, k, w.After)
		}
	}
}
