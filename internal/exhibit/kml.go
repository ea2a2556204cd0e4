package exhibit

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"truceline/treaty"
)

type placemark struct {
	Name        string     `xml:"name"`
	Description string     `xml:"description"`
	When        string     `xml:"TimeStamp>when"`
	Span        *struct{}  `xml:"TimeSpan"`
	Data        []kmlField `xml:"ExtendedData>Data"`
	SchemaData  []kmlField `xml:"ExtendedData>SchemaData>SimpleData"`
	kmlGeometry
}

type kmlField struct {
	Name  string `xml:"name,attr"`
	Value string `xml:"value"`
	Text  string `xml:",chardata"`
}

type kmlGeometry struct {
	Points []string      `xml:"Point>coordinates"`
	Rings  []string      `xml:"Polygon>outerBoundaryIs>LinearRing>coordinates"`
	Parts  []kmlGeometry `xml:"MultiGeometry"`
}

// coordinates returns the texts of a geometry's points. Without points it returns those of its polygons; with them
// the polygons are outlines of the same objects.
func (g *kmlGeometry) coordinates() []string {
	texts := g.Points
	if len(texts) == 0 {
		texts = g.Rings
	}
	for i := range g.Parts {
		texts = append(texts, g.Parts[i].coordinates()...)
	}
	return texts
}

func (d *Description) readKML(text []byte) error {
	decoder := xml.NewDecoder(bytes.NewReader(text))
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil } // already UTF-8
	var features []feature
	for count := 0; len(features) <= maxFeatures; {
		token, err := decoder.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		start, isStart := token.(xml.StartElement)
		switch name := start.Name.Local; {
		case !isStart:
		case name == "kml":
			d.Format, d.MediaType = "KML", "application/vnd.google-earth.kml+xml"
		case d.Format == "":
			return errUnknownFormat
		case name == "NetworkLink" || name == "TimeStamp" || name == "TimeSpan" || strings.HasSuffix(name, "Overlay"):
			d.problemf("a %s outside a placemark was not read", name)
		case name == "Placemark" || name == "author":
			var p placemark
			if err := decoder.DecodeElement(&p, &start); err != nil {
				return err
			}
			if name == "author" {
				d.disclose("author", p.Name)
				continue
			}
			count++
			features = append(features, p.features(fmt.Sprintf("placemark %d", count))...)
		}
	}
	return d.readFeatures(features)
}

var (
	htmlTag     = regexp.MustCompile(`<[^>]*>`)
	spacedComma = regexp.MustCompile(`\s*,\s*`)
)

func (p *placemark) features(where string) []feature {
	f := feature{where: where, attributes: []Metadata{
		{"name", p.Name}, {"description", htmlTag.ReplaceAllString(p.Description, " ")}, {"time", p.When},
	}}
	if p.Span != nil {
		f.attributes = append(f.attributes, Metadata{"TimeSpan", "present"})
	}
	for _, field := range slices.Concat(p.Data, p.SchemaData) {
		f.attributes = append(f.attributes, Metadata{field.Name, cmp.Or(field.Value, field.Text)})
	}
	var shapes [][]treaty.Position
	for _, text := range p.coordinates() {
		shape, err := parseShape(spacedComma.ReplaceAllString(text, ","), " \t\r\n", ",")
		if err != nil {
			return f.at(nil, err)
		}
		shapes = append(shapes, shape)
	}
	return f.at(shapes, nil)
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
