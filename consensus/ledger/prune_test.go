package ledger

import (
	"bytes"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/fsck"
	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func prunedLedger(t *testing.T, r Retention) *sealedLedger {
	s := newSealedLedger(t)
	if err := s.pruneAll(r); err != nil || s.PrunedSize() < 4*tileWidth {
		t.Fatalf("pruned %d entries: %v", s.PrunedSize(), err)
	}
	return s
}

// Would catch the loss of a cited seal or of any other kind of entry, a proof that needs the archive, and a prune that
// keeps everything.
func TestPrunedLedgerWithoutArchive(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const outside = 301
	s := prunedLedger(t, Retention{Checkpoints: func(_, _ uint64) ([]uint64, error) { return []uint64{outside}, nil }})
	public := must(s.Public().Due())
	// A repair deletes the public log, which must then be rebuilt from the retained entries.
	err := s.db.DeleteRange([]byte{PublicPrefix}, []byte{PublicPrefix + 1}, kv.Sync)
	if err := errors.Join(err, s.disk.RemoveAll(s.Archive().Dir())); err != nil {
		t.Fatal(err)
	}
	s.reopen()
	if found := s.findings(); len(found) > 0 || public.Size == 0 || must(s.Public().Due()) != public {
		t.Fatalf("fsck finds %+v, or the public log has changed", found)
	}
	roots := map[uint64]treaty.Hash{outside: rootOf(s.leaves[:outside])}
	for _, c := range s.certs {
		roots[c.Checkpoint.Size] = c.Checkpoint.Root
	}
	var want, got []uint64
	for i := range s.PrunedSize() {
		leaf := s.leaves[i]
		stays := treaty.PeekType(leaf) != treaty.TypeSeal || s.cited[treaty.HashOf(leaf)] || !roots[i+1].IsZero()
		entry, err := s.Entry(i)
		_, _, found := s.Find(treaty.HashOf(leaf))
		if found != stays || bytes.Equal(entry, leaf) != stays || errors.Is(err, ErrArchived) == stays {
			t.Fatalf("entry %d: found %v, want %v: %v", i, found, stays, err)
		}
		if !stays {
			continue
		}
		want = append(want, i)
		for size, root := range roots {
			if size <= i {
				continue
			}
			proof := must(s.ProveRecord(i, size))
			if tlog.CheckRecord(proof, int64(size), tlog.Hash(root), int64(i), tlog.RecordHash(leaf)) != nil {
				t.Fatalf("wrong proof of entry %d at size %d", i, size)
			}
		}
	}
	entries, failed := s.Entries(0, s.PrunedSize())
	for i := range entries {
		got = append(got, i)
	}
	if err := failed(); err != nil || !slices.Equal(got, want) {
		t.Errorf("Entries returns %v, want %v: %v", got, want, err)
	}
	last := s.FinalSize()
	for size, root := range roots {
		proof := must(s.ProveTree(size, last))
		if tlog.CheckTree(proof, int64(last), tlog.Hash(roots[last]), int64(size), tlog.Hash(root)) != nil {
			t.Errorf("wrong consistency proof from size %d", size)
		}
	}
}

// Would catch tiles that change when they are archived, and a replaced file that is served.
func TestPrunedLedgerWithArchive(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	s := newSealedLedger(t)
	tiles := map[tlog.Tile][]byte{}
	for _, tile := range append(tlog.NewTiles(tileHeight, 0, int64(s.FinalSize())), tlog.Tile{H: 8, L: -1, N: 1, W: 77}) {
		tiles[tile] = must(s.Tile(tile))
	}
	if err := s.pruneAll(Retention{}); err != nil {
		t.Fatal(err)
	}
	for tile, want := range tiles {
		if !bytes.Equal(must(s.Tile(tile)), want) {
			t.Errorf("tile %v has changed", tile)
		}
	}
	// An unreadable tally state makes Open replay from the first entry.
	if err := s.db.Set(s.store.key(kindMark), encodeMark(s.FinalSize(), []byte("x")), kv.Sync); err != nil {
		t.Fatal(err)
	}
	s.reopen()
	s.wantAll(s.leaves)
	if err := s.Archive().put(0, s.leaves[1:tileWidth+1]); err != nil {
		t.Fatal(err)
	}
	if _, err := s.EntryTile(tlog.Tile{H: 8, W: tileWidth}); !errors.Is(err, ErrArchived) {
		t.Errorf("a replaced file: %v", err)
	}
}

// Would catch seals that move early, for example by one nation's clock, and a format version that is raised too early
// or lowered again.
func TestPruneKeepsYoungSeals(t *testing.T) {
	t.Parallel()
	s := newSealedLedger(t)
	end := s.now
	s.now = end.Add(1000 * day)
	s.submit("AUT", &treaty.Seal{Window: treaty.WindowOf(s.now, 2*time.Second) - 1, Prev: s.lastSeal["AUT"]})
	s.now = end
	for _, c := range []struct {
		Retention
		tiles   uint64 // each covers a little over an hour
		version uint32
	}{
		{Retention{Keep: 8 * time.Hour}, 0, denseVersion},
		{Retention{Keep: 5 * time.Hour}, 2, sparseVersion},
		{Retention{Keep: 5 * time.Hour, Now: end.Add(time.Hour)}, 3, sparseVersion},
		{Retention{Keep: time.Second}, 5, sparseVersion},
	} {
		s.seal(2 * time.Second)
		s.finalize()
		err := s.pruneAll(c.Retention)
		s.reopen()
		if err != nil || s.PrunedSize() != c.tiles*tileWidth || s.version != c.version {
			t.Errorf("%+v: pruned %d entries, version %d: %v", c, s.PrunedSize(), s.version, err)
		}
	}
}

// Would catch a seal that is deleted before its file is durable, and a prune that cannot resume.
func TestPruneSurvivesPowerCuts(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	s := newSealedLedger(t)
	disk := s.disk.CrashClone(vfs.CrashCloneCfg{})
	var mu sync.Mutex
	var cuts []*vfs.MemFS
	var armed atomic.Bool
	cut := func() {
		mu.Lock()
		defer mu.Unlock()
		cuts = append(cuts, disk.CrashClone(vfs.CrashCloneCfg{}))
	}
	watched := errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if armed.Load() && op.Kind.ReadOrWrite() == errorfs.OpIsWrite {
			cut()
		}
		return nil
	}))
	n, oneTile := archivingNode(t, s.f, watched, watched), Retention{Keep: 6 * time.Hour}
	armed.Store(true)
	err := n.pruneAll(oneTile)
	armed.Store(false)
	cut()
	if err != nil || len(cuts) < 10 {
		t.Fatalf("%d writes: %v", len(cuts), err)
	}
	for i, after := range cuts {
		n := archivingNode(t, s.f, after, after)
		n.wantAll(s.leaves)
		if err := n.pruneAll(oneTile); err != nil || n.PrunedSize() != tileWidth {
			t.Fatalf("cut %d: pruned %d entries: %v", i, n.PrunedSize(), err)
		}
		n.wantAll(s.leaves)
	}
}

