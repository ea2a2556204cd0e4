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
	// The streams that may report, by their paths, such as `Datastreams(7)` or `MultiDatastreams(3)`.
	Datastreams map[string]sensorThingsStream `yaml:"datastreams"`
	// The position of each FeatureOfInterest by its id, as `"LAT,LON"`.
	Features map[string]string `yaml:"features"`
	// The stream of Observations that name none, as in a saved response.
	Unnamed string `yaml:"unnamed"`
}

type sensorThingsStream struct {
	Config    sensorthings.Stream `yaml:",inline"`
	timedSite `yaml:",inline"`
	// The class of its detections (docs/integrators/formats.md#sensorthings). Default: `UNDETERMINED`.
	Class treaty.EventClass `yaml:"class"`
	// Their confidence. Default: 0.5.
	Confidence *float64 `yaml:"confidence"`
	// The sigma of directions, in degrees.
	AngleSigma float64 `yaml:"angle_sigma"`
	// The sigma of positions.
	PlaceSigmaM float64 `yaml:"place_sigma_m"`
}

func (s *sensorThingsStream) stream() sensorthings.Stream {
	c, level := s.Config, 0.5
	if s.Confidence != nil {
		level = *s.Confidence
	}
	// A result of these two kinds is the detector's own answer whether it has recognized the class.
	class := max(s.Class, treaty.ClassUndetermined)
	if !slices.Contains(c.Results, "event") && !slices.Contains(c.Results, "place") {
		class = confidence.Configured(class, s.Modality)
	}
	c.Detection = treaty.Detection{
		Sensor: s.Sensor, Modality: s.Modality, Time: treaty.TimeQuantity{SigmaNs: s.TimeSigma.Nanoseconds()},
		TimeSource: s.TimeSource, Pose: s.pose(), Class: class, Confidence: treaty.PPM(scaleToInt(level, 1e6)),
	}
	c.SigmaUrad, c.PlaceSigmaMm = scaleToInt(s.AngleSigma, 17_453.293), scaleToInt(s.PlaceSigmaM, 1000)
	return c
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
		Files: true, NeedsMode: true, Placed: placedTimed, Options: noDefaults[sensorThingsOptions],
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
		Options: noDefaults[httpOptions], New: newHTTP,
	}
}
