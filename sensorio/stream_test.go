package sensorio

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"truceline/sensorio/ndjson"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// Would catch a long or last line that is lost, a table's row without its header, and a text with a newline torn in
// two.
func TestStream(t *testing.T) {
	read := func(settings LineSplitter, text string) (out []string) {
		settings.Limit = ndjson.MaxLine
		s := NewStream(StreamConfig{
			Open: func(context.Context) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil },
			Cut:  func(r io.Reader) Splitter { return NewLineSplitter(r, settings) },
		})
		if err := s.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		defer s.Close()
		for {
			r, _, err := s.Read(t.Context())
			if errors.Is(err, ErrEnd) {
				return out
			}
			if err != nil {
				t.Fatal(err)
			}
			out = append(out, string(r.Bytes))
		}
	}
	if got := read(LineSplitter{}, "a\r\n\n  \nb"); !slices.Equal(got, []string{"a", "b"}) {
		t.Errorf("%q", got)
	}
	got := read(LineSplitter{}, strings.Repeat("x", 10*ndjson.MaxLine)+"\nb\n")
	if len(got) != 2 || len(got[0]) != ndjson.MaxLine+1 || got[1] != "b" {
		t.Errorf("%d lines, the first of %d bytes", len(got), len(got[0]))
	}
}

// Would catch a file that ends as if it had been empty, because it is of another format or cannot be read.
func TestFileWithoutMessages(t *testing.T) {
	for _, c := range []struct {
		text, want string
		cut        func(io.Reader) Splitter
	}{
		{"", "end of the source", CutNDJSON},
		{"x\n", "end of the source", CutNDJSON},
		{" \n", "end of the source: FILE: nothing was found in it, and it is not empty", CutNDJSON},
		{strings.Repeat("x", rawlog.MaxRaw+1), "end of the source: read FILE: too large", func(r io.Reader) Splitter {
			return NewWholeSplitter(r)
		}},
	} {
		path := filepath.Join(t.TempDir(), "f")
		if err := os.WriteFile(path, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		s := NewStream(StreamConfig{Open: func(context.Context) (io.ReadCloser, error) {
			return os.Open(path)
		}, Cut: c.cut, Peer: path})
		if err := s.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		r, _, err := s.Read(t.Context())
		if err == nil {
			if unread := r.MediaType == MediaUnread; unread != (len(c.text) > rawlog.MaxRaw) || unread && !strings.HasPrefix(string(r.Bytes), path+": too large") {
				t.Errorf("%.9q: %+v", c.text, r)
			}
			_, _, err = s.Read(t.Context())
		}
		if got := strings.ReplaceAll(fmt.Sprint(err), path, "FILE"); !errors.Is(err, ErrEnd) || !strings.HasPrefix(got, c.want) || c.want == ErrEnd.Error() && got != c.want {
			t.Errorf("%.9q: %s, want %s", c.text, got, c.want)
		}
		if err := errors.Join(s.Connect(t.Context()), s.Close()); !errors.Is(err, ErrEnd) {
			t.Errorf("%.9q: it is read again: %v", c.text, err)
		}
	}
}

// Would catch a line number or a byte count that points elsewhere.
func TestSplitterPlaces(t *testing.T) {
	const text = "h\n\n1,a\r\n2\n"
	c := NewLineSplitter(strings.NewReader(text), LineSplitter{Limit: 100})
	var got []string
	for {
		p, err := c.Next()
		if err != nil {
			break
		}
		got = append(got, fmt.Sprint(p.Line, " ", p.Read))
	}
	if want := []string{"1 2", "3 8", "4 10"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// Would catch a file of any size that is read into memory.
func TestWholeSplitter(t *testing.T) {
	for _, n := range []int{0, 1, rawlog.MaxRaw, rawlog.MaxRaw + 1, 4 * rawlog.MaxRaw} {
		r := bytes.NewReader(make([]byte, n))
		c := NewWholeSplitter(r)
		p, err := c.Next()
		switch {
		case n == 0 && err != io.EOF, n > rawlog.MaxRaw && !errors.Is(err, treaty.ErrTooLarge),
			n > 0 && n <= rawlog.MaxRaw && (err != nil || len(p.Bytes) != n):
			t.Errorf("%d bytes: %d, %v", n, len(p.Bytes), err)
		}
		if read := n - r.Len(); read > rawlog.MaxRaw+1 {
			t.Errorf("%d bytes were read", read)
		}
		if _, err := c.Next(); err != io.EOF {
			t.Errorf("a second message, %v", err)
		}
	}
}
