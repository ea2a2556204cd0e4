package accordfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"truceline/internal/decimal"
	"truceline/internal/geojson"
	"truceline/treaty"
)

// geometryOf returns the vertices of the LineString, or of the Polygon's only ring, in n. The node n is a GeoJSON
// geometry, Feature or FeatureCollection. A line that comes in several pieces is joined. Everything else in the file
// (properties, bbox) is ignored.
func geometryOf(n *yaml.Node, want string) ([]treaty.Position, error) {
	var root geojson.Object[yaml.Node]
	if err := n.Decode(&root); err != nil {
		return nil, fmt.Errorf("want a GeoJSON %s: %s", want, problemsOf("", err)[0])
	}
	var lines [][]geojson.Position
	err := root.Walk(func(o, _ *geojson.Object[yaml.Node]) error {
		switch o.Type {
		case "FeatureCollection":
			if len(o.Features) == 0 || want == "Polygon" && len(o.Features) > 1 {
				return fmt.Errorf("want a FeatureCollection of exactly one %s", want)
			}
			return nil
		case "Feature":
			if o.Geometry != nil {
				return nil
			}
		case want, "Multi" + want:
			parts, err := o.Parts()
			if err == nil && want == "Polygon" && len(parts) != 1 {
				return fmt.Errorf("this %s has %d parts: join them to one %s", o.Type, len(parts), want)
			}
			for _, rings := range parts {
				if lines = append(lines, rings...); len(rings) != 1 {
					return errHoles
				}
			}
			return err
		case "Polygon", "MultiPolygon":
			return fmt.Errorf("GeoJSON %q, want %s: %s", o.Type, want, polygonAdvice)
		}
		return fmt.Errorf("GeoJSON %q, want %s", o.Type, want)
	})
	if err != nil {
		return nil, lineError(n, "%s", err)
	}
	return verticesOf(lines)
}

var errHoles = errors.New("a zone is a Polygon of one ring, without holes")

// verticesOf converts the pieces of a line, or a ring, and joins them.
func verticesOf(lines [][]geojson.Position) ([]treaty.Position, error) {
	pieces := make([][]treaty.Position, len(lines))
	for i, line := range lines {
		for _, p := range line {
			vertex, err := vertexOf(p)
			if len(line) > treaty.MaxVertices {
				err = fmt.Errorf("%d positions, at most %d", len(line), treaty.MaxVertices)
			}
			if err != nil {
				return nil, lineError(&yaml.Node{Line: p.Line}, "%s", err)
			}
			pieces[i] = append(pieces[i], vertex)
		}
	}
	return joinPieces(pieces)
}

// vertexOf converts a position digit by digit. Its height is in metres, and 0 if it is left out.
func vertexOf(p geojson.Position) (v treaty.Position, err error) {
	if len(p.Numbers) < 2 || len(p.Numbers) > 3 {
		return v, errors.New("a position is longitude, latitude and optionally metres, with decimal points: " +
			"[37.8, 48.02], or 37.8,48.02 in KML")
	}
	for i, target := range []*int64{&v.LonE7, &v.LatE7, &v.HAEmm}[:len(p.Numbers)] {
		if *target, err = decimal.ParsePlain(p.Numbers[i], []int{7, 7, 3}[i]); err != nil {
			return v, fmt.Errorf("coordinate %w", err)
		}
	}
	if err := v.Check(); err != nil {
		return v, fmt.Errorf("%s (write the longitude first)", bareMessage(err))
	}
	return v, nil
}

// withoutExponent rewrites a number such as 1.2e-05 in plain digits. GIS programs write such coordinates near the
// equator and the prime meridian.
func withoutExponent(s string) string {
	mantissa, exponent, ok := strings.Cut(strings.ToLower(s), "e")
	e, err := strconv.Atoi(exponent)
	if !ok || err != nil || e < -30 || e > 30 {
		return s
	}
	digits, negative := strings.CutPrefix(mantissa, "-")
	whole, frac, dot := strings.Cut(digits, ".")
	if whole == "" || dot && frac == "" {
		return s
	}
	point := len(whole) + e
	digits = whole + frac
	if point <= 0 {
		digits, point = strings.Repeat("0", 1-point)+digits, 1
	}
	if point > len(digits) {
		digits += strings.Repeat("0", point-len(digits))
	}
	if digits = digits[:point] + "." + digits[point:]; negative {
		digits = "-" + digits
	}
	return strings.TrimSuffix(digits, ".")
}

// coordinates returns a position's GeoJSON numbers as text.
func coordinates(p treaty.Position) []string {
	c := []string{decimal.Format(p.LonE7, 7), decimal.Format(p.LatE7, 7)}
	if p.HAEmm != 0 {
		c = append(c, decimal.Format(p.HAEmm, 3))
	}
	return c
}

// Feature is a GeoJSON Feature for output with encoding/json. Its coordinates are exact decimals.
type Feature struct {
	Type       string         `json:"type"`
	Properties map[string]any `json:"properties"`
	Geometry   Geometry       `json:"geometry"`
}

// Geometry is a GeoJSON geometry.
type Geometry struct {
	Type        string `json:"type"`
	Coordinates any    `json:"coordinates"`
}

func geoNumbers(ps []treaty.Position) [][]json.Number {
	out := make([][]json.Number, 0, len(ps))
	for _, p := range ps {
		var c []json.Number
		for _, s := range coordinates(p) {
			c = append(c, json.Number(s))
		}
		out = append(out, c)
	}
	return out
}

func spanProperties(from, until treaty.Time) map[string]any {
	m := map[string]any{"from": from}
	if until != 0 {
		m["until"] = until
	}
	return m
}

// LineFeature returns a contact line as GeoJSON, with its period and uncertainty as properties.
func LineFeature(l *treaty.Line) Feature {
	m := spanProperties(l.From, l.Until)
	m["sigma_mm"] = l.SigmaMm
	return Feature{
		Type: "Feature", Properties: m,
		Geometry: Geometry{Type: "LineString", Coordinates: geoNumbers(l.Vertices)},
	}
}

// lineError returns an error at the line of a YAML node. The YAML decoder collects errors of this type and continues.
func lineError(n *yaml.Node, format string, args ...any) error {
	return &yaml.TypeError{Errors: []string{fmt.Sprintf("line %d: ", n.Line) + fmt.Sprintf(format, args...)}}
}
