package exhibit

import (
	"cmp"
	"fmt"
	"slices"

	"truceline/internal/outline"
	"truceline/treaty"
)

// A Polygon is an area that a determination can cite as occupied ground.
type Polygon struct {
	Name string `json:"name"`
	// Ring is the outline, simplified to fit into a verdict. It excludes the polygon's holes.
	Ring   []treaty.Position `json:"ring"`
	AreaM2 uint64            `json:"area_m2"`
}

// String returns the polygon's name, area and place.
func (p Polygon) String() string {
	return fmt.Sprintf("%s, %s around %s", p.Name, outline.AreaText(p.AreaM2), p.Circle().Centre)
}

// Circle returns a circle around the polygon.
func (p Polygon) Circle() treaty.Circle { return enclose(p.Ring) }

const (
	maxPolygons = 100
	// minPolygonM is the radius below which a polygon can only be the outline of an object.
	minPolygonM = 50
)

// isArea reports whether a shape is too large to be the outline of one object.
func isArea(shape []treaty.Position) bool { return enclose(shape).RadiusM > maxOutlineM }

// polygonOf converts a polygon's rings, of which the first is its boundary and the others are holes.
func polygonOf[R any](rings []R, convert func(R) ([]treaty.Position, error)) ([]treaty.Position, error) {
	if len(rings) == 0 {
		return nil, errNoPosition
	}
	shapes := make([][]treaty.Position, len(rings))
	for i, ring := range rings {
		var err error
		if shapes[i], err = convert(ring); err != nil {
			return nil, err
		}
	}
	return outline.WithoutHoles(shapes[0], shapes[1:]), nil
}

// readPolygon adds a feature's shape to d.Polygons, unless it is too small.
func (d *Description) readPolygon(f *feature, name string) {
	if enclose(f.shape).RadiusM < minPolygonM {
		return
	}
	if len(d.Polygons) == maxPolygons {
		d.problemf("only the first %d polygons can be cited as occupied ground: split the file", maxPolygons)
		return
	}
	whole := outline.Closed(slices.Compact(slices.Clone(f.shape)))
	ring := outline.Simplified(whole, treaty.MaxOccupationVertices)
	o, err := treaty.NewOccupation(treaty.Hash{}, ring)
	// Simplification can itself make two close edges cross, which hardly changes the area.
	if len(ring) == len(whole) && outline.CrossesItself(ring) {
		err = errCrossing
	}
	if err != nil {
		d.problemf("%s cannot be cited as occupied ground: %v", f.where, err)
		return
	}
	if len(ring) < len(whole) {
		d.problemf("the outline of %s was simplified from %d to %d points", f.where, len(whole), len(ring))
	}
	d.Polygons = append(d.Polygons, Polygon{name, ring, o.AreaM2})
}

// checkPolygons returns an error unless every polygon is valid as occupied ground.
func (d *Description) checkPolygons() (err error) {
	if len(d.Polygons) > maxPolygons {
		return errTooManyFeatures
	}
	for _, p := range d.Polygons {
		err = cmp.Or(err, (&treaty.Occupation{Ring: p.Ring, AreaM2: p.AreaM2}).Check())
	}
	return err
}
