package exhibit

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"truceline/internal/geojson"
	"truceline/treaty"
)

// A geoObject is a GeoJSON Feature or FeatureCollection, with the fields that STAC and the imagery provider Planet add.
type geoObject struct {
	Type        string
	CRS         *geojson.CRS
	Features    []json.RawMessage
	Geometry    *geometry
	Properties  json.RawMessage
	STACVersion string          `json:"stac_version"`
	Assets      json.RawMessage // a JSON object in STAC, but an array in Planet's files
	Links       []link
	PlanetLinks map[string]any `json:"_links"`
}

type link struct{ Rel, Href string }

type geometry struct {
	geojson.Shape
	Geometries []geometry
}

func (d *Description) readGeoJSON(text []byte) error {
	text, err := geojson.Unwrap(joinSequence(text))
	if err != nil {
		return err
	}
	var root geoObject
	if err := json.Unmarshal(text, &root); err != nil {
		return fmt.Errorf("invalid GeoJSON: %w", err)
	}
	d.MediaType = "application/json"
	switch {
	case root.Type == "Feature":
		root.Features = []json.RawMessage{text}
	case root.Type == "Polygon", root.Type == "MultiPolygon", root.Type == "GeometryCollection":
		root.Features = []json.RawMessage{fmt.Appendf(nil, `{"geometry":%s}`, text)}
	case root.Type == "FeatureCollection":
	case root.STACVersion != "":
		return errors.New("a STAC Catalog or Collection describes no scene: file its Items")
	default:
		return errUnknownFormat
	}
	d.Format, d.MediaType = "GeoJSON", "application/geo+json"
	if err := root.CRS.Check(); err != nil {
		return fmt.Errorf("%w, as with `ogr2ogr -t_srs EPSG:4326 marks.geojson FILE`", err)
	}
	if len(root.Features) > maxFeatures {
		return errTooManyFeatures
	}
	d.readLinks(&root)
	var features []feature
	for i, raw := range root.Features {
		var item geoObject
		where := fmt.Sprintf("feature %d", i+1)
		err := json.Unmarshal(raw, &item)
		switch scene, isPlanet := item.planetScene(); {
		case err != nil:
			d.problemf("%s was skipped: %v", where, err)
		case item.STACVersion != "" || root.STACVersion != "":
			d.readSTACItem(fmt.Sprintf("item %d", i+1), &item)
		case isPlanet:
			d.addPlanetScene(fmt.Sprintf("item %d", i+1), scene)
			d.readLinks(&item)
		default:
			features = append(features, item.features(where)...)
		}
		if len(features) > maxFeatures {
			return errTooManyFeatures
		}
	}
	if d.Kind != "" && len(features) == 0 {
		return nil
	}
	return d.readFeatures(features)
}

// joinSequence turns newline-delimited GeoJSON into a FeatureCollection, and returns any other text as it is.
func joinSequence(text []byte) []byte {
	var lines [][]byte
	for line := range bytes.Lines(text) {
		switch line = bytes.TrimSpace(line); {
		case len(line) == 0:
		case !json.Valid(line):
			return text
		default:
			lines = append(lines, line)
		}
	}
	if len(lines) < 2 {
		return text
	}
	return fmt.Appendf(nil, `{"type":"FeatureCollection","features":[%s]}`, bytes.Join(lines, []byte(",")))
}

// features returns one feature for each part of the object's geometry.
func (o *geoObject) features(where string) []feature {
	f := feature{where: where}
	var properties map[string]any
	if len(o.Properties) > 0 {
		decoder := json.NewDecoder(bytes.NewReader(o.Properties))
		decoder.UseNumber() // keep 1.0 and 1 apart: 1.0 is a probability, but 1 may be a scale's lowest grade
		f.err = decoder.Decode(&properties)
	}
	for _, name := range slices.Sorted(maps.Keys(properties)) {
		if value := properties[name]; value != nil {
			f.attributes = append(f.attributes, Metadata{name, fmt.Sprint(value)})
		}
	}
	return f.at(o.Geometry.shapes())
}

// shapes returns the points of a geometry, or the outlines of its polygons.
func (g *geometry) shapes() (shapes [][]treaty.Position, err error) {
	switch {
	case g == nil:
		return nil, nil
	case g.Type == "GeometryCollection":
		return shapesOfCollection(g.Geometries)
	case !strings.HasSuffix(g.Type, "Point") && !strings.HasSuffix(g.Type, "Polygon"):
		return nil, fmt.Errorf("its geometry %.40q is neither a point nor a polygon", g.Type)
	}
	polygons, err := g.Parts()
	if err != nil {
		return nil, err
	}
	for _, rings := range polygons {
		shape, err := polygonOf(rings)
		if err != nil {
			return nil, err
		}
		shapes = append(shapes, shape)
	}
	return shapes, nil
}

// shapesOfCollection returns the shapes of a collection's members. It skips lines, which the intersection of two maps
// leaves wherever their polygons touch.
func shapesOfCollection(members []geometry) (shapes [][]treaty.Position, err error) {
	for i := range members {
		if strings.HasSuffix(members[i].Type, "LineString") {
			continue
		}
		more, err := members[i].shapes()
		if err != nil {
			return nil, err
		}
		shapes = append(shapes, more...)
	}
	return shapes, nil
}

// maxRingVertices bounds the vertices of one ring, and maxVertices those of all image outlines in a file together.
const maxRingVertices, maxVertices = 100_000, 10_000

// shapeOf converts the positions of a point or a ring.
func shapeOf(ring []geojson.Position) (shape []treaty.Position, err error) {
	if len(ring) == 0 || len(ring) > maxRingVertices {
		return nil, fmt.Errorf("a shape needs 1 to %d points", maxRingVertices)
	}
	for _, c := range ring {
		lon, lat, err := c.Degrees()
		if err != nil {
			return nil, err
		}
		p, _ := positionOf(lat, lon) // Degrees has checked the range
		shape = append(shape, p)
	}
	return shape, nil
}