// Would catch a write error that is ignored, at any write to the archive.
func TestPruneOnAFullDisk(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	s := newSealedLedger(t)
	var writes, failAt int
	archive := errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind.ReadOrWrite() != errorfs.OpIsWrite {
			return nil
		}
		writes++
		if writes == failAt {
			return syscall.ENOSPC
		}
		return nil
	}))
	n := archivingNode(t, s.f, s.disk.CrashClone(vfs.CrashCloneCfg{}), archive)
	for failAt = 1; ; failAt++ {
		writes = 0
		err := n.pruneAll(Retention{Keep: 5 * time.Hour})
		if writes < failAt {
			break
		}
		if !errors.Is(err, syscall.ENOSPC) || n.PrunedSize() != 0 {
			t.Fatalf("write %d failed, and %d entries were pruned: %v", failAt, n.PrunedSize(), err)
		}
	}
	if n.PrunedSize() == 0 {
		t.Error("nothing is pruned although the disk has room again")
	}
	n.wantAll(s.leaves)
}

// Would catch a corrupt entry that is archived as if it were sound.
func TestPruneRefusesCorruptEntries(t *testing.T) {
	t.Parallel()
	s := newSealedLedger(t)
	if err := s.db.Set(s.store.numberKey(kindEntry, 9), s.leaves[10], kv.Sync); err != nil {
		t.Fatal(err)
	}
	if err := s.pruneAll(Retention{}); !errors.Is(err, ErrCorrupt) || s.PrunedSize() != 0 {
		t.Errorf("pruned %d entries: %v", s.PrunedSize(), err)
	}
}

