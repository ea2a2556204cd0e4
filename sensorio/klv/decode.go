package klv

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// MediaType is the media type of a set: the metadata of one frame of a drone's video (MISB ST 0601). An extra set may
// precede it, with the earlier values of the items that it omits.
const MediaType = "application/vnd.misb.st0601"

// A Decoder converts the metadata of one drone camera's video to detections. Its result depends only on the message and
// these settings.
type Decoder struct {
	// The camera's name.
	Sensor treaty.SensorID `yaml:"sensor"`
	// The source of the sensor's clock.
	TimeSource treaty.TimeSource `yaml:"time_source"`
	// The sigma of that clock.
	TimeSigma time.Duration `yaml:"time_sigma"`
	// The sigma of the camera's position.
	PoseSigmaM float64 `yaml:"pose_sigma_m"`
	// The sigma of a target's position without CE90 (90 % circular error).
	TargetSigmaM float64 `yaml:"target_sigma_m"`
	// Sea level above the ellipsoid in the area.
	GeoidM float64 `yaml:"geoid_m"`

	// Mode applies to metadata that states no operational mode. The metadata can override it, but never to REAL.
	Mode       treaty.Mode  `yaml:"-"`
	Trust      treaty.Trust `yaml:"-"`
	Confidence treaty.PPM   `yaml:"-"`
}

// Metadata arrives with every video frame, which is far too often to keep it all. The sensor intake drops detections
// that repeat a NativeID, so the decoder thins the data by reusing IDs. Equal statuses share an ID within each period
// of statusEvery, and all targets share one within each period of targetEvery.
const (
	statusEvery = 10 * time.Second
	targetEvery = time.Second
)

// Validate returns all errors in the settings.
func (c Decoder) Validate() error {
	d := c.base(1, treaty.Hash{})
	d.Class, d.Status = treaty.ClassOther, &treaty.SensorStatus{System: "OK"}
	errs := []error{d.Check()}
	if !(c.TargetSigmaM > 0 && c.TargetSigmaM < 100_000 && c.PoseSigmaM > 0 && c.PoseSigmaM < 100_000) {
		errs = append(errs, errors.New("pose_sigma_m and target_sigma_m must be above 0 and below 100,000"))
	}
	if !(math.Abs(c.GeoidM) < 200) {
		errs = append(errs, fmt.Errorf("geoid_m is %v: it must be above -200 and below 200", c.GeoidM))
	}
	return errors.Join(errs...)
}

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "klv/1" }

// PassedOver returns the reason why a message yields no detection.
func (Decoder) PassedOver(sensorio.Raw) string {
	return "the set does not say where the camera is: it is between two fixes, or of items that change rarely"
}

// usedTags are the items that the decoder reads.
var usedTags = []Tag{
	Checksum, TimeStamp, SensorLatitude, SensorLongitude, SensorAltitude, TargetLatitude, TargetLongitude,
	TargetElevation, TargetCE90, Flags, SensorHeight, OperationalMode, Amendment, SensorHeightHigh, LeapSeconds,
	CorrectionOffset,
}

// Unused names the metadata items that the decoder does not read. It also notes if the message has a target position
// that yields no detection.
func (c Decoder) Unused(r sensorio.Raw) (names []string) {
	hasTarget := false
	for s, rest, err := Parse(r.Bytes); err == nil; s, rest, err = Parse(rest) {
		_, hasTarget = s.Target()
		for _, item := range s {
			if !slices.Contains(usedTags, item.Tag) {
				names = append(names, fmt.Sprintf("item %d", item.Tag))
			}
		}
	}
	if ds, _ := c.Decode(r); hasTarget && len(ds) == 1 { // the only detection is the status
		names = append(names, "the target while neither tracker nor laser is on")
	}
	return names
}

// Decode converts a message to detections. The message ends with a set: the metadata items of one video frame. An extra
// set may come first, with earlier values for the items that the frame's own set omits.
func (c Decoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	var before Set
	for b := r.Bytes; ; {
		s, rest, err := Parse(b)
		if err != nil {
			return nil, err
		}
		if len(rest) == 0 {
			if s, err = s.amended(); err != nil {
				return nil, err
			}
			for _, t := range onChangeTags {
				if !s.has(t) && before.has(t) {
					s = append(s, Item{t, before.Bytes(t)})
				}
			}
			return c.detections(s, before, treaty.HashOf(r.Bytes))
		}
		before, b = s, rest
	}
}

