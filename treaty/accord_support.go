package treaty

import "fmt"

// Support is a nation's word, in the ledger of the accord in force, for the accord that is to follow it. Its latest
// counts; one that names no accord takes the earlier one back.
type Support struct {
	Accord Hash `cbor:"1,keyasint,omitzero" json:"accord,omitzero"`
	From   Time `cbor:"2,keyasint,omitempty" json:"from,omitempty"` // when that accord is founded
}

// Check bounds a support; whether the accord can follow is for Accord.CheckFollows to say, before a nation signs.
func (s *Support) Check() error {
	if s.From < 0 || s.Accord.IsZero() != (s.From == 0) {
		return fmt.Errorf("%w: a support names an accord and when it is founded, or neither", ErrMalformed)
	}
	return nil
}

// Successor is what the ledger of an accord says of the one that follows it: the only link between the two. Like a
// verdict it is derived by every node's tally and signed by none. A ledger has at most one.
type Successor struct {
	Accord     Hash     `cbor:"1,keyasint" json:"accord"`
	From       Time     `cbor:"2,keyasint" json:"from"`       // when it takes over
	Supporters []Nation `cbor:"3,keyasint" json:"supporters"` // rising
	LedgerTime Time     `cbor:"4,keyasint" json:"ledger_time"`
	Exercise   bool     `cbor:"5,keyasint,omitempty" json:"exercise,omitempty"`
	// Summary is one plain sentence in English.
	Summary string `cbor:"6,keyasint" json:"summary"`
}

// TypeSuccessor marks a successor's ledger entry.
const TypeSuccessor ContentType = "application/vnd.truceline.successor-v1+cbor"

// SuccessorEntry is a successor's ledger entry; its SHA-256 is the entry's id.
func (n *Network) SuccessorEntry(s *Successor) []byte { return n.derivedEntry(TypeSuccessor, s) }

// ParseSuccessor reads a successor's ledger entry of this network.
func (n *Network) ParseSuccessor(entry []byte) (*Successor, error) {
	s := new(Successor)
	accord, epoch, err := peekDerived(entry, TypeSuccessor, s)
	if err == nil {
		err = n.checkAccord(accord, epoch)
	}
	if err != nil {
		return nil, err
	}
	if s.Accord.IsZero() || s.From <= 0 {
		return nil, fmt.Errorf("%w: a successor without accord or time", ErrMalformed)
	}
	return s, nil
}
