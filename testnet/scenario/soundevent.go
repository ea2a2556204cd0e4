package scenario

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// waveArrival is a sound wave as it reaches one sensor.
type waveArrival struct {
	picked bool // the sensor detected the wave
	at     time.Duration
	level  float64 // received level in dB
	snr    float64
	period float64 // dominant period in seconds
	from   float64 // back azimuth of the wavefront in radians
	dist   float64 // distance from the source in metres
	marked bool    // the wave is a shock wave, and a classifier reports it as one
}

// pathTurbulence is the relative standard deviation of a travel time, in the part that is independent for each sensor.
const pathTurbulence = 0.0020

// crackS is the dominant period below which a sound is the crack of small arms, and not a blast.
const crackS = 0.005

// wave computes a sound's arrival at sensor x. `from` is the source's position, and `up` its height above the ground in
// metres. `rough` holds the turbulence terms that the paths to all sensors share.
func (p *player) wave(
	rng *rand.Rand, m Met, x *sensor, src source, level float64, from treaty.Position, up float64, at time.Duration, rough [3]float64,
) waveArrival {
	own, chance := rng.NormFloat64(), rng.Float64()
	if beyondHearing(from, x.pos) {
		return waveArrival{snr: math.Inf(-1)}
	}
	o := offset(from, x.pos)
	ground, az := math.Hypot(o.x, o.y), math.Atan2(o.x, o.y)
	dist := math.Hypot(ground, up)
	period := src.period * periodStretch(dist)
	l := m.received(level, period, dist, az)
	// The tables of a sounding hold for sources on the ground, and their levels only for a blast's low frequencies.
	tabulated := p.paths != nil && up <= windM
	if tabulated && src.period > crackS {
		l = level - spreading(dist) - absorption(dist, period) + p.paths.gain(ground, az)
	}
	snr := l - noiseFloor(m.WindMS)
	odds := detectionProbability(snr)
	picked := chance < odds
	// The sensor neither detects the sound nor is expected to, so skip the costly computation of the travel time.
	if !picked && odds < audible {
		return waveArrival{level: l, snr: snr, dist: dist}
	}
	var secs float64
	if tabulated {
		secs = p.paths.travel(ground, az)
	} else {
		secs = m.travel(ground, az, up, windM)
	}
	// Turbulence changes the travel time in two ways: by a term that is similar for sensors in similar directions, and
	// by a term that is independent for each sensor.
	secs *= 1 + rough[0]*math.Cos(az) + rough[1]*math.Sin(az) + rough[2]*math.Cos(2*az) + pathTurbulence*own
	// An array measures the direction of the wavefront, which a crosswind turns away from the ray.
	we, wn := m.wind(8)
	cross := we*math.Cos(az) - wn*math.Sin(az)
	return waveArrival{
		picked: picked, at: at + seconds(secs), level: l, snr: snr, period: period,
		from: az + math.Pi - cross/soundSpeed(m.TempC), dist: dist,
	}
}

// audible is the detection probability at or above which a sensor is expected to detect a sound.
const audible = 0.5

// beyondHearing reports whether a and b are more than about 80 km apart, too far for any sound. It is a fast prefilter.
func beyondHearing(a, b treaty.Position) bool {
	const far = 80_000 / (wgs84.Axis * deg) * 1e7 // in units of 1e-7 degree of latitude
	return math.Abs(float64(a.LatE7-b.LatE7)) > far ||
		math.Abs(float64(a.LonE7-b.LonE7))*math.Cos(float64(a.LatE7)/1e7*deg) > far
}

const (
	// roundSpeed is a round's assumed ground speed in m/s, used when no trajectory is computed.
	roundSpeed = 230
	// An interceptor explodes after interceptorFuse, on a course that ends interceptorOvershoot metres beyond the line.
	interceptorFuse, interceptorOvershoot = 12 * time.Second, 3000
)

