package observer

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/cli/offline"
	"truceline/treaty"
)

// ledger tracks the largest verified checkpoint that the node has served, and verifies entries against it.
type ledger struct {
	node   Reader
	memory Memory
	policy []byte
	tiles  *tiles

	updating sync.Mutex // held while a newer checkpoint is fetched
	mu       sync.Mutex
	tree     tlog.Tree
	note     []byte // the cosigned checkpoint of tree
	signed   treaty.Time
}

func newLedger(node Reader, policy []byte, memory Memory) (*ledger, error) {
	l := &ledger{node: node, memory: memory, policy: policy, tiles: &tiles{Reader: node}}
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

// state returns the verified ledger's size, the number of nations that cosigned its checkpoint, and the time of
// signing.
func (l *ledger) state() (size uint64, signers int, signed treaty.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	// Count the signature lines, except the log's own signature.
	return uint64(l.tree.N), max(0, strings.Count(string(l.note), "\n\u2014 ")-1), l.signed
}

func (l *ledger) now() (tlog.Tree, []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tree, l.note
}

// update fetches the node's latest checkpoint, and accepts it only if it extends the largest one seen so far.
func (l *ledger) update(ctx context.Context) error {
	l.updating.Lock()
	defer l.updating.Unlock()
	note, err := l.node.Get(ctx, "/checkpoint", treaty.MaxCheckpointNote)
	if err != nil {
		return err
	}
	before, last := l.now()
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

// holding returns a verified tree that includes index, and its checkpoint. It fetches a newer checkpoint if necessary.
func (l *ledger) holding(ctx context.Context, index uint64) (tlog.Tree, []byte, error) {
	if tree, note := l.now(); index < uint64(tree.N) {
		return tree, note, nil
	}
	err := l.update(ctx)
	tree, note := l.now()
	if err == nil && index >= uint64(tree.N) {
		err = fmt.Errorf("%w: entry %d is beyond the ledger that the nations signed, of %d entries", errFalse, index,
			tree.N)
	}
	return tree, note, err
}

// check returns an error unless the ledger holds the given entry at the given index.
func (l *ledger) check(ctx context.Context, index uint64, entry []byte) error {
	tree, _, err := l.holding(ctx, index)
	if err != nil {
		return err
	}
	h, err := l.hashes(ctx, tree).ReadHashes([]int64{tlog.StoredHashIndex(0, int64(index))})
	if err != nil {
		return l.classify(err)
	}
	if h[0] != tlog.RecordHash(entry) {
		return fmt.Errorf("%w: the ledger that the nations signed has a different entry at index %d", errFalse, index)
	}
	return nil
}

// entry fetches the entry at index, with its inclusion proof and the checkpoint.
func (l *ledger) entry(
	ctx context.Context, index uint64,
) (entry []byte, proof tlog.RecordProof, note []byte, err error) {
	tree, note, err := l.holding(ctx, index)
	if err != nil {
		return nil, nil, nil, err
	}
	c, err := torchwood.NewClient(l.tiles)
	if err == nil {
		entry, proof, err = c.Entry(ctx, tree, int64(index))
	}
	return entry, proof, note, l.classify(err)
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

// tiles caches recently read tiles, because the verdicts in one response are usually close together in the ledger.
type tiles struct {
	Reader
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
	read, err := t.Reader.ReadTiles(ctx, missing)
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
