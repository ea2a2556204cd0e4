package sources

import (
	"time"

	"truceline/sensorio"
	"truceline/sensorio/gmti"
	"truceline/treaty"
)

// gmtiOptions supply the information that STANAG 4607 messages omit about the aircraft that carry the radars.
type gmtiOptions struct {
	Config gmti.Decoder `yaml:",inline"`
	// The probability that a reported target exists.
	Confidence float64 `yaml:"confidence"`
}

// gmtiDefaults returns the options for an unknown radar, with deliberately large errors.
func gmtiDefaults() Options {
	return &gmtiOptions{Confidence: 0.5, Config: gmti.Decoder{
		TimeSigma: 100 * time.Millisecond, TimeSource: treaty.TimeUnknown, PoseSigmaM: 50, SlantSigmaM: 50,
		CrossSigmaDeg: 0.5,
	}}
}

func (o *gmtiOptions) decoder(mode treaty.Mode, trust treaty.Trust) gmti.Decoder {
	d := o.Config
	d.Mode, d.Trust, d.Confidence = mode, trust, treaty.PPM(scaleToInt(o.Confidence, 1e6))
	return d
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
