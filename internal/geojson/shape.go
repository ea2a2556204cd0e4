package geojson

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"strconv"

	"go.yaml.in/yaml/v3"
)

// ErrNull is returned for a position, a longitude or a latitude that is null.
var ErrNull = errors.New("a coordinate is null: correct or remove that point")

// Position is a longitude, a latitude and optional further numbers, as the file writes them.
type Position struct {
	Numbers []string // not yet checked; a null is "null"
	Line    int      // zero if unknown
}

// IsNull reports whether the position, its longitude or its latitude is null. A null height is only a missing one.
func (p Position) IsNull() bool {
	return p.Numbers == nil || len(p.Numbers) >= 2 && (p.Numbers[0] == "null" || p.Numbers[1] == "null")
}

// Degrees returns the longitude and the latitude, and checks their range.
func (p Position) Degrees() (lon, lat float64, err error) {
	if p.IsNull() {
		return 0, 0, ErrNull
	}
	if len(p.Numbers) < 2 {
		return 0, 0, fmt.Errorf("%.40s is not a place: want longitude and latitude", p.Numbers)
	}
	var degrees [2]float64
	for i, text := range p.Numbers {
		v, err := strconv.ParseFloat(text, 64)
		if err != nil && text != "null" {
			return 0, 0, fmt.Errorf("its coordinates are not numbers: one is %.40q", text)
		}
		if i < len(degrees) {
			degrees[i] = v
		}
	}
	if lon, lat = degrees[0], degrees[1]; math.Abs(lon) <= 180 && math.Abs(lat) <= 90 {
		return lon, lat, nil
	}
	return 0, 0, fmt.Errorf("%v is not longitude and latitude in degrees: save the map in WGS 84 (EPSG:4326)", degrees)
}

// Shape is the type of an object, and its coordinates if it has any.
type Shape struct {
	Type        string
	Coordinates value
}

// nesting says, for each type of shape, whether its coordinates have a list of parts, of rings and of positions.
var nesting = map[string]struct{ parts, rings, positions bool }{
	"Point": {false, false, false}, "MultiPoint": {true, false, false},
	"LineString": {false, false, true}, "MultiLineString": {true, false, true},
	"Polygon": {false, true, true}, "MultiPolygon": {true, true, true},
}

// HasCoordinates reports whether the member "coordinates" is present.
func (s Shape) HasCoordinates() bool { return s.Coordinates.json != nil || s.Coordinates.yaml != nil }

// Parts returns the positions of each ring of each point, line or polygon. A point and a line have one ring. A list
// that is null is nil.
func (s Shape) Parts() ([][][]Position, error) {
	has, isShape := nesting[s.Type]
	if !isShape {
		return nil, fmt.Errorf("its type is %.40q: want points, lines or polygons", s.Type)
	}
	parts, ok := each(s.Coordinates, has.parts, func(part value) ([][]Position, bool) {
		return each(part, has.rings, func(ring value) ([]Position, bool) {
			return each(ring, has.positions, value.position)
		})
	})
	if !ok {
		return nil, fmt.Errorf("the coordinates of its %s are not a list of places", s.Type)
	}
	return parts, nil
}

// each converts the items of v if `listed` is set, and otherwise v itself.
func each[T any](v value, listed bool, convert func(value) (T, bool)) (list []T, ok bool) {
	items := []value{v}
	if listed {
		if items, ok = v.items(); items == nil {
			return nil, ok
		}
	}
	list = make([]T, len(items))
	for i, item := range items {
		if list[i], ok = convert(item); !ok {
			return nil, false
		}
	}
	return list, true
}

// A value is JSON or YAML that is decoded only on demand, so that a caller can ignore the shapes that it does not use.
type value struct {
	json []byte
	yaml *yaml.Node
}

func (v *value) UnmarshalJSON(b []byte) error {
	v.json = bytes.Clone(b)
	return nil
}

func (v *value) UnmarshalYAML(n *yaml.Node) error {
	v.yaml = n
	return nil
}

// items returns the items of a list, or nil for null. ok is false for any other value.
func (v value) items() (items []value, ok bool) {
	if v.yaml == nil {
		if json.Unmarshal(v.json, &items) != nil {
			return nil, false
		}
		return items, true
	}
	if v.yaml.Kind != yaml.SequenceNode {
		return nil, false
	}
	items = make([]value, len(v.yaml.Content))
	for i, n := range v.yaml.Content {
		items[i].yaml = cmp.Or(n.Alias, n)
	}
	return items, true
}

func (v value) position() (p Position, ok bool) {
	if v.yaml != nil {
		p.Line = v.yaml.Line
	}
	p.Numbers, ok = each(v, true, func(number value) (string, bool) {
		switch n := number.yaml; {
		case n == nil:
			return string(number.json), true
		case n.Tag == "!!null":
			return "null", true
		}
		return number.yaml.Value, true
	})
	return p, ok
}
