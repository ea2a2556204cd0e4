package sound

import (
	"truceline/attribution/num"
	"truceline/treaty"
)

// covers reports whether f's position lies in one of the sensor's sectors. A sensor without sectors covers all
// directions.
func (s *scene) covers(sn *sensor, f *fit) bool {
	if len(sn.sectors) == 0 {
		return true
	}
	east, north, far := f.state[iEast]-sn.at[0], f.state[iNorth]-sn.at[1], s.distanceTo(sn, f)
	for i := range sn.sectors {
		if c := &sn.sectors[i]; far <= float64(c.RangeM) && inSector(c, east, north) {
			return true
		}
	}
	return false
}

// inSector reports whether the direction (east, north) lies in the sector c. The helper `turn` is the cross product of
// two directions. It is positive if the second direction is less than 180 degrees clockwise of the first.
func inSector(c *treaty.Sector, east, north float64) bool {
	const half = 3_141_593
	turn := func(e1, n1, e2, n2 float64) float64 { return num.Mul(e2, n1) - num.Mul(e1, n2) }
	be, bn := num.Sincos(float64(c.BeginUrad) / 1e6)
	ee, en := num.Sincos(float64(c.BeginUrad+c.WidthUrad) / 1e6)
	if c.WidthUrad > half { // a sector wider than 180 degrees is tested by its complement
		return !(turn(ee, en, east, north) > 0 && turn(east, north, be, bn) > 0)
	}
	return turn(be, bn, east, north) >= 0 && turn(east, north, ee, en) >= 0
}

// onClockAlone reports whether a status describes only the sensor's clock, and not its coverage. Such a status does not
// show that the sensor is listening.
func onClockAlone(s *treaty.SensorStatus) bool {
	return s.Clock != "" && s.RangeM == 0 && len(s.Sectors) == 0
}
