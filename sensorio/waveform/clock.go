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

// clock is the state of a digitiser's clock, as inferred from the headers of a channel's miniSEED records.
type clock struct {
	state       string // "" while unknown
	sawLockFlag bool   // an earlier record had the flag ClockLocked, so a record without it means a lost lock
}

// next returns the clock's state after a miniSEED record with header h. Many digitisers never set the flag for a locked
// clock, so the timing quality is used too. That percentage is vendor-specific, so only its extremes count: 100 means
// locked, and below 50 means not locked.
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

// indexReporters decides which channel reports each sensor's status. For each sensor it lists the channels on which
// wave arrivals are detected, sorted by name. At any time, only the first listed channel that is valid then reports.
//
// Only one may report because a digitiser's channels share its clock, but show a change of that clock's state at
// different times. Their statuses would therefore conflict.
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
