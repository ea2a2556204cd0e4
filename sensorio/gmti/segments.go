package gmti

import (
	"time"

	"truceline/treaty"
)

// A Mission is a mission segment (STANAG 4607 fields M1 to M7). It identifies a flight, and gives the reference day:
// the date from whose midnight all times of the flight are counted.
type Mission struct {
	Plan, FlightPlan string // 12 characters
	PlatformType     uint8
	PlatformConfig   string // 10 characters
	Year             uint16
	Month, Day       uint8
}

// Type returns the segment type number.
func (*Mission) Type() uint8 { return 1 }

func (m *Mission) fields(w *wire) error {
	w.all(fixedText{&m.Plan, 12}, fixedText{&m.FlightPlan, 12}, &m.PlatformType, fixedText{&m.PlatformConfig, 10},
		&m.Year, &m.Month, &m.Day)
	return nil
}

// Time returns the time ms milliseconds after midnight (UTC) of the mission's reference day. ms may exceed one day.
func (m *Mission) Time(ms uint32) (treaty.Time, error) {
	day := time.Date(int(m.Year), time.Month(m.Month), int(m.Day), 0, 0, 0, 0, time.UTC)
	if m.Year < 1990 || m.Year > 2200 || day.Month() != time.Month(m.Month) || day.Day() != int(m.Day) {
		return 0, malformed("the mission's date %d-%d-%d is invalid: correct the platform's mission plan",
			m.Year, m.Month, m.Day)
	}
	return treaty.TimeOf(day).Add(time.Duration(ms) * time.Millisecond), nil
}

// A JobDefinition describes a radar task and its nominal accuracy (STANAG 4607 fields J1 to J28). A value with all bits
// set means "not stated".
type JobDefinition struct {
	Job                 uint32
	SensorType          uint8
	SensorModel         string // 6 characters
	Filtering, Priority uint8
	Area                [4]Corner
	RadarMode           uint8
	RevisitDs           uint16 // the time between two scans of the area, in units of 0.1 s
	// Standard deviations of the sensor's position in dm, of its heading in degrees and of its speed in mm/s.
	AlongDm, CrossDm, AltitudeDm uint16
	TrackDeg                     uint8
	SpeedMmS                     uint16
	// Standard deviations of the measurements: along the line of sight, across it, and of the radial velocity.
	SlantCm            uint16
	CrossRange         BA16
	VelocityCmS        uint16
	MDVDmS             uint8 // minimum detectable velocity, dm/s
	DetectionPercent   uint8
	FalseAlarmDensity  uint8
	Terrain, GeoidUsed uint8
}

// A Corner is one corner of a job's bounding area.
type Corner struct {
	Lat SA32
	Lon BA32
}

// Type returns the segment type number.
func (*JobDefinition) Type() uint8 { return 5 }

func (j *JobDefinition) fields(w *wire) error {
	w.all(&j.Job, &j.SensorType, fixedText{&j.SensorModel, 6}, &j.Filtering, &j.Priority)
	for i := range j.Area {
		w.all(&j.Area[i].Lat, &j.Area[i].Lon)
	}
	w.all(&j.RadarMode, &j.RevisitDs, &j.AlongDm, &j.CrossDm, &j.AltitudeDm, &j.TrackDeg, &j.SpeedMmS, &j.SlantCm,
		&j.CrossRange,
		&j.VelocityCmS, &j.MDVDmS, &j.DetectionPercent, &j.FalseAlarmDensity, &j.Terrain, &j.GeoidUsed)
	return nil
}

// A FreeText is a text message between operators (STANAG 4607 fields F1 to F3).
type FreeText struct {
	Originator, Recipient string // 10 characters
	Text                  string
}

// Type returns the segment type number.
func (*FreeText) Type() uint8 { return 6 }

func (f *FreeText) fields(w *wire) error {
	w.all(fixedText{&f.Originator, 10}, fixedText{&f.Recipient, 10})
	if w.write {
		w.b = append(w.b, f.Text...)
		return nil
	}
	f.Text = string(w.take(len(w.b)))
	return nil
}

// A TestStatus is a Test and Status segment, which reports the radar's health (STANAG 4607 fields T1 to T6).
type TestStatus struct {
	Job            uint32
	Revisit, Dwell uint16
	TimeMs         uint32 // ms since midnight of the date in Mission
	Hardware       uint8  // the failed components, as Fault bits
	Limits         uint8  // exceeded limits: range 0x80, azimuth 0x40, elevation 0x20, temperature 0x10
}

// The bits of TestStatus.Hardware.
const (
	FaultAntenna     = 0x80
	FaultRF          = 0x40
	FaultProcessor   = 0x20
	FaultDatalink    = 0x10
	FaultCalibration = 0x08
)

// Type returns the segment type number.
func (*TestStatus) Type() uint8 { return 10 }

func (t *TestStatus) fields(w *wire) error {
	w.all(&t.Job, &t.Revisit, &t.Dwell, &t.TimeMs, &t.Hardware, &t.Limits)
	return nil
}

// A PlatformLocation is the aircraft's position while its radar is not collecting data (STANAG 4607 fields L1 to L7).
type PlatformLocation struct {
	TimeMs      uint32 // ms since midnight of the date in Mission
	Lat         SA32
	Lon         BA32
	AltitudeCm  int32 // above the ellipsoid
	Track       BA16
	SpeedMmS    uint32
	VerticalDmS int8
}

// Type returns the segment type number.
func (*PlatformLocation) Type() uint8 { return 13 }

func (l *PlatformLocation) fields(w *wire) error {
	w.all(&l.TimeMs, &l.Lat, &l.Lon, &l.AltitudeCm, &l.Track, &l.SpeedMmS, &l.VerticalDmS)
	return nil
}

// Other is a segment of an unsupported type, kept as bytes.
type Other struct {
	Kind  uint8
	Bytes []byte
}

// Type returns the segment type number.
func (o *Other) Type() uint8 { return o.Kind }

func (o *Other) fields(w *wire) error {
	if w.write {
		w.b = append(w.b, o.Bytes...)
		return nil
	}
	o.Bytes = append([]byte(nil), w.take(len(w.b))...)
	return nil
}
