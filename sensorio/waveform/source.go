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

// A Channel configures the processing of one channel during one epoch: a period in which the sensor's position and
// other metadata do not change.
type Channel struct {
	Sensor picker.Sensor
	Picker picker.Config
	// Questionable is the clock's sigma for records whose time is flagged as questionable. The default is one second.
	Questionable time.Duration
	// Delays holds the station's corrections, which are subtracted from the arrival times of waves.
	Delays Delays
	// Height is the sensor's height as the inventory states it, if the height in Sensor.Pose was converted from another
	// reference such as sea level. Detections keep it for audits.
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
	// Channels lists the channels that are monitored individually, each with the configuration that is valid now.
	Channels map[miniseed.SourceID]Channel
	// Moved lists the configurations that were or will be valid at other times, for each channel in Channels whose
	// sensor was moved or replaced.
	Moved map[miniseed.SourceID][]Channel
	// Arrays lists the arrays, each of which is one sensor. If an array's elements were moved, it has one entry for
	// each period between moves.
	Arrays []Array
	// Problems lists the entries of the inventory that are invalid.
	Problems []error
}

// all returns a channel's configurations for all periods, starting with the current one.
func (c Config) all(id miniseed.SourceID) []Channel {
	return append([]Channel{c.Channels[id]}, c.Moved[id]...)
}

// Hears sets each sensor's HearsM, the range at which the sensor detects a howitzer. `reach` returns that range for a
// sensor's ID.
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

// Source is a sensorio.Source that reads miniSEED records, and yields the wave arrivals (onsets) that it detects in
// them.
type Source struct {
	cfg     Config
	streams map[miniseed.SourceID][]*stream // for each channel, one stream for each period of unchanged metadata
	// reporters lists the channels of each sensor. Only the first channel that is valid at a given time reports the
	// sensor's status.
	reporters     map[treaty.SensorID][]*stream
	arrays        []*arrayState
	samples       miniseed.Samples
	floats        []float64
	out           []queuedMessage // the messages that Read has not returned yet
	newDetections int             // the number of detections from the current record
	ended         bool            // cfg.Records has no more records
	// `until` holds the end time of each channel's data from earlier connections. If the data of the new connection
	// begins later, the server has lost samples, and the missing interval is reported as a gap.
	until map[miniseed.SourceID]treaty.Time

	acks ackQueue
}

// A queuedMessage is a message that Read will return. `lane` names the channel whose miniSEED records stay
// unacknowledged until the message is stored.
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

// Connect connects the source of miniSEED records, and restarts the detection of wave arrivals. The source resends the
// unacknowledged records, which the restarted detectors need.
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

// Read returns the next wave arrival, gap or status. It also passes on miniSEED records that are invalid or whose
// channel is not configured, which become dead letters.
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

// end marks the input as finished, and emits the wave arrivals that still wait for the data of an array's other
// elements.
func (s *Source) end() {
	s.ended = true
	for _, l := range s.arrays {
		for _, d := range l.ready(true) {
			s.emit(l.first, d, sensorio.Raw{})
		}
	}
}

// rateTolerance is the allowed relative difference between a miniSEED record's sample rate and the configured rate.
// Digitisers drift by a few parts per million.
const rateTolerance = 1e-4

// parse parses a miniSEED record, decodes its samples into s.samples, and returns the record with the stream of its
// channel. The stream is nil if the record is invalid or its channel is not configured.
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

// pick runs a miniSEED record through its channel's detector, and queues the resulting wave arrivals, gaps and statuses
// in s.out.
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

// emit queues a message with the detection d and the stream's recent miniSEED records. `from` is the record that
// produced d.
func (s *Source) emit(st *stream, d treaty.Detection, from sensorio.Raw) {
	d.AddOriginal(st.Height)
	line, err := ndjson.Encode(&d)
	if err != nil { // the record's time is invalid, so pass on the record itself as a dead letter
		s.out = append(s.out, queuedMessage{from, st.lane})
		return
	}
	m := message{Detection: line}
	for _, k := range st.evidence.recent {
		// A routine OK status, which has no clock state, needs no miniSEED records as evidence.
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
