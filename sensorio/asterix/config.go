package asterix

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"truceline/sensorio"
	"truceline/treaty"
)

// Source is who made a record: system area and system identification code (item 010). Lists of the codes are kept, and
// not always followed: where two senders have the same, give each a source of its own.
type Source struct{ SAC, SIC uint8 }

// String is SAC/SIC.
func (s Source) String() string { return fmt.Sprintf("%d/%d", s.SAC, s.SIC) }

// Sensor is what a nation knows of one radar, tracker or direction finder: ASTERIX does not say it.
type Sensor struct {
	Source Source
	// Unit is one finder of a system of direction finders, as I205/170 names it; nil: all that has no entry of its own.
	Unit *uint8

	ID         treaty.SensorID
	Modality   treaty.Modality
	Mode       treaty.Mode // of reports that do not say that they are simulated or a test
	Trust      treaty.Trust
	TimeSource treaty.TimeSource
	// TimeSigmaNs is the 1-sigma error of its clock, ns.
	TimeSigmaNs int64
	// Pose is the point that ranges and azimuths are measured from.
	Pose treaty.Pose

	// NorthDeg is where the sensor's north lies, degrees clockwise from true north, and RangeBiasM what it measures too
	// much: the calibration of its site.
	NorthDeg, RangeBiasM float64
	// AngleSigmaDeg, RangeSigmaM and PlaceSigmaM stand in for errors that a report leaves out, as all of category 048
	// do; 0: such a report is refused.
	AngleSigmaDeg, RangeSigmaM, PlaceSigmaM float64
	// ReachM is how far it sees a small drone, in all directions; 0: not stated, and it does not count as watching the
	// line for flights.
	ReachM float64
	// Confidence is that of its detections: ASTERIX has no word for it.
	Confidence treaty.PPM
	// Class is that of targets that have none of their own, and Classes docks the classes of I015/300, which each maker
	// numbers as he likes.
	Class   treaty.EventClass
	Classes map[int64]treaty.EventClass
	// Aircraft: also report what tells by radio who it is. It has not fired, and most of it is civil traffic.
	Aircraft bool
}

// Config is what a Decoder needs.
type Config struct {
	Sensors []Sensor
	// IgnoreCategories and IgnoreSources are passed over: a feed often carries more than concerns us.
	IgnoreCategories []uint8
	IgnoreSources    []Source
	// Received stands in for the time of reception: for recordings that do not have it. 0: Raw.Recv.
	Received treaty.Time
}

// Validate reports all problems.
func (c *Config) Validate() error {
	var errs []error
	if len(c.Sensors) == 0 {
		errs = append(errs, errors.New("sensors: list the sensors that may report, with their places"))
	}
	seen := map[key]bool{}
	for i := range c.Sensors {
		s := &c.Sensors[i]
		if err := s.check(); err != nil {
			errs = append(errs, fmt.Errorf("sensors: %s: %w", s.Source, err))
		}
		if seen[s.key()] {
			errs = append(errs, fmt.Errorf("sensors: %s is listed twice", s.Source))
		}
		seen[s.key()] = true
	}
	return errors.Join(errs...)
}

// check reports whether reports of the sensor can become detections at all: it tries a status.
func (s *Sensor) check() error {
	d := s.detection()
	d.Time.Value, d.Status = 1, &treaty.SensorStatus{System: "OK"}
	errs := []error{d.Check()}
	for _, v := range []struct {
		name      string
		v, lo, hi float64
	}{
		{"north", s.NorthDeg, -360, 360},
		{"range_bias_m", s.RangeBiasM, -10_000, 10_000},
		{"angle_sigma", s.AngleSigmaDeg, 0, 180},
		{"range_sigma_m", s.RangeSigmaM, 0, 100_000},
		{"place_sigma_m", s.PlaceSigmaM, 0, 100_000},
		{"reach_m", s.ReachM, 0, 100_000},
	} {
		if !(v.v >= v.lo && v.v <= v.hi) {
			errs = append(errs, fmt.Errorf("%s is %v, must be %v to %v", v.name, v.v, v.lo, v.hi))
		}
	}
	for n, c := range s.Classes {
		if n < 0 || n > 511 || !c.Valid() {
			errs = append(errs, fmt.Errorf("classes: %d: I015/300 has 0 to 511, each with one of our classes", n))
		}
	}
	return errors.Join(errs...)
}

// detection is what is the same in every detection of the sensor. Times of day come in steps of 1/128 s.
func (s *Sensor) detection() treaty.Detection {
	const step = 1e9 / 128 / 3.4641016 // one sigma of a uniform distribution is its width through the root of 12
	return treaty.Detection{
		Sensor: s.ID, Modality: s.Modality, Mode: s.Mode, TimeSource: s.TimeSource, Pose: s.Pose, Class: s.Class,
		Confidence: s.Confidence, Trust: s.Trust,
		Time: treaty.TimeQuantity{SigmaNs: int64(math.Hypot(float64(s.TimeSigmaNs), step))},
	}
}

// key finds a sensor.
type key struct {
	Source
	unit int64 // -1: any
}

func (s *Sensor) key() key {
	if s.Unit == nil {
		return key{s.Source, -1}
	}
	return key{s.Source, int64(*s.Unit)}
}

// Decoder turns records into detections: a pure function of the message, its time of reception and the configuration.
type Decoder struct {
	all      []Sensor
	sensors  map[key]*Sensor
	skip     [256]bool
	others   map[Source]bool
	received treaty.Time
}

// NewDecoder makes one; it reports all problems.
func NewDecoder(c Config) (*Decoder, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	d := &Decoder{
		all: slices.Clone(c.Sensors), sensors: map[key]*Sensor{}, others: map[Source]bool{},
		received: c.Received,
	}
	for i := range d.all {
		d.sensors[d.all[i].key()] = &d.all[i]
	}
	for _, n := range c.IgnoreCategories {
		d.skip[n] = true
	}
	for _, s := range c.IgnoreSources {
		d.others[s] = true
	}
	return d, nil
}

// source is item 010, which all categories have.
func (r *Record) source() (Source, bool) {
	sac, _ := r.Get("010/SAC")
	sic, ok := r.Get("010/SIC")
	return Source{uint8(sac), uint8(sic)}, ok
}

// sensor finds who made a record; nil: one to be passed over.
func (d *Decoder) sensor(r *Record) (*Sensor, error) {
	from, ok := r.source()
	if !ok {
		return nil, errors.New("/010 is missing: the record has no source")
	}
	if d.others[from] {
		return nil, nil
	}
	if r.Category() == 205 {
		if unit, ok := r.Get("170"); ok {
			if s := d.sensors[key{from, unit}]; s != nil {
				return s, nil
			}
		}
	}
	if s := d.sensors[key{from, -1}]; s != nil {
		return s, nil
	}
	return nil, fmt.Errorf("/010: %w: SAC/SIC %s is not configured: add it with its place, or list it under ignore",
		sensorio.ErrIdentity, from)
}
