package blast

import (
	"fmt"
	"math"
	"time"

	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// Rock is how fast P and S waves go below a region, m/s, as the accord has it.
type Rock struct{ P, S float64 }

// RockOf is what attribution places explosions by under an accord with this policy.
func RockOf(p treaty.Policy) Rock {
	primary, secondary := p.SeismicWaves()
	return Rock{float64(primary) / 1000, float64(secondary) / 1000}
}

// Blast is one of known time, as far from a station as its place says.
type Blast struct {
	Time  treaty.Time
	Sigma time.Duration
	FarM  float64
}

// Onset is when a wave came, by the recording, with 1 sigma.
type Onset struct {
	Time  treaty.Time
	Sigma time.Duration
}

// placeSigma is how well the place of a blast is known, metres: a quarry's face is a hundred wide.
const placeSigma = 50

// most is how far from its expected time a wave may come that took so long: soft ground holds it up by some tenths of a
// second, and no region's rock is a tenth faster or slower than its accord says.
func most(way time.Duration) time.Duration { return 600*time.Millisecond + way/10 }

// way is how long a wave of this speed takes.
func (b Blast) way(speed float64) time.Duration { return time.Duration(b.FarM / speed * 1e9) }

// Delays are those of the station with these onsets, sorted by time. With an error the delays are there that could be
// found: both, P's alone, or none.
func (r Rock) Delays(b Blast, onsets []Onset) (out waveform.Delays, err error) {
	p, at, err := b.wave("P", r.P, 0, onsets)
	if err != nil {
		return out, err
	}
	s, _, err := b.wave("S", r.S, at, onsets)
	if err != nil {
		// What was found for P may be S, of a blast at another time.
		apart := b.way(r.S) - b.way(r.P)
		for _, o := range onsets {
			if (at.Sub(o.Time) - apart).Abs() <= most(apart) {
				return out, fmt.Errorf("the onset at %s, where its P wave was expected, comes as long after one at %s "+
					"as its S wave would: %s", clock(at), clock(o.Time), wrong)
			}
		}
	}
	out.P, out.S = p, s
	return out, err
}

// wrong is why a blast's waves come at another time than any ground explains.
const wrong = "the station's clock, the blast's time or a place is wrong"

// unsure is the sigma from which on a delay is worth less than none: the ground adds no more itself.
const unsure = time.Second / 2

// wave finds the only onset after a time that can be a wave of this speed.
func (b Blast) wave(name string, speed float64, after treaty.Time, all []Onset) (waveform.Delay, treaty.Time, error) {
	expected, slack := b.Time.Add(b.way(speed)), most(b.way(speed))
	off := func(o Onset) time.Duration { return o.Time.Sub(expected) }
	var fits []Onset
	var nearest Onset
	for _, o := range all {
		if o.Time > after && off(o).Abs() <= slack {
			fits = append(fits, o)
		}
		if off(o).Abs() < off(nearest).Abs() {
			nearest = o
		}
	}
	switch {
	case len(fits) > 1:
		return waveform.Delay{}, 0, fmt.Errorf("two onsets can be its %s wave, at %s and %s: take another blast",
			name, clock(fits[0].Time), clock(fits[1].Time))
	case len(fits) == 0:
		err := fmt.Errorf("no onset fits its %s wave, which was expected at %s, give or take %.1f s",
			name, clock(expected), slack.Seconds())
		if name == "P" && nearest.Time != 0 {
			err = fmt.Errorf("%w; the nearest came %.1f s from then, at %s: if that is the blast, %s",
				err, off(nearest).Abs().Seconds(), clock(nearest.Time), wrong)
		}
		return waveform.Delay{}, 0, err
	}
	o := fits[0]
	sigma := time.Duration(math.Ceil(1e9 * math.Sqrt(sq(o.Sigma.Seconds())+sq(b.Sigma.Seconds())+sq(placeSigma/speed))))
	if sigma > unsure {
		return waveform.Delay{}, 0, fmt.Errorf("its %s wave came at %s, give or take %s: "+
			"choose a blast with a clearer onset, or a time when the clock was locked",
			name, clock(o.Time), sigma.Round(time.Millisecond))
	}
	return waveform.Delay{By: off(o), Sigma: sigma}, o.Time, nil
}

func sq(v float64) float64 { return v * v }

func clock(t treaty.Time) string { return t.Std().Format("15:04:05.00") }

// Mean is what several blasts say together, and how much they differ: the standard deviation, 0 for one.
func Mean(of []waveform.Delay) (mean waveform.Delay, scatter time.Duration) {
	n := float64(len(of))
	if n == 0 {
		return mean, 0
	}
	sum, own, apart := 0.0, 0.0, 0.0
	for _, d := range of {
		sum, own = sum+float64(d.By), own+sq(float64(d.Sigma))
	}
	for _, d := range of {
		apart += sq(float64(d.By) - sum/n)
	}
	scatter = time.Duration(math.Sqrt(apart / max(1, n-1)))
	mean.By = time.Duration(math.Round(sum / n))
	mean.Sigma = time.Duration(math.Ceil(max(math.Sqrt(own/n), float64(scatter)) / math.Sqrt(n)))
	return mean, scatter
}
