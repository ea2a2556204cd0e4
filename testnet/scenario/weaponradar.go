package scenario

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// weaponRadar is a radar that locates guns, mortars and rocket launchers. Its field of view points across the line. It
// tracks a round for a few seconds once the round has risen above the terrain.
type weaponRadar struct {
	*sensor
	faces       float64 // azimuth of the middle of the field of view, in radians
	mask        float64 // elevation of the terrain, radians
	north, tilt float64 // errors of its alignment, radians
	duty        float64 // share of the periods in which it transmits; 0 means 1
}

const (
	// WeaponRadarFromM and WeaponRadarToM bound how far behind the line a weapon radar stands.
	WeaponRadarFromM, WeaponRadarToM = 4000, 9000
	// weaponSector is the width of a weapon radar's field of view, and weaponAngle the standard deviation of the angles
	// that it measures. Both are in radians.
	weaponSector, weaponAngle = 90 * deg, 0.003
	// locateProbability is the probability that a weapon radar locates a round within its field of view and range.
	locateProbability = 0.85
	// falseWeaponsPerHour is the rate of a weapon radar's false tracks.
	falseWeaponsPerHour = 1
	// transmitPeriod is the time for which a weapon radar stays on or off. A radar that transmits can be located and
	// shelled, so crews switch it on only now and then.
	transmitPeriod = 2 * time.Minute
)

// weaponRadars lays out each owner's weapon radars along the line, on both sides in turn.
func (s *Scenario) weaponRadars(nations int) (all []*weaponRadar) {
	length, count := lineLength(s.Terms.LineKm)*1000, s.Sensors.WeaponRadars
	for k, owner := range s.Sensors.WeaponRadarOwners {
		rng := s.stream("weapon-radar", k)
		for i := range count {
			along := (float64(i) + rng.Float64()) * length / float64(count)
			x := s.site(rng, along, (i+k)%2, [2]float64{WeaponRadarFromM / 1000, WeaponRadarToM / 1000})
			x.id, x.nation = treaty.SensorID(fmt.Sprintf("weapon-radar:%02d", len(all))), owner%nations
			faces := s.Terms.at(s.Terms.toPlane(along/1000, 0))
			all = append(all, newWeaponRadar(rng, x, faces, s.Sensors.WeaponRadarDuty))
		}
	}
	return all
}

// newWeaponRadar returns a weapon radar at sensor x, with its field of view centred on the given position.
func newWeaponRadar(rng *rand.Rand, x *sensor, towards treaty.Position, duty float64) *weaponRadar {
	x.modality = treaty.ModalityWeaponRadar
	way := offset(x.pos, towards)
	return &weaponRadar{
		sensor: x, faces: math.Atan2(way.x, way.y), mask: deg * (1 + 2*rng.Float64()),
		north: 0.001 * rng.NormFloat64(), tilt: 0.001 * rng.NormFloat64(), duty: duty,
	}
}

// sees reports whether a place lies in the radar's field of view, above the terrain, and at most `reach` metres away.
func (x *weaponRadar) sees(at treaty.Position, reach float64) bool {
	o := offset(x.pos, at)
	level := math.Hypot(o.x, o.y)
	return level <= reach && math.Atan2(o.z, level) >= x.mask &&
		math.Abs(math.Remainder(math.Atan2(o.x, o.y)-x.faces, 2*math.Pi)) <= weaponSector/2
}

// transmits reports whether radar x is on at the given time. The radars do not coordinate their periods.
func (p *player) transmits(x *weaponRadar, at time.Duration) bool {
	return x.duty == 0 || p.s.stream("transmit", int64(at/transmitPeriod), x.id).Float64() < x.duty
}

// fire simulates a round's flight between the two given positions, and generates the reports of its shock wave and the
// weapon radars' reports. The round explodes when `fuse` has elapsed, unless it lands earlier. The result is the flight
// time. It is 0 if the kind of event has no projectile, or if no elevation, weapon radar or shock wave needs the flight.
func (p *player) fire(
	id string, kind Kind, elevationDeg float64, at time.Duration, from, to treaty.Position, fuse time.Duration,
) time.Duration {
	way := offset(from, to)
	b, flies := projectiles[kind]
	if !flies || elevationDeg == 0 && len(p.weaponRadars) == 0 && p.s.Noise.ShockWaves == "" {
		return 0
	}
	if elevationDeg != 0 {
		b.elevation = [2]float64{elevationDeg, elevationDeg}
	}
	rng := p.s.stream("round", id)
	path := b.lob(rng, way, p.s.air(at).flightWind())
	path = path[:min(len(path), int(fuse.Seconds()/flightStep))]
	if p.s.Noise.ShockWaves != "" {
		p.shockWaves(id, b, at, from, path)
	}
	place := func(i int) treaty.Position { return shifted(from, path[i]) }
	when := func(i int) time.Duration { return at + seconds(float64(i)*flightStep) }
	for _, x := range p.weaponRadars {
		if beyondHearing(from, x.pos) {
			continue
		}
		rng := p.s.stream("locate", id, x.id)
		sees := func(i int) bool { return x.sees(place(i), b.reachM) && p.transmits(x, when(i)) }
		first := 1
		for first < len(path) && path[first].z > path[first-1].z && !sees(first) {
			first += 5
		}
		// a radar locates a round only while it rises
		if first >= len(path) || path[first].z <= path[first-1].z || rng.Float64() > locateProbability {
			continue
		}
		var points []treaty.TrackPoint
		for i, n := first, 8+rng.IntN(9); i < len(path) && len(points) < n && sees(i); i += 5 {
			points = append(points, x.plot(rng, p.time(when(i)), place(i)))
		}
		if len(points) >= 4 {
			p.locate(rng, x, points, from, to)
		}
	}
	return seconds(float64(len(path)) * flightStep)
}

