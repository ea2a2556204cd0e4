package mirror

import (
	"context"
	"errors"
	"fmt"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/publish/archive"
	"truceline/treaty"
)

// errWithheld means that a node has shown a checkpoint, and refuses a part of its tree.
var errWithheld = errors.New("NOT VERIFIED: entries that the nations have signed are withheld")

// tiles reads the files of one signed tree (c2sp.org/tlog-tiles). It is a torchwood.TileReader.
type tiles struct {
	from archive.Source
	tree tlog.Tree
	kept map[tlog.Tile][]byte // verified tiles of hashes
	// failure is the error of a request, as opposed to that of a verification.
	failure error
}

// rootAt returns the root of the tree's first `size` entries.
func (t *tiles) rootAt(ctx context.Context, size int64) (tlog.Hash, error) {
	if size == t.tree.N {
		return t.tree.Hash, nil
	}
	root, err := tlog.TreeHash(size, torchwood.TileHashReaderWithContext(ctx, t.tree, t))
	return root, t.explain(err)
}

// entries returns the unverified entries from index `from` to the end of its tile.
func (t *tiles) entries(ctx context.Context, from int64) (entries [][]byte, _ error) {
	const width = torchwood.TileWidth
	first := from - from%width
	tile := tlog.Tile{H: torchwood.TileHeight, L: -1, N: from / width, W: int(min(width, t.tree.N-first))}
	rest, err := t.ReadEndpoint(ctx, torchwood.TilePath(tile))
	for i := first; i < first+int64(tile.W) && err == nil; i++ {
		var entry []byte
		if entry, rest, err = torchwood.ReadTileEntry(rest); i >= from {
			entries = append(entries, entry)
		}
	}
	return entries, t.explain(err)
}

func (t *tiles) explain(err error) error {
	switch {
	case err == nil:
		return nil
	case statusOf(t.failure) != 0:
		return fmt.Errorf("%w: %v", errWithheld, t.failure)
	case t.failure != nil:
		return t.failure
	}
	return fmt.Errorf("%w: this is not the ledger that the nations signed: %v", errFalse, err)
}

func (t *tiles) ReadEndpoint(ctx context.Context, path string) (b []byte, _ error) {
	b, t.failure = get(ctx, t.from, path, torchwood.TileWidth*(treaty.MaxRecord+2))
	return b, t.failure
}

func (t *tiles) ReadTiles(ctx context.Context, want []tlog.Tile) (out [][]byte, err error) {
	for _, tile := range want {
		b, ok := t.kept[tile]
		if !ok {
			if b, err = t.ReadEndpoint(ctx, torchwood.TilePath(tile)); err != nil {
				return nil, err
			}
		}
		out = append(out, b)
	}
	return out, nil
}

// SaveTiles keeps the tiles of the last proof, most of which the next proof needs too.
func (t *tiles) SaveTiles(verified []tlog.Tile, data [][]byte) {
	t.kept = map[tlog.Tile][]byte{}
	for i, tile := range verified {
		t.kept[tile] = data[i]
	}
}
