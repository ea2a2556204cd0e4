package observer

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/cli/internal/client"
	"truceline/cli/offline"
	"truceline/treaty"
)

// ledger tracks the largest verified checkpoint that the node has served, and verifies entries against it.
type ledger struct {
	node   *client.Client
	memory Memory
	policy []byte
	tiles  *tiles

	updating sync.Mutex // held while a newer checkpoint is fetched
	mu       sync.Mutex
	tree     tlog.Tree
	note     []byte // the cosigned checkpoint of tree
	signed   treaty.Time
}

func newLedger(node *client.Client, policy []byte, memory Memory) (*ledger, error) {
	l := &ledger{node: node, memory: memory, policy: policy, tiles: &tiles{Tiles: client.Tiles{Client: node}}}
	if memory.Seen == nil {
		return l, nil
	}
	tree, signed, err := l.open(memory.Seen)
	if err != nil {
		return nil, fmt.Errorf("the checkpoint that was seen last is not this network's: %w", err)
	}
	l.tree, l.note, l.signed = tree, memory.Seen, signed
	return l, nil
}

func (l *ledger) open(note []byte) (tree tlog.Tree, signed treaty.Time, err error) {
	o, err := offline.OpenLedger(note, l.policy)
	if err == nil {
		err = signed.UnmarshalText([]byte(o.Signed))
	}
	if err != nil {
		return tree, 0, err
	}
	return o.Tree, signed, nil
}

// now returns the verified tree, its checkpoint, and the time at which the nations signed that.
func (l *ledger) now() (tree tlog.Tree, note []byte, signed treaty.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tree, l.note, l.signed
}

// update fetches the node's latest checkpoint, and accepts it only if it extends the largest one seen so far.
func (l *ledger) update(ctx context.Context) error {
	l.updating.Lock()
	defer l.updating.Unlock()
	note, err := l.node.GetWithRetry(ctx, "/checkpoint", treaty.MaxCheckpointNote)
	if err != nil {
		return err
	}
	before, last, _ := l.now()
	if string(note) == string(last) {
		return nil
	}
	tree, signed, err := l.open(note)
	switch {
	case err != nil:
		return err
	case tree.N < before.N:
		return fmt.Errorf("%w: the node shows a ledger of %d entries, but showed %d before: it is behind, "+
			"or hides later entries", errFalse, tree.N, before.N)
	case before.N > 0:
		root := tree.Hash
		if tree.N > before.N {
			if root, err = tlog.TreeHash(before.N, l.hashes(ctx, tree)); err != nil {
				return l.classify(err)
			}
		}
		if root != before.Hash {
			err := fmt.Errorf("%w: there are two conflicting ledgers, of %d and %d entries: "+
				"more nations lie than the network tolerates. truceline prove-fork names them",
				errFalse, before.N, tree.N)
			return errors.Join(err, l.remember(note, true))
		}
	}
	if err := l.remember(note, false); err != nil {
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tree, l.note, l.signed = tree, note, signed
	return nil
}

func (l *ledger) remember(note []byte, other bool) error {
	if l.memory.Remember == nil {
		return nil
	}
	return l.memory.Remember(note, other)
}

// hashes returns a reader of the tree's hashes that verifies each against the root.
func (l *ledger) hashes(ctx context.Context, tree tlog.Tree) tlog.HashReader {
	return torchwood.TileHashReaderWithContext(ctx, tree, l.tiles)
}

// entry fetches the entry at an index of the verified tree.
func (l *ledger) entry(ctx context.Context, index uint64) (entry []byte, err error) {
	tree, _, _ := l.now()
	c, err := torchwood.NewClient(l.tiles)
	if err == nil {
		entry, _, err = c.Entry(ctx, tree, int64(index))
	}
	return entry, l.classify(err)
}

// classify classifies an error from proving a hash. A failed request is returned unchanged. Any other error means that
// the node served wrong tiles, so classify clears the cache and wraps errFalse.
func (l *ledger) classify(err error) error {
	if err == nil || errors.Is(err, context.Canceled) || errors.Is(err, errFetch) {
		return err
	}
	l.tiles.forget()
	return fmt.Errorf("%w: the node does not show the ledger that the nations signed: %v", errFalse, err)
}

// errFetch marks a failed request for tiles, as opposed to a failed verification.
var errFetch = errors.New("the node was asked for its ledger")

// tiles caches recently read tiles, because the records about one incident are usually close together in the ledger.
type tiles struct {
	client.Tiles
	mu   sync.Mutex
	held map[tlog.Tile][]byte
	size int
}

// maxTiles is the size limit of the tile cache in bytes.
const maxTiles = 32 << 20

func (t *tiles) ReadTiles(ctx context.Context, want []tlog.Tile) ([][]byte, error) {
	out := make([][]byte, len(want))
	var missing []tlog.Tile
	t.mu.Lock()
	for i, w := range want {
		if out[i] = t.held[w]; out[i] == nil {
			missing = append(missing, w)
		}
	}
	t.mu.Unlock()
	if len(missing) == 0 {
		return out, nil
	}
	read, err := t.Tiles.ReadTiles(ctx, missing)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", errFetch, err)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := range out {
		if out[i] != nil {
			continue
		}
		out[i], read = read[0], read[1:]
		if t.size += len(out[i]); t.held == nil || t.size > maxTiles {
			t.held, t.size = map[tlog.Tile][]byte{}, len(out[i])
		}
		t.held[want[i]] = out[i]
	}
	return out, nil
}

// forget empties the cache, which may hold a forged tile.
func (t *tiles) forget() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.held, t.size = nil, 0
}
