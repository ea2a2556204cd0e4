package accordfile

import (
	"bytes"
	"encoding"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"truceline/internal/decimal"
	"truceline/internal/rfc3339"
	"truceline/treaty"
)

// This file defines the scalar types of the accord file. Each is parsed exactly, and its errors name the line.

// scalar calls parse with the text of a YAML scalar, and adds the line number to any error.
func scalar(n *yaml.Node, parse func(s string) error) error {
	if n.Kind != yaml.ScalarNode {
		return lineError(n, "want a single value here")
	}
	if err := parse(n.Value); err != nil {
		return lineError(n, "%s", bareMessage(err))
	}
	return nil
}

// bareMessage returns an error's text without the prefix of ErrMalformed.
func bareMessage(err error) string {
	return strings.TrimPrefix(err.Error(), treaty.ErrMalformed.Error()+": ")
}

// docEnum adapts an enumeration to YAML, where it is written by name.
type docEnum[T any, P interface {
	*T
	encoding.TextUnmarshaler
}] struct{ V T }

func (d *docEnum[T, P]) UnmarshalYAML(n *yaml.Node) error {
	return scalar(n, func(s string) error { return P(&d.V).UnmarshalText([]byte(s)) })
}
func (d docEnum[T, P]) MarshalYAML() (any, error) { return d.V, nil }

// docTime is a date, or a date and time with offset (RFC 3339).
type docTime treaty.Time

func (t *docTime) UnmarshalYAML(n *yaml.Node) error {
	return scalar(n, func(s string) error {
		at, err := time.Parse(time.RFC3339Nano, rfc3339.Normalize(s))
		if err != nil {
			if at, err = time.Parse(time.DateOnly, s); err != nil {
				return fmt.Errorf("%q is not a time: write 2026-11-23 or 2026-11-23T08:00:00Z", s)
			}
		}
		if y := at.UTC().Year(); y < 1970 || y > 2261 {
			return fmt.Errorf("time %q is outside the years 1970 to 2261", s)
		}
		*t = docTime(treaty.TimeOf(at))
		return nil
	})
}

func (t docTime) MarshalYAML() (any, error) {
	return &yaml.Node{Kind: yaml.ScalarNode, Tag: "!!timestamp", Value: treaty.Time(t).String()}, nil
}

// docHash is a digest in hexadecimal.
type docHash treaty.Hash

func (h *docHash) UnmarshalYAML(n *yaml.Node) error {
	return scalar(n, func(s string) error { return (*treaty.Hash)(h).UnmarshalText([]byte(s)) })
}
func (h docHash) MarshalYAML() (any, error) { return treaty.Hash(h).String(), nil }

// IsZero reports whether the digest is zero, so that omitempty leaves it out.
func (h docHash) IsZero() bool { return treaty.Hash(h).IsZero() }

// docDuration is a duration with units, such as "2s" or "1m30s".
type docDuration time.Duration

func (d *docDuration) UnmarshalYAML(n *yaml.Node) error {
	return scalar(n, func(s string) error {
		v, err := time.ParseDuration(s)
		if number, ok := strings.CutSuffix(s, "d"); ok {
			var days uint64
			days, err = strconv.ParseUint(number, 10, 16)
			v = time.Duration(days) * 24 * time.Hour
		}
		if err != nil {
			return fmt.Errorf("%q is not a duration: write 500ms, 2s, 1m30s, 2h or 30d", s)
		}
		*d = docDuration(v)
		return nil
	})
}
func (d docDuration) MarshalYAML() (any, error) { return time.Duration(d).String(), nil }

// docLength is a length with its unit, exact to a millimetre: "15mm", "20m", "7.5km".
type docLength int64

func (l *docLength) UnmarshalYAML(n *yaml.Node) error {
	return scalar(n, func(s string) error {
		v, err := ParseLength(s)
		*l = docLength(v)
		return err
	})
}

