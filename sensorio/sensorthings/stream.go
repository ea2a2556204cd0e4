package sensorthings

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// A Quantity names the meaning and unit of a result, such as temp_c.
type Quantity string

// kind is the type of measurement to which a quantity belongs.
type kind byte

const (
	anyKind kind = iota // combines with every other kind
	weather
	sound
	direction
	place
)

const windFrom Quantity = "wind_from_deg"

// quantities describes each known quantity: its kind, the decimal places to parse, and how to store it in a detection.
var quantities = map[Quantity]struct {
	kind   kind
	places int
	set    func(d *treaty.Detection, v, sigmaUrad int64)
}{
	"temp_c": {weather, 3, func(d *treaty.Detection, v, _ int64) { d.Status.TempMC, d.Status.HaveTemp = v, true }},
	"temp_k": {weather, 3, func(d *treaty.Detection, v, _ int64) {
		d.Status.TempMC, d.Status.HaveTemp = v-273_150, true
	}},
	"wind_m_s":  {weather, 3, func(d *treaty.Detection, v, _ int64) { d.Status.WindMmS = v }},
	"wind_km_h": {weather, 3, func(d *treaty.Detection, v, _ int64) { d.Status.WindMmS = (v*10 + 18) / 36 }},
	"wind_kn":   {weather, 3, func(d *treaty.Detection, v, _ int64) { d.Status.WindMmS = (v*1852 + 1800) / 3600 }},
	// Directions are in degrees clockwise from true north. A wind's direction is the one from which it blows.
	windFrom:           {weather, 6, func(d *treaty.Detection, v, s int64) { d.Status.WindFrom = angle(v, s) }},
	"back_azimuth_deg": {sound, 6, func(d *treaty.Detection, v, s int64) { d.Arrival.BackAzimuth = angle(v, s) }},
	"azimuth_deg":      {direction, 6, func(d *treaty.Detection, v, s int64) { d.Bearing.Azimuth = *angle(v, s) }},
	// level_db is the sound pressure level of an impulse, relative to 20 uPa.
	"level_db": {sound, 2, func(d *treaty.Detection, v, _ int64) { d.Arrival.AmplitudeMB = v }},
	// confidence is from 0 to 1.
	"confidence": {anyKind, 6, func(d *treaty.Detection, v, _ int64) { d.Confidence = treaty.PPM(v) }},
	// The quantity "event" states whether a sound was detected. The quantity "place" states whether an object is at the
	// Observation's place (its FeatureOfInterest). For both, false and 0 mean no.
	"event": {sound, 0, nil},
	"place": {place, 0, nil},
	// The quantity "other" marks an element to ignore in an Observation that has several results.
	"other": {anyKind, 0, nil},
}

// limits holds the valid range of each quantity, scaled to an integer by the quantity's decimal places. For example,
// temp_c has three places, so 70_000 means 70 degrees.
var limits = map[Quantity][2]int64{
	"wind_m_s": {0, 100_000}, "wind_km_h": {0, 360_000}, "wind_kn": {0, 194_000}, "confidence": {0, 1e6},
	"level_db": {-10_000, 30_000},
	windFrom:   {0, 360e6}, "back_azimuth_deg": {0, 360e6}, "azimuth_deg": {0, 360e6}, "temp_c": {-90_000, 70_000},
	"temp_k": {183_150, 343_150},
}

func angle(microDeg, sigmaUrad int64) *treaty.Angle {
	// Multiply by pi/180 in fixed point. The factor's rounding error is a third of a microradian over a full turn.
	return &treaty.Angle{Urad: (microDeg*17_453_293 + 5e8) / 1e9, SigmaUrad: sigmaUrad}
}

// A Stream is the configuration of one Datastream: one sensor's series of measurements.
type Stream struct {
	// The quantity of each result: `temp_c`, `temp_k`, `wind_m_s`, `wind_km_h`, `wind_kn`, `wind_from_deg`,
	// `back_azimuth_deg`, `azimuth_deg`, `level_db`, `confidence`, `event`, `place`, or `other` to ignore it.
	Results []Quantity `yaml:"results"`
	// The server's own names for their units, if they are not those of UCUM or QUDT.
	Units []string `yaml:"units"`

	// Detection is the template for the stream's detections. It sets Sensor, Modality (except for weather), TimeSource,
	// Time.SigmaNs, Pose, Class and Confidence. The decoder fills in the rest.
	Detection treaty.Detection `yaml:"-"`
	// SigmaUrad is the sigma of directions, and PlaceSigmaMm the sigma of positions.
	SigmaUrad, PlaceSigmaMm int64 `yaml:"-"`
}

