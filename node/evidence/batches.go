package evidence

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// decodeBatch verifies a stored batch against its digest, and decodes it.
func (s *Store) decodeBatch(digest treaty.Hash, raw []byte) (*treaty.Batch, error) {
	if treaty.HashOf(raw) != digest {
		return nil, fmt.Errorf("%w: batch %s does not match its digest", ErrCorrupt, digest.Short())
	}
	b, err := treaty.DecodeBatch(raw)
	if err != nil {
		return nil, fmt.Errorf("%w: batch %s: %w", ErrCorrupt, digest.Short(), err)
	}
	return b, nil
}

// PutOwn stores one of this nation's batches, and returns its digest. A marker, synced together with the batch, hides
// it from peers until Reveal is called. The batch's seal may be signed only after PutOwn has returned.
func (s *Store) PutOwn(b *treaty.Batch) (treaty.Hash, error) {
	if b.Nation != s.nation {
		return treaty.Hash{}, fmt.Errorf("store own batch: it belongs to %s", b.Nation)
	}
	return s.put(treaty.Encode(b), true)
}

// PutRevealed stores another nation's batch, whose digest the caller has checked against a seal. The write is synced,
// so evidence that this nation's attestations cite is never lost.
func (s *Store) PutRevealed(raw []byte) (treaty.Hash, error) { return s.put(raw, false) }

func (s *Store) put(raw []byte, own bool) (treaty.Hash, error) {
	digest := treaty.HashOf(raw)
	b, err := treaty.DecodeBatch(raw)
	if err != nil {
		return digest, fmt.Errorf("store batch %s: %w", digest.Short(), err)
	}
	if b.Accord != s.net.Digest {
		return digest, fmt.Errorf("store batch %s: %w: it names accord %s", digest.Short(), treaty.ErrWrongAccord,
			b.Accord.Short())
	}
	if _, ok := s.net.Member(b.Nation); !ok {
		return digest, fmt.Errorf("store batch %s: %w: %s", digest.Short(), treaty.ErrUnknownNation, b.Nation)
	}
	if !own && b.Nation == s.nation {
		// A peer has sent this nation's own batch back. If the batch is already stored, do not store it again, so that
		// an unrevealed batch stays hidden from peers.
		if have, err := s.has(key(kindBatch, digest[:])); have || err != nil {
			return digest, err
		}
	}
	if own { // after a crash the batch may be stored again; if it was revealed meanwhile, it must not be hidden
		if have, err := s.has(key(kindBatch, digest[:])); have || err != nil {
			return digest, err
		}
	}
	w := s.db.NewBatch()
	defer w.Close()
	errs := []error{
		w.Set(key(kindBatch, digest[:]), raw, nil),
		w.Set(windowKey(b, digest), nil, nil),
	}
	if own {
		errs = append(errs, w.Set(key(kindHidden, digest[:]), kv.Uint64(uint64(b.Window)), nil))
	}
	if err := errors.Join(append(errs, w.Commit(kv.Sync))...); err != nil {
		return digest, fmt.Errorf("store batch %s: %w", digest.Short(), err)
	}
	return digest, nil
}

// Batch returns a batch even if it is hidden, so the result must not be sent to peers.
func (s *Store) Batch(digest treaty.Hash) (*treaty.Batch, error) {
	raw, err := s.get(key(kindBatch, digest[:]))
	if err != nil {
		return nil, fmt.Errorf("batch %s: %w", digest.Short(), err)
	}
	return s.decodeBatch(digest, raw)
}

// SealedBatches returns this nation's batches from a window on. It omits a batch whose seal was never signed, because
// the node stopped first. inLedger reports whether the ledger has the nation's seal of a window. After an error the
// list is incomplete.
func (s *Store) SealedBatches(from treaty.Window, inLedger func(treaty.Window) bool) ([]*treaty.Batch, error) {
	batches, incomplete := s.ownBatches(from)
	hidden, err := s.Hidden()
	if err != nil {
		return nil, err
	}
	unsigned := map[treaty.Window]bool{}
	for _, w := range hidden {
		unsigned[w] = true
	}
	// A seal moves from the outbox to the ledger, so look in that order.
	for r, err := range s.Outbox() {
		if err != nil {
			return nil, err
		}
		if r.Seal != nil {
			delete(unsigned, r.Seal.Window)
		}
	}
	lacksSeal := func(b *treaty.Batch) bool { return unsigned[b.Window] && !inLedger(b.Window) }
	return slices.DeleteFunc(batches, lacksSeal), incomplete
}

