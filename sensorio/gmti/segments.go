package gmti

import (
	"time"

	"truceline/treaty"
)

// Mission is the plan of a flight, and the day from which all its times are counted (M1 to M7).
type Mission struct {
	Plan, FlightPlan string // 12 characters
	PlatformType     uint8
	PlatformConfig   string // 10 characters
	Year             uint16
	Month, Day       uint8
}

// Type is the segment's number.
func (*Mission) Type() uint8 { return 1 }

func (m *Mission) fields(w *wire) error {
	w.all(text{&m.Plan, 12}, text{&m.FlightPlan, 12}, &m.PlatformType, text{&m.PlatformConfig, 10}, &m.Year, &m.Month,
		&m.Day)
	return nil
}

// Time is ms after the midnight (UTC) that begins the mission's day; a flight over midnight counts on.
func (m *Mission) Time(ms uint32) (treaty.Time, error) {
	day := time.Date(int(m.Year), time.Month(m.Month), int(m.Day), 0, 0, 0, 0, time.UTC)
	if m.Year < 1990 || m.Year > 2200 || day.Month() != time.Month(m.Month) || day.Day() != int(m.Day) {
		return 0, bad("the mission's date %d-%d-%d is invalid: correct the platform's mission plan", m.Year, m.Month, m.Day)
	}
	return treaty.TimeOf(day).Add(time.Duration(ms) * time.Millisecond), nil
}

// JobDefinition is a task of the radar with the accuracy it is meant to have (J1 to J28). A value with all its bits set
// makes no statement.
type JobDefinition struct {
	Job                 uint32
	SensorType          uint8
	SensorModel         string // 6 characters
	Filtering, Priority uint8
	Area                [4]Corner
	RadarMode           uint8
	RevisitDs           uint16 // 1/10 s
	// The sensor's own place: dm, and degrees and mm/s of its track.
	AlongDm, CrossDm, AltitudeDm uint16
	TrackDeg                     uint8
	SpeedMmS                     uint16
	// What it measures: standard deviations of slant range, cross range and speed along the line of sight.
	SlantCm            uint16
	CrossRange         BA16
	VelocityCmS        uint16
	MDVDmS             uint8 // the least speed that it detects, dm/s
	DetectionPercent   uint8
	FalseAlarmDensity  uint8
	Terrain, GeoidUsed uint8
}

// Corner is one of an area.
type Corner struct {
	Lat SA32
	Lon BA32
}

// Type is the segment's number.
func (*JobDefinition) Type() uint8 { return 5 }

func (j *JobDefinition) fields(w *wire) error {
	w.all(&j.Job, &j.SensorType, text{&j.SensorModel, 6}, &j.Filtering, &j.Priority)
	for i := range j.Area {
		w.all(&j.Area[i].Lat, &j.Area[i].Lon)
	}
	w.all(&j.RadarMode, &j.RevisitDs, &j.AlongDm, &j.CrossDm, &j.AltitudeDm, &j.TrackDeg, &j.SpeedMmS, &j.SlantCm,
		&j.CrossRange,
		&j.VelocityCmS, &j.MDVDmS, &j.DetectionPercent, &j.FalseAlarmDensity, &j.Terrain, &j.GeoidUsed)
	return nil
}

// FreeText is a message between people (F1 to F3).
type FreeText struct {
	Originator, Recipient string // 10 characters
	Text                  string
}

// Type is the segment's number.
func (*FreeText) Type() uint8 { return 6 }

func (f *FreeText) fields(w *wire) error {
	w.all(text{&f.Originator, 10}, text{&f.Recipient, 10})
	if w.write {
		w.b = append(w.b, f.Text...)
		return nil
	}
	f.Text = string(w.take(len(w.b)))
	return nil
}

// TestStatus is the radar's health (T1 to T6).
type TestStatus struct {
	Job            uint32
	Revisit, Dwell uint16
	TimeMs         uint32 // as Dwell.TimeMs
	Hardware       uint8  // what fails: the Fault bits
	Limits         uint8  // what is beyond its limits: range 0x80, azimuth 0x40, elevation 0x20, temperature 0x10
}

// The bits of TestStatus.Hardware.
const (
	FaultAntenna     = 0x80
	FaultRF          = 0x40
	FaultProcessor   = 0x20
	FaultDatalink    = 0x10
	FaultCalibration = 0x08
)

// Type is the segment's number.
func (*TestStatus) Type() uint8 { return 10 }

func (t *TestStatus) fields(w *wire) error {
	w.all(&t.Job, &t.Revisit, &t.Dwell, &t.TimeMs, &t.Hardware, &t.Limits)
	return nil
}

// PlatformLocation is where the platform flies while it does not look (L1 to L7).
type PlatformLocation struct {
	TimeMs      uint32 // as Dwell.TimeMs
	Lat         SA32
	Lon         BA32
	AltitudeCm  int32 // above the ellipsoid
	Track       BA16
	SpeedMmS    uint32
	VerticalDmS int8
}

// Type is the segment's number.
func (*PlatformLocation) Type() uint8 { return 13 }

func (l *PlatformLocation) fields(w *wire) error {
	w.all(&l.TimeMs, &l.Lat, &l.Lon, &l.AltitudeCm, &l.Track, &l.SpeedMmS, &l.VerticalDmS)
	return nil
}

// Other is a segment that is not read.
type Other struct {
	Kind  uint8
	Bytes []byte
}

// Type is the segment's number.
func (o *Other) Type() uint8 { return o.Kind }

func (o *Other) fields(w *wire) error {
	if w.write {
		w.b = append(w.b, o.Bytes...)
		return nil
	}
	o.Bytes = append([]byte(nil), w.take(len(w.b))...)
	return nil
}