// Would catch damage that hides among pruned entries.
func TestCheckPrunedLedger(t *testing.T) {
	t.Parallel()
	s := prunedLedger(t, Retention{})
	for _, key := range [][]byte{
		s.store.numberKey(kindEntry, 0), s.store.idKey(treaty.HashOf(s.leaves[1])), s.store.numberKey(kindTile, 1),
	} {
		value := must(kv.Get(s.db, key))
		flipped := bytes.Clone(value)
		flipped[len(flipped)-1] ^= 1
		if s.db.Set(key, flipped, nil) != nil || len(s.findings()) == 0 {
			t.Errorf("a changed value of %q goes unnoticed", key)
		}
		if s.db.Delete(key, nil) != nil || len(s.findings()) == 0 {
			t.Errorf("the loss of %q goes unnoticed", key)
		}
		if s.db.Set(key, value, nil) != nil || len(s.findings()) != 0 {
			t.Fatalf("the restored %q is reported", key)
		}
	}
}

// Would catch a daily report that mistakes archived seals for an outage.
func TestSealedQuarters(t *testing.T) {
	t.Parallel()
	s := prunedLedger(t, Retention{})
	for at := treatytest.Founded; at < s.now.Add(time.Hour); at = at.Add(treaty.Quarter) {
		midnight, want := treaty.TimeOf(at.Std().Truncate(day)), uint64(0)
		if at < s.now {
			want = 0b1111
		}
		if got := must(s.SealedQuarters(midnight))[at.Sub(midnight)/treaty.Quarter]; got != want {
			t.Errorf("at %s nations %b sealed, want %b", at, got, want)
		}
	}
}

// scanCounter counts the iterators that are opened on a database.
type scanCounter struct {
	kv.Reader
	scans int
}

func (c *scanCounter) NewIter(from, to []byte) (kv.Iterator, error) {
	c.scans++
	return c.Reader.NewIter(from, to)
}

// Would catch a check that rebuilds a pruned tile's tree for each of the tile's certificates.
func TestCheckReadsAPrunedTileOnce(t *testing.T) {
	t.Parallel()
	disk := vfs.NewMem()
	s := newSealer(archivingNode(t, treatytest.NewWith(4, withPublicLog), disk, disk), func(Leaf) {})
	for range 280 {
		s.seal(time.Minute)
		s.finalize()
	}
	if err := s.pruneAll(Retention{}); err != nil || s.PrunedSize() < 2*tileWidth {
		t.Fatalf("pruned %d entries: %v", s.PrunedSize(), err)
	}
	db, report := &scanCounter{Reader: s.db}, new(fsck.Report)
	c := &checker{cfg: s.Ledger.cfg, store: store{db: db, prefix: s.store.prefix}, out: report}
	if err := c.run(); err != nil || len(report.Findings) > 0 {
		t.Fatal(err, report.Findings)
	}
	if tiles := int(s.FinalSize()/tileWidth) + 1; db.scans > 5*tiles {
		t.Errorf("%d scans of %d tiles with %d certificates", db.scans, tiles, len(c.certs))
	}
}
