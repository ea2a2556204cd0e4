package sources

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"truceline/internal/yamltext"

	"go.yaml.in/yaml/v3"
)

// TypedOptions names a format or a transport in a configuration, with its options. In YAML it is either a plain name,
// or a mapping with the key "type" and the options.
type TypedOptions struct {
	Type    string
	options *yaml.Node // a YAML mapping, or nil if there are no options
}

// ParsePart parses a format or transport from YAML, such as "ndjson" or "{type: file, path: a.ndjson}".
func ParsePart(text string) (p TypedOptions, err error) {
	err = yaml.Unmarshal([]byte(text), &p)
	return p, err
}

// WithOptions returns the TypedOptions for a type name and a YAML mapping of options, which may be empty.
func WithOptions(name, options string) (TypedOptions, error) {
	var n yaml.Node
	if err := yaml.Unmarshal([]byte(options), &n); err != nil {
		return TypedOptions{}, err
	}
	if n.Kind == 0 { // empty
		return TypedOptions{Type: name}, nil
	}
	m := n.Content[0]
	if m.Kind != yaml.MappingNode {
		return TypedOptions{}, fmt.Errorf("options %q: want a YAML mapping, such as {at: \"48.001,38.0\"}", options)
	}
	m.Content = append([]*yaml.Node{{Kind: yaml.ScalarNode, Value: "type"}, {Kind: yaml.ScalarNode, Value: name}},
		m.Content...)
	var p TypedOptions
	return p, p.UnmarshalYAML(m)
}

// UnmarshalYAML reads the type, and keeps the options undecoded until their format or transport is known.
func (p *TypedOptions) UnmarshalYAML(n *yaml.Node) error {
	*p = TypedOptions{}
	switch n.Kind {
	case yaml.ScalarNode:
		return n.Decode(&p.Type)
	case yaml.MappingNode:
	default:
		return &yaml.TypeError{Errors: []string{fmt.Sprintf("line %d: want a name, or type and options", n.Line)}}
	}
	if err := n.Decode(new(map[string]any)); err != nil { // rejects duplicate keys and cyclic aliases
		return err
	}
	rest := &yaml.Node{Kind: yaml.MappingNode, Tag: "!!map", Style: yaml.FlowStyle}
	for i := 0; i+1 < len(n.Content); i += 2 {
		k, v := n.Content[i], n.Content[i+1]
		if k.Value == "type" {
			if err := v.Decode(&p.Type); err != nil {
				return err
			}
			continue
		}
		k, okK := plain(k)
		v, okV := plain(v)
		if !okK || !okV {
			return &yaml.TypeError{Errors: []string{fmt.Sprintf("line %d: write it out, without anchors and aliases",
				n.Line)}}
		}
		rest.Content = append(rest.Content, k, v)
	}
	if p.Type == "" {
		return &yaml.TypeError{Errors: []string{fmt.Sprintf("line %d: type is missing", n.Line)}}
	}
	if len(rest.Content) > 0 {
		p.options = rest
	}
	return nil
}

// plain returns a copy of n without line numbers and comments, so that equal options compare equal. It returns false if
// n contains an anchor or alias.
func plain(n *yaml.Node) (*yaml.Node, bool) {
	if n.Kind == yaml.AliasNode || n.Anchor != "" {
		return nil, false
	}
	out := &yaml.Node{Kind: n.Kind, Style: n.Style, Tag: n.Tag, Value: n.Value}
	if n.Kind != yaml.ScalarNode {
		out.Style = yaml.FlowStyle
	}
	for _, c := range n.Content {
		d, ok := plain(c)
		if !ok {
			return nil, false
		}
		out.Content = append(out.Content, d)
	}
	return out, true
}

// MarshalYAML returns the form of p that UnmarshalYAML reads.
func (p TypedOptions) MarshalYAML() (any, error) {
	if p.options == nil {
		return p.Type, nil
	}
	out := &yaml.Node{Kind: yaml.MappingNode, Style: yaml.FlowStyle}
	out.Content = append([]*yaml.Node{{Kind: yaml.ScalarNode, Value: "type"}, {Kind: yaml.ScalarNode, Value: p.Type}},
		p.options.Content...)
	return out, nil
}

// lineWords matches the line numbers in the YAML library's errors, so that they can be removed. A source's options are
// decoded separately, so these numbers would not match the lines of node.yaml.
var lineWords = regexp.MustCompile(`line \d+: `)

// read decodes and validates the options, and rejects unknown keys. `make` supplies the default values. `what` is
// "format" or "transport", for error messages.
func (p TypedOptions) read(what string, make func() Options) (Options, error) {
	if make == nil {
		if p.options != nil {
			return nil, fmt.Errorf("%s %s: it has no options: write %s: %s", what, p.Type, what, p.Type)
		}
		return nil, nil
	}
	into := make()
	if p.options != nil {
		b, err := yaml.Marshal(p.options)
		if err != nil {
			return nil, fmt.Errorf("%s %s: %w", what, p.Type, err)
		}
		if err := yamltext.Decode(b, into); err != nil && !errors.Is(err, io.EOF) {
			text := lineWords.ReplaceAllString(yamltext.Message(err), "")
			return nil, fmt.Errorf("%s %s: %s", what, p.Type, strings.TrimSpace(text))
		}
	}
	if err := into.Validate(); err != nil {
		return nil, fmt.Errorf("%s %s: %w", what, p.Type, err)
	}
	return into, nil
}
