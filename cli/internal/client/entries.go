package client

import (
	"context"
	"fmt"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"
)

// maxKeptBytes bounds the tiles that an Entries keeps. When it is reached, they are all dropped.
const maxKeptBytes = 128 << 20

// Entries reads single entries of one signed tree, and keeps the tiles that it has verified. They are kept for one tree
// only, because the tiles of another would hide a fork. It is not safe for concurrent use.
type Entries struct {
	tree  tlog.Tree
	tiles *keptTiles
}

// Entries returns a reader of the entries under a verified checkpoint.
func (c *Client) Entries(tree tlog.Tree) *Entries {
	return &Entries{tree, &keptTiles{Tiles: Tiles{c}, kept: map[tlog.Tile][]byte{}}}
}

// Prove returns the inclusion path of the entry at an index. It fetches only hashes.
func (e *Entries) Prove(ctx context.Context, index int64) (tlog.RecordProof, error) {
	return tlog.ProveRecord(e.tree.N, index, torchwood.TileHashReaderWithContext(ctx, e.tree, e.tiles))
}

// Entry returns the verified entry at an index.
func (e *Entries) Entry(ctx context.Context, index int64) ([]byte, error) {
	if index < 0 || index >= e.tree.N {
		return nil, fmt.Errorf("the ledger has %d entries", e.tree.N)
	}
	first := index - index%torchwood.TileWidth
	width := int(min(torchwood.TileWidth, e.tree.N-first))
	tile := tlog.Tile{H: torchwood.TileHeight, L: -1, N: index / torchwood.TileWidth, W: width}
	bundle, ok := e.tiles.kept[tile]
	var err error
	if !ok {
		bundle, err = e.fetchBundle(ctx, tile, first)
	}
	var entry []byte
	for i := first; i <= index && err == nil; i++ {
		entry, bundle, err = torchwood.ReadTileEntry(bundle)
	}
	return entry, err
}

// fetchBundle fetches and keeps a tile of entries, after comparing each with its hash in the tree.
func (e *Entries) fetchBundle(ctx context.Context, tile tlog.Tile, first int64) ([]byte, error) {
	indexes := make([]int64, tile.W)
	for i := range indexes {
		indexes[i] = tlog.StoredHashIndex(0, first+int64(i))
	}
	hashes, err := torchwood.TileHashReaderWithContext(ctx, e.tree, e.tiles).ReadHashes(indexes)
	if err != nil {
		return nil, err
	}
	bundle, err := e.tiles.ReadEndpoint(ctx, torchwood.TilePath(tile))
	if err != nil {
		return nil, err
	}
	rest := bundle
	for i, want := range hashes {
		var entry []byte
		if entry, rest, err = torchwood.ReadTileEntry(rest); err != nil || tlog.RecordHash(entry) != want {
			return nil, fmt.Errorf("entry %d is not the one that the nations signed", first+int64(i))
		}
	}
	e.tiles.SaveTiles([]tlog.Tile{tile}, [][]byte{bundle})
	return bundle, nil
}

// keptTiles is like Tiles, but fetches no tile again that has been verified.
type keptTiles struct {
	Tiles
	kept  map[tlog.Tile][]byte
	bytes int
}

func (k *keptTiles) ReadTiles(ctx context.Context, want []tlog.Tile) (out [][]byte, err error) {
	for _, tile := range want {
		b, ok := k.kept[tile]
		if !ok {
			if b, err = k.ReadEndpoint(ctx, torchwood.TilePath(tile)); err != nil {
				return nil, err
			}
		}
		out = append(out, b)
	}
	return out, nil
}

func (k *keptTiles) SaveTiles(tiles []tlog.Tile, data [][]byte) {
	if k.bytes > maxKeptBytes {
		clear(k.kept)
		k.bytes = 0
	}
	for i, tile := range tiles {
		k.bytes += len(data[i]) - len(k.kept[tile])
		k.kept[tile] = data[i]
	}
}
