package barrage

import (
	"math"

	"truceline/attribution/num"
	"truceline/treaty"
)

// metresPerLatE7 is the length of 1e-7 degree of latitude on a sphere, which is within 0.5 % of the ellipsoid's.
const metresPerLatE7 = 6_371_008.8 * math.Pi / 180 / 1e7

// plane is a flat local projection in metres. Over a gun's range its error is one or two percent, less than the
// tolerance of the time-of-flight tables.
type plane struct {
	from           treaty.Position
	metresPerLonE7 float64 // length of 1e-7 degree of longitude at the origin
}

func newPlane(p treaty.Position) plane {
	_, c := num.Sincos(num.Mul(float64(p.LatE7), math.Pi/180/1e7))
	return plane{p, num.Mul(max(c, 1e-6), metresPerLatE7)}
}

// at projects p onto the plane. It takes the short way across the 180th meridian.
func (f *plane) at(p treaty.Position) (east, north float64) {
	return num.Mul(float64(wrapLongitude(p.LonE7-f.from.LonE7)), f.metresPerLonE7),
		num.Mul(float64(p.LatE7-f.from.LatE7), metresPerLatE7)
}

// place converts coordinates in the plane back to a position. The result has the height of the plane's origin.
func (f *plane) place(east, north float64) treaty.Position {
	return treaty.Position{
		LatE7: min(max(f.from.LatE7+int64(math.Round(north/metresPerLatE7)), -90e7), 90e7),
		LonE7: wrapLongitude(f.from.LonE7 + int64(math.Round(east/f.metresPerLonE7))), HAEmm: f.from.HAEmm,
	}
}

// wrapLongitude wraps a longitude, or a difference of two, to ±180 degrees.
func wrapLongitude(lon int64) int64 {
	switch {
	case lon > 180e7:
		return lon - 360e7
	case lon < -180e7:
		return lon + 360e7
	}
	return lon
}

// varianceAlong returns the variance of c in the direction (east, north), in m².
func varianceAlong(c treaty.Covariance, east, north float64) float64 {
	ee, en, nn := float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
	d := num.Sq(east) + num.Sq(north)
	if d < 1 {
		return max(ee, nn)
	}
	return (num.Mul(ee, num.Sq(east)) + num.Mul(2*en, num.Mul(east, north)) + num.Mul(nn, num.Sq(north))) / d
}

func length(east, north float64) float64 { return math.Sqrt(num.Sq(east) + num.Sq(north)) }
