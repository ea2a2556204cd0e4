package accordfile

import (
	"bytes"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"truceline/treaty"
)

// This file reads the shape of a line or zone from GeoJSON, from GeoJSON written as YAML, or from KML.

// shapeIn returns the vertices of the only LineString or Polygon in a file. It detects the format from the content.
func shapeIn(b []byte, want string) ([]treaty.Position, error) {
	if len(b) > treaty.MaxAccordFile {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", treaty.ErrTooLarge, len(b), treaty.MaxAccordFile)
	}
	b = bytes.TrimPrefix(b, []byte("\xef\xbb\xbf"))
	switch text := bytes.TrimSpace(b); {
	case bytes.HasPrefix(b, []byte("PK\x03\x04")):
		return nil, errors.New("it is an archive, such as KMZ: unpack it, or save it as KML")
	case bytes.HasPrefix(text, []byte("<")):
		return kmlShape(b, want)
	case json.Valid(b):
		n, err := jsonNode(b)
		if err != nil {
			return nil, err
		}
		return geometryOf(n, want)
	}
	var n yaml.Node
	if _, err := decodeYAML(b, treaty.MaxAccordFile, &n); err != nil {
		return nil, err
	}
	return geometryOf(&n, want)
}

// maxDepth bounds the nesting of JSON and KML. A FeatureCollection with properties needs much less.
const maxDepth = 64

// jsonNode parses JSON into YAML nodes, and keeps the original digits and line numbers. The YAML parser cannot be used,
// because it rejects some valid JSON, such as "\/" and surrogate pairs of \u escapes.
func jsonNode(b []byte) (*yaml.Node, error) {
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	line, seen := 1, 0
	var value func(depth int) (*yaml.Node, error)
	value = func(depth int) (*yaml.Node, error) {
		t, err := d.Token()
		if err != nil {
			return nil, err
		}
		end := int(d.InputOffset())
		line += bytes.Count(b[seen:end], []byte("\n"))
		seen = end
		n := &yaml.Node{Kind: yaml.ScalarNode, Line: line}
		switch t := t.(type) {
		case json.Delim:
			if depth == maxDepth {
				return nil, lineError(n, "this JSON is nested more than %d deep", maxDepth)
			}
			if n.Kind = yaml.SequenceNode; t == '{' {
				n.Kind = yaml.MappingNode
			}
			for d.More() {
				v, err := value(depth + 1)
				if err != nil {
					return nil, err
				}
				n.Content = append(n.Content, v)
			}
			_, err = d.Token() // the closing bracket
			return n, err
		case string:
			n.Tag, n.Value = "!!str", t
		case nil:
			n.Tag, n.Value = "!!null", "null"
		case json.Number:
			n.Value = withoutExponent(t.String())
		default:
			n.Value = fmt.Sprint(t)
		}
		return n, nil
	}
	return value(0)
}

// kmlShape returns the vertices of the only LineString or Polygon of a KML file (OGC 12-007). It drops heights, which
// KML measures from the ground or sea level, never from the ellipsoid.
func kmlShape(b []byte, want string) ([]treaty.Position, error) {
	d := xml.NewDecoder(bytes.NewReader(b))
	// Accept any declared charset, because coordinates are ASCII in all of them.
	d.CharsetReader = func(_ string, r io.Reader) (io.Reader, error) { return asciiOnly{r}, nil }
	var open []string
	var found [][]treaty.Position
	others := map[string]bool{}
	count := 0
	for {
		t, err := d.Token()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("it is not KML that can be read: %w", err)
		}
		switch t := t.(type) {
		case xml.StartElement:
			if len(open) == maxDepth {
				return nil, fmt.Errorf("this KML is nested more than %d deep", maxDepth)
			}
			name := t.Name.Local
			if len(open) == 0 && name != "kml" {
				return nil, fmt.Errorf("it is a file of %q: save it as GeoJSON or KML", name)
			}
			line, _ := d.InputPos()
			at := &yaml.Node{Line: line}
			switch {
			case name == want:
				if count++; count > 1 && want == "Polygon" {
					return nil, lineError(at, "this KML has more than one %s: leave only the one that is meant", want)
				}
			case name == "innerBoundaryIs" && want == "Polygon":
				return nil, lineError(at, "a zone is a Polygon of one ring, without holes")
			case name == "LineString" || name == "Polygon" || name == "Point":
				others[name] = true
			case name == "coordinates" && slices.Contains(open, want):
				var text string
				if err := d.DecodeElement(&text, &t); err != nil {
					return nil, fmt.Errorf("it is not KML that can be read: %w", err)
				}
				piece, err := kmlPositions(text, at)
				if err != nil {
					return nil, err
				}
				found = append(found, piece)
				continue // DecodeElement has consumed the end tag
			}
			open = append(open, name)
		case xml.EndElement:
			open = open[:len(open)-1]
		}
	}
	if found == nil {
		if others["Polygon"] {
			return nil, fmt.Errorf("this KML has a Polygon, want a %s with coordinates: %s", want, polygonAdvice)
		}
		for _, o := range []string{"LineString", "Point"} {
			if others[o] {
				return nil, fmt.Errorf("this KML has a %s, want a %s with coordinates", o, want)
			}
		}
		return nil, fmt.Errorf("this KML has no %s with coordinates", want)
	}
	return joinPieces(found)
}

var spacedComma = regexp.MustCompile(`\s*,\s*`)

// kmlPositions reads "longitude,latitude,height longitude,latitude,height ...".
func kmlPositions(text string, at *yaml.Node) ([]treaty.Position, error) {
	list := &yaml.Node{Kind: yaml.SequenceNode, Line: at.Line}
	for _, tuple := range strings.Fields(spacedComma.ReplaceAllString(text, ",")) {
		parts := strings.Split(tuple, ",")
		if len(parts) < 2 || len(parts) > 3 {
			return nil, lineError(at, "%q is not a place: KML has longitude,latitude,height with decimal points, and spaces between places", tuple)
		}
		p := &yaml.Node{Kind: yaml.SequenceNode, Line: at.Line}
		for _, s := range parts[:2] {
			p.Content = append(p.Content, &yaml.Node{Kind: yaml.ScalarNode, Line: at.Line, Value: s})
		}
		list.Content = append(list.Content, p)
	}
	return positions(list)
}

// asciiOnly is a reader that replaces every non-ASCII byte with "?".
type asciiOnly struct{ io.Reader }

func (r asciiOnly) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	for i, c := range p[:n] {
		if c >= 0x80 {
			p[i] = '?'
		}
	}
	return n, err
}
