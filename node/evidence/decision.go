package evidence

import (
	"errors"
	"fmt"
	"iter"

	"truceline/internal/kv"
	"truceline/treaty"
)

// maxOfficer and maxWhy bound a duty officer's name and reason.
const maxOfficer, maxWhy = 200, treaty.MaxText - 16 // a Note adds a prefix such as "declined: "

// Claim is a finding with, for a breach, the accused party and the clause.
type Claim struct {
	Finding treaty.Finding  `cbor:"1,keyasint" json:"finding"`
	Party   treaty.Party    `cbor:"2,keyasint,omitempty" json:"party,omitempty"`
	Clause  treaty.ClauseID `cbor:"3,keyasint,omitempty" json:"clause,omitempty"`
}

// ClaimOf returns the claim of an assessment.
func ClaimOf(a *treaty.Assessment) Claim { return Claim{a.Finding, a.Party, a.Clause} }

// Decision is a duty officer's decision on an attestation that waits for review. It stays on this node, and is never
// signed or sent.
type Decision struct {
	Incident treaty.Hash `cbor:"1,keyasint" json:"incident"`
	At       treaty.Time `cbor:"2,keyasint" json:"at"`
	Officer  string      `cbor:"3,keyasint,omitempty" json:"officer,omitempty"`
	Why      string      `cbor:"4,keyasint,omitempty" json:"why,omitempty"`
	// Found is this node's computed claim. Signed is the claim that the nation attests, or nil if the officer declined.
	Found  Claim  `cbor:"5,keyasint" json:"found"`
	Signed *Claim `cbor:"6,keyasint,omitempty" json:"signed,omitempty"`
	// Again is zero if the officer decided on this incident directly. Otherwise the decision was carried over from
	// another incident, whose id Again holds. That incident is another version of this one, or belongs to the same
	// event, such as a barrage.
	Again treaty.Hash `cbor:"7,keyasint,omitzero" json:"again,omitzero"`
}

func (d *Decision) check() error {
	if d.Incident.IsZero() || len(d.Officer) > maxOfficer || len(d.Why) > maxWhy {
		return fmt.Errorf("%w: a decision names an incident, an officer in at most %d bytes and a reason in at most %d",
			treaty.ErrMalformed, maxOfficer, maxWhy)
	}
	return nil
}

func decodeDecision(b []byte) (*Decision, error) {
	d := new(Decision)
	if err := treaty.DecodeStored(b, d); err != nil {
		return nil, fmt.Errorf("%w: decision: %w", ErrCorrupt, err)
	}
	if err := d.check(); err != nil {
		return nil, fmt.Errorf("%w: decision: %w", ErrCorrupt, err)
	}
	return d, nil
}

func parseDecision(incident treaty.Hash, b []byte) (*Decision, error) {
	d, err := decodeDecision(b)
	if err == nil && d.Incident != incident {
		err = fmt.Errorf("%w: decision on incident %s is filed under %s", ErrCorrupt, d.Incident.Short(),
			incident.Short())
	}
	return d, err
}

// Decide stores a decision in one synced write, replacing any earlier one on the incident. Call it before signing. A
// decision to decline also removes the attestation from the queue. It returns ErrNotFound if none is pending.
func (s *Store) Decide(d *Decision) error {
	if err := d.check(); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, err := s.Review(d.Incident); err != nil {
		return err
	}
	k, v := key(kindDecision, d.Incident[:]), treaty.Encode(d)
	if d.Signed != nil {
		return s.write(k, v)
	}
	err := s.addNote(Note{At: d.At, About: d.Incident, Text: "declined: " + d.Why}, func(w kv.Batch) error {
		return errors.Join(w.Set(k, v, nil), w.Delete(key(kindReview, d.Incident[:]), nil))
	})
	if err != nil {
		return fmt.Errorf("take incident %s out of the queue: %w", d.Incident.Short(), err)
	}
	s.pendingReviews--
	return nil
}

// Undecide deletes a decision that could not be executed. The attestation remains pending.
func (s *Store) Undecide(incident treaty.Hash) error {
	if err := s.db.Delete(key(kindDecision, incident[:]), kv.Sync); err != nil {
		return fmt.Errorf("delete the decision on incident %s: %w", incident.Short(), err)
	}
	return nil
}

// Decision returns the latest decision on an incident, or ErrNotFound.
func (s *Store) Decision(incident treaty.Hash) (*Decision, error) {
	raw, err := s.get(key(kindDecision, incident[:]))
	if err != nil {
		return nil, fmt.Errorf("decision on incident %s: %w", incident.Short(), err)
	}
	return parseDecision(incident, raw)
}

// Decisions iterates over all decisions by incident id, and stops at the first error.
func (s *Store) Decisions() iter.Seq2[*Decision, error] {
	return func(yield func(*Decision, error) bool) {
		err := s.each(kindDecision, nil, func(k, v []byte) (bool, error) {
			if len(k) != 32 {
				return false, fmt.Errorf("%w: decision key %x", ErrCorrupt, k)
			}
			d, err := parseDecision(treaty.Hash(k), v)
			return err == nil && yield(d, nil), err
		})
		if err != nil {
			yield(nil, fmt.Errorf("decisions: %w", err))
		}
	}
}
