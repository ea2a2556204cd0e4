package sources

import (
	"cmp"
	"math"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/internal/confidence"
	"truceline/treaty"
)

// location is a sensor's configured position.
type location struct {
	// The latitude in degrees.
	Lat float64 `yaml:"lat"`
	// The longitude in degrees.
	Lon float64 `yaml:"lon"`
	// The height above the ellipsoid.
	HeightM float64 `yaml:"height_m"`
	// The sigma of that position.
	PoseSigmaM float64 `yaml:"pose_sigma_m"`
}

func (l *location) pose() treaty.Pose {
	return treaty.Pose{
		Position: treaty.Position{
			LatE7: scaleToInt(l.Lat, 1e7), LonE7: scaleToInt(l.Lon, 1e7), HAEmm: scaleToInt(l.HeightM, 1000),
		},
		SigmaMm: scaleToInt(l.PoseSigmaM, 1000),
	}
}

// site is a configured sensor with its position, for formats whose messages do not state the sensor's position.
type site struct {
	// The sensor's name.
	Sensor treaty.SensorID `yaml:"sensor"`
	// The kind of sensor.
	Modality treaty.Modality `yaml:"modality"`
	location `yaml:",inline"`
}

func (s *site) station(mode treaty.Mode) sensorio.Station {
	return sensorio.Station{Sensor: s.Sensor, Modality: s.Modality, Mode: mode, Pose: s.pose()}
}

// timedSite is a configured sensor with its position and the accuracy of its clock, for formats whose messages state
// neither.
type timedSite struct {
	site `yaml:",inline"`
	// The source of the sensor's clock.
	TimeSource treaty.TimeSource `yaml:"time_source"`
	// The sigma of that clock.
	TimeSigma time.Duration `yaml:"time_sigma"`
}

// ratedSite is a timedSite whose messages need not state a confidence.
type ratedSite struct {
	timedSite `yaml:",inline"`
	// The confidence of reports that state none, from 0 to 1. Default: 0.8, or 0.9 for a weapon radar.
	Confidence float64 `yaml:"confidence"`
}

func (s *ratedSite) confidence() treaty.PPM {
	return cmp.Or(treaty.PPM(scaleToInt(s.Confidence, 1e6)), confidence.UnstatedOf(s.Modality))
}

// scaleToInt returns v*unit, rounded. For NaN or a huge value it returns MaxInt64, which fails every range check.
func scaleToInt(v, unit float64) int64 {
	if !(math.Abs(v*unit) < 1e15) {
		return math.MaxInt64
	}
	return int64(math.Round(v * unit))
}
