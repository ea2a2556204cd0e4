package evidence

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Sign signs this nation's record with the given sequence number. It is called once for each record, and must not
// retain the result.
type Sign func(seq uint64) (*treaty.Record, error)

// decodeOwn parses a stored record, and checks its nation and sequence number.
func (s *Store) decodeOwn(seq uint64, raw []byte) (*treaty.Record, error) {
	r, err := treaty.ParseRecord(raw)
	if err != nil {
		return nil, fmt.Errorf("%w: own record %d: %w", ErrCorrupt, seq, err)
	}
	if r.Nation != s.nation || r.Seq != seq {
		return nil, fmt.Errorf("%w: own record %d is number %d of %s", ErrCorrupt, seq, r.Seq, r.Nation)
	}
	return r, nil
}

// Last returns the highest sequence number ever signed, and the highest known to be final.
func (s *Store) Last() (last, final uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.numbers.Last, s.numbers.Final
}

// afterRecord returns n, updated to include the record r.
func (n numbers) afterRecord(r *treaty.Record) numbers {
	n.Last = r.Seq
	if r.Seal != nil {
		n.Sealed = max(n.Sealed, r.Seal.Window)
	}
	return n
}

// Sealed returns the latest window for which this nation has stored a seal, or 0. Neither that window nor an earlier
// one is ever sealed again.
func (s *Store) Sealed() treaty.Window {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.numbers.Sealed
}

// NextRecord signs this nation's next record, and returns it only once it is durable, so a restart cannot forget a
// record that was sent. One synced write stores the record and its number. For an attestation it also stores the keys
// that prevent a contradiction, and removes the pending review. After a failed write the store refuses to sign until it
// is reopened.
//
// NextRecord returns ErrAttested, and consumes no number, in two situations. The first is a second attestation to an
// incident. The second is a BREACH that cites a detection which this nation has already used for a BREACH in another
// case (an incident with its amendments), unless that BREACH no longer reserves its detections (see BoundBy).
func (s *Store) NextRecord(sign Sign) (*treaty.Record, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	seq := s.numbers.Last + 1
	r, err := sign(seq)
	if err != nil {
		return nil, fmt.Errorf("own record %d: %w", seq, err)
	}
	if r.Seq != seq {
		return nil, fmt.Errorf("own record %d: the signed record says %d", seq, r.Seq)
	}
	if err := s.writeRecord(r); err != nil {
		return nil, err
	}
	return r, nil
}

// Keep durably stores one of this nation's records that the disk had lost, and that a peer or the ledger has returned.
// Storing the same record twice is allowed, but a different record with a used sequence number yields ErrDoubleSign. If
// the record skips sequence numbers, the store is stale: Keep logs an error, and the skipped numbers are never used.
func (s *Store) Keep(r *treaty.Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.Seq > s.numbers.Last+1 {
		s.log.Error("our key has signed records that this store does not know: it was restored from a backup, "+
			"or another node runs with our key; find out which", "last_here", s.numbers.Last, "seen", r.Seq)
	}
	return s.writeRecord(r)
}

// writeRecord stores and syncs one of this nation's records. The caller holds s.mu.
func (s *Store) writeRecord(r *treaty.Record) error {
	fail := func(err error) error { return fmt.Errorf("own record %d: %w", r.Seq, err) }
	if s.broken != nil {
		return fail(fmt.Errorf("an earlier write failed, so the state on disk is unknown; restart the node: %w",
			s.broken))
	}
	if r.Nation != s.nation {
		return fail(fmt.Errorf("it belongs to %s", r.Nation))
	}
	if r.Seq <= s.numbers.Last {
		return s.checkRepeat(r)
	}
	w := s.db.NewBatch()
	defer w.Close()
	n := s.numbers.afterRecord(r)
	dequeued, err := s.addBindings(w, r)
	if err = errors.Join(err,
		w.Set(key(kindOutbox, kv.Uint64(r.Seq)), r.Raw(), nil),
		w.Set(key(kindNumbers), treaty.Encode(n), nil),
	); err != nil {
		return fail(err)
	}
	s.broken = errors.New("write did not finish") // stays set if Commit never returns
	if err := w.Commit(kv.Sync); err != nil {
		s.broken = err
		return fail(err)
	}
	s.broken = nil
	s.numbers = n
	if dequeued {
		s.pendingReviews--
	}
	return nil
}

