package waveform

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// The values of treaty.SensorStatus.Clock.
const (
	locked   = "LOCKED"
	holdover = "HOLDOVER"
	unlocked = "UNLOCKED"
)

// clock is the state of a digitiser's clock, as inferred from a channel's records.
type clock struct {
	state       string // "" while unknown
	sawLockFlag bool   // a record has set ClockLocked, so the flag's absence is meaningful
}

// next returns the clock's state after a record with header h. Many digitisers never set the lock flag, and the timing
// quality is vendor-specific. So only its extremes are used: 100 means locked, and below 50 means not locked.
func (c *clock) next(h *miniseed.Header) string {
	c.sawLockFlag = c.sawLockFlag || h.ClockLocked
	switch q := h.TimingQuality; {
	case h.TimeQuestionable:
		return unlocked
	case h.ClockLocked:
		return locked
	case c.sawLockFlag, c.state != "" && q != miniseed.NoQuality && q < 50:
		return holdover
	case q == 100, c.state == unlocked:
		return locked
	}
	return c.state
}

// updateClock updates the clock's state from a record. If the state has changed, it returns a status detection and
// true.
func (st *stream) updateClock(rec *miniseed.Record, sensor *picker.Sensor) (d treaty.Detection, changed bool) {
	was := st.clock.state
	if st.clock.state = st.clock.next(&rec.Header); st.clock.state == was {
		return d, false
	}
	d = sensor.Detection(picker.Pick{Time: rec.Start}, treaty.Hash{})
	d.NativeID, d.Class, d.Arrival = fmt.Sprintf("clock-%s-%d", st.clock.state, rec.Start), treaty.ClassOther, nil
	d.Status = &treaty.SensorStatus{System: "OK", Clock: st.clock.state, ClockNs: sensor.ClockSigma.Nanoseconds()}
	if st.clock.state != locked {
		d.Status.System = "WARNING"
	}
	return d, true
}

// indexReporters lists each sensor's picked streams, sorted by channel name. Only the first valid one reports the
// sensor's status: the channels of a digitiser share its clock, but their records show a change at different times.
func (s *Source) indexReporters() {
	s.reporters = map[treaty.SensorID][]*stream{}
	for _, all := range s.streams {
		for _, st := range all {
			if st.picker != nil {
				s.reporters[st.Sensor.ID] = append(s.reporters[st.Sensor.ID], st)
			}
		}
	}
	for _, all := range s.reporters {
		slices.SortFunc(all, func(a, b *stream) int { return cmp.Compare(a.lane.String(), b.lane.String()) })
	}
}

func (s *Source) reportsStatus(st *stream, at treaty.Time) bool {
	for _, first := range s.reporters[st.Sensor.ID] {
		if first.validAt(at) {
			return first == st
		}
	}
	return false
}
