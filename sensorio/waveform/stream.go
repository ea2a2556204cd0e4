package waveform

import (
	"math"

	"truceline/sensorio/miniseed"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// stream is one channel at work.
type stream struct {
	Channel
	lane     miniseed.SourceID // whose records wait for its onsets: its own, or that of its array's first element
	picker   *picker.Picker    // nil for the further elements of an array
	evidence *evidence         // which the elements of an array share
	dead     dead
	end      treaty.Time // of the latest record; 0: none has come
	clock    clock
	said     treaty.Time // the turn in which it last said that it works
	onset    treaty.Time // the latest, by the recording; 0: none
	// The ends of the latest records with these flags. A later record may complete an onset that lies in them.
	calibrationEnd, glitchesEnd treaty.Time

	array *listening // nil for a channel by itself
	index int        // in the array
}

// evidence is the last records of a stream.
type evidence struct {
	recent []kept
	size   int // bytes
}

type kept struct {
	record []byte
	end    treaty.Time
}

// dead is a run of samples that say nothing.
type dead struct {
	from treaty.Time
	lost int
}

// begin makes all streams again.
func (s *Source) begin() error {
	if s.until == nil {
		s.until = map[miniseed.SourceID]treaty.Time{}
	}
	for id := range s.streams {
		s.until[id] = s.before(id)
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
		l, shared := &listening{Array: a, traces: make([]trace, len(a.Elements))}, &evidence{}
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
	s.speakers()
	return nil
}

// before is where the records of a channel ended that have come so far, in this connection or else before it.
func (s *Source) before(id miniseed.SourceID) (end treaty.Time) {
	for _, st := range s.streams[id] {
		end = max(end, st.end)
	}
	if end == 0 {
		return s.until[id]
	}
	return end
}

// look is how far back a stream looks: a picker that begins again there finds the same onsets, at the same times.
func (st *stream) look() treaty.Time {
	d := st.Picker.Long + st.Picker.Before + st.Picker.After + st.Picker.Dead
	if st.Delays.S.Sigma > 0 {
		d += sAfterP
	}
	if st.array != nil {
		d += st.array.span()
	}
	return treaty.Time(d)
}

// keep holds on to the records that a detection may need as evidence: those that end after from.
func (e *evidence) keep(k kept, from treaty.Time) {
	e.recent, e.size = append(e.recent, k), e.size+len(k.record)
	for len(e.recent) > 1 && (e.recent[0].end < from || e.size > maxEvidence) {
		e.size -= len(e.recent[0].record)
		e.recent = e.recent[1:]
	}
}

// gaps are those that a record showed: what is missing before it, and a sensor's death and return, once each and not
// with every record in between.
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
		st.dead = dead{rec.Start, lost}
		add(rec.Start, rec.Next(), lost, "samples stand still, or are no numbers")
	case lost > 0:
		st.dead.lost += lost
	case was.lost > 0:
		st.dead = dead{}
		add(was.from, rec.Start, was.lost, "samples stood still, or were no numbers")
	}
	return out
}
