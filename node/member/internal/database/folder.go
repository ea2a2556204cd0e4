package database

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/cockroachdb/errors/oserror"
	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Folders within the data folder.
const (
	Name         = "store"
	RepairedName = "store.repaired" // a complete replacement that fsck has yet to rename
)

// firstMarker is the file with which Pebble marks a store's first manifest. Pebble syncs the folder only after writing
// both the manifest and the marker, so after a power cut either file may exist without the other.
const firstMarker = "marker.manifest.000001.MANIFEST-000001"

// Exists reports whether a data folder has a store. It returns an error if the store or its manifest marker has been
// lost, because Pebble would then create a new store and delete the remaining tables. An interrupted first start is no
// error.
func Exists(fs vfs.FS, dir string) (bool, error) {
	store := fs.PathJoin(dir, Name)
	names, err := fs.List(store)
	if err != nil && !oserror.IsNotExist(err) {
		return false, err
	}
	marked := slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(name, "marker.manifest.") })
	for _, name := range names {
		if name == "LOCK" || name == "MANIFEST-000001" || name == firstMarker {
			continue
		}
		if !marked {
			return false, fmt.Errorf("the store is damaged: the file marker.manifest.* is missing from %s", store)
		}
		return true, nil
	}
	for _, name := range []string{RepairedName, markerName} {
		if _, err := fs.Stat(fs.PathJoin(dir, name)); err == nil {
			return false, fmt.Errorf("the store is missing from %s, although %s exists", dir, name)
		}
	}
	return false, nil
}

// markerName is an empty file that reveals a copied or restored folder. The store records the file's inode and ctime,
// and no file copy preserves both. A disk image or a snapshot of a virtual machine does preserve them, so the operator
// must declare such a restore with --from-backup.
const markerName = "place"

// FileIdentity distinguishes a file from its copies.
type FileIdentity struct {
	Inode   uint64 `cbor:"1,keyasint"`
	Changed int64  `cbor:"2,keyasint"` // ctime, ns
}

// CopyReason explains why the folder appears to be a copy. It returns "" if there is no sign of that.
func CopyReason(db kv.DB, fs vfs.FS, dir string) string {
	stored, err := kv.Get(db, KeyFolder)
	if err != nil {
		return err.Error()
	}
	if stored == nil {
		return ""
	}
	current, ok, err := markerIdentity(fs, dir)
	switch {
	case err != nil || !ok:
		return "the file " + markerName +
			" is missing from the data folder: the store was copied or restored without it"
	case !bytes.Equal(stored, treaty.Encode(current)):
		return "this data folder was copied or restored, or its owner or mode was set (chown, chmod): " +
			"the metadata of its files has changed"
	}
	return ""
}

// MarkFolder creates the file that reveals copies of the folder (markerName) if necessary, and stores its inode and
// ctime.
func MarkFolder(db kv.DB, fs vfs.FS, dir string) error {
	current, ok, err := markerIdentity(fs, dir)
	if err != nil {
		f, err := fs.Create(fs.PathJoin(dir, markerName), "truceline")
		if err != nil {
			return fmt.Errorf("mark the data folder: %w", err)
		}
		if info, err := fs.Stat(dir); err == nil {
			inheritOwner(f.Fd(), info.Sys())
		}
		folder, err := fs.OpenDir(dir)
		if err == nil {
			err = errors.Join(folder.Sync(), folder.Close())
		}
		err = errors.Join(err, f.Close())
		if err != nil {
			return fmt.Errorf("mark the data folder: %w", err)
		}
		current, ok, err = markerIdentity(fs, dir)
		if err != nil {
			return fmt.Errorf("mark the data folder: %w", err)
		}
	}
	if !ok {
		return nil
	}
	stored, err := kv.Get(db, KeyFolder)
	if err != nil || bytes.Equal(stored, treaty.Encode(current)) {
		return err
	}
	return db.Set(KeyFolder, treaty.Encode(current), kv.Sync)
}

// markerIdentity returns the marker file's identity. ok is false if the file system provides none.
func markerIdentity(fs vfs.FS, dir string) (p FileIdentity, ok bool, err error) {
	info, err := fs.Stat(fs.PathJoin(dir, markerName))
	if err != nil {
		return p, false, err
	}
	p, ok = identityOf(info.Sys())
	return p, ok, nil
}
