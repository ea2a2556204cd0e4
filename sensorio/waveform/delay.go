package waveform

import (
	"errors"
	"fmt"
	"math"
	"time"

	"truceline/treaty"
)

// A Delay is a station correction: how much later a wave arrives than the accord's wave speeds predict, with its sigma.
// A Sigma of 0 means that the delay is unknown.
type Delay struct {
	// How much later the wave arrives than the accord predicts.
	By time.Duration `yaml:"by"`
	// The sigma of that delay.
	Sigma time.Duration `yaml:"sigma"`
}

// Delays holds a seismic station's corrections to the arrival times of P waves (compression) and the slower S waves
// (shear). They account for the ground below the station and along the path from the monitored region. Package blast
// estimates them.
type Delays struct {
	// For the P wave.
	P Delay `yaml:"p"`
	// For the S wave.
	S Delay `yaml:"s"`
}

const (
	// maxSMinusP is the longest time between the arrivals of one blast's P wave and its slower S wave. It corresponds
	// to 250 km, the greatest distance that attribution uses.
	maxSMinusP = 30 * time.Second
	// These limit a station's correction and its sigma. If the rock carries waves 10 % more slowly than the accord
	// assumes, an S wave arrives 7 s late after 250 km. So 10 s is a generous limit.
	maxDelay, maxDelaySigma = 10 * time.Second, time.Second
)

// Correct subtracts the station's delay from the time of a wave's arrival, and keeps the recorded time in d.Originals.
// `before` is the recorded time of the channel's previous arrival, or 0 if there was none.
//
// A blast causes a fast P wave and a slower S wave, each with its own delay. The detector cannot tell them apart, so an
// arrival soon after another counts as an S wave. If noise precedes a P wave, both waves thus get the S delay. If the S
// delay is unknown, both get the P delay. These mistakes do not change the time between the two waves, from which the
// distance is computed.
func (s Delays) Correct(d *treaty.Detection, before treaty.Time) {
	by := s.P
	if s.S.Sigma > 0 && before != 0 && d.Time.Value.Sub(before) <= maxSMinusP {
		by = s.S
	}
	if by.Sigma == 0 {
		return
	}
	d.AddOriginal(treaty.Original{
		Field: "time", Value: d.Time.Value.String(),
		Datum: fmt.Sprintf("with the station's delay of %s", by.By),
	})
	d.Time.Value = d.Time.Value.Add(-by.By)
	d.Time.SigmaNs = int64(math.Ceil(math.Hypot(float64(d.Time.SigmaNs), float64(by.Sigma))))
}

// Recorded returns the time of a wave's arrival as it was recorded, before any correction by Delays.Correct.
func Recorded(d *treaty.Detection) treaty.Time {
	for _, o := range d.Originals {
		if t, err := time.Parse(time.RFC3339, o.Value); o.Field == "time" && err == nil {
			return treaty.TimeOf(t)
		}
	}
	return d.Time.Value
}

// Validate returns all errors in the delays.
func (s Delays) Validate() error {
	if s == (Delays{}) {
		return nil
	}
	var errs []error
	for _, w := range []struct {
		name string
		Delay
	}{{"p", s.P}, {"s", s.S}} {
		switch by, sigma := w.By.Abs(), w.Sigma; {
		case w.name == "s" && w.Delay == Delay{}:
		case sigma <= 0 || sigma > maxDelaySigma:
			errs = append(errs, fmt.Errorf("delays: %s: a sigma of %s: say how sure the delay is, at most %s "+
				"(truceline sensor delay)", w.name, sigma, maxDelaySigma))
		case by > maxDelay:
			errs = append(errs, fmt.Errorf("delays: %s: a delay of %s is implausible, the limit is %s: "+
				"a clock or a place is wrong", w.name, w.By, maxDelay))
		}
	}
	return errors.Join(errs...)
}
