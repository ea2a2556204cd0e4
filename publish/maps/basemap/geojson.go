package basemap

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"truceline/internal/geojson"
)

// Limits on an operator's own map, which browsers must be able to draw on phones.
const (
	MaxFile   = 16 << 20
	MaxPlaces = 200_000
)

// Read parses GeoJSON as QGIS, ogr2ogr and web servers write it. Named points become towns. Lines and polygons become
// water, borders or other shapes, according to their properties. Unnamed points and features without a geometry are
// counted in Ignored.
func Read(b []byte) (*Map, error) {
	if len(b) > MaxFile {
		return nil, fmt.Errorf("the map has %d MB, at most %d: cut it to the land around the line, or simplify its shapes", len(b)>>20, MaxFile>>20)
	}
	b, err := geojson.Unwrap(b)
	if err != nil {
		return nil, err
	}
	var f feature
	if err := json.Unmarshal(b, &f); err != nil {
		return nil, fmt.Errorf("this is not GeoJSON: %w; save the map as GeoJSON", err)
	}
	r := reader{m: new(Map)}
	if err := r.feature(&f); err != nil {
		return nil, err
	}
	if r.places == 0 {
		return nil, errors.New("there is nothing to draw in this GeoJSON: want points with a name, lines or polygons")
	}
	if r.skipped > 0 {
		r.m.Ignored = []string{fmt.Sprintf(`features without a geometry, or points without a "name": %d`, r.skipped)}
	}
	r.m.sort()
	return r.m, nil
}

// sort orders the towns by population, the largest first. Ties keep their order.
func (m *Map) sort() {
	slices.SortStableFunc(m.Towns, func(a, b Town) int { return cmp.Compare(b.People, a.People) })
}

// feature is any GeoJSON object: a collection, a feature or a geometry.
type feature struct {
	Type        string
	Features    []feature
	Geometry    *feature
	Geometries  []feature
	Properties  map[string]any
	Coordinates json.RawMessage
	CRS         *geojson.CRS
}

type reader struct {
	m       *Map
	places  int
	skipped int
	name    string // name, people and kind describe the current feature
	people  int64
	kind    Kind
}

func (r *reader) feature(f *feature) error {
	if err := f.CRS.Check(); err != nil {
		return err
	}
	switch f.Type {
	case "FeatureCollection":
		for i := range f.Features {
			if err := r.feature(&f.Features[i]); err != nil {
				return fmt.Errorf("feature %d: %w", i+1, err)
			}
		}
		return nil
	case "Feature":
		if f.Geometry == nil {
			r.skipped++
			return nil
		}
		r.describe(f.Properties)
		return r.feature(f.Geometry)
	case "GeometryCollection":
		for i := range f.Geometries {
			if err := r.feature(&f.Geometries[i]); err != nil {
				return err
			}
		}
		return nil
	case "Point":
		return r.points(f, 0)
	case "MultiPoint":
		return r.points(f, 1)
	case "LineString":
		return r.shapes(f, 0, false)
	case "MultiLineString":
		return r.shapes(f, 1, false)
	case "Polygon":
		return r.shapes(f, 1, true)
	case "MultiPolygon":
		return r.shapes(f, 2, true)
	}
	return fmt.Errorf("its type is %q: want a FeatureCollection of points, lines and polygons", f.Type)
}

// words lists the property values that identify each kind of shape in Natural Earth, OpenStreetMap and plain tables.
var words = []struct {
	kind  Kind
	words []string
}{
	{Border, []string{"border", "boundary", "admin"}},
	{Water, []string{"water", "river", "stream", "canal", "lake", "reservoir", "sea", "ocean"}},
}

