package cot

import (
	"math"
	"strings"

	"truceline/internal/wgs84"
	"truceline/sensorio/inventory"
	"truceline/treaty"
)

// The types of the two drawings by which a direction finder shows a bearing on a TAK map.
const freeLine, rangeAndBearing = "u-d-f", "u-rb-a"

// isLine reports whether an event draws one straight line.
func isLine(e *Event, f detailFields) bool {
	typ := strings.TrimPrefix(e.Type, "x-")
	return typ == freeLine && len(f.vertices) == 2 || typ == rangeAndBearing && f.bearing != ""
}

// measureLine sets the detection's bearing from a line that starts at the station. The line's length is arbitrary, so
// it gives no range. `from` is the event's own point.
func (s *Station) measureLine(out *treaty.Detection, from treaty.Position, f detailFields) (err error) {
	var deg float64
	if len(f.vertices) == 2 {
		from, deg, err = s.direction(f.vertices)
	} else { // always degrees from true north: <bearingUnits> and <northRef> only choose the display
		deg, err = parseFloat("bearing", f.bearing)
	}
	switch {
	case err != nil:
		return err
	case !(math.Abs(deg) <= 360):
		return malformed("bearing must be 0 to 360 degrees")
	case !s.isAt(from):
		return malformed("the line starts %.0f m from station %q: correct the station's place, or narrow its uid",
			inventory.Apart(from, s.Pose.Position), s.UID)
	}
	out.Bearing = &treaty.Bearing{
		Azimuth: treaty.Angle{Urad: urad(math.Mod(deg+360, 360)), SigmaUrad: max(1, urad(s.AngleSigmaDeg))},
	}
	return nil
}

// direction returns the end of a line that is nearer to the station, and the azimuth from there to the other end.
func (s *Station) direction(vertices []string) (from treaty.Position, deg float64, err error) {
	from, err = parseVertex(vertices[0])
	if err != nil {
		return from, 0, err
	}
	to, err := parseVertex(vertices[1])
	if err != nil {
		return from, 0, err
	}
	if inventory.Apart(to, s.Pose.Position) < inventory.Apart(from, s.Pose.Position) {
		from, to = to, from
	}
	if s.isAt(to) {
		return from, 0, malformed("both ends of the line are at station %q, so it has no direction", s.UID)
	}
	east, north, _ := wgs84.Offset(from, to)
	return from, math.Atan2(east, north) * 180 / math.Pi, nil
}

// parseVertex reads "lat,lon", and ignores a height after them.
func parseVertex(text string) (p treaty.Position, err error) {
	numbers := strings.Split(text+",", ",")
	for i, e7 := range []*int64{&p.LatE7, &p.LonE7} {
		deg, err := parseFloat("link point", strings.TrimSpace(numbers[i]))
		if err == nil {
			*e7, err = scaled("link point", deg, 1e7)
		}
		if err != nil {
			return p, err
		}
	}
	return p, p.Check()
}

func urad(deg float64) int64 { return int64(math.Round(deg * math.Pi / 180 * 1e6)) }