// ParseLength parses a length with its unit, such as "7.5km", and returns millimetres.
func ParseLength(s string) (mm int64, err error) {
	for _, u := range lengthUnits {
		number, ok := strings.CutSuffix(s, u.name)
		if !ok {
			continue
		}
		if u.name == "m" && thousands.MatchString(number) {
			return 0, fmt.Errorf("%q may be metres or thousands of them: write it as 1500m, 1.5km or 1.5m", s)
		}
		if mm, err = decimal.ParseExact(strings.TrimSpace(number), u.places); err != nil {
			return 0, fmt.Errorf("length: %w", err)
		}
		return mm, nil
	}
	return 0, fmt.Errorf("%q is not a length: write 15mm, 20m or 7.5km", s)
}

// thousands matches an ambiguous number such as 2.500, which much of Europe reads as 2500. This program never writes
// such a number, because it drops trailing zeros.
var thousands = regexp.MustCompile(`^[1-9]\d{0,2}\.\d\d0 *$`)

// lengthUnits are tried in this order, because "m" is a suffix of "mm" and "km".
var lengthUnits = []struct {
	name   string
	places int
}{{"km", 6}, {"mm", 0}, {"m", 3}}

func (l docLength) MarshalYAML() (any, error) {
	if l%1_000_000 == 0 {
		return decimal.Format(int64(l), 6) + "km", nil
	}
	return decimal.Format(int64(l), 3) + "m", nil
}

// docCalibre is a calibre in whole millimetres, such as "120mm".
type docCalibre uint32

func (c *docCalibre) UnmarshalYAML(n *yaml.Node) error {
	return scalar(n, func(s string) error {
		number, ok := strings.CutSuffix(s, "mm")
		v, err := strconv.ParseUint(strings.TrimSpace(number), 10, 32)
		if !ok || err != nil || v == 0 {
			return fmt.Errorf("%q is not a calibre: write whole millimetres, 120mm", s)
		}
		*c = docCalibre(v)
		return nil
	})
}
func (c docCalibre) MarshalYAML() (any, error) { return fmt.Sprintf("%dmm", uint32(c)), nil }

// docPPM is a probability in percent, such as "95%", exact to a millionth.
type docPPM treaty.PPM

func (p *docPPM) UnmarshalYAML(n *yaml.Node) error {
	return scalar(n, func(s string) error {
		number, ok := strings.CutSuffix(s, "%")
		if !ok {
			return fmt.Errorf("%q is not a percentage: write 95%%", s)
		}
		v, err := decimal.ParseExact(strings.TrimSpace(number), 4)
		if err != nil {
			return fmt.Errorf("percentage: %w", err)
		}
		if v < 0 || v > int64(treaty.Certain) {
			return fmt.Errorf("percentage %q is outside 0%% to 100%%", s)
		}
		*p = docPPM(v)
		return nil
	})
}
func (p docPPM) MarshalYAML() (any, error) { return decimal.Format(int64(p), 4) + "%", nil }

// docBytes is a public key in hexadecimal or base64.
type docBytes []byte

func (b *docBytes) UnmarshalYAML(n *yaml.Node) error {
	return scalar(n, func(s string) error {
		// The two encodings cannot be confused: a 32-byte key in base64 ends in "=", which is not a hexadecimal digit.
		v, err := hex.DecodeString(s)
		if err != nil {
			v, err = base64.StdEncoding.Strict().DecodeString(s)
		}
		if err != nil || strings.ContainsAny(s, "\r\n") {
			return fmt.Errorf("key %.20q is neither hexadecimal nor base64", s)
		}
		*b = v
		return nil
	})
}
func (b docBytes) MarshalYAML() (any, error) { return base64.StdEncoding.EncodeToString(b), nil }

// fill copies each field of the second struct to the field of the same name in the first, recursively. It converts
// between numeric types, and wraps or unwraps a docEnum. It ignores fields that only one of the structs has.
func fill(to, from any) { fillValue(reflect.ValueOf(to).Elem(), reflect.ValueOf(from).Elem()) }