// plot returns the radar's noisy measurement of a target at the given position.
func (x *weaponRadar) plot(rng *rand.Rand, t treaty.Time, at treaty.Position) treaty.TrackPoint {
	o := offset(x.pos, at)
	level := math.Hypot(o.x, o.y)
	slant := math.Hypot(level, o.z) + 15*rng.NormFloat64()
	az := math.Atan2(o.x, o.y) + x.north + weaponAngle*rng.NormFloat64()
	up := math.Atan2(o.z, level) + x.tilt + weaponAngle*rng.NormFloat64()
	level = slant * math.Cos(up)
	off := vec{level*math.Sin(az) - o.x, level*math.Cos(az) - o.y, slant*math.Sin(up) - o.z}
	return treaty.TrackPoint{Time: t, Position: shifted(at, off), SigmaMm: round(1000 * max(15, weaponAngle*slant))}
}

// locate reports a track, with the radar's own estimates of where it began and where it ends.
func (p *player) locate(rng *rand.Rand, x *weaponRadar, points []treaty.TrackPoint, from, to treaty.Position) {
	estimate := func(at treaty.Position, sigma float64) *treaty.Location {
		variance := round(sigma * sigma * 1e6)
		return &treaty.Location{
			Position:   shifted(at, vec{sigma * rng.NormFloat64(), sigma * rng.NormFloat64(), 0}),
			Covariance: treaty.Covariance{EE: variance, NN: variance},
		}
	}
	start := treaty.TimeOf(p.s.Start)
	first, last := points[0].Time.Sub(start), points[len(points)-1].Time.Sub(start)
	d := p.base(x.sensor, first, clockSigmaS)
	d.Class, d.Confidence = treaty.ClassProjectile, 900_000
	d.Trajectory = &treaty.Trajectory{
		Points: points, Launch: estimate(from, max(40, 0.005*wgs84.Apart(x.pos, from))),
		Impact: estimate(to, max(100, 0.04*wgs84.Apart(from, to))),
	}
	p.out = append(p.out, report{x.sensor, first, last + seconds(1+rng.ExpFloat64()), d})
}

// watchWeapons generates the weapon radars' statuses and false tracks. The false tracks are straight and rising, as
// when a radar's side lobe picks up an aircraft.
func (p *player) watchWeapons() {
	for _, x := range p.weaponRadars {
		rng := p.s.stream("weapon-clutter", x.id)
		for at := seconds(5 * rng.Float64()); at < p.s.Duration; at += p.s.Sensors.StatusEvery {
			d := p.base(x.sensor, at, clockSigmaS)
			d.Class, d.Status = treaty.ClassOther, &treaty.SensorStatus{System: "OK", RangeM: round(projectiles[KindArtillery].reachM)}
			p.out = append(p.out, report{x.sensor, at, at + time.Second, d})
		}
		const gap = float64(time.Hour / falseWeaponsPerHour)
		for at := gap * rng.ExpFloat64(); at < float64(p.s.Duration); at += gap * rng.ExpFloat64() {
			if !p.transmits(x, time.Duration(at)) {
				continue
			}
			az, far := x.faces+weaponSector*(rng.Float64()-0.5), 10_000+15_000*rng.Float64()
			along := func(metres, height float64) treaty.Position {
				return shifted(x.pos, vec{metres * math.Sin(az), metres * math.Cos(az), height})
			}
			var points []treaty.TrackPoint
			for i := range 8 {
				t := float64(i) / 2
				points = append(points, x.plot(rng, p.time(time.Duration(at)+seconds(t)), along(far-200*t, 800+100*t)))
			}
			p.locate(rng, x, points, along(far+1600, 0), along(far/3, 0))
		}
	}
}
