package ledger

import (
	"bytes"
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/fullset"
	"truceline/internal/kv"
	"truceline/treaty"
)

// newestSnapshot returns the newest snapshot that n offers.
func (n *node) newestSnapshot() *Snapshot {
	infos := must(n.Snapshots())
	info := infos[len(infos)-1]
	var raw []byte
	for i := uint64(0); i*SnapshotChunk < info.Bytes; i++ {
		raw = append(raw, must(n.ReadSnapshot(info.Size, i))...)
	}
	return must(info.Decode(raw))
}

// appendFrom copies the entries up to cert from source, beginning at the snapshot if there is one.
func (n *node) appendFrom(source *node, snapshot *Snapshot, cert *treaty.Certificate) {
	from := n.FinalSize()
	if snapshot != nil {
		from = snapshot.Ledger.Size
	}
	n.settle(func(b kv.Batch) (*Staged, error) {
		return n.AppendCertified(b, snapshot, cert, source.store.entries(from, cert.Checkpoint.Size))
	})
}

// Would catch snapshots that depend on how a node received its entries, that pile up, or that are offered too young.
func TestSnapshotsAreDeterministic(t *testing.T) {
	t.Parallel()
	s := newSealedLedger(t)
	n := archivingNode(t, s.f, vfs.NewMem(), vfs.NewMem())
	n.appendFrom(s.node, nil, s.certs[8])
	n.reopen()
	n.appendFrom(s.node, nil, s.Certified())
	got, want := must(n.Snapshots()), must(s.Snapshots())
	if len(want) != 2 || !slices.Equal(got, want) || want[1].Time > s.now.Add(-2*time.Hour) {
		t.Fatalf("got %v, want %v", got, want)
	}
	if n.db.Delete(n.store.chunkKey(got[0].Size, 0), nil) != nil || len(n.findings()) != 1 {
		t.Error("fsck misses a damaged snapshot")
	}
}

// An empty and an outdated store start from a snapshot, and lose their power after every step. Would catch a state or
// public log that differs, missing entries that read as empty, forged history, and pruning that loses a citation.
func TestStartFromSnapshot(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	s := prunedLedger(t, Retention{})
	snapshot := s.newestSnapshot()
	for _, outdated := range []bool{false, true} {
		disk := vfs.NewCrashableMem()
		n := archivingNode(t, s.f, disk, disk)
		if outdated {
			n.appendFrom(s.node, nil, s.certs[2])
		}
		skipped := Range{n.FinalSize(), snapshot.Ledger.Size}
		n.appendFrom(s.node, snapshot, s.Certified())
		sameState := bytes.Equal(n.tentative.machine.Encode(), s.tentative.machine.Encode())
		if n.Missing() != skipped || !sameState {
			t.Fatalf("missing %v, want %v; same state: %v", n.Missing(), skipped, sameState)
		}
		for _, cert := range s.certs {
			from, to := n.Missing().From, min(cert.Checkpoint.Size, n.Missing().To)
			if from >= to {
				continue
			}
			disk = disk.CrashClone(vfs.CrashCloneCfg{})
			n = archivingNode(t, s.f, disk, disk)
			if found := n.findings(); len(found) > 0 || must(n.Public().Due()) != must(s.Public().Due()) {
				t.Fatalf("at %d fsck finds %+v, or the public log differs", from, found)
			}
			if _, err := n.Entry(from); !errors.Is(err, ErrIncomplete) || n.version != sparseVersion {
				t.Fatalf("missing entry %d: %v; version %d", from, err, n.version)
			}
			forged := slices.Clone(s.leaves[from:to])
			forged[0] = forged[1]
			for _, wrong := range [][][]byte{forged, s.leaves[from : to-1], s.leaves[from : to+1]} {
				if err := n.Backfill(wrong, cert); !errors.Is(err, ErrMismatch) {
					t.Fatalf("wrong entries from %d: %v", from, err)
				}
			}
			if err := errors.Join(n.Backfill(s.leaves[from:to], cert), n.pruneAll(Retention{})); err != nil {
				t.Fatal(err)
			}
		}
		n.wantAll(s.leaves)
		if n.PrunedSize() != s.PrunedSize() || n.Public().Missing().Len() > 0 {
			t.Errorf("pruned %d, want %d; the public log lacks %v", n.PrunedSize(), s.PrunedSize(), n.Public().Missing())
		}
		for id := range s.cited {
			if _, _, found := n.Find(id); !found {
				t.Errorf("cited seal %s is pruned", id.Short())
			}
		}
	}
}

// Would catch a snapshot of another ledger that is accepted under this one's certificate.
func TestSnapshotMustLeadToCertificate(t *testing.T) {
	t.Parallel()
	s := newSealedLedger(t)
	n, snapshot := archivingNode(t, s.f, vfs.NewMem(), vfs.NewMem()), s.newestSnapshot()
	snapshot.Ledger.Hashes[0][0] ^= 1
	_, err := n.AppendCertified(n.db.NewBatch(), snapshot, s.Certified(), peer(s.leaves[snapshot.Ledger.Size:]))
	if !errors.Is(err, ErrMismatch) || n.Missing().Len() > 0 {
		t.Errorf("got %v, and %v is missing", err, n.Missing())
	}
}
