package sapient

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/treaty"
)

// A Region is an area that a sensor observes or cannot see: either a cone from the sensor, or the corners of a polygon.
// Its protobuf message is LocationOrRangeBearing.
type Region struct {
	Cone    *Cone      `json:",omitempty"`
	Corners []Location `json:",omitempty"`
}

// A Cone holds the fields of a RangeBearingCone message that this package uses, in the units as sent.
type Cone struct {
	Azimuth, Range, Extent *float64 // Extent is the full width, always in degrees regardless of System
	System, Datum          int
}

// Limits on the regions of one status report. They are generous, because a SAPIENT node that combines several sensors
// reports the regions of all of them.
const (
	maxRegions = 32
	maxCorners = 64
)

// region parses one element of a repeated region field, and appends it to all.
func (r *reader) region(v value, field string, all []Region) []Region {
	if v.typ != protowire.BytesType || len(all) == maxRegions {
		r.bad(field, "must be at most %d messages", maxRegions)
		return all
	}
	var out Region
	in := reader{name: field}
	in.each(v.bytes, func(v value) {
		switch v.num {
		case 1:
			in.message(v, "range_bearing", func(b []byte) (err error) { out.Cone, err = parseCone(b); return err })
		case 2:
			in.message(v, "location_list", func(b []byte) (err error) {
				out.Corners, err = parseCorners(b)
				return err
			})
		}
	})
	if (out.Cone != nil) == (len(out.Corners) > 0) {
		in.bad("fov_oneof", "must be exactly one of range_bearing and location_list")
	}
	r.errs = append(r.errs, in.errs...)
	return append(all, out)
}

func parseCone(b []byte) (*Cone, error) {
	c := new(Cone)
	r := reader{name: "range_bearing"}
	r.each(b, func(v value) {
		switch v.num {
		case 2:
			r.double(v, "azimuth", &c.Azimuth)
		case 3:
			r.double(v, "range", &c.Range)
		case 4:
			r.double(v, "horizontal_extent", &c.Extent)
		case 11:
			r.enum(v, "coordinate_system", 4, &c.System)
		case 12:
			r.enum(v, "datum", 4, &c.Datum)
		}
	})
	r.require(c.System != 0, "coordinate_system")
	r.require(c.Datum != 0, "datum")
	return c, r.err()
}

func parseCorners(b []byte) (out []Location, err error) {
	r := reader{name: "location_list"}
	r.each(b, func(v value) {
		if v.num != 1 {
			return
		}
		if v.typ != protowire.BytesType || len(out) == maxCorners {
			r.bad("locations", "must be at most %d messages", maxCorners)
			return
		}
		p, err := parseLocation(v.bytes)
		if err != nil {
			r.errs = append(r.errs, err)
			return
		}
		out = append(out, *p)
	})
	if len(out) < 3 {
		r.bad("locations", "has %d corners: an area has at least 3", len(out))
	}
	return out, r.err()
}

// parseStatusEntry parses one entry of a status report's repeated field named "status". It reads only whether the entry
// is a warning or an error, and whether it states that the sensor is not detecting.
func (s *StatusReport) parseStatusEntry(r *reader, v value) {
	if s.notes++; v.typ != protowire.BytesType || s.notes > maxRepeated {
		r.bad("status", "must be at most %d messages", maxRepeated)
		return
	}
	const notDetecting, warningLevel = 11, 3
	in := reader{name: "status"}
	in.each(v.bytes, func(v value) {
		if v.num == 1 && v.typ == protowire.VarintType && v.bits >= warningLevel {
			s.impaired = true
		}
		if v.num == 4 && in.once(v, "status_type", protowire.VarintType) && v.bits == notDetecting {
			s.NotDetecting = true
		}
	})
	r.errs = append(r.errs, in.errs...)
}

// setCoverage stores in *to the area that the sensor observes, minus its blind regions. Outside that area, a lack of
// detections is not evidence of quiet. It sets to.RangeM if the sensor covers every direction, and to.Sectors
// otherwise.
//
// If the status report s lists no coverage, *to is unchanged. If s lists coverage but no direction remains covered, the
// status becomes ERROR.
func (n *Node) setCoverage(to *treaty.SensorStatus, s *StatusReport) error {
	cover, err1 := n.shapes(s.Coverage, false)
	hidden, err2 := n.shapes(s.Obscuration, true)
	if err := errors.Join(err1, err2); err != nil || len(cover) == 0 {
		return err
	}
	var rangeM [fullCircleDeg]float64 // the covered range for each degree of azimuth
	for deg := range rangeM {
		for _, c := range cover {
			if in, edge := c.castRay(float64(deg)); in {
				rangeM[deg] = max(rangeM[deg], edge)
			}
		}
		for _, h := range hidden {
			in, edge := h.castRay(float64(deg))
			if in {
				edge = 0
			}
			rangeM[deg] = min(rangeM[deg], edge)
		}
		rangeM[deg] = min(rangeM[deg], maxDistanceM)
	}
	if to.RangeM = int64(slices.Min(rangeM[:])); to.RangeM > 0 {
		return nil
	}
	if to.Sectors = sectors(&rangeM); len(to.Sectors) == 0 && to.System != "GOODBYE" {
		to.System = "ERROR"
	}
	return nil
}

const fullCircleDeg = 360

