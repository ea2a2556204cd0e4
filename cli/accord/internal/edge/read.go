package edge

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"math"
	"regexp"
	"slices"
	"strings"

	"truceline/internal/geojson"
)

// MaxFile bounds a map, and maxPoints the points of its polygons, which are compared with each other.
const MaxFile, maxPoints = 32 << 20, 100_000

// Read returns the rings of all polygons in a GeoJSON or KML file.
func Read(b []byte) ([]Ring, error) {
	var m polygons
	var err error
	if b = bytes.TrimSpace(bytes.TrimPrefix(b, []byte("\xef\xbb\xbf"))); bytes.HasPrefix(b, []byte("<")) {
		err = m.readKML(b)
	} else {
		var root object
		if err = json.Unmarshal(b, &root); err != nil {
			return nil, fmt.Errorf("it is neither GeoJSON nor KML (unpack a KMZ first): %w", err)
		}
		err = m.readGeoJSON(&root)
	}
	if err == nil && len(m.rings) == 0 {
		err = errors.New("it has no polygon; a file of lines can be named in the accord as it is")
	}
	return m.rings, err
}

type polygons struct {
	rings  []Ring
	points int
}

// add keeps a ring with its points rounded as an accord has them.
func (m *polygons) add(ps []Point, hole bool) error {
	if m.points += len(ps); m.points > maxPoints {
		return fmt.Errorf("it has over %d points: simplify it, or cut it to the front", maxPoints)
	}
	for i, p := range ps {
		if !(math.Abs(p[0]) <= 180 && math.Abs(p[1]) <= 90) {
			return fmt.Errorf("%v is not a longitude and a latitude: export the map in WGS 84 (EPSG:4326)", p)
		}
		ps[i] = Point{math.Round(p[0]*1e7) / 1e7, math.Round(p[1]*1e7) / 1e7}
	}
	if ps = slices.Compact(ps); len(ps) > 1 && ps[0] == ps[len(ps)-1] {
		ps = ps[:len(ps)-1]
	}
	if len(ps) >= 3 {
		m.rings = append(m.rings, Ring{ps, hole})
	}
	return nil
}

type object struct {
	Type                 string
	CRS                  *geojson.CRS
	Features, Geometries []*object
	Geometry             *object
	Coordinates          json.RawMessage
}

func (m *polygons) readGeoJSON(o *object) error {
	if o == nil {
		return nil
	}
	all := make([][][]Point, 1)
	err := o.CRS.Check()
	switch o.Type {
	case "Polygon":
		err = errors.Join(err, json.Unmarshal(o.Coordinates, &all[0]))
	case "MultiPolygon":
		err = errors.Join(err, json.Unmarshal(o.Coordinates, &all))
	}
	for _, polygon := range all {
		for i := 0; i < len(polygon) && err == nil; i++ {
			err = m.add(polygon[i], i > 0)
		}
	}
	for _, child := range slices.Concat(o.Features, o.Geometries, []*object{o.Geometry}) {
		if err == nil {
			err = m.readGeoJSON(child)
		}
	}
	return err
}

var spacedComma = regexp.MustCompile(`\s*,\s*`)

func (m *polygons) readKML(b []byte) error {
	d := xml.NewDecoder(bytes.NewReader(bytes.ToValidUTF8(b, []byte("?"))))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // coordinates are ASCII
	for {
		token, err := d.Token()
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		e, ok := token.(xml.StartElement)
		if !ok || e.Name.Local != "outerBoundaryIs" && e.Name.Local != "innerBoundaryIs" {
			continue
		}
		var boundary struct {
			Coordinates string `xml:"LinearRing>coordinates"`
		}
		if err := d.DecodeElement(&boundary, &e); err != nil {
			return err
		}
		var ps []Point
		for tuple := range strings.FieldsSeq(spacedComma.ReplaceAllString(boundary.Coordinates, ",")) {
			var p Point
			if _, err := fmt.Sscanf(tuple, "%g,%g", &p[0], &p[1]); err != nil {
				return fmt.Errorf("%.40q is not longitude,latitude", tuple)
			}
			ps = append(ps, p)
		}
		if err := m.add(ps, e.Name.Local == "innerBoundaryIs"); err != nil {
			return err
		}
	}
}
