package accordfile

import (
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v3"

	"truceline/internal/yamltext"
	"truceline/treaty"
)

// Parse parses an accord file. A line or zone can name another file that holds its shape, and the callback
// `file` reads such a file. The callback may be nil if the accord names no files. The error lists every problem found,
// with its line number if known.
func Parse(b []byte, file func(string) ([]byte, error)) (*treaty.Accord, error) {
	return parseAccord(b, file, func(a *treaty.Accord, doc *accordDoc) error {
		if len(doc.LineWatchers) > 0 {
			return fmt.Errorf("%w: %s", treaty.ErrMalformed, watchersInStretches)
		}
		return a.Check()
	})
}

func parseAccord(
	b []byte, file func(string) ([]byte, error), check func(*treaty.Accord, *accordDoc) error,
) (*treaty.Accord, error) {
	var doc accordDoc
	found, err := decodeYAML(b, treaty.MaxAccordFile, &doc)
	if err != nil {
		return nil, fmt.Errorf("accord file: %w", err)
	}
	a := new(treaty.Accord)
	fill(a, &doc)
	a.QuietNs, a.Translations = int64(doc.Quiet), doc.Languages.list()
	for i := range doc.Lines {
		ps, err := doc.Lines[i].resolve("LineString", file)
		found = append(found, problemsOf(fmt.Sprintf("line %d of lines: ", i+1), err)...)
		a.Lines[i].Vertices = ps
	}
	for i := range doc.Zones {
		ring, err := doc.Zones[i].ring(file)
		found = append(found, problemsOf(fmt.Sprintf("zone %q: ", doc.Zones[i].ID), err)...)
		a.Zones[i].Ring = ring
	}
	if len(found) == 0 {
		found = orient(a, &doc)
	}
	a.Sort()
	if len(found) == 0 {
		// Validate only if everything parsed. Otherwise the validation would report the unparsed parts as missing.
		if err := check(a, &doc); err != nil {
			return nil, fmt.Errorf("accord file: %w", err)
		}
		if n := len(treaty.Encode(a)); n > treaty.MaxAccord {
			return nil, fmt.Errorf("accord file: %w: its canonical form has %d bytes, at most %d: thin out the line",
				treaty.ErrTooLarge, n, treaty.MaxAccord)
		}
		return a, nil
	}
	err = fmt.Errorf("%w: accord file has %d problems:\n  %s", treaty.ErrMalformed, len(found), strings.Join(found, "\n  "))
	return nil, treaty.WithUnknownRules(doc.Policy.Rules, err)
}

// decodeYAML decodes exactly one YAML document into v, and refuses unknown fields. It returns a list of the problems
// with single values. The error is set only if the whole document is unreadable.
func decodeYAML(b []byte, limit int, v any) (found []string, err error) {
	if len(b) > limit {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", treaty.ErrTooLarge, len(b), limit)
	}
	if err := yamltext.Check(b); err != nil {
		return nil, fmt.Errorf("%w: %w", treaty.ErrMalformed, err)
	}
	// Refuse aliases, with which a short file can expand to a huge document.
	var whole yaml.Node
	if err := yaml.Unmarshal(b, &whole); err != nil {
		return nil, fmt.Errorf("%w: %s", treaty.ErrMalformed, strings.TrimPrefix(err.Error(), "yaml: "))
	}
	if n := aliasIn(&whole); n != nil {
		return nil, fmt.Errorf("%w: line %d: YAML anchors and aliases are not allowed; write the value out",
			treaty.ErrMalformed, n.Line)
	}
	err = yamltext.Decode(b, v)
	if _, ok := errors.AsType[*yaml.TypeError](err); err != nil && !ok {
		return nil, fmt.Errorf("%w: %s", treaty.ErrMalformed, yamltext.Message(err))
	}
	return problemsOf("", err), nil
}

func aliasIn(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode || n.Anchor != "" {
		return n
	}
	for _, c := range n.Content {
		if a := aliasIn(c); a != nil {
			return a
		}
	}
	return nil
}

// problemsOf returns the messages in a YAML error, each with a prefix that names their source.
func problemsOf(prefix string, err error) []string {
	if err == nil {
		return nil
	}
	e, ok := errors.AsType[*yaml.TypeError](err)
	if !ok {
		return []string{prefix + err.Error()}
	}
	var out []string
	for _, s := range e.Errors {
		out = append(out, prefix+s)
	}
	return out
}

// resolve returns the shape's vertices, from its inline geometry or from the file that it names.
func (s *docShape) resolve(want string, file func(string) ([]byte, error)) ([]treaty.Position, error) {
	inline := !s.Geometry.IsZero()
	switch {
	case inline == (s.File != ""):
		return nil, fmt.Errorf("give either geometry (GeoJSON %s) or file, the name of a GeoJSON or KML file", want)
	case inline:
		return geometryOf(&s.Geometry, want)
	case file == nil:
		return nil, fmt.Errorf("file %q: files cannot be read here; write the geometry inline", s.File)
	}
	b, err := file(s.File)
	if err != nil {
		return nil, fmt.Errorf("file %q: %w", s.File, err)
	}
	ps, err := shapeIn(b, want)
	if err != nil {
		return nil, fmt.Errorf("file %q: %s", s.File, strings.Join(problemsOf("", err), "; "))
	}
	// Drop repeated vertices only from files. Inline geometry must stay as it is, because it may have been signed
	// already.
	return withoutRepeats(ps), nil
}

// ring returns the vertices of the zone's polygon, or nil if the zone is a band along the line.
func (z *docZone) ring(file func(string) ([]byte, error)) ([]treaty.Position, error) {
	if z.Band == nil {
		return z.resolve("Polygon", file)
	}
	if z.File != "" || !z.Geometry.IsZero() {
		return nil, errors.New("give a band along the line, or a shape (geometry or file), not both")
	}
	return nil, nil
}
