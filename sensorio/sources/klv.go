package sources

import (
	"time"

	"truceline/sensorio"
	"truceline/sensorio/klv"
	"truceline/treaty"
)

// klvOptions supply the information that MISB ST 0601 video metadata omits about its camera.
type klvOptions struct {
	Config klv.Decoder `yaml:",inline"`
	// The probability that an object exists where the crew is tracking.
	Confidence float64 `yaml:"confidence"`
}

// klvDefaults returns the options for an unknown camera.
func klvDefaults() Options {
	return &klvOptions{Confidence: 0.5, Config: klv.Decoder{
		Sensor: "klv:camera", TimeSigma: time.Second, TimeSource: treaty.TimeUnknown, PoseSigmaM: 50, TargetSigmaM: 200,
	}}
}

func (o *klvOptions) decoder(mode treaty.Mode, trust treaty.Trust) klv.Decoder {
	d := o.Config
	d.Mode, d.Trust, d.Confidence = mode, trust, treaty.PPM(scaleToInt(o.Confidence, 1e6))
	return d
}

// Validate reports all problems.
func (o *klvOptions) Validate() error {
	return o.decoder(treaty.ModeTest, treaty.TrustManual).Validate()
}

// klvFormat returns the registry's entry for the video metadata of STANAG 4609.
func klvFormat() Format {
	return Format{
		Name: "klv", About: "STANAG 4609: where a drone's camera is and what its crew tracks, by MISB ST 0601 in MPEG-TS or alone",
		Sample:     `{type: klv, sensor: "camera:uav-1", time_source: GNSS, time_sigma: 50ms, confidence: 0.8, pose_sigma_m: 10, geoid_m: 24.5}`,
		Extensions: []string{".klv", ".ts"}, Sniff: klv.Sniff, Files: true, NeedsMode: true, Options: klvDefaults,
		New: func(o Options, p Params) (OpenFormat, error) {
			return OpenFormat{
				Decoder: o.(*klvOptions).decoder(p.Mode, p.Trust), MediaType: klv.MediaType, Cut: klv.Cut, airborne: true,
				Wrap: func(s sensorio.Source) (sensorio.Source, error) { return klv.Join(s), nil },
			}, nil
		},
	}
}
