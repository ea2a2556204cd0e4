package evidence

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// decodeBatch holds stored bytes against the digest they are stored under.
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

// PutOwn keeps our own batch, hidden until Reveal, and returns its digest. Order: batch and hiding mark in one synced
// write; only then may its seal be signed.
func (s *Store) PutOwn(b *treaty.Batch) (treaty.Hash, error) {
	if b.Nation != s.nation {
		return treaty.Hash{}, fmt.Errorf("keep own batch: it is %s's", b.Nation)
	}
	return s.put(treaty.Encode(b), true)
}

// PutRevealed keeps another nation's batch. The caller has compared its digest with a seal's. Order: synced, so that
// what an attestation of ours cites is never lost.
func (s *Store) PutRevealed(raw []byte) (treaty.Hash, error) { return s.put(raw, false) }

func (s *Store) put(raw []byte, own bool) (treaty.Hash, error) {
	digest := treaty.HashOf(raw)
	b, err := treaty.DecodeBatch(raw)
	if err != nil {
		return digest, fmt.Errorf("keep batch %s: %w", digest.Short(), err)
	}
	if b.Accord != s.net.Digest {
		return digest, fmt.Errorf("keep batch %s: %w: it names accord %s", digest.Short(), treaty.ErrWrongAccord,
			b.Accord.Short())
	}
	if _, ok := s.net.Member(b.Nation); !ok {
		return digest, fmt.Errorf("keep batch %s: %w: %s", digest.Short(), treaty.ErrUnknownNation, b.Nation)
	}
	if !own && b.Nation == s.nation {
		// Our own batch coming back from a peer: it must not lift the hiding mark, and needs none.
		if have, err := s.has(key(kindBatch, digest[:])); have || err != nil {
			return digest, err
		}
	}
	if own { // a repeat after a crash must not hide what is revealed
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
	if err := errors.Join(append(errs, w.Commit(pebble.Sync))...); err != nil {
		return digest, fmt.Errorf("keep batch %s: %w", digest.Short(), err)
	}
	return digest, nil
}

// Batch reads a batch, hidden or not: for our own use.
func (s *Store) Batch(digest treaty.Hash) (*treaty.Batch, error) {
	raw, err := s.get(key(kindBatch, digest[:]))
	if err != nil {
		return nil, fmt.Errorf("batch %s: %w", digest.Short(), err)
	}
	return s.decodeBatch(digest, raw)
}

// Revealed reads a batch's bytes for a peer that asks. An own batch that is hidden is ErrNotFound.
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
	if treaty.HashOf(raw) != digest { // it was parsed before it was kept, and a peer may ask again and again
		return nil, fmt.Errorf("%w: batch %s does not match its digest", ErrCorrupt, digest.Short())
	}
	return raw, nil
}

// Has reports whether a batch is here, hidden or not, without reading it.
func (s *Store) Has(digest treaty.Hash) (bool, error) { return s.has(key(kindBatch, digest[:])) }

// HasOf reports whether a batch is here that is this nation's of this window, without reading it.
func (s *Store) HasOf(n treaty.Nation, w treaty.Window, digest treaty.Hash) (bool, error) {
	return s.has(windowKey(&treaty.Batch{Nation: n, Window: w}, digest))
}

// Reveal takes the hiding mark off an own batch; its window has passed in final ledger time. Order: synced before the
// first byte of it leaves, so a node that restarts knows what others may already hold. Repeats are harmless.
func (s *Store) Reveal(digest treaty.Hash) error {
	if err := s.db.Delete(key(kindHidden, digest[:]), pebble.Sync); err != nil {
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

// pruneStep bounds one deletion, so that pruning a long backlog holds up nobody.
const pruneStep = 1024

// Cite keeps a batch that an incident cites until its case is over, also when it is older than the horizon: a
// nation can then check again, answer an amendment and show auditors what it judged. Order: none; the latest case
// counts.
func (s *Store) Cite(digest treaty.Hash, until treaty.Window) error {
	old, err := s.citedUntil(digest)
	if err != nil || old >= until {
		return err
	}
	if err := s.db.Set(key(kindCitedUntil, digest[:]), kv.Uint64(uint64(until)), pebble.NoSync); err != nil {
		return fmt.Errorf("keep the cited batch %s: %w", digest.Short(), err)
	}
	return nil
}

// citedUntil is the window up to which a batch is kept for a case, 0 for none.
func (s *Store) citedUntil(digest treaty.Hash) (treaty.Window, error) {
	v, err := s.get(key(kindCitedUntil, digest[:]))
	switch {
	case errors.Is(err, ErrNotFound):
		return 0, nil
	case err != nil:
		return 0, err
	case len(v) != 8:
		return 0, fmt.Errorf("%w: how long batch %s is kept", ErrCorrupt, digest.Short())
	}
	return treaty.Window(binary.BigEndian.Uint64(v)), nil
}

// Hidden are the windows of own batches that nobody has been shown.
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

// Refuse notes that the ledger refused the seal of an own batch that is hidden: nobody may ever see it under this
// digest, and its detections must be sealed again, also after a restart. Order: synced, for the raw log does not bring
// them any more.
func (s *Store) Refuse(digest treaty.Hash) error {
	k := key(kindHidden, digest[:])
	hidden, err := s.has(k)
	if hidden && err == nil {
		err = s.db.Set(k, kv.Uint64(refused), pebble.Sync)
	}
	if err != nil {
		return fmt.Errorf("note that batch %s was refused: %w", digest.Short(), err)
	}
	return nil
}

// Drop forgets a refused batch whose detections are all under other seals. One that is not hidden stays: another order
// took its seal, and it is out. Order: synced; before it the detections would be sealed once more after a crash.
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
		w.Commit(pebble.Sync),
	); err != nil {
		return fmt.Errorf("drop batch %s: %w", digest.Short(), err)
	}
	return nil
}

// refused stands in a hiding mark in place of the window.
const refused = 0

// Refused are the digests of own batches whose detections no other batch has yet.
func (s *Store) Refused() (ds []treaty.Hash, err error) {
	err = s.each(kindHidden, nil, func(k, v []byte) (bool, error) {
		if len(v) == 8 && binary.BigEndian.Uint64(v) == refused {
			ds = append(ds, treaty.Hash(k[len(k)-32:]))
		}
		return true, nil
	})
	return ds, err
}

// PruneFrom sets what is asked before each Prune: the first window whose batches somebody still has to copy.
func (s *Store) PruneFrom(first func() treaty.Window) { s.pruneFrom = first }

// Prune forgets batches of windows before horizon, except own batches that are still hidden, and those that are cited
// in a case that goes on. It returns how many went. Order: none; what a crash brings back is pruned again.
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

// pruneSome prunes among the next pruneStep batches and says where to go on, nil at the end.
func (s *Store) pruneSome(from []byte, horizon treaty.Window) (n int, next []byte, err error) {
	w := s.db.NewBatch()
	defer w.Close()
	looked := 0
	err = s.each(kindByWindow, from, func(k, _ []byte) (bool, error) {
		window, _, digest, err := splitWindowKey(k)
		if err != nil || window >= horizon {
			return false, err
		}
		if looked++; looked > pruneStep {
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
	return n, next, w.Commit(pebble.NoSync)
}
