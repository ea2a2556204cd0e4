package asterix

import (
	"fmt"
	"math"

	"truceline/internal/wgs84"
	"truceline/treaty"
)

// cartesianItems maps a category to its Cartesian position, and to the item that takes precedence over it.
var cartesianItems = map[uint8]struct{ item, unless string }{48: {"042", "040"}, 62: {"100", "105"}}

// setCartesianPlot sets the detection's range and bearing from item 042 of category 048, whose origin is the radar.
func (p *report) setCartesianPlot() error {
	x, _ := p.Get("042/X")
	y, _ := p.Get("042/Y")
	p.d.AddOriginal(treaty.Original{
		Field: "range_bearing.range_m", Value: fmt.Sprintf("%v, %v NM", float64(x)/128, float64(y)/128),
		Datum: "Cartesian",
	})
	rangeM, sigma := math.Hypot(float64(x), float64(y))*1852/128, p.sensor.RangeSigmaM
	// The flag TCC says whether the radar has projected the slant range onto the ground. Without the flag, the
	// difference between the two ranges adds to the error.
	projected, stated := p.Get("170/TCC")
	if steps, ok := p.Get("110/3DH"); ok && (projected == 1 || !stated) {
		slant := math.Hypot(rangeM, float64(steps)*25*0.3048-p.sensor.Pose.Position.Height())
		if !stated && sigma > 0 {
			sigma = math.Hypot(sigma, slant-rangeM)
		}
		rangeM = slant
	}
	err := p.setRangeBearing(rangeM, sigma, math.Atan2(float64(x), float64(y))*180/math.Pi, 0)
	if err == nil {
		p.setElevation(p.d.RangeBearing)
	}
	return err
}

// cartesianTrack converts item 100 of category 062. It assumes the usual stereographic plane, centred on the sensor's
// configured position. `near` is false if the track is too far away for that assumption.
func (p *report) cartesianTrack() (at treaty.Position, near bool) {
	const farthestM, e7 = 1e6, 180e7 / math.Pi
	halfX, _ := p.Get("100/X")
	halfY, _ := p.Get("100/Y")
	x, y := float64(halfX)/2, float64(halfY)/2
	if math.Hypot(x, y) > farthestM {
		return at, false
	}
	p.d.AddOriginal(treaty.Original{Field: "location.lat", Value: fmt.Sprintf("%v, %v m", x, y), Datum: "Cartesian"})
	sin, cos := math.Sincos(p.sensor.NorthDeg * math.Pi / 180)
	scale := 1 / (1 + (x*x+y*y)/(4*wgs84.Axis*wgs84.Axis)) // from the stereographic to the orthographic plane
	east, north := scale*(x*cos+y*sin), scale*(y*cos-x*sin)

	centre := p.sensor.Pose.Position
	centre.HAEmm = 0
	at = centre
	for range 12 { // inverts wgs84.Offset
		e, n, _ := wgs84.Offset(centre, at)
		meridian, parallel := wgs84.Radii(float64(at.LatE7) / 1e7)
		at.LatE7 += int64(math.Round((north - n) / meridian * e7))
		at.LonE7 += int64(math.Round((east - e) / parallel * e7))
	}
	at.LonE7 = (at.LonE7+540e7)%360e7 - 180e7
	return at, true
}
