package ledger

import (
	"errors"
	"fmt"
	"math/bits"
	"slices"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// A node that started from a snapshot lacks a range of entries, called the gap. This file fills the gap with Excerpts
// from peers, from its end backwards.
//
// The node knows the Merkle tree's edge (the roots of its full subtrees) at the end of the gap. An Excerpt states the
// edge at which it starts. Appending the Excerpt's entries to the stated edge must yield the known edge, which proves
// both the entries and the stated edge. The entries are stored as if they had been pruned, but without a file in the
// archive.

// NextExcerpt returns the request for the newest missing entries.
func (l *Ledger) NextExcerpt(budget uint64) ExcerptRequest {
	missing := l.Missing()
	req := ExcerptRequest{From: missing.From, To: missing.To, Budget: budget}
	if l.public != nil {
		req.PublicTo = l.public.Missing().To
	}
	return req
}

// StoreExcerpt verifies a peer's answer to NextExcerpt, and stores it durably. The peer could omit entries, so
// `confirm` must return an error unless an honest nation has the same ContentsDigest for the range. StoreExcerpt may
// run concurrently with any method but itself and Backfill. Errors: ErrMismatch, ErrNotFinal, and any error from
// `confirm`.
func (l *Ledger) StoreExcerpt(x *Excerpt, confirm func(Range, treaty.Hash) error) error {
	g, err := l.store.gap()
	if err != nil {
		return err
	}
	// Wait until a checkpoint after the missing range is cosigned. An Excerpt replaces whole tiles (runs of 256
	// entries), which could delete an earlier cosigned checkpoint while it is still being served.
	if l.CosignedSize() < g.End.Size {
		return fmt.Errorf("%w: no checkpoint after the snapshot is cosigned", ErrNotFinal)
	}
	w := &excerptWriter{store: l.store, batch: l.cfg.DB.NewBatch(), gap: g}
	defer func() { _ = w.batch.Close() }()
	from := x.Start.Size
	switch {
	case from >= g.End.Size || len(x.Start.Hashes) != bits.OnesCount64(from):
		err = fmt.Errorf("%w: the excerpt has an invalid starting edge at size %d", ErrMismatch, from)
	case g.End.Size%tileWidth != 0:
		err = w.addEntries(x)
	default:
		err = errors.Join(w.addTiles(x), l.stageExcerptCertificates(w.batch, x))
	}
	if err == nil && l.public != nil && len(w.derived) > 0 {
		err = l.public.store.fillGapEnd(w.batch, x.Public, publicLeaves(w.derived))
	}
	if err == nil {
		err = confirm(Range{from, g.End.Size}, w.contents.sum())
	}
	if err == nil {
		err = l.store.putGap(w.batch, gap{min(g.From, from), x.Start})
	}
	if err == nil {
		err = w.batch.Commit(kv.Sync)
	}
	if err == nil && l.public != nil {
		err = l.public.loadGap()
	}
	if err != nil {
		return fmt.Errorf("entries before %d: %w", g.End.Size, err)
	}
	return l.loadGap()
}

// An excerptWriter verifies an Excerpt while it adds it to a batch.
type excerptWriter struct {
	store    store
	batch    kv.Batch
	gap      gap
	contents contentsHash
	derived  []leaf // the tally's results among the missing entries, for the public log
}

// track adds an entry to the contents digest and, if it belongs in the public log, to w.derived.
func (w *excerptWriter) track(index uint64, lf leaf) {
	w.contents.add(index, lf.entry)
	if index >= w.gap.From && treaty.IsDerived(lf.entry) {
		w.derived = append(w.derived, lf)
	}
}

// addEntries adds the newest missing entries to the batch. It is used when the missing range ends in the middle of a
// tile (a run of 256 entries), and adds only the entries of that tile.
func (w *excerptWriter) addEntries(x *Excerpt) error {
	if end := w.gap.End.Size; x.Start.Size != max(w.gap.From, end-end%tileWidth) || len(x.Entries) >= tileWidth {
		return fmt.Errorf("%w: %d entries from %d are not the gap's partial tile", ErrMismatch,
			len(x.Entries), x.Start.Size)
	}
	leaves := make([]leaf, len(x.Entries))
	for i, entry := range x.Entries {
		leaves[i] = leaf{entry: entry, id: treaty.HashOf(entry)}
		w.track(x.Start.Size+uint64(i), leaves[i])
	}
	return w.store.putBefore(w.batch, w.gap, x.Start, leaves)
}

// putBefore adds to b the given leaves, which must be the last entries of the missing range g. `start` describes the
// Merkle tree just before these leaves. putBefore fails unless appending the leaves to `start` yields the known hashes
// at the end of g.
func (s store) putBefore(b kv.Batch, g gap, start edge, leaves []leaf) error {
	if start.Size < g.From || start.Size+uint64(len(leaves)) != g.End.Size ||
		len(start.Hashes) != bits.OnesCount64(start.Size) {
		return fmt.Errorf("%w: %d entries after an edge at size %d do not end the gap [%d, %d)", ErrMismatch,
			len(leaves), start.Size, g.From, g.End.Size)
	}
	t, err := treeBase{start.Size, start}.extend(leaves)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrMismatch, err)
	}
	if e, err := t.edge(); err != nil || !slices.Equal(e.Hashes, g.End.Hashes) {
		return errGapEdge
	}
	if err := s.putLeaves(b, start.Size, leaves, t.hashes.items); err != nil {
		return err
	}
	return s.keepLaterIDs(b, leaves, g.End.Size)
}

