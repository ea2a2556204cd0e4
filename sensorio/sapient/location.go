package sapient

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"truceline/treaty"
)

// maxDistanceM bounds the distance between a reported position and the sensor. A larger distance indicates swapped x
// and y, degrees confused with radians, or a wrong zone of the UTM map grid. Published sample data has such mistakes.
const maxDistanceM = 1_000_000

// degrees converts a Location to latitude and longitude. It also returns `east` and `north`, the factors that convert
// the location's x_error and y_error to metres. The axes of a UTM map grid are treated as pointing east and north,
// which is wrong by at most 3 degrees.
func (n *Node) degrees(p *Location) (lat, lon, east, north float64, err error) {
	lat, lon, east, north = *p.Y, *p.X, 1, 1
	switch p.System {
	case 1, 2:
		toDeg := 1.0
		if p.System == 2 {
			toDeg = 180 / math.Pi
		}
		// The standard gives x_error and y_error no unit, so they are read in the unit of x and y, which here is an
		// angle. If a sensor means metres, the uncertainty is overestimated, which is the safe direction.
		lat, lon = lat*toDeg, lon*toDeg
		north = 1852.0 * 60 * toDeg
		east = north * math.Cos(lat*math.Pi/180)
	case 5:
		lat, lon, err = n.grid(p)
	default:
		err = errors.New("location.coordinate_system is of an older version: send LAT_LNG_DEG_M")
	}
	return
}

// grid converts a position in the UTM map grid to degrees. It uses the zone that the position names, or else the zone
// in the sensor's registration.
//
// If neither names a zone, grid tries the zone in which the sensor stands and both neighbours, and returns the result
// nearest to the sensor. A sensor at the border of two zones may use either, and the wrong zone is hundreds of
// kilometres off.
func (n *Node) grid(p *Location) (lat, lon float64, err error) {
	if named := cmp.Or(p.Zone, n.zone); named != "" {
		z, err := parseZone(named)
		if err != nil {
			return 0, 0, err
		}
		return z.toLatLon(*p.X, *p.Y)
	}
	home := zoneOf(n.Pose.Position.Degrees())
	nearest := math.Inf(1)
	for _, next := range []int{0, 59, 1} {
		z := zone{(home.number-1+next)%60 + 1, home.south}
		a, o, err := z.toLatLon(*p.X, *p.Y)
		if err != nil {
			return 0, 0, err
		}
		at := treaty.Position{LatE7: int64(a * 1e7), LonE7: int64(o * 1e7)}
		if far := distanceM(at, n.Pose.Position); far < nearest {
			lat, lon, nearest = a, o, far
		}
	}
	return lat, lon, nil
}

// gnssSigmaM is the assumed sigma of the position that a sensor reports for itself, and is typical of a satellite
// receiver. The sensor's own error estimate is ignored, because the standard does not define its unit.
const gnssSigmaM = 10

// move sets the sensor's pose to the position that the sensor reports for itself, if the reported and the configured
// position differ by more than three sigma. Otherwise the configured position stays, because it was measured more
// accurately than the sensor's satellite receiver can.
func (n *Node) move(reported *Location) error {
	if *reported.X == 0 && *reported.Y == 0 {
		return nil // a satellite receiver without a fix reports latitude and longitude 0
	}
	p := *reported
	p.XError, p.YError = nil, nil
	if p.Datum == 2 && n.GeoidM == nil {
		p.Z = nil
	}
	var d treaty.Detection
	sigma := max(gnssSigmaM*1000, n.Pose.SigmaMm)
	receiver := &Node{Pose: n.Pose, zone: n.zone, GeoidM: n.GeoidM, PlaceSigmaM: gnssSigmaM}
	if err := receiver.location(&d, &p); err != nil {
		return fmt.Errorf("node_location: %w", err)
	}
	at := d.Location.Position
	if p.Z == nil {
		at.HAEmm = n.Pose.Position.HAEmm
	}
	if distanceM(at, n.Pose.Position)*1000 > 3*math.Hypot(float64(sigma), float64(n.Pose.SigmaMm)) {
		n.Pose = treaty.Pose{Position: at, SigmaMm: sigma}
	}
	return nil
}

// location converts p to a position with a covariance, and stores it in d.
func (n *Node) location(d *treaty.Detection, p *Location) error {
	lat, lon, east, north, err := n.degrees(p)
	if err != nil {
		return err
	}
	latE7, err1 := roundToInt("y", lat*1e7)
	lonE7, err2 := roundToInt("x", lon*1e7)
	pos := treaty.Position{LatE7: latE7, LonE7: lonE7}
	var err3 error
	if p.Z != nil {
		z := *p.Z
		if p.Datum == 2 {
			if n.GeoidM == nil {
				return errors.New("location.datum 2 (geoid): configure the geoid's height at the node, or let it send WGS84_E")
			}
			z += *n.GeoidM
		}
		pos.HAEmm, err3 = roundToInt("z", z*1000)
	}
	sn, err4 := n.sigma("y", p.YError, north, n.PlaceSigmaM, 1000)
	se, err5 := n.sigma("x", p.XError, east, n.PlaceSigmaM, 1000)
	if err := errors.Join(err1, err2, err3, err4, err5); err != nil {
		return err
	}
	if max(sn, se) > maxDistanceM*1000 {
		return errors.New("location: x_error or y_error is over 1,000 km: correct it")
	}
	if err := pos.Check(); err != nil {
		return err
	}
	if away := distanceM(pos, n.Pose.Position); away > maxDistanceM {
		return errors.New("location is over 1,000 km from its node: check that x is the longitude or easting, " +
			"and check the zone")
	}
	d.Location = &treaty.Location{Position: pos, Covariance: treaty.Covariance{EE: se * se, NN: sn * sn}}
	return nil
}

// distanceM returns the great-circle distance between a and b. It is accurate to 1 %, which suffices for plausibility
// checks.
func distanceM(a, b treaty.Position) float64 {
	const radius = 6_371_000
	lat1, lon1 := a.Degrees()
	lat2, lon2 := b.Degrees()
	rad := math.Pi / 180
	s, t := math.Sin((lat2-lat1)*rad/2), math.Sin((lon2-lon1)*rad/2)
	h := float64(s*s) + float64(float64(math.Cos(lat1*rad)*math.Cos(lat2*rad))*float64(t*t))
	return 2 * radius * math.Asin(math.Sqrt(min(1, h)))
}
