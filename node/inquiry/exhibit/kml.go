package exhibit

import (
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"html"
	"io"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"truceline/treaty"
)

type placemark struct {
	Name        string     `xml:"name"`
	Description kmlHTML    `xml:"description"`
	Snippet     string     `xml:"Snippet"`
	Data        []kmlField `xml:"ExtendedData>Data"`
	SchemaData  []kmlField `xml:"ExtendedData>SchemaData>SimpleData"`
	kmlTime
	kmlGeometry
}

// kmlHTML is a description. Its HTML may be escaped, or stand in the KML as elements.
type kmlHTML struct {
	Text     string     `xml:",chardata"`
	Source   string     `xml:",innerxml"`
	Elements []struct{} `xml:",any"`
}

func (h kmlHTML) String() string {
	switch {
	case len(h.Elements) > 0:
		return strings.NewReplacer("<![CDATA[", "", "]]>", "").Replace(h.Source)
	case isHTML(h.Text):
		return h.Text
	}
	return html.UnescapeString(h.Text)
}

// A kmlTime is an instant or a period.
type kmlTime struct {
	When  string `xml:"TimeStamp>when"`
	Begin string `xml:"TimeSpan>begin"`
	End   string `xml:"TimeSpan>end"`
}

func (t kmlTime) String() string {
	text := t.When
	if t.Begin != "" {
		text += " from " + t.Begin
	}
	if t.End != "" {
		text += " until " + t.End
	}
	return strings.TrimSpace(text)
}

type kmlField struct {
	Name  string `xml:"name,attr"`
	Label string `xml:"displayName"`
	Value string `xml:"value"`
	Text  string `xml:",chardata"`
}

type kmlGeometry struct {
	Points   []string      `xml:"Point>coordinates"`
	Polygons []kmlPolygon  `xml:"Polygon"`
	Parts    []kmlGeometry `xml:"MultiGeometry"`
}

type kmlPolygon struct {
	Boundary string   `xml:"outerBoundaryIs>LinearRing>coordinates"`
	Holes    []string `xml:"innerBoundaryIs>LinearRing>coordinates"`
}

