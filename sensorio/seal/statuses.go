package seal

import (
	"math"
	"time"

	"truceline/treaty"
)

// statusPeriod is the interval at which all nations seal their sensors' status reports, which wait for a seal instead
// of causing one. Coverage is computed from these reports per quarter-hour. statusPeriod divides a quarter-hour evenly,
// so waiting never moves a report into the next quarter-hour.
const statusPeriod = time.Minute

// Sensors' status reports may wait for a later seal only while they fill less than a quarter of a batch. They must
// leave room for measurements, and must not reach the intake's limit on unsealed detections.
const (
	maxHeld      = treaty.MaxDetections / 4
	maxHeldBytes = treaty.MaxBatch / 4
)

// deadline returns the earliest window that must be sealed because a pending detection cannot wait longer. There must
// be at least one pending detection.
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

// holdUntil returns the latest window in which the status report x may be sealed. Normally that is the last window of
// the statusPeriod in which x arrived. It is an earlier window if x would by then be too old to count towards coverage.
func (s *Sealer) holdUntil(x *item) treaty.Window {
	length := s.cfg.Policy.Window()
	begin := x.window.End(length).Add(-length)
	periodEnd := (begin - begin%treaty.Time(statusPeriod)).Add(statusPeriod)
	late := min(x.d.Time.Value, periodEnd).Add(treaty.MaxBehind)
	return max(x.window+1, treaty.WindowOf(max(0, min(periodEnd, late)), length)) - 1
}