func fillValue(to, from reflect.Value) {
	switch {
	case from.CanConvert(to.Type()):
		to.Set(from.Convert(to.Type()))
	case from.Kind() == reflect.Slice && to.Kind() == reflect.Pointer:
		if from.Len() > 0 {
			to.Set(reflect.New(to.Type().Elem()))
			fillValue(to.Elem(), from)
		}
	case from.Kind() == reflect.Pointer && to.Kind() == reflect.Slice:
		if !from.IsNil() {
			fillValue(to, from.Elem())
		}
	case from.Kind() == reflect.Slice:
		for i := range from.Len() {
			to.Set(reflect.Append(to, reflect.Zero(to.Type().Elem())))
			fillValue(to.Index(i), from.Index(i))
		}
	case from.Kind() == reflect.Pointer:
		if !from.IsNil() {
			to.Set(reflect.New(to.Type().Elem()))
			fillValue(to.Elem(), from.Elem())
		}
	case to.Kind() != reflect.Struct:
		to.Set(from.FieldByName("V"))
	case from.Kind() != reflect.Struct:
		to.FieldByName("V").Set(from)
	default:
		for _, f := range reflect.VisibleFields(from.Type()) {
			if field := to.FieldByName(f.Name); field.IsValid() {
				fillValue(field, from.FieldByIndex(f.Index))
			}
		}
	}
}

// shapeOf returns positions as an inline GeoJSON geometry, with one position per line.
func shapeOf(kind string, ps []treaty.Position) docShape {
	list := &yaml.Node{Kind: yaml.SequenceNode}
	for _, p := range ps {
		pos := &yaml.Node{Kind: yaml.SequenceNode, Style: yaml.FlowStyle}
		for _, c := range coordinates(p) {
			pos.Content = append(pos.Content, &yaml.Node{Kind: yaml.ScalarNode, Value: c})
		}
		list.Content = append(list.Content, pos)
	}
	if kind == "Polygon" {
		list = &yaml.Node{Kind: yaml.SequenceNode, Content: []*yaml.Node{list}}
	}
	word := func(s string) *yaml.Node { return &yaml.Node{Kind: yaml.ScalarNode, Value: s} }
	return docShape{Geometry: yaml.Node{
		Kind: yaml.MappingNode, Content: []*yaml.Node{word("type"), word(kind), word("coordinates"), list},
	}}
}

// Format returns an accord as YAML, from which Parse recovers the same digest. It panics if the
// accord does not pass Check.
func Format(a *treaty.Accord) []byte {
	if err := a.Check(); err != nil {
		panic(fmt.Sprintf("treaty: format accord: %v", err))
	}
	return marshalYAML(docOf(a))
}

// FormatTerms returns an accord without its members as YAML, for ParseTemplate. The argument `lines` holds the
// name of each contact line's GeoJSON file.
func FormatTerms(a *treaty.Accord, lines []string) []byte {
	doc := docOf(a)
	doc.Members = nil
	for i, name := range lines {
		doc.Lines[i].docShape = docShape{File: name}
	}
	return marshalYAML(doc)
}

func docOf(a *treaty.Accord) (doc accordDoc) {
	fill(&doc, a)
	doc.Quiet, doc.Languages = docDuration(a.QuietNs), docTranslationsOf(a.Translations)
	for i, l := range a.Lines {
		doc.Lines[i].docShape = shapeOf("LineString", l.Vertices)
	}
	for i, z := range a.Zones {
		if z.Band == nil {
			doc.Zones[i].docShape = shapeOf("Polygon", z.Ring)
		}
	}
	return doc
}

func marshalYAML(v any) []byte {
	var b bytes.Buffer
	e := yaml.NewEncoder(&b)
	e.SetIndent(2)
	if err := e.Encode(v); err != nil {
		panic(fmt.Sprintf("treaty: encode %T as YAML: %v", v, err)) // a bug: v is plain data
	}
	return b.Bytes()
}
