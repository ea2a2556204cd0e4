package treaty

import (
	"fmt"

	"golang.org/x/mod/sumdb/tlog"
)

// Receipt is a leader's word that a record will be in the order soon: among the entries of its term up to By. A leader
// that leaves the record out all the same, and then says that it has applied the ledger without it (Vote.Own), has
// convicted itself (Censorship). Leaders give none any more, since views end those that leave records out; an old one
// still convicts.
type Receipt struct {
	// Term is the leader's Raft term.
	Term uint64 `cbor:"1,keyasint"`
	// Leaf is the record's hash as a leaf of the ledger (RFC 6962 2.1), so that proofs of the ledger speak of it.
	Leaf Hash `cbor:"2,keyasint"`
	// By is the last entry of the order that may come without the record.
	By uint64 `cbor:"3,keyasint"`
}

// LeafHash is the hash of an entry as a leaf of the ledger.
func LeafHash(entry []byte) Hash { return Hash(tlog.RecordHash(entry)) }

// Check bounds a receipt.
func (r *Receipt) Check() error {
	if r.Term == 0 || r.Term > maxRound || r.By == 0 || r.By > 1<<62 || r.Leaf.IsZero() {
		return fmt.Errorf("%w: receipt of term %d for entry %d", ErrMalformed, r.Term, r.By)
	}
	return nil
}

// Bound reports whether a nation that gave the receipt must not vote for a checkpoint that leaves the record out: it ends
// with an entry of the receipt's term, no earlier than By.
func (r *Receipt) Bound(c Checkpoint) bool { return c.Term == r.Term && c.Index >= r.By }

// Own reports whether a vote says that its nation has applied the checkpoint itself: a prepare in round 0. In later
// rounds, and with a commit, an honest nation may follow q others to an order that it never had.
func (v *Vote) Own() bool { return v.Step == StepPrepare && v.Round == 0 }

// SignReceipt signs a receipt. Whoever does must have written it down, and keep it.
func (s *Signer) SignReceipt(r Receipt) ([]byte, error) { return s.Sign(TypeReceipt, Encode(r)) }

// ParseReceipt reads a signed receipt strictly; Network.Verify checks its signature. Errors: ErrMalformed, ErrTooLarge.
func ParseReceipt(raw []byte) (s *Signed, r Receipt, err error) {
	if s, err = ParseSigned(raw, MaxReceipt); err != nil {
		return nil, r, err
	}
	if s.Header.Type != TypeReceipt {
		return nil, r, fmt.Errorf("%w: %q is not a receipt", ErrMalformed, s.Header.Type)
	}
	if err = Decode(s.Payload, MaxReceipt, &r); err == nil {
		err = r.Check()
	}
	if err != nil {
		return nil, Receipt{}, fmt.Errorf("receipt: %w", err)
	}
	return s, r, nil
}

// Omission proves that a ledger of one size leaves a record out: a certified larger ledger begins with it, and has the
// record further on. Each record is in a ledger once.
type Omission struct {
	// Certificate is of the larger ledger, At where the record stands in it, counted from 0.
	Certificate Certificate `cbor:"1,keyasint"`
	At          uint64      `cbor:"2,keyasint"`
	// Record and Tree are the proofs of RFC 6962: that the record is at At, that the smaller ledger is a prefix.
	Record []Hash `cbor:"3,keyasint"`
	Tree   []Hash `cbor:"4,keyasint"`
}

// maxProofHashes bounds a Merkle proof: the height of a tree of 2^62 leaves, and one more.
const maxProofHashes = 64

// ParseOmission reads one strictly.
func ParseOmission(raw []byte) (*Omission, error) {
	o := new(Omission)
	if err := Decode(raw, MaxOmission, o); err != nil {
		return nil, fmt.Errorf("omission: %w", err)
	}
	if len(o.Record) > maxProofHashes || len(o.Tree) > maxProofHashes || o.At >= 1<<62 {
		return nil, fmt.Errorf("%w: omission of entry %d, with %d and %d hashes", ErrMalformed, o.At, len(o.Record),
			len(o.Tree))
	}
	return o, nil
}

// checkOmission reports whether a ledger provably leaves a leaf out.
func (n *Network) checkOmission(o *Omission, small Checkpoint, leaf Hash) error {
	c := &o.Certificate
	if err := checkVoteTarget(c.Height, c.Round, c.Checkpoint); err != nil {
		return err // tlog never comes back from a ledger of more than 2^62 entries
	}
	if o.At < small.Size || o.At >= c.Checkpoint.Size {
		return fmt.Errorf("%w: entry %d is not between sizes %d and %d", ErrNoConflict, o.At, small.Size,
			c.Checkpoint.Size)
	}
	large, root := int64(c.Checkpoint.Size), tlog.Hash(c.Checkpoint.Root)
	if err := tlog.CheckRecord(proofHashes(o.Record), large, root, int64(o.At), tlog.Hash(leaf)); err != nil {
		return fmt.Errorf("%w: the record is not there: %v", ErrNoConflict, err)
	}
	if err := tlog.CheckTree(proofHashes(o.Tree), large, root, int64(small.Size), tlog.Hash(small.Root)); err != nil {
		return fmt.Errorf("%w: the ledger voted for is not a prefix of the certified one: %v", ErrNoConflict, err)
	}
	return n.VerifyCertificate(c)
}

func proofHashes(hs []Hash) []tlog.Hash {
	out := make([]tlog.Hash, len(hs))
	for i, h := range hs {
		out[i] = tlog.Hash(h)
	}
	return out
}
