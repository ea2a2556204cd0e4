// Package geojson reads GeoJSON (RFC 7946), written as JSON or as YAML. Coordinates keep the digits of the file,
// because positions that will be signed must not pass through floating point. The usual library,
// github.com/paulmach/orb, has only floats, and depends on a MongoDB driver.
package geojson

import (
	"encoding/json"
	"fmt"
)

// Object is a collection, a feature or a geometry. P is the type into which its properties are decoded.
type Object[P any] struct {
	Shape                `yaml:",inline"`
	CRS                  *CRS
	Features, Geometries []Object[P]
	Geometry             *Object[P]
	Properties           P
}

// Read decodes JSON in UTF-8, which may be wrapped as Unwrap describes.
func Read[P any](b []byte) (*Object[P], error) {
	b, err := Unwrap(b)
	if err != nil {
		return nil, err
	}
	o := new(Object[P])
	if err := json.Unmarshal(b, o); err != nil {
		return nil, fmt.Errorf("this is not GeoJSON: %w; save the map as GeoJSON", err)
	}
	return o, nil
}

// Walk calls `visit` for o and for each object within it, in the order of the file, until the first error. Coordinates
// in another system than WGS 84 are an error. The parent of o is nil.
func (o *Object[P]) Walk(visit func(o, parent *Object[P]) error) error { return o.walk(nil, visit) }

func (o *Object[P]) walk(parent *Object[P], visit func(o, parent *Object[P]) error) error {
	if err := o.CRS.Check(); err != nil {
		return err
	}
	if err := visit(o, parent); err != nil {
		return err
	}
	// Programs omit or misspell types, so an object of an unknown type may have any members.
	may := func(kind string) bool { return o.Type == kind || !isType(o.Type) }
	for i := 0; may("FeatureCollection") && i < len(o.Features); i++ {
		if err := o.Features[i].walk(o, visit); err != nil {
			return fmt.Errorf("feature %d: %w", i+1, err)
		}
	}
	for i := 0; may("GeometryCollection") && i < len(o.Geometries); i++ {
		if err := o.Geometries[i].walk(o, visit); err != nil {
			return err
		}
	}
	if may("Feature") && o.Geometry != nil {
		return o.Geometry.walk(o, visit)
	}
	return nil
}

func isType(name string) bool {
	_, isShape := nesting[name]
	return isShape || name == "FeatureCollection" || name == "Feature" || name == "GeometryCollection"
}
