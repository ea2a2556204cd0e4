package feed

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

// Radar is a weapon radar at a given place.
type Radar struct {
	ID     treaty.SensorID
	Nation treaty.Nation
	// At is the radar's position. Faces is a point on the centre line of its field of view.
	At, Faces treaty.Position
	// Duty is the share of the time in which the radar transmits; 0 means 1.
	Duty float64
}

// Shot is one round that breaks the accord.
type Shot struct {
	Kind  Kind
	Party treaty.Party
	At    treaty.Position
	// Landing is the point of impact. If it is zero, no impact is simulated.
	Landing treaty.Position
}

// PlayShot simulates a short period in which the given sensors report one shot, ten seconds after the start. The
// scenario supplies seed, start, weather, noise and the share of drifting clocks; its line and events are not used. The
// ground is level with the shot. Appending sensors to the lists does not change the other sensors' reports.
func (s *Scenario) PlayShot(shot Shot, microphones []Microphone, radars ...Radar) *Night {
	short := *s
	short.Duration, short.Faults = time.Minute, nil
	short.Terms.Place.Lat, short.Terms.Place.Lon = shot.At.Degrees()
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
		p.weaponRadars = append(p.weaponRadars, newWeaponRadar(short.stream("radar", r.ID), x, r.Faces, r.Duty))
	}
	p.sound(short.stream("shot"), blast{id: "shot", kind: shot.Kind, side: string(shot.Party)}, 10*time.Second, vec{})
	p.truth[0].Expect, p.truth[0].allowed = ExpectBreach, false
	if shot.Landing != (treaty.Position{}) {
		land := offset(shot.At, shot.Landing)
		land.z = 0
		flight := cmp.Or(p.fire("shot", shot.Kind, 0, 10*time.Second, shot.At, shot.Landing, time.Hour),
			seconds(math.Hypot(land.x, land.y)/roundSpeed))
		short.Duration += flight
		landing := blast{id: "landing", kind: KindImpact, side: string(shot.Party)}
		p.sound(short.stream("landing"), landing, 10*time.Second+flight, land)
	}
	p.falsePicks()
	p.watchWeapons()
	p.statuses()
	return p.night(names)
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
