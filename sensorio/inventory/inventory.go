package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// An Inventory lists a nation's sensors, sorted by id and then by time. A nil Inventory is empty.
type Inventory struct {
	Sensors []Sensor `json:"sensors"`
	// Problems are the parts of the StationXML document that cannot be used.
	Problems []error `json:"-"`
}

// A Sensor is one entry of the inventory: a sensor at one position during one period.
type Sensor struct {
	ID       treaty.SensorID `json:"sensor"`
	Modality treaty.Modality `json:"modality"`
	Pose     treaty.Pose     `json:"pose"`
	// From and Until bound the period in which the entry is valid. 0 means unbounded.
	From  treaty.Time `json:"from,omitempty"`
	Until treaty.Time `json:"until,omitempty"`
	// Mobile sensors report their own positions, which are not checked.
	Mobile bool `json:"mobile,omitempty"`
	// HeadingDeg is the direction of the sensor's axis or first channel, clockwise from true north. It is nil if
	// unknown.
	HeadingDeg *float64 `json:"heading_deg,omitempty"`
	// Elements are the positions of an array's elements, relative to Pose.
	Elements    []Element    `json:"elements,omitempty"`
	Clock       *Clock       `json:"clock,omitempty"`
	Calibration *Calibration `json:"calibration,omitempty"`
	// HearsM is the range at which the sensor detects a howitzer, or 0 if unknown.
	HearsM int64 `json:"hears_m,omitempty"`
	// Channel is the StationXML channel that the entry came from, if any.
	Channel string `json:"channel,omitempty"`
}

// An Element is the offset of one element of an array from the sensor's pose.
type Element struct {
	EastM  float64 `yaml:"east_m" json:"east_m"`
	NorthM float64 `yaml:"north_m" json:"north_m"`
	UpM    float64 `yaml:"up_m" json:"up_m"`
}

// Clock describes a sensor's time source and the standard deviation of its error.
type Clock struct {
	Source treaty.TimeSource `yaml:"source" json:"source"`
	Sigma  time.Duration     `yaml:"sigma" json:"sigma_ns"`
}

// Calibration is the date and result of a sensor's last calibration.
type Calibration struct {
	Date time.Time `yaml:"date" json:"date"`
	// Sensitivity is the sensor's output per unit of input.
	Sensitivity float64 `yaml:"sensitivity" json:"sensitivity"`
	// Unit is the unit of the sensitivity, such as "V/Pa".
	Unit string `yaml:"unit" json:"unit"`
}

const (
	maxSensors  = 20_000
	maxElements = 64
	maxArrayM   = 20_000 // the widest infrasound arrays are some kilometres across
	// minHearsM and maxHearsM bound the range, in metres, at which a sensor may be said to detect a howitzer. A longer
	// range is implausible, and suggests a mistake in the unit.
	minHearsM, maxHearsM = 100, 50_000
)

// ErrPlace means that a sensor's reported position does not match the inventory.
var ErrPlace = errors.New("place: it is not where the inventory has the sensor")