// address matches the address of a Datastream, such as Datastreams(7), anywhere in a link, topic or path.
var address = regexp.MustCompile(`(?:Multi)?Datastreams\([^()/]{1,64}\)`)

// addressIn returns the Datastream address in a link, topic or path, or "" if there is none. It removes the optional
// quotes around a textual ID.
func addressIn(s string) string { return strings.ReplaceAll(address.FindString(s), "'", "") }

// check returns the errors in the configuration of the stream with the given address.
func (s *Stream) check(name string) error {
	if addressIn(name) != name {
		return fmt.Errorf("%q is not an address such as Datastreams(7) or MultiDatastreams(3), without quotes", name)
	}
	if len(s.Results) != 1 && (len(s.Results) == 0 || !strings.HasPrefix(name, "Multi")) {
		return fmt.Errorf("results: %d of them; a Datastream has one, a MultiDatastream one or more", len(s.Results))
	}
	var errs []error
	of := anyKind
	for i, q := range s.Results {
		k, ok := quantities[q]
		switch {
		case !ok:
			errs = append(errs, fmt.Errorf("results: %q is unknown: use one of %s", q, strings.Join(names(), ", ")))
		case k.kind != anyKind && of != anyKind && k.kind != of:
			errs = append(errs, fmt.Errorf("results: %s does not go with those before it: one detection is one measurement", q))
		case q != "other" && slices.Contains(s.Results[:i], q):
			errs = append(errs, fmt.Errorf("results: %s comes twice", q))
		}
		of = max(of, k.kind)
	}
	if len(errs) == 0 && of == anyKind {
		errs = append(errs, errors.New("results: nothing in it is a measurement"))
	}
	speed := slices.ContainsFunc(s.Results, func(q Quantity) bool {
		return strings.HasPrefix(string(q), "wind_") && q != windFrom
	})
	if slices.Contains(s.Results, windFrom) != speed {
		errs = append(errs, errors.New("results: a wind has a speed and a direction: "+
			"both belong in one MultiDatastream"))
	}
	if slices.Contains(s.Results, windFrom) && s.SigmaUrad < 1 {
		errs = append(errs, errors.New("angle_sigma: a wind's direction needs its 1 sigma"))
	}
	return errors.Join(errs...)
}

func names() (out []string) {
	for q := range quantities {
		out = append(out, string(q))
	}
	slices.Sort(out)
	return out
}

// newDetection returns a copy of the stream's template detection, with an empty measurement of the kind that the stream
// reports: a weather status, a sound's arrival, a bearing or a location.
func (s *Stream) newDetection() treaty.Detection {
	d := s.Detection
	for _, q := range s.Results {
		switch quantities[q].kind {
		case weather:
			d.Status = &treaty.SensorStatus{System: "OK"}
			// There is no modality (kind of sensor) for weather, so the status counts as a human report. An acoustic
			// status would wrongly claim that the station listens for shots.
			d.Modality = treaty.ModalityHuman
		case sound:
			d.Arrival = &treaty.Arrival{Phase: treaty.PhaseUnknown}
		case direction:
			d.Bearing = &treaty.Bearing{}
		case place:
			d.Location = &treaty.Location{Covariance: treaty.Covariance{
				EE: s.PlaceSigmaMm * s.PlaceSigmaMm,
				NN: s.PlaceSigmaMm * s.PlaceSigmaMm,
			}}
		}
	}
	return d
}

// setQuantity parses number as quantity q, checks its range, and stores it in d.
func (s *Stream) setQuantity(d *treaty.Detection, q Quantity, number string) error {
	k := quantities[q]
	v, ok := ndjson.Decimal(number, k.places)
	if l := limits[q]; !ok || v < l[0] || v > l[1] {
		return fmt.Errorf("result: %s is not a valid %s", number, q)
	}
	k.set(d, v, s.SigmaUrad)
	if unit := map[Quantity]string{"wind_km_h": " km/h", "wind_kn": " kn"}[q]; unit != "" {
		d.AddOriginal(treaty.Original{Field: "status.wind_m_s", Value: number + unit})
	}
	return nil
}
