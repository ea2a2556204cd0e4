package node

import (
	"errors"
	"io"
	"io/fs"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/vfsfile"
)

const positionsName = "positions.json"

// positionFile implements sensorio.PositionStore with a file. The file is in the folder "sources", which backups
// include and the next accord inherits.
type positionFile struct {
	fs   vfs.FS
	data string
}

func (p positionFile) Load() ([]byte, error) {
	f, err := p.fs.Open(p.fs.PathJoin(p.data, "sources", positionsName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	b, err := io.ReadAll(f)
	return b, errors.Join(err, f.Close())
}

func (p positionFile) Save(b []byte) error {
	dir := p.fs.PathJoin(p.data, "sources")
	return vfsfile.Replace(p.fs, dir, p.fs.PathJoin(dir, positionsName), b)
}
