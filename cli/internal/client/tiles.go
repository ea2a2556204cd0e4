package client

import (
	"context"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Tiles is a torchwood.TileReader that fetches a ledger's tiles from a node, with a size limit. torchwood verifies
// their hashes.
type Tiles struct{ *Client }

// ReadTiles fetches the given tiles, in order.
func (t Tiles) ReadTiles(ctx context.Context, want []tlog.Tile) (out [][]byte, err error) {
	for _, w := range want {
		b, err := t.ReadEndpoint(ctx, torchwood.TilePath(w))
		if err != nil {
			return nil, err
		}
		out = append(out, b)
	}
	return out, nil
}

// ReadEndpoint fetches the file at path, up to the size of a full entry bundle.
func (t Tiles) ReadEndpoint(ctx context.Context, path string) ([]byte, error) {
	return t.GetWithRetry(ctx, "/"+path, torchwood.TileWidth*(treaty.MaxRecord+2))
}

// SaveTiles does nothing. A reader that returns to a tile uses Entries.
func (t Tiles) SaveTiles([]tlog.Tile, [][]byte) {}
