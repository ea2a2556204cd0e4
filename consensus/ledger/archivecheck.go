package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strconv"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// File n of an archive holds the entries [n*FileEntries, (n+1)*FileEntries), and is in folder n/FolderFiles.
const (
	FileEntries = tileWidth
	FolderFiles = 1000
)

// FailedReads delivers the numbers of files that the ledger could not read or verify. A slow receiver misses some.
func (a *Archive) FailedReads() <-chan uint64 { return a.failedReads }

// reportFailedRead sends an archive file's number to the channel [Archive.FailedReads], without blocking. It may be
// called on a nil Archive.
func (a *Archive) reportFailedRead(file uint64) {
	if a == nil {
		return
	}
	select {
	case a.failedReads <- file:
	default:
	}
}

// Path returns the path of a file.
func (a *Archive) Path(file uint64) string { return a.fs.PathJoin(a.Dir(), bundlePath(file)) }

// List reports which files of a folder exist.
func (a *Archive) List(folder uint64) (present [FolderFiles]bool, err error) {
	names, err := a.fs.List(a.fs.PathDir(a.Path(folder * FolderFiles)))
	if errors.Is(err, fs.ErrNotExist) {
		return present, nil
	}
	for _, name := range names {
		number, compressed := strings.CutSuffix(name, ".gz")
		if i, err := strconv.ParseUint(number, 10, 16); err == nil && compressed && len(number) == 3 {
			present[i] = true
		}
	}
	return present, err
}

// CheckFile verifies an archive file below PrunedSize against the Merkle tree. The error is ErrArchived if the file is
// bad, and also fs.ErrNotExist if it is absent.
func (l *Ledger) CheckFile(file uint64) error {
	row, err := l.prunedRow(file)
	if err == nil {
		_, _, err = l.cfg.Archive.verified(file, row.root())
	}
	return err
}

// RepairFile replaces an archive file whose entries are already pruned (they lie below PrunedSize). It first verifies
// the given entries against the Merkle tree. It may run concurrently with Prune. Errors: ErrMismatch.
func (l *Ledger) RepairFile(file uint64, entries [][]byte) error {
	row, err := l.prunedRow(file)
	if err != nil {
		return err
	}
	if len(entries) != tileWidth || newTileTree(entries)[1] != row.root() {
		return fmt.Errorf("%w: the entries for %s", ErrMismatch, bundlePath(file))
	}
	return l.cfg.Archive.put(file, entries)
}

func (l *Ledger) prunedRow(tile uint64) (*prunedTile, error) {
	row, err := l.store.prunedTile(tile)
	if err == nil && row == nil {
		err = fmt.Errorf("%w: pruned tile %d has no hashes", ErrCorrupt, tile)
	}
	return row, err
}

// RepairCheckpoint gives the archive a cosigned checkpoint against which its files can be verified: the last one whose
// size is at most PrunedSize. It reports whether it must be called again to finish. It must not run concurrently with
// itself or with Prune.
//
// A ledger that began with a snapshot or as a copy has no checkpoint that old. In that case RepairCheckpoint uses the
// ledger's first checkpoint, and copies all entries under it to the archive, although they are not pruned yet.
func (l *Ledger) RepairCheckpoint() (more bool, err error) {
	a, pruned := l.cfg.Archive, l.PrunedSize()
	if pruned == 0 || l.Missing().Len() > 0 {
		return false, nil
	}
	size, note, err := l.noteNear(pruned)
	if err != nil || note == nil || bytes.Equal(a.checkpoint(), note) {
		a.copiedTo = 0
		return false, err
	}
	a.copiedTo = max(a.copiedTo, pruned)
	for stop := a.copiedTo + pruneStep; a.copiedTo < size; a.copiedTo += tileWidth {
		if a.copiedTo == stop {
			return true, nil
		}
		if err := l.copyAhead(a.copiedTo, size); err != nil {
			return false, err
		}
	}
	a.copiedTo = 0
	return false, a.writeFile(checkpointName, note)
}

// noteNear returns the last cosigned checkpoint whose size is at most limit, or else the ledger's first cosigned
// checkpoint. note is nil if the ledger has none.
func (l *Ledger) noteNear(limit uint64) (size uint64, note []byte, err error) {
	it, err := l.store.db.NewIter(l.store.key(kindNote), l.store.key(kindNote+1))
	if err != nil {
		return 0, nil, err
	}
	if it.SeekLT(l.store.numberKey(kindNote, limit+1)) || it.First() {
		note = bytes.Clone(it.Value())
		size, err = decodeNumber("size", it.Key()[2:])
	}
	return size, note, errors.Join(err, it.Error(), it.Close())
}

// copyAhead copies a tile (256 entries) to the archive before that tile is pruned. `from` is the index of the tile's
// first entry. If the ledger ends within the tile, copyAhead writes only the entries below index `size`, as an
// uncompressed partial file.
func (l *Ledger) copyAhead(from, size uint64) error {
	to := from + tileWidth
	if to > l.FinalSize() {
		to = size
	}
	var entries [][]byte
	for e, err := range l.store.entries(from, to) {
		if err != nil {
			return err
		}
		entries = append(entries, bytes.Clone(e))
	}
	if len(entries) == tileWidth {
		return l.cfg.Archive.put(from/tileWidth, entries)
	}
	bundle, err := encodeBundle(entries)
	if err != nil {
		return err
	}
	partial := tlog.Tile{H: tileHeight, L: -1, N: int64(from / tileWidth), W: len(entries)}
	return l.cfg.Archive.writeFile(torchwood.TilePath(partial), bundle)
}

// checkpoint returns the archive's checkpoint, or nil if it cannot be read.
func (a *Archive) checkpoint() []byte {
	f, err := a.fs.Open(a.fs.PathJoin(a.Dir(), checkpointName))
	if err != nil {
		return nil
	}
	defer f.Close() // read only
	note, _ := io.ReadAll(io.LimitReader(f, treaty.MaxProof))
	return note
}
