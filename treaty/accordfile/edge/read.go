package edge

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"truceline/internal/geojson"
	"truceline/internal/kml"
)

// MaxFile is the maximum size of a map in bytes. maxPoints limits its points, because they are compared pairwise.
const MaxFile, maxPoints = 32 << 20, 100_000

// Map holds the polygons of a GeoJSON or KML file.
type Map struct {
	Polygons []Polygon
	Others   int // points, lines and links, which are not used

	points int
}

// Polygon is an outer ring and its holes. A ring's first point is not repeated at its end.
type Polygon struct {
	Rings      [][]Point
	Properties properties
}

// properties are a feature's name, style and attributes, with keys in lower case.
type properties map[string]string

func (p properties) set(key, value string) {
	value = strings.Join(strings.Fields(value), " ")
	if value != "" {
		p[strings.ToLower(key)] = value
	}
}

// Read reads GeoJSON or KML in UTF-8.
func Read(b []byte) (m *Map, err error) {
	m, b = new(Map), bytes.TrimSpace(b)
	if bytes.HasPrefix(b, []byte("<")) {
		err = m.readKML(b)
	} else {
		err = m.readGeoJSON(b)
	}
	if err == nil && len(m.Polygons) == 0 {
		err = errors.New("it has no polygon; a file of lines can be named in the accord as it is")
	}
	return m, err
}

// add stores a polygon, with its points rounded to the precision of an accord.
func (m *Map) add(rings [][]Point, props properties) error {
	polygon := Polygon{Properties: props}
	for _, ring := range rings {
		m.points += len(ring)
		if m.points > maxPoints {
			return fmt.Errorf("it has over %d points: simplify it, or cut it to the front", maxPoints)
		}
		for i, p := range ring {
			ring[i] = snap(p)
		}
		ring = slices.Compact(ring)
		if len(ring) > 1 && ring[0] == ring[len(ring)-1] {
			ring = ring[:len(ring)-1]
		}
		if len(ring) < 3 {
			m.Others++
			continue
		}
		polygon.Rings = append(polygon.Rings, ring)
	}
	if polygon.Rings != nil {
		m.Polygons = append(m.Polygons, polygon)
	}
	return nil
}

func (m *Map) readGeoJSON(b []byte) error {
	root, err := geojson.Read[any](b)
	if err != nil {
		return err
	}
	if root.Type == "Topology" || root.Type == "" && root.Features == nil && root.Geometry == nil {
		return errors.New("it is JSON, but not GeoJSON: convert it, as with ogr2ogr map.geojson FILE")
	}
	props := map[*geojson.Object[any]]properties{}
	return root.Walk(func(o, parent *geojson.Object[any]) error {
		props[o] = props[parent]
		if own, ok := o.Properties.(map[string]any); ok {
			props[o] = properties{}
			for key, value := range own {
				props[o].set(key, fmt.Sprint(cmp.Or(value, "")))
			}
		}
		if o.Type != "Polygon" && o.Type != "MultiPolygon" {
			if o.HasCoordinates() {
				m.Others++
			}
			return nil
		}
		polygons, err := o.Parts()
		for _, rings := range polygons {
			if slices.ContainsFunc(rings, func(ring []geojson.Position) bool { return ring == nil }) {
				return geojson.ErrNull
			}
			err = cmp.Or(err, m.addPositions(rings, props[o]))
		}
		return err
	})
}

func (m *Map) addPositions(positions [][]geojson.Position, props properties) error {
	rings := make([][]Point, len(positions))
	for i, ring := range positions {
		for _, p := range ring {
			lon, lat, err := p.Degrees()
			if err != nil {
				return err
			}
			rings[i] = append(rings[i], Point{lon, lat})
		}
	}
	return m.add(rings, props)
}

func (m *Map) readKML(b []byte) error {
	var features []*kml.Feature // used only at the end, because a folder's name may follow its placemarks
	err := kml.Read(b, func(f *kml.Feature) error {
		features = append(features, f)
		return nil
	})
	for _, f := range features {
		props := properties{}
		for _, folder := range slices.Backward(f.Folders) {
			props.set("folder", folder.Name)
		}
		for _, d := range slices.Concat(f.Data, f.SchemaData) {
			props.set(d.Name, d.Value+d.Text)
		}
		props.set("name", f.Name)
		props.set("style", cmp.Or(f.Colour, f.StyleURL))
		if f.Kind == "NetworkLink" || f.Kind == "GroundOverlay" {
			m.Others++
		}
		for _, g := range kml.Shapes(f.Geometries) {
			if g.XMLName.Local == "Polygon" {
				err = cmp.Or(err, m.addPositions(kml.Rings(append(g.Outer, g.Holes()...)...), props))
			} else {
				m.Others++
			}
		}
	}
	return err
}
