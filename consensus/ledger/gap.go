package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Range is the half-open range of entry indexes [From, To).
type Range struct {
	From uint64 `json:"from"`
	To   uint64 `json:"to"`
}

// Len returns the number of entries.
func (r Range) Len() uint64 { return r.To - r.From }

// Missing returns the entries that a start from a snapshot has skipped, and that are not fetched yet.
func (l *tree) Missing() Range {
	if r := l.missing.Load(); r != nil && r.Len() > 0 {
		return *r
	}
	return Range{}
}

// checkPresent returns ErrIncomplete if an entry in [from, to) is missing.
func (l *tree) checkPresent(from, to uint64) error {
	if r := l.Missing(); max(from, r.From) < min(to, r.To) {
		return fmt.Errorf("%w: entries [%d, %d)", ErrIncomplete, r.From, r.To)
	}
	return nil
}

// errGapEdge means that a peer's entries do not lead to the stored Merkle hashes at the end of the missing range.
var errGapEdge = fmt.Errorf("%w: they do not lead to the hashes at the end of the gap", ErrMismatch)

// gap is the stored form of the range of entries that a start from a snapshot has skipped. A log has at most one gap,
// and the zero value means none.
type gap struct {
	From uint64 `cbor:"1,keyasint"`
	End  edge   `cbor:"2,keyasint"`
}

func (s store) gap() (g gap, err error) {
	raw, ok, err := s.get(s.key(kindGap))
	if err != nil || !ok {
		return g, err
	}
	err = treaty.DecodeStored(raw, &g)
	if err != nil || g.From >= g.End.Size || len(g.End.Hashes) != bits.OnesCount64(g.End.Size) {
		return gap{}, fmt.Errorf("%w: the range of missing entries is invalid", ErrCorrupt)
	}
	return g, nil
}

func (s store) putGap(b kv.Batch, g gap) error {
	if g.From == g.End.Size {
		return b.Delete(s.key(kindGap), nil)
	}
	return b.Set(s.key(kindGap), treaty.Encode(&g), nil)
}

// loadGap updates the missing range from the store.
func (l *tree) loadGap() error {
	g, err := l.store.gap()
	if err == nil {
		l.missing.Store(&Range{g.From, g.End.Size})
	}
	return err
}

// gapHash is the last resort for a Merkle hash that ends with entry n, after a lookup has found nothing in the store.
// If the entry was skipped by a start from a snapshot and is still missing, the hash can only be one of the subtree
// roots that the snapshot supplied. Otherwise a concurrent fetch has just added the entry, so gapHash reads the store
// again.
func (s store) gapHash(n uint64, level int) (tlog.Hash, error) {
	g, err := s.gap()
	if err != nil {
		return tlog.Hash{}, err
	}
	if g.From <= n && n < g.End.Size {
		return g.End.hash(n, level)
	}
	raw, ok, err := s.get(s.numberKey(kindHashes, n)) // a concurrent Backfill may have stored the hashes
	if err != nil {
		return tlog.Hash{}, err
	}
	if ok {
		return decodeHash(n, level, raw)
	}
	// a concurrent StoreExcerpt may have added the tile
	if p, err := s.prunedTile(n / tileWidth); err != nil || p == nil {
		return tlog.Hash{}, cmp.Or(err, fmt.Errorf("%w: no hashes stored for entry %d", ErrCorrupt, n))
	}
	return s.prunedHash(n, level, map[uint64]*tileTree{})
}

// skipTo sets the checker's Merkle tree to the subtree roots in e, so that checking can continue after missing entries.
func (c *checker) skipTo(e edge) {
	c.next = e.Size
	for i, rest := 0, e.Size; rest > 0; i++ {
		level := bits.Len64(rest) - 1
		c.levels[level], rest = e.Hashes[i], rest-1<<level
	}
}

// Backfill durably stores the oldest missing entries, which come from an untrusted peer. If they fill the whole missing
// range, they must lead to the known Merkle hashes at its end. Otherwise they must lead to the root of cert. Backfill
// may run concurrently with any other method, but not with itself. Errors: ErrMismatch.
func (l *Ledger) Backfill(entries [][]byte, cert *treaty.Certificate) error {
	missing := l.Missing()
	if len(entries) == 0 || uint64(len(entries)) > missing.Len() {
		return fmt.Errorf("%w: got %d entries, and %d are missing", ErrMismatch, len(entries), missing.Len())
	}
	leaves := make([]leaf, len(entries))
	for i, e := range entries {
		leaves[i] = leaf{entry: e, id: treaty.HashOf(e)}
	}
	b := l.cfg.DB.NewBatch()
	defer func() { _ = b.Close() }()
	t, err := l.store.fillGap(b, leaves)
	if err == nil && t.end() < missing.To {
		err = l.stageBackfilledCertificate(b, t, cert)
	}
	if public := publicLeaves(leaves); err == nil && l.public != nil && len(public) > 0 {
		_, err = l.public.store.fillGap(b, public)
	}
	if err == nil {
		err = b.Commit(kv.Sync)
	}
	if err == nil && l.public != nil {
		err = l.public.loadGap()
	}
	if err != nil {
		return fmt.Errorf("backfill from entry %d: %w", missing.From, err)
	}
	return l.loadGap()
}

func (l *Ledger) stageBackfilledCertificate(b kv.Batch, t *layer, cert *treaty.Certificate) error {
	if err := l.checkCertificate(cert); err != nil {
		return fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	if root, err := t.root(t.end()); err != nil || root != cert.Checkpoint.Root || t.end() != cert.Checkpoint.Size {
		return cmp.Or(err, fmt.Errorf("%w: height %d has another size or root", ErrMismatch, cert.Height))
	}
	return b.Set(l.store.numberKey(kindCertificate, cert.Height), treaty.Encode(cert), nil)
}

// fillGap adds to b the leaves at the start of the missing range. If they fill the whole range, fillGap verifies them
// against the known Merkle hashes at its end.
func (s store) fillGap(b kv.Batch, leaves []leaf) (*layer, error) {
	g, err := s.gap()
	if err != nil {
		return nil, err
	}
	t, err := treeBase{g.From, s}.extend(leaves)
	if err != nil {
		return nil, err
	}
	e, err := t.edge()
	if err != nil || e.Size >= g.End.Size && !slices.Equal(e.Hashes, g.End.Hashes) {
		return nil, cmp.Or(err, errGapEdge)
	}
	if err := s.putLeaves(b, g.From, leaves, t.hashes.items); err != nil {
		return nil, err
	}
	return t, errors.Join(s.keepLaterIDs(b, leaves, g.End.Size), s.putGap(b, gap{t.end(), g.End}))
}

// keepLaterIDs repairs the index from ids to entries, after older leaves were added to b. The tally can derive the same
// entry twice, and the id must then point to the last copy. Adding an older leaf overwrites that pointer, so
// keepLaterIDs restores every pointer to an entry at or after `end`.
func (s store) keepLaterIDs(b kv.Batch, leaves []leaf, end uint64) error {
	for _, lf := range leaves {
		if !treaty.IsDerived(lf.entry) {
			continue
		}
		later, found, err := s.indexOf(lf.id)
		if found && later >= end {
			err = b.Set(s.idKey(lf.id), kv.Uint64(later), nil)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
