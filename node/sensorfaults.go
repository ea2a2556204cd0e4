package node

import (
	"log/slog"

	"truceline/node/status"
	"truceline/sensorio"
	"truceline/treaty"
)

// sensorFaults feeds the log of faults with the intake's counts.
type sensorFaults struct {
	*status.FaultLog
	stats func() sensorio.Stats
	now   func() treaty.Time
	log   *slog.Logger
}

// save stores the latest faults when the node opens or closes. A full disk must prevent neither.
func (f *sensorFaults) save() {
	f.Count(new(f.stats()), f.now())
	if err := f.Save(); err != nil {
		f.log.Warn("alarms about sensor messages may not survive a restart", slog.Any("error", err))
	}
}

// redriven tells the log of faults about a redrive, after the rejections that came before it.
func (f *sensorFaults) redriven(done sensorio.Redriven) {
	f.Count(new(f.stats()), f.now())
	f.Redriven(done)
}
