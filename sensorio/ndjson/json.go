package ndjson

import (
	"encoding/json"
	"fmt"

	"truceline/sensorio/textio"
	"truceline/treaty"
)

// This package has its own JSON parser, because encoding/json accepts duplicate fields, ignores the case of names and
// converts numbers to floats. None of that is acceptable for evidence. This parser keeps numbers as digits. It rejects
// null: an unknown value must be omitted.

// MaxLine bounds one line, in bytes. A detection has at most treaty.MaxDetection bytes in CBOR. Its JSON is up to four
// times as long, because of field names, digits and escapes. A trajectory of 64 points takes 12 KiB.
const MaxLine = 64 << 10

const (
	maxDepth  = 6
	maxFields = 64
	maxItems  = 4 * treaty.MaxTrack
)

type kind byte

const (
	isObject kind = iota + 1
	isArray
	isString
	isNumber
	isBool
)

func (k kind) String() string {
	return [...]string{"nothing", "an object", "a list", "a text", "a number", "true or false"}[k]
}

// node is one JSON value. The nodes of a line are stored in one slice in pre-order, so the children of an object or
// array follow it directly. A line thus needs a single allocation without pointers.
type node struct {
	name text  // the field's name, if the parent is an object
	text text  // the contents of a string, or the digits of a number
	size int32 // number of nodes in this subtree, including this one
	kind kind
	yes  bool
	used bool
}

// text is a range of bytes in parser.texts.
type text struct{ from, to int32 }

type parser struct {
	b     []byte
	at    int
	texts []byte // the line, followed by the unescaped copies of strings that had escapes
	nodes []node
}

func (p *parser) fail(format string, args ...any) error {
	return fmt.Errorf("%w: at byte %d: %s", treaty.ErrMalformed, p.at+1, fmt.Sprintf(format, args...))
}

func (p *parser) space() {
	for p.at < len(p.b) {
		switch p.b[p.at] {
		case ' ', '\t', '\r', '\n':
			p.at++
		default:
			return
		}
	}
}

// typicalNodes is the initial capacity of the slice of a line's parsed JSON values. Few lines have more values.
const typicalNodes = 28

// parse parses one line. nodes[0] is the line's object, and the other nodes are its descendants.
func parse(line []byte) (nodes []node, texts []byte, err error) {
	if len(line) > MaxLine {
		return nil, nil, fmt.Errorf("%w: a line of %d bytes, at most %d", treaty.ErrTooLarge, len(line), MaxLine)
	}
	if line, err = textio.DecodeMessage(line, ""); err != nil {
		return nil, nil, fmt.Errorf("the line: %w", err)
	}
	p := parser{b: line, texts: line[:len(line):len(line)], nodes: make([]node, 0, typicalNodes)}
	if err := p.value(text{}, 0); err != nil {
		return nil, nil, err
	}
	if p.space(); p.at < len(line) {
		return nil, nil, p.fail("something follows the object: write one object per line")
	}
	if k := p.nodes[0].kind; k != isObject {
		return nil, nil, fmt.Errorf("%w: a line is one object {...}, this is %s", treaty.ErrMalformed, k)
	}
	return p.nodes, p.texts, nil
}

// value parses the next JSON value with its descendants. If the value is a field of an object, `name` is the field's
// name.
func (p *parser) value(name text, depth int) (err error) {
	if depth > maxDepth {
		return p.fail("nested deeper than %d", maxDepth)
	}
	p.space()
	if p.at == len(p.b) {
		return p.fail("the line ends in the middle of a value; it may have been cut off")
	}
	at := len(p.nodes)
	p.nodes = append(p.nodes, node{name: name, size: 1})
	n := &p.nodes[at]
	switch c := p.b[p.at]; {
	case c == '{':
		n.kind = isObject
		err = p.object(depth)
		p.nodes[at].size = int32(len(p.nodes) - at)
	case c == '[':
		n.kind = isArray
		err = p.array(depth)
		p.nodes[at].size = int32(len(p.nodes) - at)
	case c == '"':
		n.kind = isString
		n.text, err = p.str()
	case c == '-' || c >= '0' && c <= '9':
		n.kind = isNumber
		n.text, err = p.number()
	case p.word("true"):
		n.kind, n.yes = isBool, true
	case p.word("false"):
		n.kind = isBool
	default:
		return p.fail("expected a value: {, [, a text, a plain number, true or false (no null, NaN or Infinity: leave the field out)")
	}
	return err
}

