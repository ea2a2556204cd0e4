package sound

import (
	"truceline/attribution/num"
	"truceline/treaty"
)

// covers reports whether a sensor listens to where a fit is. One that has named no sectors listens all round.
func (s *scene) covers(sn *sensor, f *fit) bool {
	if len(sn.sectors) == 0 {
		return true
	}
	east, north, far := f.v[nX]-sn.at[0], f.v[nY]-sn.at[1], s.distanceTo(sn, f)
	for i := range sn.sectors {
		if c := &sn.sectors[i]; far <= float64(c.RangeM) && inSector(c, east, north) {
			return true
		}
	}
	return false
}

// inSector reports whether a direction lies in a sector. turn(a, b) is above 0 where b lies less than half a turn
// clockwise of a.
func inSector(c *treaty.Sector, east, north float64) bool {
	const half = 3_141_593
	turn := func(e1, n1, e2, n2 float64) float64 { return num.Mul(e2, n1) - num.Mul(e1, n2) }
	be, bn := num.Sincos(float64(c.BeginUrad) / 1e6)
	ee, en := num.Sincos(float64(c.BeginUrad+c.WidthUrad) / 1e6)
	if c.WidthUrad > half { // it is not in the rest
		return !(turn(ee, en, east, north) > 0 && turn(east, north, be, bn) > 0)
	}
	return turn(be, bn, east, north) >= 0 && turn(east, north, ee, en) >= 0
}

// onClockAlone reports whether a status tells of a sensor's clock and not of what it hears: its silence is then no
// witness.
func onClockAlone(s *treaty.SensorStatus) bool {
	return s.Clock != "" && s.RangeM == 0 && len(s.Sectors) == 0
}
