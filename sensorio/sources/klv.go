package sources

import (
	"time"

	"truceline/sensorio"
	"truceline/sensorio/klv"
	"truceline/treaty"
)

// klvOptions say what MISB ST 0601 does not tell about a camera.
type klvOptions struct {
	Sensor     treaty.SensorID   `yaml:"sensor"`
	TimeSigma  time.Duration     `yaml:"time_sigma"` // of the platform's clock
	TimeSource treaty.TimeSource `yaml:"time_source"`
	Confidence float64           `yaml:"confidence"` // that there is something where the crew has laid its tracker or laser
	PoseSigmaM float64           `yaml:"pose_sigma_m"`
	// TargetSigmaM stands in for a target without CE90.
	TargetSigmaM float64 `yaml:"target_sigma_m"`
	GeoidM       float64 `yaml:"geoid_m"` // the geoid above the ellipsoid where the camera flies
}

// klvDefaults are those of a camera of which nothing is known.
func klvDefaults() Options {
	return &klvOptions{
		Sensor: "klv:camera", TimeSigma: time.Second, TimeSource: treaty.TimeUnknown, Confidence: 0.5, PoseSigmaM: 50,
		TargetSigmaM: 200,
	}
}

func (o *klvOptions) decoder(mode treaty.Mode, trust treaty.Trust) klv.Decoder {
	return klv.Decoder{
		Sensor: o.Sensor, Mode: mode, Trust: trust, TimeSource: o.TimeSource, TimeSigma: o.TimeSigma,
		Confidence: treaty.PPM(whole(o.Confidence, 1e6)), PoseSigmaM: o.PoseSigmaM, TargetSigmaM: o.TargetSigmaM,
		GeoidM: o.GeoidM,
	}
}

// Validate reports all problems.
func (o *klvOptions) Validate() error {
	return o.decoder(treaty.ModeTest, treaty.TrustManual).Validate()
}

// klvFormat is the entry of STANAG 4609's metadata.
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
