package scenario

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"truceline/treaty"
)

// groundSensor is a ground radar, camera or radio receiver, with its individual errors. It detects movers: people,
// vehicles, tanks and drones.
type groundSensor struct {
	*sensor
	every time.Duration // scan period
	north float64       // azimuth bias in radians
	hill  float64       // azimuth in radians at which a hill or house hides ground targets
	sigma float64       // standard deviation of a position located by radio, in metres
}

// The error model of ground sensors. A sensor's azimuth bias is constant, so averaging its measurements does not remove
// the bias.
const (
	radarAz, radarRange         = 0.30 * deg, 8.0 // standard deviations in rad and m
	cameraAz, cameraRange       = 0.08 * deg, 3.0
	maxRadarBias, maxCameraBias = 0.2 * deg, 0.06 * deg
	hillHalfWidth               = 12 * deg // half the width of the sector that a hill hides
	minRadialMps                = 0.3      // a radar cannot separate a slower target from ground clutter
	outlierRate, outlierFactor  = 0.03, 4  // share of outliers, and their error relative to the stated one
	clockSigmaS                 = 1e-3     // standard deviation of a timestamp in seconds
	dwellScans                  = 20       // number of scans for which a camera follows one target
)

// groundSensors places the radars, cameras and radio receivers on both sides of the line, and assigns them to nations
// in order along it.
func (s *Scenario) groundSensors(nations int) []*groundSensor {
	rng := s.stream("eyes")
	length := lineLength(s.Terms.LineKm) * 1000
	var all []*groundSensor
	for _, k := range []struct {
		name     string
		count    int
		modality treaty.Modality
	}{
		{"radar", s.Sensors.Radars, treaty.ModalityRadar},
		{"camera", s.Sensors.Cameras, treaty.ModalityCamera},
		{"rf", s.Sensors.RF, treaty.ModalityPassiveRF},
	} {
		for i := range k.count {
			x := s.site(rng, (float64(i)+0.2+0.6*rng.Float64())*length/float64(k.count), i%2, s.Sensors.DepthKm)
			x.modality, x.id = k.modality, treaty.SensorID(fmt.Sprintf("%s:%02d", k.name, i))
			e := &groundSensor{
				sensor: x, every: seconds(2 + 2*rng.Float64()), north: 2*rng.Float64() - 1,
				hill: 2 * math.Pi * rng.Float64(), sigma: 50 + 70*rng.Float64(),
			}
			switch k.modality {
			case treaty.ModalityRadar:
				e.north *= maxRadarBias
			case treaty.ModalityCamera:
				e.north *= maxCameraBias
			}
			all = append(all, e)
		}
	}
	slices.SortStableFunc(all, func(a, b *groundSensor) int { return cmp.Compare(a.along, b.along) })
	deal := s.ownerAssigner(nations)
	for _, e := range all {
		e.nation = deal(e.along)
	}
	return all
}

// everySensor returns the sensors of all kinds.
func (p *player) everySensor() []*sensor {
	out := slices.Clone(p.sensors)
	for _, e := range p.groundSensors {
		out = append(out, e.sensor)
	}
	for _, x := range p.airSensors {
		out = append(out, x.sensor)
	}
	for _, x := range p.weaponRadars {
		out = append(out, x.sensor)
	}
	return out
}

// reach returns the sensor's detection range, in metres, for the kind of target that b describes.
func (e *groundSensor) reach(b *body) float64 {
	switch e.modality {
	case treaty.ModalityRadar:
		return b.radarM
	case treaty.ModalityCamera:
		return b.cameraM
	}
	return b.rfM
}

// inSight returns m's offset from sensor e in metres, and reports whether e can detect m there.
func (p *player) inSight(e *groundSensor, m *mover, at time.Duration) (vec, bool) {
	plane, there := m.where(at)
	if !there || e.reach(&m.body) == 0 {
		return vec{}, false
	}
	o := offset(e.pos, p.s.Terms.at(plane))
	far := math.Hypot(o.x, o.y)
	if far > e.reach(&m.body) || far < 20 {
		return o, false
	}
	if m.Kind != MoverDrone && (math.Abs(math.Remainder(math.Atan2(o.x, o.y)-e.hill, 2*math.Pi)) < hillHalfWidth ||
		p.s.Terms.covered(p.s.Cover, plane)) {
		return o, false
	}
	if e.modality == treaty.ModalityRadar {
		const step = time.Second
		next, _ := m.where(at + step)
		v := vec{next.x - plane.x, next.y - plane.y, 0}
		return o, math.Abs(v.x*o.x+v.y*o.y)/far > minRadialMps
	}
	return o, true
}

