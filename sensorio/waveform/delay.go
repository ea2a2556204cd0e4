package waveform

import (
	"errors"
	"fmt"
	"math"
	"time"

	"truceline/treaty"
)

// Delay is by how much later a wave comes to a station than the accord's speeds say, and how sure that is: 1 sigma. A
// Sigma of 0 means that nobody knows.
type Delay struct {
	By    time.Duration `yaml:"by"`
	Sigma time.Duration `yaml:"sigma"`
}

// Delays are a seismic station's: what the ground below it, and on the way from the region that it listens to, adds.
// Package blast finds them.
type Delays struct {
	P Delay `yaml:"p"`
	S Delay `yaml:"s"`
}

const (
	// sAfterP is how long after a P wave its S wave comes at most: at 250 km, from where attribution takes no more.
	sAfterP = 30 * time.Second
	// Rock that is slower than an accord says by a tenth holds an S wave up by 7 s on 250 km.
	maxDelay, maxDelaySigma = 10 * time.Second, time.Second
)

// Correct takes the delay out of an onset's detection, and leaves the time of the recording beside it. before is when
// the channel's onset before this one was, by the recording; 0: there was none.
//
// A picker does not know which wave it has found. An onset soon after another one counts as an S wave. Where the one
// before was chance, P and S waves both get the delay of S: the time between them, which says how far off it was, stays
// as recorded. So it does where no delay of S is known, and all get that of P.
func (s Delays) Correct(d *treaty.Detection, before treaty.Time) {
	by := s.P
	if s.S.Sigma > 0 && before != 0 && d.Time.Value.Sub(before) <= sAfterP {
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

// Recorded is when the recording has an onset, whether its time was corrected or not.
func Recorded(d *treaty.Detection) treaty.Time {
	for _, o := range d.Originals {
		if t, err := time.Parse(time.RFC3339, o.Value); o.Field == "time" && err == nil {
			return treaty.TimeOf(t)
		}
	}
	return d.Time.Value
}

// Validate reports all problems.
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
