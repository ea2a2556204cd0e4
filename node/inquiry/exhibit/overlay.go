package exhibit

import (
	"cmp"
	"encoding/xml"
	"errors"
	"math"
	"strings"

	"truceline/treaty"
)

// A groundOverlay is an image that a KML file lays on the ground.
type groundOverlay struct {
	kmlTime
	Image string     `xml:"Icon>href"`
	Box   *latLonBox `xml:"LatLonBox"`
	Quad  string     `xml:"LatLonQuad>coordinates"`
}

type latLonBox struct {
	North    string `xml:"north"`
	South    string `xml:"south"`
	East     string `xml:"east"`
	West     string `xml:"west"`
	Rotation string `xml:"rotation"` // in degrees, anticlockwise about the centre
}

func (r *kmlReader) groundOverlay(start *xml.StartElement) error {
	var o groundOverlay
	if err := r.DecodeElement(&o, start); err != nil {
		return err
	}
	r.d.overlays++
	r.d.discloseAddress(strings.TrimSpace(o.Image))
	if r.source.layers == nil || strings.Contains(o.Image, "://") {
		r.d.problemf("an overlay only links to its image, so it binds no pixels: file the image too")
	}
	when := r.inherit(o.kmlTime)
	for _, text := range []string{when.When, when.Begin, when.End} {
		if t, err := parseTimestamp(text); err == nil {
			r.d.addTime(t)
		} else if text != "" {
			r.d.problemf("an overlay: %v", err)
		}
	}
	r.imageTime = cmp.Or(r.imageTime, when.String())
	if corners, err := o.corners(); err != nil {
		r.d.addFootprint("an overlay", nil, err)
	} else {
		r.d.addFootprint("an overlay", [][]treaty.Position{append(corners, corners[0])}, nil)
	}
	return nil
}

func (o *groundOverlay) corners() ([]treaty.Position, error) {
	switch {
	case o.Quad != "":
		corners, err := parseKMLShape(o.Quad)
		if err == nil && len(corners) < 4 {
			err = errors.New("its LatLonQuad needs four corners")
		}
		return corners, err
	case o.Box != nil:
		return o.Box.corners()
	}
	return nil, errors.New("it has neither a LatLonBox nor a LatLonQuad")
}

func (b *latLonBox) corners() ([]treaty.Position, error) {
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
	var corners [][]float64
	for _, c := range [][2]float64{{west, north}, {east, north}, {east, south}, {west, south}} {
		x, y := (c[0]-lon)*parallel, c[1]-lat
		corners = append(corners, []float64{math.Remainder(lon+(x*cos-y*sin)/parallel, 360), lat + x*sin + y*cos})
	}
	return shapeOf(corners)
}
