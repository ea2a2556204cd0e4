package archive

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/treaty"
)

// fileChecker compares the files of a saved ledger that Read does not need, such as the tiles of hashes, with what the
// entries give. A web server passes those files on to other verifiers.
type fileChecker struct {
	ctx  context.Context
	from Source
	// widths holds the tiles that are not compared yet. The key has the width 0, because each save leaves its partial
	// tiles beside the longer ones.
	widths map[tlog.Tile][]int
	others []string
}

func newFileChecker(ctx context.Context, from Source, names []string) *fileChecker {
	k := &fileChecker{ctx: ctx, from: from, widths: map[tlog.Tile][]int{}}
	isArchive := !slices.Contains(names, FoundingPath)
	for _, name := range names {
		path, compressed := strings.CutSuffix(name, ".gz")
		switch tile, err := torchwood.ParseTilePath(path); {
		case err == nil && compressed && tile.L == -1 && isArchive: // a node's archive runs ahead of its checkpoint
		case err != nil || compressed:
			k.others = append(k.others, name)
		default:
			w := tile.W
			tile.W = 0
			k.widths[tile] = append(k.widths[tile], w)
		}
	}
	return k
}

// tile compares the files of a tile, at any width, with the tile's true content.
func (k *fileChecker) tile(t tlog.Tile, content []byte) error {
	key := t
	key.W = 0
	for _, w := range k.widths[key] {
		saved := key
		saved.W = w
		b, err := k.from(k.ctx, tilePath(saved), maxBundle)
		if err != nil {
			return err
		}
		whole := len(b) == w*tlog.HashSize
		if t.L == -1 {
			_, err := split(b, w)
			whole = err == nil
		}
		if w > t.W {
			return errBeyond(saved)
		}
		if !whole || !bytes.HasPrefix(content, b) {
			return fmt.Errorf("%w: %s does not match the entries", ErrWrong, tilePath(saved))
		}
	}
	delete(k.widths, key)
	return nil
}

func errBeyond(t tlog.Tile) error {
	return fmt.Errorf("%w: the checkpoint does not cover %s: run truceline ledger save again to complete the folder",
		ErrWrong, tilePath(t))
}

// finish checks the files that are not tiles. `p` has verified the post-quantum checkpoint, if that was readable.
func (k *fileChecker) finish(net *treaty.Network, p *protector) error {
	for tile, widths := range k.widths {
		tile.W = widths[0]
		return errBeyond(tile)
	}
	for _, name := range k.others {
		b, err := k.from(k.ctx, name, treaty.MaxFounding)
		ok := false
		switch name {
		case CheckpointPath:
			ok = true
		case FoundingPath:
			saved, err := treaty.VerifyFounding(b)
			ok = err == nil && saved.Digest == net.Digest
		case PolicyPath:
			ok = bytes.Equal(offline.Restore(b), net.Policy())
		case PostQuantumPath:
			ok = p.note != nil
		case PostQuantumPolicyPath:
			ok = p.log != nil && bytes.Equal(exportdir.PlainText(b), exportdir.PlainText(p.log.Policy()))
		default:
			return fmt.Errorf("%w: %w", ErrWrong, exportdir.Unknown(name))
		}
		if err != nil || !ok {
			return fmt.Errorf("%w: %s was altered", ErrWrong, name)
		}
	}
	return nil
}
