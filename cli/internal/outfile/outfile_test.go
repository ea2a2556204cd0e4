package outfile_test

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"truceline/cli/internal/outfile"
	"truceline/internal/durable"
)

func read(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Would catch output that replaces a symbolic link instead of the link's target.
func TestLinks(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.Mkdir("d", 0o700))
	must(t, os.WriteFile("d/target", []byte("old"), 0o600))
	must(t, os.Symlink("target", "d/one"))
	must(t, os.Symlink("d/one", "two"))
	must(t, os.Symlink("d/new", "dangling"))
	for link, file := range map[string]string{"two": "d/target", "dangling": "d/new"} {
		must(t, outfile.Write(t.Context(), link, []byte("new"), 0o644))
		if i, err := os.Lstat(link); err != nil || i.Mode()&fs.ModeSymlink == 0 {
			t.Errorf("%s is not a link any more: %v, %v", link, i, err)
		}
		if got := read(t, file); got != "new" {
			t.Errorf("%s holds %q", file, got)
		}
	}
	if i, err := os.Stat("d/target"); err != nil || i.Mode().Perm() != 0o600 {
		t.Errorf("a private file has become %v, %v", i.Mode(), err)
	}
	if err := outfile.Create(t.Context(), "two", []byte("other"), 0o644); !errors.Is(err, durable.ErrExists) {
		t.Errorf("a document behind a link was replaced: %v", err)
	}
	must(t, os.Symlink("b", "a"))
	must(t, os.Symlink("a", "b"))
	for name, want := range map[string]string{
		"a": "circle", "d": "folder", "": "no name",
		"nowhere/x": "no such file",
	} {
		if err := outfile.Write(t.Context(), name, nil, 0o644); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", name, err, want)
		}
	}
}

// Would catch a pipe that is replaced by a regular file, bytes that do not reach its reader, and a write that blocks
// forever.
func TestPipe(t *testing.T) {
	pipe := filepath.Join(t.TempDir(), "pipe")
	must(t, syscall.Mkfifo(pipe, 0o600))
	for _, write := range []func(context.Context, string, []byte, fs.FileMode) error{outfile.Write, outfile.Create} {
		got := make(chan string, 1)
		go func() {
			b, err := os.ReadFile(pipe)
			got <- string(b) + errText(err)
		}()
		must(t, write(t.Context(), pipe, []byte("all of it"), 0o644))
		if s := <-got; s != "all of it" {
			t.Errorf("%q came through", s)
		}
	}
	if b, err := outfile.Read(pipe, 10); b != nil || err != nil {
		t.Errorf("read %q, %v", b, err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := outfile.Write(ctx, pipe, []byte("x"), 0o644); !errors.Is(err, context.Canceled) {
		t.Errorf("nobody reads: %v", err)
	}
	if i, err := os.Lstat(pipe); err != nil || i.Mode()&fs.ModeNamedPipe == 0 {
		t.Errorf("the pipe is %v, %v", i, err)
	}
	f, err := os.Open(pipe) // lets the goroutine of the last write end
	must(t, err)
	must(t, f.Close())
}

func errText(err error) string {
	if err != nil {
		return err.Error()
	}
	return ""
}

// Would catch a write to /dev/fd/N that replaces the file, instead of writing to the open descriptor.
func TestOpenFile(t *testing.T) {
	name := filepath.Join(t.TempDir(), "log")
	must(t, os.WriteFile(name, []byte("begin "), 0o600))
	f, err := os.Open(name)
	must(t, err)
	defer f.Close()
	fd := filepath.Join("/proc/self/fd", strconv.Itoa(int(f.Fd())))
	if _, err := os.Lstat(fd); err != nil {
		t.Skip("there is no /proc here")
	}
	must(t, outfile.Write(t.Context(), fd, []byte("end"), 0o644))
	now, err := os.Stat(name)
	must(t, err)
	if before, err := f.Stat(); err != nil || !os.SameFile(before, now) {
		t.Error("another file has its name")
	}
	if got := read(t, name); got != "begin end" {
		t.Errorf("it holds %q", got)
	}
}
