package ledger

import (
	"fmt"
	"slices"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"
)

// A tile is an aligned run of 256 entries: the unit of pruning.
const (
	tileHeight = torchwood.TileHeight
	tileWidth  = torchwood.TileWidth
)

// tileTree is the Merkle tree of a tile as a binary heap: node 1 is the root, and leaf i is node tileWidth+i. An
// unknown hash is zero.
type tileTree [2 * tileWidth]tlog.Hash

// newTileTree returns the Merkle tree of a whole tile (256 entries).
func newTileTree(entries [][]byte) *tileTree {
	t := new(tileTree)
	for i, e := range entries {
		t[tileWidth+i] = tlog.RecordHash(e)
	}
	t.fill()
	return t
}

// fill computes every node whose children are known.
func (t *tileTree) fill() {
	for n := tileWidth - 1; n > 0; n-- {
		if t.known(2*n) && t.known(2*n+1) {
			t[n] = tlog.NodeHash(t[2*n], t[2*n+1])
		}
	}
}

func (t *tileTree) known(node int) bool { return t[node] != tlog.Hash{} }

// prunedTile replaces the stored hashes of a pruned tile. It holds just enough hashes to build inclusion proofs for the
// entries that are still stored.
type prunedTile struct {
	retained [tileWidth / 8]byte // a bit for each entry that is still stored
	upper    []byte              // the tile's root, then the roots of the larger subtrees that end with this tile
	siblings []byte              // the hashes of the Merkle nodes that siblingNodes lists, in that order
}

func (p *prunedTile) retain(index uint64) { p.retained[index%tileWidth/8] |= 1 << (index % 8) }
func (p *prunedTile) retains(index uint64) bool {
	return p.retained[index%tileWidth/8]>>(index%8)&1 == 1
}
func (p *prunedTile) root() tlog.Hash { return tlog.Hash(p.upper) }
func (p *prunedTile) encode() []byte  { return slices.Concat(p.retained[:], p.upper, p.siblings) }

// siblingNodes returns the Merkle nodes whose hashes are needed to prove the tile's entries that pruning has left in
// the store. Every entry below such a node is archived, but some entry below the node's sibling is still stored.
func (p *prunedTile) siblingNodes() (nodes []int) {
	var onPath [2 * tileWidth]bool
	for i := range uint64(tileWidth) {
		onPath[tileWidth+i] = p.retains(i)
	}
	for n := 2*tileWidth - 1; n > 1; n-- {
		onPath[n/2] = onPath[n] || onPath[n^1]
		if !onPath[n] && onPath[n^1] {
			nodes = append(nodes, n)
		}
	}
	return nodes
}

// prunedTile returns the stored prunedTile of a tile, or nil if the tile is not pruned.
func (s store) prunedTile(tile uint64) (*prunedTile, error) {
	raw, ok, err := s.get(s.numberKey(kindTile, tile))
	if err != nil || !ok {
		return nil, err
	}
	p := new(prunedTile)
	raw = raw[copy(p.retained[:], raw):]
	upper := hashesCompletedBy(tile) * tlog.HashSize
	if len(raw) != upper+len(p.siblingNodes())*tlog.HashSize {
		return nil, fmt.Errorf("%w: pruned tile %d has %d bytes of hashes", ErrCorrupt, tile, len(raw))
	}
	p.upper, p.siblings = raw[:upper], raw[upper:]
	return p, nil
}

// retainedTree returns the partial Merkle tree that proves the entries of a pruned tile that are still stored. It
// verifies that tree against the tile's root.
func (s store) retainedTree(tile uint64, p *prunedTile) (*tileTree, error) {
	t := &tileTree{1: p.root()}
	for i, node := range p.siblingNodes() {
		t[node] = tlog.Hash(p.siblings[i*tlog.HashSize:])
	}
	err := s.scan(tile*tileWidth, (tile+1)*tileWidth, skipArchived, func(i uint64, e []byte) bool {
		t[tileWidth+i%tileWidth] = tlog.RecordHash(e)
		return true
	})
	t.fill()
	if err == nil && t[1] != p.root() {
		err = fmt.Errorf("%w: the entries of pruned tile %d do not hash to its root", ErrCorrupt, tile)
	}
	return t, err
}

// archivedTile reads a pruned tile from the archive, and verifies it against its root. Errors: ErrArchived.
func (s store) archivedTile(tile uint64, p *prunedTile) ([][]byte, *tileTree, error) {
	entries, t, err := s.archive.verified(tile, p.root())
	if err != nil {
		s.archive.reportFailedRead(tile)
	}
	return entries, t, err
}

// prunedHash returns the root of the Merkle subtree of the given level that ends with entry n. It is used when pruning
// has removed that entry's stored hashes. It reads the archive only if the root cannot be computed from the entries
// that are still stored. `trees` caches the Merkle trees of tiles (runs of 256 entries) between calls.
func (s store) prunedHash(n uint64, level int, trees map[uint64]*tileTree) (h tlog.Hash, err error) {
	tile := n / tileWidth
	p, err := s.prunedTile(tile)
	switch {
	case err != nil:
		return h, err
	case p == nil:
		return s.gapHash(n, level)
	case level >= tileHeight:
		return decodeHash(tile, level-tileHeight, p.upper)
	}
	node := int(tileWidth+n%tileWidth) >> level
	if trees[tile] == nil {
		if trees[tile], err = s.retainedTree(tile, p); err != nil {
			return h, err
		}
	}
	if !trees[tile].known(node) {
		if _, trees[tile], err = s.archivedTile(tile, p); err != nil {
			return h, err
		}
	}
	return trees[tile][node], nil
}