// sectors groups the covered directions into sectors, and gives each sector the smallest range of its directions.
// Adjacent directions share a sector if their ranges are within 20 %. That tolerance is raised until there are at most
// treaty.MaxSectors sectors.
func sectors(rangeM *[fullCircleDeg]float64) (out []treaty.Sector) {
	const urad = math.Pi / 180 * 1e6
	// least returns the range that is covered between deg and the next degree.
	least := func(deg int) float64 { return min(rangeM[deg%fullCircleDeg], rangeM[(deg+1)%fullCircleDeg]) }
	open := 0
	for open < fullCircleDeg && least(open) >= 1 {
		open++ // start at an uncovered direction, so that a sector across north is not split
	}
	for maxRatio := 1.2; ; maxRatio *= 1.5 {
		out = out[:0]
		for deg := open + 1; deg < open+fullCircleDeg; deg++ {
			begin, low, high := deg, least(deg), least(deg)
			if low < 1 {
				continue
			}
			for deg+1 < open+fullCircleDeg && least(deg+1) >= 1 &&
				max(high, least(deg+1)) <= maxRatio*min(low, least(deg+1)) {
				deg++
				low, high = min(low, least(deg)), max(high, least(deg))
			}
			out = append(out, treaty.Sector{
				BeginUrad: int64(math.Ceil(float64(begin%fullCircleDeg) * urad)),
				WidthUrad: int64(float64(deg+1-begin) * urad),
				RangeM:    int64(low),
			})
		}
		if len(out) <= treaty.MaxSectors {
			return out
		}
		// Sectors never merge across an uncovered direction, so even a huge tolerance may leave too many. In that case
		// keep only the widest sectors.
		if maxRatio > maxDistanceM {
			slices.SortStableFunc(out, func(a, b treaty.Sector) int { return cmp.Compare(b.WidthUrad, a.WidthUrad) })
			return out[:treaty.MaxSectors]
		}
	}
}

// A shape is a cone or a polygon relative to the sensor, in metres and in degrees from true north.
type shape struct {
	azimuthDeg, halfWidthDeg, rangeM float64      // a cone's centre line, half width and range
	corners                          [][2]float64 // a polygon's corners, as east and north
}

// shapes converts regions to shapes relative to the sensor. `hidden` is true if the sensor is blind in these regions,
// and false if it observes them. If a cone lacks a field, shapes assumes the pessimistic value: the one that makes an
// observed region smaller, or a blind region larger.
func (n *Node) shapes(rs []Region, hidden bool) (out []shape, err error) {
	lat0, lon0 := n.Pose.Position.Degrees()
	for _, r := range rs {
		if c := r.Cone; c != nil {
			north, err := n.northOffsetDeg(c.Datum)
			if err != nil {
				return nil, err
			}
			toDeg, toM := 1.0, 1.0
			if c.System == 2 || c.System == 4 {
				toDeg = 180 / math.Pi
			}
			if c.System >= 3 {
				toM = 1000
			}
			s := shape{azimuthDeg: north}
			if hidden {
				s.halfWidthDeg = 180
			}
			if c.Azimuth != nil {
				s.azimuthDeg += math.Mod(*c.Azimuth*toDeg, 360)
			}
			if c.Extent != nil && c.Azimuth != nil || c.Extent != nil && *c.Extent >= 360 {
				if s.halfWidthDeg = min(180, math.Abs(*c.Extent)/2); hidden {
					// The cone's width should be in degrees. But a sensor that sends its other angles in radians may
					// send the width in radians too. For a blind region, assume that it does, because that makes the
					// region wider.
					s.halfWidthDeg = min(180, s.halfWidthDeg*toDeg)
				}
			}
			if c.Range != nil {
				s.rangeM = *c.Range * toM
			}
			out = append(out, s)
			continue
		}
		var s shape
		for i := range r.Corners {
			lat, lon, _, _, err := n.degrees(&r.Corners[i])
			if err != nil {
				return nil, err
			}
			const metres = 1852 * 60
			east, north := (lon-lon0)*metres*math.Cos(lat0*math.Pi/180), (lat-lat0)*metres
			if !(math.Hypot(east, north) <= maxDistanceM) {
				return nil, fmt.Errorf("a corner lies over 1,000 km from its node: " +
					"check that x is the longitude or easting, and check the zone")
			}
			s.corners = append(s.corners, [2]float64{east, north})
		}
		out = append(out, s)
	}
	return out, nil
}

// castRay follows a ray from the sensor at azimuth deg. The first result reports whether the ray starts inside the
// shape. The second is the distance at which the ray first crosses the shape's border, or +Inf if it never does.
func (s *shape) castRay(deg float64) (in bool, edge float64) {
	if s.corners == nil {
		if off := math.Abs(math.Mod(deg-s.azimuthDeg+900, 360) - 180); off > s.halfWidthDeg {
			return false, math.Inf(1)
		}
		return true, s.rangeM
	}
	sin, cos := math.Sincos(deg * math.Pi / 180)
	edge = math.Inf(1)
	for i, a := range s.corners {
		b := s.corners[(i+1)%len(s.corners)]
		// Rotate the coordinates of the corners a and b so that the y axis runs along the ray. The polygon's edge
		// between these corners crosses the ray's line if their x values differ in sign.
		ax, bx := a[0]*cos-a[1]*sin, b[0]*cos-b[1]*sin
		ay, by := a[0]*sin+a[1]*cos, b[0]*sin+b[1]*cos
		if (ax > 0) == (bx > 0) {
			continue
		}
		if at := ay + (by-ay)*ax/(ax-bx); at > 0 {
			in, edge = !in, min(edge, at)
		}
	}
	return in, edge
}
