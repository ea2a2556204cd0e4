package member

import (
	"testing"
	"time"
)

// Would catch a correction that goes unnoticed because the clock had first jumped ahead by as much, and a node that
// reopens for a leap second or a step forward.
func TestClockSteps(t *testing.T) {
	const month = 30 * 24 * time.Hour
	var steps clockSteps
	for _, c := range []struct {
		lead    time.Duration
		reopens bool
	}{{0, false}, {-time.Second, false}, {month, false}, {month, false}, {0, true}} {
		if got := steps.back(c.lead) > maxStepBack; got != c.reopens {
			t.Errorf("at a lead of %s the node reopens: %v", c.lead, got)
		}
	}
}