// event generates the detections and true events for all rounds of e, including their impacts.
func (p *player) event(e EventSpec) {
	t := &p.s.Terms
	for round := range max(1, e.Rounds) {
		id := e.ID
		if e.Rounds > 1 {
			id = fmt.Sprintf("%s.%d", e.ID, round+1)
		}
		at := e.At + time.Duration(round)*e.Every
		rng := p.s.stream("event", id)
		place := t.toPlane(e.AlongKm, t.onSide(e.Side, e.OffM))
		p.sound(rng, blast{id: id, kind: e.Kind, side: e.Side, charge: e.Charge, misheard: e.Misheard}, at, place)
		truth := &p.truth[len(p.truth)-1]
		if _, isWeapon := projectiles[e.Kind]; !e.Intruder && (isWeapon || e.Kind == KindDemolition) {
			truth.launchedBy, truth.crosses = treaty.Party(e.Side), isWeapon && e.ImpactOffM > 0
		}
		switch {
		case e.AirDefence:
			truth.Expect = ExpectNoBreach
		case e.Harmless:
			truth.Party, truth.Expect = "", ExpectNoBreach
		case e.Intruder:
			truth.Party, truth.Expect = treaty.Party(t.Parties[1-t.side(e.Side)].Code), ExpectOpen
		// Where air defence is excepted, a shot whose round does not land beyond the line need not be found a breach.
		case truth.Expect == ExpectBreach && e.ImpactOffM == 0 && t.exceptsAirDefence():
			truth.Expect = ExpectOpen
		}
		if e.ImpactOffM != 0 {
			other := t.Parties[1-t.side(e.Side)].Code
			land := t.toPlane(e.ImpactAlongKm, t.onSide(other, e.ImpactOffM))
			land.x += rng.NormFloat64() * 60
			land.y += rng.NormFloat64() * 60
			flight := seconds(math.Hypot(land.x-place.x, land.y-place.y) / roundSpeed)
			flight = cmp.Or(p.fire(id, e.Kind, e.ElevationDeg, at, t.at(place), t.at(land), time.Hour), flight)
			landing := blast{id: id + "-impact", kind: KindImpact, side: e.Side, misheard: e.ImpactMisheard}
			p.sound(rng, landing, at+flight, land)
			if impact := &p.truth[len(p.truth)-1]; e.Harmless {
				impact.Party, impact.Expect = "", ExpectNoBreach
			}
		} else if e.AirDefence && e.Kind == KindRocket { // weapon radars see an interceptor as a rocket
			aim := t.toPlane(e.AlongKm, t.onSide(e.Side, -interceptorOvershoot))
			p.fire(id, e.Kind, e.ElevationDeg, at, t.at(place), t.at(aim), interceptorFuse)
		}
		if e.Seen > 0 && round == 0 {
			p.thermal(rng, at+e.Seen, place)
		}
	}
}

// blast describes one sound source. `charge` and `misheard` mean the same as EventSpec.Charge and EventSpec.Misheard.
type blast struct {
	id, side         string
	kind             Kind
	charge, misheard float64
}

// fireworkHeight is where a firework bursts, in metres.
const fireworkHeight = 150

// sound generates all microphones' and observers' reports of one blast, and appends its true event to p.truth.
func (p *player) sound(rng *rand.Rand, b blast, at time.Duration, place vec) {
	src, misheard := kinds[b.kind].charged(b.charge), p.s.misheardShare(b.id, b.kind, b.misheard)
	m := p.s.air(at)
	rough := [3]float64{0.0012 * rng.NormFloat64(), 0.0012 * rng.NormFloat64(), 0.0008 * rng.NormFloat64()}
	pos := p.s.Terms.at(place)
	src.period *= math.Exp(src.periodSD * rng.NormFloat64())
	ev := p.trueEvent(b.id, b.kind, b.side, at, pos)
	flash := []flashPoint{{pos, windM, src.level + src.levelSD*rng.NormFloat64()}}
	switch b.kind {
	case KindThunder:
		flash = p.channel(rng, src, place)
	case KindFirework:
		flash[0].up = fireworkHeight
	}
	nations := map[int]bool{}
	last := at
	for _, x := range p.sensors {
		var waves []waveArrival
		odds := 0.0
		for _, f := range flash {
			h := p.wave(rng, m, x, src, f.level, f.pos, f.up, at, rough)
			odds = max(odds, detectionProbability(h.snr))
			if h.picked {
				waves = append(waves, h)
			}
			if !x.observer && detectionProbability(h.snr) >= audible {
				last = max(last, h.at)
			}
		}
		if x.observer {
			p.observerReport(rng, x, b.kind, waves)
			continue
		}
		if odds >= audible {
			ev.Audible++
		}
		if p.picks(rng, x, src.heardAs(rng, misheard), waves) && p.reports(x, waves[0].at) {
			ev.Heard++
			nations[x.nation] = true
		}
	}
	ev.Nations = len(nations)
	ev.LastArrival = p.time(last)
	p.truth = append(p.truth, ev)
}

// flashPoint is a point source of sound. Thunder has several along the lightning channel; other blasts have one.
type flashPoint struct {
	pos   treaty.Position
	up    float64
	level float64
}

// channel returns the point sources of a lightning channel that is 2.5 to 5 km long and 300 m to 3 km high.
func (p *player) channel(rng *rand.Rand, src source, place vec) []flashPoint {
	turn := 2 * math.Pi * rng.Float64()
	length := 2500 + 2500*rng.Float64()
	var out []flashPoint
	const pieces = 6
	for i := range pieces {
		f := float64(i)/(pieces-1) - 0.5
		q := vec{
			place.x + f*length*math.Sin(turn) + 300*rng.NormFloat64(),
			place.y + f*length*math.Cos(turn) + 300*rng.NormFloat64(), 0,
		}
		out = append(out, flashPoint{
			p.s.Terms.at(q), 300 + 2700*rng.Float64(),
			src.level + src.levelSD*rng.NormFloat64(),
		})
	}
	return out
}
