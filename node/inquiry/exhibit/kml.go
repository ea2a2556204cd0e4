package exhibit

import (
	"cmp"
	"fmt"
	"html"
	"net/url"
	"path"
	"slices"
	"strings"

	"truceline/internal/kml"
	"truceline/treaty"
)

func descriptionText(m kml.Markup) string {
	switch {
	case len(m.Elements) > 0:
		return strings.NewReplacer("<![CDATA[", "", "]]>", "").Replace(m.Source)
	case isHTML(m.Text):
		return m.Text
	}
	return html.UnescapeString(m.Text)
}

func timeText(t kml.Time) string {
	text := t.When
	if t.Begin != "" {
		text += " from " + t.Begin
	}
	if t.End != "" {
		text += " until " + t.End
	}
	return strings.TrimSpace(text)
}

// kmlShapes returns the points among some geometries, then the outlines of their polygons, and then the shapes of their
// parts. Beside a point, the small polygons only outline the same objects and are ignored.
func kmlShapes(geometries []kml.Geometry) (shapes [][]treaty.Position, failed error) {
	byKind := map[string][]*kml.Geometry{}
	for i, g := range geometries {
		byKind[g.XMLName.Local] = append(byKind[g.XMLName.Local], &geometries[i])
	}
	for _, g := range byKind["Point"] {
		for _, ring := range kml.Rings(g.Coordinates...) {
			shape, err := shapeOf(ring)
			shapes, failed = append(shapes, shape), cmp.Or(failed, err)
		}
	}
	points := len(shapes)
	for _, g := range byKind["Polygon"] {
		boundary := append([]string{""}, g.Outer...)[len(g.Outer):] // the last, if there are several
		shape, err := polygonOf(kml.Rings(append(boundary, g.Holes()...)...))
		if points == 0 || isArea(shape) {
			shapes, failed = append(shapes, shape), cmp.Or(failed, err)
		}
	}
	for _, g := range byKind["MultiGeometry"] {
		more, err := kmlShapes(g.Parts)
		shapes, failed = append(shapes, more...), cmp.Or(failed, err)
	}
	return shapes, failed
}

// A kmlSource locates a KML file in its KMZ archive. It is zero for a file on its own.
type kmlSource struct {
	name   string
	layers map[string]bool // the entryName of each KML file in the archive
}

// holds reports whether a link leads to another layer of the archive.
func (s kmlSource) holds(href string) bool {
	href = strings.TrimSpace(href)
	unescaped, _ := url.PathUnescape(href)
	return slices.ContainsFunc([]string{href, unescaped}, func(target string) bool {
		return s.layers[entryName(target)] || s.layers[entryName(path.Dir(entryName(s.name))+"/"+target)]
	})
}

// A kmlReader collects the placemarks of one KML file.
type kmlReader struct {
	d        *Description
	source   kmlSource
	count    int // the number of placemarks so far
	features []feature
	folders  map[*kml.Folder]folderDoubt
	// imageTime is the time of the first overlay that has one.
	imageTime string
}

// A folderDoubt is the reason for doubt in the first `read` descriptions of a folder, which its placemarks inherit.
type folderDoubt struct {
	read   int
	reason string
}

func (d *Description) readKML(text []byte, source kmlSource) error {
	if kml.Root(text).Local != "kml" {
		return errUnknownFormat
	}
	d.Format, d.MediaType = "KML", "application/vnd.google-earth.kml+xml"
	r := &kmlReader{d: d, source: source, folders: map[*kml.Folder]folderDoubt{}}
	if err := kml.Read(text, r.feature); err != nil {
		return err
	}
	if len(r.features) == 0 && d.overlays > 0 {
		return nil
	}
	if r.imageTime != "" {
		for i, f := range r.features {
			r.features[i].groups = append(slices.Clip(f.groups), "an image of "+r.imageTime)
		}
	}
	return d.readFeatures(r.features)
}

func (r *kmlReader) feature(f *kml.Feature) error {
	switch {
	case f.Kind == "Placemark":
		if r.features = append(r.features, r.placemark(f)...); len(r.features) > maxFeatures {
			return errTooManyFeatures
		}
	case f.Kind == "GroundOverlay":
		r.groundOverlay(f)
	case f.Kind == "author":
		r.d.disclose("author", f.Name)
	case f.Kind != "NetworkLink" && !strings.HasSuffix(f.Kind, "Overlay"):
	case !r.source.holds(cmp.Or(f.Link, f.URL)):
		r.d.problemf("a %s outside a placemark was not read", f.Kind)
		r.d.discloseAddress(strings.TrimSpace(cmp.Or(f.Link, f.URL, f.Icon)))
	}
	return nil
}

// placemark returns a feature for each of a placemark's shapes.
func (r *kmlReader) placemark(p *kml.Feature) []feature {
	r.count++
	f := feature{where: fmt.Sprintf("placemark %d", r.count)}
	if len(r.source.layers) > 1 {
		f.where += " of " + r.source.name
	}
	for _, folder := range p.Folders {
		if name := printable(folder.Name); name != "" {
			f.groups = append(f.groups, name)
		}
		if reason := r.doubtOf(folder); reason != "" {
			f.doubts = slices.Clip(append(f.doubts, reason))
		}
	}
	f.attributes = []Metadata{
		{"name", p.Name}, {"description", descriptionText(p.Description)}, {"time", timeText(p.Time)},
	}
	if p.Snippet != "" {
		f.asides = []Metadata{{"snippet", p.Snippet}}
	}
	for _, field := range slices.Concat(p.Data, p.SchemaData) {
		if field.Label != "" && columnOf(field.Name) == (column{}) {
			field.Name = withoutTags(field.Label)
		}
		f.attributes = append(f.attributes, Metadata{field.Name, cmp.Or(field.Value, field.Text)})
	}
	return f.at(kmlShapes(p.Geometries))
}

// doubtOf returns the reason for doubt in a folder's descriptions, or "". It searches each description only once.
func (r *kmlReader) doubtOf(folder *kml.Folder) string {
	doubt := r.folders[folder]
	for _, description := range folder.Descriptions[doubt.read:] {
		if text := printableUpTo(parsePopup(description).String(), maxNote); asideDoubts(Metadata{Value: text}) {
			doubt.reason = "in a folder described as: " + text
		} else if r.d.mayBeGarbled(text) {
			doubt.reason = garbledDoubt
		}
	}
	r.folders[folder] = folderDoubt{len(folder.Descriptions), doubt.reason}
	return doubt.reason
}