// fillGapEnd verifies the last entries of the missing range and adds them to b, as putBefore does. It also shortens the
// stored range of missing entries.
func (s store) fillGapEnd(b kv.Batch, start edge, leaves []leaf) error {
	g, err := s.gap()
	if err != nil {
		return err
	}
	return errors.Join(s.putBefore(b, g, start, leaves), s.putGap(b, gap{g.From, start}))
}

// addTiles verifies the Excerpt's whole tiles against the known Merkle hashes at the end of the missing range, and adds
// them to the batch.
func (w *excerptWriter) addTiles(x *Excerpt) error {
	g, at := w.gap, x.Start.Size
	if at < g.From-g.From%tileWidth || at+uint64(len(x.Tiles))*tileWidth != g.End.Size {
		return fmt.Errorf("%w: %d tiles from entry %d do not end the gap [%d, %d)", ErrMismatch,
			len(x.Tiles), at, g.From, g.End.Size)
	}
	if err := w.dropPartialTile(at); err != nil {
		return err
	}
	var tree checker
	tree.skipTo(x.Start)
	for _, t := range slices.Backward(x.Tiles) {
		row, root, err := t.verify()
		if err != nil {
			return err
		}
		row.upper = tree.pushSubtree(at, tileHeight, root)
		if err := w.putTile(at, &t, row); err != nil {
			return err
		}
		at += tileWidth
	}
	for i, rest := 0, at; rest > 0; i++ {
		level := bits.Len64(rest) - 1
		if tree.levels[level] != g.End.Hashes[i] {
			return errGapEdge
		}
		rest -= 1 << level
	}
	return nil
}

