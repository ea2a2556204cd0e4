package ledger

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"

	"filippo.io/torchwood"
	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/vfsfile"
	"truceline/treaty"
)

// Archive is a folder of gzip-compressed entry bundles, with the paths of c2sp.org/tlog-tiles plus ".gz". Each accord
// has a subfolder. The ledger verifies every bundle that it reads, so the folder need not be trusted.
type Archive struct {
	fs     vfs.FS
	root   string
	accord string

	guard       atomic.Pointer[func() error]
	failedReads chan uint64
	copiedTo    uint64 // the size up to which Ledger.RepairCheckpoint has copied entries
}

const checkpointName = "checkpoint"

// NewArchive returns an accord's archive in the folder root, or nil if root is empty. It does not access the disk.
func NewArchive(fs vfs.FS, root string, accord treaty.Hash) *Archive {
	if root == "" {
		return nil
	}
	return &Archive{fs: fs, root: root, accord: accord.String(), failedReads: make(chan uint64, 16)}
}

// Dir returns the accord's subfolder.
func (a *Archive) Dir() string { return a.fs.PathJoin(a.root, a.accord) }

// Root returns the folder that the archives of all accords share.
func (a *Archive) Root() string { return a.root }

// Guard sets an additional check that [Archive.Mounted] runs. Every write to the archive must pass that check.
func (a *Archive) Guard(check func() error) { a.guard.Store(&check) }

// Mounted returns an error unless the root folder exists and passes the check set by Guard. The folder is never
// created, because the files would then land on the wrong disk while the right one is not mounted.
func (a *Archive) Mounted() error {
	_, err := a.fs.Stat(a.root)
	if check := a.guard.Load(); err == nil && check != nil {
		return (*check)()
	}
	return err
}

// Has reports whether the folder has a file for the given entry.
func (a *Archive) Has(index uint64) bool {
	_, err := a.fs.Stat(a.fs.PathJoin(a.Dir(), bundlePath(index/tileWidth)))
	return err == nil
}

func bundlePath(tile uint64) string {
	return torchwood.TilePath(tlog.Tile{H: tileHeight, L: -1, N: int64(tile), W: tileWidth}) + ".gz"
}

func encodeBundle(entries [][]byte) (bundle []byte, err error) {
	for _, e := range entries {
		if bundle, err = torchwood.AppendTileEntry(bundle, e); err != nil {
			return nil, err
		}
	}
	return bundle, nil
}

// put stores a tile's entries durably, and reads them back.
func (a *Archive) put(tile uint64, entries [][]byte) error {
	bundle, err := encodeBundle(entries)
	if err != nil {
		return err
	}
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err = w.Write(bundle)
	if err := errors.Join(err, w.Close()); err != nil {
		return err
	}
	if err := a.writeFile(bundlePath(tile), compressed.Bytes()); err != nil {
		return err
	}
	stored, err := a.get(tile)
	if err == nil && !slices.EqualFunc(stored, entries, bytes.Equal) {
		err = fmt.Errorf("%s differs from the bytes written", bundlePath(tile))
	}
	return err
}

// writeFile replaces a file atomically, and syncs it and all folders up to the root.
func (a *Archive) writeFile(path string, content []byte) error {
	if err := a.Mounted(); err != nil {
		return err
	}
	name := a.fs.PathJoin(a.Dir(), path)
	dir := a.fs.PathDir(name)
	if err := a.fs.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if err := vfsfile.Replace(a.fs, dir, name, content); err != nil {
		return err
	}
	for range strings.Count(path, "/") + 1 {
		dir = a.fs.PathDir(dir)
		if err := vfsfile.SyncDir(a.fs, dir); err != nil {
			return err
		}
	}
	return nil
}

// Entries returns the entries [from, to) without verifying them. It stops at the first unreadable file. The receiver
// may be nil.
func (a *Archive) Entries(from, to uint64) (entries [][]byte) {
	for from < to {
		tile, err := a.get(from / tileWidth)
		if err != nil {
			break
		}
		n := min(to-from, tileWidth-from%tileWidth)
		entries, from = append(entries, tile[from%tileWidth:][:n]...), from+n
	}
	return entries
}

// verified returns a tile's entries and Merkle tree if they match the given root. The receiver may be nil. Errors:
// ErrArchived.
func (a *Archive) verified(tile uint64, root tlog.Hash) ([][]byte, *tileTree, error) {
	entries, err := a.get(tile)
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %s: %w", ErrArchived, bundlePath(tile), err)
	}
	t := newTileTree(entries)
	if t[1] != root {
		return nil, nil, fmt.Errorf("%w: %s does not match the ledger", ErrArchived, bundlePath(tile))
	}
	return entries, t, nil
}

// get returns a tile's entries without verifying them. The receiver may be nil.
func (a *Archive) get(tile uint64) ([][]byte, error) {
	if a == nil {
		return nil, errors.New("no archive is configured")
	}
	f, err := a.fs.Open(a.fs.PathJoin(a.Dir(), bundlePath(tile)))
	if err != nil {
		return nil, err
	}
	defer f.Close() // read only
	r, err := gzip.NewReader(f)
	if err != nil {
		return nil, err
	}
	bundle, err := io.ReadAll(io.LimitReader(r, tileWidth*(2+treaty.MaxRecord)))
	if err != nil {
		return nil, err
	}
	entries := make([][]byte, tileWidth)
	for i := range entries {
		if entries[i], bundle, err = torchwood.ReadTileEntry(bundle); err != nil {
			return nil, err
		}
	}
	return entries, nil
}
