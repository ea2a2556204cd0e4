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

// widenToProductionTime widens the uncertainty of a map marker's time t. The Android client ATAK gives a marker a new
// start time whenever it resends the marker. So the observation may lie anywhere between t and `made`, the time at
// which a person placed the marker. The function moves t to the middle of that interval, and raises its sigma to match.
//
// The result is false if the interval exceeds maxMarkerAge. If `made` is invalid or after t, t is unchanged.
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
