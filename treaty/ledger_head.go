package treaty

import "fmt"

// Head is a Raft leader's signed hash of its log, which it sends with its entries. If a leader sends two followers
// different logs, its two heads prove that equivocation. Raft alone would not detect it.
type Head struct {
	// Term is the leader's Raft term.
	Term uint64 `cbor:"1,keyasint"`
	// Start is a random id of the current run of the leader's process. A node restored from a backup may honestly lead
	// the same term again with another log, so heads of different runs do not contradict each other.
	Start Hash `cbor:"2,keyasint"`
	// Index is the Raft index of the last entry that the hash in `Chain` covers.
	Index uint64 `cbor:"3,keyasint"`
	// Chain is the hash over every entry that the leader has ordered in this term, up to Index.
	Chain Hash `cbor:"4,keyasint"`
}

// Check validates a head.
func (h *Head) Check() error {
	switch {
	case h.Term == 0 || h.Term > maxRound:
		return fmt.Errorf("%w: head: term is %d, must be 1 to 2^40", ErrMalformed, h.Term)
	case h.Index == 0 || h.Index > maxIndex:
		return fmt.Errorf("%w: head: index is %d, must be 1 to 2^62", ErrMalformed, h.Index)
	case h.Start.IsZero():
		return fmt.Errorf("%w: head without the id of the leader's run", ErrMalformed)
	case h.Chain.IsZero():
		return fmt.Errorf("%w: head without a chain hash", ErrMalformed)
	}
	return nil
}

// Contradicts reports whether two heads commit to different logs, although they have the same index, term and run of
// the leader's process (Start).
func (h *Head) Contradicts(o Head) bool {
	return h.Term == o.Term && h.Start == o.Start && h.Index == o.Index && h.Chain != o.Chain
}

// SignHead signs a Head, the leader's hash of its log. An honest leader never signs two heads that contradict each
// other.
func (s *Signer) SignHead(h Head) ([]byte, error) { return s.Sign(TypeHead, Encode(h)) }

// ParseHead parses a signed head. Network.Verify checks its signature. Errors: ErrMalformed, ErrTooLarge.
func ParseHead(raw []byte) (s *Signed, h Head, err error) {
	if s, err = ParseSigned(raw, MaxHead); err != nil {
		return nil, h, err
	}
	if s.Header.Type != TypeHead {
		return nil, h, fmt.Errorf("%w: %q is not a head", ErrMalformed, s.Header.Type)
	}
	if err = Decode(s.Payload, MaxHead, &h); err == nil {
		err = h.Check()
	}
	if err != nil {
		return nil, Head{}, fmt.Errorf("head: %w", err)
	}
	return s, h, nil
}

// CheckHeads verifies that two signed heads contradict each other, and returns the leader that signed them. The check
// needs only the accord, so anybody can repeat it. An error means that the heads prove nothing: ErrMalformed,
// ErrTooLarge, ErrWrongAccord, ErrUnknownNation, ErrBadSignature, ErrNoConflict.
func (n *Network) CheckHeads(a, b []byte) (Nation, error) {
	sa, ha, err := ParseHead(a)
	if err != nil {
		return "", err
	}
	sb, hb, err := ParseHead(b)
	if err != nil {
		return "", err
	}
	leader := sa.Header.Claims.Issuer
	if other := sb.Header.Claims.Issuer; other != leader || !ha.Contradicts(hb) {
		return "", fmt.Errorf("%w: heads of %s (term %d, index %d) and %s (term %d, index %d)", ErrNoConflict,
			leader, ha.Term, ha.Index, other, hb.Term, hb.Index)
	}
	for _, s := range []*Signed{sa, sb} {
		if err := n.Verify(s); err != nil {
			return "", err
		}
	}
	return leader, nil
}
