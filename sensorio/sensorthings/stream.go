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

// Quantity is what a result is, with its unit.
type Quantity string

// kind is the measurement that a quantity is of.
type kind byte

const (
	ofAll kind = iota // goes with each of the others
	weather
	sound
	direction
	place
)

const windFrom Quantity = "wind_from_deg"

// quantities are those that are known: what they are of, the decimal places to read, and what to set.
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
	// Degrees clockwise from true north; the wind's are where it comes from.
	windFrom:           {weather, 6, func(d *treaty.Detection, v, s int64) { d.Status.WindFrom = angle(v, s) }},
	"back_azimuth_deg": {sound, 6, func(d *treaty.Detection, v, s int64) { d.Arrival.BackAzimuth = angle(v, s) }},
	"azimuth_deg":      {direction, 6, func(d *treaty.Detection, v, s int64) { d.Bearing.Azimuth = *angle(v, s) }},
	// level_db is the level of an impulse, re 20 uPa.
	"level_db": {sound, 2, func(d *treaty.Detection, v, _ int64) { d.Arrival.AmplitudeMB = v }},
	// confidence is from 0 to 1.
	"confidence": {ofAll, 6, func(d *treaty.Detection, v, _ int64) { d.Confidence = treaty.PPM(v) }},
	// event: that it was heard at all; false and 0 say that nothing was. place: the same of what stands at the
	// FeatureOfInterest.
	"event": {sound, 0, nil},
	"place": {place, 0, nil},
	// other is passed over, in a MultiDatastream.
	"other": {ofAll, 0, nil},
}

// limits of a value in steps of its decimal places.
var limits = map[Quantity][2]int64{
	"wind_m_s": {0, 100_000}, "wind_km_h": {0, 360_000}, "wind_kn": {0, 194_000}, "confidence": {0, 1e6},
	"level_db": {-10_000, 30_000},
	windFrom:   {0, 360e6}, "back_azimuth_deg": {0, 360e6}, "azimuth_deg": {0, 360e6}, "temp_c": {-90_000, 70_000},
	"temp_k": {183_150, 343_150},
}

func angle(microDeg, sigmaUrad int64) *treaty.Angle {
	// pi/180, to a third of a microradian in a turn
	return &treaty.Angle{Urad: (microDeg*17_453_293 + 5e8) / 1e9, SigmaUrad: sigmaUrad}
}

// Stream is what the configuration knows of a Datastream.
type Stream struct {
	// Results say what the result is; of a MultiDatastream, what each of its items is.
	Results []Quantity
	// Detection is what its observations have in common: Sensor, Modality (not of weather), TimeSource and
	// Time.SigmaNs, Pose, Class and Confidence. The decoder fills in the rest.
	Detection treaty.Detection
	// SigmaUrad is the 1 sigma of directions, PlaceSigmaMm that of places.
	SigmaUrad, PlaceSigmaMm int64
	// Units are the service's own words for the units of Results.
	Units []string
}

// address is how SensorThings writes a stream, at any place of a link, topic or path.
var address = regexp.MustCompile(`(?:Multi)?Datastreams\([^()/]{1,64}\)`)

// addressIn is the stream that a link, topic or path names, "" for none. Ids that are texts stand in quotes or not.
func addressIn(s string) string { return strings.ReplaceAll(address.FindString(s), "'", "") }

// check says what is wrong with the configuration of a stream.
func (s *Stream) check(name string) error {
	if addressIn(name) != name {
		return fmt.Errorf("%q is not an address such as Datastreams(7) or MultiDatastreams(3), without quotes", name)
	}
	if len(s.Results) != 1 && (len(s.Results) == 0 || !strings.HasPrefix(name, "Multi")) {
		return fmt.Errorf("results: %d of them; a Datastream has one, a MultiDatastream one or more", len(s.Results))
	}
	var errs []error
	of := ofAll
	for i, q := range s.Results {
		k, ok := quantities[q]
		switch {
		case !ok:
			errs = append(errs, fmt.Errorf("results: %q is unknown: use one of %s", q, strings.Join(names(), ", ")))
		case k.kind != ofAll && of != ofAll && k.kind != of:
			errs = append(errs, fmt.Errorf("results: %s does not go with those before it: one detection is one measurement", q))
		case q != "other" && slices.Contains(s.Results[:i], q):
			errs = append(errs, fmt.Errorf("results: %s comes twice", q))
		}
		of = max(of, k.kind)
	}
	if len(errs) == 0 && of == ofAll {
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

// start makes the measurement that the results are of.
func (s *Stream) start() treaty.Detection {
	d := s.Detection
	for _, q := range s.Results {
		switch quantities[q].kind {
		case weather:
			d.Status = &treaty.SensorStatus{System: "OK"}
			// there is none for weather, and an acoustic status would say that it listens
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

// take puts a number into a detection.
func (s *Stream) take(d *treaty.Detection, q Quantity, number string) error {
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
