package ledger

import (
	"bytes"
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/internal/kv"
	"truceline/treaty"
)

// replace starts n from the source's newest snapshot.
func (n *node) replace(source *node) {
	n.appendFrom(source, source.newestSnapshot(), source.Certified())
	size, note, _ := source.Cosigned()
	n.settle(func(b kv.Batch) (*Staged, error) { return n.SetCosigned(b, size, note) })
}

var errUnconfirmed = errors.New("another digest")

// confirm compares a digest with n's own.
func (n *node) confirm(r Range, digest treaty.Hash) error {
	if own, err := n.ContentsDigest(n.t.Context(), r); err != nil || own != digest {
		return errUnconfirmed
	}
	return nil
}

// unprunedCopy returns a surveyed ledger with all of s's entries in its store.
func unprunedCopy(t *testing.T, s *sealedLedger) *node {
	n := archivingNode(t, s.f, vfs.NewMem(), vfs.NewMem())
	for _, cert := range s.certs {
		n.appendFrom(s.node, nil, cert)
	}
	if err := n.pruneAll(Retention{Keep: 1000 * day}); err != nil {
		t.Fatal(err)
	}
	return n
}

// An empty and an outdated store fetch tile by tile, alternately from a pruned and an unpruned peer, and lose power
// after every step. Would catch a need for the archive; a lost record, proof or citation; digests that depend on
// pruning; and a store that cannot serve its history to others.
func TestFetchWithoutSeals(t *testing.T) {
	t.Parallel()
	s := newSealedLedger(t)
	if err := s.pruneAll(Retention{Keep: day / 6}); err != nil || s.PrunedSize() == 0 {
		t.Fatal(err)
	}
	peers := []*node{s.node, unprunedCopy(t, s)}
	for _, outdated := range []bool{false, true} {
		disk := vfs.NewCrashableMem()
		n := archivingNode(t, s.f, disk, disk)
		if outdated {
			n.appendFrom(peers[1], nil, s.certs[2])
		} else if err := s.disk.RemoveAll(s.Archive().Dir()); err != nil {
			t.Fatal(err)
		}
		n.replace(s.node)
		for step := 0; n.Missing().Len() > 0; step++ {
			x := must(peers[step%2].Excerpt(t.Context(), n.NextExcerpt(0)))
			if err := n.StoreExcerpt(x, peers[1-step%2].confirm); err != nil {
				t.Fatal(err)
			}
			disk = disk.CrashClone(vfs.CrashCloneCfg{})
			n = archivingNode(t, s.f, disk, disk)
			if found := n.findings(); len(found) > 0 {
				t.Fatalf("with %v missing, fsck finds %+v", n.Missing(), found)
			}
		}
		if err := n.pruneAll(Retention{Keep: 1000 * day}); err != nil {
			t.Fatal(err)
		}
		if end := s.newestSnapshot().Ledger.Size; n.PrunedSize() != end-end%tileWidth || len(n.findings()) > 0 {
			t.Errorf("pruned %d of %d skipped entries; fsck finds %+v", n.PrunedSize(), end, n.findings())
		}
		for i, leaf := range s.leaves {
			if treaty.PeekType(leaf) == treaty.TypeSeal && !s.cited[treaty.HashOf(leaf)] {
				continue
			}
			at, _, _ := n.Find(treaty.HashOf(leaf))
			proof, want := must(n.ProveRecord(uint64(i), n.FinalSize())), must(s.ProveRecord(uint64(i), n.FinalSize()))
			if at != uint64(i) || !bytes.Equal(must(n.Entry(at)), leaf) || !slices.Equal(proof, want) {
				t.Fatalf("entry %d is found at %d, or has another proof", i, at)
			}
		}
		if n.Public().Missing().Len() > 0 {
			t.Errorf("the public log lacks %v", n.Public().Missing())
		}
		peers[0] = n
	}
}

