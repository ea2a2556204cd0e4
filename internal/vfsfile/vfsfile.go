// Package vfsfile writes small files atomically through Pebble's file system, so that tests can cut the power at every
// write.
package vfsfile

import (
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// Replace atomically and durably replaces the file at the path `name`, which must lie in the folder `dir`. After a
// crash, the file has either the old bytes or the new.
func Replace(fs vfs.FS, dir, name string, b []byte) error {
	tmp := name + ".tmp"
	f, err := fs.Create(tmp, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = f.Write(append([]byte(nil), b...))
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := fs.Rename(tmp, name); err != nil {
		return err
	}
	return SyncDir(fs, dir)
}

// SyncDir makes the names in a folder durable. A new folder survives a power cut only once its parent is synced.
func SyncDir(fs vfs.FS, dir string) error {
	d, err := fs.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}
