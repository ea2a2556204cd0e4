package ledger

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"truceline/treaty"
)

// CosignedAt returns the cosigned checkpoint of exactly the given size. Errors: ErrNotFound.
func (l *Ledger) CosignedAt(size uint64) ([]byte, error) {
	if size > l.CosignedSize() {
		return nil, fmt.Errorf("%w: cosigned checkpoint of size %d", ErrNotFound, size)
	}
	note, ok, err := l.store.get(l.store.numberKey(kindNote, size))
	if err == nil && !ok {
		err = fmt.Errorf("%w: cosigned checkpoint of size %d", ErrNotFound, size)
	}
	return note, err
}

// CosignedOver returns the earliest stored cosigned checkpoint that covers the entry at index. Errors: ErrNotFinal.
func (l *Ledger) CosignedOver(index uint64) (size uint64, note []byte, err error) {
	if err := l.checkCosigned("cosigned checkpoint", index+1); err != nil {
		return 0, nil, err
	}
	it, err := l.store.db.NewIter(l.store.numberKey(kindNote, index+1), l.store.key(kindNote+1))
	if err != nil {
		return 0, nil, err
	}
	if it.First() {
		note = bytes.Clone(it.Value())
		size, err = decodeNumber("size", it.Key()[2:])
	} else {
		err = fmt.Errorf("%w: no cosigned checkpoint over entry %d", ErrCorrupt, index)
	}
	return size, note, errors.Join(err, it.Error(), it.Close())
}

// CertificateAt returns the certificate of the given height (its sequence number). It returns ErrNotFound if the
// certificate was pruned, or if this node skipped it while catching up.
func (l *Ledger) CertificateAt(height uint64) (*treaty.Certificate, error) {
	if c := l.Certified(); c == nil || height > c.Height {
		return nil, fmt.Errorf("%w: certificate of height %d", ErrNotFound, height)
	}
	return l.store.certificate(height)
}

// CertificateUpTo returns the last stored certificate that covers at most size entries. A peer that is too far behind
// to reach the latest certificate in one step catches up to this certificate first. Errors: ErrNotFound.
func (l *Ledger) CertificateUpTo(size uint64) (*treaty.Certificate, error) {
	last := l.Certified()
	if last == nil {
		return nil, fmt.Errorf("%w: no certificate yet", ErrNotFound)
	}
	if last.Checkpoint.Size <= size {
		return last, nil
	}
	it, err := l.store.db.NewIter(l.store.key(kindCertificate), l.store.key(kindCertificate+1))
	if err != nil {
		return nil, err
	}
	defer it.Close() // read only
	// A certificate's size rises with its height, so a binary search by height works. Some heights are not stored, so
	// `at` returns the first stored certificate at or above the given height.
	at := func(height uint64) (*treaty.Certificate, error) {
		if !it.SeekGE(l.store.numberKey(kindCertificate, height)) {
			return nil, cmp.Or(it.Error(), ErrNotFound)
		}
		next, err := decodeNumber("height", it.Key()[2:])
		if err != nil {
			return nil, err
		}
		// Decode the iterator's value instead of reading the store again, because a concurrent writer may have deleted
		// the certificate since the iterator was opened.
		return decodeCertificate(next, it.Value())
	}
	var best *treaty.Certificate
	// The search looks for the lowest height whose certificate covers more than `size` entries. That height always lies
	// in [lo, hi].
	for lo, hi := uint64(0), last.Height; lo < hi; {
		mid := lo + (hi-lo)/2
		c, err := at(mid)
		if err != nil {
			return nil, err
		}
		if c.Checkpoint.Size > size {
			hi = mid
		} else {
			best, lo = c, c.Height+1
		}
	}
	if best == nil {
		return nil, fmt.Errorf("%w: no certificate of at most %d leaves", ErrNotFound, size)
	}
	return best, nil
}

// Find returns the index of the entry whose SHA-256 is id. final reports whether the entry is certified; otherwise it
// may still be discarded. For observers, only entries below CosignedSize are FINAL.
func (l *Ledger) Find(id treaty.Hash) (index uint64, final, ok bool) {
	l.mu.Lock()
	i, tentative := l.tentative.ids[id]
	size := l.finalSize
	l.mu.Unlock()
	if at, ok := l.findBelow(id, size); ok {
		return at, true, true
	}
	return i, false, tentative
}