// shapes returns a geometry's points and the outlines of its polygons. If it has both, the small polygons only outline
// the same objects and are ignored.
func (g *kmlGeometry) shapes() (shapes [][]treaty.Position, failed error) {
	for _, text := range g.Points {
		shape, err := parseKMLShape(text)
		shapes, failed = append(shapes, shape), cmp.Or(failed, err)
	}
	for _, p := range g.Polygons {
		shape, err := polygonOf(append([]string{p.Boundary}, p.Holes...), parseKMLShape)
		if len(g.Points) == 0 || isArea(shape) {
			shapes, failed = append(shapes, shape), cmp.Or(failed, err)
		}
	}
	for i := range g.Parts {
		more, err := g.Parts[i].shapes()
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
	*xml.Decoder
	d        *Description
	source   kmlSource
	open     []kmlElement // the enclosing elements
	count    int          // the number of placemarks so far
	features []feature
	// imageTime is the time of the first overlay that has one.
	imageTime string
}

// A kmlElement is an element that has not ended. Placemarks inherit the name, doubt and time of a folder.
type kmlElement struct {
	kind, name, doubt string
	time              kmlTime
}

func (d *Description) readKML(text []byte, source kmlSource) error {
	if xmlRoot(text).Local != "kml" {
		return errUnknownFormat
	}
	d.Format, d.MediaType = "KML", "application/vnd.google-earth.kml+xml"
	r := &kmlReader{Decoder: xmlDecoder(text), d: d, source: source, open: []kmlElement{{}}}
	for len(r.features) <= maxFeatures {
		token, err := r.Token()
		switch token := token.(type) {
		case xml.StartElement:
			err = r.element(&token)
		case xml.EndElement:
			r.open = r.open[:len(r.open)-1]
		}
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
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

// element handles a start tag. If the kind of element is known, it decodes the whole element. It pushes any other
// element onto r.open, so that the element's children are read next.
func (r *kmlReader) element(start *xml.StartElement) (err error) {
	var e struct {
		Text  string `xml:",chardata"`
		Name  string `xml:"name"`
		When  string `xml:"when"`
		Begin string `xml:"begin"`
		End   string `xml:"end"`
		Link  string `xml:"Link>href"`
		URL   string `xml:"Url>href"`
		Icon  string `xml:"Icon>href"`
	}
	parent, kind := &r.open[len(r.open)-1], start.Name.Local
	inFolder := parent.kind == "Folder" || parent.kind == "Document"
	switch {
	case kind == "Placemark":
		return r.placemark(start)
	case kind == "GroundOverlay":
		return r.groundOverlay(start)
	case kind == "description" && inFolder:
		err = r.DecodeElement(&e, start)
		if text := printableUpTo(parsePopup(e.Text).String(), maxNote); asideDoubts(Metadata{Value: text}) {
			parent.doubt = "in a folder described as: " + text
		} else if r.d.mayBeGarbled(text) {
			parent.doubt = garbledDoubt
		}
	case kind == "name" && inFolder:
		err = r.DecodeElement(&e, start)
		parent.name = printable(e.Text)
	case (kind == "TimeStamp" || kind == "TimeSpan") && inFolder:
		err = r.DecodeElement(&e, start)
		parent.time = kmlTime{e.When, e.Begin, e.End}
	case kind == "author":
		err = r.DecodeElement(&e, start)
		r.d.disclose("author", e.Name)
	case kind == "NetworkLink", strings.HasSuffix(kind, "Overlay"):
		err = r.DecodeElement(&e, start)
		if !r.source.holds(cmp.Or(e.Link, e.URL)) {
			r.d.problemf("a %s outside a placemark was not read", kind)
			r.d.discloseAddress(strings.TrimSpace(cmp.Or(e.Link, e.URL, e.Icon)))
		}
	case len(r.open) > maxKMLDepth:
		return fmt.Errorf("its elements are nested more than %d deep", maxKMLDepth)
	default:
		r.open = append(r.open, kmlElement{kind: kind})
	}
	return err
}

const maxKMLDepth = 100

func (r *kmlReader) placemark(start *xml.StartElement) error {
	var p placemark
	if err := r.DecodeElement(&p, start); err != nil {
		return err
	}
	r.count++
	f := feature{where: fmt.Sprintf("placemark %d", r.count)}
	if len(r.source.layers) > 1 {
		f.where += " of " + r.source.name
	}
	for _, folder := range slices.Backward(r.open) {
		if folder.name != "" {
			f.groups = append(f.groups, folder.name)
		}
		if folder.doubt != "" {
			f.doubts = slices.Clip(append(f.doubts, folder.doubt))
		}
	}
	p.kmlTime = r.inherit(p.kmlTime)
	r.features = append(r.features, p.features(f)...)
	return nil
}

// inherit returns t, or else the time of the nearest enclosing folder that has one.
func (r *kmlReader) inherit(t kmlTime) kmlTime {
	for _, folder := range slices.Backward(r.open) {
		t = cmp.Or(t, folder.time)
	}
	return t
}

// features adds the placemark's attributes to f, and returns a copy of f for each of the placemark's shapes.
func (p *placemark) features(f feature) []feature {
	f.attributes = []Metadata{{"name", p.Name}, {"description", p.Description.String()}, {"time", p.kmlTime.String()}}
	if p.Snippet != "" {
		f.asides = []Metadata{{"snippet", p.Snippet}}
	}
	for _, field := range slices.Concat(p.Data, p.SchemaData) {
		if field.Label != "" && columnOf(field.Name) == (column{}) {
			field.Name = withoutTags(field.Label)
		}
		f.attributes = append(f.attributes, Metadata{field.Name, cmp.Or(field.Value, field.Text)})
	}
	return f.at(p.shapes())
}

var spacedComma = regexp.MustCompile(`\s*,\s*`)

func parseKMLShape(text string) ([]treaty.Position, error) {
	return parseShape(spacedComma.ReplaceAllString(text, ","), " \t\r\n", ",")
}

// parseShape reads the coordinates of KML or WKT, given the characters that separate points and their numbers.
func parseShape(text, betweenPoints, betweenNumbers string) ([]treaty.Position, error) {
	anyOf := func(set string) func(rune) bool { return func(r rune) bool { return strings.ContainsRune(set, r) } }
	var coordinates [][]float64
	for point := range strings.FieldsFuncSeq(text, anyOf(betweenPoints)) {
		var numbers []float64
		for number := range strings.FieldsFuncSeq(point, anyOf(betweenNumbers)) {
			numbers = append(numbers, parseNumber(number))
		}
		coordinates = append(coordinates, numbers)
	}
	return shapeOf(coordinates)
}
