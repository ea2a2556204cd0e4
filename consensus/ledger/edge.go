package ledger

import (
	"fmt"
	"math/bits"

	"golang.org/x/mod/sumdb/tlog"
)

// edge is the right edge of a Merkle tree: the roots of its full subtrees, the largest first. It suffices to extend
// the tree, and to prove all later entries.
type edge struct {
	Size   uint64      `cbor:"1,keyasint"`
	Hashes []tlog.Hash `cbor:"2,keyasint,omitempty"`
}

// hash returns the root of the subtree of the given level that ends with entry n. It returns ErrIncomplete if that root
// is not among e.Hashes.
func (e edge) hash(n uint64, level int) (tlog.Hash, error) {
	i := bits.OnesCount64(e.Size >> (level + 1))
	if e.Size>>level&1 == 0 || n+1 != e.Size>>level<<level || i >= len(e.Hashes) {
		return tlog.Hash{}, fmt.Errorf("%w: hashes of entry %d", ErrIncomplete, n)
	}
	return e.Hashes[i], nil
}

// ReadHashes implements tlog.HashReader.
func (e edge) ReadHashes(indexes []int64) (hashes []tlog.Hash, err error) {
	hashes = make([]tlog.Hash, len(indexes))
	for i, index := range indexes {
		level, k := tlog.SplitStoredHashIndex(index)
		if hashes[i], err = e.hash((uint64(k)+1)<<level-1, level); err != nil {
			return nil, err
		}
	}
	return hashes, nil
}

// edge returns the right edge of the Merkle tree (the roots of its full subtrees) after the layer's last entry.
func (t *layer) edge() (e edge, err error) {
	e.Size = t.end()
	var indexes []int64
	for level := bits.Len64(e.Size) - 1; level >= 0; level-- {
		if e.Size>>level&1 == 1 {
			indexes = append(indexes, tlog.StoredHashIndex(level, int64(e.Size>>level-1)))
		}
	}
	e.Hashes, err = t.ReadHashes(indexes)
	return e, err
}

// treeBase is a Merkle tree of a given size that leaves can be appended to.
type treeBase struct {
	size   uint64
	hashes tlog.HashReader
}

// extend returns a layer that appends the given leaves to base. The layer has no tally.
func (base treeBase) extend(leaves []leaf) (*layer, error) {
	t, err := newLayer(nil, nil, base.size, base.hashes)
	for i := 0; i < len(leaves) && err == nil; i++ {
		err = t.push(leaves[i].entry, leaves[i].id)
	}
	return t, err
}

// edgeAfter returns the right edge of the Merkle tree after appending the given leaves to base.
func (base treeBase) edgeAfter(leaves []leaf) (edge, error) {
	t, err := base.extend(leaves)
	if err != nil {
		return edge{}, err
	}
	return t.edge()
}
