package scenario

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// Microphone is a sensor at a given place, such as one from the list that `truceline accord plan` evaluates.
type Microphone struct {
	ID       treaty.SensorID
	Nation   treaty.Nation
	At       treaty.Position
	Array    bool // the sensor also measures a bearing
	Recorder bool // the sensor has no classifier
}

// Radar is a weapon radar or an air radar at a given place.
type Radar struct {
	ID     treaty.SensorID
	Nation treaty.Nation
	// At is the radar's position. Faces is a point on the centre line of its field of view.
	At, Faces treaty.Position
	// Duty is the share of the time in which the radar transmits; 0 means 1.
	Duty float64
	// RangeM is an air radar's range against a small drone, and 0 for a weapon radar. An air radar stands MastM above
	// the ground, looks all around and always transmits.
	RangeM, MastM float64
}

// Shot is one round or one drone strike that breaks the accord.
type Shot struct {
	Kind  Kind
	Party treaty.Party
	At    treaty.Position
	// Landing is the point of impact. If it is zero, no impact is simulated.
	Landing treaty.Position
	// Drone, unless nil, flies straight to At and strikes there. Kind and Landing are then not used.
	Drone *Drone
}

// Drone is a small drone that is first in the air at From.
type Drone struct {
	From             treaty.Position
	HeightM, SpeedMS float64
}

// PlayShot simulates a short period in which the given sensors report one shot, ten seconds after the start. The
// scenario supplies seed, start, weather, noise, tree belts and the share of drifting clocks; its line and events are
// not used. The ground is level with the shot. Appending sensors to the lists does not change the others' reports.
func (s *Scenario) PlayShot(shot Shot, microphones []Microphone, radars ...Radar) *Run {
	short := *s
	short.Duration, short.Faults = time.Minute, nil
	origin := shot.At
	if shot.Drone != nil { // two tree belts meet at the origin
		rng := s.stream("field")
		origin = shifted(origin, vec{s.TreeBelts.EveryM * rng.Float64(), s.TreeBelts.EveryM * rng.Float64(), 0})
	}
	short.Terms.Place.Lat, short.Terms.Place.Lon = origin.Degrees()
	short.Terms.HeightM = shot.At.Height()
	p := &player{s: &short, paths: newSoundPaths(s.Sounding)}
	var names []treaty.Nation
	place := func(m Microphone) *sensor {
		if !slices.Contains(names, m.Nation) {
			names = append(names, m.Nation)
		}
		x := short.sensorFor(m)
		x.nation = slices.Index(names, m.Nation)
		return x
	}
	for _, m := range microphones {
		p.sensors = append(p.sensors, place(m))
	}
	for _, r := range radars {
		x := place(Microphone{ID: r.ID, Nation: r.Nation, At: r.At})
		x.holdover = false
		if rng := short.stream("radar", r.ID); r.RangeM == 0 {
			p.weaponRadars = append(p.weaponRadars, newWeaponRadar(rng, x, r.Faces, r.Duty))
		} else {
			x.modality, x.plane = treaty.ModalityRadar, offset(origin, x.pos)
			p.airSensors = append(p.airSensors, newAirSensor(rng, x, r.MastM, r.RangeM))
		}
	}
	if shot.Drone == nil {
		p.playRound(shot)
	} else {
		p.playDrone(shot, origin)
	}
	p.truth[0].Expect, p.truth[0].allowed = ExpectBreach, false
	p.thinned = make([]bool, len(names))
	for _, x := range p.airSensors {
		p.playAirSensor(x)
	}
	p.falsePicks()
	p.watchWeapons()
	p.statuses()
	return p.night(names)
}

// shotAfter is the time at which PlayShot fires its round, or starts its drone.
const shotAfter = 10 * time.Second

// playRound fires a round from the origin of the plane, and extends the scenario by its time of flight.
func (p *player) playRound(shot Shot) {
	p.sound(p.s.stream("shot"), blast{id: "shot", kind: shot.Kind, side: string(shot.Party)}, shotAfter, vec{})
	if shot.Landing == (treaty.Position{}) {
		return
	}
	land := offset(shot.At, shot.Landing)
	land.z = 0
	flight := cmp.Or(p.fire("shot", shot.Kind, 0, shotAfter, shot.At, shot.Landing, time.Hour),
		seconds(math.Hypot(land.x, land.y)/roundSpeed))
	p.s.Duration += flight
	p.sound(p.s.stream("landing"), blast{id: "landing", kind: KindImpact, side: string(shot.Party)},
		shotAfter+flight, land)
}

// playDrone flies a drone level and then into a dive, and extends the scenario by its time of flight.
func (p *player) playDrone(shot Shot, origin treaty.Position) {
	d := shot.Drone
	from, to := offset(origin, d.From), offset(origin, shot.At)
	from.z, to.z = d.HeightM, 0
	metres := math.Hypot(to.x-from.x, to.y-from.y)
	level := 1 - min(0.9, 3*d.HeightM/metres)
	top := vec{from.x + level*(to.x-from.x), from.y + level*(to.y-from.y), d.HeightM}
	dives, ends := shotAfter+seconds(level*metres/d.SpeedMS), shotAfter+seconds(metres/d.SpeedMS)
	p.flyers = []*flyer{{
		FlightSpec: FlightSpec{Kind: FlyerSmallDrone, At: shotAfter}, airframe: airframes[FlyerSmallDrone],
		legs: []leg{{from, top, shotAfter, dives}, {top, to, dives, ends}},
	}}
	p.s.Duration += ends - shotAfter
	p.sound(p.s.stream("shot"), blast{id: "shot", kind: KindStrike, side: string(shot.Party)}, ends, to)
}

// sensorFor returns the simulated sensor for m, with random survey and clock errors.
func (s *Scenario) sensorFor(m Microphone) *sensor {
	rng := s.stream("microphone", m.ID)
	var site Place
	site.Lat, site.Lon = m.At.Degrees()
	height, sd := s.Terms.HeightM+rng.NormFloat64()*6, s.Sensors.SurveySigmaM
	surveyed := site.at(height, vec{x: rng.NormFloat64() * sd, y: rng.NormFloat64() * sd})
	x := &sensor{
		id: m.ID, modality: treaty.ModalityAcoustic, array: m.Array, recorder: m.Recorder, pos: site.at(height, vec{}),
		pose: treaty.Pose{Position: surveyed, SigmaMm: int64(sd * 1000)},
	}
	if rng.IntN(s.Sensors.Acoustic) < s.Sensors.Holdover {
		x.loseSatellites(rng)
	}
	return x
}
