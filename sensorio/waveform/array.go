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

// An Array is a group of channels that acts as one sensor. Onsets are picked on the first element, and all elements
// together give the back azimuth.
type Array struct {
	// Channel describes the array as a whole. Its sensor's position is that of the first element.
	Channel
	Elements []Element
}

// An Element is one channel of an array, with its position relative to the first.
type Element struct {
	ID miniseed.SourceID
	picker.Element
}

const (
	// minTraceVelocityMps is the lowest plausible speed of a wave along the ground: sound in the coldest air against a
	// storm. A slower signal is wind noise.
	minTraceVelocityMps = 220
	// elementTimeout is how long an onset waits for the records of the other elements, measured in record time.
	elementTimeout = 2 * time.Minute
	// maxSpan bounds the correlation window, in samples.
	maxSpan = 1 << 14
)

// maxLag returns the longest time that a wave can take to cross the array.
func (a Array) maxLag() time.Duration {
	far := 0.0
	for _, e := range a.Elements {
		for _, f := range a.Elements {
			far = max(far, math.Hypot(e.East-f.East, e.North-f.North))
		}
	}
	return time.Duration(far / minTraceVelocityMps * 1e9)
}

// span returns the length of the correlation window: the picker's window, plus maxLag on each side.
func (a Array) span() time.Duration { return a.Picker.Before + a.Picker.After + 2*a.maxLag() }

// samples converts d to a number of samples, rounded up.
func (a Array) samples(d time.Duration) int { return int(math.Ceil(d.Seconds() * a.Picker.Rate)) }

// Validate returns all errors in the array's configuration.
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
		errs = append(errs, fmt.Errorf(
			"a wave takes up to %s over the array, too long to correlate at %v Hz: at most %d samples",
			a.maxLag(), a.Picker.Rate, maxSpan))
	}
	return errors.Join(errs...)
}

// arrayState holds an array's buffered samples and pending onsets.
type arrayState struct {
	Array
	first   *stream // the element on which onsets are picked
	traces  []trace
	pending []pendingOnset
	newest  treaty.Time
}

// A pendingOnset is a pick that is not yet a detection. An array's onsets wait in this form for the other elements.
type pendingOnset struct {
	pick          picker.Pick
	sensor        picker.Sensor
	previousOnset treaty.Time // the time of the channel's previous onset, or 0

	calibration, glitches bool // the onset lies in a record with that flag
}

// onsetOf converts a pick to a detection. It applies the station's delays and the flags of the pick's records.
func (c Channel) onsetOf(w pendingOnset) treaty.Detection {
	d := w.sensor.Detection(w.pick, treaty.Hash{})
	c.Delays.Correct(&d, w.previousOnset)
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

// A trace holds the most recent contiguous samples of an element.
type trace struct {
	start treaty.Time
	x     []float64
}

// push appends the samples x, which start at the time at, and retains only the last keep samples. A gap restarts the
// trace.
func (t *trace) push(at treaty.Time, x []float64, rate float64, keep int) {
	next := t.start + treaty.Time(math.Round(float64(len(t.x))/rate*1e9))
	if off := float64(at-next) / 1e9 * rate; len(t.x) == 0 || off > 0.5 || off < -0.5-float64(len(x)) {
		t.start, t.x = at, t.x[:0]
	} else if off < -0.5 {
		return // the record is a duplicate
	}
	t.x = append(t.x, x...)
	if drop := len(t.x) - keep; drop > 0 {
		t.x = append(t.x[:0], t.x[drop:]...)
		t.start += treaty.Time(math.Round(float64(drop) / rate * 1e9))
	}
}

// end returns the time just after the last sample.
func (t *trace) end(rate float64) treaty.Time {
	return t.start + treaty.Time(math.Round(float64(len(t.x))/rate*1e9))
}

// window returns n samples starting at the one nearest to from, and that sample's time. It reports whether all are
// buffered.
func (t *trace) window(from treaty.Time, n int, rate float64) ([]float64, treaty.Time, bool) {
	i := int(math.Round(float64(from-t.start) / 1e9 * rate))
	if i < 0 || i+n > len(t.x) {
		return nil, 0, false
	}
	return t.x[i : i+n], t.start + treaty.Time(math.Round(float64(i)/rate*1e9)), true
}

// push buffers samples of element i.
func (l *arrayState) push(i int, at treaty.Time, x []float64) {
	l.traces[i].push(at, x, l.Picker.Rate, 4*l.samples(l.span())+l.samples(elementTimeout))
	l.newest = max(l.newest, l.traces[i].end(l.Picker.Rate))
}

// ready removes and returns the pending onsets whose windows are complete on all elements, or that have timed out. It
// adds a back azimuth where it can. If end is true, it returns all pending onsets.
func (l *arrayState) ready(end bool) (out []treaty.Detection) {
	rest := l.pending[:0]
	for _, w := range l.pending {
		from := w.pick.Time - treaty.Time(l.Picker.Before+l.maxLag())
		to := from + treaty.Time(l.span())
		complete := !slices.ContainsFunc(l.traces, func(t trace) bool { return t.end(l.Picker.Rate) <= to })
		if !end && !complete && l.newest < to+treaty.Time(elementTimeout) {
			rest = append(rest, w)
			continue
		}
		d := l.onsetOf(w)
		if angle, err := l.direction(from); err == nil {
			d.Arrival.BackAzimuth = angle
		}
		out = append(out, d)
	}
	l.pending = rest
	return out
}

// direction returns the back azimuth of the wave in the correlation window that starts at from.
func (l *arrayState) direction(from treaty.Time) (*treaty.Angle, error) {
	rate, n := l.Picker.Rate, l.samples(l.span())
	var waves [][]float64
	var offsets []float64
	var at []picker.Element
	for i, t := range l.traces {
		x, start, ok := t.window(from, n, rate)
		if !ok {
			continue // this element has no data, but the others may suffice
		}
		waves, offsets, at = append(waves, l.Picker.Band(x)), append(offsets, float64(start-from)/1e9),
			append(at, l.Elements[i].Element)
	}
	delays, err := picker.Delays(waves, rate, min(l.samples(l.maxLag())+2, n/2))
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
	if d.TraceVelocity < minTraceVelocityMps {
		return nil, fmt.Errorf("%w: %.0f m/s along the ground is not a wave's speed", picker.ErrNoDirection,
			d.TraceVelocity)
	}
	return &treaty.Angle{
		Urad:      int64(math.Round(d.BackAzimuth * 1e6)),
		SigmaUrad: max(1, int64(math.Ceil(d.Sigma*1e6))),
	}, nil
}