// Would catch an excerpt that is stored although it is forged, or omits a verdict behind a valid proof.
func TestHostileExcerpts(t *testing.T) {
	t.Parallel()
	s := prunedLedger(t, Retention{})
	n := archivingNode(t, s.f, vfs.NewMem(), vfs.NewMem())
	n.replace(s.node)
	fetch := func() *Excerpt { return must(s.Excerpt(t.Context(), n.NextExcerpt(MaxExcerptBudget))) }
	x := fetch()
	x.Entries[0] = x.Entries[1]
	if err := n.StoreExcerpt(x, s.confirm); !errors.Is(err, ErrMismatch) {
		t.Fatalf("a forged entry in the last tile: %v", err)
	}
	if err := n.StoreExcerpt(fetch(), s.confirm); err != nil {
		t.Fatal(err)
	}
	missing := n.Missing()
	hasVerdict := func(t excerptTile) bool { return slices.ContainsFunc(t.Entries, treaty.IsVerdict) }
	tile := slices.IndexFunc(fetch().Tiles, hasVerdict)
	from := missing.To - uint64(tile+1)*tileWidth
	isAttestation := func(e []byte) bool { return treaty.PeekType(e) == treaty.TypeAttestation }
	for name, c := range map[string]struct {
		forge func(*Excerpt)
		want  error
	}{
		"entry":       {func(x *Excerpt) { x.Tiles[tile].Entries[0] = x.Tiles[tile].Entries[1] }, ErrMismatch},
		"hash":        {func(x *Excerpt) { x.Tiles[0].Hashes[0] ^= 1 }, ErrMismatch},
		"offset":      {func(x *Excerpt) { x.Tiles[tile].Offsets[1] = x.Tiles[tile].Offsets[0] }, ErrMismatch},
		"fewer tiles": {func(x *Excerpt) { x.Tiles = x.Tiles[1:] }, ErrMismatch},
		"certificate": {func(x *Excerpt) { x.Certificates[0][len(x.Certificates[0])-1] ^= 1 }, ErrMismatch},
		"public log":  {func(x *Excerpt) { x.Public.Size++ }, ErrMismatch},
		"no verdict":  {func(x *Excerpt) { x.Tiles[tile] = s.without(from, treaty.IsVerdict) }, ErrMismatch},
		"no record":   {func(x *Excerpt) { x.Tiles[tile] = s.without(from, isAttestation) }, errUnconfirmed},
	} {
		x := fetch()
		c.forge(x)
		if err := n.StoreExcerpt(x, s.confirm); !errors.Is(err, c.want) || n.Missing() != missing {
			t.Errorf("%s: got %v, and %v is missing", name, err, n.Missing())
		}
	}
}

// without returns a tile with a valid proof that lacks the seals, and the entries for which omit returns true.
func (s *sealedLedger) without(from uint64, omit func([]byte) bool) (t excerptTile) {
	var row prunedTile
	entries := s.leaves[from : from+tileWidth]
	for i, e := range entries {
		if !omit(e) && treaty.PeekType(e) != treaty.TypeSeal {
			row.retain(uint64(i))
			t.Offsets, t.Entries = append(t.Offsets, byte(i)), append(t.Entries, e)
		}
	}
	tree := newTileTree(entries)
	for _, node := range row.provingNodes() {
		t.Hashes = append(t.Hashes, tree[node][:]...)
	}
	return t
}

// Would catch an ended ledger that a new member can copy only with the archive.
func TestEndedLedgerKeepsItsLastSeals(t *testing.T) {
	t.Parallel()
	s := newSealedLedger(t)
	err := errors.Join(s.pruneAll(Retention{Now: s.now.Add(365 * day)}), s.disk.RemoveAll(s.Archive().Dir()))
	if err != nil {
		t.Fatal(err)
	}
	archivingNode(t, s.f, vfs.NewMem(), vfs.NewMem()).replace(s.node)
	if s.PrunedSize() == 0 {
		t.Error("nothing is pruned")
	}
}
