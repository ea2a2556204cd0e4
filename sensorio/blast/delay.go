package blast

import (
	"fmt"
	"math"
	"time"

	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// Rock holds the speeds of P and S waves in a region, in m/s.
type Rock struct{ P, S float64 }

// RockOf returns the seismic wave speeds that nodes use to locate explosions under the policy p.
func RockOf(p treaty.Policy) Rock {
	primary, secondary := p.SeismicWaves()
	return Rock{float64(primary) / 1000, float64(secondary) / 1000}
}

// A Blast is a reference explosion of known time, at the distance FarM from a station.
type Blast struct {
	Time  treaty.Time
	Sigma time.Duration
	FarM  float64
}

// An Onset is the arrival time of a wave in a recording, with its standard deviation.
type Onset struct {
	Time  treaty.Time
	Sigma time.Duration
}

// placeSigmaM is the uncertainty of a blast's position. A quarry's face is about 100 m wide.
const placeSigmaM = 50

// tolerance returns how far a wave's onset may lie from its expected time, given the wave's travel time. It allows some
// tenths of a second for soft ground, and 10 % for the difference between the true wave speed and the speed that the
// accord assumes.
func tolerance(travel time.Duration) time.Duration { return 600*time.Millisecond + travel/10 }

// travelTime returns the time that a wave of the given speed, in m/s, needs from the blast to the station.
func (b Blast) travelTime(speed float64) time.Duration { return time.Duration(b.FarM / speed * 1e9) }

// Delays returns how much later than predicted the P and S waves of the blast b reached a station. The station's onsets
// must be sorted by time. If only the S wave cannot be identified, Delays returns the P delay together with the error.
func (r Rock) Delays(b Blast, onsets []Onset) (out waveform.Delays, err error) {
	p, at, err := b.findWave("P", r.P, 0, onsets)
	if err != nil {
		return out, err
	}
	s, _, err := b.findWave("S", r.S, at, onsets)
	if err != nil {
		// No S wave was found. If the blast's time is wrong, the onset that was taken for the P wave may really be the
		// S wave. Look for an earlier onset that would then be the P wave.
		apart := b.travelTime(r.S) - b.travelTime(r.P)
		for _, o := range onsets {
			if (at.Sub(o.Time) - apart).Abs() <= tolerance(apart) {
				return out, fmt.Errorf("the onset at %s, where its P wave was expected, comes as long after one at %s "+
					"as its S wave would: %s", clock(at), clock(o.Time), wrongInputHint)
			}
		}
	}
	out.P, out.S = p, s
	return out, err
}

// wrongInputHint is the part of an error message that names the likely causes when a wave arrives further from its
// predicted time than any kind of ground could explain.
const wrongInputHint = "the station's clock, the blast's time or a place is wrong"

// maxDelaySigma is the largest uncertainty at which a station's measured delay is useful. Local ground conditions delay
// a wave by at most this much, so a less certain measurement could not improve the predicted arrival time.
const maxDelaySigma = time.Second / 2

// findWave finds the onset at which the blast's wave of the given speed arrived, and returns the wave's delay and
// arrival time. It considers only onsets later than `after`, and fails unless exactly one of them lies near the
// predicted time.
func (b Blast) findWave(
	name string, speed float64, after treaty.Time, all []Onset,
) (waveform.Delay, treaty.Time, error) {
	expected, slack := b.Time.Add(b.travelTime(speed)), tolerance(b.travelTime(speed))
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
				err, off(nearest).Abs().Seconds(), clock(nearest.Time), wrongInputHint)
		}
		return waveform.Delay{}, 0, err
	}
	o := fits[0]
	sigma := time.Duration(math.Ceil(1e9 *
		math.Sqrt(sq(o.Sigma.Seconds())+sq(b.Sigma.Seconds())+sq(placeSigmaM/speed))))
	if sigma > maxDelaySigma {
		return waveform.Delay{}, 0, fmt.Errorf("its %s wave came at %s, give or take %s: "+
			"choose a blast with a clearer onset, or a time when the clock was locked",
			name, clock(o.Time), sigma.Round(time.Millisecond))
	}
	return waveform.Delay{By: off(o), Sigma: sigma}, o.Time, nil
}

func sq(v float64) float64 { return v * v }

func clock(t treaty.Time) string { return t.Std().Format("15:04:05.00") }

// Mean returns the mean of the delays from several blasts, and their standard deviation, which is 0 for a single blast.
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
