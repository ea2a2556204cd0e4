package treaty

import "fmt"

// Support is a nation's vote for a successor, filed in the ledger of the accord in force. Only the nation's latest vote
// counts. A vote whose field `Accord` is zero retracts the earlier vote.
type Support struct {
	Accord Hash `cbor:"1,keyasint,omitzero" json:"accord,omitzero"`
	From   Time `cbor:"2,keyasint,omitempty" json:"from,omitempty"` // the successor's time of founding
}

// Check validates the form of the vote. Before a nation signs a Support, it must also check the successor with
// Accord.CheckFollows.
func (s *Support) Check() error {
	if s.From < 0 || s.Accord.IsZero() != (s.From == 0) {
		return fmt.Errorf("%w: a support names an accord and when it is founded, or neither", ErrMalformed)
	}
	return nil
}

// Successor is the ledger entry that names the next accord, once a quorum supports it. Every node's tally derives it,
// and no nation signs it. A ledger has at most one.
type Successor struct {
	Accord     Hash     `cbor:"1,keyasint" json:"accord"`
	From       Time     `cbor:"2,keyasint" json:"from"`       // when the successor takes over
	Supporters []Nation `cbor:"3,keyasint" json:"supporters"` // in ascending order
	LedgerTime Time     `cbor:"4,keyasint" json:"ledger_time"`
	Exercise   bool     `cbor:"5,keyasint,omitempty" json:"exercise,omitempty"`
	// Summary is one plain sentence in English.
	Summary string `cbor:"6,keyasint" json:"summary"`
}

// TypeSuccessor marks a successor's ledger entry.
const TypeSuccessor ContentType = "application/vnd.truceline.successor-v1+cbor"

// SuccessorEntry returns a successor's ledger entry. Its SHA-256 is the entry's id.
func (n *Network) SuccessorEntry(s *Successor) []byte { return n.derivedEntry(TypeSuccessor, s) }

// ParseSuccessor reads a successor's ledger entry of this network.
func (n *Network) ParseSuccessor(entry []byte) (*Successor, error) {
	s, accord, epoch, err := PeekSuccessor(entry)
	if err == nil {
		err = n.checkAccord(accord, epoch)
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}

// PeekSuccessor reads a Successor entry of any network. It also returns the accord and epoch that the entry names.
func PeekSuccessor(entry []byte) (s *Successor, accord Hash, epoch uint32, err error) {
	s = new(Successor)
	if accord, epoch, err = peekDerived(entry, TypeSuccessor, s); err != nil {
		return nil, accord, epoch, err
	}
	if s.Accord.IsZero() || s.From <= 0 {
		return nil, accord, epoch, fmt.Errorf("%w: a successor without accord or time", ErrMalformed)
	}
	return s, accord, epoch, nil
}
