package barrage

import (
	"math"

	"truceline/attribution/num"
	"truceline/treaty"
)

// metres is how long 1e-7 degree of a meridian is: a sphere is within half a percent of the earth.
const metres = 6_371_008.8 * math.Pi / 180 / 1e7

// plane measures places from one of them, in metres. Over the range of a gun it is good to a percent or two, which is
// less than the tables of flight leave open.
type plane struct {
	from treaty.Position
	wide float64 // 1e-7 degree of its parallel, metres
}

func newPlane(p treaty.Position) plane {
	_, c := num.Sincos(num.Mul(float64(p.LatE7), math.Pi/180/1e7))
	return plane{p, num.Mul(max(c, 1e-6), metres)}
}

// at is where a place lies. Across the 180th meridian it takes the short way.
func (f *plane) at(p treaty.Position) (east, north float64) {
	return num.Mul(float64(turned(p.LonE7-f.from.LonE7)), f.wide), num.Mul(float64(p.LatE7-f.from.LatE7), metres)
}

// place is the other way round, at the height of the first place.
func (f *plane) place(east, north float64) treaty.Position {
	return treaty.Position{
		LatE7: min(max(f.from.LatE7+int64(math.Round(north/metres)), -90e7), 90e7),
		LonE7: turned(f.from.LonE7 + int64(math.Round(east/f.wide))), HAEmm: f.from.HAEmm,
	}
}

// turned is a longitude, or a difference of two, within half a turn.
func turned(lon int64) int64 {
	switch {
	case lon > 180e7:
		return lon - 360e7
	case lon < -180e7:
		return lon + 360e7
	}
	return lon
}

// along is the variance of a place in one direction, m².
func along(c treaty.Covariance, east, north float64) float64 {
	ee, en, nn := float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
	d := num.Sq(east) + num.Sq(north)
	if d < 1 {
		return max(ee, nn)
	}
	return (num.Mul(ee, num.Sq(east)) + num.Mul(2*en, num.Mul(east, north)) + num.Mul(nn, num.Sq(north))) / d
}

func length(east, north float64) float64 { return math.Sqrt(num.Sq(east) + num.Sq(north)) }
