package database

import (
	"errors"
	"io"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// watchedFS makes a failed read of a table as fatal as a failed write. The reader gets the error, and may mistake it
// for a missing key. From then on no write completes, so nothing that follows from the mistake is stored or signed.
type watchedFS struct {
	vfs.FS
	failure *Failure
}

func (w watchedFS) Open(name string, opts ...vfs.OpenOption) (vfs.File, error) {
	f, err := w.FS.Open(name, opts...)
	if !strings.HasSuffix(name, ".sst") && !strings.HasSuffix(name, ".blob") {
		return f, err
	}
	if err != nil {
		w.failure.Note(err)
	}
	return w.watch(f, err)
}

func (w watchedFS) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return w.watch(w.FS.Create(name, c))
}

func (w watchedFS) ReuseForWrite(old, name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return w.watch(w.FS.ReuseForWrite(old, name, c))
}

func (w watchedFS) watch(f vfs.File, err error) (vfs.File, error) {
	if err != nil {
		return nil, err
	}
	return watchedFile{f, w.failure}, nil
}

type watchedFile struct {
	vfs.File
	failure *Failure
}

func (f watchedFile) ReadAt(p []byte, offset int64) (int, error) {
	n, err := f.File.ReadAt(p, offset)
	if err != nil && (n < len(p) || !errors.Is(err, io.EOF)) {
		f.failure.Note(err)
	}
	return n, err
}

func (f watchedFile) Write(p []byte) (int, error) {
	f.failure.blockIfFailed()
	return f.File.Write(p)
}
