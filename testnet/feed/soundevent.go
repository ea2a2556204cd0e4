package feed

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// heard is a wave as it reaches a sensor.
type heard struct {
	picked bool // the sensor noticed it
	at     time.Duration
	level  float64 // dB
	snr    float64
	period float64 // s
	from   float64 // direction of the wave's front, radians
	dist   float64 // m
}

// wave computes one wave at one sensor; rough holds the event's turbulence.
func (p *player) wave(
	rng *rand.Rand, m Met, x *sensor, src source, level float64, from treaty.Position, up float64, at time.Duration, rough [3]float64,
) heard {
	own, chance := rng.NormFloat64(), rng.Float64()
	if beyondHearing(from, x.pos) {
		return heard{snr: math.Inf(-1)}
	}
	o := offset(from, x.pos)
	ground, az := math.Hypot(o.x, o.y), math.Atan2(o.x, o.y)
	dist := math.Hypot(ground, up)
	period := src.period * stretch(dist)
	l := m.received(level, period, dist, az)
	snr := l - noiseFloor(m.WindMS)
	odds := detectionOdds(snr)
	picked := chance < odds
	if !picked && odds < audible { // when it comes matters to nobody, and is most of the work
		return heard{level: l, snr: snr, dist: dist}
	}
	secs := m.travel(ground, az, up, windM)
	// Turbulence: a part of the travel time that neighbouring paths share, and a part of every path's own.
	secs *= 1 + rough[0]*math.Cos(az) + rough[1]*math.Sin(az) + rough[2]*math.Cos(2*az) + 0.0020*own
	// An array sees the wave's front, which a cross wind turns away from the ray.
	we, wn := m.wind(8)
	cross := we*math.Cos(az) - wn*math.Sin(az)
	return heard{
		picked: picked, at: at + seconds(secs), level: l, snr: snr, period: period,
		from: az + math.Pi - cross/soundSpeed(m.TempC), dist: dist,
	}
}

// audible are the odds from which on a sensor should have noticed a sound.
const audible = 0.5

// beyondHearing says, roughly and quickly, whether two places are so far apart that nothing is heard from one at the
// other: 80 km.
func beyondHearing(a, b treaty.Position) bool {
	const far = 80_000 / (wgs84.Axis * deg) * 1e7 // 1e-7 degree of latitude
	return math.Abs(float64(a.LatE7-b.LatE7)) > far ||
		math.Abs(float64(a.LonE7-b.LonE7))*math.Cos(float64(a.LatE7)/1e7*deg) > far
}

const (
	// roundSpeed is how fast a round covers the ground where no weapon radar needs its flight, in m/s.
	roundSpeed = 230
	// An interceptor explodes after interceptorFuse, on a course that ends interceptorOvershoot metres beyond the line.
	interceptorFuse, interceptorOvershoot = 12 * time.Second, 3000
)

// event lets one event of the scenario happen.
func (p *player) event(e EventSpec) {
	t := &p.s.Terms
	for round := range max(1, e.Rounds) {
		id := e.ID
		if e.Rounds > 1 {
			id = fmt.Sprintf("%s.%d", e.ID, round+1)
		}
		at := e.At + time.Duration(round)*e.Every
		rng := p.s.stream("event", id)
		place := t.put(e.AlongKm, t.onSide(e.Side, e.OffM))
		p.sound(rng, blast{id: id, kind: e.Kind, side: e.Side, charge: e.Charge, misheard: e.Misheard}, at, place)
		switch truth := &p.truth[len(p.truth)-1]; {
		case e.AirDefence:
			truth.Expect = ExpectNoBreach
		case e.Harmless:
			truth.Party, truth.Expect = "", ExpectNoBreach
		case e.Intruder:
			truth.Party, truth.Expect = treaty.Party(t.Parties[1-t.side(e.Side)].Code), ExpectOpen
		case truth.Expect == ExpectBreach && e.ImpactOffM == 0 && t.exceptsAirDefence(): // nothing crosses the line
			truth.Expect = ExpectOpen
		}
		if e.ImpactOffM != 0 {
			other := t.Parties[1-t.side(e.Side)].Code
			land := t.put(e.ImpactAlongKm, t.onSide(other, e.ImpactOffM))
			land.x += rng.NormFloat64() * 60
			land.y += rng.NormFloat64() * 60
			flight := seconds(math.Hypot(land.x-place.x, land.y-place.y) / roundSpeed)
			flight = cmp.Or(p.fire(id, e.Kind, at, t.at(place), t.at(land), time.Hour), flight)
			p.sound(rng, blast{id: id + "-impact", kind: KindImpact, side: e.Side}, at+flight, land)
			if impact := &p.truth[len(p.truth)-1]; e.Harmless {
				impact.Party, impact.Expect = "", ExpectNoBreach
			}
		} else if e.AirDefence && e.Kind == KindRocket { // to a weapon radar an interceptor is a rocket that will cross the line
			p.fire(id, e.Kind, at, t.at(place), t.at(t.put(e.AlongKm, t.onSide(e.Side, -interceptorOvershoot))), interceptorFuse)
		}
		if e.Seen > 0 && round == 0 {
			p.thermal(rng, at+e.Seen, place)
		}
	}
}

// blast describes one noise. Its charge and misheard are those of EventSpec.
type blast struct {
	id, side         string
	kind             Kind
	charge, misheard float64
}

// fireworkHeight is where a firework bursts, in metres.
const fireworkHeight = 150

// sound makes one noise and writes down the truth about it.
func (p *player) sound(rng *rand.Rand, b blast, at time.Duration, place vec) {
	src, misheard := kinds[b.kind].charged(b.charge), p.s.misheardShare(b.id, b.kind, b.misheard)
	m := p.s.air(at)
	rough := [3]float64{0.0012 * rng.NormFloat64(), 0.0012 * rng.NormFloat64(), 0.0008 * rng.NormFloat64()}
	pos := p.s.Terms.at(place)
	src.period *= math.Exp(src.periodSD * rng.NormFloat64())
	ev := p.judge(b.id, b.kind, b.side, at, pos)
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
		var waves []heard
		odds := 0.0
		for _, f := range flash {
			h := p.wave(rng, m, x, src, f.level, f.pos, f.up, at, rough)
			odds = max(odds, detectionOdds(h.snr))
			if h.picked {
				waves = append(waves, h)
			}
			if !x.observer && detectionOdds(h.snr) >= audible {
				last = max(last, h.at)
			}
		}
		if x.observer {
			p.listen(rng, x, b.kind, waves)
			continue
		}
		if odds >= audible {
			ev.Audible++
		}
		if p.picks(rng, x, src.heardAs(rng, misheard), waves) && !p.silent(x.nation, waves[0].at) {
			ev.Heard++
			nations[x.nation] = true
		}
	}
	ev.Nations = len(nations)
	ev.LastArrival = p.time(last)
	p.truth = append(p.truth, ev)
}

// flashPoint is one piece of a lightning's channel, or the one point of any other source.
type flashPoint struct {
	pos   treaty.Position
	up    float64
	level float64
}

// channel is a lightning: some kilometres of hot air between 300 m and 3 km up, each piece of it a clap of its own.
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
