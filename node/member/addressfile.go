package member

import (
	"io"
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/vfsfile"
	"truceline/node/peer"
)

// addressesName is the file in the data folder with the peers' signed addresses.
const addressesName = "addresses"

// addressFile stores the peers' signed addresses, so that a restarted node finds peers that have moved.
type addressFile struct {
	fs  vfs.FS
	dir string // the data folder
	log *slog.Logger
}

// load returns the content of the file, or nil if it cannot be opened.
func (a addressFile) load() []byte {
	f, err := a.fs.Open(a.fs.PathJoin(a.dir, addressesName))
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()
	b, _ := io.ReadAll(io.LimitReader(f, peer.MaxReply)) // an error is ignored: the mesh reports truncated content
	return b
}

// save replaces the file. A failure is only logged.
func (a addressFile) save(b []byte) {
	if err := vfsfile.Replace(a.fs, a.dir, a.fs.PathJoin(a.dir, addressesName), b); err != nil {
		a.log.Warn("the addresses of peers cannot be saved; after a restart they are learned again",
			slog.Any("error", err))
	}
}
