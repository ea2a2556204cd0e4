// Package diskreserve keeps disk space for a node, so that it goes on voting when another program fills the disk.
//
// The space is held as small files in the data folder. A write that finds the disk full deletes one of them and is
// repeated. Space is given up only then, and only a little, because the other program may take whatever is free.
package diskreserve

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const (
	folderName = "reserve"
	fileBytes  = 1 << 20
	// refillFiles bounds the writes of one call of Refill, so that they do not delay the store's.
	refillFiles = 4
	// refillAbove is the free space below which the reserve does not grow. It exceeds the space that sensor input leaves
	// free, so that the reserve never pauses that input.
	refillAbove = 128 << 20
)

// A Reserve is a file system whose writes in a data folder draw on reserved space. It is safe for concurrent use.
type Reserve struct {
	vfs.FS
	data  string
	files int
	mu    sync.Mutex // guards the reserve's files
}

// New returns the reserve of a data folder, which Refill lets grow to `size` bytes.
func New(disk vfs.FS, data string, size int) *Reserve {
	return &Reserve{FS: disk, data: filepath.Clean(data), files: size / fileBytes}
}

// In returns the reserve that a node has left in a data folder on the real disk. It never grows.
func In(data string) *Reserve { return New(vfs.Default, data, 0) }

func (r *Reserve) folder() string { return r.PathJoin(r.data, folderName) }

// Refill adds a few files to the reserve if it is incomplete and the disk has room.
func (r *Reserve) Refill(context.Context) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if u, err := r.GetDiskUsage(r.data); err != nil || u.AvailBytes < refillAbove {
		return nil // not every file system reports its usage
	}
	if err := r.FS.MkdirAll(r.folder(), 0o700); err != nil {
		return err
	}
	for i, added := 0, 0; i < r.files && added < refillFiles; i++ {
		name := r.PathJoin(r.folder(), strconv.Itoa(i))
		if info, err := r.Stat(name); err == nil && info.Size() == fileBytes {
			continue
		}
		f, err := r.FS.Create(name, vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		content := make([]byte, fileBytes)
		_, _ = rand.Read(content) // never fails; a file system that compresses would store no zeros
		_, err = f.Write(content)
		if err := errors.Join(err, f.Close()); err != nil {
			return err
		}
		added++
	}
	return nil
}

// release deletes one file of the reserve, and reports whether there was one.
func (r *Reserve) release() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	names, _ := r.List(r.folder()) // an unreadable reserve is empty
	return len(names) > 0 && r.Remove(r.PathJoin(r.folder(), names[0])) == nil
}

// Discard deletes the reserve, when its accord has ended.
func (r *Reserve) Discard() error { return r.RemoveAll(r.folder()) }

// Retry calls `write`, and repeats it with more of the reserve for as long as it finds the disk full.
func (r *Reserve) Retry(write func() error) error {
	for {
		err := write()
		if !errors.Is(err, syscall.ENOSPC) && !errors.Is(err, syscall.EDQUOT) || !r.release() {
			return err
		}
	}
}

// covers reports whether a file is in the data folder. Others may be on another disk, where the reserve cannot help.
func (r *Reserve) covers(name string) bool {
	return strings.HasPrefix(filepath.Clean(name), r.data+string(filepath.Separator))
}

func (r *Reserve) retryFor(name string, write func() error) error {
	if !r.covers(name) {
		return write()
	}
	return r.Retry(write)
}

func (r *Reserve) open(name string, open func() (vfs.File, error)) (f vfs.File, err error) {
	err = r.retryFor(name, func() error {
		f, err = open()
		return err
	})
	if err != nil || !r.covers(name) {
		return f, err
	}
	return file{f, r}, nil
}

// Create implements vfs.FS.
func (r *Reserve) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return r.open(name, func() (vfs.File, error) { return r.FS.Create(name, c) })
}

// OpenReadWrite implements vfs.FS.
func (r *Reserve) OpenReadWrite(name string, c vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	return r.open(name, func() (vfs.File, error) { return r.FS.OpenReadWrite(name, c, opts...) })
}

// ReuseForWrite implements vfs.FS.
func (r *Reserve) ReuseForWrite(old, name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return r.open(name, func() (vfs.File, error) { return r.FS.ReuseForWrite(old, name, c) })
}

// Rename implements vfs.FS.
func (r *Reserve) Rename(old, name string) error {
	return r.retryFor(name, func() error { return r.FS.Rename(old, name) })
}

// MkdirAll implements vfs.FS.
func (r *Reserve) MkdirAll(dir string, perm fs.FileMode) error {
	return r.retryFor(dir, func() error { return r.FS.MkdirAll(dir, perm) })
}

// file continues a write where the disk was full. It never repeats a sync, whose failure may have lost data.
type file struct {
	vfs.File
	reserve *Reserve
}

func (f file) Write(p []byte) (n int, err error) {
	err = f.reserve.Retry(func() error {
		more, err := f.File.Write(p[n:])
		n += more
		return err
	})
	return n, err
}

func (f file) WriteAt(p []byte, offset int64) (n int, err error) {
	err = f.reserve.Retry(func() error {
		more, err := f.File.WriteAt(p[n:], offset+int64(n))
		n += more
		return err
	})
	return n, err
}

// Preallocate ignores the hint while space is short, because it asks for far more than the next writes need.
func (f file) Preallocate(offset, length int64) error {
	if u, err := f.reserve.GetDiskUsage(f.reserve.data); err == nil && u.AvailBytes < refillAbove {
		return nil
	}
	return f.File.Preallocate(offset, length)
}
