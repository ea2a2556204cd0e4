// Package strictjson refuses JSON that encoding/json would misread: duplicate fields in any letter case, invalid UTF-8,
// and excessive nesting. The caller decides about unknown fields.
package strictjson

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"
)

// maxDepth bounds nesting. Real input needs up to eight levels, for GeoJSON inside an expanded SensorThings entity.
const maxDepth = 16

// level is a JSON object or array that has not been closed yet.
type level struct {
	names map[string]bool // the object's field names so far; nil for an array
	value bool            // whether the next token is the value of an object's field
}

// Split validates a sequence of JSON values that are separated only by white space, and returns the bytes of each. It
// returns an error if there is no value, or if there are more values than the given limit.
func Split(b []byte, most int) (values [][]byte, err error) {
	if !utf8.Valid(b) {
		return nil, errors.New("not UTF-8")
	}
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	var open []level
	begin := 0
	for {
		token, err := d.Token()
		switch {
		case errors.Is(err, io.EOF) && len(open) == 0 && len(values) > 0:
			return values, nil
		case errors.Is(err, io.EOF):
			return nil, errors.New("the JSON ends too early")
		case err != nil:
			return nil, err
		}
		if n := len(open); n > 0 && open[n-1].names != nil && !open[n-1].value {
			if name, is := token.(string); is {
				// Fold case as encoding/json does, for which the Kelvin sign equals k, and a long s equals s.
				folded := strings.ToLower(strings.ToUpper(name))
				if open[n-1].names[folded] {
					return nil, fmt.Errorf("field %.40q comes twice", name)
				}
				open[n-1].names[folded], open[n-1].value = true, true
				continue
			}
		}
		switch token {
		case json.Delim('{'):
			open = append(open, level{names: map[string]bool{}})
		case json.Delim('['):
			open = append(open, level{})
		case json.Delim('}'), json.Delim(']'):
			open = open[:len(open)-1]
		}
		if len(open) > maxDepth {
			return nil, fmt.Errorf("nested deeper than %d", maxDepth)
		}
		if token != json.Delim('{') && token != json.Delim('[') && len(open) > 0 {
			open[len(open)-1].value = false
		}
		if len(open) > 0 {
			continue
		}
		if len(values) == most {
			return nil, fmt.Errorf("more than %d values in one message", most)
		}
		end := int(d.InputOffset())
		values = append(values, bytes.TrimSpace(b[begin:end]))
		begin = end
	}
}

// Unmarshal validates a single JSON value, and decodes it into v. It ignores unknown fields.
func Unmarshal(b []byte, v any) error {
	if _, err := Split(b, 1); err != nil {
		return err
	}
	return json.Unmarshal(b, v)
}
