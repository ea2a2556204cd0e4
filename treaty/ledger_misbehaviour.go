package treaty

import (
	"bytes"
	"fmt"
)

// MisbehaviourKind is a way in which a nation can contradict itself. Each kind is a pair of signed statements that an
// honest node never makes, whatever its peers do and whenever it crashes (docs/governments/trust.md).
type MisbehaviourKind uint8

// The kinds of misbehaviour. Their numbers appear in signed records, so add new kinds only at the end.
const (
	// TwoVotes are two finality votes for different checkpoints, with the same Height, Round and Step.
	TwoVotes MisbehaviourKind = iota + 1
	// TwoAttestations are two different assessments of one incident.
	TwoAttestations
	// TwoSeals are seals of one window that commit to different batches.
	TwoSeals
	// TwoHeads are two different Raft logs that a leader signed for the same index and term, in one run of its process.
	TwoHeads
	// TwoRecords are different records with the same sequence number.
	TwoRecords
	// Censorship means that a leader broke its promise to order a record. The first statement is the promise (a
	// Receipt), which names a Raft index as the deadline. The second is the leader's vote for its own log (see
	// Vote.Own), at a checkpoint that has reached that index but lacks the record. A third statement, which the accused
	// did not sign, proves that the record is missing (an Omission).
	Censorship
)

var misbehaviourNames = names{"", "votes", "attestations", "seals", "heads", "records", "censorship"}

func (k MisbehaviourKind) String() string { return misbehaviourNames.text(uint8(k)) }

// Valid reports whether k is a known kind.
func (k MisbehaviourKind) Valid() bool                  { return k >= TwoVotes && k <= Censorship }
func (k MisbehaviourKind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }
func (k *MisbehaviourKind) UnmarshalText(b []byte) error {
	v, err := misbehaviourNames.parse("kind of misbehaviour", b)
	*k = MisbehaviourKind(v)
	return err
}

// Misbehaviour is a record that convicts a nation by its own signatures. The reporter need not be trusted, because
// Network.CheckMisbehaviour needs only the statements and the accord.
type Misbehaviour struct {
	Accused Nation           `cbor:"1,keyasint" json:"accused"`
	Kind    MisbehaviourKind `cbor:"2,keyasint" json:"kind"`
	// Statements are the two signed messages, in ascending order of their bytes. For Censorship there are three, in
	// this order: the Receipt, the Vote and the Omission.
	Statements [][]byte `cbor:"3,keyasint" json:"statements"`
}

// NewMisbehaviour returns a Misbehaviour with two statements in canonical order. It returns ErrTooLarge if the
// statements do not fit in one record.
func NewMisbehaviour(accused Nation, kind MisbehaviourKind, a, b []byte) (*Misbehaviour, error) {
	if bytes.Compare(a, b) > 0 {
		a, b = b, a
	}
	m := &Misbehaviour{Accused: accused, Kind: kind, Statements: [][]byte{a, b}}
	return m, m.Check()
}

// Check validates the form of a Misbehaviour. Network.CheckMisbehaviour decides whether it convicts the accused.
func (m *Misbehaviour) Check() error {
	if !m.Accused.Valid() {
		return fmt.Errorf("%w: misbehaviour: the accused %q is not a valid nation code", ErrMalformed, m.Accused)
	}
	if !m.Kind.Valid() {
		return fmt.Errorf("%w: misbehaviour of unknown kind %s", ErrMalformed, m.Kind)
	}
	want, size := 2, 0
	if m.Kind == Censorship {
		want = 3
	}
	if len(m.Statements) != want {
		return fmt.Errorf("%w: misbehaviour %s of %d statements, it takes %d", ErrMalformed, m.Kind, len(m.Statements),
			want)
	}
	for _, s := range m.Statements {
		size += len(s)
	}
	if size > MaxStatements {
		return fmt.Errorf("%w: statements of %d bytes, at most %d", ErrTooLarge, size, MaxStatements)
	}
	switch a, b := m.Statements[0], m.Statements[1]; {
	case len(a) == 0:
		return fmt.Errorf("%w: misbehaviour with an empty statement", ErrMalformed)
	case m.Kind != Censorship && bytes.Compare(a, b) >= 0:
		return fmt.Errorf("%w: statements are not in ascending order", ErrMalformed)
	}
	return nil
}
