package edge

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"truceline/internal/geojson"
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
			if !(math.Abs(p[0]) <= 180 && math.Abs(p[1]) <= 90) {
				return fmt.Errorf("%v is not a longitude and a latitude: export the map in WGS 84 (EPSG:4326)", p)
			}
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
	b, err := geojson.Unwrap(b)
	if err != nil {
		return err
	}
	var root object
	if err := json.Unmarshal(b, &root); err != nil {
		return fmt.Errorf("it is neither GeoJSON nor KML: %w", err)
	}
	if root.Type == "Topology" || root.Type == "" && root.Features == nil && root.Geometry == nil {
		return errors.New("it is JSON, but not GeoJSON: convert it, as with ogr2ogr map.geojson FILE")
	}
	return m.addObject(&root, nil)
}

// object is any GeoJSON object.
type object struct {
	Type                 string
	CRS                  *geojson.CRS
	Features, Geometries []*object
	Geometry             *object
	Properties           any
	Coordinates          json.RawMessage
}

func (m *Map) addObject(o *object, props properties) error {
	if o == nil {
		return nil
	}
	if own, ok := o.Properties.(map[string]any); ok {
		props = properties{}
		for key, value := range own {
			props.set(key, fmt.Sprint(cmp.Or(value, "")))
		}
	}
	polygons, err := make([][][]geojson.Position, 1), o.CRS.Check()
	switch {
	case o.Type == "Polygon":
		err = cmp.Or(err, json.Unmarshal(o.Coordinates, &polygons[0]))
	case o.Type == "MultiPolygon":
		err = cmp.Or(err, json.Unmarshal(o.Coordinates, &polygons))
	case o.Coordinates != nil:
		m.Others++
	}
	for _, rings := range polygons {
		err = cmp.Or(err, m.addPositions(rings, props))
	}
	for _, child := range slices.Concat(o.Features, o.Geometries, []*object{o.Geometry}) {
		err = cmp.Or(err, m.addObject(child, props))
	}
	return err
}

func (m *Map) addPositions(positions [][]geojson.Position, props properties) error {
	rings := make([][]Point, len(positions))
	for i, ring := range positions {
		if ring == nil {
			return geojson.ErrNull
		}
		for _, p := range ring {
			if len(p) < 2 {
				return fmt.Errorf("%v is not a longitude and a latitude", p)
			}
			rings[i] = append(rings[i], Point(p))
		}
	}
	return m.add(rings, props)
}

// element is any KML element.
type element struct {
	XMLName  xml.Name
	Name     string    `xml:"name"`
	StyleURL string    `xml:"styleUrl"`
	Colour   string    `xml:"Style>PolyStyle>color"`
	Data     []datum   `xml:"ExtendedData>Data"`
	Typed    []datum   `xml:"ExtendedData>SchemaData>SimpleData"`
	Outer    []string  `xml:"outerBoundaryIs>LinearRing>coordinates"`
	Inner    []string  `xml:"innerBoundaryIs>LinearRing>coordinates"`
	Children []element `xml:",any"`
}

type datum struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value"`
	Text  string `xml:",chardata"`
}

func (m *Map) readKML(b []byte) error {
	d := xml.NewDecoder(bytes.NewReader(b))
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // b is already UTF-8
	var root element
	if err := d.Decode(&root); err != nil {
		return err
	}
	return m.addElement(&root, properties{})
}

func (m *Map) addElement(e *element, props properties) (err error) {
	props = maps.Clone(props)
	switch e.XMLName.Local {
	case "Document", "Folder":
		props.set("folder", e.Name)
	case "Placemark":
		for _, d := range slices.Concat(e.Data, e.Typed) {
			props.set(d.Name, d.Value+d.Text)
		}
		props.set("name", e.Name)
		props.set("style", cmp.Or(e.Colour, e.StyleURL))
	case "Point", "LineString", "LinearRing", "NetworkLink", "GroundOverlay":
		m.Others++
	case "Polygon":
		rings, err := parseRings(slices.Concat(e.Outer, e.Inner))
		return cmp.Or(err, m.add(rings, props))
	}
	for i := range e.Children {
		err = cmp.Or(err, m.addElement(&e.Children[i], props))
	}
	return err
}

var spacedComma = regexp.MustCompile(`\s*,\s*`)

func parseRings(coordinates []string) ([][]Point, error) {
	rings := make([][]Point, len(coordinates))
	for i, text := range coordinates {
		for tuple := range strings.FieldsSeq(spacedComma.ReplaceAllString(text, ",")) {
			var p Point
			if _, err := fmt.Sscanf(tuple, "%g,%g", &p[0], &p[1]); err != nil {
				return nil, fmt.Errorf("%.40q is not longitude,latitude", tuple)
			}
			rings[i] = append(rings[i], p)
		}
	}
	return rings, nil
}
