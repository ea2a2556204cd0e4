package evidence

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Sign makes our record of one number; it is called once for each number and must not keep what it makes to itself.
type Sign func(seq uint64) (*treaty.Record, error)

// decodeOwn holds stored bytes against the number they are stored under.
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

// Last is the highest number ever signed, Final the highest known to be final.
func (s *Store) Last() (last, final uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.numbers.Last, s.numbers.Final
}

// afterRecord is the numbers once a record is written down.
func (n numbers) afterRecord(r *treaty.Record) numbers {
	n.Last = r.Seq
	if r.Seal != nil {
		n.Sealed = max(n.Sealed, r.Seal.Window)
	}
	return n
}

// Sealed is the latest window of which this nation ever wrote a seal down, 0 for none: none up to it is sealed again.
func (s *Store) Sealed() treaty.Window {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.numbers.Sealed
}

// NextRecord signs our next record. Order: sign in memory; then number, bytes, and for an attestation what it binds us
// to and its leaving the review queue, in one synced write; only then is the record returned, so nothing leaves that a
// restart would not know of. After a failed write the store refuses to sign until it is opened again.
//
// An attestation to an incident that has ours, or one that calls a breach over a detection on which we called one in
// another case that binds us still, is refused with ErrAttested, and its number is not used.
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

// Keep writes down an own record that was made elsewhere: one that came back from a peer or the ledger after our disk
// lost it. The same bytes again are harmless; other bytes under a number that is taken are ErrDoubleSign. Order: as in
// NextRecord. A number beyond the last one means that this store is older than what our key has signed: it is said
// loudly, and the numbers in between are never used.
func (s *Store) Keep(r *treaty.Record) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.Seq > s.numbers.Last+1 {
		s.log.Error("our key has signed records that this store does not know: it was restored from a backup, or another "+
			"node runs with our key; find out which", "last_here", s.numbers.Last, "seen", r.Seq)
	}
	return s.writeRecord(r)
}

// writeRecord is the one place where own records are written. s.mu is held.
func (s *Store) writeRecord(r *treaty.Record) error {
	fail := func(err error) error { return fmt.Errorf("own record %d: %w", r.Seq, err) }
	if s.broken != nil {
		return fail(fmt.Errorf("an earlier write failed, so the state on disk is unknown; restart the node: %w",
			s.broken))
	}
	if r.Nation != s.nation {
		return fail(fmt.Errorf("it is %s's", r.Nation))
	}
	if r.Seq <= s.numbers.Last {
		return s.checkRepeat(r)
	}
	w := s.db.NewBatch()
	defer w.Close()
	n := s.numbers.afterRecord(r)
	waited, err := s.addBindings(w, r)
	if err = errors.Join(err,
		w.Set(key(kindOutbox, kv.Uint64(r.Seq)), r.Raw(), nil),
		w.Set(key(kindNumbers), treaty.Encode(n), nil),
	); err != nil {
		return fail(err)
	}
	s.broken = errors.New("write did not finish") // also true if the database ends this goroutine
	if err := w.Commit(pebble.Sync); err != nil {
		s.broken = err
		return fail(err)
	}
	s.broken = nil
	s.numbers = n
	if waited {
		s.pendingReviews--
	}
	return nil
}

// checkRepeat accepts an own record again if it is the one we hold.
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

// addBindings adds to w what an attestation binds us to, or refuses it. waited: it takes the incident out of the review
// queue.
func (s *Store) addBindings(w *pebble.Batch, r *treaty.Record) (waited bool, err error) {
	if r.Attestation == nil {
		return false, nil
	}
	incident := r.Attestation.Incident
	if err := s.checkMayAttest(r.Attestation); err != nil {
		return false, err
	}
	if waited, err = s.has(key(kindReview, incident[:])); err != nil {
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
	return waited, errors.Join(errs...)
}

// checkMayAttest reports whether we may still attest so. A breach that we called on a case we may call again on an
// incident that amends it: only one verdict stands in a case, and without us it might be the wrong one. Errors:
// ErrAttested.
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

// breachElsewhere is the incident of another case, on which we called a breach over a detection that binds us still;
// zero if there is none. first is the incident that our case began with.
func (s *Store) breachElsewhere(first treaty.Hash, ref treaty.Ref) (treaty.Hash, error) {
	other, err := s.BreachOn(ref)
	if errors.Is(err, ErrNotFound) ||
		err == nil && (other == first || s.firstOfCase(other) == first || !s.binds(other)) {
		return treaty.Hash{}, nil
	}
	return other, err
}

// BoundBy tells the store what the ledger says of a breach that we called on an incident: whether it keeps us from
// calling one on the same detections in another case. Without it every one does. It is called as Config.Case is, and
// set before anything is signed.
func (s *Store) BoundBy(binds func(incident treaty.Hash) bool) { s.binds = binds }

// Unspent is what is left of citations for an incident without those that carry our BREACH in another case: a report of
// "artillery" may fit two shots of a salvo, and counts for the first.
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

// Attested is the record id of our attestation to an incident. Errors: ErrNotFound.
func (s *Store) Attested(incident treaty.Hash) (treaty.Hash, error) {
	return s.getHash(key(kindAttested, incident[:]))
}

// BreachOn is the incident on which we last called a breach over a detection; a store may hold the first of its case
// instead. Errors: ErrNotFound.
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

// Outbox is every own record not known to be final, by number: what must be sent again. It ends with the first error.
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

// maxSingly is how many records MarkFinal deletes one by one.
const maxSingly = 4096

// MarkFinal forgets the bytes of own records up to seq: the ledger holds them. Order: not synced, because a crash only
// brings records back that are sent once more; but a number beyond the last one we know (see Keep) is synced.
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
	how := pebble.NoSync
	if seq > s.numbers.Last {
		how = pebble.Sync
		s.log.Error("the ledger holds records of ours that this store does not know: it was restored from a backup, or "+
			"another node runs with our key; find out which", "last_here", s.numbers.Last, "final", seq)
	}
	w := s.db.NewBatch()
	defer w.Close()
	// One by one while they are few: a range deletion makes every read of the memtable sort its range deletions again.
	var errs []error
	if from := s.numbers.Final + 1; seq-from < maxSingly {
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
