package scenario

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strconv"
	"time"

	"truceline/testnet/scenario/internal/wire"
	"truceline/treaty"
)

// airSensor is an air-surveillance radar, or a receiver that takes the bearing of a drone's radio.
type airSensor struct {
	*sensor
	mastM  float64       // height above the ground
	rangeM float64       // a radar's range against a small drone
	every  time.Duration // scan period
	north  float64       // azimuth bias in radians
	output radarOutput
	salt   uint64 // seeds the sensor's terrain masking and its other random draws
	// `fast` marks a radar that reports each track every fastStep. Whether such a radar loses or reacquires a track is
	// still decided only once per scan.
	fast bool
}

// AirRangeM is the range of an air radar against a small drone, unless another is given.
const AirRangeM = 3500

// fastStep is the time between two reports of a track, as measured at a counter-drone radar.
const fastStep = 103 * time.Millisecond

// step returns the time between two reports of a target.
func (x *airSensor) step() time.Duration {
	if x.fast {
		return fastStep
	}
	return x.every
}

// radarOutput is the form in which a radar reports targets. Each radar's form is drawn at random.
type radarOutput int

const (
	barePlots    radarOutput = iota // range, azimuth and elevation
	flatPlots                       // range and azimuth only
	numbered                        // single measurements with the radar's own track number
	trajectories                    // 20 s of a track in one message
)

const (
	airAzimuth, airElevation, airRange = 0.5 * deg, 0.8 * deg, 10.0 // standard deviations in rad, rad and m
	receiverAzimuth, receiverReachM    = 4 * deg, 5000
	// Whether terrain hides a target is drawn once for each grid square of side hiddenM. A target at height h and
	// distance d, in metres, is visible with probability exp(-d/(sightPerMetre·h)).
	sightPerMetre, hiddenM = 500, 250
	trajectoryEvery        = 20 * time.Second
)

// airSensors places the air radars and drone receivers on both sides of the line, and assigns them to nations.
func (s *Scenario) airSensors(nations int) (all []*airSensor) {
	length, depth := lineLength(s.Terms.LineKm)*1000, s.Sensors.AirDepthKm
	if depth == [2]float64{} {
		depth = [2]float64{0.3, 1}
	}
	for _, k := range []struct {
		name     string
		count    int
		depthKm  [2]float64
		modality treaty.Modality
	}{
		{"air-radar", s.Sensors.AirRadars, depth, treaty.ModalityRadar},
		{"drone-rf", s.Sensors.DroneReceivers, depth, treaty.ModalityPassiveRF},
		{"rear-radar", s.Sensors.Rear.AirRadars, s.Sensors.Rear.DepthKm, treaty.ModalityRadar},
	} {
		rng, deal := s.stream(k.name), s.ownerAssigner(nations)
		for i := range k.count {
			x := s.site(rng, (float64(i)+rng.Float64())*length/float64(k.count), rng.IntN(2), k.depthKm)
			x.modality, x.id, x.nation = k.modality, treaty.SensorID(fmt.Sprintf("%s:%02d", k.name, i)), deal(x.along)
			a := newAirSensor(rng, x, s.Sensors.AirMastM, AirRangeM)
			if k.modality == treaty.ModalityPassiveRF {
				a.every = seconds(8 + 4*rng.Float64())
			}
			a.fast = s.Sensors.FastRadars && k.modality == treaty.ModalityRadar && a.output == numbered
			all = append(all, a)
		}
	}
	return all
}

// newAirSensor draws a radar's scan period, bias and form of output.
func newAirSensor(rng *rand.Rand, x *sensor, mastM, rangeM float64) *airSensor {
	return &airSensor{
		sensor: x, mastM: mastM, rangeM: rangeM, every: seconds(2 + 2*rng.Float64()),
		north:  maxRadarBias * (2*rng.Float64() - 1),
		output: []radarOutput{barePlots, flatPlots, numbered, numbered, trajectories, trajectories}[rng.IntN(6)],
		salt:   rng.Uint64(),
	}
}

