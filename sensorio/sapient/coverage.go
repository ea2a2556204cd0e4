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

// Region is LocationOrRangeBearing: a cone from the node, or the corners of an area.
type Region struct {
	Cone    *Cone      `json:",omitempty"`
	Corners []Location `json:",omitempty"`
}

// Cone is the part of RangeBearingCone that is used here, as sent.
type Cone struct {
	Azimuth, Range, Extent *float64 // Extent is the whole angle, in degrees whatever System says
	System, Datum          int
}

// What one report may have: a fusion node tells the regions of all nodes below it.
const (
	maxRegions = 32
	maxCorners = 64
)

// region reads one more of a repeated field.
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
	r.need(c.System != 0, "coordinate_system")
	r.need(c.Datum != 0, "datum")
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

// note reads one status for whether the node listens; the rest of it is nothing to us.
func (s *StatusReport) note(r *reader, v value) {
	if s.notes++; v.typ != protowire.BytesType || s.notes > maxParts {
		r.bad("status", "must be at most %d messages", maxParts)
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

// covered says in a status what the node listens to: the range within which everything is covered and nothing obscured,
// in whole metres, or the sectors where that is not all round. Beyond it nobody may take the node's silence for quiet.
// A node that says nothing of it leaves the status as it is; one that covers nothing is as good as down.
func (n *Node) covered(to *treaty.SensorStatus, s *StatusReport) error {
	cover, err1 := n.shapes(s.Coverage, false)
	hidden, err2 := n.shapes(s.Obscuration, true)
	if err := errors.Join(err1, err2); err != nil || len(cover) == 0 {
		return err
	}
	var far [turn]float64 // in each direction
	for deg := range far {
		for _, c := range cover {
			if in, edge := c.look(float64(deg)); in {
				far[deg] = max(far[deg], edge)
			}
		}
		for _, h := range hidden {
			in, edge := h.look(float64(deg))
			if in {
				edge = 0
			}
			far[deg] = min(far[deg], edge)
		}
		far[deg] = min(far[deg], maxAway)
	}
	if to.RangeM = int64(slices.Min(far[:])); to.RangeM > 0 {
		return nil
	}
	if to.Sectors = sectors(&far); len(to.Sectors) == 0 && to.System != "GOODBYE" {
		to.System = "ERROR"
	}
	return nil
}

const turn = 360

// sectors are the directions of which something is covered, each with the least range in it. Ranges within a fifth are
// one sector; where that makes too many, within more.
func sectors(far *[turn]float64) (out []treaty.Sector) {
	const urad = math.Pi / 180 * 1e6
	least := func(deg int) float64 { return min(far[deg%turn], far[(deg+1)%turn]) } // from there to the next degree
	open := 0
	for open < turn && least(open) >= 1 {
		open++ // a sector may lie across north, and none across this
	}
	for alike := 1.2; ; alike *= 1.5 {
		out = out[:0]
		for deg := open + 1; deg < open+turn; deg++ {
			begin, low, high := deg, least(deg), least(deg)
			if low < 1 {
				continue
			}
			for deg+1 < open+turn && least(deg+1) >= 1 && max(high, least(deg+1)) <= alike*min(low, least(deg+1)) {
				deg++
				low, high = min(low, least(deg)), max(high, least(deg))
			}
			out = append(out, treaty.Sector{
				BeginUrad: int64(math.Ceil(float64(begin%turn) * urad)), WidthUrad: int64(float64(deg+1-begin) * urad),
				RangeM: int64(low),
			})
		}
		if len(out) <= treaty.MaxSectors {
			return out
		}
		if alike > maxAway { // a comb: the widest
			slices.SortStableFunc(out, func(a, b treaty.Sector) int { return cmp.Compare(b.WidthUrad, a.WidthUrad) })
			return out[:treaty.MaxSectors]
		}
	}
}

// shape is a region about the node, in metres and degrees from true north.
type shape struct {
	middle, half, far float64      // of a cone
	corners           [][2]float64 // east, north
}

// shapes places regions about the node. What a cone leaves out counts against the node: as not covered, or as obscured.
func (n *Node) shapes(rs []Region, hidden bool) (out []shape, err error) {
	lat0, lon0 := n.Pose.Position.Degrees()
	for _, r := range rs {
		if c := r.Cone; c != nil {
			north, err := n.north(c.Datum)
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
			s := shape{middle: north}
			if hidden {
				s.half = 180
			}
			if c.Azimuth != nil {
				s.middle += math.Mod(*c.Azimuth*toDeg, 360)
			}
			if c.Extent != nil && c.Azimuth != nil || c.Extent != nil && *c.Extent >= 360 {
				if s.half = min(180, math.Abs(*c.Extent)/2); hidden {
					s.half = min(180, s.half*toDeg) // should the node mean radians after all
				}
			}
			if c.Range != nil {
				s.far = *c.Range * toM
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
			if !(math.Hypot(east, north) <= maxAway) {
				return nil, fmt.Errorf("a corner lies over 1,000 km from its node: " +
					"check that x is the longitude or easting, and check the zone")
			}
			s.corners = append(s.corners, [2]float64{east, north})
		}
		out = append(out, s)
	}
	return out, nil
}

// look goes from the node in a direction: in says whether it begins in the region, edge is where it first crosses its
// border, infinite for never.
func (s *shape) look(deg float64) (in bool, edge float64) {
	if s.corners == nil {
		if off := math.Abs(math.Mod(deg-s.middle+900, 360) - 180); off > s.half {
			return false, math.Inf(1)
		}
		return true, s.far
	}
	sin, cos := math.Sincos(deg * math.Pi / 180)
	edge = math.Inf(1)
	for i, a := range s.corners {
		b := s.corners[(i+1)%len(s.corners)]
		// Across and along the direction: it crosses the border where across changes its sign.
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