// word consumes w if it comes next, and reports whether it did.
func (p *parser) word(w string) bool {
	if len(p.b)-p.at < len(w) || string(p.b[p.at:p.at+len(w)]) != w {
		return false
	}
	p.at += len(w)
	return true
}

// object parses the fields of the object at the current offset.
func (p *parser) object(depth int) error {
	first := len(p.nodes)
	p.at++
	for count := 0; ; count++ {
		if p.space(); p.at < len(p.b) && p.b[p.at] == '}' && count == 0 {
			p.at++
			return nil
		}
		if p.at == len(p.b) || p.b[p.at] != '"' {
			return p.fail("expected a field name in quotes")
		}
		at, err := p.str()
		if err != nil {
			return err
		}
		name := p.texts[at.from:at.to]
		for i := first; i < len(p.nodes); i += int(p.nodes[i].size) {
			if n := p.nodes[i].name; string(p.texts[n.from:n.to]) == string(name) {
				return p.fail("field %q comes twice: keep one", name)
			}
		}
		if count == maxFields {
			return p.fail("more than %d fields", maxFields)
		}
		if p.space(); p.at == len(p.b) || p.b[p.at] != ':' {
			return p.fail("expected : after field %q", name)
		}
		p.at++
		if err := p.value(at, depth+1); err != nil {
			return err
		}
		if done, err := p.more('}'); done || err != nil {
			return err
		}
	}
}

// array parses the items of the array at the current offset.
func (p *parser) array(depth int) error {
	p.at++
	if p.space(); p.at < len(p.b) && p.b[p.at] == ']' {
		p.at++
		return nil
	}
	for count := 0; ; count++ {
		if count == maxItems {
			return p.fail("a list of more than %d", maxItems)
		}
		if err := p.value(text{}, depth+1); err != nil {
			return err
		}
		if done, err := p.more(']'); done || err != nil {
			return err
		}
	}
}

// more consumes either a comma or the given closing bracket, and reports whether it consumed the bracket.
func (p *parser) more(end byte) (done bool, err error) {
	p.space()
	if p.at < len(p.b) && (p.b[p.at] == ',' || p.b[p.at] == end) {
		p.at++
		return p.b[p.at-1] == end, nil
	}
	return false, p.fail("expected , or %c; the line may have been cut off", end)
}

func (p *parser) str() (text, error) {
	start := p.at
	plain := true
	for i := start + 1; i < len(p.b); i++ {
		switch c := p.b[i]; {
		case c == '"':
			p.at = i + 1
			if plain {
				return text{int32(start + 1), int32(i)}, nil
			}
			var s string
			if err := json.Unmarshal(p.b[start:p.at], &s); err != nil {
				return text{}, p.fail("a text with a wrong escape: %v", err)
			}
			from := len(p.texts)
			p.texts = append(p.texts, s...)
			return text{int32(from), int32(len(p.texts))}, nil
		case c == '\\':
			plain = false
			i++
		case c < ' ':
			p.at = i
			return text{}, p.fail("a control character in a text: write it as an escape")
		}
	}
	p.at = len(p.b)
	return text{}, p.fail("a text without its closing quote; the line may have been cut off")
}

// number reads -?(0|[1-9][0-9]*)(.[0-9]+)?([eE][+-]?[0-9]+)?
func (p *parser) number() (text, error) {
	start := p.at
	if p.b[p.at] == '-' {
		p.at++
	}
	whole := p.digits()
	if whole == 0 || whole > 1 && p.b[p.at-whole] == '0' {
		return text{}, p.fail("not a plain number such as -48.01")
	}
	if p.at < len(p.b) && p.b[p.at] == '.' {
		p.at++
		if p.digits() == 0 {
			return text{}, p.fail("a number with nothing after its point")
		}
	}
	if p.at < len(p.b) && (p.b[p.at] == 'e' || p.b[p.at] == 'E') {
		p.at++
		if p.at < len(p.b) && (p.b[p.at] == '+' || p.b[p.at] == '-') {
			p.at++
		}
		if n := p.digits(); n == 0 || n > 3 {
			return text{}, p.fail("a number with an exponent of %d digits, 1 to 3 are allowed", n)
		}
	}
	return text{int32(start), int32(p.at)}, nil
}

func (p *parser) digits() (n int) {
	for p.at < len(p.b) && p.b[p.at] >= '0' && p.b[p.at] <= '9' {
		p.at++
		n++
	}
	return n
}
