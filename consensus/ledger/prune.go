package ledger

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Retention selects the seals that Prune leaves in the store, besides the cited ones.
type Retention struct {
	// Keep is the age in ledger time up to which every seal stays in the store. Prune uses at least the sum of the
	// accord's Policy.Horizon and Policy.Deadline, because a record can cite a seal until then.
	Keep time.Duration
	// Now is the current time, for a ledger that has ended. Its ledger time has stopped, so the age of seals is
	// measured against Now instead. Now must be zero while the ledger can grow.
	Now treaty.Time
	// Checkpoints, if set, returns the sizes in (from, to] of checkpoints that are stored outside the ledger. Prune
	// keeps the hashes that are needed to prove entries against those checkpoints without the archive.
	Checkpoints func(from, to uint64) ([]uint64, error)
}

// pruneStep bounds the entries that one call of Prune scans for citations, and the entries that it prunes.
const pruneStep = 16 * tileWidth

// PrunedSize returns the size below which uncited seals have moved to the archive.
func (l *Ledger) PrunedSize() uint64 { return l.prunedSize.Load() }

// Archive returns Config.Archive.
func (l *Ledger) Archive() *Archive { return l.cfg.Archive }

// Prune moves a bounded number of old, uncited seals to the archive, and reports whether more work is waiting. It may
// run concurrently with any other method, but not with itself. An error or a crash at any point loses nothing:
//
//  1. Survey the later entries for citations.
//  2. Verify each old tile against the Merkle tree, write it to the archive, sync it and read it back.
//  3. Raise the store's format version, so that older programs refuse it.
//  4. In one batch, replace the tiles' seals and hashes by a prunedTile each.
func (l *Ledger) Prune(r Retention) (more bool, err error) {
	if l.cfg.Archive == nil {
		return false, nil
	}
	st, err := l.store.pruneState(l.cfg.Net)
	if err != nil {
		return false, err
	}
	size := l.FinalSize()
	if missing := l.Missing(); missing.Len() > 0 {
		size = missing.From
	}
	if st.Surveyed < size {
		if err := l.survey(&st, min(size, st.Surveyed+pruneStep)); err != nil {
			return false, fmt.Errorf("survey the ledger: %w", err)
		}
	}
	more = st.Surveyed < size

	b := l.cfg.DB.NewBatch()
	defer func() { _ = b.Close() }()
	pruned, err := l.archiveTiles(b, &st, r)
	if err != nil || pruned == st.Pruned {
		return more, err
	}
	if err := l.archiveCheckpoint(st.Pruned, pruned); err != nil {
		return false, fmt.Errorf("archive a checkpoint: %w", err)
	}
	if raised, err := l.raiseVersion(); err != nil || !raised {
		return more, err
	}
	st.Pruned = pruned
	if err := b.Set(l.store.key(kindPruneState), treaty.Encode(&st), nil); err != nil {
		return false, err
	}
	if err := b.Commit(kv.Sync); err != nil {
		return false, err
	}
	l.prunedSize.Store(pruned)
	return true, nil
}

// archiveTiles writes the next old tiles (runs of 256 entries) to the archive, and adds to b the writes that prune
// them. It returns the ledger size at which it stopped.
func (l *Ledger) archiveTiles(b kv.Batch, st *pruneState, r Retention) (uint64, error) {
	limit, err := l.pruneLimit(st, &r)
	if err != nil {
		return 0, err
	}
	policy := &l.cfg.Net.Accord.Policy
	// Estimate ledger time as the median, over the nations, of the time of each nation's latest scanned seal. The
	// estimate is never later than the true ledger time at the end of the scanned entries (st.Surveyed).
	now := st.reachedBy(l.cfg.Net.N/2 + 1)
	if st.Surveyed == l.FinalSize() {
		now = max(now, r.Now)
	}
	cutoff := now.Add(-max(r.Keep, policy.Horizon()+policy.Deadline()))
	from, to := st.Pruned, min(st.Pruned+pruneStep, st.Surveyed, limit)
	if cutoff <= 0 || from+tileWidth > to {
		return from, nil
	}
	// Load the checkpoints lazily, because most calls find the first tile too recent and stop there.
	pinned := sync.OnceValues(func() (map[uint64]bool, error) { return l.pinned(st.Pruned, to, r) })
	for ; from+tileWidth <= to; from += tileWidth {
		entries, row, err := l.planTile(from, treaty.WindowOf(cutoff, policy.Window()), pinned)
		if err != nil || row == nil {
			return from, err
		}
		if err := l.cfg.Archive.put(from/tileWidth, entries); err != nil {
			return 0, fmt.Errorf("write to the archive: %w", err)
		}
		if err := l.store.pruneTile(b, from, entries, row); err != nil {
			return 0, err
		}
	}
	return from, nil
}

