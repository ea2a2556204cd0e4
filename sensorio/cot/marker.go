package cot

import (
	"math"
	"time"

	"truceline/treaty"
)

// handSigmaMm is the 1 sigma of a place that somebody has set on a map.
const handSigmaMm = 100_000

// maxAge is how long after a marker was set it may be sent and still say when something was there.
const maxAge = 24 * time.Hour

// byHand reports whether a person has written the event.
func byHand(e *Event) bool { return e.made("h") }

// between takes what a marker reports for true at some time between its making and its sending: ATAK sends markers
// again and again, each time with a new start. It says whether that is a time at all; a making that is not a time, or is
// later, says nothing.
func between(t *treaty.TimeQuantity, made string) bool {
	var from treaty.Time
	if from.UnmarshalText([]byte(made)) != nil || from > t.Value {
		return true
	}
	width := t.Value.Sub(from)
	t.Value = from.Add(width / 2)
	t.SigmaNs = int64(math.Hypot(float64(t.SigmaNs), float64(width)/math.Sqrt(12))) // a uniform distribution
	return width <= maxAge
}
