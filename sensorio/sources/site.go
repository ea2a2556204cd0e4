package sources

import (
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// location is a sensor's configured position.
type location struct {
	Lat        float64 `yaml:"lat"`
	Lon        float64 `yaml:"lon"`
	HeightM    float64 `yaml:"height_m"` // above the ellipsoid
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
	Sensor   treaty.SensorID `yaml:"sensor"`
	Modality treaty.Modality `yaml:"modality"`
	location `yaml:",inline"`
}

func (s *site) station(mode treaty.Mode) sensorio.Station {
	return sensorio.Station{Sensor: s.Sensor, Modality: s.Modality, Mode: mode, Pose: s.pose()}
}

// timedSite is a configured sensor with its position and the accuracy of its clock, for formats whose messages state
// neither.
type timedSite struct {
	site       `yaml:",inline"`
	TimeSigma  time.Duration     `yaml:"time_sigma"`
	TimeSource treaty.TimeSource `yaml:"time_source"`
}
