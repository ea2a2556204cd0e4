package observer

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"truceline/internal/geojson"
	"truceline/internal/yamltext"
	"truceline/treaty"
)

// pointOf returns the position of a Point, or of a MultiPoint with one point, as some GIS programs write it. It returns
// the zero value for other geometries.
func pointOf(s geojson.Shape) (p geojson.Position) {
	if s.Type == "Point" || s.Type == "MultiPoint" {
		if parts, _ := s.Parts(); len(parts) == 1 {
			return parts[0][0][0]
		}
	}
	return p
}

// surrogatePair matches a JSON escape of a UTF-16 surrogate pair, which the YAML parser rejects. It also matches an
// escaped backslash, so that the text after it is not taken for an escape.
var surrogatePair = regexp.MustCompile(`\\\\|\\u[dD][89abAB][0-9a-fA-F]{2}\\u[dD][c-fC-F][0-9a-fA-F]{2}`)

func joinSurrogates(escaped []byte) []byte {
	if len(escaped) == 2 {
		return escaped
	}
	high, _ := strconv.ParseUint(string(escaped[2:6]), 16, 16) // the pattern guarantees hexadecimal digits
	low, _ := strconv.ParseUint(string(escaped[8:]), 16, 16)
	return utf8.AppendRune(nil, utf16.DecodeRune(rune(high), rune(low)))
}

// collection has only the members that reports use. Any other member may have any value (RFC 7946, section 6.1).
type collection struct {
	Type     string
	CRS      *geojson.CRS
	Features []struct {
		Type     string
		CRS      *geojson.CRS
		Geometry *struct {
			geojson.Shape `yaml:",inline"`
			CRS           *geojson.CRS
		}
		Properties map[string]yaml.Node
	}
}

// decode uses the YAML parser, which accepts JSON, preserves digits and rejects duplicate names.
func (c *collection) decode(b []byte) error {
	if err := yamltext.Keys(b); err != nil {
		return err
	}
	var root yaml.Node
	if err := yaml.Unmarshal(surrogatePair.ReplaceAllFunc(b, joinSurrogates), &root); err != nil {
		return err
	}
	if hasAlias(&root) { // with aliases, a short message can expand to gigabytes of coordinates
		return errors.New("it has a YAML alias, which is not JSON: write the value out")
	}
	return root.Decode(c)
}

func hasAlias(n *yaml.Node) bool {
	return n.Kind == yaml.AliasNode || slices.ContainsFunc(n.Content, hasAlias)
}

// features decodes GeoJSON (RFC 7946) in which each Point is an observer's position, with the columns as properties.
func features(b []byte) (out []entry, err error) {
	var doc collection
	if err := doc.decode(b); err != nil {
		return nil, fmt.Errorf("GeoJSON: %w", err)
	}
	if doc.Type != "FeatureCollection" {
		return nil, fmt.Errorf("GeoJSON of type %q: want a FeatureCollection", doc.Type)
	}
	if err := doc.CRS.Check(); err != nil {
		return nil, fmt.Errorf("GeoJSON: %w", err)
	}
	if len(doc.Features) > maxReports {
		return nil, fmt.Errorf("%w: %d reports in one message, at most %d: split it", treaty.ErrTooLarge,
			len(doc.Features), maxReports)
	}
	for _, f := range doc.Features {
		e := entry{row: row{}}
		bad := func(format string, args ...any) { e.err = errors.Join(e.err, fmt.Errorf(format, args...)) }
		if f.Type != "Feature" {
			bad("type %q: want Feature", f.Type)
		}
		e.err = errors.Join(e.err, f.CRS.Check())
		if g := f.Geometry; g != nil {
			e.err = errors.Join(e.err, g.CRS.Check())
			if at := pointOf(g.Shape); len(at.Numbers) < 2 || len(at.Numbers) > 3 {
				bad("want a Point: longitude and latitude of where the observer stood")
			} else if at.IsNull() {
				bad("%w", geojson.ErrNull)
			} else {
				e.row["lon"], e.row["lat"] = at.Numbers[0], at.Numbers[1]
			}
		}
		for _, name := range slices.Sorted(maps.Keys(f.Properties)) {
			v := f.Properties[name]
			c, ok := column(name)
			switch {
			case v.Tag == "!!null" || c == numberOfRow:
			case !ok:
				bad("property %q is unknown: move its content to text, or leave it out", name)
			case v.Kind != yaml.ScalarNode:
				bad("property %q is neither text nor a number", name)
			case e.row[c] != "":
				bad("%q comes twice", c)
			default:
				e.row[c] = strings.TrimSpace(v.Value)
			}
		}
		out = append(out, e)
	}
	return out, nil
}
