package sapient

import (
	"cmp"
	"errors"
	"fmt"
	"math"

	"truceline/treaty"
)

// maxAway is how far from its node a place may lie, metres. Beyond it somebody has mixed up x and y, degrees and
// radians, or two zones; shipped samples do so.
const maxAway = 1_000_000

// degrees is where a place lies, and how many metres to the east and north are one in x_error and y_error. Grid axes
// are taken as east and north: within a zone they differ by at most 3 degrees.
func (n *Node) degrees(p *Location) (lat, lon, east, north float64, err error) {
	lat, lon, east, north = *p.Y, *p.X, 1, 1
	switch p.System {
	case 1, 2:
		toDeg := 1.0
		if p.System == 2 {
			toDeg = 180 / math.Pi
		}
		// BSI Flex 335 gives x_error and y_error no unit of their own; they are read in that of x and y. A node that
		// means metres gets a place that is far too uncertain, never one that is too sure.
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

// grid is where a UTM reference lies: in the zone that it names, or else its node's registration. Where neither does,
// and a registration may not have been heard, in the zone that puts it nearest to the node: a node at a zone's border
// may use either, and the next zone's place for the same numbers is hundreds of kilometres off.
func (n *Node) grid(p *Location) (lat, lon float64, err error) {
	if named := cmp.Or(p.Zone, n.zone); named != "" {
		z, err := parseZone(named)
		if err != nil {
			return 0, 0, err
		}
		return z.place(*p.X, *p.Y)
	}
	home := zoneOf(n.Pose.Position.Degrees())
	nearest := math.Inf(1)
	for _, next := range []int{0, 59, 1} {
		z := zone{(home.number-1+next)%60 + 1, home.south}
		a, o, err := z.place(*p.X, *p.Y)
		if err != nil {
			return 0, 0, err
		}
		at := treaty.Position{LatE7: int64(a * 1e7), LonE7: int64(o * 1e7)}
		if far := distance(at, n.Pose.Position); far < nearest {
			lat, lon, nearest = a, o, far
		}
	}
	return lat, lon, nil
}

// fixM is one sigma of where a node says that it is: a satellite receiver's. What it says of that error is not used,
// for BSI Flex 335 leaves open whether degrees or metres are meant.
const fixM = 10

// move puts the node where it says that it is. A surveyed place is better than a receiver's, and holds while both
// agree.
func (n *Node) move(said *Location) error {
	if *said.X == 0 && *said.Y == 0 {
		return nil // what a receiver without a fix writes
	}
	p := *said
	p.XError, p.YError = nil, nil
	if p.Datum == 2 && n.GeoidM == nil {
		p.Z = nil
	}
	var d treaty.Detection
	sigma := max(fixM*1000, n.Pose.SigmaMm)
	if err := (&Node{Pose: n.Pose, zone: n.zone, GeoidM: n.GeoidM, PlaceSigmaM: fixM}).location(&d, &p); err != nil {
		return fmt.Errorf("node_location: %w", err)
	}
	at := d.Location.Position
	if p.Z == nil {
		at.HAEmm = n.Pose.Position.HAEmm
	}
	if distance(at, n.Pose.Position)*1000 > 3*math.Hypot(float64(sigma), float64(n.Pose.SigmaMm)) {
		n.Pose = treaty.Pose{Position: at, SigmaMm: sigma}
	}
	return nil
}

// location converts a place.
func (n *Node) location(d *treaty.Detection, p *Location) error {
	lat, lon, east, north, err := n.degrees(p)
	if err != nil {
		return err
	}
	latE7, err1 := steps("y", lat*1e7)
	lonE7, err2 := steps("x", lon*1e7)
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
		pos.HAEmm, err3 = steps("z", z*1000)
	}
	sn, err4 := n.sigma("y", p.YError, north, n.PlaceSigmaM, 1000)
	se, err5 := n.sigma("x", p.XError, east, n.PlaceSigmaM, 1000)
	if err := errors.Join(err1, err2, err3, err4, err5); err != nil {
		return err
	}
	if max(sn, se) > maxAway*1000 {
		return errors.New("location: x_error or y_error is over 1,000 km: correct it")
	}
	if err := pos.Check(); err != nil {
		return err
	}
	if away := distance(pos, n.Pose.Position); away > maxAway {
		return errors.New("location is over 1,000 km from its node: check that x is the longitude or easting, " +
			"and check the zone")
	}
	d.Location = &treaty.Location{Position: pos, Covariance: treaty.Covariance{EE: se * se, NN: sn * sn}}
	return nil
}

// distance is that on a sphere, metres: good to a percent, which is enough to see nonsense.
func distance(a, b treaty.Position) float64 {
	const radius = 6_371_000
	lat1, lon1 := a.Degrees()
	lat2, lon2 := b.Degrees()
	rad := math.Pi / 180
	s, t := math.Sin((lat2-lat1)*rad/2), math.Sin((lon2-lon1)*rad/2)
	h := float64(s*s) + float64(float64(math.Cos(lat1*rad)*math.Cos(lat2*rad))*float64(t*t))
	return 2 * radius * math.Asin(math.Sqrt(min(1, h)))
}
