package sources

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"truceline/sensorio/internal/confidence"
	"truceline/sensorio/observer"
	"truceline/sensorio/sensorthings"
	"truceline/sensorio/textio"
	"truceline/treaty"
)

// sensorThingsOptions map each SensorThings Datastream to a sensor, and name the quantities in its results.
type sensorThingsOptions struct {
	// Datastreams configures each stream. The key is the stream's path in the SensorThings API, such as Datastreams(7)
	// or MultiDatastreams(3).
	Datastreams map[string]sensorThingsStream `yaml:"datastreams"`
	// Features maps the id of each SensorThings FeatureOfInterest to its position ("latitude,longitude").
	Features map[string]string `yaml:"features"`
	// Unnamed is the Datastream assumed for Observations that name none, such as those in a saved response.
	Unnamed string `yaml:"unnamed"`
}

// sensorThingsStream is the YAML form of sensorthings.Stream.
type sensorThingsStream struct {
	Results   []sensorthings.Quantity `yaml:"results"`
	timedSite `yaml:",inline"`
	// Class and Confidence apply to the stream's detections, and default to UNDETERMINED and 0.5. A stream of weather
	// data needs neither. A class that could accuse a party, such as LAUNCH, needs the result "event" or "place".
	Class      treaty.EventClass `yaml:"class"`
	Confidence *float64          `yaml:"confidence"`
	// AngleSigma (degrees) and PlaceSigmaM are the standard deviations of directions and positions.
	AngleSigma  float64 `yaml:"angle_sigma"`
	PlaceSigmaM float64 `yaml:"place_sigma_m"`
	// Units are the SensorThings server's own names for the units of the quantities listed under "results". They are
	// needed only if the server does not use the standard unit names of UCUM or QUDT.
	Units []string `yaml:"units"`
}

func (s *sensorThingsStream) stream() sensorthings.Stream {
	level := 0.5
	if s.Confidence != nil {
		level = *s.Confidence
	}
	// A result of these two kinds is the detector's own answer whether it has recognized the class.
	class := max(s.Class, treaty.ClassUndetermined)
	if !slices.Contains(s.Results, "event") && !slices.Contains(s.Results, "place") {
		class = confidence.Configured(class, s.Modality)
	}
	return sensorthings.Stream{
		Results: s.Results,
		Detection: treaty.Detection{
			Sensor: s.Sensor, Modality: s.Modality, Time: treaty.TimeQuantity{SigmaNs: s.TimeSigma.Nanoseconds()},
			TimeSource: s.TimeSource,
			Pose:       s.pose(), Class: class,
			Confidence: treaty.PPM(scaleToInt(level, 1e6)),
		},
		SigmaUrad: scaleToInt(s.AngleSigma, 17_453.293), PlaceSigmaMm: scaleToInt(s.PlaceSigmaM, 1000), Units: s.Units,
	}
}

func (o *sensorThingsOptions) decoder(mode treaty.Mode, trust treaty.Trust) (sensorthings.Decoder, error) {
	d := sensorthings.Decoder{
		Streams: map[string]sensorthings.Stream{}, Features: map[string]treaty.Position{},
		Unnamed: o.Unnamed, Mode: mode, Trust: trust,
	}
	var errs []error
	for name, s := range o.Datastreams {
		d.Streams[name] = s.stream()
	}
	for _, id := range slices.Sorted(maps.Keys(o.Features)) {
		p, err := observer.ParsePlace(o.Features[id])
		if err != nil {
			errs = append(errs, fmt.Errorf("features: %q: %w", id, err))
		}
		d.Features[id] = p
	}
	return d, errors.Join(append(errs, d.Check())...)
}

// Validate reports all problems.
func (o *sensorThingsOptions) Validate() error {
	_, err := o.decoder(treaty.ModeTest, treaty.TrustManual)
	return err
}

func sensorThingsFormat() Format {
	return Format{
		Name: "sensorthings", About: "Observations of OGC SensorThings 1.1: weather, sounds and places that civil agencies publish",
		Sample: `{type: sensorthings, datastreams: {"Datastreams(7)": {sensor: "met:mill", results: [temp_c], lat: 48.01, lon: 37.8, height_m: 210, ` +
			`pose_sigma_m: 5, time_source: NTP, time_sigma: 1s}}}`,
		Sniff: func(head []byte) bool {
			text := strings.ToLower(string(textio.Convert(head)))
			return hasAll(text, `"result"`) && (hasAll(text, `"phenomenontime"`) || hasAll(text, `"resulttime"`))
		},
		Files: true, NeedsMode: true, Placed: placedTimed, Options: func() Options { return new(sensorThingsOptions) },
		New: func(o Options, p Params) (OpenFormat, error) {
			d, err := o.(*sensorThingsOptions).decoder(p.Mode, p.Trust)
			return OpenFormat{Decoder: d, MediaType: sensorthings.MediaType, Cut: sensorthings.Cut}, err
		},
	}
}

func observationsTransport() Transport {
	return Transport{
		Name: "observations", About: "Observations posted to /v1/sources/ID/v1.1 on the operator's listener; a sender's password is its token",
		Sample: "{type: observations, tokens: {mill: keys/mill.token}}", Formats: []string{"sensorthings"},
		Options: func() Options { return new(httpOptions) }, New: newHTTP,
	}
}
