package scenario

import (
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"truceline/treaty"
)

// The durations of a radar's false tracks are log-normal: strayMedian is their median in seconds, and straySigma the
// standard deviation of their logarithm. Both are derived from 98 minutes of a counter-drone radar's recordings, in
// which 9 of 156 false tracks lasted over 20 s, and the longest 62 s.
const strayMedian, straySigma = 4, 1.05

// angels reports a radar's angel echoes: short tracks of insects, single birds and weather, which no other radar sees.
func (p *player) angels(rng *rand.Rand, x *airSensor) {
	p.falseTracks(rng, x, "angel", p.s.Noise.Clutter, func() (treaty.EventClass, time.Duration) {
		class := []treaty.EventClass{treaty.ClassUndetermined, treaty.ClassUAV}[rng.IntN(2)]
		return class, time.Duration(rng.IntN(6)) * x.every
	})
}

// strays generates the false tracks of a radar that reports ten times a second. The radar never classifies them as
// drones, and no other radar sees them.
func (p *player) strays(rng *rand.Rand, x *airSensor) {
	p.falseTracks(rng, x, "stray", p.s.Noise.StrayTracks, func() (treaty.EventClass, time.Duration) {
		return treaty.ClassUndetermined, seconds(strayMedian * math.Exp(straySigma*rng.NormFloat64()))
	})
}

// falseTracks generates slow, straight false tracks at a rate of perHour. `draw` returns the class and duration of each
// track.
func (p *player) falseTracks(
	rng *rand.Rand, x *airSensor, name string, perHour float64, draw func() (treaty.EventClass, time.Duration),
) {
	if perHour == 0 {
		return
	}
	rate, number := perHour/float64(time.Hour), 0
	for at := rng.ExpFloat64() / rate; at < float64(p.s.Duration); at += rng.ExpFloat64() / rate {
		az, far := 2*math.Pi*rng.Float64(), 300+2700*rng.Float64()
		o := vec{far * math.Sin(az), far * math.Cos(az), 200 * rng.Float64()}
		way, step := 2*math.Pi*rng.Float64(), 20*rng.Float64()*x.step().Seconds()
		class, length := draw()
		number++
		track := fmt.Sprint(name, number)
		for when := time.Duration(at); when <= time.Duration(at)+length && when < p.s.Duration; when += x.step() {
			d := p.airPlot(rng, x, when, o, class)
			if x.fast {
				d.SetTrack(track)
			}
			p.out = append(p.out, report{x.sensor, when, when + time.Second, d})
			o.x, o.y = o.x+step*math.Sin(way), o.y+step*math.Cos(way)
		}
	}
}