// checkRepeat returns ErrDoubleSign unless r equals the stored record with its sequence number.
func (s *Store) checkRepeat(r *treaty.Record) error {
	raw, err := s.get(key(kindOutbox, kv.Uint64(r.Seq)))
	switch {
	case errors.Is(err, ErrNotFound):
		return fmt.Errorf("%w: own record %d: the number is used and its record final or unknown", ErrDoubleSign, r.Seq)
	case err != nil:
		return fmt.Errorf("own record %d: %w", r.Seq, err)
	case !bytes.Equal(raw, r.Raw()):
		return fmt.Errorf("%w: own record %d: another one is on disk", ErrDoubleSign, r.Seq)
	}
	return nil
}

// addBindings adds to w the keys that stop this nation from later contradicting the attestation in r. It returns an
// error if r itself contradicts an earlier attestation. `dequeued` reports whether w also removes the incident from the
// review queue.
func (s *Store) addBindings(w kv.Batch, r *treaty.Record) (dequeued bool, err error) {
	if r.Attestation == nil {
		return false, nil
	}
	incident := r.Attestation.Incident
	if err := s.checkMayAttest(r.Attestation); err != nil {
		return false, err
	}
	if dequeued, err = s.has(key(kindReview, incident[:])); err != nil {
		return false, err
	}
	errs := []error{
		w.Set(key(kindAttested, incident[:]), r.ID[:], nil),
		w.Delete(key(kindReview, incident[:]), nil),
	}
	if r.Attestation.Assessment.Finding == treaty.Breach {
		for ref := range r.Attestation.Assessment.Cites.All() {
			errs = append(errs, w.Set(key(kindCited, ref.Seal[:], be32(ref.Index)), incident[:], nil))
		}
	}
	return dequeued, errors.Join(errs...)
}

// checkMayAttest returns ErrAttested if the given attestation conflicts with an earlier attestation of this nation. A
// detection may support only one BREACH, except that it may be used again in an amendment (a revised version) of the
// same incident. The exception is safe because only one verdict on an incident and its amendments stands. It is needed
// because, without this nation's vote on the amendment, the wrong verdict might stand.
func (s *Store) checkMayAttest(a *treaty.Attestation) error {
	if id, err := s.Attested(a.Incident); err == nil {
		return fmt.Errorf("%w: incident %s, with record %s", ErrAttested, a.Incident.Short(), id.Short())
	} else if !errors.Is(err, ErrNotFound) {
		return err
	}
	if a.Assessment.Finding != treaty.Breach {
		return nil
	}
	first := s.firstOfCase(a.Incident)
	for ref := range a.Assessment.Cites.All() {
		other, err := s.breachElsewhere(first, ref)
		if err != nil {
			return err
		}
		if !other.IsZero() {
			return fmt.Errorf("%w: detection %d of seal %s counts for a breach in incident %s", ErrAttested, ref.Index,
				ref.Seal.Short(), other.Short())
		}
	}
	return nil
}

// breachElsewhere looks for another case (an incident with its amendments) in which this nation has used the given
// detection for a BREACH. It returns the incident of that BREACH, or zero if there is none or if that BREACH no longer
// reserves its detections (see BoundBy). `first` is the first incident of the current case.
func (s *Store) breachElsewhere(first treaty.Hash, ref treaty.Ref) (treaty.Hash, error) {
	other, err := s.BreachOn(ref)
	if errors.Is(err, ErrNotFound) ||
		err == nil && (other == first || s.firstOfCase(other) == first || !s.binds(other)) {
		return treaty.Hash{}, nil
	}
	return other, err
}

// BoundBy sets the test of whether an earlier BREACH attestation of this nation still reserves its detections. Reserved
// detections cannot support a BREACH on an unrelated incident. By default they stay reserved for ever. Call BoundBy
// before signing. `binds` may run under the store's lock, and must not call the store.
func (s *Store) BoundBy(binds func(incident treaty.Hash) bool) { s.binds = binds }

