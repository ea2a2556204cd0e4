package treaty

import (
	"fmt"
	"slices"
	"unicode/utf8"
)

// Original is a value as a sensor reported it, before conversion. It lets an auditor check the conversion years later.
// Package attribution ignores all Originals except those that SetTrack and SetSelfReported add.
type Original struct {
	// Field is the name of the converted field in the format of sensorio/ndjson, such as "pose_sigma_m" or
	// "location.hae_m". If one value yields several fields, Field names the first of them.
	Field string `cbor:"1,keyasint" json:"field"`
	// Value is the source's text with its unit, such as "37UDQ1234567890" or "25.0 m".
	Value string `cbor:"2,keyasint" json:"value"`
	// Datum is the value's reference, such as "EGM96", "magnetic north" or "+02:00". It is empty for the default: WGS
	// 84 and its ellipsoid, true north, UTC.
	Datum string `cbor:"3,keyasint,omitempty" json:"datum,omitempty"`
	// Statistic is the measure of an uncertainty, such as "CE 90 %", "2 sigma" or "RMS". It is empty for 1 sigma.
	Statistic string `cbor:"4,keyasint,omitempty" json:"statistic,omitempty"`
}

// TrackField is the Original.Field under which a detection stores the sensor's own number or name for its track.
const TrackField = "track"

// SetTrack records the sensor's own name for the track that the detection belongs to.
func (d *Detection) SetTrack(name string) { d.AddOriginal(Original{Field: TrackField, Value: name}) }

// Track returns the name that SetTrack has recorded, or "".
func (d *Detection) Track() string {
	for i := range d.Originals {
		if o := &d.Originals[i]; o.Field == TrackField {
			return o.Value
		}
	}
	return ""
}

// selfReported marks a location that the target has broadcast itself.
var selfReported = Original{Field: "location", Value: "stated by the target"}

// SetSelfReported records that the location is not a measurement: the target broadcast it, and may have lied.
func (d *Detection) SetSelfReported() { d.AddOriginal(selfReported) }

// SelfReported reports whether SetSelfReported has marked the detection.
func (d *Detection) SelfReported() bool { return slices.Contains(d.Originals, selfReported) }

// MaxOriginals bounds the length of Detection.Originals.
const MaxOriginals = 8

// AddOriginal appends o to d.Originals, and never makes the detection invalid. It truncates a long value with "…". It
// drops o if o has invalid UTF-8 or control characters, or if d already has MaxOriginals. Nothing is lost, because the
// node also stores the sensor's raw message.
func (d *Detection) AddOriginal(o Original) {
	const more = "…"
	if at := MaxName - len(more); len(o.Value) > MaxName && utf8.ValidString(o.Value) {
		for !utf8.RuneStart(o.Value[at]) {
			at--
		}
		o.Value = o.Value[:at] + more
	}
	if len(d.Originals) < MaxOriginals && checkOriginals([]Original{o}) == nil {
		d.Originals = append(slices.Clip(d.Originals), o) // Clip, because copies of a detection share the slice
	}
}

func checkOriginals(os []Original) error {
	if len(os) > MaxOriginals {
		return fmt.Errorf("%w: %d originals, at most %d", ErrTooLarge, len(os), MaxOriginals)
	}
	for i, o := range os {
		if o.Field == "" || o.Value == "" {
			return fmt.Errorf("%w: original %d needs a field and a value", ErrMalformed, i)
		}
		for _, s := range []string{o.Field, o.Value, o.Datum, o.Statistic} {
			if err := checkText("text", s, MaxName); err != nil {
				return fmt.Errorf("original %d: %w", i, err)
			}
		}
	}
	return nil
}

// Sector is a range of azimuths that a sensor covers, clockwise from BeginUrad.
type Sector struct {
	BeginUrad int64 `cbor:"1,keyasint" json:"begin_urad"` // microradians clockwise from true north, below a full turn
	WidthUrad int64 `cbor:"2,keyasint" json:"width_urad"` // more than 0, at most a full turn
	RangeM    int64 `cbor:"3,keyasint" json:"range_m"`
}

// MaxSectors bounds the length of SensorStatus.Sectors.
const MaxSectors = 16

func checkSectors(ss []Sector) error {
	if len(ss) > MaxSectors {
		return fmt.Errorf("%w: %d sectors, at most %d", ErrTooLarge, len(ss), MaxSectors)
	}
	for i, s := range ss {
		if err := checkBounds(bound{"begin_urad", s.BeginUrad, 0, fullTurnUrad - 1},
			bound{"width_urad", s.WidthUrad, 1, fullTurnUrad},
			bound{"range_m", s.RangeM, 1, 1_000_000}); err != nil {
			return fmt.Errorf("sector %d: %w", i, err)
		}
	}
	return nil
}
