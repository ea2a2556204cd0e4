package sensor

import (
	"errors"
	"io"
	"strings"
	"testing"

	"truceline/sensorio"
)

// Would catch a capture whose datagrams are not reassembled as on a node, or whose reading never ends.
func TestJoinedCapture(t *testing.T) {
	before := ""
	next, err := reassemble(sensorio.NewLineSplitter(strings.NewReader("a\nb\nc\n"), sensorio.LineSplitter{Limit: 10}),
		func(s sensorio.Source) (sensorio.Source, error) {
			return sensorio.Rewrite(s, func(b []byte) []byte { before += string(b); return []byte(before) }), nil
		})
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []string{"a", "ab", "abc"} {
		if p, err := next(); err != nil || string(p.Bytes) != want || p.Line != i+1 {
			t.Errorf("%+v, %v, want %q in line %d", p, err, want, i+1)
		}
	}
	if _, err := next(); !errors.Is(err, io.EOF) {
		t.Errorf("at the end: %v", err)
	}
	if _, err := reassemble(nil, func(sensorio.Source) (sensorio.Source, error) {
		return nil, io.ErrNoProgress
	}); !errors.Is(err, io.ErrNoProgress) {
		t.Error(err)
	}
}