// New checks the entries, and returns their inventory. The error lists every problem.
func New(sensors []Sensor) (*Inventory, error) {
	if len(sensors) > maxSensors {
		return nil, fmt.Errorf("%w: %d sensors, at most %d", treaty.ErrTooLarge, len(sensors), maxSensors)
	}
	inv := &Inventory{Sensors: sensors}
	errs := []error{inv.order()}
	for i := range sensors {
		errs = append(errs, sensors[i].check())
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	return inv, nil
}

// Of returns all entries of a sensor, sorted by time.
func (inv *Inventory) Of(id treaty.SensorID) []Sensor {
	if inv == nil {
		return nil
	}
	first, _ := slices.BinarySearchFunc(inv.Sensors, id, func(s Sensor, id treaty.SensorID) int {
		return cmp.Compare(s.ID, id)
	})
	n := first
	for n < len(inv.Sensors) && inv.Sensors[n].ID == id {
		n++
	}
	return inv.Sensors[first:n]
}

// Reach returns the range in metres at which a sensor detects a howitzer at the given time, or 0 if unknown.
func (inv *Inventory) Reach(id treaty.SensorID, at treaty.Time) int64 {
	if s, ok := inv.At(id, at); ok {
		return s.HearsM
	}
	return 0
}

// At returns the entry of a sensor that is valid at the given time, and reports whether there is one.
func (inv *Inventory) At(id treaty.SensorID, at treaty.Time) (*Sensor, bool) {
	all := inv.Of(id)
	for i := range all {
		if all[i].valid(at) {
			return &all[i], true
		}
	}
	return nil, false
}

// Now returns all entries that are valid at the given time.
func (inv *Inventory) Now(at treaty.Time) (out []Sensor) {
	if inv == nil {
		return nil
	}
	for i := range inv.Sensors {
		if inv.Sensors[i].valid(at) {
			out = append(out, inv.Sensors[i])
		}
	}
	return out
}

func (s *Sensor) valid(at treaty.Time) bool { return at >= s.From && (s.Until == 0 || at < s.Until) }

// A sensor's reported position is accepted if its distance from the inventory's position is at most toleranceSigmas
// times their combined sigma. A distance of up to minToleranceM is always accepted, because maps and receivers differ
// in their geodetic datum.
const (
	toleranceSigmas = 4
	minToleranceM   = 10
)

// Check compares a sensor's reported position with its entry, and returns ErrPlace if they are further apart than their
// sigmas allow. It ignores heights, because heights above sea level and above the ellipsoid are often confused. It
// accepts any position from an unlisted or mobile sensor.
func (inv *Inventory) Check(id treaty.SensorID, at treaty.Time, p treaty.Pose) error {
	all := inv.Of(id)
	if len(all) == 0 {
		return nil
	}
	s, ok := inv.At(id, at)
	if !ok {
		return fmt.Errorf("%w: it has no entry for %q at %s: add one that starts when the sensor was moved",
			ErrPlace, id, at)
	}
	if s.Mobile {
		return nil
	}
	off, most := Apart(s.Pose.Position, p.Position),
		max(minToleranceM, toleranceSigmas*math.Hypot(float64(s.Pose.SigmaMm), float64(p.SigmaMm))/1000)
	if off > most {
		return fmt.Errorf("%w: %q says %s, which is %.0f m from %s, and at most %.0f m fit both errors: correct the sensor's place, or the entry",
			ErrPlace, id, p.Position, off, s.Pose.Position, most)
	}
	return nil
}

// Apart returns the great-circle distance between a and b in metres, accurate to 0.5 %.
func Apart(a, b treaty.Position) float64 {
	lat1, lon1 := a.Degrees()
	lat2, lon2 := b.Degrees()
	const rad, radius = math.Pi / 180, 6_371_009
	sinLat, sinLon := math.Sin((lat2-lat1)*rad/2), math.Sin((lon2-lon1)*rad/2)
	return 2 * radius * math.Asin(min(1, math.Sqrt(sinLat*sinLat+math.Cos(lat1*rad)*math.Cos(lat2*rad)*sinLon*sinLon)))
}

// order sorts the entries, and returns an error if two entries of one sensor overlap in time.
func (inv *Inventory) order() error {
	slices.SortStableFunc(inv.Sensors, func(a, b Sensor) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.From, b.From))
	})
	var errs []error
	for i := 1; i < len(inv.Sensors); i++ {
		a, b := &inv.Sensors[i-1], &inv.Sensors[i]
		if a.ID == b.ID && (a.Until == 0 || a.Until > b.From) {
			errs = append(errs, fmt.Errorf("sensor %q: two entries overlap at %s: "+
				"end the first when the sensor was moved, and start the second then", a.ID, b.From))
		}
	}
	return errors.Join(errs...)
}

// check reports all problems of an entry.
func (s *Sensor) check() error {
	var errs []error
	bad := func(is bool, format string, args ...any) {
		if is {
			errs = append(errs, fmt.Errorf("sensor %q: "+format, append([]any{s.ID}, args...)...))
		}
	}
	bad(s.From < 0 || s.Until < 0 || s.Until != 0 && s.Until <= s.From,
		"it is valid from %s to %s: from must be earlier than to", s.From, s.Until)
	// Validate the id, modality and pose by the rules for a detection.
	d := treaty.Detection{
		Sensor: s.ID, Modality: s.Modality, Mode: treaty.ModeTest, Time: treaty.TimeQuantity{Value: 1, SigmaNs: 1},
		TimeSource: treaty.TimeUnknown,
		Pose:       s.Pose, Class: treaty.ClassUndetermined, Trust: treaty.TrustManual,
		Status: &treaty.SensorStatus{System: "OK"},
	}
	if err := d.Check(); err != nil {
		bad(true, "%w", err)
	}
	bad(s.HeadingDeg != nil && !(*s.HeadingDeg >= 0 && *s.HeadingDeg <= 360),
		"heading_deg: 0 to 360, clockwise from true north")
	bad(len(s.Elements) > maxElements, "%d elements, at most %d", len(s.Elements), maxElements)
	for i, e := range s.Elements {
		bad(!(math.Abs(e.EastM)+math.Abs(e.NorthM)+math.Abs(e.UpM) <= maxArrayM),
			"element %d lies over %d m from its array: write metres from its pose", i+1, maxArrayM)
		bad(slices.Contains(s.Elements[:i], e), "element %d is there twice", i+1)
	}
	bad(s.HearsM != 0 && (s.HearsM < minHearsM || s.HearsM > maxHearsM),
		"hears: %d m: say how far it hears a howitzer in an ordinary wind, such as 9km; %d m to %d km", s.HearsM,
		minHearsM, maxHearsM/1000)
	if c := s.Clock; c != nil {
		bad(!c.Source.Valid() || c.Sigma <= 0 || c.Sigma > time.Hour,
			"clock: it needs a source such as GNSS, and a sigma of at most an hour")
	}
	if c := s.Calibration; c != nil {
		bad(c.Date.IsZero() || !(math.Abs(c.Sensitivity) <= math.MaxFloat64) || c.Sensitivity == 0 || c.Unit == "" ||
			len(c.Unit) > treaty.MaxName,
			"calibration: it needs a date, a sensitivity and its unit, such as {date: 2026-03-01, sensitivity: 0.05, unit: V/Pa}")
	}
	return errors.Join(errs...)
}
