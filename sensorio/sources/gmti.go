package sources

import (
	"time"

	"truceline/sensorio"
	"truceline/sensorio/gmti"
	"truceline/treaty"
)

// gmtiOptions supply the information that STANAG 4607 messages omit about the aircraft that carry the radars.
type gmtiOptions struct {
	TimeSigma  time.Duration     `yaml:"time_sigma"` // uncertainty of the aircraft's clock
	TimeSource treaty.TimeSource `yaml:"time_source"`
	Confidence float64           `yaml:"confidence"` // probability that a reported moving target is real
	// PoseSigmaM is the standard deviation of the radar's position. It and the next two options apply only if the
	// STANAG 4607 message states no uncertainty, in either its dwell segment or its job definition segment.
	PoseSigmaM float64 `yaml:"pose_sigma_m"`
	// SlantSigmaM is the default standard deviation of a target's range.
	SlantSigmaM float64 `yaml:"slant_sigma_m"`
	// CrossSigma is the default standard deviation of a target's direction, in degrees.
	CrossSigma float64 `yaml:"cross_sigma"`
}

// gmtiDefaults returns the options for an unknown radar, with deliberately large errors.
func gmtiDefaults() Options {
	return &gmtiOptions{
		TimeSigma: 100 * time.Millisecond, TimeSource: treaty.TimeUnknown, Confidence: 0.5, PoseSigmaM: 50,
		SlantSigmaM: 50, CrossSigma: 0.5,
	}
}

func (o *gmtiOptions) decoder(mode treaty.Mode, trust treaty.Trust) gmti.Decoder {
	return gmti.Decoder{
		Mode: mode, Trust: trust, TimeSource: o.TimeSource, TimeSigma: o.TimeSigma,
		Confidence: treaty.PPM(scaleToInt(o.Confidence, 1e6)),
		PoseSigmaM: o.PoseSigmaM, SlantSigmaM: o.SlantSigmaM, CrossSigmaDeg: o.CrossSigma,
	}
}

// Validate reports all problems.
func (o *gmtiOptions) Validate() error {
	return o.decoder(treaty.ModeTest, treaty.TrustManual).Validate()
}

// gmtiFormat returns the registry's entry for STANAG 4607.
func gmtiFormat() Format {
	return Format{
		Name: "gmti", About: "STANAG 4607: vehicles that an airborne radar sees moving; sensors are called gmti: and the platform's ID",
		Sample:        `{type: gmti, time_source: GNSS, time_sigma: 5ms, confidence: 0.8, pose_sigma_m: 10, slant_sigma_m: 15, cross_sigma: 0.05}`,
		SampleSensors: "gmti:*",
		Extensions:    []string{".4607", ".gmti"}, Sniff: gmti.Sniff, Files: true, NeedsMode: true, Options: gmtiDefaults,
		New: func(o Options, p Params) (OpenFormat, error) {
			return OpenFormat{
				Decoder: o.(*gmtiOptions).decoder(p.Mode, p.Trust), MediaType: gmti.MediaType, Cut: gmti.Cut, airborne: true,
				Wrap: func(s sensorio.Source) (sensorio.Source, error) { return gmti.Join(s), nil },
			}, nil
		},
	}
}
