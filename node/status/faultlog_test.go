package status

import (
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/sensorio"
)

func reopened(t *testing.T, l *FaultLog) *FaultLog {
	if err := l.Save(); err != nil {
		t.Fatal(err)
	}
	return OpenFaultLog(l.fs, l.dir)
}

// Would catch an alarm that a restart ends, or that neither a quiet period nor a redrive ends.
func TestFaultsOutlastARestart(t *testing.T) {
	l, s := OpenFaultLog(vfs.NewMem(), "/"), healthy()
	s.Sensors.DeadLetters, s.Sensors.RawLost, s.Sensors.Sources[0].Lost = 1, 4096, 7
	l.Observe(s)
	l, s = reopened(t, l), healthy()
	s.Silence = nil
	want := func(after float64, alarms int) {
		t.Helper()
		s.advance(after)
		s.SensorFaults = l.Observe(s)
		if all := Conditions(s, s.Now); len(all) != alarms {
			t.Errorf("want %d alarms, got %v", alarms, all)
		}
	}
	want(899, 3)
	want(1, 2)
	want(2700, 0)
	s.Sensors.DeadLetters = 2
	want(0, 1)
	l.Redriven(sensorio.Redriven{Letters: 3, Again: 2})
	want(0, 1)
	l.Redriven(sensorio.Redriven{Letters: 1, Again: 1})
	want(0, 0)
}

// Would catch a node that blames its own clock for a sensor's, or forgets that its own was wrong.
func TestClockInDoubt(t *testing.T) {
	for _, behind := range []time.Duration{-time.Hour, 0, time.Hour} {
		l, s := OpenFaultLog(vfs.NewMem(), "/"), healthy()
		for i := range s.Peers {
			s.Peers[i].ClockAhead = &behind
		}
		s.Sensors.DeadLetters, s.Network.Node.Uptime = 1, time.Second
		l.Count(&s.Sensors, s.Clock.Now) // before any peer has connected
		l.Observe(s)
		l = reopened(t, l)
		l.Observe(healthy())
		if l.ClockInDoubt(s.Clock.Now) != (behind > 0) || l.ClockInDoubt(s.Clock.Now.Add(-time.Hour)) {
			t.Errorf("%s behind: %v", behind, l.stored.Doubts)
		}
	}
}
