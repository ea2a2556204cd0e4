package nodefile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"go.yaml.in/yaml/v3"

	"truceline/internal/yamltext"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// MaxSize bounds node.yaml: MaxNations peers with a few addresses each.
const MaxSize = 64 << 10

// Parse reads node.yaml strictly. The error lists every problem.
func Parse(b []byte) (*File, error) {
	f := new(File)
	switch err := strictYAML(b, f); {
	case errors.Is(err, io.EOF):
		return nil, errors.New("the file is empty: write one with truceline node init")
	case err != nil:
		return nil, err
	}
	return f, f.Validate()
}

// Inputs holds a configuration's sources, and the inventory that supplies their sensors' positions.
type Inputs struct {
	Inventory string         `yaml:"inventory"`
	Sources   []sources.Spec `yaml:"sources"`

	Node *File `yaml:"-"` // the enclosing node.yaml, or nil
}

// Sources parses the inputs of a complete node.yaml, which it validates, or of a file that contains only inputs.
func Sources(b []byte) (in Inputs, err error) {
	var fields map[string]any
	if len(b) <= MaxSize && yamltext.Keys(b) == nil && yaml.Unmarshal(b, &fields) == nil &&
		(fields["nation"] != nil || fields["accord"] != nil) {
		f, err := Parse(b)
		if f == nil {
			return in, err
		}
		return Inputs{f.Inventory, f.Sources, f}, err
	}
	if err := strictYAML(b, &in); err != nil {
		return in, err
	}
	if len(in.Sources) == 0 {
		return in, errors.New("there are no sources in it")
	}
	return in, checkSources(in.Sources, in.Inventory != "")
}

// strictYAML decodes one document, and rejects unknown fields. It returns io.EOF if there is no document.
func strictYAML(b []byte, into any) error {
	if len(b) > MaxSize {
		return fmt.Errorf("%w: %d bytes, at most %d", treaty.ErrTooLarge, len(b), MaxSize)
	}
	if err := yamltext.Check(b); err != nil && len(bytes.TrimSpace(b)) > 0 {
		return err
	}
	err := yamltext.Decode(b, into)
	if err == nil || errors.Is(err, io.EOF) {
		return err
	}
	text := yamltext.Message(err)
	return errors.New(text + whitespaceHint(b, text))
}

// whitespaceHint points out a tab or no-break space near a YAML error, since both look like spaces in an editor. It
// also checks the adjacent lines, because the library's line number may be off by one.
func whitespaceHint(b []byte, problem string) string {
	at, number := 0, 0
	// If the error gives no line number, `at` stays 0, and the loop checks line 1.
	_, _ = fmt.Sscanf(strings.TrimSpace(problem), "line %d:", &at)
	for line := range bytes.Lines(b) {
		number++
		if number < at-1 || number > at+1 {
			continue
		}
		if indent := line[:len(line)-len(bytes.TrimLeft(line, " \t"))]; bytes.ContainsRune(indent, '\t') {
			return fmt.Sprintf("; line %d is indented with a tab: use spaces", number)
		}
		if bytes.ContainsRune(line, '\u00a0') {
			return fmt.Sprintf("; line %d holds a no-break space, as text copied from a page does: type a plain one",
				number)
		}
	}
	return ""
}
