package cot

import (
	"errors"
	"io"
	"strings"
	"testing"

	"truceline/treaty"
)

// wide encodes ASCII text as little-endian UTF-16.
func wide(s string) string { return strings.Join(strings.Split(s, ""), "\x00") + "\x00" }

// Would catch the rejection of datagrams in the encodings that .NET clients and Windows write.
func TestParseMarked(t *testing.T) {
	e := Event{UID: "A-1", Type: "a-h-A", How: "m-g", Time: 1.7e18, Start: 1.7e18, Stale: 1.8e18, Point: Point{}}
	x := string(AppendXML(nil, &e))
	for _, b := range []string{x, "\xef\xbb\xbf" + x, "\xff\xfe" + wide(`<?xml version="1.0" encoding="utf-16"?>`+x)} {
		if got, err := Parse([]byte(b)); err != nil || got.UID != "A-1" {
			t.Errorf("%q: %+v, %v", b[:20], got, err)
		}
	}
}

// Would catch events of a file that are merged or lost, and a truncated file that is accepted as complete.
func TestCut(t *testing.T) {
	e := Event{UID: "A-1", Type: "a-h-A", How: "m-g", Time: 1.7e18, Start: 1.7e18, Stale: 1.8e18, Point: Point{}}
	x := string(AppendXML(nil, &e))
	ping := string(AppendXML(nil, controlEvent("t-x-c-t", "")))
	for name, c := range map[string]struct {
		file string
		want int
		torn bool
	}{
		"nothing":      {"", 0, false},
		"XML":          {x + "\n" + ping + "\n" + x + "\n", 2, false},
		"marks":        {"\xef\xbb\xbf" + x + "\r\n\xef\xbb\xbf" + x, 2, false},
		"UTF-16":       {"\xff\xfe" + wide(x+x), 2, false},
		"protobuf":     {string(AppendFrame(AppendFrame(nil, &e), &e)), 2, false},
		"one datagram": {string(AppendDatagram(nil, &e)), 1, false},
		"cut off":      {x + x[:len(x)-3], 1, true},
	} {
		cut, n := Cut(strings.NewReader(c.file)), 0
		for {
			p, err := cut.Next()
			if err != nil {
				if torn := errors.Is(err, treaty.ErrMalformed); torn != c.torn || torn == errors.Is(err, io.EOF) || n != c.want {
					t.Errorf("%s: %d events, then %v", name, n, err)
				}
				break
			}
			if got, err := Parse(p.Bytes); err != nil || got.UID != "A-1" {
				t.Errorf("%s: %+v, %v", name, got, err)
			}
			if n++; n == c.want && !c.torn && p.Read < int64(len(strings.TrimSpace(c.file))) {
				t.Errorf("%s: %d bytes read of %d", name, p.Read, len(c.file))
			}
		}
	}
}
