package access

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"truceline/internal/durable"
)

// Open reads the store in a node's folder. It creates no file. A caller that will write to the store must hold the
// folder's lock.
func Open(nodeDir string) (*Store, error) {
	dir := filepath.Join(nodeDir, Folder)
	officers, err := openOfficers(dir)
	if err != nil {
		return nil, err
	}
	return &Store{
		Officers: officers, Audit: &Log{dir: dir, refusals: map[refusalKey]*refusals{}}, Sessions: &Sessions{dir: dir},
	}, nil
}

// ensureDir creates the store's folder durably.
func ensureDir(dir string) error {
	switch err := os.Mkdir(dir, 0o700); {
	case errors.Is(err, fs.ErrExist):
		return nil
	case err != nil:
		return err
	}
	return durable.SyncDir(filepath.Dir(dir))
}
