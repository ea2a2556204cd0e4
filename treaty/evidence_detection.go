package treaty

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// SensorID names a device within its nation, such as "acoustic:17" or "firms:N20/VIIRS". At most MaxName bytes.
type SensorID string

// TimeQuantity is a time with its 1-sigma uncertainty (QuakeML TimeQuantity). A sigma of 0 is illegal.
type TimeQuantity struct {
	Value   Time  `cbor:"1,keyasint" json:"value"`
	SigmaNs int64 `cbor:"2,keyasint" json:"sigma_ns"`
}

// Pose is the position of a sensor at the time of a measurement.
type Pose struct {
	Position Position `cbor:"1,keyasint" json:"position"`
	// SigmaMm is the 1-sigma uncertainty of each horizontal coordinate, mm.
	SigmaMm int64 `cbor:"2,keyasint" json:"sigma_mm"`
}

// Detection is one measurement by one sensor, before it is combined with others. Exactly one of the pointer fields from
// Arrival to Gap is set. Field names follow the standards QuakeML (seismology), SAPIENT (sensor messages) and NASA
// FIRMS (satellite fire data).
type Detection struct {
	Sensor   SensorID `cbor:"1,keyasint" json:"sensor"`
	NativeID string   `cbor:"2,keyasint,omitempty" json:"native_id,omitempty"` // the source's id, to detect duplicates
	Modality Modality `cbor:"3,keyasint" json:"modality"`
	Mode     Mode     `cbor:"4,keyasint" json:"mode"`
	// Time is the time of the measurement: when a wave reached the sensor, an image was exposed, or a report was made.
	Time       TimeQuantity `cbor:"5,keyasint" json:"time"`
	TimeSource TimeSource   `cbor:"6,keyasint" json:"time_source"`
	Pose       Pose         `cbor:"7,keyasint" json:"pose"`
	Class      EventClass   `cbor:"8,keyasint" json:"class"`
	// Confidence is the source's own probability that the detection is real and of this class.
	Confidence PPM   `cbor:"9,keyasint" json:"confidence_ppm"`
	Trust      Trust `cbor:"10,keyasint" json:"trust"`
	// Raw is the SHA-256 of the sensor's raw message, which the node stores.
	Raw Hash `cbor:"11,keyasint" json:"raw"`
	// Originals keep the values that the source sent, for fields that were converted to other units or references.
	Originals []Original `cbor:"12,keyasint,omitempty" json:"originals,omitempty"`
	// Owner is the code of the party that owns the vehicle, aircraft, weapon or person, judging by markings or an
	// observer's report. It is empty if the sensor cannot tell.
	Owner Party `cbor:"13,keyasint,omitempty" json:"owner,omitempty"`
	// NotFiring, under rules 2, marks a heavy weapon that was seen standing or driving. It is not evidence of fire.
	NotFiring bool `cbor:"14,keyasint,omitempty" json:"not_firing,omitempty"`

	Arrival      *Arrival      `cbor:"20,keyasint,omitempty" json:"arrival,omitempty"`
	Bearing      *Bearing      `cbor:"21,keyasint,omitempty" json:"bearing,omitempty"`
	RangeBearing *RangeBearing `cbor:"22,keyasint,omitempty" json:"range_bearing,omitempty"`
	Location     *Location     `cbor:"23,keyasint,omitempty" json:"location,omitempty"`
	Trajectory   *Trajectory   `cbor:"24,keyasint,omitempty" json:"trajectory,omitempty"`
	Thermal      *ThermalPixel `cbor:"25,keyasint,omitempty" json:"thermal,omitempty"`
	Human        *HumanReport  `cbor:"26,keyasint,omitempty" json:"human,omitempty"`
	Status       *SensorStatus `cbor:"27,keyasint,omitempty" json:"status,omitempty"`
	Gap          *Gap          `cbor:"28,keyasint,omitempty" json:"gap,omitempty"`
}

// MotionClass returns the class that tracking uses for the detection. A weapon that is not firing is tracked as a
// vehicle, unless it is a tank.
func (d *Detection) MotionClass() EventClass {
	if d.NotFiring && d.Class != ClassTank {
		return ClassVehicle
	}
	return d.Class
}

