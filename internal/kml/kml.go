// Package kml reads the features of a KML file (OGC 12-007). The caller converts the text to UTF-8.
package kml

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

	"truceline/internal/geojson"
)

// Feature is a Placemark, an overlay or a NetworkLink. Read also returns a file's author as one, and a geometry that
// stands outside any Placemark.
type Feature struct {
	Kind string `xml:"-"` // the name of the element
	Line int    `xml:"-"`
	// Folders are the enclosing folders and documents, the innermost first. Read adds to a folder until it ends.
	Folders []*Folder `xml:"-"`

	Name        string  `xml:"name"`
	Description Markup  `xml:"description"`
	Snippet     string  `xml:"Snippet"`
	Data        []Field `xml:"ExtendedData>Data"`
	SchemaData  []Field `xml:"ExtendedData>SchemaData>SimpleData"`
	StyleURL    string  `xml:"styleUrl"`
	Colour      string  `xml:"Style>PolyStyle>color"`
	// Time is the feature's own, or else that of the nearest folder that has one.
	Time

	Link string `xml:"Link>href"`
	URL  string `xml:"Url>href"` // the Link of KML 2.0
	Icon string `xml:"Icon>href"`
	Box  *Box   `xml:"LatLonBox"`
	Quad string `xml:"LatLonQuad>coordinates"`

	Geometries []Geometry `xml:",any"`
}

// Folder is a Folder or a Document.
type Folder struct {
	Name         string
	Descriptions []string
	time         Time
}

// Markup is a text whose HTML may be escaped, or stand in the KML as elements.
type Markup struct {
	Text     string     `xml:",chardata"`
	Source   string     `xml:",innerxml"`
	Elements []struct{} `xml:",any"`
}

// Field is a named value, which is in Value for Data, and in Text for SimpleData.
type Field struct {
	Name  string `xml:"name,attr"`
	Label string `xml:"displayName"`
	Value string `xml:"value"`
	Text  string `xml:",chardata"`
}

// Time is an instant or a period.
type Time struct {
	When  string `xml:"TimeStamp>when"`
	Begin string `xml:"TimeSpan>begin"`
	End   string `xml:"TimeSpan>end"`
}

// Box is the extent of an overlay.
type Box struct {
	North    string `xml:"north"`
	South    string `xml:"south"`
	East     string `xml:"east"`
	West     string `xml:"west"`
	Rotation string `xml:"rotation"` // in degrees, anticlockwise about the centre
}

// Geometry is a Point, a LineString, a Polygon, a MultiGeometry, or any other element within a feature.
type Geometry struct {
	XMLName     xml.Name
	Coordinates []string `xml:"coordinates"`
	Outer       []string `xml:"outerBoundaryIs>LinearRing>coordinates"`
	Inner       []struct {
		Coordinates []string `xml:"LinearRing>coordinates"`
	} `xml:"innerBoundaryIs"`
	Parts []Geometry `xml:",any"`
}

// Holes returns the coordinates of a polygon's inner rings.
func (g *Geometry) Holes() (coordinates []string) {
	for _, boundary := range g.Inner {
		coordinates = append(coordinates, boundary.Coordinates...)
	}
	return coordinates
}

// Shapes returns the points, lines, rings and polygons among the geometries and their parts, in the order of the file.
func Shapes(geometries []Geometry) (shapes []*Geometry) {
	for i := range geometries {
		if g := &geometries[i]; isShape(g.XMLName.Local) {
			shapes = append(shapes, g)
		}
		shapes = append(shapes, Shapes(geometries[i].Parts)...)
	}
	return shapes
}

func isShape(kind string) bool {
	return slices.Contains([]string{"Point", "LineString", "LinearRing", "Polygon"}, kind)
}

var spacedComma = regexp.MustCompile(`[\s\p{Z}]*,[\s\p{Z}]*`)

