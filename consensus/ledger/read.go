package ledger

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"truceline/treaty"
)

// CosignedAt is the cosigned checkpoint of one size. Errors: ErrNotFound.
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

// CosignedOver is the first cosigned checkpoint over an entry that is still kept. Errors: ErrNotFinal.
func (l *Ledger) CosignedOver(index uint64) (size uint64, note []byte, err error) {
	if err := l.observable("cosigned checkpoint", index+1); err != nil {
		return 0, nil, err
	}
	it, err := l.store.db.NewIter(&pebble.IterOptions{
		LowerBound: l.store.numberKey(kindNote, index+1), UpperBound: l.store.key(kindNote + 1),
	})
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

// CertificateAt is the certificate of one height. Heights that this node skipped by a Graft are not there.
// Errors: ErrNotFound.
func (l *Ledger) CertificateAt(height uint64) (*treaty.Certificate, error) {
	if c := l.Certified(); c == nil || height > c.Height {
		return nil, fmt.Errorf("%w: certificate of height %d", ErrNotFound, height)
	}
	return l.store.certificate(height)
}

// CertificateUpTo is the last certificate of at most that many leaves: what a peer that lacks the prefix should graft
// next, when the last one is more than it can take at once. Errors: ErrNotFound.
func (l *Ledger) CertificateUpTo(size uint64) (*treaty.Certificate, error) {
	last := l.Certified()
	if last == nil {
		return nil, fmt.Errorf("%w: no certificate yet", ErrNotFound)
	}
	if last.Checkpoint.Size <= size {
		return last, nil
	}
	it, err := l.store.db.NewIter(&pebble.IterOptions{
		LowerBound: l.store.key(kindCertificate),
		UpperBound: l.store.key(kindCertificate + 1),
	})
	if err != nil {
		return nil, err
	}
	defer it.Close() // read only
	// Sizes rise with heights, and heights have gaps where this node grafted: search by height, read what is next.
	at := func(height uint64) (*treaty.Certificate, error) {
		if !it.SeekGE(l.store.numberKey(kindCertificate, height)) {
			return nil, cmp.Or(it.Error(), ErrNotFound)
		}
		next, err := decodeNumber("height", it.Key()[2:])
		if err != nil {
			return nil, err
		}
		return decodeCertificate(next, it.Value()) // not from the store, where it may be gone by now
	}
	var best *treaty.Certificate
	// the first height whose next certificate is too large lies in [lo, hi]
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

// Find looks an entry up by the SHA-256 of its bytes. final says whether it is certified; an entry that is not may yet
// go away, and Find does not know it then. To an observer only what lies below CosignedSize is FINAL.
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