// Arrival is a sound or seismic wave that reaches a sensor at Detection.Time (a Pick in the standard QuakeML).
type Arrival struct {
	Phase Phase `cbor:"1,keyasint" json:"phase"`
	// BackAzimuth is the direction towards the source, if an array measured it.
	BackAzimuth *Angle `cbor:"2,keyasint,omitempty" json:"back_azimuth,omitempty"`
	// SNRmB is the signal to noise ratio in millibel (1/100 dB). AmplitudeMB is the sound level in millibel, relative
	// to 20 micropascals.
	SNRmB       int64 `cbor:"3,keyasint,omitempty" json:"snr_mb,omitempty"`
	AmplitudeMB int64 `cbor:"4,keyasint,omitempty" json:"amplitude_mb,omitempty"`
	// PeriodUs is the dominant period, microseconds.
	PeriodUs int64 `cbor:"5,keyasint,omitempty" json:"period_us,omitempty"`
}

// Angle is an azimuth (clockwise from true north) or an elevation in microradians, with its standard deviation.
type Angle struct {
	Urad      int64 `cbor:"1,keyasint" json:"urad"`
	SigmaUrad int64 `cbor:"2,keyasint" json:"sigma_urad"`
}

// AnyDirection returns an angle whose uncertainty is half a turn. It serves as the wind direction when a sensor has
// measured that there is no wind.
func AnyDirection() *Angle { return &Angle{SigmaUrad: fullTurnUrad / 2} }

// Bearing is a direction without a distance.
type Bearing struct {
	Azimuth   Angle  `cbor:"1,keyasint" json:"azimuth"`
	Elevation *Angle `cbor:"2,keyasint,omitempty" json:"elevation,omitempty"`
}

// RangeBearing is a direction with a slant range.
type RangeBearing struct {
	Azimuth      Angle  `cbor:"1,keyasint" json:"azimuth"`
	Elevation    *Angle `cbor:"2,keyasint,omitempty" json:"elevation,omitempty"`
	RangeMm      int64  `cbor:"3,keyasint" json:"range_mm"`
	SigmaRangeMm int64  `cbor:"4,keyasint" json:"sigma_range_mm"`
}

// Location is a position that the sensor itself has computed, with its uncertainty.
type Location struct {
	Position   Position   `cbor:"1,keyasint" json:"position"`
	Covariance Covariance `cbor:"2,keyasint" json:"covariance"`
}

// Trajectory is the track of a projectile or vehicle, with the launch and impact points that the sensor extrapolated.
type Trajectory struct {
	Points []TrackPoint `cbor:"1,keyasint" json:"points"`
	Launch *Location    `cbor:"2,keyasint,omitempty" json:"launch_point,omitempty"`
	Impact *Location    `cbor:"3,keyasint,omitempty" json:"impact_point,omitempty"`
	Rounds uint32       `cbor:"4,keyasint,omitempty" json:"rounds,omitempty"`
}

// TrackPoint is one position fix of a track.
type TrackPoint struct {
	Time     Time     `cbor:"1,keyasint" json:"time"`
	Position Position `cbor:"2,keyasint" json:"position"`
	SigmaMm  int64    `cbor:"3,keyasint" json:"sigma_mm"`
}

// MaxTrack bounds the points of one trajectory, so that a detection stays under MaxDetection.
const MaxTrack = 64

// ThermalPixel is a hot spot seen by a satellite, with the field names of NASA FIRMS. Position is the pixel's centre.
type ThermalPixel struct {
	Position  Position `cbor:"1,keyasint" json:"position"`
	ScanM     int64    `cbor:"2,keyasint" json:"scan_m"`
	TrackM    int64    `cbor:"3,keyasint" json:"track_m"`
	BrightMK  int64    `cbor:"4,keyasint" json:"bright_mk"` // brightness temperature (FIRMS ti4 or t21), millikelvin
	FRPkW     int64    `cbor:"5,keyasint" json:"frp_kw"`    // fire radiative power, kW
	Satellite string   `cbor:"6,keyasint" json:"satellite"`
	Day       bool     `cbor:"7,keyasint,omitempty" json:"day,omitempty"`
}

