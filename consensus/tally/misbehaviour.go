package tally

import (
	"errors"
	"fmt"
	"slices"

	"truceline/treaty"
)

// MaxMisbehaviour is the number of misbehaviours of each kind that are stored per nation. Further proofs still enter
// the ledger, but have no effect. The limit bounds the state, and applies per kind so that one kind cannot crowd out
// another.
const MaxMisbehaviour = 16

// Misbehaviour is a proof that a nation contradicted itself. Only the first proof is stored for each combination of
// nation, kind of misbehaviour and subject.
type Misbehaviour struct {
	Kind   treaty.MisbehaviourKind `cbor:"1,keyasint"`
	About  treaty.Hash             `cbor:"2,keyasint"` // the subject of the contradiction (treaty.Proven.About)
	Record treaty.Hash             `cbor:"3,keyasint"` // the record that contains the conflicting statements
	By     treaty.Nation           `cbor:"4,keyasint"` // the reporting nation, which need not be trusted
	At     treaty.Time             `cbor:"5,keyasint"` // ledger time when the proof entered the ledger
}

// takeMisbehaviour verifies and stores a proof of misbehaviour. It checks the signatures of the enclosed statements,
// because the caller of Apply has verified only the record's own.
func (s *State) takeMisbehaviour(r *treaty.Record, now treaty.Time) (rejected string, about treaty.Hash) {
	b := r.Misbehaviour
	p, err := s.net.CheckMisbehaviour(b)
	if err != nil {
		return RejectedUnproven, treaty.Hash{}
	}
	n := &s.nations[s.net.Index(b.Accused)] // the accused is a member, since its signatures verified
	kept := 0
	for _, m := range n.misbehaviour {
		if m.Kind != b.Kind {
			continue
		}
		if m.About == p.About {
			return RejectedRepeated, m.Record
		}
		kept++
	}
	if kept >= MaxMisbehaviour {
		return RejectedQuota, treaty.Hash{}
	}
	n.misbehaviour = append(n.misbehaviour,
		Misbehaviour{Kind: b.Kind, About: p.About, Record: r.ID, By: r.Nation, At: now})
	return "", treaty.Hash{}
}

// Misbehaviour returns the proven misbehaviours of a nation, in ledger order.
func (s *State) Misbehaviour(k treaty.Nation) []Misbehaviour {
	if i := s.net.Index(k); i >= 0 {
		return slices.Clone(s.nations[i].misbehaviour)
	}
	return nil
}

// checkMisbehaviour validates one nation's misbehaviours in a decoded state.
func (s *State) checkMisbehaviour(list []Misbehaviour) error {
	type key struct {
		kind  treaty.MisbehaviourKind
		about treaty.Hash
	}
	seen := map[key]bool{}
	kept := map[treaty.MisbehaviourKind]int{}
	for _, m := range list {
		kept[m.Kind]++
		switch {
		case !m.Kind.Valid():
			return fmt.Errorf("a misbehaviour has the unknown kind %d", m.Kind)
		case m.About.IsZero() || m.Record.IsZero():
			return errors.New("a misbehaviour lacks its subject or record")
		case s.net.Index(m.By) < 0:
			return fmt.Errorf("a misbehaviour is reported by %q, which is not in the roster", m.By)
		case !validTime(m.At):
			return fmt.Errorf("a misbehaviour has ledger time %d, which is out of range", m.At)
		case seen[key{m.Kind, m.About}]:
			return fmt.Errorf("a misbehaviour about %s is repeated", m.About.Short())
		case kept[m.Kind] > MaxMisbehaviour:
			return fmt.Errorf("more than %d misbehaviours of kind %s", MaxMisbehaviour, m.Kind)
		}
		seen[key{m.Kind, m.About}] = true
	}
	return nil
}
