package klv

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/internal/belief"
	"truceline/treaty"
)

// MediaType marks one local set, with the one before it that it needs.
const MediaType = "application/vnd.misb.st0601"

// Decoder makes detections of one camera's sets: a pure function of the message and these settings.
type Decoder struct {
	Sensor treaty.SensorID
	// Mode is that of sets that do not say it; they can only take REAL away.
	Mode  treaty.Mode
	Trust treaty.Trust
	// TimeSource and TimeSigma are of the platform's clock.
	TimeSource treaty.TimeSource
	TimeSigma  time.Duration
	// Confidence is that there is something where the crew has laid its tracker.
	Confidence treaty.PPM
	// PoseSigmaM is of the camera's place, TargetSigmaM stands in for a target without CE90. 1 sigma of each
	// coordinate.
	PoseSigmaM, TargetSigmaM float64
	// GeoidM is the geoid's height above the ellipsoid where the camera flies: most heights are above the sea.
	GeoidM float64
}

// Sets come with every frame. One status in statusEvery and one detection of a target in markEvery carry a native ID of
// their own; the others have the same, and the intake drops them as repeats.
const (
	statusEvery = 10 * time.Second
	markEvery   = time.Second
)

// Validate reports all problems.
func (c Decoder) Validate() error {
	d := c.base(1, treaty.Hash{})
	d.Class, d.Status = treaty.ClassOther, &treaty.SensorStatus{System: "OK"}
	errs := []error{d.Check()}
	if !(c.TargetSigmaM > 0 && c.TargetSigmaM < 100_000 && c.PoseSigmaM > 0 && c.PoseSigmaM < 100_000) {
		errs = append(errs, errors.New("pose_sigma_m and target_sigma_m must be above 0 and below 100,000"))
	}
	if !(math.Abs(c.GeoidM) < 200) {
		errs = append(errs, fmt.Errorf("geoid_m is %v: it must be within 110 m", c.GeoidM))
	}
	return errors.Join(errs...)
}

// Name is the decoder's name and version.
func (Decoder) Name() string { return "klv/1" }

// PassedOver says why a message brings nothing.
func (Decoder) PassedOver(sensorio.Raw) string {
	return "the set does not say where the camera is: it is between two fixes, or of items that change rarely"
}

// usedTags are the items that the decoder reads.
var usedTags = []Tag{
	Checksum, TimeStamp, SensorLatitude, SensorLongitude, SensorAltitude, TargetLatitude, TargetLongitude,
	TargetElevation, TargetCE90, Flags, SensorHeight, OperationalMode, Amendment, SensorHeightHigh, LeapSeconds,
	CorrectionOffset,
}

// Unused names the items that the decoder does not read, and a target that it skips.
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
	if ds, _ := c.Decode(r); hasTarget && len(ds) == 1 { // the status alone
		names = append(names, "the target while neither tracker nor laser is on")
	}
	return names
}

// Decode reads a message: the last set is the message, those before it say what it leaves out.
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
			for _, t := range onChange {
				if !s.has(t) && before.has(t) {
					s = append(s, Item{t, before.Bytes(t)})
				}
			}
			return c.set(s, before, treaty.HashOf(r.Bytes))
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

