package basemap

import (
	"cmp"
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
	root, err := geojson.Read[map[string]any](b)
	if err != nil {
		return nil, err
	}
	r := reader{m: new(Map)}
	if err := root.Walk(r.object); err != nil {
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

type reader struct {
	m       *Map
	places  int
	skipped int
	name    string // name, people and kind describe the current feature
	people  int64
	kind    Kind
}

// object adds the towns, lines or rings of a geometry, or notes the properties of a feature.
func (r *reader) object(o, _ *geojson.Object[map[string]any]) error {
	isPoint := o.Type == "Point" || o.Type == "MultiPoint"
	switch {
	case o.Type == "FeatureCollection", o.Type == "GeometryCollection":
		return nil
	case o.Type == "Feature" && o.Geometry == nil, isPoint && r.name == "":
		r.skipped++
		return nil
	case o.Type == "Feature":
		r.describe(o.Properties)
		return nil
	}
	parts, err := o.Parts()
	if err != nil {
		return err
	}
	for _, line := range slices.Concat(parts...) {
		switch ps, err := r.read(line); {
		case err != nil:
			return err
		case isPoint:
			r.m.Towns = append(r.m.Towns, Town{Place: ps[0], Name: r.name, People: r.people})
		case len(ps) > 1:
			area := strings.HasSuffix(o.Type, "Polygon")
			r.m.Shapes = append(r.m.Shapes, Shape{Kind: r.kind, Area: area, Name: r.name, Places: ps})
		}
	}
	return nil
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

// read validates coordinates and converts them to places. It ignores any values after longitude and latitude.
func (r *reader) read(coordinates []geojson.Position) ([]Place, error) {
	if r.places += len(coordinates); r.places > MaxPlaces {
		return nil, fmt.Errorf("the map has more than %d places: cut it to the land around the line, or simplify its shapes", MaxPlaces)
	}
	out := make([]Place, 0, len(coordinates))
	for _, c := range coordinates {
		lon, lat, err := c.Degrees()
		if err != nil {
			return nil, err
		}
		out = append(out, Place{LatE7: int64(math.Round(lat * 1e7)), LonE7: int64(math.Round(lon * 1e7))})
	}
	return out, nil
}