// pinned returns the indexes in [from, to) of the entries that pruning must leave in the store: the seals that a record
// cites, and the last entry of every checkpoint. Keeping a checkpoint's last entry also keeps the Merkle hashes from
// which the checkpoint's root is computed.
func (l *Ledger) pinned(from, to uint64, r Retention) (map[uint64]bool, error) {
	cited, errCited := l.store.numbers(kindCited, from, to)
	sizes, errNotes := l.store.numbers(kindNote, from+1, to+1)
	if err := errors.Join(errCited, errNotes); err != nil {
		return nil, err
	}
	for size := to; size > from; {
		c, err := l.CertificateUpTo(size)
		if errors.Is(err, ErrNotFound) {
			break
		}
		if err != nil {
			return nil, err
		}
		sizes, size = append(sizes, c.Checkpoint.Size), c.Checkpoint.Size-1
	}
	if r.Checkpoints != nil {
		outside, err := r.Checkpoints(from, to)
		if err != nil {
			return nil, err
		}
		sizes = append(sizes, outside...)
	}
	pinned := map[uint64]bool{}
	for _, index := range cited {
		pinned[index] = true
	}
	for _, size := range sizes {
		pinned[size-1] = true
	}
	return pinned, nil
}

// planTile reads and verifies a tile (256 entries), and selects the entries that stay in the store when the tile is
// pruned. `from` is the index of the tile's first entry. The returned prunedTile is nil if the tile is too recent to
// prune: f+1 nations have a seal in it for the window `cutoff` or a later window.
func (l *Ledger) planTile(
	from uint64, cutoff treaty.Window, pinned func() (map[uint64]bool, error),
) ([][]byte, *prunedTile, error) {
	var entries [][]byte
	row, young := new(prunedTile), map[treaty.Nation]bool{}
	err := l.store.eachRetained(from, from+tileWidth, func(i uint64, entry []byte) error {
		if len(young) > l.cfg.Net.F {
			return nil
		}
		entries = append(entries, bytes.Clone(entry))
		if treaty.PeekType(entry) != treaty.TypeSeal {
			row.retain(i)
			return nil
		}
		r, err := treaty.ParseRecord(entry)
		if err != nil {
			return fmt.Errorf("%w: entry %d: %w", ErrCorrupt, i, err)
		}
		if r.Seal.Window >= cutoff {
			young[r.Nation] = true
			row.retain(i)
		}
		return nil
	})
	if err != nil || len(young) > l.cfg.Net.F {
		return nil, nil, err
	}
	stays, err := pinned()
	if err != nil {
		return nil, nil, err
	}
	last := from + tileWidth - 1
	for i := from; i <= last; i++ {
		if stays[i] {
			row.retain(i)
		}
	}
	hashes, _, err := l.store.get(l.store.numberKey(kindHashes, last))
	if err != nil {
		return nil, nil, err
	}
	t := newTileTree(entries)
	if root, err := decodeHash(last, tileHeight, hashes); err != nil || root != t[1] {
		return nil, nil, fmt.Errorf("%w: entries %d to %d do not match the Merkle tree", ErrCorrupt, from, last)
	}
	row.upper = hashes[tileHeight*tlog.HashSize:]
	for _, node := range row.siblingNodes() {
		row.siblings = append(row.siblings, t[node][:]...)
	}
	return entries, row, nil
}

// pruneTile adds to b the writes that prune the tile beginning at the index from. They delete the tile's hashes and
// archived seals, and store the given prunedTile instead.
func (s store) pruneTile(b kv.Batch, from uint64, entries [][]byte, row *prunedTile) error {
	err := b.Set(s.numberKey(kindTile, from/tileWidth), row.encode(), nil)
	remove := func(key []byte) { err = errors.Join(err, b.Delete(key, nil)) }
	for offset, entry := range entries {
		i := from + uint64(offset)
		remove(s.numberKey(kindHashes, i))
		if row.retains(i) {
			remove(s.numberKey(kindCited, i))
			continue
		}
		remove(s.numberKey(kindEntry, i))
		remove(s.idKey(treaty.HashOf(entry)))
	}
	return err
}

// archiveCheckpoint copies the last cosigned checkpoint in (from, to] to the archive, so that the archive can be
// verified without the ledger.
func (l *Ledger) archiveCheckpoint(from, to uint64) error {
	sizes, err := l.store.numbers(kindNote, from+1, to+1)
	if err != nil || len(sizes) == 0 {
		return err
	}
	note, ok, err := l.store.get(l.store.numberKey(kindNote, slices.Max(sizes)))
	if err != nil || !ok {
		return err
	}
	return l.cfg.Archive.writeFile(checkpointName, note)
}

// raiseVersion sets the store's format version to sparseVersion, which allows absent entries. It returns false while a
// batch with a new certificate awaits its commit, because that batch might write the old version back. The batches of
// later certificates write the new version.
func (l *Ledger) raiseVersion() (bool, error) {
	if l.PrunedSize() > 0 {
		return true, nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.version = sparseVersion
	if l.staged != nil {
		return false, nil
	}
	final := finalPointer{Version: l.version, Height: l.cert.Height, Time: l.finalClock.time}
	return true, l.cfg.DB.Set(l.store.key(kindFinal), treaty.Encode(final), kv.NoSync)
}
