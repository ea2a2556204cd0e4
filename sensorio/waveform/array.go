package waveform

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/sensorio/internal/confidence"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// An Array is a group of channels, its elements, that acts as one sensor. Wave arrivals are detected on the first
// element. The delays between all elements give the back azimuth: the direction from which the wave came.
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
	// elementTimeout is how long a wave arrival on an array's first element waits for the data of the other elements.
	// It is measured by the data's timestamps, not by the clock.
	elementTimeout = 2 * time.Minute
	// maxSpan bounds the number of samples over which an array's elements are cross-correlated.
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

// span returns the length of the data that is cross-correlated to find the delays between the array's sensors. It is
// the interval that the detector examines around a wave's arrival, extended on each side by the longest possible delay
// (maxLag).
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

// arrayState holds an array's buffered samples, and the wave arrivals that still wait for the data of its other
// elements.
type arrayState struct {
	Array
	first   *stream // the element on which wave arrivals are detected
	traces  []trace
	pending []pendingOnset
	newest  treaty.Time
}

// A pendingOnset is a wave's arrival that the picker has found, but that is not a detection yet. In an array, it stays
// in this form until the other elements' data has arrived.
type pendingOnset struct {
	pick          picker.Pick
	sensor        picker.Sensor
	previousOnset treaty.Time // the time of the previous wave arrival on this channel, or 0

	calibration, glitches bool // the digitiser flagged the arrival's data as a calibration, or as having glitches
}

// onsetOf converts a wave's arrival to a detection, and corrects its time by the station's delays. An arrival in data
// flagged as a calibration is marked as a TEST. One in data flagged for glitches gets a lower confidence.
func (c Channel) onsetOf(w pendingOnset) treaty.Detection {
	d := w.sensor.Detection(w.pick, treaty.Hash{})
	c.Delays.Correct(&d, w.previousOnset)
	if w.calibration {
		d.Mode = max(d.Mode, treaty.ModeTest)
		d.AddOriginal(treaty.Original{Field: "mode", Value: "calibration signals present"})
	}
	if w.glitches {
		confidence.Doubt(&d)
		d.AddOriginal(treaty.Original{Field: "confidence", Value: "spikes or glitches detected"})
	}
	return d
}

// A trace holds the most recent contiguous samples of one channel of an array.
type trace struct {
	start treaty.Time
	x     []float64
}

// push appends the samples x, which start at the given time, and retains only the latest `keep` samples. After a gap in
// the data, it discards all earlier samples.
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

// window returns n consecutive samples, starting with the sample nearest to `from`, and the time of that first sample.
// It reports whether all n are buffered.
func (t *trace) window(from treaty.Time, n int, rate float64) ([]float64, treaty.Time, bool) {
	i := int(math.Round(float64(from-t.start) / 1e9 * rate))
	if i < 0 || i+n > len(t.x) {
		return nil, 0, false
	}
	return t.x[i : i+n], t.start + treaty.Time(math.Round(float64(i)/rate*1e9)), true
}

// push buffers samples of the array's channel number i.
func (l *arrayState) push(i int, at treaty.Time, x []float64) {
	l.traces[i].push(at, x, l.Picker.Rate, 4*l.samples(l.span())+l.samples(elementTimeout))
	l.newest = max(l.newest, l.traces[i].end(l.Picker.Rate))
}

// ready returns the pending wave arrivals that can now become detections, and removes them from the queue. An arrival
// is ready once all of the array's channels have delivered enough data, or once the wait has timed out. If `end` is
// true, all arrivals are ready. Where possible, a detection includes the direction from which the wave came.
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

// direction returns the direction from which a wave came (its back azimuth). It cross-correlates the samples of the
// array's channels over the interval that starts at `from`.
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
