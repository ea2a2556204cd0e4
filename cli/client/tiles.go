package client

import (
	"context"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Tiles reads a ledger's tiles from a node, each bounded in size; torchwood checks what they say.
type Tiles struct{ *Client }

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

func (t Tiles) ReadEndpoint(ctx context.Context, path string) ([]byte, error) {
	return t.GetWithRetry(ctx, "/"+path, torchwood.TileWidth*(treaty.MaxRecord+2))
}

func (t Tiles) SaveTiles([]tlog.Tile, [][]byte) {}
