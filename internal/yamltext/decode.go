package yamltext

import (
	"bytes"
	"encoding"
	"errors"
	"fmt"
	"io"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"truceline/internal/rfc3339"
)

// ErrSeveral means that a file has more than one YAML document.
var ErrSeveral = errors.New("more than one YAML document in one file")

// Decode decodes one YAML document, and refuses unknown fields. It departs from YAML where YAML would misread the
// author:
//
//   - 045 is 45, and not an octal number;
//   - an integer with a fraction, such as 10.000, is refused instead of truncated;
//   - a time may have any form that Time accepts;
//   - an unquoted text such as "Post #2", which YAML would cut at the #, is refused.
//
// It returns io.EOF if there is no document, and a *yaml.TypeError that lists the problems with single values.
func Decode(b []byte, into any) error {
	b, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), b)
	if err != nil {
		return err
	}
	var doc yaml.Node
	if err := yaml.Unmarshal(b, &doc); err != nil {
		return err
	}
	if err := keysIn(&doc); err != nil {
		return err
	}
	var r review
	r.checkComments(&doc)
	r.checkValues(&doc, reflect.TypeOf(into))
	d := yaml.NewDecoder(bytes.NewReader(r.corrected(b)))
	d.KnownFields(true)
	err = d.Decode(into)
	if types, ok := errors.AsType[*yaml.TypeError](err); ok {
		for _, problem := range types.Errors {
			r.problems = append(r.problems, notFound.ReplaceAllString(problem, "is unknown here: check its spelling"))
		}
	} else if err != nil {
		return err
	}
	// Check for a second document. If there is none, this call fails with io.EOF. It can also fail because of a problem
	// that was found above. The recorded problems name the real cause, so they take precedence over this error.
	switch err := d.Decode(new(yaml.Node)); {
	case err != nil && len(r.problems) > 0:
		return &yaml.TypeError{Errors: r.problems}
	case !errors.Is(err, io.EOF):
		return ErrSeveral
	}
	return nil
}

// Message returns the text of an error of Decode, without the YAML library's prefixes.
func Message(err error) string {
	return strings.ReplaceAll(strings.TrimPrefix(err.Error(), "yaml: "), "unmarshal errors:\n", "")
}

var (
	notFound     = regexp.MustCompile(`not found in type \S+`)
	leadingZeros = regexp.MustCompile(`^([-+]?)0+(\d+)$`)
	fraction     = regexp.MustCompile(`^[-+]?\d+\.(?:\d{3}|\d*[1-9]\d*)$`)
)

// review collects a document's problems, and the scalars to rewrite before the YAML library decodes them.
type review struct {
	problems []string
	edits    []edit // in the order of the text
}

type edit struct {
	scalar *yaml.Node
	value  string
}

func (r *review) refuse(n *yaml.Node, format string, args ...any) {
	r.problems = append(r.problems, fmt.Sprintf("line %d: ", n.Line)+fmt.Sprintf(format, args...))
}

// checkComments refuses a comment that is probably part of the unquoted text before it. Such a comment has no space
// after its #, and either follows several words or begins with a digit.
func (r *review) checkComments(n *yaml.Node) {
	rest, _ := strings.CutPrefix(n.LineComment, "#")
	if n.Kind == yaml.ScalarNode && n.Style == 0 && n.Tag == "!!str" && rest != "" && !strings.ContainsAny(rest[:1], " \t#") &&
		(strings.Contains(n.Value, " ") || rest[0] >= '0' && rest[0] <= '9') {
		r.refuse(n, "YAML takes %.30q for a comment and cuts the text there: put the text in quotes, or write a space after #",
			n.LineComment)
	}
	for _, child := range n.Content {
		r.checkComments(child)
	}
}

// checkValues checks and normalizes the scalars under n, according to the Go type t into which n is decoded.
func (r *review) checkValues(n *yaml.Node, t reflect.Type) {
	for t != nil && t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == nil:
	case n.Kind == yaml.DocumentNode:
		r.checkValues(n.Content[0], t)
	case t == reflect.TypeFor[time.Time]():
		r.respell(n, rfc3339.Normalize(n.Value))
	case hasUnmarshaler(t):
	case n.Kind == yaml.SequenceNode && (t.Kind() == reflect.Slice || t.Kind() == reflect.Array):
		for _, item := range n.Content {
			r.checkValues(item, t.Elem())
		}
	case n.Kind == yaml.MappingNode:
		for pair := range slices.Chunk(n.Content, 2) {
			r.checkValues(pair[1], fieldType(t, pair[0].Value))
		}
	case n.Kind == yaml.ScalarNode && n.Style == 0 && t.Kind() >= reflect.Int && t.Kind() <= reflect.Float64:
		if t.Kind() < reflect.Float32 && t != reflect.TypeFor[time.Duration]() && fraction.MatchString(n.Value) {
			r.refuse(n, "%s is not a whole number: write it without a point", n.Value)
		}
		r.respell(n, leadingZeros.ReplaceAllString(n.Value, "$1$2"))
	}
}

func hasUnmarshaler(t reflect.Type) bool {
	p := reflect.PointerTo(t)
	return t == reflect.TypeFor[yaml.Node]() || p.Implements(reflect.TypeFor[yaml.Unmarshaler]()) ||
		p.Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// fieldType returns the type of a map's values or of a struct's field, or nil.
func fieldType(t reflect.Type, key string) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() == reflect.Map {
		return t.Elem()
	}
	for i := 0; t.Kind() == reflect.Struct && i < t.NumField(); i++ {
		f := t.Field(i)
		name, options, _ := strings.Cut(f.Tag.Get("yaml"), ",")
		if strings.Contains(options, "inline") {
			if inner := fieldType(f.Type, key); inner != nil {
				return inner
			}
		} else if name == key || name == "" && strings.ToLower(f.Name) == key {
			return f.Type
		}
	}
	return nil
}

func (r *review) respell(n *yaml.Node, value string) {
	if value != n.Value {
		r.edits = append(r.edits, edit{n, value})
	}
}

// corrected returns the text b with r.edits applied. It edits the text and not the parsed nodes, because the YAML
// library refuses unknown fields only when it decodes text.
func (r *review) corrected(b []byte) []byte {
	if len(r.edits) == 0 {
		return b
	}
	lines := lineEnd.FindAllString(string(b), -1)
	for _, e := range slices.Backward(r.edits) {
		line := []rune(lines[e.scalar.Line-1])
		at := min(e.scalar.Column-1, len(line))
		lines[e.scalar.Line-1] = string(line[:at]) + strings.Replace(string(line[at:]), e.scalar.Value, e.value, 1)
	}
	return []byte(strings.Join(lines, ""))
}

// lineEnd matches a line with its end, as YAML counts lines.
var lineEnd = regexp.MustCompile(`[^\r\n\x{85}\x{2028}\x{2029}]*(?:\r\n|[\r\n\x{85}\x{2028}\x{2029}]|$)`)
