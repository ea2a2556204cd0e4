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

// A Channel configures the processing of one channel during one epoch.
type Channel struct {
	Sensor picker.Sensor
	Picker picker.Config
	// Questionable is the clock's sigma for records whose time is flagged as questionable. The default is one second.
	Questionable time.Duration
	// Delays holds the station corrections that are subtracted from the times of onsets.
	Delays Delays
	// Height is the original of the height in Sensor.Pose, if that was converted from another datum.
	Height treaty.Original
	// From and Until bound the start times of the records to which this configuration applies. 0 means unbounded.
	From, Until treaty.Time
}

func (c Channel) validAt(at treaty.Time) bool { return at >= c.From && (c.Until == 0 || at < c.Until) }

// overlaps reports whether the periods of validity of c and d overlap.
func (c Channel) overlaps(d Channel) bool {
	return (c.Until == 0 || d.From < c.Until) && (d.Until == 0 || c.From < d.Until)
}

// Config configures a Source.
type Config struct {
	// Records is the source of the miniSEED records.
	Records sensorio.Source
	// Channels lists the channels that are monitored individually, in their current epoch.
	Channels map[miniseed.SourceID]Channel
	// Moved lists the other epochs of those Channels whose sensor was moved or replaced.
	Moved map[miniseed.SourceID][]Channel
	// Arrays lists the arrays, each of which is one sensor. An array whose elements were moved has one entry for each
	// period.
	Arrays []Array
	// Problems lists the entries of the inventory that are invalid.
	Problems []error
}

// all returns every epoch of a channel.
func (c Config) all(id miniseed.SourceID) []Channel {
	return append([]Channel{c.Channels[id]}, c.Moved[id]...)
}

// Hears sets each sensor's HearsM, the range at which it detects a howitzer, to the result of reach.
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