// ownBatches returns this nation's batches from a window on, hidden or not. After an error the list is incomplete.
func (s *Store) ownBatches(from treaty.Window) (batches []*treaty.Batch, err error) {
	err = s.each(kindByWindow, kv.Uint64(uint64(from)), func(k, _ []byte) (bool, error) {
		_, nation, digest, err := splitWindowKey(k)
		if err != nil || nation != s.nation {
			return err == nil, err
		}
		b, err := s.Batch(digest)
		if err == nil {
			batches = append(batches, b)
		}
		return err == nil, err
	})
	return batches, err
}

// EachRevealed calls f for each batch of the windows `first` to `last` that is not hidden.
func (s *Store) EachRevealed(first, last treaty.Window, f func(digest treaty.Hash, b *treaty.Batch)) error {
	return s.each(kindByWindow, kv.Uint64(uint64(first)), func(k, _ []byte) (bool, error) {
		window, _, digest, err := splitWindowKey(k)
		if err != nil || window > last {
			return false, err
		}
		raw, err := s.Revealed(digest)
		if errors.Is(err, ErrNotFound) { // hidden, or pruned meanwhile
			return true, nil
		}
		if err != nil {
			return false, err
		}
		b, err := s.decodeBatch(digest, raw)
		if err == nil {
			f(digest, b)
		}
		return err == nil, err
	})
}

// Revealed returns an encoded batch for a peer. It returns ErrNotFound for a hidden batch.
func (s *Store) Revealed(digest treaty.Hash) ([]byte, error) {
	hidden, err := s.has(key(kindHidden, digest[:]))
	if err != nil {
		return nil, fmt.Errorf("batch %s: %w", digest.Short(), err)
	}
	if hidden {
		return nil, fmt.Errorf("batch %s: %w", digest.Short(), ErrNotFound)
	}
	raw, err := s.get(key(kindBatch, digest[:]))
	if err != nil {
		return nil, fmt.Errorf("batch %s: %w", digest.Short(), err)
	}
	if treaty.HashOf(raw) != digest { // skip decoding: put has validated it, and peers may ask often
		return nil, fmt.Errorf("%w: batch %s does not match its digest", ErrCorrupt, digest.Short())
	}
	return raw, nil
}

// Has reports whether a batch is stored, hidden or not, without decoding it.
func (s *Store) Has(digest treaty.Hash) (bool, error) { return s.has(key(kindBatch, digest[:])) }

// HasOf is like Has, but also requires the batch to belong to nation n and window w.
func (s *Store) HasOf(n treaty.Nation, w treaty.Window, digest treaty.Hash) (bool, error) {
	return s.has(windowKey(&treaty.Batch{Nation: n, Window: w}, digest))
}

// Reveal makes one of this nation's batches available to peers. Call it once final ledger time has passed the batch's
// window, and before sending the batch. The write is synced, so that a restarted node knows which batches its peers may
// hold. Reveal is idempotent.
func (s *Store) Reveal(digest treaty.Hash) error {
	if err := s.db.Delete(key(kindHidden, digest[:]), kv.Sync); err != nil {
		return fmt.Errorf("reveal batch %s: %w", digest.Short(), err)
	}
	return nil
}

func windowKey(b *treaty.Batch, digest treaty.Hash) []byte {
	return key(kindByWindow, kv.Uint64(uint64(b.Window)), []byte(b.Nation), digest[:])
}

func splitWindowKey(k []byte) (treaty.Window, treaty.Nation, treaty.Hash, error) {
	if len(k) != 8+3+32 {
		return 0, "", treaty.Hash{}, fmt.Errorf("%w: window key %x", ErrCorrupt, k)
	}
	return treaty.Window(binary.BigEndian.Uint64(k)), treaty.Nation(k[8:11]), treaty.Hash(k[11:]), nil
}

// pruneStep bounds one write batch, so that pruning a long backlog does not stall other writers.
const pruneStep = 1024

// Cite protects a batch from pruning, until the horizon has passed the given window. If an incident cites the batch,
// the nation can thus reassess the incident, attest to a revised version of it, and show auditors its evidence. After
// several calls for one batch, the latest window applies. The write is not synced.
func (s *Store) Cite(digest treaty.Hash, until treaty.Window) error {
	old, err := s.citedUntil(digest)
	if err != nil || old >= until {
		return err
	}
	if err := s.db.Set(key(kindCitedUntil, digest[:]), kv.Uint64(uint64(until)), kv.NoSync); err != nil {
		return fmt.Errorf("retain cited batch %s: %w", digest.Short(), err)
	}
	return nil
}

// citedUntil returns the window until which Cite protects a batch, or 0.
func (s *Store) citedUntil(digest treaty.Hash) (treaty.Window, error) {
	v, err := s.get(key(kindCitedUntil, digest[:]))
	switch {
	case errors.Is(err, ErrNotFound):
		return 0, nil
	case err != nil:
		return 0, err
	case len(v) != 8:
		return 0, fmt.Errorf("%w: retention of batch %s", ErrCorrupt, digest.Short())
	}
	return treaty.Window(binary.BigEndian.Uint64(v)), nil
}