// reachM returns the distance within which a radar can detect the flyer f.
func (x *airSensor) reachM(f *flyer) float64 { return f.reachM * (x.rangeM / AirRangeM) }

// playAirSensor generates all reports of one air sensor: statuses, detections of flying objects, and false tracks.
func (p *player) playAirSensor(x *airSensor) {
	rng := rand.New(rand.NewPCG(x.salt, 58))
	reach, first := x.rangeM, len(p.out)
	if x.modality == treaty.ModalityPassiveRF {
		reach = receiverReachM
	}
	for at := seconds(5 * rng.Float64()); at < p.s.Duration; at += p.s.Sensors.StatusEvery {
		d := p.base(x.sensor, at, clockSigmaS)
		d.Class, d.Status = treaty.ClassOther, &treaty.SensorStatus{System: "OK", RangeM: round(reach)}
		p.out = append(p.out, report{x.sensor, at, at + time.Second, d})
	}
	for i, f := range p.flyers {
		switch {
		case x.modality == treaty.ModalityRadar && f.comesWithin(x.plane, x.reachM(f)):
			p.track(rng, x, f, i)
		case x.modality == treaty.ModalityPassiveRF && f.class == treaty.ClassUAV && !f.Silent && f.comesWithin(x.plane, reach):
			p.intercept(rng, x, f)
		}
	}
	if x.modality == treaty.ModalityRadar {
		p.angels(rng, x)
		if x.fast {
			p.strays(rng, x)
		}
		format := []wire.Format{wire.ASTERIX, wire.SAPIENT}[x.salt>>63]
		p.out = append(p.out[:first], p.receive(x.sensor, format, p.out[first:])...)
	}
}

// eachScanInSight calls `see` for each scan in which flying object f is visible to sensor x. It passes f's offset from
// the sensor.
func (p *player) eachScanInSight(x *airSensor, f *flyer, reach float64, see func(at time.Duration, o vec)) {
	step := x.step()
	for at := (f.At/step+1)*step + time.Duration(x.salt%uint64(step)); at <= min(f.ends(), p.s.Duration); at += step {
		place := f.where(at)
		away := math.Hypot(place.x-x.plane.x, place.y-x.plane.y)
		if math.Hypot(away, place.z) > reach || away < 30 || place.z > 2*away { // a radar is blind overhead
			continue
		}
		if p.s.TreeBelts.hide(vec{x.plane.x, x.plane.y, x.mastM}, place) {
			continue
		}
		square := rand.NewPCG(x.salt, uint64(int64(math.Floor(place.x/hiddenM))<<32+int64(math.Floor(place.y/hiddenM))))
		if float64(square.Uint64()>>11)/(1<<53) < math.Exp(-away/(sightPerMetre*max(place.z, 0.5))) {
			see(at, offset(x.pos, p.s.Terms.at(place)))
		}
	}
}

