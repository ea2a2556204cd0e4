package archive

import (
	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"
)

// tree builds a ledger's Merkle tree incrementally. It keeps only the right edge in memory: the partial tile of each
// level.
type tree struct {
	done   func(tlog.Tile, []byte) error // receives each tile
	levels []edge
}

type edge struct {
	full   int64 // number of full tiles at this level
	hashes []tlog.Hash
}

// add appends h to a level of tiles. Level 0 holds leaf hashes, and each higher level the roots of the full tiles
// below.
func (t *tree) add(level int, h tlog.Hash) error {
	if level == len(t.levels) {
		t.levels = append(t.levels, edge{})
	}
	e := &t.levels[level]
	if e.hashes = append(e.hashes, h); len(e.hashes) < width {
		return nil
	}
	err := t.write(level)
	up := perfectRoot(e.hashes)
	e.full, e.hashes = e.full+1, e.hashes[:0]
	if err != nil {
		return err
	}
	return t.add(level+1, up)
}

// perfectRoot returns the Merkle root of hs, whose length must be a power of two.
func perfectRoot(hs []tlog.Hash) tlog.Hash {
	if len(hs) == 1 {
		return hs[0]
	}
	return tlog.NodeHash(perfectRoot(hs[:len(hs)/2]), perfectRoot(hs[len(hs)/2:]))
}

// root returns the RFC 6962 root of all leaves so far. It splits them into perfect subtrees, the largest first, and
// joins those from the right.
func (t *tree) root() tlog.Hash {
	var parts []tlog.Hash
	for level := len(t.levels) - 1; level >= 0; level-- {
		rest := t.levels[level].hashes
		for size := width / 2; size > 0; size /= 2 {
			if len(rest) >= size {
				parts, rest = append(parts, perfectRoot(rest[:size])), rest[size:]
			}
		}
	}
	if len(parts) == 0 {
		empty, _ := tlog.TreeHash(0, nil)
		return empty
	}
	root := parts[len(parts)-1]
	for i := len(parts) - 2; i >= 0; i-- {
		root = tlog.NodeHash(parts[i], root)
	}
	return root
}

// finish writes the tiles that are not full.
func (t *tree) finish() error {
	for level := range t.levels {
		if len(t.levels[level].hashes) > 0 {
			if err := t.write(level); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *tree) write(level int) error {
	e := &t.levels[level]
	b := make([]byte, 0, len(e.hashes)*tlog.HashSize)
	for _, h := range e.hashes {
		b = append(b, h[:]...)
	}
	return t.done(tlog.Tile{H: 8, L: level, N: e.full, W: len(e.hashes)}, b)
}

// tilePath returns a tile's path, as specified by c2sp.org/tlog-tiles.
func tilePath(t tlog.Tile) string { return torchwood.TilePath(t) }
