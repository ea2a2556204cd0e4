package ledger

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/treaty"
)

// A ledger with an archive stores a snapshot every half horizon: after each record that takes ledger time past a
// multiple of that period. A snapshot's position and encoding depend only on the entries, so all honest nodes store the
// same bytes.

const (
	// keepSnapshots is the number of stored snapshots. Peers are offered only the snapshots that are older than the
	// horizon, and with this number there are at least two of those. So two nodes whose ledgers differ slightly in size
	// still offer at least one snapshot in common.
	keepSnapshots = 4
	// SnapshotChunk is the size of the pieces in which a snapshot is stored and sent.
	SnapshotChunk = 1 << 20
)

// Snapshot is the state from which a ledger can continue without its earlier entries.
type Snapshot struct {
	Ledger edge   `cbor:"1,keyasint"`
	Public edge   `cbor:"2,keyasint"` // empty without a public log
	State  []byte `cbor:"3,keyasint"` // Machine.Encode
}

// SnapshotInfo identifies an encoded Snapshot.
type SnapshotInfo struct {
	Size   uint64      `cbor:"1,keyasint"` // the ledger's size at the snapshot
	Time   treaty.Time `cbor:"2,keyasint"` // ledger time
	Bytes  uint64      `cbor:"3,keyasint"`
	Digest treaty.Hash `cbor:"4,keyasint"`
}

// Decode returns the snapshot, or an error unless raw has the expected digest.
func (info SnapshotInfo) Decode(raw []byte) (*Snapshot, error) {
	if treaty.HashOf(raw) != info.Digest {
		return nil, fmt.Errorf("%w: the snapshot does not match its digest", treaty.ErrMalformed)
	}
	s := new(Snapshot)
	if err := treaty.DecodeStored(raw, s); err != nil {
		return nil, err
	}
	return s, nil
}

// snapshotIfDue copies the tally's state if the last record has moved ledger time past a multiple of half the horizon.
// `before` is the ledger time before that record was applied.
func (t *layer) snapshotIfDue(before treaty.Time) {
	period := treaty.Time(t.cfg.Net.Accord.Policy.Horizon() / 2)
	if t.cfg.Archive == nil || t.machine.LedgerTime()/period == before/period {
		return
	}
	t.snapshots = append(t.snapshots, mark{size: t.end(), machine: t.machine.Clone()})
	t.snapshots = slices.Delete(t.snapshots, 0, max(0, len(t.snapshots)-keepSnapshots))
}

// stageSnapshots adds to b the snapshots that fell due within the leaves of s, and deletes the oldest stored snapshots.
func (l *Ledger) stageSnapshots(b kv.Batch, s *Staged, leaves []leaf, due []mark) error {
	if len(due) == 0 {
		return nil
	}
	stored, err := l.store.numbers(kindSnapshotInfo, 0, math.MaxUint64)
	if err != nil {
		return err
	}
	for _, size := range stored[:max(0, len(stored)+len(due)-keepSnapshots)] {
		for _, keys := range l.store.snapshotKeys(size) {
			err = errors.Join(err, b.DeleteRange(keys[0], keys[1], nil))
		}
	}
	for _, m := range due {
		err = errors.Join(err, l.stageSnapshot(b, s, leaves[:m.size-s.From], m.machine))
	}
	return err
}

func (l *Ledger) stageSnapshot(b kv.Batch, s *Staged, leaves []leaf, m Machine) (err error) {
	snapshot := Snapshot{State: m.Encode()}
	if snapshot.Ledger, err = s.ledgerBase().edgeAfter(leaves); err != nil {
		return err
	}
	if l.public != nil {
		if snapshot.Public, err = s.publicBase().edgeAfter(publicLeaves(leaves)); err != nil {
			return err
		}
	}
	raw := treaty.Encode(&snapshot)
	info := SnapshotInfo{snapshot.Ledger.Size, m.LedgerTime(), uint64(len(raw)), treaty.HashOf(raw)}
	for i, chunk := range slices.Collect(slices.Chunk(raw, SnapshotChunk)) {
		err = errors.Join(err, b.Set(l.store.chunkKey(info.Size, uint64(i)), chunk, nil))
	}
	return errors.Join(err, b.Set(l.store.numberKey(kindSnapshotInfo, info.Size), treaty.Encode(info), nil))
}

func (s store) chunkKey(size, chunk uint64) []byte {
	return append(s.numberKey(kindSnapshot, size), kv.Uint64(chunk)...)
}

