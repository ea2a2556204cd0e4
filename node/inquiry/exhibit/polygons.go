package exhibit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"truceline/internal/geojson"
	"truceline/internal/outline"
	"truceline/treaty"
)

// A Polygon is an area that a determination can cite as occupied ground.
type Polygon struct {
	Name string `json:"name"`
	// Note is what the file says about the polygon: its folders and its other attributes.
	Note string `json:"note,omitempty"`
	// Ring is the outline, simplified to fit into a verdict. It excludes the polygon's holes.
	Ring   []treaty.Position `json:"ring"`
	AreaM2 uint64            `json:"area_m2"`
}

// String returns the polygon's label, area and place.
func (p Polygon) String() string {
	return fmt.Sprintf("%s, %s around %s", p.Label(), outline.AreaText(p.AreaM2), p.Circle().Centre)
}

// Label returns the polygon's name and note. Only the note may tell a confirmed advance from a claimed one.
func (p Polygon) Label() string {
	if p.Note == "" {
		return p.Name
	}
	return fmt.Sprintf("%s (%s)", p.Name, p.Note)
}

// Circle returns a circle around the polygon.
func (p Polygon) Circle() treaty.Circle { return enclose(p.Ring) }

const (
	maxPolygons = 100
	// minPolygonM is the radius below which a polygon can only be the outline of an object.
	minPolygonM = 50
	// maxAreaError is the most per cent by which a verdict's area may differ from what the file's outline fills.
	maxAreaError = 5
)

// isArea reports whether a shape is too large to be the outline of one object.
func isArea(shape []treaty.Position) bool { return enclose(shape).RadiusM > maxOutlineM }

// polygonOf converts a polygon's rings, of which the first is its boundary and the others are holes.
func polygonOf(rings [][]geojson.Position) ([]treaty.Position, error) {
	if len(rings) == 0 {
		return nil, errNoPosition
	}
	shapes := make([][]treaty.Position, len(rings))
	for i, ring := range rings {
		var err error
		if shapes[i], err = shapeOf(ring); err != nil {
			return nil, err
		}
	}
	return outline.WithoutHoles(shapes[0], shapes[1:]), nil
}

// readPolygon adds a feature's shape to d.Polygons, unless it is too small. If they become too many, it drops the
// smallest.
func (d *Description) readPolygon(f *feature, name string) {
	if enclose(f.shape).RadiusM < minPolygonM {
		return
	}
	whole := outline.Closed(slices.Compact(slices.Clone(f.shape)))
	ring := outline.Simplified(whole, treaty.MaxOccupationVertices)
	o, err := treaty.NewOccupation(treaty.Hash{}, ring)
	if ratio := outline.AreaRatio(ring, whole); err == nil && max(ratio-100, 100-ratio) > maxAreaError {
		err = errWrongArea
	}
	if err != nil {
		d.problemf("%s cannot be cited as occupied ground: %v", f.where, err)
		return
	}
	if len(ring) < len(whole) {
		d.problemf("the outline of %s was simplified from %d to %d points", f.where, len(whole), len(ring))
	}
	d.Polygons = append(d.Polygons, Polygon{name, f.polygonNote(name), ring, o.AreaM2})
	if len(d.Polygons) > maxPolygons {
		least := slices.MinFunc(d.Polygons, func(a, b Polygon) int { return cmp.Compare(a.AreaM2, b.AreaM2) }).AreaM2
		i := slices.IndexFunc(d.Polygons, func(p Polygon) bool { return p.AreaM2 == least })
		d.Polygons = slices.Delete(d.Polygons, i, i+1)
		d.problemf("only the largest %d polygons can be cited as occupied ground", maxPolygons)
	}
}

var errWrongArea = errors.New("its outline crosses itself, has a hole outside its boundary, or is too intricate, " +
	"so its area would be wrong: repair or split it in the map program")

// polygonNote returns the feature's folders, and its attributes except the name and the geometry.
func (f *feature) polygonNote(name string) string {
	var parts []string
	if folders := strings.Join(slices.DeleteFunc(slices.Clone(f.groups), isBlank), " / "); folders != "" {
		parts = append(parts, folders)
	}
	for _, a := range f.attributes[:min(len(f.attributes), maxAttributes)] {
		value := strings.TrimSpace(a.Value)
		if value != "" && value != name && value != f.values[fieldPlace] && !slices.Contains(displayAttributes, a.Name) {
			parts = append(parts, a.Name+": "+value)
		}
	}
	return printableUpTo(strings.Join(parts, "; "), maxNote)
}

func isBlank(s string) bool { return strings.TrimSpace(s) == "" }

// checkPolygons returns an error unless every polygon is valid as occupied ground.
func (d *Description) checkPolygons() (err error) {
	if len(d.Polygons) > maxPolygons {
		return errTooManyFeatures
	}
	for _, p := range d.Polygons {
		if printableUpTo(p.Note, maxNote) != p.Note {
			return errors.New("a polygon's note is too long or not printable")
		}
		err = cmp.Or(err, (&treaty.Occupation{Ring: p.Ring, AreaM2: p.AreaM2}).Check())
	}
	return err
}
