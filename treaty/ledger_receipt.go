package treaty

import (
	"fmt"

	"golang.org/x/mod/sumdb/tlog"
)

// Receipt is a Raft leader's promise to order a record during its term, no later than the Raft index in the field `By`.
// A leader that votes for its own log (see Vote.Own) at or after that index, without the record, commits the
// misbehaviour Censorship. Leaders no longer issue receipts, because a view change replaces a leader that censors. An
// old receipt is still valid proof.
type Receipt struct {
	// Term is the leader's Raft term.
	Term uint64 `cbor:"1,keyasint"`
	// Leaf is the record's leaf hash (RFC 6962 section 2.1), which the ledger's inclusion proofs use.
	Leaf Hash `cbor:"2,keyasint"`
	// By is the Raft index by which the record must be ordered.
	By uint64 `cbor:"3,keyasint"`
}

// LeafHash returns the RFC 6962 leaf hash of a ledger entry.
func LeafHash(entry []byte) Hash { return Hash(tlog.RecordHash(entry)) }

// Check validates a receipt.
func (r *Receipt) Check() error {
	switch {
	case r.Term == 0 || r.Term > maxRound:
		return fmt.Errorf("%w: receipt: term is %d, must be 1 to 2^40", ErrMalformed, r.Term)
	case r.By == 0 || r.By > maxIndex:
		return fmt.Errorf("%w: receipt: index is %d, must be 1 to 2^62", ErrMalformed, r.By)
	case r.Leaf.IsZero():
		return fmt.Errorf("%w: receipt without a leaf hash", ErrMalformed)
	}
	return nil
}

// Bound reports whether the receipt requires checkpoint c to include the promised record. It does if c is of the
// receipt's Raft term, and has reached the index r.By.
func (r *Receipt) Bound(c Checkpoint) bool { return c.Term == r.Term && c.Index >= r.By }

// Own reports whether the vote claims that its signer computed the checkpoint from its own Raft log. Only a prepare
// vote in round 0 claims that. In later rounds and in commit votes, an honest nation may follow a quorum and vote for a
// log that it never had.
func (v *Vote) Own() bool { return v.Step == StepPrepare && v.Round == 0 }

// ParseReceipt parses a signed receipt. Network.Verify checks its signature. Errors: ErrMalformed, ErrTooLarge.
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

// Omission proves that the ledger at some checkpoint lacks a record. It shows a larger, certified ledger that extends
// that checkpoint, and that has the record in the added part. A ledger holds each record only once, so the record
// cannot also be in the earlier part.
type Omission struct {
	// Certificate certifies the larger ledger. The field `At` is the missing record's index in that ledger, from 0.
	Certificate Certificate `cbor:"1,keyasint"`
	At          uint64      `cbor:"2,keyasint"`
	// Record is the RFC 6962 proof that the larger ledger includes the record. Tree is the consistency proof that the
	// larger ledger extends the smaller one.
	Record []Hash `cbor:"3,keyasint"`
	Tree   []Hash `cbor:"4,keyasint"`
}

// maxProofHashes bounds a Merkle proof: the height of a tree of 2^62 leaves, and one more.
const maxProofHashes = 64

// ParseOmission decodes an Omission and checks its bounds. It does not verify the proofs.
func ParseOmission(raw []byte) (*Omission, error) {
	o := new(Omission)
	if err := Decode(raw, MaxOmission, o); err != nil {
		return nil, fmt.Errorf("omission: %w", err)
	}
	if len(o.Record) > maxProofHashes || len(o.Tree) > maxProofHashes || o.At >= maxIndex {
		return nil, fmt.Errorf("%w: omission of entry %d, with %d and %d hashes", ErrMalformed, o.At, len(o.Record),
			len(o.Tree))
	}
	return o, nil
}

// checkOmission returns an error unless o proves that the record with the given leaf hash is missing from the ledger at
// the given checkpoint.
func (n *Network) checkOmission(o *Omission, small Checkpoint, leaf Hash) error {
	c := &o.Certificate
	if err := checkVoteTarget(c.Height, c.Round, c.Checkpoint); err != nil {
		return err // tlog would loop for ever on a ledger of more than 2^62 entries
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
