package cot

import (
	"math"
	"time"

	"truceline/treaty"
)

// manualSigmaMm is the default sigma of a position that a person has marked on a map.
const manualSigmaMm = 100_000

// maxMarkerAge is the longest time between placing a map marker and sending it. For an older marker, the time of the
// observation is too uncertain to use.
const maxMarkerAge = 24 * time.Hour

// humanEntered reports whether a person, not a machine, created the event.
func humanEntered(e *Event) bool { return e.howIs("h") }

// widenToProductionTime widens the time t of a map marker to cover the interval from when a person placed the marker,
// given as the text made, until t. The Android client ATAK resends a marker with a new start time each time, so the
// observation may lie anywhere in that interval.
//
// The result is false if the interval exceeds maxMarkerAge. A production time that is invalid or after t is ignored.
func widenToProductionTime(t *treaty.TimeQuantity, made string) bool {
	var from treaty.Time
	if from.UnmarshalText([]byte(made)) != nil || from > t.Value {
		return true
	}
	width := t.Value.Sub(from)
	t.Value = from.Add(width / 2)
	t.SigmaNs = int64(math.Hypot(float64(t.SigmaNs), float64(width)/math.Sqrt(12))) // sigma of a uniform distribution
	return width <= maxMarkerAge
}
