package evidence

import (
	"encoding/binary"
	"errors"
	"fmt"
	"iter"

	"truceline/internal/kv"
	"truceline/treaty"
)

// MaxPending bounds the review queue. It is far more than a duty officer can work through.
const MaxPending = 10_000

// Pending is an attestation that waits for the duty officer.
type Pending struct {
	Attestation treaty.Attestation `cbor:"1,keyasint" json:"attestation"`
	At          treaty.Time        `cbor:"2,keyasint" json:"at"`
}

func decodePending(b []byte) (*Pending, error) {
	p := new(Pending)
	if err := treaty.DecodeStored(b, p); err != nil {
		return nil, fmt.Errorf("%w: review: %w", ErrCorrupt, err)
	}
	if err := p.Attestation.Check(); err != nil {
		return nil, fmt.Errorf("%w: review: %w", ErrCorrupt, err)
	}
	return p, nil
}

// PutReview durably queues an attestation for the duty officer, replacing any earlier one for the same incident. It may
// return ErrAttested or ErrFull.
func (s *Store) PutReview(a *treaty.Attestation, at treaty.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	fail := func(err error) error { return fmt.Errorf("queue incident %s for review: %w", a.Incident.Short(), err) }
	if err := errors.Join(a.Check(), s.checkMayAttest(a)); err != nil {
		return fail(err)
	}
	k := key(kindReview, a.Incident[:])
	have, err := s.has(k)
	if err != nil {
		return fail(err)
	}
	limit := MaxPending
	// Any nation can provoke INCONCLUSIVE answers, and during an incursion also counts, by repeating an incident.
	if a.Assessment.Incursion != nil {
		limit -= limit / 4
	} else if a.Assessment.Finding == treaty.Inconclusive {
		limit /= 2
	}
	if !have && s.pendingReviews >= limit {
		return fail(fmt.Errorf("%w: %d attestations are already waiting; approve or decline some",
			ErrFull, s.pendingReviews))
	}
	if err := s.write(k, treaty.Encode(&Pending{Attestation: *a, At: at})); err != nil {
		return fail(err)
	}
	if !have {
		s.pendingReviews++
	}
	return nil
}

// Review returns the pending attestation to an incident, or ErrNotFound.
func (s *Store) Review(incident treaty.Hash) (*Pending, error) {
	raw, err := s.get(key(kindReview, incident[:]))
	if err != nil {
		return nil, fmt.Errorf("review of incident %s: %w", incident.Short(), err)
	}
	return s.parseReview(incident, raw)
}

func (s *Store) parseReview(incident treaty.Hash, raw []byte) (*Pending, error) {
	p, err := decodePending(raw)
	if err == nil && p.Attestation.Incident != incident {
		err = fmt.Errorf("%w: review of incident %s is filed under %s", ErrCorrupt, p.Attestation.Incident.Short(),
			incident.Short())
	}
	return p, err
}

// Reviews iterates over the pending attestations by incident id, and stops at the first error.
func (s *Store) Reviews() iter.Seq2[*Pending, error] {
	return func(yield func(*Pending, error) bool) {
		err := s.each(kindReview, nil, func(k, v []byte) (bool, error) {
			if len(k) != 32 {
				return false, fmt.Errorf("%w: review key %x", ErrCorrupt, k)
			}
			p, err := s.parseReview(treaty.Hash(k), v)
			return err == nil && yield(p, nil), err
		})
		if err != nil {
			yield(nil, fmt.Errorf("reviews: %w", err))
		}
	}
}

// Expire removes from the review queue an attestation that can no longer take effect. It stores the given reason as a
// Note in the same synced write.
func (s *Store) Expire(incident treaty.Hash, why string, at treaty.Time) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, err := s.Review(incident); err != nil {
		return err
	}
	err := s.addNote(Note{At: at, About: incident, Text: "expired: " + why}, func(w kv.Batch) error {
		return w.Delete(key(kindReview, incident[:]), nil)
	})
	if err != nil {
		return fmt.Errorf("take incident %s out of the queue: %w", incident.Short(), err)
	}
	s.pendingReviews--
	return nil
}

// Note explains why an attestation left the review queue unsigned. It stays on this node, and is never signed or sent.
type Note struct {
	At    treaty.Time `cbor:"1,keyasint" json:"at"`
	About treaty.Hash `cbor:"2,keyasint,omitzero" json:"about,omitzero"`
	Text  string      `cbor:"3,keyasint" json:"text"`
}

func decodeNote(b []byte) (*Note, error) {
	n := new(Note)
	if err := treaty.DecodeStored(b, n); err != nil {
		return nil, fmt.Errorf("%w: note: %w", ErrCorrupt, err)
	}
	return n, nil
}

// addNote stores a note in one synced write. `also` adds further changes to that write. The caller holds s.mu.
func (s *Store) addNote(n Note, also func(kv.Batch) error) error {
	if n.Text == "" || len(n.Text) > treaty.MaxText {
		return fmt.Errorf("note: a text has 1 to %d bytes, this has %d", treaty.MaxText, len(n.Text))
	}
	it, err := s.scan(key(kindNote), key(kindNote+1))
	if err != nil {
		return err
	}
	number := uint64(1)
	if it.Last() {
		k := it.Key()
		if len(k) != 10 {
			return errors.Join(fmt.Errorf("%w: note key %x", ErrCorrupt, k), it.Close())
		}
		number = binary.BigEndian.Uint64(k[2:]) + 1
	}
	if err := it.Close(); err != nil {
		return fmt.Errorf("note: %w", err)
	}
	w := s.db.NewBatch()
	defer w.Close()
	err = errors.Join(w.Set(key(kindNote, kv.Uint64(number)), treaty.Encode(&n), nil), also(w), w.Commit(kv.Sync))
	if err != nil {
		return fmt.Errorf("note: %w", err)
	}
	return nil
}

// Notes iterates over all notes, the oldest first, and stops at the first error.
func (s *Store) Notes() iter.Seq2[*Note, error] {
	return func(yield func(*Note, error) bool) {
		err := s.each(kindNote, nil, func(_, v []byte) (bool, error) {
			n, err := decodeNote(v)
			return err == nil && yield(n, nil), err
		})
		if err != nil {
			yield(nil, fmt.Errorf("notes: %w", err))
		}
	}
}