func (c Decoder) set(s, before Set, hash treaty.Hash) ([]treaty.Detection, error) {
	at, late, err := s.time(before)
	if err != nil {
		return nil, err
	}
	here, ok := s.place(SensorLatitude, SensorLongitude)
	if !ok {
		return nil, nil // a set between two fixes, or of items that change rarely
	}
	d := c.base(at, hash)
	if late != 0 {
		d.AddOriginal(treaty.Original{
			Field: "time", Value: fmt.Sprintf("%d us", raw(s.Bytes(TimeStamp), false)),
			Datum: fmt.Sprintf("MISP, %+g s to UTC", late.Seconds()),
		})
	}
	if h, ok := s.high(); ok {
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
	status.NativeID = slot(status.Status.System, at, statusEvery)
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
		// No item tells what it is. VEHICLE is the word for what is there and has not fired.
		d.NativeID, d.Class = slot("target", at, markEvery), treaty.ClassVehicle
		if flags&ImageInvalid != 0 {
			d.Confidence = min(d.Confidence, belief.Doubtful)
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

func slot(what string, at treaty.Time, every time.Duration) string {
	return what + "@" + (at - at%treaty.Time(every)).String()
}

// seaLevel is what most heights count from.
const seaLevel = "MSL"

// time is the set's in UTC, and by how much that is later than item 2. It counts without leap seconds where item 136
// tells them, and as POSIX does elsewhere; item 137 corrects it where the clock was found wrong after the flight.
func (s Set) time(before Set) (at treaty.Time, late time.Duration, err error) {
	b := s.Bytes(TimeStamp)
	if b == nil {
		return 0, 0, bad("item 2 is missing: without a time it is not a measurement")
	}
	var leap, off int64
	if b := s.or(before, LeapSeconds); len(b) <= 4 {
		leap = raw(b, true)
	}
	if b := s.or(before, CorrectionOffset); len(b) <= 8 {
		off = raw(b, true)
	}
	const most = 1 << 52 // microseconds: the year 2112
	us := raw(b, false)
	if us <= 0 || us > most || leap < -100 || leap > 100 || off < -most || off > most || us+off <= 0 || us+off > most {
		return 0, 0, bad("%d microseconds since 1970, corrected by %d, and %d leap seconds are not a time", us, off, leap)
	}
	late = time.Duration(leap)*time.Second + time.Duration(off)*time.Microsecond
	return treaty.Time(us * 1000).Add(late), late, nil
}

// or is an item of s, or else of the set before it.
func (s Set) or(before Set, t Tag) []byte {
	if b := s.Bytes(t); b != nil {
		return b
	}
	return before.Bytes(t)
}

// mode is what item 77 says; REAL where it says nothing.
func (s Set) mode(before Set) treaty.Mode {
	b := s.or(before, OperationalMode)
	switch {
	case b == nil || b[0] == 1: // operational
		return treaty.ModeReal
	case b[0] == 2 || b[0] == 3: // training, exercise
		return treaty.ModeExercise
	}
	return treaty.ModeTest // maintenance, test, and what nobody says to be operational
}

// place is a latitude and longitude; false: not there, or the standard's value for an error.
func (s Set) place(lat, lon Tag) (p treaty.Position, ok bool) {
	a, b := s.Bytes(lat), s.Bytes(lon)
	if a == nil || b == nil || raw(a, true) == math.MinInt32 || raw(b, true) == math.MinInt32 {
		return p, false
	}
	return treaty.Position{LatE7: e7(raw(a, true), 90e7), LonE7: e7(raw(b, true), 180e7)}, true
}

// e7 is an angle in 1e-7 degree, rounded: steps of which 2^31-1 are span.
func e7(steps, span int64) int64 {
	half := int64(math.MaxInt32 / 2)
	if steps < 0 {
		half = -half
	}
	return (steps*span + half) / math.MaxInt32
}

// Target is where the crosshair lies, with the errors as they were sent: the circle and the height that hold 90 %.
type Target struct {
	Position     treaty.Position // its height is above the sea
	CE90M, LE90M float64         // 0: not said
}

// SigmaM is 1 sigma of each horizontal coordinate: a circle of 2.1460 sigma holds 90 % of a round normal distribution.
func (t Target) SigmaM() float64 { return t.CE90M / math.Sqrt(2*math.Ln10) }

// HeightSigmaM is 1 sigma of the height: 1.6449 sigma to both sides hold 90 %.
func (t Target) HeightSigmaM() float64 { return t.LE90M / 1.6448536 }

// Target is the set's, where it has one.
func (s Set) Target() (t Target, ok bool) {
	t.Position, ok = s.place(TargetLatitude, TargetLongitude)
	if h, has := s.Number(TargetElevation); has {
		t.Position.HAEmm = int64(h * 1000)
	}
	t.CE90M, _ = s.Number(TargetCE90)
	t.LE90M, _ = s.Number(TargetLE90)
	return t, ok
}
