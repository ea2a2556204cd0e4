package treaty

import (
	"crypto"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// ErrIncomplete means that some members have not signed the accord. Obtain their signature files and merge them.
var ErrIncomplete = errors.New("not signed by every member")

// consent is the payload that a nation signs to found a network: the accord's digest. The COSE header of the signature
// repeats the digest, and adds the nation and Accord.Epoch.
type consent struct {
	Accord Hash `cbor:"1,keyasint"`
}

// SignAccord returns one nation's signature of an accord, a COSE_Sign1 of TypeAccord. The nation sends it to whoever
// assembles the founding document. Nations sign independently, in any order.
//
// The nation must first have compared the accord's Fingerprint with the other nations, by voice.
func SignAccord(a *Accord, nation Nation, key crypto.Signer) ([]byte, error) {
	net, err := NewNetwork(a)
	if err != nil {
		return nil, err
	}
	s, err := NewSigner(net, nation, key)
	if err != nil {
		return nil, err
	}
	return s.Sign(TypeAccord, Encode(consent{Accord: net.Digest}))
}

// verifyConsent verifies one signature of the network's accord, and returns its signer.
func (n *Network) verifyConsent(raw []byte) (Nation, error) {
	s, err := ParseSigned(raw, maxConsent)
	if err != nil {
		return "", err
	}
	if s.Header.Type != TypeAccord {
		return "", fmt.Errorf("%w: %q is not a signature of an accord", ErrMalformed, s.Header.Type)
	}
	var c consent
	if err := Decode(s.Payload, maxConsent, &c); err != nil {
		return "", err
	}
	if c.Accord != n.Digest {
		return "", fmt.Errorf("%w: %s signed accord %s, this is %s", ErrWrongAccord, s.Header.Claims.Issuer,
			c.Accord.Short(), n.Digest.Short())
	}
	return s.Header.Claims.Issuer, n.Verify(s)
}

// maxConsent bounds one signature of an accord: header (256), payload (36), signature (64), framing.
const maxConsent = 512

// Founding is the document that founds a network: the accord and every member's signature of it. A node starts from
// it and trusts nothing else.
type Founding struct {
	Accord []byte `cbor:"1,keyasint"` // the accord's canonical encoding
	// Signatures are COSE_Sign1 messages of TypeAccord, sorted by nation. Some are missing until all members have
	// signed.
	Signatures [][]byte `cbor:"2,keyasint"`
}

// NewFounding returns a founding document without signatures.
func NewFounding(a *Accord) (*Founding, error) {
	if err := errors.Join(a.CheckRules(), a.Check()); err != nil {
		return nil, err
	}
	return &Founding{Accord: Encode(a), Signatures: [][]byte{}}, nil
}

// Encode returns the document's canonical encoding.
func (f *Founding) Encode() []byte { return Encode(f) }

// DecodeFounding decodes a founding document, which may be incomplete. It verifies nothing; use Open for that.
func DecodeFounding(b []byte) (*Founding, error) {
	f := new(Founding)
	if err := Decode(b, MaxFounding, f); err != nil {
		return nil, fmt.Errorf("founding document: %w", err)
	}
	return f, nil
}

// Open validates the accord, verifies the signatures that are present, and returns the members that have not signed.
// The network must not be run while any are missing; VerifyFounding enforces that.
func (f *Founding) Open() (net *Network, missing []Nation, err error) {
	a, err := DecodeAccord(f.Accord)
	if err != nil {
		return nil, nil, fmt.Errorf("founding document: %w", err)
	}
	if net, err = NewNetwork(a); err != nil {
		return nil, nil, fmt.Errorf("founding document: %w", err)
	}
	var have []Nation
	for i, raw := range f.Signatures {
		k, err := net.verifyConsent(raw)
		if err != nil {
			return nil, nil, fmt.Errorf("founding document, signature %d: %w", i, err)
		}
		if i > 0 && have[i-1] >= k {
			return nil, nil, fmt.Errorf("%w: founding document: signatures are not in ascending order at %s", ErrMalformed,
				k)
		}
		have = append(have, k)
	}
	return net, net.Missing(have), nil
}

// Merge adds members' signatures, given in any order, to the document. It skips those of nations that have already
// signed. If any signature is invalid, Merge adds none, and the error gives the invalid signature's position in sigs,
// counting from 1.
func (f *Founding) Merge(sigs ...[]byte) error {
	net, missing, err := f.Open()
	if err != nil {
		return err
	}
	all := map[Nation][]byte{}
	for i, k := range slices.DeleteFunc(net.Nations(), func(k Nation) bool { return slices.Contains(missing, k) }) {
		all[k] = f.Signatures[i]
	}
	for i, raw := range sigs {
		k, err := net.verifyConsent(raw)
		if err != nil {
			return fmt.Errorf("signature file %d: %w", i+1, err)
		}
		if all[k] == nil {
			all[k] = slices.Clone(raw)
		}
	}
	f.Signatures = [][]byte{}
	for _, k := range net.Nations() {
		if all[k] != nil {
			f.Signatures = append(f.Signatures, all[k])
		}
	}
	return nil
}

// VerifyFounding decodes a founding document and returns its network, if every member's signature is present and valid.
// Errors: ErrIncomplete, with the missing nations; ErrMalformed, ErrTooLarge, ErrWrongAccord, ErrBadSignature.
func VerifyFounding(b []byte) (*Network, error) {
	f, err := DecodeFounding(b)
	if err != nil {
		return nil, err
	}
	net, missing, err := f.Open()
	if err != nil {
		return nil, err
	}
	if len(missing) > 0 {
		words := make([]string, len(missing))
		for i, k := range missing {
			words[i] = string(k)
		}
		return nil, fmt.Errorf("founding document of accord %s: %w: %d of %d missing: %s", net.Digest.Short(),
			ErrIncomplete,
			len(missing), net.N, strings.Join(words, ", "))
	}
	return net, nil
}

// Fingerprint formats the digest for reading aloud: groups of four hexadecimal characters, four groups per line. People
// must compare the whole fingerprint, because a dishonest drafter could construct two accords whose digests agree in
// any short part.
func (h Hash) Fingerprint() string {
	var b strings.Builder
	for i := 0; i < len(h); i += 2 {
		if i > 0 {
			b.WriteByte(" \n"[btoi(i%8 == 0)])
		}
		fmt.Fprintf(&b, "%04x", uint16(h[i])<<8|uint16(h[i+1]))
	}
	return b.String()
}

// Spoken formats the digest as sixteen pronounceable words (proquints, arXiv:0901.4016), one per group of Fingerprint.
func (h Hash) Spoken() string {
	const consonants, vowels = "bdfghjklmnprstvz", "aiou"
	var b strings.Builder
	for i := 0; i < len(h); i += 2 {
		if i > 0 {
			b.WriteByte(" \n"[btoi(i%8 == 0)])
		}
		v := uint16(h[i])<<8 | uint16(h[i+1])
		b.Write([]byte{
			consonants[v>>12], vowels[v>>10&3], consonants[v>>6&15], vowels[v>>4&3], consonants[v&15],
		})
	}
	return b.String()
}

func btoi(b bool) int {
	if b {
		return 1
	}
	return 0
}
