package ledger

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"filippo.io/torchwood"
	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
)

// A copy of an ended ledger has only its last checkpoint. Would catch an archive that gets no checkpoint, or that lacks
// entries which its checkpoint covers.
func TestArchiveOfACopyHasACheckpoint(t *testing.T) {
	t.Parallel()
	s := newSealedLedger(t)
	disk := vfs.NewMem()
	n := archivingNode(t, s.f, disk, disk)
	n.appendFrom(s.node, nil, s.certs[len(s.certs)/2])
	n.appendFrom(s.node, nil, s.Certified())
	size, note, _ := s.Cosigned()
	n.settle(func(b kv.Batch) (*Staged, error) { return n.SetCosigned(b, size, note) })
	if err := n.pruneAll(Retention{}); err != nil || n.PrunedSize() == 0 || n.Archive().checkpoint() != nil {
		t.Fatalf("pruned %d entries: %v", n.PrunedSize(), err)
	}
	if more, err := n.RepairCheckpoint(); more || err != nil || !bytes.Equal(n.Archive().checkpoint(), note) {
		t.Fatalf("the checkpoint is %q; more: %v, %v", n.Archive().checkpoint(), more, err)
	}
	whole := size - size%tileWidth
	if !slices.EqualFunc(n.Archive().Entries(0, whole), s.leaves[:whole], bytes.Equal) {
		t.Error("the full bundles differ from the ledger")
	}
	last := tlog.Tile{H: tileHeight, L: -1, N: int64(size / tileWidth), W: int(size % tileWidth)}
	f := must(disk.Open(disk.PathJoin(n.Archive().Dir(), torchwood.TilePath(last))))
	defer f.Close()
	if !bytes.Equal(must(io.ReadAll(f)), must(s.EntryTile(last))) {
		t.Error("the partial bundle differs from the ledger")
	}
	if err := n.RepairFile(0, s.leaves[1:tileWidth+1]); !errors.Is(err, ErrMismatch) || n.CheckFile(0) != nil {
		t.Errorf("other entries replace a file: %v", err)
	}
}
