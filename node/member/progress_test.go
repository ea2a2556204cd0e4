package member

import (
	"testing"
	"time"
)

// Would catch an idle network that is mistaken for stalled finality, and a stall that a busy queue hides.
func TestProgress(t *testing.T) {
	noon := time.Date(2026, 5, 1, 12, 0, 0, 0, time.UTC)
	at := func(s int) time.Time { return noon.Add(time.Duration(s) * time.Second) }
	var p progress
	for _, c := range []struct {
		second       int
		final, waits bool
		since        int // -1 if no record is pending
	}{
		{0, false, false, -1},
		{1, false, true, 1},
		{9, false, true, 1},
		{10, true, true, 10}, // another record is already pending
		{11, false, true, 10},
		{12, true, false, -1},
		{80, false, false, -1},
		{81, false, true, 81},
	} {
		if c.final {
			p.advanced(at(c.second))
		}
		p.setPending(c.waits, at(c.second))
		_, since := p.read()
		if want := at(c.since); since.IsZero() != (c.since < 0) || c.since >= 0 && !since.Equal(want) {
			t.Errorf("at %d s: pending since %v, want %d", c.second, since, c.since)
		}
	}
}
