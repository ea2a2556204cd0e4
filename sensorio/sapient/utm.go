package sapient

import (
	"fmt"
	"math"
	"strings"
)

// zone is a zone of the Universal Transverse Mercator grid.
type zone struct {
	number int // 1 to 60
	south  bool
}

// centralMeridian returns the longitude of the zone's central meridian in degrees.
func (z zone) centralMeridian() float64 { return float64(z.number*6 - 183) }

// zoneOf returns the standard zone of a position, ignoring the exceptions for Norway and Svalbard.
func zoneOf(lat, lon float64) zone {
	n := int(math.Floor((lon + 180) / 6))
	return zone{number: min(max(n, 0), 59) + 1, south: lat < 0}
}

// parseZone parses a zone of the UTM map grid: a number and the hemisphere N or S, as in "30N". It does not accept the
// other common notation, in which the letter names a band of latitude. In that notation S is a band in the northern
// hemisphere, so accepting both would make "S" ambiguous.
func parseZone(s string) (z zone, err error) {
	half := strings.ToUpper(s[max(0, len(s)-1):])
	if n, err := fmt.Sscanf(s[:max(0, len(s)-1)], "%d", &z.number); n != 1 || err != nil || z.number < 1 || z.number > 60 ||
		half != "N" && half != "S" || fmt.Sprint(z.number) != strings.TrimLeft(s[:len(s)-1], "0") {
		return z, fmt.Errorf("utm_zone %.8q is not a zone and its hemisphere, such as 30N: correct it", s)
	}
	z.south = half == "S"
	return z, nil
}

// The coefficients of Krueger's series (1912), which converts UTM grid coordinates to latitude and longitude on the WGS
// 84 ellipsoid (Karney 2011, eqs. 14, 36). They include terms up to the fourth power of utmN, and are accurate to a
// micrometre within a zone. dConf holds the coefficients of the last step, from conformal to geodetic latitude.
var (
	utmA = 6378137 / (1 + utmN) * (1 + utmN*utmN/4 + utmN*utmN*utmN*utmN/64)
	beta = [...]float64{
		utmN/2 - 2*utmN*utmN/3 + 37*utmN*utmN*utmN/96 - utmN*utmN*utmN*utmN/360,
		utmN*utmN/48 + utmN*utmN*utmN/15 - 437*utmN*utmN*utmN*utmN/1440,
		17*utmN*utmN*utmN/480 - 37*utmN*utmN*utmN*utmN/840,
		4397 * utmN * utmN * utmN * utmN / 161280,
	}
	dConf = [...]float64{
		2*utmN - 2*utmN*utmN/3 - 2*utmN*utmN*utmN + 116*utmN*utmN*utmN*utmN/45,
		7*utmN*utmN/3 - 8*utmN*utmN*utmN/5 - 227*utmN*utmN*utmN*utmN/45,
		56*utmN*utmN*utmN/15 - 136*utmN*utmN*utmN*utmN/35,
		4279 * utmN * utmN * utmN * utmN / 630,
	}
)

// utmN is the "third flattening" of the WGS 84 ellipsoid: f / (2 - f), where f is its ordinary flattening.
const utmN = 1 / 298.257223563 / (2 - 1/298.257223563)

// toLatLon converts an easting and a northing in the zone to degrees. It rejects values outside the grid.
func (z zone) toLatLon(easting, northing float64) (lat, lon float64, err error) {
	if !(easting >= 0 && easting <= 1_000_000 && northing >= 0 && northing <= 10_000_000) {
		return 0, 0, fmt.Errorf(
			"x %v and y %v are not an easting and northing: x must be 0 to 1,000,000 m, y 0 to 10,000,000 m", easting,
			northing,
		)
	}
	if z.south {
		northing -= 10_000_000
	}
	xi, eta := northing/(0.9996*utmA), (easting-500_000)/(0.9996*utmA)
	x, e := xi, eta
	for i, b := range beta {
		k := 2 * float64(i+1)
		x -= float64(b * float64(math.Sin(k*xi)*math.Cosh(k*eta)))
		e -= float64(b * float64(math.Cos(k*xi)*math.Sinh(k*eta)))
	}
	chi := math.Asin(math.Sin(x) / math.Cosh(e))
	phi := chi
	for i, c := range dConf {
		phi += float64(c * math.Sin(2*float64(i+1)*chi))
	}
	lon = z.centralMeridian() + math.Atan2(math.Sinh(e), math.Cos(x))*180/math.Pi
	return phi * 180 / math.Pi, math.Mod(lon+540, 360) - 180, nil
}

// UTM converts an easting and a northing in a zone of the Universal Transverse Mercator grid to degrees. It is exported
// for other formats that use the grid.
func UTM(number int, south bool, easting, northing float64) (lat, lon float64, err error) {
	if number < 1 || number > 60 {
		return 0, 0, fmt.Errorf("UTM has zones 1 to 60, not %d", number)
	}
	return zone{number: number, south: south}.toLatLon(easting, northing)
}