func (c Decoder) base(at treaty.Time, hash treaty.Hash) treaty.Detection {
	return treaty.Detection{
		Sensor: c.Sensor, Modality: treaty.ModalityCamera, Mode: c.Mode, Trust: c.Trust, Raw: hash,
		TimeSource: c.TimeSource,
		Time:       treaty.TimeQuantity{Value: at, SigmaNs: c.TimeSigma.Nanoseconds()}, Confidence: c.Confidence,
		Pose: treaty.Pose{SigmaMm: max(1, int64(min(c.PoseSigmaM, 1e6)*1000))},
	}
}

func (c Decoder) detections(s, before Set, hash treaty.Hash) ([]treaty.Detection, error) {
	at, late, err := s.time(before)
	if err != nil {
		return nil, err
	}
	here, ok := s.position(SensorLatitude, SensorLongitude)
	if !ok {
		return nil, nil // the metadata has no camera position, as happens between two satellite fixes
	}
	d := c.base(at, hash)
	if late != 0 {
		d.AddOriginal(treaty.Original{
			Field: "time", Value: fmt.Sprintf("%d us", integer(s.Bytes(TimeStamp), false)),
			Datum: fmt.Sprintf("MISP, %+g s to UTC", late.Seconds()),
		})
	}
	if h, ok := s.extendedHeight(); ok {
		here.HAEmm = int64(h * 1000)
	} else if h, ok := s.Number(SensorHeight); ok {
		here.HAEmm = int64(h * 1000)
	} else if h, ok := s.Number(SensorAltitude); ok {
		here.HAEmm = int64((h + c.GeoidM) * 1000)
		d.AddOriginal(treaty.Original{Field: "hae_m", Value: fmt.Sprintf("%.1f m", h), Datum: seaLevel})
	}
	d.Mode, d.Pose.Position, d.Class = max(d.Mode, s.mode(before)), here, treaty.ClassOther
	flags := byte(0)
	if b := s.Bytes(Flags); b != nil {
		flags = b[0]
	}

	status := d
	status.Confidence, status.Status = treaty.Certain, &treaty.SensorStatus{System: "OK"}
	if flags&ImageInvalid != 0 {
		status.Status.System = "WARNING"
	}
	status.NativeID = intervalID(status.Status.System, at, statusEvery)
	out := []treaty.Detection{status}

	if t, ok := s.Target(); ok && flags&(LaserOn|AutoTrackOn) != 0 {
		sigma := c.TargetSigmaM
		if t.CE90M > 0 {
			sigma = t.SigmaM()
			d.AddOriginal(treaty.Original{
				Field: "location.cov_ee_m2", Value: fmt.Sprintf("%.1f m", t.CE90M),
				Statistic: "CE 90 %",
			})
		}
		if h, ok := s.Number(TargetElevation); ok {
			d.AddOriginal(treaty.Original{Field: "location.hae_m", Value: fmt.Sprintf("%.1f m", h), Datum: seaLevel})
		}
		mm := int64(math.Ceil(sigma * 1000))
		t.Position.HAEmm += int64(c.GeoidM * 1000)
		d.Location = &treaty.Location{Position: t.Position, Covariance: treaty.Covariance{EE: mm * mm, NN: mm * mm}}
		// The metadata does not classify the target. VEHICLE stands for an object that is present but has not fired.
		d.NativeID, d.Class = intervalID("target", at, targetEvery), treaty.ClassVehicle
		if flags&ImageInvalid != 0 {
			d.Confidence = min(d.Confidence, confidence.Doubtful)
		}
		out = append(out, d)
	}
	for i := range out {
		if err := out[i].Check(); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func intervalID(what string, at treaty.Time, every time.Duration) string {
	return what + "@" + (at - at%treaty.Time(every)).String()
}

// seaLevel names mean sea level, from which most heights in this format (MISB ST 0601) are measured.
const seaLevel = "MSL"

// time returns the set's time in UTC, and the correction that was added to its time stamp (item 2). The correction is
// the sum of the leap seconds (item 136) and the post-flight clock offset (item 137). Without them, the time stamp is
// read as POSIX time.
func (s Set) time(before Set) (at treaty.Time, late time.Duration, err error) {
	b := s.Bytes(TimeStamp)
	if b == nil {
		return 0, 0, malformed("item 2 is missing: without a time it is not a measurement")
	}
	var leap, off int64
	if b := s.bytesOr(before, LeapSeconds); len(b) <= 4 {
		leap = integer(b, true)
	}
	if b := s.bytesOr(before, CorrectionOffset); len(b) <= 8 {
		off = integer(b, true)
	}
	const maxUs = 1 << 52 // the year 2112
	us := integer(b, false)
	if us <= 0 || us > maxUs || leap < -100 || leap > 100 || off < -maxUs || off > maxUs || us+off <= 0 ||
		us+off > maxUs {
		return 0, 0, malformed("%d microseconds since 1970, corrected by %d, and %d leap seconds are not a time",
			us, off, leap)
	}
	late = time.Duration(leap)*time.Second + time.Duration(off)*time.Microsecond
	return treaty.Time(us * 1000).Add(late), late, nil
}

// bytesOr returns the value of item t in s. If s has none, it returns the value in `before`, the earlier metadata.
func (s Set) bytesOr(before Set, t Tag) []byte {
	if b := s.Bytes(t); b != nil {
		return b
	}
	return before.Bytes(t)
}

// mode returns the mode, such as EXERCISE, that the metadata declares in its item "operational mode" (tag 77). It
// returns REAL if that item is absent.
func (s Set) mode(before Set) treaty.Mode {
	b := s.bytesOr(before, OperationalMode)
	switch {
	case b == nil || b[0] == 1: // operational
		return treaty.ModeReal
	case b[0] == 2 || b[0] == 3: // training, exercise
		return treaty.ModeExercise
	}
	return treaty.ModeTest // maintenance, test, and any other value
}

// position returns the position held by the items with the tags lat and lon. ok is false if either item is absent or
// holds the standard's error value.
func (s Set) position(lat, lon Tag) (p treaty.Position, ok bool) {
	a, b := s.Bytes(lat), s.Bytes(lon)
	if a == nil || b == nil || integer(a, true) == math.MinInt32 || integer(b, true) == math.MinInt32 {
		return p, false
	}
	return treaty.Position{LatE7: e7(integer(a, true), 90e7), LonE7: e7(integer(b, true), 180e7)}, true
}

// e7 converts an encoded angle to 1e-7 degree, rounded. `steps` is the encoded integer. `span` is the angle, in 1e-7
// degree, that the largest such integer (2^31-1) stands for.
func e7(steps, span int64) int64 {
	half := int64(math.MaxInt32 / 2)
	if steps < 0 {
		half = -half
	}
	return (steps*span + half) / math.MaxInt32
}

// A Target is the position under the camera's crosshair, with its 90 % circular and linear errors.
type Target struct {
	Position     treaty.Position // its height is above sea level, not above the ellipsoid
	CE90M, LE90M float64         // 0 if not stated
}

// SigmaM returns the sigma of each horizontal coordinate. A radius of 2.1460 sigma contains 90 % of a circular normal
// distribution.
func (t Target) SigmaM() float64 { return t.CE90M / math.Sqrt(2*math.Ln10) }

// HeightSigmaM returns the sigma of the height. An interval of ±1.6449 sigma contains 90 % of a normal distribution.
func (t Target) HeightSigmaM() float64 { return t.LE90M / 1.6448536 }

// Target returns the set's target, and reports whether the set has one.
func (s Set) Target() (t Target, ok bool) {
	t.Position, ok = s.position(TargetLatitude, TargetLongitude)
	if h, has := s.Number(TargetElevation); has {
		t.Position.HAEmm = int64(h * 1000)
	}
	t.CE90M, _ = s.Number(TargetCE90)
	t.LE90M, _ = s.Number(TargetLE90)
	return t, ok
}