// verify checks the structure of a received tile (256 entries). It returns the tile in the form in which it is stored,
// and its Merkle root. The caller must still set prunedTile.upper, which depends on the earlier tiles.
func (t *excerptTile) verify() (row *prunedTile, root tlog.Hash, err error) {
	row = new(prunedTile)
	if len(t.Offsets) == 0 && len(t.Entries) == 0 && len(t.Hashes) == tlog.HashSize {
		return row, tlog.Hash(t.Hashes), nil
	}
	if len(t.Offsets) == 0 || len(t.Offsets) != len(t.Entries) {
		return nil, root, fmt.Errorf("%w: a tile has %d offsets for %d entries", ErrMismatch,
			len(t.Offsets), len(t.Entries))
	}
	var tree tileTree
	for i, offset := range t.Offsets {
		if i > 0 && offset <= t.Offsets[i-1] {
			return nil, root, fmt.Errorf("%w: a tile's offsets do not ascend", ErrMismatch)
		}
		row.retain(uint64(offset))
		tree[tileWidth+int(offset)] = tlog.RecordHash(t.Entries[i])
	}
	nodes := row.siblingNodes()
	if len(t.Hashes) != len(nodes)*tlog.HashSize {
		return nil, root, fmt.Errorf("%w: a tile has %d bytes of hashes for %d nodes", ErrMismatch,
			len(t.Hashes), len(nodes))
	}
	for i, node := range nodes {
		tree[node] = tlog.Hash(t.Hashes[i*tlog.HashSize:])
	}
	tree.fill()
	row.siblings = t.Hashes
	return row, tree[1], nil
}

func (w *excerptWriter) putTile(from uint64, t *excerptTile, row *prunedTile) error {
	s, leaves := w.store, make([]leaf, len(t.Entries))
	err := w.batch.Set(s.numberKey(kindTile, from/tileWidth), row.encode(), nil)
	for i, entry := range t.Entries {
		index := from + uint64(t.Offsets[i])
		leaves[i] = leaf{entry: entry, id: treaty.HashOf(entry)}
		w.track(index, leaves[i])
		err = errors.Join(err, w.batch.Set(s.numberKey(kindEntry, index), entry, nil),
			w.batch.Set(s.idKey(leaves[i].id), kv.Uint64(index), nil))
	}
	return errors.Join(err, s.keepLaterIDs(w.batch, leaves, w.gap.End.Size))
}

// dropPartialTile handles the tile (256 entries) in which the missing range begins. This node already has the first
// part of that tile, but the Excerpt replaces the whole tile. So dropPartialTile deletes this node's hashes and seals
// there. It also deletes the certificates and cosigned checkpoints that end in that part, because the Excerpt may lack
// the hashes for their roots.
func (w *excerptWriter) dropPartialTile(from uint64) (err error) {
	s, to := w.store, w.gap.From
	if from >= to {
		return nil
	}
	remove := func(key []byte) { err = errors.Join(err, w.batch.Delete(key, nil)) }
	readErr := s.eachRetained(from, to, func(i uint64, entry []byte) error {
		remove(s.numberKey(kindHashes, i))
		remove(s.numberKey(kindNote, i+1))
		if treaty.PeekType(entry) == treaty.TypeSeal {
			remove(s.numberKey(kindEntry, i))
			remove(s.idKey(treaty.HashOf(entry)))
		}
		return nil
	})
	it, iterErr := s.db.NewIter(s.key(kindCertificate), s.key(kindCertificate+1))
	if iterErr != nil {
		return iterErr
	}
	for ok := it.First(); ok; ok = it.Next() {
		c, decodeErr := treaty.DecodeCertificate(it.Value())
		if decodeErr != nil || c.Checkpoint.Size > to {
			break
		}
		if c.Checkpoint.Size > from {
			remove(it.Key())
		}
	}
	return errors.Join(err, readErr, it.Close())
}

// stageExcerptCertificates verifies the Excerpt's certificates. It adds a certificate to b only if the Excerpt contains
// the last entry that the certificate covers, because otherwise the certificate's root cannot be recomputed.
func (l *Ledger) stageExcerptCertificates(b kv.Batch, x *Excerpt) error {
	if len(x.Certificates) > maxExcerptEntries/certificateEvery+1 {
		return fmt.Errorf("%w: too many certificates in an excerpt: %d", ErrMismatch, len(x.Certificates))
	}
	for _, raw := range x.Certificates {
		c, err := treaty.DecodeCertificate(raw)
		if err == nil {
			err = l.checkCertificate(c)
		}
		if err != nil {
			return fmt.Errorf("%w: %w", ErrMismatch, err)
		}
		last := c.Checkpoint.Size - 1
		tile := (last - x.Start.Size) / tileWidth
		if last < x.Start.Size || tile >= uint64(len(x.Tiles)) ||
			!slices.Contains(x.Tiles[len(x.Tiles)-1-int(tile)].Offsets, byte(last)) {
			continue
		}
		if err := b.Set(l.store.numberKey(kindCertificate, c.Height), raw, nil); err != nil {
			return err
		}
	}
	return nil
}