// HumanReport is the report of a patrol, camera crew or observation post. It uses the terms of the daily reports of the
// OSCE Special Monitoring Mission to Ukraine.
type HumanReport struct {
	Means       string `cbor:"1,keyasint" json:"means"`       // PATROL, CAMERA, UAV, STATIC
	Observation string `cbor:"2,keyasint" json:"observation"` // HEARD, SAW, RECORDED, FOUND
	CountMin    uint32 `cbor:"3,keyasint" json:"count_min"`
	CountMax    uint32 `cbor:"4,keyasint" json:"count_max"`
	// Azimuth is the direction towards the event. A word of the 16-point compass, such as NNE, becomes the middle of
	// its sector, with a sigma of 22.5/sqrt(12) degrees. For a crater (Observation FOUND) it points to where the shell
	// came from.
	Azimuth *Angle `cbor:"5,keyasint,omitempty" json:"azimuth,omitempty"`
	// DistanceMinMm and DistanceMaxMm bound the distance to the event. Both are 0 if none was reported.
	DistanceMinMm int64  `cbor:"6,keyasint,omitempty" json:"distance_min_mm,omitempty"`
	DistanceMaxMm int64  `cbor:"7,keyasint,omitempty" json:"distance_max_mm,omitempty"`
	Weapon        string `cbor:"8,keyasint,omitempty" json:"weapon,omitempty"`
	Text          string `cbor:"9,keyasint,omitempty" json:"text,omitempty"`
}

// SensorStatus is a sensor's health report (SAPIENT StatusReport). It is sealed like a detection, so that a failed
// sensor can be distinguished from one that heard nothing.
type SensorStatus struct {
	System string `cbor:"1,keyasint" json:"system"` // OK, WARNING, ERROR, GOODBYE
	// RangeM is the current range in metres at which the sensor detects a howitzer, or 0 if unknown.
	RangeM   int64 `cbor:"2,keyasint,omitempty" json:"range_m,omitempty"`
	ClockNs  int64 `cbor:"3,keyasint,omitempty" json:"clock_ns,omitempty"` // estimated clock error, ns
	WindMmS  int64 `cbor:"4,keyasint,omitempty" json:"wind_mm_s,omitempty"`
	TempMC   int64 `cbor:"5,keyasint,omitempty" json:"temp_mc,omitempty"` // air temperature, 1/1000 degree Celsius
	HaveTemp bool  `cbor:"6,keyasint,omitempty" json:"have_temp,omitempty"`
	// WindFrom is the direction from which the wind blows, if measured. In calm air the speed is 0 and WindFrom is
	// AnyDirection().
	WindFrom *Angle `cbor:"7,keyasint,omitempty" json:"wind_from,omitempty"`
	// Clock is LOCKED, HOLDOVER (free-running since it lost its reference), UNLOCKED, or empty if unknown. A status
	// that sets neither RangeM nor `Sectors` describes only the clock, and does not show that the sensor can detect
	// anything.
	Clock string `cbor:"8,keyasint,omitempty" json:"clock,omitempty"`
	// Sectors are the covered directions of a sensor that is not omnidirectional. RangeM must then be 0.
	Sectors []Sector `cbor:"9,keyasint,omitempty" json:"sectors,omitempty"`
}

// Gap records that input from the sensor was lost between Begin and End.
type Gap struct {
	Begin Time   `cbor:"1,keyasint" json:"begin"`
	End   Time   `cbor:"2,keyasint" json:"end"`
	Lost  uint64 `cbor:"3,keyasint,omitempty" json:"lost,omitempty"`
	Cause string `cbor:"4,keyasint" json:"cause"`
}

// Kind returns the name of the measurement field that is set, or "" unless exactly one is.
func (d *Detection) Kind() string {
	kind, n := "", 0
	for _, m := range []struct {
		set  bool
		name string
	}{
		{d.Arrival != nil, "arrival"},
		{d.Bearing != nil, "bearing"},
		{d.RangeBearing != nil, "range_bearing"},
		{d.Location != nil, "location"},
		{d.Trajectory != nil, "trajectory"},
		{d.Thermal != nil, "thermal"},
		{d.Human != nil, "human"},
		{d.Status != nil, "status"},
		{d.Gap != nil, "gap"},
	} {
		if m.set {
			kind = m.name
			n++
		}
	}
	if n != 1 {
		return ""
	}
	return kind
}

// ID returns the SHA-256 of the detection's canonical encoding.
func (d *Detection) ID() Hash { return HashOf(Encode(d)) }

// PseudonymPrefix begins the sensor id that replaces a human observer's name outside the observer's own node.
const PseudonymPrefix = "observer:~"

// HasPseudonym reports whether a detection is a person's report whose name and free text were removed.
func (d *Detection) HasPseudonym() bool { return strings.HasPrefix(string(d.Sensor), PseudonymPrefix) }