// Validate returns all errors in the configuration.
func (c Config) Validate() error {
	var errs []error
	if c.Records == nil || len(c.Channels)+len(c.Arrays) == 0 {
		errs = append(errs, errors.New("waveform: no source of records, or no channels"))
	}
	used := map[miniseed.SourceID][]Channel{}
	use := func(id miniseed.SourceID, c Channel) bool {
		free := !slices.ContainsFunc(used[id], c.overlaps)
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

// Validate returns all errors in the channel's configuration.
func (c Channel) Validate() error {
	errs := []error{c.Sensor.Validate(), c.Picker.Validate(), c.Delays.Validate()}
	if c.Questionable < 0 || c.Questionable > time.Hour {
		errs = append(errs, fmt.Errorf("a clock's sigma of %s is out of range: use 0 to 1h", c.Questionable))
	}
	return errors.Join(errs...)
}

// Source is a sensorio.Source of onsets.
type Source struct {
	cfg           Config
	streams       map[miniseed.SourceID][]*stream // one stream for each epoch of a channel
	reporters     map[treaty.SensorID][]*stream   // the first valid stream reports the sensor's status
	arrays        []*arrayState
	samples       miniseed.Samples
	floats        []float64
	out           []queuedMessage // the messages that Read has not returned yet
	newDetections int             // the number of detections from the current record
	ended         bool            // cfg.Records has no more records
	// until holds the end time of each channel's records before this connection. If the new records begin later, the
	// server has lost data, and the difference is a gap.
	until map[miniseed.SourceID]treaty.Time

	acks ackQueue
}

// A queuedMessage is a message for Read, with the lane whose records are held until the message is stored.
type queuedMessage struct {
	raw  sensorio.Raw
	lane miniseed.SourceID
}

// New returns a Source that is not connected yet.
func New(cfg Config) (*Source, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	return &Source{cfg: cfg}, nil
}

// Connect connects the source of records, and restarts all pickers. The records that they need are resent.
func (s *Source) Connect(ctx context.Context) error {
	if s.ended {
		return sensorio.ErrEnd
	}
	s.acks.restart(ctx)
	s.out = nil
	if err := s.begin(); err != nil {
		return err
	}
	return s.cfg.Records.Connect(ctx)
}

// Close closes the source of records.
func (s *Source) Close() error { return s.cfg.Records.Close() }

// Read returns the next onset, gap or status. It also passes on records that are invalid or not configured, which
// become dead letters.
func (s *Source) Read(ctx context.Context) (sensorio.Raw, sensorio.Ack, error) {
	for {
		if err := s.acks.failed(); err != nil {
			return sensorio.Raw{}, nil, fmt.Errorf("%w: %w", sensorio.ErrNotConnected, err)
		}
		if len(s.out) > 0 {
			f := s.out[0]
			s.out = s.out[1:]
			return f.raw, s.acks.onsetAck(f.lane), nil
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
			return raw, ack, nil // the decoder reports why the record is unusable
		}
		s.newDetections = 0
		s.pick(st, rec, raw)
		if err := s.acks.add(ctx, st.lane, rec.Next(), st.lookback(), s.newDetections, ack); err != nil {
			return sensorio.Raw{}, nil, err
		}
	}
}

// end marks the input as finished, and emits the arrays' onsets that still wait for records.
func (s *Source) end() {
	s.ended = true
	for _, l := range s.arrays {
		for _, d := range l.ready(true) {
			s.emit(l.first, d, sensorio.Raw{})
		}
	}
}

// rateTolerance is the allowed relative difference between a record's sample rate and the picker's. Digitisers drift by
// a few parts per million.
const rateTolerance = 1e-4

// parse parses a record, decodes its samples into s.samples, and returns its stream. The stream is nil if the record is
// invalid or not configured.
func (s *Source) parse(b []byte) (miniseed.Record, *stream) {
	rec, err := miniseed.Parse(b)
	if err != nil || rec.Length != len(b) || rec.Decode(&s.samples) != nil {
		return rec, nil
	}
	for _, st := range s.streams[rec.Source] {
		if st.validAt(rec.Start) && math.Abs(rec.Rate/st.Picker.Rate-1) <= rateTolerance {
			return rec, st
		}
	}
	return rec, nil
}

// pick feeds a record to its stream, and queues the resulting onsets, gaps and statuses in s.out.
func (s *Source) pick(st *stream, rec miniseed.Record, raw sensorio.Raw) {
	st.evidence.keep(evidenceRecord{raw.Bytes, rec.Next()}, rec.Start-st.lookback())
	sensor := st.Sensor
	if rec.TimeQuestionable {
		sensor.ClockSigma, sensor.TimeSource = max(sensor.ClockSigma, st.Questionable), treaty.TimeUnknown
		if st.Questionable == 0 {
			sensor.ClockSigma = max(sensor.ClockSigma, time.Second)
		}
	}
	if d, changed := st.updateClock(&rec, &sensor); changed && s.reportsStatus(st, rec.Start) {
		s.newDetections++
		s.emit(st, d, raw)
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
			s.newDetections++
			w := pendingOnset{k, sensor, st.onset, k.Time < st.calibrationEnd, k.Time < st.glitchesEnd}
			st.onset = k.Time
			if st.array != nil {
				st.array.pending = append(st.array.pending, w)
				return
			}
			s.emit(st, st.onsetOf(w), raw)
		})
		if end := s.lastEnd(rec.Source); end != 0 && st.end == 0 &&
			rec.Start > end.Add(time.Duration(0.5e9/st.Picker.Rate)) {
			joint.Gap = rec.Start.Sub(end)
		}
		st.end = max(st.end, rec.Next())
		for _, g := range st.gaps(rec, joint) {
			s.newDetections++
			d := sensor.Detection(picker.Pick{Time: g.Begin}, treaty.Hash{})
			d.NativeID, d.Arrival, d.Gap = fmt.Sprintf("gap-%d-%d", g.Begin, g.End), nil, &g
			s.emit(st, d, raw)
		}
	}
	if d, turn, due := sensor.Works(rec.Start, st.statusPeriod); due && st.dead.lost == 0 &&
		s.reportsStatus(st, rec.Start) {
		st.statusPeriod = turn
		s.newDetections++
		s.emit(st, d, raw)
	}
	if st.array != nil {
		st.array.push(st.index, rec.Start, s.floats)
		for _, d := range st.array.ready(false) {
			s.emit(st, d, raw)
		}
	}
}

// emit queues a message with the detection d and the stream's recent records. from is the record that produced d.
func (s *Source) emit(st *stream, d treaty.Detection, from sensorio.Raw) {
	d.AddOriginal(st.Height)
	line, err := ndjson.Encode(&d)
	if err != nil { // the record's time is invalid, so pass on the record itself as a dead letter
		s.out = append(s.out, queuedMessage{from, st.lane})
		return
	}
	m := message{Detection: line}
	for _, k := range st.evidence.recent {
		// A heartbeat status needs no records as evidence.
		if len(k.record) <= maxEvidence && (d.Status == nil || d.Status.Clock != "") {
			m.Records = append(m.Records, k.record)
		}
	}
	b, err := json.Marshal(m)
	if err != nil {
		panic(err) // unreachable: valid JSON and byte slices always marshal
	}
	s.out = append(s.out, queuedMessage{
		sensorio.Raw{Peer: from.Peer, Recv: from.Recv, MediaType: MediaType, Bytes: b},
		st.lane,
	})
}