// Rings splits each text of coordinates into positions. It sets all heights to 0, because KML measures them from the
// ground or sea level, never from the ellipsoid.
func Rings(coordinates ...string) [][]geojson.Position {
	rings := make([][]geojson.Position, len(coordinates))
	for i, text := range coordinates {
		for tuple := range strings.FieldsSeq(spacedComma.ReplaceAllString(text, ",")) {
			numbers := strings.Split(tuple, ",")
			for k := 2; k < len(numbers); k++ {
				numbers[k] = "0"
			}
			rings[i] = append(rings[i], geojson.Position{Numbers: numbers})
		}
	}
	return rings
}

// NewDecoder reads XML that is already UTF-8, whatever it declares.
func NewDecoder(text []byte) *xml.Decoder {
	decoder := xml.NewDecoder(bytes.NewReader(text))
	decoder.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return r, nil }
	decoder.Entity = xml.HTMLEntity
	return decoder
}

// Root returns the name of the first element of any XML.
func Root(text []byte) xml.Name {
	for decoder := NewDecoder(text); ; {
		token, err := decoder.Token()
		if start, ok := token.(xml.StartElement); ok || err != nil {
			return start.Name
		}
	}
}

// maxDepth bounds the elements around a feature. Package xml bounds those within it.
const maxDepth = 100

// Read calls `visit` for each feature, in the order of the file, until the first error.
func Read(text []byte, visit func(*Feature) error) error {
	r := &reader{Decoder: NewDecoder(text), open: []*Folder{nil}}
	for {
		var f *Feature
		token, err := r.Token()
		switch token := token.(type) {
		case xml.StartElement:
			f, err = r.element(&token)
		case xml.EndElement:
			r.open = r.open[:len(r.open)-1]
		}
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err != nil:
			return fmt.Errorf("it is not KML that can be read: %w", err)
		case f != nil:
			if err := visit(f); err != nil {
				return err
			}
		}
	}
}

type reader struct {
	*xml.Decoder
	open []*Folder // an entry for each element that has not ended, which is nil unless the element is a folder
}

// element handles a start tag. It decodes the whole of a feature or of a folder's attribute. It pushes any other
// element onto r.open, so that the element's children are read next.
func (r *reader) element(start *xml.StartElement) (_ *Feature, err error) {
	var e struct {
		Text  string `xml:",chardata"`
		When  string `xml:"when"`
		Begin string `xml:"begin"`
		End   string `xml:"end"`
	}
	switch folder, kind := r.open[len(r.open)-1], start.Name.Local; {
	case kind == "Placemark", kind == "NetworkLink", kind == "author", strings.HasSuffix(kind, "Overlay"), isShape(kind):
		return r.feature(start)
	case folder != nil && kind == "name":
		err = r.DecodeElement(&e, start)
		folder.Name = strings.TrimSpace(e.Text)
	case folder != nil && kind == "description":
		err = r.DecodeElement(&e, start)
		folder.Descriptions = append(folder.Descriptions, e.Text)
	case folder != nil && (kind == "TimeStamp" || kind == "TimeSpan"):
		err = r.DecodeElement(&e, start)
		folder.time = Time{e.When, e.Begin, e.End}
	case len(r.open) > maxDepth:
		err = fmt.Errorf("its elements are nested more than %d deep", maxDepth)
	case kind == "Folder", kind == "Document":
		r.open = append(r.open, new(Folder))
	default:
		r.open = append(r.open, nil)
	}
	return nil, err
}

func (r *reader) feature(start *xml.StartElement) (*Feature, error) {
	f := &Feature{Kind: start.Name.Local}
	f.Line, _ = r.InputPos()
	var into any = f
	if isShape(f.Kind) {
		f.Geometries = make([]Geometry, 1)
		into = &f.Geometries[0]
	}
	err := r.DecodeElement(into, start)
	for _, folder := range slices.Backward(r.open) {
		if folder != nil {
			f.Folders, f.Time = append(f.Folders, folder), cmp.Or(f.Time, folder.time)
		}
	}
	return f, err
}
