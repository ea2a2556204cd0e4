package waveform

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/picker"
	"truceline/treaty"
)

// Channel is how one channel is heard.
type Channel struct {
	Sensor picker.Sensor
	Picker picker.Config
	// Questionable is the clock's sigma while records say that their time is questionable; 0: a second.
	Questionable time.Duration
	// Delays are taken out of the times of its onsets.
	Delays Delays
	// Height is what the height in Sensor.Pose was converted from, where it was.
	Height treaty.Original
	// From and Until bound the records of which this is so, by their beginning; 0 is open.
	From, Until treaty.Time
}

func (c Channel) holds(at treaty.Time) bool { return at >= c.From && (c.Until == 0 || at < c.Until) }

// meets reports whether there is a time of which both are so.
func (c Channel) meets(d Channel) bool {
	return (c.Until == 0 || d.From < c.Until) && (d.Until == 0 || c.From < d.Until)
}

// Config is a Source's.
type Config struct {
	// Records is where the miniSEED records come from.
	Records sensorio.Source
	// Channels are those that are listened to by themselves.
	Channels map[miniseed.SourceID]Channel
	// Moved are what Channels were at other times, for those whose sensor was moved or exchanged.
	Moved map[miniseed.SourceID][]Channel
	// Arrays are listened to as one sensor each. One whose elements were moved is there once for each shape, with its
	// time.
	Arrays []Array
	// Problems are the parts of the inventory that cannot be used.
	Problems []error
}

// all are a channel at all times.
func (c Config) all(id miniseed.SourceID) []Channel {
	return append([]Channel{c.Channels[id]}, c.Moved[id]...)
}

// Hears fills in how far each sensor hears a howitzer.
func (c *Config) Hears(reach func(treaty.SensorID) int64) {
	for id, ch := range c.Channels {
		ch.Sensor.HearsM = reach(ch.Sensor.ID)
		c.Channels[id] = ch
	}
	for _, all := range c.Moved {
		for i := range all {
			all[i].Sensor.HearsM = reach(all[i].Sensor.ID)
		}
	}
	for i := range c.Arrays {
		c.Arrays[i].Sensor.HearsM = reach(c.Arrays[i].Sensor.ID)
	}
}

// Validate reports all problems.
func (c Config) Validate() error {
	var errs []error
	if c.Records == nil || len(c.Channels)+len(c.Arrays) == 0 {
		errs = append(errs, errors.New("waveform: no source of records, or no channels"))
	}
	used := map[miniseed.SourceID][]Channel{}
	use := func(id miniseed.SourceID, c Channel) bool {
		free := !slices.ContainsFunc(used[id], c.meets)
		used[id] = append(used[id], c)
		return free
	}
	for id := range c.Channels {
		for _, ch := range c.all(id) {
			if err := ch.Validate(); err != nil {
				errs = append(errs, fmt.Errorf("waveform: channel %s: %w", id, err))
			}
			if !use(id, ch) {
				errs = append(errs, fmt.Errorf("waveform: channel %s stands at two places at %s", id, ch.From))
			}
		}
	}
	for _, a := range c.Arrays {
		if err := a.Validate(); err != nil {
			errs = append(errs, fmt.Errorf("waveform: array %q: %w", a.Sensor.ID, err))
		}
		for _, e := range a.Elements {
			if !use(e.ID, a.Channel) {
				errs = append(errs, fmt.Errorf("waveform: array %q: channel %s belongs to something else already",
					a.Sensor.ID, e.ID))
			}
		}
	}
	return errors.Join(errs...)
}

// Validate reports all problems.
func (c Channel) Validate() error {
	errs := []error{c.Sensor.Validate(), c.Picker.Validate(), c.Delays.Validate()}
	if c.Questionable < 0 || c.Questionable > time.Hour {
		errs = append(errs, fmt.Errorf("a clock's sigma of %s", c.Questionable))
	}
	return errors.Join(errs...)
}

// Source is a sensorio.Source of onsets.
type Source struct {
	cfg     Config
	streams map[miniseed.SourceID][]*stream // one for each epoch
	voices  map[treaty.SensorID][]*stream   // those that may speak for a sensor's clock, the first that holds does
	arrays  []*listening
	samples miniseed.Samples
	floats  []float64
	out     []found // not yet read
	opened  int     // onsets and gaps that were found with the record at hand
	ended   bool    // the source of records has
	// until is where each channel's records ended before this connection: what the server no longer had is missing
	// behind it.
	until map[miniseed.SourceID]treaty.Time

	held hold
}

// found is a message, and the lane that waits for it.
type found struct {
	raw  sensorio.Raw
	lane miniseed.SourceID
}

// New is a source; it does not connect yet.
func New(cfg Config) (*Source, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Source{cfg: cfg}, nil
}

// Connect connects the source of records. All pickers begin again: what they need comes again.
func (s *Source) Connect(ctx context.Context) error {
	if s.ended {
		return sensorio.ErrEnd
	}
	s.held.restart(ctx)
	s.out = nil
	if err := s.begin(); err != nil {
		return err
	}
	return s.cfg.Records.Connect(ctx)
}

// Close closes the source of records.
func (s *Source) Close() error { return s.cfg.Records.Close() }