// describe sets r.name, r.people and r.kind from a feature's properties, whose names may be in any letter case.
func (r *reader) describe(properties map[string]any) {
	r.name, r.people, r.kind = "", 0, Other
	var said strings.Builder
	drained := false
	for k, v := range properties {
		value, isText := v.(string)
		switch k = strings.ToLower(k); {
		case v == nil || isText && strings.TrimSpace(value) == "":
		case k == "name" && isText:
			r.name = strings.Join(strings.Fields(value), " ")
		case k == "drained":
			drained = true
		case k == "population" || k == "pop_max":
			r.people = max(r.people, number(v))
		case slices.Contains([]string{"kind", "type", "class", "fclass", "featurecla", "natural"}, k):
			fmt.Fprintf(&said, "%s ", value)
		case k == "boundary" || k == "admin_level" || k == "waterway" || k == "water":
			fmt.Fprintf(&said, "%s ", k)
		}
	}
	if drained {
		return
	}
	for _, w := range words {
		if slices.ContainsFunc(w.words, func(s string) bool {
			return strings.Contains(strings.ToLower(said.String()), s)
		}) {
			r.kind = w.kind
			return
		}
	}
}

// number parses a population from a JSON number, or from text such as "929 063". It returns 0 if v is invalid.
func number(v any) int64 {
	f, ok := v.(float64)
	if s, isText := v.(string); isText {
		n, err := strconv.ParseFloat(strings.NewReplacer(" ", "", "\u00a0", "", ",", "").Replace(s), 64)
		f, ok = n, err == nil
	}
	if !ok || !(f > 0 && f < 1e10) {
		return 0
	}
	return int64(f)
}

// points adds a town for a Point (depth 0), or for each point of a MultiPoint (depth 1).
func (r *reader) points(f *feature, depth int) error {
	if r.name == "" {
		r.skipped++
		return nil
	}
	return r.each(f.Coordinates, depth, func(raw json.RawMessage) error {
		var at geojson.Position
		if err := json.Unmarshal(raw, &at); err != nil {
			return unlessNull(err, errors.New("its coordinates are not numbers"))
		}
		ps, err := r.read([]geojson.Position{at})
		if err == nil {
			r.m.Towns = append(r.m.Towns, Town{Place: ps[0], Name: r.name, People: r.people})
		}
		return err
	})
}

// shapes adds the lines or rings in f's coordinates. depth is the number of JSON arrays that enclose each line or ring.
func (r *reader) shapes(f *feature, depth int, area bool) error {
	return r.each(f.Coordinates, depth, func(raw json.RawMessage) error {
		var line []geojson.Position
		if err := json.Unmarshal(raw, &line); err != nil {
			return unlessNull(err, fmt.Errorf("the coordinates of its %s are not a list of places", f.Type))
		}
		ps, err := r.read(line)
		if err == nil && len(ps) > 1 {
			r.m.Shapes = append(r.m.Shapes, Shape{Kind: r.kind, Area: area, Name: r.name, Places: ps})
		}
		return err
	})
}

// unlessNull returns err if it is geojson.ErrNull. It replaces any other JSON error by the given plain error.
func unlessNull(err, plain error) error {
	if errors.Is(err, geojson.ErrNull) {
		return err
	}
	return plain
}

// each calls f for every element of raw at the given depth of nested arrays.
func (r *reader) each(raw json.RawMessage, depth int, f func(json.RawMessage) error) error {
	if depth == 0 {
		return f(raw)
	}
	var parts []json.RawMessage
	if err := json.Unmarshal(raw, &parts); err != nil {
		return errors.New("its coordinates are not a list")
	}
	for _, p := range parts {
		if err := r.each(p, depth-1, f); err != nil {
			return err
		}
	}
	return nil
}

// read validates coordinates and converts them to places. It ignores any values after longitude and latitude.
func (r *reader) read(coordinates []geojson.Position) ([]Place, error) {
	if r.places += len(coordinates); r.places > MaxPlaces {
		return nil, fmt.Errorf("the map has more than %d places: cut it to the land around the line, or simplify its shapes", MaxPlaces)
	}
	out := make([]Place, 0, len(coordinates))
	for _, c := range coordinates {
		if len(c) < 2 {
			return nil, fmt.Errorf("%v is not a place: want longitude and latitude", c)
		}
		if math.Abs(c[0]) > 180 || math.Abs(c[1]) > 90 {
			return nil, fmt.Errorf("%v is not longitude and latitude in degrees: save the map in WGS 84 (EPSG:4326)",
				c[:2])
		}
		out = append(out, Place{LatE7: int64(math.Round(c[1] * 1e7)), LonE7: int64(math.Round(c[0] * 1e7))})
	}
	return out, nil
}
