package ledger

import (
	"fmt"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"
)

// maxTileLevel is the highest tile level in a tree of 2^62 leaves, with tiles of width 256.
const maxTileLevel = 7

// checkTile returns ErrNotFound if a requested tile is malformed, and ErrNotFinal if it extends beyond the cosigned
// size.
func (l *tree) checkTile(t tlog.Tile) error {
	if t.H != torchwood.TileHeight || t.L < -1 || t.L > maxTileLevel || t.N < 0 || t.W < 1 ||
		t.W > torchwood.TileWidth {
		return fmt.Errorf("%w: no tile of height %d, level %d, number %d, width %d", ErrNotFound, t.H, t.L, t.N, t.W)
	}
	level := max(t.L, 0) * torchwood.TileHeight
	// `have` is the number of hashes at this level that the cosigned checkpoint covers. The first comparison prevents
	// an overflow in the second.
	if have := l.CosignedSize() >> level; uint64(t.N) > have/torchwood.TileWidth || uint64(t.N)*torchwood.TileWidth+uint64(t.W) > have {
		return fmt.Errorf("%w: %s", ErrNotFinal, torchwood.TilePath(t))
	}
	return nil
}

// Tile returns a C2SP tlog-tiles tile, as named by torchwood.ParseTilePath; level -1 is an entry bundle. A partial tile
// of any width is served once the cosigned tree covers it. The bytes of a tile never change. Errors: ErrNotFinal if the
// tile may exist later, ErrNotFound if it never will.
func (l *tree) Tile(t tlog.Tile) ([]byte, error) {
	if t.L == -1 {
		return l.EntryTile(t)
	}
	if err := l.checkTile(t); err != nil {
		return nil, err
	}
	return tlog.ReadTileData(t, l.store)
}

// EntryTile returns a C2SP tlog-tiles entry bundle, in which a 16-bit length precedes each entry.
func (l *tree) EntryTile(t tlog.Tile) ([]byte, error) {
	t.L = -1
	if err := l.checkTile(t); err != nil {
		return nil, err
	}
	var out []byte
	from := uint64(t.N) * torchwood.TileWidth
	if err := l.checkPresent(from, from+uint64(t.W)); err != nil {
		return nil, err
	}
	for e, err := range l.store.entries(from, from+uint64(t.W)) {
		if err == nil {
			out, err = torchwood.AppendTileEntry(out, e)
		}
		if err != nil {
			return nil, err
		}
	}
	return out, nil
}
