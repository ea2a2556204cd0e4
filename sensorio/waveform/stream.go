package waveform

import (
	"math"

	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// A stream is the processing state of one channel during one period of unchanged metadata (an epoch).
type stream struct {
	Channel
	// `lane` is the key under which this stream's miniSEED records wait to be acknowledged. It is the channel's ID or,
	// in an array of sensors, the ID of the array's first channel.
	lane     miniseed.SourceID
	picker   *picker.Picker // detects wave arrivals; in an array, nil for all elements but the first
	evidence *evidence      // shared by the elements of an array
	dead     deadRun
	end      treaty.Time // the end time of the latest record, or 0
	clock    clock
	// statusPeriod limits routine OK statuses to one in each fixed interval of time. It is the number of the interval
	// in which the last such status was sent.
	statusPeriod treaty.Time
	onset        treaty.Time // the uncorrected time of the latest wave arrival, or 0
	// calibrationEnd and glitchesEnd are the end times of the latest miniSEED records flagged as a calibration and as
	// having glitches. They must be remembered, because a wave arrival in such a record may be detected only when a
	// later record is processed.
	calibrationEnd, glitchesEnd treaty.Time

	array *arrayState // nil if the channel is not part of an array
	index int         // the channel's index among the array's elements
}

// evidence holds a stream's most recent miniSEED records, which are stored with each detection.
type evidence struct {
	recent []evidenceRecord
	size   int // the total size of `recent`, in bytes
}

type evidenceRecord struct {
	record []byte
	end    treaty.Time
}

// A deadRun is a run of unusable samples: constant, or not finite.
type deadRun struct {
	from treaty.Time
	lost int
}

// begin creates fresh streams and pickers (detectors of wave arrivals) for all channels and arrays.
func (s *Source) begin() error {
	if s.until == nil {
		s.until = map[miniseed.SourceID]treaty.Time{}
	}
	for id := range s.streams {
		s.until[id] = s.lastEnd(id)
	}
	s.streams, s.arrays = map[miniseed.SourceID][]*stream{}, nil
	for id := range s.cfg.Channels {
		for _, ch := range s.cfg.all(id) {
			p, err := picker.New(ch.Picker)
			if err != nil {
				return err
			}
			s.streams[id] = append(s.streams[id], &stream{Channel: ch, lane: id, picker: p, evidence: &evidence{}})
		}
	}
	for _, a := range s.cfg.Arrays {
		l, shared := &arrayState{Array: a, traces: make([]trace, len(a.Elements))}, &evidence{}
		p, err := picker.New(a.Picker)
		if err != nil {
			return err
		}
		for i, e := range a.Elements {
			st := &stream{Channel: a.Channel, lane: a.Elements[0].ID, evidence: shared, array: l, index: i}
			if i == 0 {
				st.picker, l.first = p, st
			}
			s.streams[e.ID] = append(s.streams[e.ID], st)
		}
		s.arrays = append(s.arrays, l)
	}
	s.indexReporters()
	return nil
}

// lastEnd returns the end time of a channel's latest record, from this connection or else from an earlier one.
func (s *Source) lastEnd(id miniseed.SourceID) (end treaty.Time) {
	for _, st := range s.streams[id] {
		end = max(end, st.end)
	}
	if end == 0 {
		return s.until[id]
	}
	return end
}

// lookback returns the duration of earlier data that the stream needs. A detector that restarts that far back finds the
// same wave arrivals at the same times.
func (st *stream) lookback() treaty.Time {
	d := st.Picker.Long + st.Picker.Before + st.Picker.After + st.Picker.Dead
	if st.Delays.S.Sigma > 0 {
		d += maxSMinusP
	}
	if st.array != nil {
		d += st.array.span()
	}
	return treaty.Time(d)
}

// keep adds a miniSEED record to the evidence. It drops the records that end before `from`, and then the oldest ones
// until the total size is at most maxEvidence bytes.
func (e *evidence) keep(k evidenceRecord, from treaty.Time) {
	e.recent, e.size = append(e.recent, k), e.size+len(k.record)
	for len(e.recent) > 1 && (e.recent[0].end < from || e.size > maxEvidence) {
		e.size -= len(e.recent[0].record)
		e.recent = e.recent[1:]
	}
}

// gaps returns the gaps that a miniSEED record reveals: missing samples before the record, and the start or end of a
// run of unusable samples. The records within such a run yield no further gaps.
func (st *stream) gaps(rec miniseed.Record, joint picker.Joint) (out []treaty.Gap) {
	add := func(begin, end treaty.Time, lost int, cause string) {
		out = append(out, treaty.Gap{Begin: begin, End: end, Lost: uint64(lost), Cause: cause})
	}
	if joint.Gap > 0 {
		add(rec.Start-treaty.Time(joint.Gap), rec.Start, int(math.Round(joint.Gap.Seconds()*st.Picker.Rate)),
			"samples are missing")
	}
	lost := joint.Flat + joint.Bad
	switch was := st.dead; {
	case lost > 0 && was.lost == 0:
		st.dead = deadRun{rec.Start, lost}
		add(rec.Start, rec.Next(), lost, "samples stand still, or are no numbers")
	case lost > 0:
		st.dead.lost += lost
	case was.lost > 0:
		st.dead = deadRun{}
		add(was.from, rec.Start, was.lost, "samples stood still, or were no numbers")
	}
	return out
}