// SealedFrom reports whether the sealed detection d was made from `sent`, a detection that a sensor's adapter sent to
// the node. It compares the raw message's hash, the time, the sensor's id and NativeID. If d has a pseudonym, the last
// two are hidden, and are not compared.
func (d *Detection) SealedFrom(sent *Detection) bool {
	return sent.Raw == d.Raw && sent.Time.Value == d.Time.Value &&
		(d.HasPseudonym() || sent.Sensor == d.Sensor && sent.NativeID == d.NativeID)
}

// bound is one number with its legal range.
type bound struct {
	name         string
	v, low, high int64
}

func checkBounds(bs ...bound) error {
	for _, b := range bs {
		if b.v < b.low || b.v > b.high {
			return fmt.Errorf("%w: %s is %d, must be %d to %d", ErrMalformed, b.name, b.v, b.low, b.high)
		}
	}
	return nil
}

func checkText(name, s string, limit int) error {
	if len(s) > limit {
		return fmt.Errorf("%w: %s has %d bytes, at most %d", ErrTooLarge, name, len(s), limit)
	}
	if !utf8.ValidString(s) { // CBOR text must be UTF-8, or no peer could decode the batch
		return fmt.Errorf("%w: %s is not UTF-8: convert it first", ErrMalformed, name)
	}
	for _, r := range s {
		if r < ' ' && r != '\n' || r == 0x7f {
			return fmt.Errorf("%w: %s has a control character", ErrMalformed, name)
		}
	}
	return nil
}

const (
	maxSigmaNs   = 86_400_000_000_000 // one day, enough for a person who reports from memory
	fullTurnUrad = 6_283_186
)

func (a Angle) check(name string) error {
	for _, b := range [...]bound{
		{".urad", a.Urad, -fullTurnUrad, fullTurnUrad},
		{".sigma_urad", a.SigmaUrad, 1, fullTurnUrad},
	} {
		if b.v < b.low || b.v > b.high { // build the name only on failure, to avoid an allocation
			b.name = name + b.name
			return checkBounds(b)
		}
	}
	return nil
}

// Check returns an error unless d may enter a batch. It validates form and bounds, not whether d is true.
func (d *Detection) Check() error {
	if err := d.checkFields(); err != nil {
		return err
	}
	if n := len(Encode(d)); n > MaxDetection {
		return fmt.Errorf("%w: detection of %d bytes, at most %d", ErrTooLarge, n, MaxDetection)
	}
	return nil
}

// checkFields is Check without the limit on the encoded size.
func (d *Detection) checkFields() error {
	if d.Sensor == "" {
		return fmt.Errorf("%w: sensor is empty", ErrMalformed)
	}
	for _, t := range []struct{ name, s string }{
		{"sensor", string(d.Sensor)},
		{"native_id", d.NativeID},
		{"owner", string(d.Owner)},
	} {
		if err := checkText(t.name, t.s, MaxName); err != nil {
			return err
		}
	}
	for _, e := range []struct {
		name  string
		valid bool
	}{
		{"modality", d.Modality.Valid()},
		{"mode", d.Mode.Valid()},
		{"time_source", d.TimeSource.Valid()},
		{"class", d.Class.Valid()},
		{"trust", d.Trust.Valid()},
	} {
		if !e.valid {
			return fmt.Errorf("%w: %s is missing or unknown", ErrMalformed, e.name)
		}
	}
	if err := checkBounds(bound{"time", int64(d.Time.Value), 1, 1 << 62},
		bound{"time.sigma_ns", d.Time.SigmaNs, 1, maxSigmaNs},
		bound{"pose.sigma_mm", d.Pose.SigmaMm, 1, maxSigmaMm},
		bound{"confidence_ppm", int64(d.Confidence), 0, int64(Certain)}); err != nil {
		return err
	}
	if err := d.Pose.Position.Check(); err != nil {
		return fmt.Errorf("pose: %w", err)
	}
	if err := d.checkMeasurement(); err != nil {
		return err
	}
	return checkOriginals(d.Originals)
}