// Unspent returns the given citations without the detections that this nation has already used for a BREACH in another
// case (an incident with its amendments). For example, one report of artillery may fit two shots of a salvo, but counts
// only for the first.
func (s *Store) Unspent(incident treaty.Hash, cites treaty.Cites) (treaty.Cites, error) {
	first := s.firstOfCase(incident)
	var left []treaty.Ref
	for ref := range cites.All() {
		other, err := s.breachElsewhere(first, ref)
		if err != nil {
			return nil, err
		}
		if other.IsZero() {
			left = append(left, ref)
		}
	}
	return treaty.NewCites(left), nil
}

// Attested returns the record id of this nation's attestation to an incident, or ErrNotFound.
func (s *Store) Attested(incident treaty.Hash) (treaty.Hash, error) {
	return s.getHash(key(kindAttested, incident[:]))
}

// BreachOn returns the incident in which this nation last used a detection for a BREACH, or ErrNotFound. If that
// incident is a revised version of an earlier one, the result may be the original incident instead, depending on how
// the store was written.
func (s *Store) BreachOn(r treaty.Ref) (treaty.Hash, error) {
	return s.getHash(key(kindCited, r.Seal[:], be32(r.Index)))
}

func (s *Store) getHash(k []byte) (treaty.Hash, error) {
	v, err := s.get(k)
	if err != nil {
		return treaty.Hash{}, err
	}
	if len(v) != 32 {
		return treaty.Hash{}, fmt.Errorf("%w: %d bytes under key %q where a digest belongs", ErrCorrupt, len(v), k[:2])
	}
	return treaty.Hash(v), nil
}

// Outbox iterates in sequence over this nation's records that are not known to be final, and so must be sent again. It
// stops at the first error.
func (s *Store) Outbox() iter.Seq2[*treaty.Record, error] {
	return func(yield func(*treaty.Record, error) bool) {
		err := s.each(kindOutbox, nil, func(k, v []byte) (bool, error) {
			if len(k) != 8 {
				return false, fmt.Errorf("%w: outbox key %x", ErrCorrupt, k)
			}
			r, err := s.decodeOwn(binary.BigEndian.Uint64(k), bytes.Clone(v))
			return err == nil && yield(r, nil), err
		})
		if err != nil {
			yield(nil, fmt.Errorf("outbox: %w", err))
		}
	}
}

// maxPointDeletes is the number of records beyond which MarkFinal uses a range deletion.
const maxPointDeletes = 4096

// MarkFinal removes the records up to seq from the outbox (this nation's records that may have to be sent again), since
// the ledger holds them. The write is normally not synced, because losing it only causes a retransmission. It is synced
// if seq exceeds the last stored number, which means that the store is stale.
func (s *Store) MarkFinal(seq uint64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if seq <= s.numbers.Final {
		return nil
	}
	if s.broken != nil {
		return fmt.Errorf("mark own record %d final: an earlier write failed; restart the node: %w", seq, s.broken)
	}
	n := numbers{Last: max(s.numbers.Last, seq), Final: seq, Sealed: s.numbers.Sealed}
	how := kv.NoSync
	if seq > s.numbers.Last {
		how = kv.Sync
		s.log.Error("the ledger holds records of ours that this store does not know: "+
			"it was restored from a backup, or "+
			"another node runs with our key; find out which", "last_here", s.numbers.Last, "final", seq)
	}
	w := s.db.NewBatch()
	defer w.Close()
	// Prefer point deletions: after each range deletion, a read of the memtable must sort all range deletions again.
	var errs []error
	if from := s.numbers.Final + 1; seq-from < maxPointDeletes {
		for k := from; k <= seq; k++ {
			errs = append(errs, w.Delete(key(kindOutbox, kv.Uint64(k)), nil))
		}
	} else {
		errs = append(errs, w.DeleteRange(key(kindOutbox), key(kindOutbox, kv.Uint64(seq+1)), nil))
	}
	if err := errors.Join(
		errors.Join(errs...),
		w.Set(key(kindNumbers), treaty.Encode(n), nil),
		w.Commit(how),
	); err != nil {
		return fmt.Errorf("mark own record %d final: %w", seq, err)
	}
	s.numbers = n
	return nil
}
