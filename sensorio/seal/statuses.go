package seal

import (
	"math"
	"time"

	"truceline/treaty"
)

// statusPeriod divides time into periods, at whose ends all nations seal their statuses together. It divides the
// quarter-hours of coverage, so a status stays in its quarter-hour.
const statusPeriod = time.Minute

// Statuses wait only while they fill less than a quarter of a batch. They must leave room for measurements, and must
// not reach the intake's limit on unsealed detections.
const (
	maxHeld      = treaty.MaxDetections / 4
	maxHeldBytes = treaty.MaxBatch / 4
)

// deadline returns the first window that must be sealed for the pending detections, of which there is at least one.
func (s *Sealer) deadline() treaty.Window {
	first, size := treaty.Window(math.MaxUint64), 0
	for i := range s.pending {
		x := &s.pending[i]
		if x.window >= first {
			break
		}
		size += x.size
		if x.d.Status == nil || i >= maxHeld || size >= maxHeldBytes {
			return x.window
		}
		first = min(first, s.holdUntil(x))
	}
	return first
}

// holdUntil returns the last window in which a status may be sealed: the last of its period, or the last in which
// coverage does not yet count the status as late.
func (s *Sealer) holdUntil(x *item) treaty.Window {
	length := s.cfg.Policy.Window()
	begin := x.window.End(length).Add(-length)
	periodEnd := (begin - begin%treaty.Time(statusPeriod)).Add(statusPeriod)
	late := min(x.d.Time.Value, periodEnd).Add(treaty.MaxBehind)
	return max(x.window+1, treaty.WindowOf(max(0, min(periodEnd, late)), length)) - 1
}
