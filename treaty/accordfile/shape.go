package accordfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"

	"go.yaml.in/yaml/v3"

	"truceline/internal/geojson"
	"truceline/internal/kml"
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

// maxDepth bounds the nesting of JSON, and maxMembers the size of an object, whose names the YAML library compares
// pairwise. A FeatureCollection with properties needs much less.
const maxDepth, maxMembers = 64, 1000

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
				// A null crs says that the system is unknown, but the YAML library would take it for a missing one.
				if k := len(n.Content); t == '{' && k%2 == 1 && n.Content[k-1].Value == "crs" && v.Tag == "!!null" {
					v = &yaml.Node{Kind: yaml.MappingNode}
				}
				if n.Content = append(n.Content, v); t == '{' && len(n.Content) > 2*maxMembers {
					return nil, lineError(n, "this JSON object has more than %d members", maxMembers)
				}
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

// kmlShape returns the vertices of the LineStrings, or of the only Polygon, of a KML file.
func kmlShape(b []byte, want string) ([]treaty.Position, error) {
	b = bytes.ToValidUTF8(b, []byte("?")) // coordinates are ASCII in every code page
	if root := kml.Root(b).Local; root != "kml" && root != "" {
		return nil, fmt.Errorf("it is a file of %q: save it as GeoJSON or KML", root)
	}
	var lines [][]geojson.Position
	count := map[string]int{}
	err := kml.Read(b, func(f *kml.Feature) error {
		at := &yaml.Node{Line: f.Line}
		for _, g := range kml.Shapes(f.Geometries) {
			switch count[g.XMLName.Local]++; {
			case g.XMLName.Local != want:
				continue
			case want == "Polygon" && count[want] > 1:
				return lineError(at, "this KML has more than one Polygon: leave only the one that is meant")
			case len(g.Inner) > 0:
				return lineError(at, "%s", errHoles)
			}
			for _, line := range kml.Rings(append(g.Coordinates, g.Outer...)...) {
				for i := range line {
					line[i].Line = f.Line
				}
				lines = append(lines, line)
			}
		}
		return nil
	})
	switch {
	case err != nil:
		return nil, err
	case lines != nil:
		return verticesOf(lines)
	case want != "Polygon" && count["Polygon"] > 0:
		return nil, fmt.Errorf("this KML has a Polygon, want a %s with coordinates: %s", want, polygonAdvice)
	}
	for _, other := range []string{"LineString", "Point"} {
		if other != want && count[other] > 0 {
			return nil, fmt.Errorf("this KML has a %s, want a %s with coordinates", other, want)
		}
	}
	return nil, fmt.Errorf("this KML has no %s with coordinates", want)
}
