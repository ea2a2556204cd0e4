package sensorio

import (
	"time"

	"truceline/treaty"
)

// lateBy returns the delay from d's measurement to its arrival if that delay is too long for d to have full weight, and
// 0 otherwise. Observers' reports, satellite data, recordings, statuses and gaps are never late.
func lateBy(d *treaty.Detection, recv treaty.Time) time.Duration {
	by := recv.Sub(d.Time.Value)
	live := d.Mode != treaty.ModeReplay && d.Human == nil && d.Thermal == nil && d.Status == nil && d.Gap == nil
	if !live || by-time.Duration(2*min(d.Time.SigmaNs, int64(time.Hour))) <= treaty.MaxBehind {
		return 0
	}
	return by
}
