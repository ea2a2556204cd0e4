package accordfile

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"truceline/internal/decimal"
	"truceline/internal/geojson"
	"truceline/treaty"
)

// This file reads and writes GeoJSON (RFC 7946) without a library. The usual one, github.com/paulmach/orb, depends on a
// MongoDB driver. It also parses coordinates as floats, whereas positions that will be signed must be converted exactly
// from their decimal digits.

// geometryOf returns the vertices of the LineString, or of the Polygon's only ring, in n. The node n is a GeoJSON
// geometry, Feature or FeatureCollection. A line that comes in several pieces is joined. Everything else in the file
// (properties, bbox) is ignored.
func geometryOf(n *yaml.Node, want string) ([]treaty.Position, error) {
	pieces, err := piecesOf(n, want)
	if err != nil {
		return nil, err
	}
	return joinPieces(pieces)
}

func piecesOf(n *yaml.Node, want string) (pieces [][]treaty.Position, err error) {
	if n.Kind == yaml.DocumentNode && len(n.Content) == 1 {
		n = n.Content[0]
	}
	if n.Kind != yaml.MappingNode {
		return nil, lineError(n, "want a GeoJSON %s here", want)
	}
	fields := map[string]*yaml.Node{}
	for i := 0; i+1 < len(n.Content); i += 2 {
		k := n.Content[i]
		if fields[k.Value] != nil {
			return nil, lineError(k, "GeoJSON member %q is there twice", k.Value)
		}
		fields[k.Value] = n.Content[i+1]
	}
	if crs := fields["crs"]; crs != nil {
		if err := checkCRS(crs); err != nil {
			return nil, err
		}
	}
	kind := fields["type"]
	if kind == nil {
		return nil, lineError(n, "this GeoJSON has no type; want %s", want)
	}
	switch kind.Value {
	case "Feature":
		if g := fields["geometry"]; g != nil {
			return piecesOf(g, want)
		}
	case "FeatureCollection":
		fs := fields["features"]
		if fs == nil || fs.Kind != yaml.SequenceNode || len(fs.Content) == 0 || want == "Polygon" && len(fs.Content) > 1 {
			return nil, lineError(n, "want a FeatureCollection of exactly one %s", want)
		}
		for _, feature := range fs.Content {
			more, err := piecesOf(feature, want)
			if err != nil {
				return nil, err
			}
			pieces = append(pieces, more...)
		}
		return pieces, nil
	case want, "Multi" + want:
		c := fields["coordinates"]
		if c == nil || c.Kind != yaml.SequenceNode {
			return nil, lineError(n, "%s without coordinates", kind.Value)
		}
		if kind.Value == want {
			return partsOf([]*yaml.Node{c}, want)
		}
		if want == "Polygon" && len(c.Content) != 1 {
			return nil, lineError(c, "this %s has %d parts: join them to one %s", kind.Value, len(c.Content), want)
		}
		return partsOf(c.Content, want)
	case "Polygon", "MultiPolygon":
		return nil, lineError(kind, "GeoJSON %q, want %s: %s", kind.Value, want, polygonAdvice)
	}
	return nil, lineError(kind, "GeoJSON %q, want %s", kind.Value, want)
}

// partsOf reads the coordinates of some LineStrings or Polygons.
func partsOf(parts []*yaml.Node, want string) (pieces [][]treaty.Position, err error) {
	for _, c := range parts {
		if want == "Polygon" {
			if len(c.Content) != 1 {
				return nil, lineError(c, "a zone is a Polygon of one ring, without holes")
			}
			c = c.Content[0]
		}
		if c.Kind != yaml.SequenceNode {
			return nil, lineError(c, "want a list of positions here")
		}
		ps, err := positions(c)
		if err != nil {
			return nil, err
		}
		pieces = append(pieces, ps)
	}
	return pieces, nil
}

// positions reads [[longitude, latitude, height in metres], ...]; the height may be left out and is then 0.
func positions(list *yaml.Node) ([]treaty.Position, error) {
	if len(list.Content) > treaty.MaxVertices {
		return nil, lineError(list, "%d positions, at most %d", len(list.Content), treaty.MaxVertices)
	}
	ps := make([]treaty.Position, 0, len(list.Content))
	for _, n := range list.Content {
		if n.Kind != yaml.SequenceNode || len(n.Content) < 2 || len(n.Content) > 3 {
			return nil, lineError(n, "a position is [longitude, latitude] or [longitude, latitude, metres], with decimal points: [37.8, 48.02]")
		}
		var p treaty.Position
		for i, target := range []*int64{&p.LonE7, &p.LatE7, &p.HAEmm}[:len(n.Content)] {
			c := n.Content[i]
			places := 7
			if i == 2 {
				places = 3
			}
			v, err := decimal.ParsePlain(c.Value, places)
			if c.Kind != yaml.ScalarNode || err != nil {
				return nil, lineError(c, "coordinate %q is not a plain decimal number such as 48.0123", c.Value)
			}
			*target = v
		}
		if err := p.Check(); err != nil {
			return nil, lineError(n, "%s (GeoJSON has longitude first)", bareMessage(err))
		}
		ps = append(ps, p)
	}
	return ps, nil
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

// checkCRS returns an error unless the GeoJSON field "crs" (coordinate reference system) names WGS 84.
func checkCRS(n *yaml.Node) error {
	var crs geojson.CRS
	if err := n.Decode(&crs); err != nil {
		return lineError(n, "this crs member is not that of GeoJSON: export the file in WGS 84 (EPSG:4326)")
	}
	if err := crs.Check(); err != nil {
		return lineError(n, "%s", err)
	}
	return nil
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
