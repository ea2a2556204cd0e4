package exhibit

import (
	"cmp"
	"errors"
	"math"
	"strings"

	"truceline/internal/kml"
	"truceline/treaty"
)

// groundOverlay reads an image that a KML file lays on the ground.
func (r *kmlReader) groundOverlay(o *kml.Feature) {
	r.d.overlays++
	r.d.discloseAddress(strings.TrimSpace(o.Icon))
	if r.source.layers == nil || strings.Contains(o.Icon, "://") {
		r.d.problemf("an overlay only links to its image, so it binds no pixels: file the image too")
	}
	for _, text := range []string{o.When, o.Begin, o.End} {
		if t, err := parseTimestamp(text); err == nil {
			r.d.addTime(t)
		} else if text != "" {
			r.d.problemf("an overlay: %v", err)
		}
	}
	r.imageTime = cmp.Or(r.imageTime, timeText(o.Time))
	if corners, err := cornersOf(o); err != nil {
		r.d.addFootprint("an overlay", nil, err)
	} else {
		r.d.addFootprint("an overlay", [][]treaty.Position{append(corners, corners[0])}, nil)
	}
}

func cornersOf(o *kml.Feature) ([]treaty.Position, error) {
	switch {
	case o.Quad != "":
		corners, err := shapeOf(kml.Rings(o.Quad)[0])
		if err == nil && len(corners) < 4 {
			err = errors.New("its LatLonQuad needs four corners")
		}
		return corners, err
	case o.Box != nil:
		return cornersOfBox(o.Box)
	}
	return nil, errors.New("it has neither a LatLonBox nor a LatLonQuad")
}

func cornersOfBox(b *kml.Box) (corners []treaty.Position, err error) {
	north, south, east, west := parseNumber(b.North), parseNumber(b.South), parseNumber(b.East), parseNumber(b.West)
	rotation := parseNumber(cmp.Or(b.Rotation, "0"))
	if math.IsNaN(north+south+east+west+rotation) || max(math.Abs(east), math.Abs(west)) > 360 {
		return nil, errors.New("its LatLonBox needs north, south, east and west in degrees")
	}
	if west-east > 180 { // it crosses the antimeridian
		east += 360
	}
	lat, lon := (north+south)/2, (east+west)/2
	sin, cos := math.Sincos(rotation * math.Pi / 180)
	parallel := math.Cos(lat * math.Pi / 180)
	for _, c := range [][2]float64{{west, north}, {east, north}, {east, south}, {west, south}} {
		x, y := (c[0]-lon)*parallel, c[1]-lat
		p, err := positionOf(lat+x*sin+y*cos, math.Remainder(lon+(x*cos-y*sin)/parallel, 360))
		if err != nil {
			return nil, err
		}
		corners = append(corners, p)
	}
	return corners, nil
}
