package treaty

import "fmt"

// ViewChange is a nation's vote to move to a view (a leader's term of office), or to a later one. The votes of q
// nations start the view (consensus/view).
type ViewChange struct {
	View uint64 `cbor:"1,keyasint"`
}

// MaxView bounds the number of a view. It is enough for one view change each second for 500 years.
const MaxView = 1 << 34

// Check validates the number of the view.
func (c *ViewChange) Check() error {
	if c.View == 0 || c.View > MaxView {
		return fmt.Errorf("%w: a change to view %d, must be 1 to 2^34", ErrMalformed, c.View)
	}
	return nil
}

// SignViewChange signs a ViewChange for the given view.
func (s *Signer) SignViewChange(view uint64) ([]byte, error) {
	return s.Sign(TypeViewChange, Encode(&ViewChange{view}))
}

// ParseViewChange parses a signed view change. Network.Verify checks its signature. Errors: ErrMalformed, ErrTooLarge.
func ParseViewChange(raw []byte) (s *Signed, c ViewChange, err error) {
	if s, err = ParseSigned(raw, MaxViewChange); err != nil {
		return nil, c, err
	}
	if s.Header.Type != TypeViewChange {
		return nil, c, fmt.Errorf("%w: %q is not a view change", ErrMalformed, s.Header.Type)
	}
	if err = Decode(s.Payload, MaxViewChange, &c); err == nil {
		err = c.Check()
	}
	if err != nil {
		return nil, ViewChange{}, fmt.Errorf("view change: %w", err)
	}
	return s, c, nil
}

// ViewProof holds signed view changes. The view changes of q nations prove that a view has started.
type ViewProof struct {
	Changes [][]byte `cbor:"1,keyasint"`
}

// MaxViewProof bounds an encoded proof: 40 view changes.
const MaxViewProof = MaxNations*(MaxViewChange+3) + 16

// DecodeViewProof decodes a ViewProof. The caller must parse and verify each view change.
func DecodeViewProof(b []byte) (*ViewProof, error) {
	p := new(ViewProof)
	if err := Decode(b, MaxViewProof, p); err != nil {
		return nil, fmt.Errorf("proof of a view: %w", err)
	}
	if len(p.Changes) > MaxNations {
		return nil, fmt.Errorf("%w: a proof of %d view changes", ErrTooLarge, len(p.Changes))
	}
	return p, nil
}
