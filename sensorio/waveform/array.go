package waveform

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/sensorio/internal/belief"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// Array is several channels that hear as one sensor: the first is picked, and where the wave came from is found with
// all.
type Array struct {
	// Channel is the array's: its sensor stands at the first element.
	Channel
	Elements []Element
}

// Element is one channel of an array and where it stands.
type Element struct {
	ID miniseed.SourceID
	picker.Element
}

const (
	// slowest is the lowest speed along the ground that a wave may have, m/s: sound in the coldest air against a storm.
	// What seems slower is wind.
	slowest = 220
	// patience is how long an onset waits for the records of the other elements, by the array's own time.
	patience = 2 * time.Minute
	// maxSpan is the longest window that is correlated, samples.
	maxSpan = 1 << 14
)

// lag is how long a wave takes over the array at most.
func (a Array) lag() time.Duration {
	far := 0.0
	for _, e := range a.Elements {
		for _, f := range a.Elements {
			far = max(far, math.Hypot(e.East-f.East, e.North-f.North))
		}
	}
	return time.Duration(far / slowest * 1e9)
}

// span is the window that is correlated: the onset's, and the lag on both sides.
func (a Array) span() time.Duration { return a.Picker.Before + a.Picker.After + 2*a.lag() }

// samples is d in samples.
func (a Array) samples(d time.Duration) int { return int(math.Ceil(d.Seconds() * a.Picker.Rate)) }

// Validate reports all problems.
func (a Array) Validate() error {
	errs := []error{a.Channel.Validate()}
	if n := len(a.Elements); n < 3 || n > 64 {
		errs = append(errs, fmt.Errorf("an array of %d elements, must be 3 to 64", n))
	}
	for i, e := range a.Elements {
		if slices.ContainsFunc(a.Elements[:i], func(f Element) bool {
			return f.ID == e.ID
		}) || !(math.Hypot(e.East, e.North) <= 1e6) {
			errs = append(errs, fmt.Errorf("element %s is listed twice, or stands %v m away", e.ID,
				math.Hypot(e.East, e.North)))
		}
	}
	if len(errs) == 1 && errs[0] == nil && a.samples(a.span()) > maxSpan {
		errs = append(errs, fmt.Errorf("a wave takes up to %s over the array, too long to correlate at %v Hz: at most %d samples", a.lag(), a.Picker.Rate, maxSpan))
	}
	return errors.Join(errs...)
}

// listening is an array at work.
type listening struct {
	Array
	first  *stream // the element that is picked
	traces []trace
	wait   []waiting
	newest treaty.Time
}

// waiting is an onset, of an array at its first element.
type waiting struct {
	pick   picker.Pick
	sensor picker.Sensor
	before treaty.Time // the onset before it

	calibration, glitches bool // the flags of its records
}

// onsetOf is an onset as the channel reports it.
func (c Channel) onsetOf(w waiting) treaty.Detection {
	d := w.sensor.Detection(w.pick, treaty.Hash{})
	c.Delays.Correct(&d, w.before)
	if w.calibration {
		d.Mode = max(d.Mode, treaty.ModeTest)
		d.AddOriginal(treaty.Original{Field: "mode", Value: "calibration signals present"})
	}
	if w.glitches {
		belief.Doubt(&d)
		d.AddOriginal(treaty.Original{Field: "confidence", Value: "spikes or glitches detected"})
	}
	return d
}

// trace is the last samples of an element, without gaps.
type trace struct {
	start treaty.Time
	x     []float64
}

// push appends samples and forgets all but the last keep.
func (t *trace) push(at treaty.Time, x []float64, rate float64, keep int) {
	next := t.start + treaty.Time(math.Round(float64(len(t.x))/rate*1e9))
	if off := float64(at-next) / 1e9 * rate; len(t.x) == 0 || off > 0.5 || off < -0.5-float64(len(x)) {
		t.start, t.x = at, t.x[:0]
	} else if off < -0.5 {
		return // sent again
	}
	t.x = append(t.x, x...)
	if drop := len(t.x) - keep; drop > 0 {
		t.x = append(t.x[:0], t.x[drop:]...)
		t.start += treaty.Time(math.Round(float64(drop) / rate * 1e9))
	}
}

// end is the time behind the last sample.
func (t *trace) end(rate float64) treaty.Time {
	return t.start + treaty.Time(math.Round(float64(len(t.x))/rate*1e9))
}

// window is n samples from a time on, and when the first of them was taken.
func (t *trace) window(from treaty.Time, n int, rate float64) ([]float64, treaty.Time, bool) {
	i := int(math.Round(float64(from-t.start) / 1e9 * rate))
	if i < 0 || i+n > len(t.x) {
		return nil, 0, false
	}
	return t.x[i : i+n], t.start + treaty.Time(math.Round(float64(i)/rate*1e9)), true
}

// hear takes samples of element i.
func (l *listening) hear(i int, at treaty.Time, x []float64) {
	l.traces[i].push(at, x, l.Picker.Rate, 4*l.samples(l.span())+l.samples(patience))
	l.newest = max(l.newest, l.traces[i].end(l.Picker.Rate))
}

// ready takes the onsets out of wait whose windows all elements have passed, or that have waited long enough; at the
// end all.
func (l *listening) ready(end bool) (out []treaty.Detection) {
	rest := l.wait[:0]
	for _, w := range l.wait {
		from := w.pick.Time - treaty.Time(l.Picker.Before+l.lag())
		to := from + treaty.Time(l.span())
		complete := !slices.ContainsFunc(l.traces, func(t trace) bool { return t.end(l.Picker.Rate) <= to })
		if !end && !complete && l.newest < to+treaty.Time(patience) {
			rest = append(rest, w)
			continue
		}
		d := l.onsetOf(w)
		if angle, err := l.direction(from); err == nil {
			d.Arrival.BackAzimuth = angle
		}
		out = append(out, d)
	}
	l.wait = rest
	return out
}

// direction is where the wave in the window came from.
func (l *listening) direction(from treaty.Time) (*treaty.Angle, error) {
	rate, n := l.Picker.Rate, l.samples(l.span())
	var waves [][]float64
	var offsets []float64
	var at []picker.Element
	for i, t := range l.traces {
		x, start, ok := t.window(from, n, rate)
		if !ok {
			continue // an element that is down; the others may do
		}
		waves, offsets, at = append(waves, l.Picker.Band(x)), append(offsets, float64(start-from)/1e9),
			append(at, l.Elements[i].Element)
	}
	delays, err := picker.Delays(waves, rate, min(l.samples(l.lag())+2, n/2))
	if err != nil {
		return nil, err
	}
	for i := range delays {
		delays[i].Seconds += offsets[i]
	}
	d, err := picker.PlaneWave(at, delays)
	if err != nil {
		return nil, err
	}
	if d.TraceVelocity < slowest {
		return nil, fmt.Errorf("%w: %.0f m/s along the ground is not a wave's speed", picker.ErrNoDirection,
			d.TraceVelocity)
	}
	return &treaty.Angle{
		Urad:      int64(math.Round(d.BackAzimuth * 1e6)),
		SigmaUrad: max(1, int64(math.Ceil(d.Sigma*1e6))),
	}, nil
}