// snapshotKeys returns the key ranges of one snapshot.
func (s store) snapshotKeys(size uint64) [][2][]byte {
	return [][2][]byte{fsck.Key(s.numberKey(kindSnapshotInfo, size)), {s.chunkKey(size, 0), s.chunkKey(size+1, 0)}}
}

// Snapshots lists the stored snapshots that are older than the horizon. Newer ones are left out, so that a node that
// starts from a listed snapshot still receives every seal that a record may yet cite.
func (l *Ledger) Snapshots() (infos []SnapshotInfo, err error) {
	newest := l.FinalLedgerTime().Add(-l.cfg.Net.Accord.Policy.Horizon())
	err = kv.Each(l.cfg.DB, l.store.key(kindSnapshotInfo), l.store.key(kindSnapshotInfo+1), func(_, v []byte) error {
		var info SnapshotInfo
		err := treaty.DecodeStored(v, &info)
		if info.Time <= newest {
			infos = append(infos, info)
		}
		return err
	})
	return infos, err
}

// ReadSnapshot returns one chunk of the snapshot at a size. Errors: ErrNotFound.
func (l *Ledger) ReadSnapshot(size, chunk uint64) ([]byte, error) {
	raw, ok, err := l.store.get(l.store.chunkKey(size, chunk))
	if err == nil && !ok {
		err = fmt.Errorf("%w: chunk %d of a snapshot at size %d", ErrNotFound, chunk, size)
	}
	return raw, err
}

// checkSnapshot compares a stored snapshot with its digest.
func (c *checker) checkSnapshot(size uint64, rawInfo []byte) error {
	var raw []byte
	err := kv.Each(c.store.db, c.store.chunkKey(size, 0), c.store.chunkKey(size+1, 0), func(_, v []byte) error {
		raw = append(raw, v...)
		return nil
	})
	var info SnapshotInfo
	if err == nil && (treaty.DecodeStored(rawInfo, &info) != nil || treaty.HashOf(raw) != info.Digest) {
		c.out.Add(fsck.Finding{
			Store: StoreName, Key: fmt.Sprintf("snapshot %d", size), Wrong: "it does not match its digest",
			Repair: "remove it: the node stores newer ones", Remove: c.store.snapshotKeys(size),
		})
	}
	return err
}

// layerAtSnapshot returns an empty in-memory layer that continues the ledger from s.snapshot. It adds to b the
// snapshot's tally state, and the ranges of entries that the ledger and the public log skip by starting there.
func (l *Ledger) layerAtSnapshot(b kv.Batch, s *Staged) (*layer, error) {
	snapshot := s.snapshot
	if l.Missing().Len() > 0 || snapshot.Ledger.Size <= l.finalSize {
		return nil, fmt.Errorf("a snapshot at size %d does not follow a complete ledger", snapshot.Ledger.Size)
	}
	m, err := l.cfg.Load(snapshot.State)
	if err != nil {
		return nil, fmt.Errorf("load the snapshot: %w", err)
	}
	err = errors.Join(l.store.putGap(b, gap{l.finalSize, snapshot.Ledger}),
		b.Set(l.store.key(kindMark), encodeMark(snapshot.Ledger.Size, snapshot.State), nil))
	if err == nil && l.public != nil {
		err = l.public.store.putGap(b, gap{l.public.stored, snapshot.Public})
	}
	if err != nil {
		return nil, err
	}
	return newLayer(&l.cfg, m, snapshot.Ledger.Size, snapshot.Ledger)
}

// publishSnapshot updates the ledger's fields in memory after a start from a snapshot has become durable. They then
// match the values that layerAtSnapshot wrote. The caller holds l.mu.
func (l *Ledger) publishSnapshot(snapshot *Snapshot) {
	l.version = sparseVersion
	l.markSize.Store(snapshot.Ledger.Size)
	if l.public != nil {
		l.public.missing.Store(&Range{l.public.stored, snapshot.Public.Size})
	}
	l.missing.Store(&Range{l.finalSize, snapshot.Ledger.Size})
}

// ledgerBase returns the Merkle tree to which the leaves of this update are appended.
func (s *Staged) ledgerBase() treeBase {
	if s.snapshot != nil {
		return treeBase{s.From, s.snapshot.Ledger}
	}
	return treeBase{s.From, s.l.store}
}

// publicBase returns the Merkle tree of the public log, to which this update's derived entries are appended.
func (s *Staged) publicBase() treeBase {
	switch {
	case s.l.public == nil:
		return treeBase{}
	case s.snapshot != nil:
		return treeBase{s.snapshot.Public.Size, s.snapshot.Public}
	}
	return treeBase{s.l.public.stored, s.l.public.store}
}
