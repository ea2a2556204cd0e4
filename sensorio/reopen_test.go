package sensorio

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// A node that restarts within its process reuses its sources. Would catch a file that is abandoned because it was
// closed half way, and one that is read again after its end.
func TestStreamOpensAgain(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lines")
	if err := os.WriteFile(path, []byte("1\n2\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s := NewStream(StreamConfig{
		Open: func(context.Context) (io.ReadCloser, error) { return os.Open(path) }, Cut: CutNDJSON, Peer: path,
	})
	read := func(want string) {
		t.Helper()
		if r, _, err := s.Read(t.Context()); err != nil || string(r.Bytes) != want {
			t.Fatalf("%q, %v, want %q", r.Bytes, err, want)
		}
	}
	for range 2 {
		if err := s.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		read("1")
		if err := s.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if err := s.Connect(t.Context()); err != nil {
		t.Fatal(err)
	}
	read("1")
	read("2")
	if _, _, err := s.Read(t.Context()); !errors.Is(err, ErrEnd) {
		t.Fatal(err)
	}
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := s.Connect(t.Context()); !errors.Is(err, ErrEnd) {
		t.Errorf("a file that was read to its end is read again: %v", err)
	}
}