func (d *Detection) checkMeasurement() error {
	switch d.Kind() {
	case "arrival":
		if !d.Arrival.Phase.Valid() {
			return fmt.Errorf("%w: arrival.phase is missing or unknown", ErrMalformed)
		}
		if a := d.Arrival.BackAzimuth; a != nil {
			return a.check("arrival.back_azimuth")
		}
		return nil
	case "bearing":
		return d.Bearing.Azimuth.check("bearing.azimuth")
	case "range_bearing":
		if err := checkBounds(bound{"range_mm", d.RangeBearing.RangeMm, 1, maxSigmaMm},
			bound{"sigma_range_mm", d.RangeBearing.SigmaRangeMm, 1, maxSigmaMm}); err != nil {
			return err
		}
		return d.RangeBearing.Azimuth.check("range_bearing.azimuth")
	case "location":
		return d.Location.check()
	case "trajectory":
		return d.Trajectory.check()
	case "thermal":
		t := d.Thermal
		if err := checkText("thermal.satellite", t.Satellite, MaxName); err != nil {
			return err
		}
		if err := checkBounds(bound{"scan_m", t.ScanM, 1, 20_000}, bound{"track_m", t.TrackM, 1, 20_000},
			bound{"bright_mk", t.BrightMK, 0, 5_000_000}, bound{"frp_kw", t.FRPkW, 0, 1e9}); err != nil {
			return err
		}
		return t.Position.Check()
	case "human":
		return d.Human.check()
	case "status":
		s := d.Status
		if err := checkText("status.system", s.System, 16); err != nil {
			return err
		}
		if s.Clock != "" && s.Clock != "LOCKED" && s.Clock != "HOLDOVER" && s.Clock != "UNLOCKED" {
			return fmt.Errorf("%w: status.clock is %q, must be LOCKED, HOLDOVER or UNLOCKED", ErrMalformed, s.Clock)
		}
		if len(s.Sectors) > 0 && s.RangeM != 0 {
			return fmt.Errorf("%w: status has sectors, and a range all round: leave one out", ErrMalformed)
		}
		if err := checkSectors(s.Sectors); err != nil {
			return err
		}
		return checkBounds(bound{"range_m", s.RangeM, 0, 1_000_000}, bound{"clock_ns", s.ClockNs, 0, maxSigmaNs},
			bound{"wind_mm_s", s.WindMmS, 0, 100_000}, bound{"temp_mc", s.TempMC, -90_000, 70_000})
	case "gap":
		if d.Gap.End < d.Gap.Begin {
			return fmt.Errorf("%w: gap ends before it begins", ErrMalformed)
		}
		return checkText("gap.cause", d.Gap.Cause, MaxName)
	}
	return fmt.Errorf("%w: a detection carries exactly one of arrival, bearing, range_bearing, location, trajectory, "+
		"thermal, human, status, gap", ErrMalformed)
}

func (l *Location) check() error {
	if err := l.Position.Check(); err != nil {
		return err
	}
	return l.Covariance.Check()
}

func (t *Trajectory) check() error {
	if len(t.Points) > MaxTrack {
		return fmt.Errorf("%w: trajectory of %d points, at most %d", ErrTooLarge, len(t.Points), MaxTrack)
	}
	for i, p := range t.Points {
		if err := p.Position.Check(); err != nil {
			return fmt.Errorf("trajectory point %d: %w", i, err)
		}
		if err := checkBounds(bound{"sigma_mm", p.SigmaMm, 1, maxSigmaMm}); err != nil {
			return fmt.Errorf("trajectory point %d: %w", i, err)
		}
		if i > 0 && p.Time <= t.Points[i-1].Time {
			return fmt.Errorf("%w: trajectory point %d is not later than the one before", ErrMalformed, i)
		}
	}
	for _, l := range []*Location{t.Launch, t.Impact} {
		if l == nil {
			continue
		}
		if err := l.check(); err != nil {
			return err
		}
	}
	return nil
}

func (h *HumanReport) check() error {
	for _, t := range []struct {
		name, s string
		limit   int
	}{
		{"human.means", h.Means, 16},
		{"human.observation", h.Observation, 16},
		{"human.weapon", h.Weapon, MaxName},
		{"human.text", h.Text, MaxText},
	} {
		if err := checkText(t.name, t.s, t.limit); err != nil {
			return err
		}
	}
	switch {
	case h.CountMax < h.CountMin:
		return fmt.Errorf("%w: human.count_max %d is below its minimum, %d", ErrMalformed, h.CountMax, h.CountMin)
	case h.DistanceMaxMm < h.DistanceMinMm:
		return fmt.Errorf("%w: human.distance_max_mm %d is below its minimum, %d", ErrMalformed, h.DistanceMaxMm,
			h.DistanceMinMm)
	case h.DistanceMinMm < 0:
		return fmt.Errorf("%w: human.distance_min_mm %d is negative", ErrMalformed, h.DistanceMinMm)
	}
	if h.Azimuth != nil {
		return h.Azimuth.check("human.azimuth")
	}
	return nil
}
