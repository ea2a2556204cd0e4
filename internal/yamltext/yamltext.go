// Package yamltext reads all YAML that people write: accords, node.yaml, inventories and scenarios. Check explains why
// a file cannot be read as YAML. Decode avoids YAML's surprising conversions of numbers, times and texts.
package yamltext

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// maxKeys bounds the keys of one mapping. The library's check for duplicates is quadratic: 40,000 keys take seconds.
const maxKeys = 5000

// Check refuses an empty file, bytes that are neither UTF-8 nor UTF-16 with a byte-order mark, and a mapping of too
// many keys.
func Check(b []byte) error {
	if len(bytes.TrimSpace(b)) == 0 {
		return errors.New("the file is empty")
	}
	if bytes.HasPrefix(b, []byte("\xff\xfe")) || bytes.HasPrefix(b, []byte("\xfe\xff")) {
		return Keys(b)
	}
	for line, left := 1, b; len(left) > 0; line++ {
		text, rest, _ := bytes.Cut(left, []byte{'\n'})
		if !utf8.Valid(text) {
			return fmt.Errorf("line %d is not valid UTF-8: save the file as UTF-8", line)
		}
		left = rest
	}
	return Keys(b)
}

// Keys returns an error if a mapping has more than maxKeys keys. It ignores invalid YAML, which the decoder reports.
func Keys(b []byte) error {
	var n yaml.Node // decoding into a Node takes only linear time
	if len(b) < 2*maxKeys || yaml.Unmarshal(b, &n) != nil {
		return nil
	}
	return keysIn(&n)
}

func keysIn(n *yaml.Node) error {
	if n.Kind == yaml.MappingNode && len(n.Content) > 2*maxKeys {
		return fmt.Errorf("line %d begins a mapping of %d keys, at most %d", n.Line, len(n.Content)/2, maxKeys)
	}
	for i, c := range n.Content {
		// The library reports such a key, beside a merge key (<<), as a runtime error without a line.
		if n.Kind == yaml.MappingNode && i%2 == 0 && cmp.Or(c.Alias, c).Kind != yaml.ScalarNode {
			return fmt.Errorf("line %d: a list or mapping is used as a key: write a name before the colon", c.Line)
		}
		if err := keysIn(c); err != nil {
			return err
		}
	}
	return nil
}
