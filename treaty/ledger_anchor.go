package treaty

import (
	"fmt"

	"golang.org/x/mod/sumdb/tlog"
)

// Anchor is a nation's statement of the final size and root of an earlier accord's log. It covers the log only up to
// the last verdict or consultation entry. Nodes stop at different checkpoints when an accord ends, but all of them
// agree on the log up to that entry.
//
// Once a quorum has filed the same anchor, the old log's entries can be proven with this accord's keys, even if the old
// keys have been stolen or their algorithm broken.
type Anchor struct {
	Earlier EarlierAccord `cbor:"1,keyasint" json:"earlier"`
	Size    uint64        `cbor:"2,keyasint" json:"size"`
	Root    Hash          `cbor:"3,keyasint" json:"root"`
}

// Check validates an anchor's size and root. Network.Admit checks that it names an earlier accord.
func (a *Anchor) Check() error {
	switch {
	case a.Size == 0 || a.Size > maxIndex:
		return fmt.Errorf("%w: anchor: size is %d, must be 1 to 2^62", ErrMalformed, a.Size)
	case a.Root.IsZero():
		return fmt.Errorf("%w: anchor without a root", ErrMalformed)
	}
	return nil
}

// Anchored is the ledger entry that the tally derives when a quorum has filed the same Anchor, and so has confirmed the
// final size and root of an earlier accord's log.
type Anchored struct {
	Anchor     Anchor   `cbor:"1,keyasint" json:"anchor"`
	Nations    []Nation `cbor:"2,keyasint" json:"nations"` // in ascending order
	LedgerTime Time     `cbor:"3,keyasint" json:"ledger_time"`
}

// TypeAnchored marks a ledger entry of type Anchored.
const TypeAnchored ContentType = "application/vnd.truceline.anchored-v1+cbor"

// IsAnchored reports whether a ledger entry is of type Anchored, by its first bytes.
func IsAnchored(entry []byte) bool { return isDerivedAs(entry, TypeAnchored) }

// AnchoredEntry encodes an Anchored value as a ledger entry.
func (n *Network) AnchoredEntry(a *Anchored) []byte { return n.derivedEntry(TypeAnchored, a) }

// PeekAnchored decodes a ledger entry of type Anchored from any network. It also returns the accord and epoch that the
// entry names.
func PeekAnchored(entry []byte) (a *Anchored, accord Hash, epoch uint32, err error) {
	a = new(Anchored)
	if accord, epoch, err = peekDerived(entry, TypeAnchored, a); err == nil {
		err = a.Anchor.Check()
	}
	if err != nil {
		return nil, Hash{}, 0, fmt.Errorf("anchor: %w", err)
	}
	return a, accord, epoch, nil
}

// AnchorProof is the file that proves, with the keys of a later accord, that an entry is in an earlier accord's log.
type AnchorProof struct {
	// Entry is the later accord's Anchored entry, and Proof the C2SP tlog-proof of that entry.
	Entry []byte `cbor:"1,keyasint"`
	Proof []byte `cbor:"2,keyasint"`
	// Index and Path are the RFC 6962 inclusion proof of the old entry in the earlier accord's log, at the size and
	// root that the Anchor states.
	Index uint64 `cbor:"3,keyasint"`
	Path  []Hash `cbor:"4,keyasint"`
}

// MaxAnchorProof bounds an encoded AnchorProof.
const MaxAnchorProof = MaxRecord + MaxProof + maxProofHashes*36 + 64

// DecodeAnchorProof decodes an AnchorProof. It does not verify the proof.
func DecodeAnchorProof(b []byte) (*AnchorProof, error) {
	p := new(AnchorProof)
	if err := Decode(b, MaxAnchorProof, p); err != nil {
		return nil, fmt.Errorf("anchor proof: %w", err)
	}
	if !IsAnchored(p.Entry) || len(p.Path) > maxProofHashes || p.Index >= maxIndex {
		return nil, fmt.Errorf("%w: this is not an anchor proof", ErrMalformed)
	}
	return p, nil
}

// Includes verifies a Merkle inclusion proof (`path`). It returns an error unless the given entry is at the given index
// in the earlier accord's log, whose size and root the anchor states.
func (a *Anchor) Includes(entry []byte, index uint64, path []Hash) error {
	if index >= a.Size {
		return fmt.Errorf("%w: the anchor covers %d entries, and this is entry %d", ErrNotFinal, a.Size, index)
	}
	err := tlog.CheckRecord(proofHashes(path), int64(a.Size), tlog.Hash(a.Root), int64(index), tlog.RecordHash(entry))
	if err != nil {
		return fmt.Errorf("%w: the entry is not in the anchored log: %v", ErrNotFinal, err)
	}
	return nil
}