// playMovers generates the ground sensors' reports, and the true events of all moving people, vehicles and drones.
func (p *player) playMovers() {
	for _, m := range p.s.singleMovers() {
		p.movers = append(p.movers, p.s.Terms.mover(m))
	}
	p.groundSensors = p.s.groundSensors(p.nations)
	for _, e := range p.groundSensors {
		p.observeMovers(e)
		if e.modality == treaty.ModalityRadar {
			p.clutter(e)
		}
		p.groundStatuses(e)
	}
	for _, m := range p.movers {
		if m.Strikes {
			end := m.legs[len(m.legs)-1]
			p.sound(p.s.stream("strike", m.ID), blast{id: m.ID + "-strike", kind: KindStrike, side: m.Side}, end.ends, end.to)
		}
		p.recordActs(m)
	}
	p.recordIncursions()
}

// seenAt is a detected person, vehicle or drone: its index in player.movers, and its offset from the sensor in metres.
type seenAt struct {
	mover int
	from  vec
}

// observeMovers generates one ground sensor's detections of people, vehicles and drones. Radars and receivers cover all
// targets in each scan; a camera follows one at a time. A sensor often misses a target in several consecutive scans, as
// when bushes, terrain or traffic hide it.
func (p *player) observeMovers(e *groundSensor) {
	rng := p.s.stream("look", e.id)
	lost := make([]bool, len(p.movers))
	// `drift` holds the error in each target's position as located by radio, in standard deviations. Successive errors
	// are correlated.
	drift := make([]vec, len(p.movers))
	turn := 0
	for at := seconds(e.every.Seconds() * rng.Float64()); at < p.s.Duration; at += e.every {
		var seen []seenAt
		for i, m := range p.movers {
			o, ok := p.inSight(e, m, at)
			if !ok {
				continue
			}
			odds := 0.04
			if lost[i] {
				odds = 0.7
			}
			if lost[i] = rng.Float64() < odds; !lost[i] && rng.Float64() < 0.93 {
				seen = append(seen, seenAt{i, o})
			}
		}
		if e.modality == treaty.ModalityCamera && len(seen) > 0 && !p.s.Sensors.PanoramicCameras {
			seen = []seenAt{seen[turn/dwellScans%len(seen)]}
			turn++
		}
		for _, w := range seen {
			i, m := w.mover, p.movers[w.mover]
			class, mistake := m.class, m.radarWrong
			if e.modality == treaty.ModalityCamera {
				mistake = m.cameraWrong
			}
			if e.modality != treaty.ModalityPassiveRF && rng.Float64() < mistake {
				class = m.mistakenFor
			}
			const rho = 0.8 // correlation between the errors of successive fixes
			drift[i].x = rho*drift[i].x + math.Sqrt(1-rho*rho)*rng.NormFloat64()
			drift[i].y = rho*drift[i].y + math.Sqrt(1-rho*rho)*rng.NormFloat64()
			p.sighting(rng, e, at, w.from, class, drift[i])
			owner := treaty.Party("")
			if e.modality == treaty.ModalityCamera && !m.Unmarked {
				owner = p.markings(e, m, math.Hypot(w.from.x, w.from.y))
				p.out[len(p.out)-1].d.Owner = owner
			}
			if p.reports(e.sensor, at) {
				m.seen = append(m.seen, observation{at, e.sensor, owner == treaty.Party(m.Side)})
			}
		}
	}
}

// markings returns the party that a camera's operators read from m's markings, or "" if they read none. Most readings
// succeed at a few hundred metres, and 1 % of them name the wrong party.
func (p *player) markings(e *groundSensor, m *mover, far float64) treaty.Party {
	rng := p.s.stream("markings", fmt.Sprint(e.id, m.ID, len(p.out)))
	switch side := p.s.Terms.side(m.Side); {
	case rng.Float64() > 0.9*math.Exp(-far/2500):
		return ""
	case rng.Float64() < 0.01:
		return treaty.Party(p.s.Terms.Parties[1-side].Code)
	default:
		return treaty.Party(m.Side)
	}
}