// Read is the next onset, gap, or record that nobody listens to.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	for {
		if err := s.held.failed(); err != nil {
			return sensorio.Raw{}, nil, fmt.Errorf("%w: %w", sensorio.ErrNotConnected, err)
		}
		if len(s.out) > 0 {
			f := s.out[0]
			s.out = s.out[1:]
			return f.raw, s.held.hand(f.lane), nil
		}
		if s.ended {
			return sensorio.Raw{}, nil, sensorio.ErrEnd
		}
		raw, ack, err := s.cfg.Records.Read(ctx)
		if errors.Is(err, sensorio.ErrEnd) {
			s.end()
			continue
		}
		if err != nil {
			return sensorio.Raw{}, nil, err
		}
		rec, st := s.parse(raw.Bytes)
		if st == nil {
			return raw, ack, nil // the decoder says what is wrong with it
		}
		s.opened = 0
		s.pick(st, rec, raw)
		if err := s.held.add(ctx, st.lane, rec.Next(), st.look(), s.opened, ack); err != nil {
			return sensorio.Raw{}, nil, err
		}
	}
}

// end tells what still waits for records that will not come.
func (s *Source) end() {
	s.ended = true
	for _, l := range s.arrays {
		for _, d := range l.ready(true) {
			s.say(l.first, d, sensorio.Raw{})
		}
	}
}

// rateOff is how far a record's rate may be from the picker's: digitisers drift by millionths.
const rateOff = 1e-4

// parse reads a record and finds its stream, nil for none.
func (s *Source) parse(b []byte) (miniseed.Record, *stream) {
	rec, err := miniseed.Parse(b)
	if err != nil || rec.Length != len(b) || rec.Decode(&s.samples) != nil {
		return rec, nil
	}
	for _, st := range s.streams[rec.Source] {
		if st.holds(rec.Start) && math.Abs(rec.Rate/st.Picker.Rate-1) <= rateOff {
			return rec, st
		}
	}
	return rec, nil
}

// pick lets a record be heard, and puts what is found into out.
func (s *Source) pick(st *stream, rec miniseed.Record, raw sensorio.Raw) {
	st.evidence.keep(kept{raw.Bytes, rec.Next()}, rec.Start-st.look())
	sensor := st.Sensor
	if rec.TimeQuestionable {
		sensor.ClockSigma, sensor.TimeSource = max(sensor.ClockSigma, st.Questionable), treaty.TimeUnknown
		if st.Questionable == 0 {
			sensor.ClockSigma = max(sensor.ClockSigma, time.Second)
		}
	}
	if d, changed := st.clocked(&rec, &sensor); changed && s.speaks(st, rec.Start) {
		s.opened++
		s.say(st, d, raw)
	}
	if rec.Calibration {
		st.calibrationEnd = rec.Next()
	}
	if rec.Glitches {
		st.glitchesEnd = rec.Next()
	}
	s.floats = s.samples.AppendFloats(s.floats[:0])
	if st.picker != nil {
		joint := st.picker.Push(rec.Start, s.floats, func(k picker.Pick) {
			s.opened++
			w := waiting{k, sensor, st.onset, k.Time < st.calibrationEnd, k.Time < st.glitchesEnd}
			st.onset = k.Time
			if st.array != nil {
				st.array.wait = append(st.array.wait, w)
				return
			}
			s.say(st, st.onsetOf(w), raw)
		})
		if end := s.before(rec.Source); end != 0 && st.end == 0 && rec.Start > end.Add(time.Duration(0.5e9/st.Picker.Rate)) {
			joint.Gap = rec.Start.Sub(end)
		}
		st.end = max(st.end, rec.Next())
		for _, g := range st.gaps(rec, joint) {
			s.opened++
			d := sensor.Detection(picker.Pick{Time: g.Begin}, treaty.Hash{})
			d.NativeID, d.Arrival, d.Gap = fmt.Sprintf("gap-%d-%d", g.Begin, g.End), nil, &g
			s.say(st, d, raw)
		}
	}
	if d, turn, due := sensor.Works(rec.Start, st.said); due && st.dead.lost == 0 && s.speaks(st, rec.Start) {
		st.said = turn
		s.opened++
		s.say(st, d, raw)
	}
	if st.array != nil {
		st.array.hear(st.index, rec.Start, s.floats)
		for _, d := range st.array.ready(false) {
			s.say(st, d, raw)
		}
	}
}

// say puts a detection into out.
func (s *Source) say(st *stream, d treaty.Detection, from sensorio.Raw) {
	d.AddOriginal(st.Height)
	line, err := ndjson.Encode(&d)
	if err != nil { // a time that no detection may have: the record tells, as a dead letter
		s.out = append(s.out, found{from, st.lane})
		return
	}
	m := message{Detection: line}
	for _, k := range st.evidence.recent {
		if len(k.record) <= maxEvidence && (d.Status == nil || d.Status.Clock != "") { // that it works needs no proof
			m.Records = append(m.Records, k.record)
		}
	}
	b, err := json.Marshal(m)
	if err != nil {
		panic(err) // a valid line and byte strings
	}
	s.out = append(s.out, found{
		sensorio.Raw{Peer: from.Peer, Recv: from.Recv, MediaType: MediaType, Bytes: b},
		st.lane,
	})
}