// AddSealedDays merges a peer's daily summaries of which nations sealed when into this node's own. The summaries
// replace the seals that this node skipped by starting from a snapshot. An honest nation must have confirmed the
// summaries.
func (l *Ledger) AddSealedDays(days []SealedDay) error {
	l.surveyMu.Lock()
	defer l.surveyMu.Unlock()
	for _, d := range days {
		q, err := l.SealedQuarters(d.Midnight)
		if err != nil {
			return err
		}
		for i, nations := range d.Quarters {
			q[i] |= nations
		}
		// The next StoreExcerpt syncs the write.
		err = l.cfg.DB.Set(l.store.numberKey(kindQuarters, uint64(d.Midnight)), treaty.Encode(&q), kv.NoSync)
		if err != nil {
			return err
		}
	}
	return nil
}

// skipFetchedTiles advances the progress of pruning (st.Pruned) over the tiles that were fetched from peers. Such tiles
// (runs of 256 entries) arrive without their uncited seals, so they need no pruning. It does not go beyond the entries
// that were scanned for citations (st.Surveyed). It returns the index at which the next fetched tile begins; ok is
// false if there is none.
func (l *Ledger) skipFetchedTiles(st *pruneState) (next uint64, ok bool, err error) {
	s, from := l.store, st.Pruned
	it, err := s.db.NewIter(s.numberKey(kindTile, from/tileWidth), s.key(kindTile+1))
	if err != nil {
		return 0, false, err
	}
	for ok = it.First(); ok; ok = it.Next() {
		tile, _ := decodeNumber("key", it.Key()[2:]) // fsck reports a malformed key
		if next = tile * tileWidth; next != st.Pruned || next+tileWidth > st.Surveyed {
			break
		}
		st.Pruned += tileWidth
	}
	if err := it.Close(); err != nil || st.Pruned == from {
		return next, ok, err
	}
	cited, err := s.numbers(kindCited, from, st.Pruned)
	b := l.cfg.DB.NewBatch()
	defer func() { _ = b.Close() }()
	for _, index := range cited {
		err = errors.Join(err, b.Delete(s.numberKey(kindCited, index), nil))
	}
	if err := errors.Join(err, b.Set(s.key(kindPruneState), treaty.Encode(st), nil)); err != nil {
		return 0, false, err
	}
	if err := b.Commit(kv.NoSync); err != nil { // after a power cut, the same tiles are skipped again
		return 0, false, err
	}
	l.prunedSize.Store(st.Pruned)
	return next, ok, nil
}

// pruneLimit returns the ledger size beyond which nothing may be pruned. While entries that were fetched from peers lie
// beyond the pruned size, it also sets r.Keep to zero, so that pruning reaches them sooner.
func (l *Ledger) pruneLimit(st *pruneState, r *Retention) (uint64, error) {
	fetched, anyFetched, err := l.skipFetchedTiles(st)
	limit := l.markSize.Load() // Open replays the entries after the stored tally state, and must not need the archive
	if err != nil {
		return 0, err
	}
	// Entries that were fetched from peers get their archive files only once PrunedSize has passed them. So prune the
	// entries before them without waiting for the configured age.
	if anyFetched {
		limit, r.Keep = min(limit, fetched), 0
	}
	if r.Now == 0 {
		return limit, nil
	}
	// A copy of a ledger that has ended starts from the last snapshot. The entries after that snapshot must be
	// available without the archive.
	snapshots, err := l.Snapshots()
	if len(snapshots) > 0 {
		limit = min(limit, snapshots[len(snapshots)-1].Size)
	}
	return limit, err
}
