package sensorio

import (
	"time"

	"truceline/treaty"
)

// lateBy returns the delay from d's measurement to its arrival, if the delay is so long that d has reduced weight as
// evidence. Otherwise it returns 0. Observers' reports, satellite data, replayed recordings, status reports and reports
// of lost input (gaps) never count as late.
func lateBy(d *treaty.Detection, recv treaty.Time) time.Duration {
	by := recv.Sub(d.Time.Value)
	live := d.Mode != treaty.ModeReplay && d.Human == nil && d.Thermal == nil && d.Status == nil && d.Gap == nil
	if !live || by-time.Duration(2*min(d.Time.SigmaNs, int64(time.Hour))) <= treaty.MaxBehind {
		return 0
	}
	return by
}