// track generates radar x's reports of flying object f. The radar may misclassify the whole flight, and also single
// measurements.
func (p *player) track(rng *rand.Rand, x *airSensor, f *flyer, number int) {
	class, lost := f.class, false
	if rng.Float64() < f.wrong {
		class = f.mistaken[rng.IntN(len(f.mistaken))]
	}
	var points []treaty.TrackPoint
	var begins, last time.Duration
	flush := func() {
		if len(points) > 0 {
			d := p.base(x.sensor, last, clockSigmaS)
			d.Class, d.Trajectory = class, &treaty.Trajectory{Points: points}
			p.out = append(p.out, report{x.sensor, last, max(last, begins+trajectoryEvery) + time.Second, d})
		}
		points = nil
	}
	scan, missed := time.Duration(-1), false
	p.eachScanInSight(x, f, x.reachM(f), func(at time.Duration, o vec) {
		if at/x.every != scan {
			odds := 0.03
			if lost {
				odds = 0.6
			}
			lost = rng.Float64() < odds
			scan, missed = at/x.every, lost || rng.Float64() > 0.93
			if !missed && p.reports(x.sensor, at) {
				f.seen = append(f.seen, observation{at: at, by: x.sensor})
			}
		}
		if missed {
			return
		}
		d := p.airPlot(rng, x, at, o, class)
		if rng.Float64() < misclassifyRate {
			d.Class = f.mistaken[rng.IntN(len(f.mistaken))]
		}
		if at-last > 15*time.Second {
			number += maxFlights // the radar has lost the track, and gives it a new number
			flush()
		}
		switch x.output {
		case trajectories:
			if at-begins >= trajectoryEvery {
				flush()
			}
			if len(points) == 0 {
				begins = at
			}
			points = append(points, x.pointOf(&d))
		case numbered:
			d.SetTrack(strconv.Itoa(number))
			fallthrough
		default:
			delay := seconds(0.3 + 0.4*rng.ExpFloat64())
			if x.fast { // a constant delay keeps a fast radar's reports in order
				delay = 700 * time.Millisecond
			}
			p.out = append(p.out, report{x.sensor, at, at + delay, d})
		}
		last = at
	})
	flush()
}

// airPlot returns a radar's noisy measurement of a target. o is the target's offset from the radar, in metres.
func (p *player) airPlot(rng *rand.Rand, x *airSensor, at time.Duration, o vec, class treaty.EventClass) treaty.Detection {
	d := p.base(x.sensor, at+seconds(clockSigmaS*rng.NormFloat64()), clockSigmaS)
	d.Class, d.Confidence = class, 850_000
	err, level := 1.0, math.Hypot(o.x, o.y)
	if rng.Float64() < outlierRate {
		err = outlierFactor
	}
	d.RangeBearing = &treaty.RangeBearing{
		Azimuth: *bearing(math.Atan2(o.x, o.y)+x.north+err*airAzimuth*rng.NormFloat64(), airAzimuth),
		RangeMm: round(1000 * max(1, math.Hypot(level, o.z)+err*airRange*rng.NormFloat64())), SigmaRangeMm: airRange * 1000,
	}
	if x.output != flatPlots {
		up := math.Atan2(o.z, level) + err*airElevation*rng.NormFloat64()
		d.RangeBearing.Elevation = &treaty.Angle{Urad: round(up * 1e6), SigmaUrad: round(airElevation * 1e6)}
	}
	return d
}

// pointOf converts a radar's measurement of range and direction to a track point, as the radar's own tracker does.
func (x *airSensor) pointOf(d *treaty.Detection) treaty.TrackPoint {
	r := d.RangeBearing
	slant, az, up := float64(r.RangeMm)/1000, float64(r.Azimuth.Urad)/1e6, float64(r.Elevation.Urad)/1e6
	level := slant * math.Cos(up)
	lat, lon := x.pose.Position.Degrees()
	o := vec{level * math.Sin(az), level * math.Cos(az), slant*math.Sin(up) + level*level/12_742_000}
	at := Place{lat, lon}.at(float64(x.pose.Position.HAEmm)/1000, o)
	at.HAEmm = max(at.HAEmm, -500_000)
	return treaty.TrackPoint{Time: d.Time.Value, Position: at, SigmaMm: round(1000 * max(airRange, level*airAzimuth))}
}

// intercept reports the bearings of a drone's radio.
func (p *player) intercept(rng *rand.Rand, x *airSensor, f *flyer) {
	p.eachScanInSight(x, f, receiverReachM, func(at time.Duration, o vec) {
		if rng.Float64() > 0.7 {
			return
		}
		d := p.base(x.sensor, at, clockSigmaS)
		d.Class, d.Confidence = treaty.ClassUAV, 800_000
		d.Bearing = &treaty.Bearing{
			Azimuth: *bearing(math.Atan2(o.x, o.y)+receiverAzimuth*rng.NormFloat64(), receiverAzimuth),
		}
		p.out = append(p.out, report{x.sensor, at, at + time.Second, d})
	})
}
