package sensorio

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"truceline/sensorio/textio"
)

// pieces returns all messages of c, each with its line number.
func pieces(t *testing.T, c Splitter) (out []string) {
	t.Helper()
	for {
		p, err := c.Next()
		if errors.Is(err, io.EOF) {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, fmt.Sprintf("%d %s", p.Line, p.Bytes))
	}
}

// Would catch a first line that is lost because of a byte-order mark, and line endings that are not recognised.
func TestSavedLines(t *testing.T) {
	want := []string{"1 {1}", "2 {2}"}
	for _, text := range []string{
		"\xef\xbb\xbf{1}\n{2}\n", "{1}\r{2}\r",
		"\xff\xfe{\x001\x00}\x00\r\x00\n\x00{\x002\x00}\x00",
	} {
		if got := pieces(t, NewLineSplitter(strings.NewReader(text), LineSplitter{Limit: 10})); !slices.Equal(got, want) {
			t.Errorf("%q: %q, want %q", text, got, want)
		}
	}
}

// Would catch a message that is not a table by itself.
func TestTableSplitter(t *testing.T) {
	header := func(cells []string) (int, error) {
		if len(cells) != 2 {
			return 0, errors.New("want two columns")
		}
		return 2, nil
	}
	got := pieces(t, NewTableSplitter(strings.NewReader("Week 3\r\na;b\r\n1;2\r\n\r\n3;4"),
		textio.Table{Limit: 10, Header: header}))
	if want := []string{"3 a;b\n1;2", "5 a;b\n3;4"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
