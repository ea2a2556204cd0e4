package evidence

import (
	"errors"
	"fmt"

	"truceline/internal/kv"
	"truceline/treaty"
)

// NextRecords signs this nation's next n records, and stores them with one sync. A record for which `sign` fails
// consumes no sequence number. Attestations must go through NextRecord instead, because each one restricts what the
// nation may attest later.
//
// Both returned slices have one element for each call of `sign`. After a failed write the store refuses to sign.
func (s *Store) NextRecords(
	n int, sign func(i int, seq uint64) (*treaty.Record, error),
) ([]*treaty.Record, []error, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.broken != nil {
		return nil, nil, fmt.Errorf("own records: an earlier write failed, so the state on disk is unknown; "+
			"restart the node: %w", s.broken)
	}
	rs, errs := make([]*treaty.Record, n), make([]error, n)
	w := s.db.NewBatch()
	defer func() { _ = w.Close() }()
	next := s.numbers
	for i := range n {
		r, err := sign(i, next.Last+1)
		switch {
		case err != nil:
		case r.Nation != s.nation || r.Seq != next.Last+1:
			err = fmt.Errorf("own record %d: the signed record is %s's %d", next.Last+1, r.Nation, r.Seq)
		case r.Attestation != nil:
			err = fmt.Errorf("own record %d: attestations are signed one by one", r.Seq)
		default:
			err = w.Set(key(kindOutbox, kv.Uint64(r.Seq)), r.Raw(), nil)
		}
		if err != nil {
			errs[i] = err
			continue
		}
		rs[i] = r
		next = next.afterRecord(r)
	}
	if next.Last == s.numbers.Last {
		return rs, errs, nil
	}
	if err := w.Set(key(kindNumbers), treaty.Encode(next), nil); err != nil {
		return nil, nil, fmt.Errorf("own records: %w", err)
	}
	s.broken = errors.New("write did not finish") // stays set if Commit never returns
	if err := w.Commit(kv.Sync); err != nil {
		s.broken = err
		return nil, nil, fmt.Errorf("own records %d to %d: %w", s.numbers.Last+1, next.Last, err)
	}
	s.broken = nil
	s.numbers = next
	return rs, errs, nil
}