// sighting generates sensor e's detection of a target, with measurement noise. o is the target's offset from the
// sensor, in metres.
func (p *player) sighting(rng *rand.Rand, e *groundSensor, at time.Duration, o vec, class treaty.EventClass, drift vec) {
	d := p.base(e.sensor, at+seconds(clockSigmaS*rng.NormFloat64()), clockSigmaS)
	d.Class = class
	d.Confidence = treaty.PPM(1e6 * min(0.98, max(0.4, 0.85+0.08*rng.NormFloat64())))
	err := 1.0
	if rng.Float64() < outlierRate {
		err = outlierFactor
	}
	az, far := math.Atan2(o.x, o.y)+e.north, math.Hypot(o.x, o.y)
	switch e.modality {
	case treaty.ModalityRadar:
		az += err * radarAz * rng.NormFloat64()
		slant := math.Hypot(far, o.z) + err*radarRange*rng.NormFloat64()
		d.RangeBearing = &treaty.RangeBearing{
			Azimuth: *bearing(az, radarAz), RangeMm: round(1000 * max(1, slant)),
			SigmaRangeMm: radarRange * 1000,
		}
	case treaty.ModalityCamera:
		az += err * cameraAz * rng.NormFloat64()
		far += err * cameraRange * rng.NormFloat64()
		d.Location = e.fix(vec{far * math.Sin(az), far * math.Cos(az), o.z}, far*cameraAz, cameraRange, az)
	default:
		d.Location = e.fix(vec{o.x + err*e.sigma*drift.x, o.y + err*e.sigma*drift.y, o.z}, e.sigma, e.sigma, 0)
	}
	late := 0.3 + 0.4*rng.ExpFloat64()
	if rng.Float64() < 0.1 {
		late += 1 + rng.Float64()
	}
	p.out = append(p.out, report{e.sensor, at, at + seconds(late), d})
}

// fix returns a measured location at offset o from the sensor's surveyed position. `across` and `along` are the
// location's standard deviations in metres, perpendicular and parallel to azimuth az.
func (e *groundSensor) fix(o vec, across, along, az float64) *treaty.Location {
	lat, lon := e.pose.Position.Degrees()
	survey := float64(e.pose.SigmaMm)
	a, r := across*across*1e6+survey*survey, along*along*1e6+survey*survey
	sin, cos := math.Sincos(az)
	return &treaty.Location{
		Position: Place{lat, lon}.at(float64(e.pose.Position.HAEmm)/1000, o),
		Covariance: treaty.Covariance{
			EE: round(r*sin*sin + a*cos*cos), EN: round((r - a) * sin * cos),
			NN: round(r*cos*cos + a*sin*sin),
		},
	}
}

// clutter generates a radar's false detections. Some are stationary, like a bush in the wind, and some move, like
// birds.
func (p *player) clutter(e *groundSensor) {
	if p.s.Noise.Clutter == 0 {
		return
	}
	rng := p.s.stream("clutter", e.id)
	gap := p.s.Noise.Clutter / float64(time.Hour)
	for at := rng.ExpFloat64() / gap; at < float64(p.s.Duration); at += rng.ExpFloat64() / gap {
		az, far := 2*math.Pi*rng.Float64(), 300+2700*rng.Float64()
		o := vec{far * math.Sin(az), far * math.Cos(az), 0}
		way, speed := 2*math.Pi*rng.Float64(), 12*rng.Float64()*float64(rng.IntN(2))
		class := []treaty.EventClass{treaty.ClassPerson, treaty.ClassVehicle, treaty.ClassUAV}[rng.IntN(3)]
		for k := range 2 + rng.IntN(7) {
			when := time.Duration(at) + time.Duration(k)*e.every
			if when < p.s.Duration {
				p.sighting(rng, e, when, vec{o.x + 15*rng.NormFloat64(), o.y + 15*rng.NormFloat64(), 0}, class, vec{})
			}
			o.x += speed * e.every.Seconds() * math.Sin(way)
			o.y += speed * e.every.Seconds() * math.Cos(way)
		}
	}
}

// groundStatuses generates a ground sensor's status reports. They state its range for vehicles, or for drones if the
// sensor is a radio receiver.
func (p *player) groundStatuses(e *groundSensor) {
	rng := p.s.stream("status", e.id)
	b := bodies[MoverVehicle]
	if e.modality == treaty.ModalityPassiveRF {
		b = bodies[MoverDrone]
	}
	for at := seconds(5 * rng.Float64()); at < p.s.Duration; at += p.s.Sensors.StatusEvery {
		d := p.base(e.sensor, at, clockSigmaS)
		d.Class = treaty.ClassOther
		d.Status = &treaty.SensorStatus{System: "OK", RangeM: round(e.reach(&b)), ClockNs: int64(seconds(clockSigmaS))}
		p.out = append(p.out, report{e.sensor, at, at + seconds(0.3+0.2*rng.Float64()), d})
	}
}
