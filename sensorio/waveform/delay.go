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
	By    time.Duration `yaml:"by"`
	Sigma time.Duration `yaml:"sigma"`
}

// Delays holds a seismic station's corrections for P and S waves. They account for the ground below the station and
// along the path from the monitored region. Package blast estimates them.
type Delays struct {
	P Delay `yaml:"p"`
	S Delay `yaml:"s"`
}

const (
	// maxSMinusP is the longest time between a P wave and its S wave. It corresponds to 250 km, the greatest distance
	// that attribution uses.
	maxSMinusP = 30 * time.Second
	// Rock that is 10 % slower than the accord assumes delays an S wave by 7 s over 250 km, so 10 s is a generous
	// limit.
	maxDelay, maxDelaySigma = 10 * time.Second, time.Second
)

// Correct subtracts the station's delay from the time of an onset's detection, and keeps the recorded time as an
// original. before is the recorded time of the channel's previous onset, or 0 if there was none.
//
// A picker cannot tell P waves from S waves, so an onset soon after another counts as an S wave. If the earlier onset
// was noise, both the P and the S wave get the S delay. If the S delay is unknown, both get the P delay. In either case
// the S-P time, which gives the distance, stays as recorded.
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

// Recorded returns the time of an onset in the recording, before any correction by Correct.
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
