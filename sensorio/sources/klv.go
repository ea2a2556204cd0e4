package sources

import (
	"time"

	"truceline/sensorio"
	"truceline/sensorio/klv"
	"truceline/treaty"
)

// klvOptions supply the information that MISB ST 0601 video metadata omits about its camera.
type klvOptions struct {
	Sensor     treaty.SensorID   `yaml:"sensor"`
	TimeSigma  time.Duration     `yaml:"time_sigma"` // uncertainty of the aircraft's clock
	TimeSource treaty.TimeSource `yaml:"time_source"`
	Confidence float64           `yaml:"confidence"` // probability that the crew's tracker or laser is on a real target
	PoseSigmaM float64           `yaml:"pose_sigma_m"`
	// TargetSigmaM is the standard deviation to assume for a target's position if the metadata gives no CE90 (90 %
	// circular error).
	TargetSigmaM float64 `yaml:"target_sigma_m"`
	GeoidM       float64 `yaml:"geoid_m"` // height of the geoid above the ellipsoid in the area of flight
}

// klvDefaults returns the options for an unknown camera.
func klvDefaults() Options {
	return &klvOptions{
		Sensor: "klv:camera", TimeSigma: time.Second, TimeSource: treaty.TimeUnknown, Confidence: 0.5, PoseSigmaM: 50,
		TargetSigmaM: 200,
	}
}

func (o *klvOptions) decoder(mode treaty.Mode, trust treaty.Trust) klv.Decoder {
	return klv.Decoder{
		Sensor: o.Sensor, Mode: mode, Trust: trust, TimeSource: o.TimeSource, TimeSigma: o.TimeSigma,
		Confidence: treaty.PPM(scaleToInt(o.Confidence, 1e6)), PoseSigmaM: o.PoseSigmaM, TargetSigmaM: o.TargetSigmaM,
		GeoidM: o.GeoidM,
	}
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
