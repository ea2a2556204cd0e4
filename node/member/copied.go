package member

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// A folder that was copied or restored is told from the one it was copied from by one file in it, "place": its inode
// and the time of its last change of inode are in the store, and no copy keeps both. A restore below the file system (a
// disk image, a snapshot of a virtual machine) keeps them; then only the operator knows (run --from-backup).

const markerName = "place"

// fileIdentity tells a file from every copy of it.
type fileIdentity struct {
	Inode   uint64 `cbor:"1,keyasint"`
	Changed int64  `cbor:"2,keyasint"` // ctime, ns
}

// folderWasCopied says why this folder is not the one the store was written in; "" when it is, or nothing can be told.
func (n *Member) folderWasCopied() string {
	have, err := kv.Get(n.db, keyFolder)
	if err != nil || have == nil {
		return ""
	}
	now, ok, err := n.folderIdentity()
	switch {
	case err != nil || !ok:
		return "the file " + markerName +
			" is missing from the data folder: the store was copied or restored without it"
	case !bytes.Equal(have, treaty.Encode(now)):
		return "this data folder was copied or restored, or its owner or mode was set (chown, chmod): " +
			"the metadata of its files has changed"
	}
	return ""
}

// markFolder makes the file and writes its identity down.
func (n *Member) markFolder() error {
	now, ok, err := n.folderIdentity()
	if err != nil {
		f, err := n.cfg.FS.Create(n.cfg.FS.PathJoin(n.cfg.Dir, markerName), "truceline")
		if err != nil {
			return fmt.Errorf("mark the data folder: %w", err)
		}
		dir, err := n.cfg.FS.OpenDir(n.cfg.Dir)
		if err == nil {
			err = errors.Join(dir.Sync(), dir.Close())
		}
		if err = errors.Join(err, f.Close()); err != nil {
			return fmt.Errorf("mark the data folder: %w", err)
		}
		if now, ok, err = n.folderIdentity(); err != nil {
			return fmt.Errorf("mark the data folder: %w", err)
		}
	}
	if !ok {
		return nil
	}
	have, err := kv.Get(n.db, keyFolder)
	if err != nil || bytes.Equal(have, treaty.Encode(now)) {
		return err
	}
	return n.db.Set(keyFolder, treaty.Encode(now), pebble.Sync)
}

// folderIdentity is that of the file as it is now; ok is false on a file system that does not say.
func (n *Member) folderIdentity() (p fileIdentity, ok bool, err error) {
	info, err := n.cfg.FS.Stat(n.cfg.FS.PathJoin(n.cfg.Dir, markerName))
	if err != nil {
		return p, false, err
	}
	p, ok = placeOf(info.Sys())
	return p, ok, nil
}
