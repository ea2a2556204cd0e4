package treaty

import (
	"crypto"
	"fmt"
)

// NewCensorship returns a Misbehaviour of kind Censorship.
func NewCensorship(accused Nation, receipt, vote []byte, o *Omission) (*Misbehaviour, error) {
	m := &Misbehaviour{Accused: accused, Kind: Censorship, Statements: [][]byte{receipt, vote, Encode(o)}}
	return m, m.Check()
}

// SignReceipt signs a receipt. Only stored ledgers have receipts.
func (s *Signer) SignReceipt(r Receipt) ([]byte, error) { return s.Sign(TypeReceipt, Encode(r)) }

// maxOpening bounds an encoded opening: a detection, and a path of at most 13 hashes in a batch's tree.
const maxOpening = MaxDetection + 1024

// DecodeOpening decodes an opening. Seal.CheckOpening verifies it against a seal.
func DecodeOpening(b []byte) (*Opening, error) {
	o := new(Opening)
	if err := Decode(b, maxOpening, o); err != nil {
		return nil, fmt.Errorf("opening: %w", err)
	}
	return o, nil
}

// DecodeNotice decodes and validates the canonical bytes of a notice.
func DecodeNotice(b []byte) (*Notice, error) {
	n := new(Notice)
	if err := Decode(b, MaxNotice, n); err != nil {
		return nil, fmt.Errorf("notice: %w", err)
	}
	return n, n.Check()
}

// MakeCard returns a nation's signed card: the file that lists the public halves of the three given keys.
func MakeCard(nation Nation, name string, treaty, cosign, node crypto.Signer) (*Card, error) {
	return MakeGovernmentCard(nation, name, treaty, cosign, node, nil)
}