// Hidden returns the windows of this nation's unrevealed batches.
func (s *Store) Hidden() (ws []treaty.Window, err error) {
	err = s.each(kindHidden, nil, func(_, v []byte) (bool, error) {
		if len(v) != 8 {
			return false, fmt.Errorf("%w: %d bytes where a window belongs", ErrCorrupt, len(v))
		}
		ws = append(ws, treaty.Window(binary.BigEndian.Uint64(v)))
		return true, nil
	})
	return ws, err
}

// Refuse records that the ledger has refused the seal of a hidden batch. The batch must never be revealed, and its
// detections must be sealed again. The write is synced, because the raw log will not replay them after a restart.
func (s *Store) Refuse(digest treaty.Hash) error {
	k := key(kindHidden, digest[:])
	hidden, err := s.has(k)
	if hidden && err == nil {
		err = s.db.Set(k, kv.Uint64(refused), kv.Sync)
	}
	if err != nil {
		return fmt.Errorf("mark batch %s as refused: %w", digest.Short(), err)
	}
	return nil
}

// Drop deletes a batch whose seal was refused. Call it once all its detections have been sealed again. It keeps the
// batch if it has been revealed, which happens when the seal was accepted after all, following a rollback. The write is
// synced, so that the detections are not sealed a third time after a crash.
func (s *Store) Drop(b *treaty.Batch) error {
	digest := b.Digest()
	if hidden, err := s.has(key(kindHidden, digest[:])); err != nil || !hidden {
		return err
	}
	w := s.db.NewBatch()
	defer w.Close()
	if err := errors.Join(
		w.Delete(key(kindBatch, digest[:]), nil),
		w.Delete(key(kindHidden, digest[:]), nil),
		w.Delete(windowKey(b, digest), nil),
		w.Commit(kv.Sync),
	); err != nil {
		return fmt.Errorf("drop batch %s: %w", digest.Short(), err)
	}
	return nil
}

// refused marks a batch whose seal the tally refused. The key that hides an unrevealed batch from peers normally has
// the batch's window as its value. For a refused batch it has this value instead.
const refused = 0

// Refused returns the digests of the refused batches whose detections must still be sealed again.
func (s *Store) Refused() (ds []treaty.Hash, err error) {
	err = s.each(kindHidden, nil, func(k, v []byte) (bool, error) {
		if len(v) == 8 && binary.BigEndian.Uint64(v) == refused {
			ds = append(ds, treaty.Hash(k[len(k)-32:]))
		}
		return true, nil
	})
	return ds, err
}

// PruneFrom sets a limit for Prune. `first` returns the earliest window whose batches Prune must keep, because they may
// still have to be copied to another store.
func (s *Store) PruneFrom(first func() treaty.Window) { s.pruneFrom = first }

// Prune deletes the batches of windows before `horizon`, and returns their number. It keeps the batches that are not
// revealed yet, and those that Cite protects. The write is not synced: batches that reappear after a crash are pruned
// again.
func (s *Store) Prune(horizon treaty.Window) (int, error) {
	if s.pruneFrom != nil {
		horizon = min(horizon, s.pruneFrom())
	}
	total := 0
	var from []byte
	for {
		n, next, err := s.pruneSome(from, horizon)
		total += n
		if err != nil {
			return total, fmt.Errorf("prune before window %d: %w", horizon, err)
		}
		if next == nil {
			return total, nil
		}
		from = next
	}
}

// pruneSome examines up to pruneStep batches. It returns the key at which to continue, or nil at the end.
func (s *Store) pruneSome(from []byte, horizon treaty.Window) (n int, next []byte, err error) {
	w := s.db.NewBatch()
	defer w.Close()
	looked := 0
	err = s.each(kindByWindow, from, func(k, _ []byte) (bool, error) {
		window, _, digest, err := splitWindowKey(k)
		if err != nil || window >= horizon {
			return false, err
		}
		looked++
		if looked > pruneStep {
			next = bytes.Clone(k)
			return false, nil
		}
		hidden, err := s.has(key(kindHidden, digest[:]))
		if err != nil || hidden {
			return err == nil, err
		}
		until, err := s.citedUntil(digest)
		if err != nil || until >= horizon {
			return err == nil, err
		}
		n++
		errs := []error{w.Delete(key(kindBatch, digest[:]), nil), w.Delete(key(kindByWindow, k), nil)}
		if until > 0 {
			errs = append(errs, w.Delete(key(kindCitedUntil, digest[:]), nil))
		}
		return true, errors.Join(errs...)
	})
	if err != nil || n == 0 {
		return 0, next, err
	}
	return n, next, w.Commit(kv.NoSync)
}
